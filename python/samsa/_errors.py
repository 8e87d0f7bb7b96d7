"""The exceptions. Each can be created from its message alone, which pickle requires."""


class SamsaError(Exception):
    """A failed call. `samsa docs errors` explains each `code`."""

    def __init__(self, message: str, code: str | None = None) -> None:
        super().__init__(message)
        self.message = message
        self.code = code


class WaitTimeoutError(SamsaError, TimeoutError):
    """A call timed out. The message ends with the last state that the broker saw."""


class ProcessError(SamsaError):
    """The broker's process could not start, has ended, or stopped responding."""

    def __init__(self, message: str, exit_status: int | None = None, stderr: str = "") -> None:
        super().__init__(message)
        self.exit_status = exit_status
        """As `subprocess.Popen.returncode`, so negative after a signal. None if it never ran."""
        self.stderr = stderr
        """The last lines of the process's stderr."""
