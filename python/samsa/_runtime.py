"""Finds the runtime and the program in the wheel."""

import errno
import os

from samsa._errors import ProcessError

_LIBEXEC = os.path.join(os.path.dirname(os.path.abspath(__file__)), "_home", "libexec")
_NODE = os.path.join(_LIBEXEC, "node")


def build_command(*arguments: str) -> list[str]:
    """Returns the command line that runs `samsa` with these arguments."""
    if not os.path.isfile(_NODE):
        raise ProcessError(f"{_NODE} is missing. Install Samsa's wheel again.")
    if not os.access(_NODE, os.X_OK):
        _restore_executable_bit()
    return [_NODE, os.path.join(_LIBEXEC, "samsa", "samsa.mjs"), *arguments]


def explain_start_failure(error: OSError) -> ProcessError:
    """Says what to do about an error from executing the runtime."""
    advice = ""
    # The file exists, so ENOENT means that its dynamic loader does not, as on Alpine.
    if error.errno in (errno.ENOENT, errno.ENOEXEC, getattr(errno, "EBADARCH", errno.ENOEXEC)):
        system = os.uname()
        advice = (
            f" The wheel is for another platform than {system.sysname} on {system.machine}."
            " Samsa has wheels for Linux with glibc and for macOS, on x64 and arm64."
        )
    elif error.errno == errno.EACCES:
        advice = " Install Samsa on a file system that is not mounted with noexec."
    return ProcessError(f"cannot run {_NODE}: {error.strerror}.{advice}")


def _restore_executable_bit() -> None:
    """Some installers unpack a wheel without its files' modes."""
    try:
        mode = os.stat(_NODE).st_mode
        os.chmod(_NODE, mode | (mode & 0o444) >> 2)
    except OSError as error:
        raise ProcessError(
            f"{_NODE} is not executable, and its mode cannot be changed: {error.strerror}."
            " Run chmod +x on it, or install the wheel with pip or uv."
        ) from None
