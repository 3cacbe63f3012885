//! What is converted, and what is left to a person.

use bronzeward_words::Layer;

use super::patches::{Group, Patches};
use super::talhelper::substituted;
use crate::folder::yaml;

fn converted(patches: &[(Layer, &str)]) -> Patches {
    let mut all = Patches::default();
    for (layer, text) in patches {
        all.add(
            &Group::of(*layer, layer.as_str(), ["m"]),
            layer.as_str(),
            "P_1",
            Ok((*text).to_owned()),
        );
    }
    all.settle();
    all
}

#[test]
fn a_list_patch_becomes_a_merge_patch_only_where_that_does_the_same() {
    let exact = "- {op: replace, path: /machine/nodeLabels/a~1b, value: '1'}\n\
        - {op: add, path: /machine/files/-, value: {permissions: 0o644}}\n\
        - {op: add, path: /machine/files/-, value: {op: create}}\n\
        - {op: add, path: /machine/env, value: {A: b}}";
    let merge = "machine: {nodeLabels: {a/b: '1'}, env: {A: b}, files: [{permissions: 0o644}, {op: create}]}";
    let all = converted(&[(Layer::Global, exact)]);
    assert!(yaml::parse(&all.written[0].text).unwrap() == yaml::parse(merge).unwrap());
    assert!(all.check[0].starts_with("global-p-1 adds to machine.files"));
    for (text, why) in [
        ("- {op: remove, path: /machine/env}", "deletes"),
        ("machine: {env: {$patch: delete}}", "deletes"),
        ("- {op: move, path: /machine/env}", "cannot move"),
        (
            "- {op: add, path: /machine/files/0/op, value: a}",
            "in a list",
        ),
        (
            "- {op: add, path: /cluster/network/podSubnets/-, value: a}",
            "in a list",
        ),
        (
            "- {op: add, path: /machine/certSANs, value: [a]}",
            "replaces a list",
        ),
        (
            "- {op: add, path: /machine/install, value: {disk: a}}",
            "replaces a mapping",
        ),
        (
            "- {op: add, path: /machine/install/disk, value: ''}",
            "empty value",
        ),
        ("machine: {token: 'ENC[AES256_GCM,data:x]'}", "SOPS"),
    ] {
        let all = converted(&[(Layer::Global, text)]);
        assert!(
            all.written.is_empty() && all.left[0].contains(why),
            "{text}: {:?}",
            all.left
        );
    }
}

#[test]
fn patches_that_would_meet_otherwise_than_before_are_named() {
    let all = converted(&[
        (Layer::Role, "machine: {env: {A: a}}"),
        (
            Layer::Override,
            "- {op: add, path: /machine/env, value: {B: b}}",
        ),
        (Layer::Global, "machine: {env: {C: c}}"),
        (Layer::Global, "machine: {env: {A: c}}"),
    ]);
    assert_eq!(
        all.left,
        ["override: it takes away what role sets, which a merge would keep"]
    );
    assert_eq!(
        all.check,
        ["role-p-1 now comes after global-p-1-2, and both set machine.env.A"]
    );
}

#[test]
fn a_variable_is_filled_from_what_is_given_and_never_from_the_environment() {
    let filled = |text| substituted(text, &[("a", "$b")].into());
    assert_eq!(
        filled("${a} $a $$a $patch ^x$\n# $c").unwrap(),
        "$b $b $a $patch ^x$\n# $c"
    );
    assert_eq!(filled("${PATH}").unwrap_err(), "it needs --set PATH=VALUE");
    assert!(!filled("pass$heron").unwrap_err().contains("heron"));
}
