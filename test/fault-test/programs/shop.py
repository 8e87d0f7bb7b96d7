"""Applications on librdkafka and SQLite. Usage: shop.py DIRECTORY ROLE [faulty|corrected]"""

import os
import sqlite3
import sys

directory, role = sys.argv[1:3]
is_faulty = sys.argv[-1] == "faulty"

database = sqlite3.connect(os.path.join(directory, os.environ["SAMSA_RUN"]), timeout=30)
database.execute("PRAGMA synchronous = OFF")
database.execute("CREATE TABLE IF NOT EXISTS orders (id TEXT)")

# The test runs these two roles often, so they do not load the client.
if role == "stored":
    print("\n".join(row[0] for row in database.execute("SELECT id FROM orders")))
    sys.exit()
if role == "submit":
    with database:
        database.executemany("INSERT INTO orders VALUES (json_extract(?, '$.id'))", [[line] for line in sys.stdin])
    sys.exit()

import time

from confluent_kafka import Consumer, Producer

# Short intervals only make the seeds quicker.
common = {
    "bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"],
    "reconnect.backoff.max.ms": 200,
    "retry.backoff.max.ms": 200,
}


def read_batches(configs):
    """Commits a batch when the caller requests the next, unless commits are automatic."""
    fetching = {"auto.offset.reset": "earliest", "fetch.wait.max.ms": 100, "fetch.error.backoff.ms": 100}
    consumer = Consumer({**common, **fetching, "group.id": "billing", "heartbeat.interval.ms": 300, **configs})
    consumer.subscribe(["orders"])
    while True:
        orders = [order for order in consumer.consume(100, 0.05) if order.error() is None]
        yield orders
        if orders and not configs["enable.auto.commit"]:
            consumer.commit(asynchronous=False)
        elif not configs.get("enable.auto.offset.store", True):
            for order in orders:
                consumer.store_offsets(order)


def exit_after(error, _):
    if error is not None:
        os._exit(1)


def store():
    unless_known = "" if is_faulty else "WHERE :id NOT IN (SELECT id FROM orders)"
    for orders in read_batches({"enable.auto.commit": False}):
        with database:
            for order in orders:
                database.execute(f"INSERT INTO orders SELECT :id {unless_known}", {"id": order.key().decode()})


def forward():
    producer = Producer(common)
    for orders in read_batches({"enable.auto.commit": is_faulty}):
        for order in orders:
            producer.produce("invoices", order.value(), order.key(), on_delivery=exit_after)
        producer.flush(0 if is_faulty else -1)


def await_each():
    producer = Producer(common)
    for orders in read_batches({"enable.auto.commit": is_faulty, "enable.auto.offset.store": not is_faulty}):
        for order in orders:
            producer.produce("invoices", order.value(), order.key(), on_delivery=None if is_faulty else exit_after)
        producer.flush()


def relay():
    producer = Producer(common)
    while True:
        rows = database.execute("SELECT id FROM orders").fetchall()
        for (key,) in rows:
            producer.produce("invoices", "{}", key, on_delivery=None if is_faulty else exit_after)
        producer.flush()
        with database:
            database.executemany("DELETE FROM orders WHERE id = ?", rows)
        time.sleep(0.02)


{"store": store, "forward": forward, "await": await_each, "relay": relay}[role]()
