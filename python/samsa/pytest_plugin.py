"""The fixtures `kafka` and `session_kafka`.

Every pytest run of the environment loads this file, so it must not load the rest of the package.

PYTEST_DONT_REWRITE
"""

from __future__ import annotations

import sys
from collections.abc import Iterator
from typing import Any

import pytest

import samsa


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line(
        "markers", "kafka(**options): options of samsa.start_kafka for the kafka fixture"
    )


@pytest.fixture
def kafka(request: pytest.FixtureRequest) -> Iterator[samsa.Kafka]:
    """A new Kafka cluster for this test. Set its options with `@pytest.mark.kafka(brokers=3)`."""
    options: dict[str, Any] = {}
    # The closest marker comes first, so a test's options override its class's and its module's.
    for marker in request.node.iter_markers("kafka"):
        if marker.args:
            raise TypeError("pytest.mark.kafka takes only keywords, such as brokers=3")
        options = {**marker.kwargs, **options}
    with samsa.start_kafka(**options) as cluster:
        yield cluster


@pytest.fixture(scope="session")
def session_kafka() -> Iterator[samsa.Kafka]:
    """One Kafka broker that all tests share. Each worker of pytest-xdist has its own."""
    with samsa.start_kafka() as cluster:
        yield cluster


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_makereport(item: pytest.Item, call: pytest.CallInfo[None]) -> None:
    """Adds the log of each cluster that a failed test got from a fixture, the user's included."""
    if call.excinfo is None or "samsa._kafka" not in sys.modules:
        return
    values = (getattr(item, "funcargs", None) or {}).values()
    for cluster in dict.fromkeys(value for value in values if type(value) is samsa.Kafka):
        item.add_report_section(call.when, "Samsa log", cluster.log)
