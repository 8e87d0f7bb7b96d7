"""The `samsa` command."""

import os
import sys

from samsa._errors import SamsaError
from samsa._runtime import build_command, explain_start_failure


def main() -> None:
    """Replaces this process with the runtime, so that signals and the exit status are Samsa's."""
    try:
        command = build_command(*sys.argv[1:])
        os.execv(command[0], command)
    except SamsaError as error:
        sys.exit(f"samsa: {error}")
    except OSError as error:
        sys.exit(f"samsa: {explain_start_failure(error)}")


if __name__ == "__main__":
    main()
