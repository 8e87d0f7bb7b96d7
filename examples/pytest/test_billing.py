"""Install Samsa's wheel and requirements.txt, and run `pytest`, or `pytest -n auto`."""

import json

import pytest

from billing import run_billing
from samsa import Kafka, Message

pytestmark = pytest.mark.kafka(topics={"orders": 3, "invoices": 1})


def create_order(order_id: str) -> Message:
    return Message(json.dumps({"id": order_id, "amount": 10}), partition=0)


def test_an_order_is_billed(kafka: Kafka) -> None:
    with run_billing(kafka.bootstrap_servers):
        kafka.produce("orders", create_order("a"))
        (invoice,) = kafka.read("invoices", count=1)
    assert (invoice.key, invoice.value) == ("a", '{"total": 12.0}')


def test_a_lost_response_does_not_duplicate_an_invoice(kafka: Kafka) -> None:
    fault = kafka.disconnect("Produce", lost="answer", times=1)
    with run_billing(kafka.bootstrap_servers):
        kafka.produce("orders", create_order("a"))
        kafka.wait_for_no_lag("billing", timeout=60)
    assert fault.hits == 1
    assert len(kafka.read("invoices")) == 1


@pytest.mark.kafka(brokers=3, timeout=60)
def test_an_order_is_billed_after_its_leader_is_killed(kafka: Kafka) -> None:
    with run_billing(kafka.bootstrap_servers):
        kafka.produce("orders", create_order("a"))
        # An order whose offset is not yet committed would be billed again after the failover.
        kafka.wait_for_no_lag("billing")

        kafka.leader_of("orders", 0).kill()
        kafka.produce("orders", create_order("b"))
        assert [invoice.key for invoice in kafka.read("invoices", count=2)] == ["a", "b"]
