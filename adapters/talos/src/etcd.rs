//! What a control plane says of etcd: its members and its alarms.

use bronzeward_core::operation::control_plane::Etcd;
use bronzeward_engine::ports::node::Reading;

use crate::reader::{MALFORMED, Session};
use crate::wire::read::machine::EtcdMemberListRequest;
use crate::wire::read::machine::machine_service_client::MachineServiceClient;

/// Far more than an etcd works with. The list is stored with each reading.
const MOST_MEMBERS: usize = 64;

impl Session {
    pub(crate) async fn etcd(&mut self) -> Reading<Etcd> {
        let mut client =
            MachineServiceClient::with_origin(self.connection.clone(), self.connection.origin());
        let own = EtcdMemberListRequest { query_local: true };
        let list = self.called(client.etcd_member_list(own)).await?;
        let alarms = self.called(client.etcd_alarm_list(())).await?;
        let ([list], [alarms]) = (list.messages.as_slice(), alarms.messages.as_slice()) else {
            return Err(MALFORMED);
        };
        let mut about = list.metadata.iter().chain(&alarms.metadata);
        let failed = about.any(|metadata| !metadata.error.is_empty());
        if failed || !(1..=MOST_MEMBERS).contains(&list.members.len()) {
            return Err(MALFORMED);
        }
        Ok(Etcd {
            members: list.members.iter().map(|member| member.id).collect(),
            learner: list.members.iter().any(|member| member.is_learner),
            alarm: alarms.member_alarms.iter().any(|one| one.alarm != 0),
        })
    }
}
