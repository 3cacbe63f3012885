//! The workers of all Talos minors side by side.

use bronzeward_engine::ports::renderer::{KubernetesCheck, Renderer};
use bronzeward_words::Platform;

use super::{beside_others, generated, started, text, worker};
use crate::Settings;

const LABEL: &str = "machine:\n  nodeLabels:\n    a: b\n";
const SINCE_1_13: &str = "apiVersion: v1alpha1\nkind: EnvironmentConfig\nvariables:\n  A: b\n";
const SINCE_1_14: &str =
    "apiVersion: v1alpha1\nkind: SysctlConfig\nparams:\n  vm.swappiness: '1'\n";

#[tokio::test]
async fn each_minor_composes_the_same_bytes_and_refuses_the_documents_of_later_ones() {
    let _beside = beside_others().await;
    let base = generated(&["-type", "worker", "-kubernetes", "1.34.1"]);
    let mut first = None;
    for (program, minor, known) in [
        ("renderer-worker-v1.12", "v1.12", [false, false]),
        ("renderer-worker", "v1.13", [true, false]),
        ("renderer-worker-v1.14", "v1.14", [true, true]),
    ] {
        let renderer = started(Settings::new(worker().with_file_name(program))).await;
        let machinery = renderer.describe().await.expect("described");
        assert_eq!(machinery.contract.to_string(), minor);

        let composed = renderer.compose(&base, &[text(LABEL)]).await.expect(minor);
        let validation = renderer
            .validate(&composed, Platform::Metal)
            .await
            .expect(minor);
        assert!(validation.errors.is_empty(), "{minor}");
        assert_eq!(validation.kubernetes, KubernetesCheck::Supported, "{minor}");
        let first = first.get_or_insert_with(|| composed.clone());
        assert!(first.expose() == composed.expose(), "{minor}");

        for (document, known) in [SINCE_1_13, SINCE_1_14].into_iter().zip(known) {
            let composed = renderer.compose(&base, &[text(document)]).await;
            assert_eq!(composed.is_ok(), known, "{minor}: {document}");
        }
        renderer.stop().await;
    }
}
