//! What a host needs, each thing tried for itself.

use std::fmt;
use std::net::TcpListener;
use std::path::Path;

use bronzeward_apps::ports::Fault;
use bronzeward_custody::Region;
use bronzeward_host::OWN_EXECUTABLE;
use bronzeward_objects::{ControlBucket, LaneBuckets, Modes, RegionBucket};
use bronzeward_replica::Replicator;

use crate::config::{CONTROL, Config, ConfigError, place_of, within};

const AS_NEEDED: &str = "has conditional writes, versions, copies and addresses that expire";

/// What was found of each key of the configuration, or of the machine.
#[derive(Default)]
pub(crate) struct Report(Vec<(String, Result<String, Fault>)>);

impl Report {
    fn add(&mut self, about: &str, found: Result<(), Fault>, says: &str) {
        let found = found.map(|()| says.to_owned());
        self.0.push((about.to_owned(), found));
    }

    fn opened<T>(&mut self, opened: Result<T, ConfigError>) -> Option<T> {
        let refused = |wrong: ConfigError| (wrong.place, Err(Fault::Unfit(wrong.rule.to_owned())));
        opened.map_err(|wrong| self.0.push(refused(wrong))).ok()
    }

    pub fn lacks(&self) -> impl Iterator<Item = (&str, &Fault)> {
        let all = self.0.iter();
        all.filter_map(|(about, found)| Some((about.as_str(), found.as_ref().err()?)))
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let widths = self.0.iter().map(|(about, _)| about.len());
        let width = widths.max().unwrap_or_default();
        self.0.iter().try_for_each(|(about, found)| match found {
            Ok(says) => writeln!(f, "ok    {about:width$}  {says}"),
            Err(fault) => writeln!(f, "fail  {about:width$}  {fault}"),
        })
    }
}

/// Those whose files could be read.
pub(crate) struct Buckets {
    pub control: Option<ControlBucket>,
    pub own: Option<RegionBucket>,
    pub lanes: LaneBuckets,
    others: Vec<Region>,
}

pub(crate) async fn everything(config: &Config) -> Report {
    let mut report = machine(config).await;
    let buckets = Buckets::open(config, &mut report);
    buckets.try_own(config, &mut report).await;
    for region in &buckets.others {
        let tried = buckets.lanes.check(region).await;
        report.add(&place_of(&region.0), tried, "takes what a move pushes");
    }
    report
}

/// All but the object store. It takes no lock, so an agent may be running.
pub(crate) async fn machine(config: &Config) -> Report {
    let mut report = Report::default();
    let host = bronzeward_host::check(&config.data, &config.key, Path::new(OWN_EXECUTABLE)).await;
    report.add("namespaces", host.namespaces, "can be made");
    report.add("data", host.folder, "can be written");
    let key = host.key.map(|recipient| format!("is that of {recipient}"));
    report.0.push(("key".to_owned(), key));
    let worker = Replicator::new(&config.worker, &config.data).check().await;
    report.add("worker", worker, "starts and answers");
    let foreign = |_| Fault::Unfit("is no address of this machine".to_owned());
    let bound = TcpListener::bind((config.address, 0)).map(drop);
    let reach = match config.address.is_loopback() {
        true => "takes clients of this machine alone",
        false => "takes clients",
    };
    report.add("address", bound.map_err(foreign), reach);
    report
}

impl Buckets {
    pub fn open(config: &Config, report: &mut Report) -> Buckets {
        let (timing, modes) = (&config.timing, Modes::Closed);
        let control = ControlBucket::open(&config.objects.control, timing, modes);
        let mut buckets = Buckets {
            control: report.opened(control.map_err(|wrong| within(CONTROL, wrong))),
            own: None,
            lanes: LaneBuckets::default(),
            others: Vec::new(),
        };
        for (name, keys) in &config.objects.regions {
            let (region, placed) = (Region(name.clone()), |wrong| within(&place_of(name), wrong));
            if *name == config.region {
                let own = RegionBucket::open(keys, timing, modes);
                buckets.own = report.opened(own.map_err(placed));
            } else {
                let added = buckets.lanes.add(region.clone(), keys, timing, modes);
                let added = report.opened(added.map_err(placed));
                buckets.others.extend(added.map(|()| region));
            }
        }
        buckets
    }

    /// The two without which no app runs. Another region's is needed by a move alone.
    pub async fn try_own(&self, config: &Config, report: &mut Report) {
        let (control, own) = tokio::join!(
            async { Some(self.control.as_ref()?.check(Some(config.host)).await) },
            async { Some(self.own.as_ref()?.check().await) },
        );
        for (place, tried) in [(CONTROL, control), (&place_of(&config.region), own)] {
            if let Some(tried) = tried {
                report.add(place, tried, AS_NEEDED);
            }
        }
    }
}
