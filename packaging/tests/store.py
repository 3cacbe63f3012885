"""The stack's SeaweedFS, with one key that may do everything."""

import hashlib
import hmac
import json
import socket
import subprocess
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from http.client import HTTPConnection
from pathlib import Path
from urllib.parse import urlencode

from packager.inputs import PARTS

from .roots import PATIENCE, Words, until

KEY, SECRET = "of-a-test", "known-to-a-test"

VERSIONED = "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"


@dataclass
class Store:
    address: str

    def ask(self, method: str, path: str, query: str = "", body: str = "") -> int:
        """The status of the answer, or 0 where none came."""
        now = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
        scope = f"{now[:8]}/us-east-1/s3/aws4_request"
        signed = {
            "X-Amz-Algorithm": "AWS4-HMAC-SHA256",
            "X-Amz-Credential": f"{KEY}/{scope}",
            "X-Amz-Date": now,
            "X-Amz-Expires": "600",
            "X-Amz-SignedHeaders": "host",
        }
        query = urlencode(signed | ({query: ""} if query else {}))
        request = f"{method}\n{path}\n{query}\nhost:{self.address}\n\nhost\nUNSIGNED-PAYLOAD"
        text = f"AWS4-HMAC-SHA256\n{now}\n{scope}\n{hashlib.sha256(request.encode()).hexdigest()}"
        signature = f"AWS4{SECRET}".encode()
        for part in (*scope.split("/"), text):
            signature = hmac.digest(signature, part.encode(), "sha256")
        connection = HTTPConnection(self.address, timeout=PATIENCE)
        try:
            connection.request(method, f"{path}?{query}&X-Amz-Signature={signature.hex()}", body)
            return connection.getresponse().status
        except OSError:
            return 0
        finally:
            connection.close()

    def make(self, bucket: str) -> None:
        """Versioned, and taking writes. For 15 s after its start SeaweedFS takes one alone."""
        until("the bucket is made", lambda: self.ask("PUT", f"/{bucket}") in (200, 409))
        assert self.ask("PUT", f"/{bucket}", "versioning", VERSIONED) == 200
        for _ in range(2):
            until("it takes a write", lambda: self.ask("PUT", f"/{bucket}/first", body="1") == 200)


@contextmanager
def store(folder: Path) -> Iterator[Store]:
    """It starts while the block goes on."""
    credentials = [{"accessKey": KEY, "secretKey": SECRET}]
    identities = [{"name": KEY, "credentials": credentials, "actions": ["Admin"]}]
    (folder / "identities.json").write_text(json.dumps({"identities": identities}))
    with ExitStack() as held:
        # Bound, so that the kernel gives them to nobody else; not listening, so that weed may.
        ports = {}
        for server in ("master", "volume", "filer", "s3"):
            for flag in (f"-{server}.port", f"-{server}.port.grpc"):
                reserved = held.enter_context(socket.socket())
                reserved.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
                reserved.bind(("127.0.0.1", 0))
                ports[flag] = reserved.getsockname()[1]
        command = [
            *("./weed", "-logtostderr", "server", "-dir=.", "-filer", "-s3"),
            *("-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-s3.port.iceberg=0"),
            *("-master.telemetry=false", "-master.peers=none", "-s3.config=identities.json"),
            *("-filer.localSocket=filer.sock", "-s3.localSocket=s3.sock"),
            *("-volume.max=100", "-volume.minFreeSpace=256MiB"),
            *(f"{flag}={port}" for flag, port in ports.items()),
        ]
        apart: Words = [
            # It leaves sockets in /tmp, whatever TMPDIR says.
            *("bwrap", "--die-with-parent", "--dev-bind", "/", "/", "--bind", folder, "/tmp"),
            *("--ro-bind", PARTS / "bin/weed", "/tmp/weed", "--chdir", "/tmp", "--clearenv"),
            *("--setenv", "HOME", "/tmp", "--setenv", "WEED_MASTER_VOLUME_GROWTH_COPY_1", "1"),
        ]
        with subprocess.Popen([*apart, *command]) as weed:
            try:
                yield Store(f"127.0.0.1:{ports['-s3.port']}")
            finally:
                weed.kill()
