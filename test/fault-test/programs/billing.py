"""A pipeline on librdkafka that copies orders to invoices in a worker thread. Usage: billing.py faulty|corrected"""

import os
import signal
import sys
import threading
import time
from collections import deque
from concurrent.futures import ThreadPoolExecutor

from confluent_kafka import Consumer, KafkaError, KafkaException, Producer

# The bug: by default, poll stores a record's offset for the next automatic commit, before the worker has seen it.
stores_on_poll = sys.argv[1] == "faulty"

# Short intervals only make the seeds quicker.
common = {
    "bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"],
    "reconnect.backoff.max.ms": 200,
    "retry.backoff.max.ms": 200,
}
producer = Producer({**common, "enable.idempotence": True, "linger.ms": 0})
consumer = Consumer(
    {
        **common,
        "group.id": "billing",
        "group.protocol": "consumer",
        "auto.offset.reset": "earliest",
        "enable.auto.offset.store": stores_on_poll,
        "auto.commit.interval.ms": 100,
        "fetch.wait.max.ms": 200,
        "fetch.error.backoff.ms": 100,
    }
)


def exit_after(error):
    """The next process continues from the committed offsets."""
    if error is not None:
        print(error, file=sys.stderr, flush=True)
        os._exit(1)


def handle(order):
    time.sleep(0.005)  # Stands for a call to another system.
    producer.produce("invoices", order.value(), order.key(), on_delivery=lambda error, _: exit_after(error))
    producer.flush()
    return order


def store(order):
    """Only the polling thread may call this: on another thread, it would wait for a pause between two polls."""
    try:
        consumer.store_offsets(order)
    except KafkaException as exception:
        # The partition has been revoked, and its next owner repeats the record.
        if exception.args[0].code() != KafkaError._STATE:
            raise


stopping = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stopping.set())
consumer.subscribe(["orders"])
started = deque()
with ThreadPoolExecutor(max_workers=1) as worker:
    while not stopping.is_set():
        # Offsets are stored in order, so none covers unfinished work.
        while started and started[0].done():
            finished = started.popleft().result()
            if not stores_on_poll:
                store(finished)
        order = consumer.poll(0.05)
        if order is None:
            continue
        if order.error() is None:
            started.append(worker.submit(handle, order))
        elif order.error().fatal():
            exit_after(order.error())
        else:
            print(order.error(), file=sys.stderr, flush=True)
consumer.close()
