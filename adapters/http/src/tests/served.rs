//! The list of handlers against the route table.

use std::collections::BTreeSet;

use bronzeward_api::routes::{self, Access};

use crate::handlers::SERVED;

#[test]
fn every_route_has_a_handler_but_liveness_and_those_that_are_to_come() {
    let listed = SERVED.concat();
    let served: BTreeSet<&str> = listed.iter().map(|route| route.id).collect();
    assert_eq!(served.len(), listed.len(), "one is listed twice");
    let table = routes::all();
    let asked = table.filter(|route| route.implemented && route.access != Access::Anonymous);
    let asked: BTreeSet<&str> = asked.map(|route| route.id).collect();
    assert_eq!(served, asked);
}
