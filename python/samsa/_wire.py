"""The JSON lines of `samsa test-cluster`."""

import base64
import json
import os
import re
from collections.abc import Mapping, Sequence, Set
from datetime import datetime
from typing import Any

_MILLISECONDS_MAX = 2**31 - 1
_RENAMED = {"with": "services", "from": "from_backup", "logger": "log_level"}


def encode_request(request_id: int, method: str, params: Mapping[str, object]) -> bytes:
    request = {"id": request_id, "method": method, "params": params}
    return f"{json.dumps(request, default=_encode_value, allow_nan=False)}\n".encode()


def translate_message(message: str) -> str:
    """Gives the method and the option at the start of an error their names in Python."""

    def rename(name: re.Match[str]) -> str:
        return _RENAMED.get(name[0]) or re.sub("[A-Z]", lambda it: f"_{it[0].lower()}", name[0])

    # An option comes before a dot, an index, a colon or "must". Other words may be the user's.
    head = re.match(r"[a-z][A-Za-z]*:(?: [a-z][A-Za-z]*(?=[.\[:]| must ))?", message)
    if head is not None:
        message = re.sub(r"\w+", rename, head[0]) + message[head.end() :]
    return message.replace("Pass with: [", "Pass services=[").replace("startKafka", "start_kafka")


def decode_bytes(value: dict[str, str] | None) -> bytes | None:
    return None if value is None else base64.b64decode(value["base64"])


def to_milliseconds(name: str, seconds: float) -> int:
    """Converts a duration. `math.inf` becomes the longest that the broker supports, 24 days."""
    if isinstance(seconds, bool) or not isinstance(seconds, int | float):
        raise TypeError(f"{name} must be a number of seconds, not {seconds!r}")
    if not seconds > 0:
        raise ValueError(f"{name} must be a positive number of seconds, not {seconds!r}")
    return max(1, round(min(seconds * 1000, _MILLISECONDS_MAX)))


def to_timeout_ms(timeout: float | None) -> int | None:
    return None if timeout is None else to_milliseconds("timeout", timeout)


def _encode_value(value: object) -> Any:
    if isinstance(value, bytes | bytearray | memoryview):
        return {"base64": base64.b64encode(value).decode()}
    if isinstance(value, os.PathLike):
        return os.fsdecode(value)
    if isinstance(value, datetime):
        return value.astimezone().isoformat(timespec="milliseconds")
    if isinstance(value, Mapping):
        return dict(value)
    if isinstance(value, Sequence | Set):
        return list(value)
    raise TypeError(f"Samsa cannot use a value of type {type(value).__name__}: {value!r}")
