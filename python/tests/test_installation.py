"""The installed wheel: its command, its metadata, and installations that are unusual or broken."""

import base64
import hashlib
import importlib.metadata
import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

import pytest

import samsa
from support import SECONDS_MAX, start_script, wait_until

COMMAND = str(Path(sys.executable).with_name("samsa"))
DISTRIBUTION = importlib.metadata.distribution("samsa-kafka")
NOBODY = 65534


def run(*command: str, stdin: str = "") -> subprocess.CompletedProcess[str]:
    return subprocess.run(command, input=stdin, capture_output=True, text=True, timeout=SECONDS_MAX)


def test_the_command_needs_no_node_js(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("PATH", "")
    assert DISTRIBUTION.version in run(COMMAND, "version").stdout
    assert run(sys.executable, "-m", "samsa", "no-such-command").returncode == 2


def test_the_command_passes_a_record_through_samsa_dev(tmp_path: Path) -> None:
    ready = tmp_path / "ready.json"
    arguments = ["dev", "--ephemeral", "--port", "0", "--ready-file", str(ready)]
    with subprocess.Popen([COMMAND, *arguments], cwd=tmp_path) as dev:
        try:
            wait_until(lambda: ready.exists() or dev.poll() is not None)
            described = json.loads(ready.read_text())
            assert described["pid"] == dev.pid
            server = ["--bootstrap-server", described["listeners"]["PLAINTEXT"]]
            assert run(COMMAND, "produce", "greetings", *server, stdin="hello\n").returncode == 0
            consumed = run(COMMAND, "consume", "greetings", "-e", *server)
            assert consumed.stdout == "hello\n"
        finally:
            dev.send_signal(signal.SIGTERM)
    assert dev.returncode == 0


def test_every_file_matches_the_record_and_the_licences_are_listed() -> None:
    files = [file for file in DISTRIBUTION.files or [] if file.hash is not None]
    assert any(file.name == "py.typed" for file in files)
    for file in files:
        digest = hashlib.sha256(file.read_binary()).digest()
        assert file.hash is not None
        assert base64.urlsafe_b64encode(digest).rstrip(b"=").decode() == file.hash.value, file
    licences = DISTRIBUTION.metadata.get_all("License-File") or []
    texts = "".join(DISTRIBUTION.read_text(f"licenses/{name}") or "" for name in licences)
    for words in ("Apache License", "Node.js contributors", "pino"):
        assert words in texts
    assert DISTRIBUTION.requires is None


def test_a_run_adds_no_file_that_uninstalling_would_leave() -> None:
    samsa.start_kafka().close()
    listed = {Path(file.locate()) for file in DISTRIBUTION.files or []}
    home = Path(samsa.__file__).with_name("_home")
    assert {path for path in home.rglob("*") if path.is_file()} - listed == set()


def test_every_public_name_exists() -> None:
    assert [getattr(samsa, name).__name__ for name in samsa.__all__] == samsa.__all__
    assert not hasattr(samsa, "start_node")


@pytest.fixture
def copy() -> Iterator[Path]:
    """A directory with a copy of the package. Unlike `tmp_path`, other users can enter it."""
    with tempfile.TemporaryDirectory(suffix=" with spaces") as name:
        directory = Path(name)
        directory.chmod(0o755)
        shutil.copytree(Path(samsa.__file__).parent, directory / "samsa")
        (directory / "tmp").mkdir()
        (directory / "tmp").chmod(0o777)
        yield directory


def start_from(copy: Path, *, is_owner: bool = True) -> str:
    """Starts a broker from the copy. Returns `started` or the error."""
    code = f"""
        import os, sys
        sys.path.insert(0, {str(copy)!r})
        from samsa import ProcessError, start_kafka
        os.chdir(sys.path[0])
        if not {is_owner} and os.getuid() == 0:
            os.setuid({NOBODY})
        try:
            start_kafka().close()
            print("started")
        except ProcessError as error:
            print(error)
    """
    with start_script(code, copy / "tmp") as script:
        return "".join(script.communicate(timeout=SECONDS_MAX)).strip()


def test_a_read_only_installation_works(copy: Path) -> None:
    for path in (copy / "samsa").rglob("*"):
        path.chmod(path.stat().st_mode & ~0o222)
    assert start_from(copy, is_owner=False) == "started"


def test_a_dropped_executable_bit_is_restored(copy: Path) -> None:
    (copy / "samsa/_home/libexec/node").chmod(0o644)
    assert start_from(copy) == "started"


def test_an_executable_bit_that_cannot_be_restored_is_explained(copy: Path) -> None:
    if os.getuid() != 0:
        pytest.skip("only root can run the copy as a user who does not own it")
    (copy / "samsa/_home/libexec/node").chmod(0o644)
    assert "Run chmod +x on it" in start_from(copy, is_owner=False)


def test_a_runtime_for_another_platform_or_none_is_explained(copy: Path) -> None:
    runtime = copy / "samsa/_home/libexec/node"
    runtime.write_bytes(bytes(64))
    assert "The wheel is for another platform" in start_from(copy)
    runtime.unlink()
    assert "is missing. Install Samsa's wheel again" in start_from(copy)
