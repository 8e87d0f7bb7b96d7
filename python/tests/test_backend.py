"""The build backend's downloads and errors. The suite's part `git` runs a whole build."""

import functools
import http.server
import importlib.metadata
import threading
from collections.abc import Iterator
from pathlib import Path

import pytest

import samsa_backend
from samsa_backend import Package


@pytest.fixture(autouse=True)
def machine_without_npm(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    for name in ("HOME", "XDG_CACHE_HOME", "PATH"):
        monkeypatch.setenv(name, str(tmp_path))
    for name in ("npm_config_registry", "npm_config_userconfig"):
        monkeypatch.delenv(name, raising=False)
        monkeypatch.delenv(name.upper(), raising=False)
    monkeypatch.setenv("no_proxy", "*")


@pytest.fixture
def served(tmp_path: Path) -> Iterator[Path]:
    """The tarball of tool@1.0.0 in a local registry, which ~/.npmrc names."""
    tarball = tmp_path / "registry/tool/-/tool-1.0.0.tgz"
    tarball.parent.mkdir(parents=True)
    tarball.write_bytes(b"published")
    handler = functools.partial(http.server.SimpleHTTPRequestHandler, directory=str(tmp_path))
    with http.server.HTTPServer(("127.0.0.1", 0), handler) as server:
        url = f"http://127.0.0.1:{server.server_port}/registry/"
        (tmp_path / ".npmrc").write_text(f"fund=false\nregistry = {url}\n")
        threading.Thread(target=server.serve_forever, args=(0.01,)).start()
        yield tarball
        server.shutdown()


@pytest.mark.parametrize("name", ["linux-x64", "linux-arm64", "darwin-arm64", "darwin-x64"])
def test_each_platform_has_a_pinned_runtime(name: str) -> None:
    runtime = samsa_backend.find_runtime(name)
    assert runtime.name.endswith(name)
    assert runtime.integrity.startswith("sha512-")


def test_a_resolver_gets_the_wheels_metadata(tmp_path: Path) -> None:
    info = tmp_path / samsa_backend.prepare_metadata_for_build_wheel(str(tmp_path))
    prepared = importlib.metadata.Distribution.at(info).metadata
    built = importlib.metadata.metadata("samsa-kafka")
    for name in ("Name", "Version", "Requires-Python", "Requires-Dist"):
        assert prepared.get_all(name) == built.get_all(name)


def test_an_unsupported_platform_is_named(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setattr("platform.machine", lambda: "riscv64")
    with pytest.raises(SystemExit, match=r"no wheel for \w+-riscv64, only for linux-x64"):
        samsa_backend.build_wheel(str(tmp_path))


def test_a_download_is_verified_and_cached(served: Path) -> None:
    package = Package("tool", "1.0.0", samsa_backend.compute_integrity(served))
    cached = samsa_backend.fetch(package)
    served.write_bytes(b"replaced")
    assert samsa_backend.fetch(package).read_bytes() == b"published"
    cached.write_bytes(b"corrupt")
    with pytest.raises(SystemExit, match=r"tool@1\.0\.0 does not have the pinned hash"):
        samsa_backend.fetch(package)
    served.unlink()
    with pytest.raises(SystemExit, match=r"cannot download http://127.*404"):
        samsa_backend.fetch(package)


def test_a_missing_registry_is_explained() -> None:
    with pytest.raises(SystemExit, match="Install npm, or set NPM_CONFIG_REGISTRY"):
        samsa_backend.fetch(samsa_backend.NPM)
