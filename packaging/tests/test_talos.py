"""The guide's fragment for an agent on a Talos machine, from its page to its running pod."""

import json
import re
import subprocess
from pathlib import Path
from typing import Any

import yaml

from packager.inputs import CHECKOUT

from .browser import Browser
from .evaluation import Evaluation, link, started
from .roots import Debian, Words, confined, give, new_folder, run, until
from .store import KEY, SECRET, Store, store
from .test_agent import KEY as AGE_KEY

PAGE = (CHECKOUT / "docs/operator/apps.md").read_text().partition("### On a Talos machine")[2]
HOST = "hst_" + "a" * 26


def fragment(objects: Store) -> str:
    """With what the page leaves to its reader."""
    text = PAGE.split("```yaml\n")[1].split("```")[0]
    for blank, filled in {
        "AGE-SECRET-KEY-1…": AGE_KEY,
        "key_id = …": f"key_id = {KEY}",
        "access_key = …": f"access_key = {SECRET}",
        "hst_…": HOST,
        "https://objects.example": f"http://{objects.address}",
    }.items():
        assert blank in text
        text = text.replace(blank, filled)
    return text


def configuration(evaluation: Evaluation, name: str) -> Any:
    """The part `machine` of what the node itself holds."""
    shell = evaluation.shell
    nodes = json.loads(shell.succeeds('cat "$EVALUATION/data/state.json"'))["nodes"]
    [state] = (Path(node["talosconfig"]).parent for node in nodes if node["hostname"] == name)
    text = shell.succeeds(f"cat {state}/config.yaml")
    return next(yaml.safe_load_all(text))["machine"]


def container(machine: Any, disk: Path, image: Path, work: Path) -> tuple[Words, list[str]]:
    """Does what Talos and its kubelet would. Answers the start of a command in the static pod, and
    the pod's own command."""
    for file in machine["files"]:
        path = disk / file["path"].removeprefix("/")
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(file["content"])
        path.chmod(int(file["permissions"], 8))
    [pod] = machine["pods"]
    [agent] = pod["spec"]["containers"]
    # Any other pod would need other namespaces than these.
    assert pod["spec"]["hostNetwork"]
    assert agent["securityContext"] == {"privileged": True, "runAsUser": 0, "runAsGroup": 0}
    assert agent.keys() == {"name", "image", "command", "securityContext", "volumeMounts"}
    start = [*confined(new_folder(work), 0, writable=True), "--cap-add", "ALL"]
    for top in sorted(image.iterdir()):
        if top.name not in ("dev", "proc"):
            start += ["--ro-bind", top, f"/{top.name}"]
    volumes = {volume["name"]: volume["hostPath"] for volume in pod["spec"]["volumes"]}
    for mount in agent["volumeMounts"]:
        source = disk / volumes[mount["name"]]["path"].removeprefix("/")
        if volumes[mount["name"]].get("type") == "DirectoryOrCreate":
            source.mkdir(parents=True)
        start += ["--ro-bind" if mount.get("readOnly") else "--bind", source, mount["mountPath"]]
    give(disk)
    return start, agent["command"]


# covers: MOV-OPS-2 (the agent installs on a bare Debian and, by an approved plan, on the stack's simulated Talos node, whose static pod the test itself runs from the image; `check` names what is missing. Neither systemd nor Talos itself takes part)
def test_an_approved_plan_brings_a_machine_the_pod_in_which_the_agent_runs(
    work: Path, installed: Debian, bundle: Path, tmp_path: Path
) -> None:
    with store(tmp_path) as objects:
        with started(installed, work) as evaluation:
            shell, approver = evaluation.shell, Browser()
            evaluation.use(evaluation.address)
            page = approver.press(approver.open(link(evaluation.take_in())), "h-approver")
            approver.press(page, "Approve")
            until("the machines are taken in", evaluation.nothing_waits)

            (shell.home / "agent.yaml").write_text(fragment(objects))
            shell.succeeds(re.findall(r"^bronzectl draft put .*", PAGE, re.MULTILINE)[0])
            page = approver.open(link(evaluation.type("bronzectl draft publish")))
            assert "bronzeward-agent" in page.text
            assert not [secret for secret in (AGE_KEY, SECRET) if secret in page.text]
            assert "pods" not in configuration(evaluation, "worker-1")
            approver.press(page, "Approve")
            show = "bronzectl machine show worker-1"
            until("it is staged", lambda: "waits for a reboot" in shell.succeeds(show))
            shell.succeeds("bronzeward-evaluation reboot worker-1")
            until("the change is applied", evaluation.nothing_waits)
            machine = configuration(evaluation, "worker-1")
            assert "pods" not in configuration(evaluation, "worker-2")

        assert int(machine["sysctls"]["user.max_user_namespaces"]) > 0
        pod, command = container(machine, new_folder(work), bundle / "rootfs", work)
        check = [*pod, *("check" if word == "run" else word for word in command)]
        objects.make("bronzeward")
        code, said = run(check)
        assert (code, re.findall(r"^fail +(\S+)", said, re.MULTILINE)) == (
            1,
            ["objects.regions.uk"],
        ), said
        objects.make("apps-uk")
        code, said = run(check)
        assert code == 0, said

        with subprocess.Popen([*pod, *command]) as agent:

            def has_a_card() -> bool:
                assert agent.poll() is None
                return objects.ask("GET", f"/bronzeward/hosts/{HOST}.json") == 200

            try:
                until("the agent has written its card", has_a_card)
            finally:
                agent.kill()
