//! A worker behind two control planes.

use std::net::TcpListener;
use std::time::{Duration, Instant};

use bronzeward_core::machine::{Endpoint, Forwarder};
use bronzeward_core::node_observation::Unread;
use bronzeward_core::operation::attempt::ResponseClass;
use bronzeward_core::plan::delivery::Mode;
use bronzeward_engine::ports::node::{
    ApplyAnswer, NodeObservation, NodeReader as _, NodeWriter as _, ReadLimits, TalosAccess,
};
use bronzeward_harness::node::{Action, At, Fault, MachineType, Network, Options};

use super::{DEADLINE, EVERYTHING, Machine, PATIENT, Permit, commented, of_the_shared_cluster};
use crate::{MutatingTalos, ReadOnlyTalos};

struct Behind {
    planes: [Machine; 2],
    worker: Machine,
    endpoint: Endpoint,
    /// What is at the worker's address for whoever is outside the cluster.
    firewall: TcpListener,
}

impl Behind {
    async fn new(worker: Machine) -> Self {
        let kind = Options {
            machine_type: MachineType::ControlPlane,
            ..of_the_shared_cluster()
        };
        let planes = [Machine::start(&kind), Machine::start(&kind)];
        let firewall = TcpListener::bind("127.0.0.2:0").unwrap();
        firewall.set_nonblocking(true).unwrap();
        let at = firewall.local_addr().unwrap();
        for plane in &planes {
            let control = plane.node.control();
            control.forward(at.ip(), worker.node.ready()).await.unwrap();
        }
        let endpoint = Endpoint::parse(&format!("{at} forwarded")).unwrap();
        Self {
            planes,
            worker,
            endpoint,
            firewall,
        }
    }

    fn access(&self, caller: &str) -> TalosAccess {
        let both = self
            .planes
            .iter()
            .map(|plane| Forwarder::parse(&plane.node.ready().endpoint).unwrap());
        self.planes[0].access(caller).through(both.collect())
    }

    async fn observe_with(&self, access: &TalosAccess) -> NodeObservation {
        // A forwarded call is waited for longer than any other.
        let limits = ReadLimits {
            call: Duration::from_secs(10),
            ..PATIENT
        };
        ReadOnlyTalos
            .observe(access, self.endpoint, EVERYTHING, limits)
            .await
    }

    /// The node id that a reading shows.
    async fn who(&self) -> Result<String, Unread> {
        match self.observe_with(&self.access("admin")).await.identity {
            Ok(identity) => Ok(identity.node_id.as_str().to_owned()),
            Err(unread) => Err(unread.cause()),
        }
    }

    async fn apply(&self, text: &str) -> ApplyAnswer {
        let access = self.access("admin");
        MutatingTalos::new()
            .apply(
                Permit,
                &access,
                self.endpoint,
                text.as_bytes(),
                Mode::NoReboot,
                DEADLINE,
            )
            .await
            .answer
    }
}

async fn set(machine: &Machine, network: Network) {
    machine.node.control().network(network).await.unwrap();
}

#[tokio::test]
async fn a_worker_is_read_and_changed_through_the_endpoint_that_answered_last() {
    let behind = Behind::new(Machine::worker()).await;
    let ([first, second], worker) = (&behind.planes, &behind.worker);
    set(first, Network::Silent).await;
    assert_eq!(behind.who().await.unwrap(), worker.node.ready().node_id);
    set(first, Network::Open).await;
    let wanted = commented(&worker.text().await, "forwarded");
    assert_eq!(behind.apply(&wanted).await.class, ResponseClass::Accepted);
    assert_eq!(worker.text().await, wanted);
    let refused = behind.apply("machine: 1\n").await;
    assert_eq!(refused.class, ResponseClass::RefusedValidation);
    assert_eq!(first.count("connections").await, 1);
    assert_eq!(second.count("forwarded").await, second.count("calls").await);
    assert_eq!(second.count("landed").await, 0);

    set(second, Network::Refuse).await;
    assert!(behind.who().await.is_ok());
    set(first, Network::Refuse).await;
    assert_eq!(behind.who().await, Err(Unread::EndpointUnreachable));
    assert!(behind.firewall.accept().is_err());
}

#[tokio::test]
async fn endpoints_are_the_talosconfigs_or_names_and_one_is_not_asked_to_forward_to_itself() {
    let mut behind = Behind::new(Machine::worker()).await;
    let plane = &behind.planes[1];
    let listed = plane.access("admin");
    assert!(behind.observe_with(&listed).await.identity.is_ok());
    let named = Forwarder::parse(&format!("localhost:{}", plane.endpoint.port)).unwrap();
    let reader = plane.access("reader").through(vec![named]);
    let seen = behind.observe_with(&reader).await;
    assert!(seen.identity.is_ok());
    // The caller's role goes with the call.
    assert!(seen.configuration.unwrap().is_err());

    let routed = plane.count("routing-metadata").await;
    behind.endpoint = Endpoint {
        direct: false,
        ..plane.endpoint
    };
    let itself = behind.observe_with(&listed).await.identity.unwrap();
    assert_eq!(itself.node_id.as_str(), plane.node.ready().node_id);
    assert_eq!(plane.count("routing-metadata").await, routed);
}

#[tokio::test]
async fn a_request_that_was_written_goes_to_no_other_endpoint() {
    let behind = Behind::new(Machine::worker()).await;
    let text = behind.worker.text().await;
    for (landed, loses) in [(1, &behind.planes[0]), (2, &behind.worker)] {
        let lost = Fault::of_the_next_apply(At::After, Action::Reset);
        loses.node.control().fault(&lost).await.unwrap();
        let answer = behind.apply(&commented(&text, &landed.to_string())).await;
        assert_eq!(answer.class, ResponseClass::Transport);
        assert_eq!(behind.worker.count("landed").await, landed);
    }
    assert_eq!(behind.planes[1].count("connections").await, 0);
}

#[tokio::test]
async fn a_dead_machine_is_told_from_one_of_another_cluster_in_under_thirty_seconds() {
    let behind = Behind::new(Machine::start(&Options::default())).await;
    assert_eq!(behind.who().await, Err(Unread::NotOfCluster));
    set(&behind.worker, Network::Refuse).await;
    assert_eq!(behind.who().await, Err(Unread::MachineUnreachable));
    set(&behind.worker, Network::Silent).await;
    let began = Instant::now();
    assert_eq!(behind.who().await, Err(Unread::MachineUnreachable));
    // It was the endpoint that gave up.
    assert!((20..30).contains(&began.elapsed().as_secs()));
}
