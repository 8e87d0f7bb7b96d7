"""The application under test: consumes orders and produces an invoice for each."""

import json
import threading
from collections.abc import Iterator
from contextlib import contextmanager

from confluent_kafka import Consumer, Producer


def bill(bootstrap_servers: str, stopping: threading.Event) -> None:
    connection = {"bootstrap.servers": bootstrap_servers, "client.id": "billing"}
    producer = Producer({**connection, "enable.idempotence": True})
    consumer = Consumer(
        {
            **connection,
            "group.id": "billing",
            "auto.offset.reset": "earliest",
            # An offset may be committed only after its invoice is stored.
            "enable.auto.offset.store": False,
            "auto.commit.interval.ms": 100,
        }
    )
    consumer.subscribe(["orders"])
    while not stopping.is_set():
        message = consumer.poll(0.1)
        if message is None or message.error():
            continue
        order = json.loads(message.value() or "")
        producer.produce("invoices", json.dumps({"total": order["amount"] * 1.2}), order["id"])
        producer.flush()
        consumer.store_offsets(message)
    consumer.close()


@contextmanager
def run_billing(bootstrap_servers: str) -> Iterator[None]:
    stopping = threading.Event()
    thread = threading.Thread(target=bill, args=(bootstrap_servers, stopping), daemon=True)
    thread.start()
    try:
        yield
    finally:
        stopping.set()
        thread.join(30)
