"""Helpers for the tests that run other Python processes."""

import contextlib
import os
import subprocess
import sys
import textwrap
import time
from collections.abc import Callable, Iterator
from pathlib import Path

SECONDS_MAX = 60


def wait_until(condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + SECONDS_MAX
    while not condition():
        assert time.monotonic() < deadline, "timed out"
        time.sleep(0.01)


def is_running(pid: int) -> bool:
    """A zombie has ended. It stays in a container whose first process does not reap orphans."""
    with contextlib.suppress(OSError):
        return ") Z " not in Path(f"/proc/{pid}/stat").read_text()
    try:
        os.kill(pid, 0)
    except ProcessLookupError:
        return False
    return True


@contextlib.contextmanager
def start_script(code: str, temporary: Path) -> Iterator[subprocess.Popen[str]]:
    """Runs Python code in its own process group, with pipes and its own temporary directory."""
    with subprocess.Popen(
        [sys.executable, "-u", "-W", "error::ResourceWarning", "-c", textwrap.dedent(code)],
        env={**os.environ, "TMPDIR": str(temporary)},
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
        start_new_session=True,
    ) as script:
        try:
            yield script
        finally:
            script.kill()


def read_line(script: subprocess.Popen[str]) -> str:
    assert script.stdout is not None
    line: str = script.stdout.readline()
    assert line, script.communicate(timeout=SECONDS_MAX)[1]
    return line.strip()
