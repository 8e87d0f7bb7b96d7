"""The build backend (PEP 517) for `pip install git+URL`.

It runs scripts/pack-wheel.ts on the pinned runtime, so the machine needs no Node.js. It works in
a copy of the sources, because `pip install .` must not change a developer's node_modules.
"""

# An old Python must get as far as the installer's own message about the Python version.
from __future__ import annotations

import base64
import hashlib
import json
import os
import platform
import re
import shlex
import shutil
import subprocess
import sys
import tarfile
import tempfile
import urllib.request
from http.client import HTTPException
from pathlib import Path
from typing import NamedTuple, NoReturn
from urllib.parse import urlsplit


class Package(NamedTuple):
    """An npm package, with the hash that its tarball must have."""

    name: str
    version: str
    integrity: str

    def __str__(self) -> str:
        return f"{self.name}@{self.version}"


NPM = Package(
    "npm",
    "11.19.1",
    "sha512-ztsxKxt/kkIaAs+2i0GU6I+DRmUdrNasxTZKJe9TCdSjKxlhah/4r/hl5ygMD6XAg1qZ9c2TNomR4qgOydp10g==",
)
"""Downloaded only if the machine has no npm."""

ROOT = Path(__file__).resolve().parents[2]
NOT_SOURCES = shutil.ignore_patterns(".*", "node_modules", "dist", "test")
SOURCE_DIRECTORIES = ("archive", "docs", "packages", "python", "scripts")


def build_wheel(
    wheel_directory: str, config_settings: object = None, metadata_directory: object = None
) -> str:
    runtime = find_runtime(find_platform())
    with tempfile.TemporaryDirectory(prefix="samsa-wheel-") as name:
        work = Path(name)
        programs = install_programs(runtime, work)
        sources = copy_sources(work / "sources")
        path = os.pathsep.join([str(programs), *os.get_exec_path()])
        report("Installing the build's dependencies with npm")
        flags = ["--ignore-scripts", "--include=dev", "--include=optional", "--no-audit"]
        run(["npm", "install", *flags, "--no-fund"], sources, path)
        report("Building the wheel")
        target = os.path.abspath(wheel_directory)
        return Path(run(["node", "scripts/pack-wheel.ts", target], sources, path).strip()).name


def prepare_metadata_for_build_wheel(
    metadata_directory: str, config_settings: object = None
) -> str:
    """Writes the fields that a resolver reads. Without them, uv would build the wheel twice."""
    version = json.loads((ROOT / "package.json").read_bytes())["version"]
    info = Path(metadata_directory, f"samsa_kafka-{version}.dist-info")
    info.mkdir()
    (info / "METADATA").write_text(
        f"Metadata-Version: 2.4\nName: samsa-kafka\nVersion: {version}\nRequires-Python: >=3.10\n"
    )
    return info.name


def build_sdist(sdist_directory: str, config_settings: object = None) -> NoReturn:
    fail("it has no source distribution. Build a wheel, as with pip wheel or uv build --wheel.")


def build_editable(
    wheel_directory: str, config_settings: object = None, metadata_directory: object = None
) -> NoReturn:
    fail("it cannot be installed as editable, because the broker must be built. Leave out -e.")


def fail(problem: str) -> NoReturn:
    raise SystemExit(f"Cannot build Samsa: {problem}")


def report(step: str) -> None:
    print(f"{step}...", file=sys.stderr, flush=True)


def find_platform() -> str:
    machine = platform.machine().lower()
    architecture = {"x86_64": "x64", "aarch64": "arm64"}.get(machine, machine)
    name = f"{sys.platform}-{architecture}"
    is_musl = sys.platform == "linux" and platform.libc_ver()[0] != "glibc"
    return f"{name}-musl" if is_musl else name


def find_runtime(platform_name: str) -> Package:
    """Reads the pin that the wheel's builder uses."""
    source = (ROOT / "scripts/archive/platforms.ts").read_text(encoding="utf-8")
    pin = r"'([\w-]+)': \{\s*name: '(.+)',\s*version: '(.+)',\s*integrity:\s*'(.+)'"
    runtimes = {name: Package(*fields) for name, *fields in re.findall(pin, source)}
    if platform_name not in runtimes:
        fail(
            f"it has no wheel for {platform_name}, only for {', '.join(runtimes)}."
            " Use its container image or its npm package instead, or WSL on Windows."
        )
    return runtimes[platform_name]


def install_programs(runtime: Package, work: Path) -> Path:
    """Returns a directory for the PATH with `node` and, if the machine has none, `npm`."""
    programs = work / "bin"
    unpack(fetch(runtime), "package/bin/", programs)
    (programs / "node").chmod(0o755)
    if shutil.which("npm") is None:
        unpack(fetch(NPM), "package/", work / "npm")
        script = shlex.quote(str(work / "npm/bin/npm-cli.js"))
        (programs / "npm").write_text(f'#!/bin/sh\nexec node {script} "$@"\n', encoding="utf-8")
        (programs / "npm").chmod(0o755)
    return programs


def copy_sources(target: Path) -> Path:
    for name in SOURCE_DIRECTORIES:
        shutil.copytree(ROOT / name, target / name, ignore=NOT_SOURCES)
    for file in ROOT.iterdir():
        if file.is_file():
            shutil.copy(file, target)
    return target


def fetch(package: Package) -> Path:
    """Returns a verified tarball, in the cache where scripts/archive/fetch-package.ts finds it."""
    cache = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache", "samsa-build")
    tarball = cache / f"{package}.tgz"
    if tarball.exists() and compute_integrity(tarball) == package.integrity:
        return tarball
    report(f"Downloading {package}")
    try:
        cache.mkdir(parents=True, exist_ok=True)
        scratch = tempfile.TemporaryDirectory(dir=cache)
    except OSError as error:
        fail(f"cannot write to {cache}: {error.strerror}. Set XDG_CACHE_HOME to another directory.")
    with scratch as directory:
        downloaded = Path(directory, f"{package.name}-{package.version}.tgz")
        # npm knows the user's proxies and credentials.
        if shutil.which("npm") is None:
            download(package, downloaded)
        else:
            run(["npm", "pack", str(package), "--ignore-scripts", "--loglevel=error"], directory)
        if compute_integrity(downloaded) != package.integrity:
            fail(f"the registry's {package} does not have the pinned hash. Check the registry.")
        downloaded.replace(tarball)
    return tarball


def download(package: Package, target: Path) -> None:
    url = f"{find_registry()}/{package.name}/-/{target.name}"
    try:
        with urllib.request.urlopen(url, timeout=60) as response, target.open("wb") as file:
            shutil.copyfileobj(response, file)
    except (OSError, HTTPException) as error:
        fail(f"cannot download {url}: {error}. If the registry needs a login, install npm.")


def find_registry() -> str:
    """Reads the same settings as npm, which runs later."""
    settings = {name.lower(): value for name, value in os.environ.items()}
    url = settings.get("npm_config_registry")
    npmrc = Path(settings.get("npm_config_userconfig") or Path.home() / ".npmrc")
    if not url and npmrc.is_file():
        found = re.findall(r"""(?m)^\s*registry\s*=\s*["']?([^\s"']+)""", npmrc.read_text("utf-8"))
        url = found[-1] if found else None
    if not url or urlsplit(url).scheme not in ("http", "https") or "@" in urlsplit(url).netloc:
        fail(
            "the build downloads npm packages, but this machine has no npm. Install npm, or set"
            " NPM_CONFIG_REGISTRY to the https URL of an npm registry that needs no login."
        )
    return url.rstrip("/")


def compute_integrity(file: Path) -> str:
    return f"sha512-{base64.b64encode(hashlib.sha512(file.read_bytes()).digest()).decode()}"


def unpack(tarball: Path, prefix: str, target: Path) -> None:
    """Unpacks the files below `prefix`. Their names are safe, because the tarball is verified."""
    with tarfile.open(tarball) as archive:
        for member in archive:
            if member.name.startswith(prefix) and (source := archive.extractfile(member)):
                path = target / member.name[len(prefix) :]
                path.parent.mkdir(parents=True, exist_ok=True)
                with path.open("wb") as file:
                    shutil.copyfileobj(source, file)


def run(command: list[str], directory: str | Path, path: str | None = None) -> str:
    """Returns the command's stdout. Its stderr goes to the installer, which shows it on failure."""
    environment = None if path is None else {**os.environ, "PATH": path}
    try:
        result = subprocess.run(
            command, cwd=directory, env=environment, stdout=subprocess.PIPE, text=True
        )
    except OSError as error:
        fail(f"cannot run {command[0]}: {error.strerror}.")
    if result.returncode != 0:
        fail(f"{shlex.join(command)} exited with {result.returncode}. Its output is above.")
    return result.stdout
