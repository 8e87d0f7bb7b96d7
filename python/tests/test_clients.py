"""confluent-kafka, kafka-python and aiokafka on a test cluster."""

import asyncio
import time
from collections.abc import Callable
from typing import Any

import confluent_kafka
import pytest
from aiokafka import AIOKafkaConsumer, AIOKafkaProducer
from kafka import KafkaConsumer, KafkaProducer
from kafka.errors import TopicAuthorizationFailedError

import samsa
from samsa import ClientConfig, Kafka
from support import SECONDS_MAX


def echo_with_confluent_kafka(config: ClientConfig, topic: str) -> object:
    producer = confluent_kafka.Producer(config.confluent_kafka)
    producer.produce(topic, b"echo")
    assert producer.flush(SECONDS_MAX) == 0
    options = {"group.id": topic, "auto.offset.reset": "earliest"}
    consumer = confluent_kafka.Consumer({**config.confluent_kafka, **options})
    try:
        consumer.subscribe([topic])
        message = consumer.poll(SECONDS_MAX)
        return None if message is None else message.value()
    finally:
        consumer.close()


def echo_with_kafka_python(config: ClientConfig, topic: str) -> object:
    producer = KafkaProducer(**config.kafka_python)
    try:
        producer.send(topic, b"echo").get(SECONDS_MAX)
    finally:
        producer.close()
    consumer = KafkaConsumer(
        topic,
        group_id=topic,
        auto_offset_reset="earliest",
        consumer_timeout_ms=1000 * SECONDS_MAX,
        **config.kafka_python,
    )
    try:
        return next(consumer).value
    finally:
        consumer.close()


def echo_with_aiokafka(config: ClientConfig, topic: str) -> object:
    async def echo() -> object:
        async with AIOKafkaProducer(**config.aiokafka) as producer:
            await producer.send_and_wait(topic, b"echo")
        options = {"group_id": topic, "auto_offset_reset": "earliest"}
        async with AIOKafkaConsumer(topic, **options, **config.aiokafka) as consumer:
            return (await consumer.getone()).value

    return asyncio.run(asyncio.wait_for(echo(), SECONDS_MAX))


ECHOES: dict[str, Callable[[ClientConfig, str], object]] = {
    "confluent-kafka": echo_with_confluent_kafka,
    "kafka-python": echo_with_kafka_python,
    "aiokafka": echo_with_aiokafka,
}


@pytest.mark.parametrize(
    ("options", "protocol"),
    [
        ({"brokers": 3}, "PLAINTEXT"),
        ({"tls": True}, "SSL"),
        ({"tls": "mutual", "users": ["alice", "bob"]}, "SSL"),
        ({"sasl": "PLAIN"}, "SASL_PLAINTEXT"),
        ({"sasl": "SCRAM-SHA-256"}, "SASL_PLAINTEXT"),
        ({"tls": True, "users": {"alice": 'a "b", c'}}, "SASL_SSL"),
    ],
    ids=str,
)
def test_each_client_connects_with_its_config(options: dict[str, Any], protocol: str) -> None:
    with samsa.start_kafka(topics=dict.fromkeys(ECHOES, 1), **options) as kafka:
        config = kafka.client_config()
        assert config.aiokafka["security_protocol"] == protocol
        assert f"bootstrap.servers={config.java['bootstrap.servers']}" in config.properties
        echoed = {name: echo(config, name) for name, echo in ECHOES.items()}
        assert echoed == dict.fromkeys(ECHOES, b"echo")


@pytest.mark.parametrize("tls", [False, "mutual"])
def test_each_user_has_its_own_identity(tls: Any) -> None:
    with samsa.start_kafka(topics={"a": 1}, tls=tls, users=["root", "bob"], acls=True) as kafka:
        assert echo_with_kafka_python(kafka.client_config("root"), "a") == b"echo"
        with pytest.raises(TopicAuthorizationFailedError):
            echo_with_kafka_python(kafka.client_config("bob"), "a")


@pytest.mark.kafka(topics={"orders": 2})
def test_waits_follow_a_consumer_group(kafka: Kafka) -> None:
    kafka.produce("orders", samsa.Message("one", partition=1))
    options = {"group.id": "billing", "client.id": "worker", "auto.offset.reset": "earliest"}
    consumer = confluent_kafka.Consumer(
        {**kafka.client_config().confluent_kafka, **options, "enable.auto.commit": False}
    )
    try:
        consumer.subscribe(["orders"])
        assert consumer.poll(SECONDS_MAX) is not None
        members = kafka.wait_for_group("billing", members=1)
        assert members == [samsa.GroupMember("worker", {"orders": [0, 1]})]
        with pytest.raises(TimeoutError, match="Last seen: lag in orders-1: 1"):
            kafka.wait_for_no_lag("billing", timeout=1)
        consumer.commit(asynchronous=False)
        kafka.wait_for_offset("billing", "orders", 1, partition=1)
        kafka.wait_for_no_lag("billing")
    finally:
        consumer.close()


def send(kafka: Kafka, value: str) -> object:
    """Sends a record without retries. Returns the error, or None."""
    errors: list[object] = []
    options = {"client.id": "sender", "retries": 0, "message.timeout.ms": 1000 * SECONDS_MAX}
    producer = confluent_kafka.Producer({**kafka.client_config().confluent_kafka, **options})
    producer.produce("orders", value, on_delivery=lambda error, _: errors.append(error))
    producer.flush()
    return errors[0]


@pytest.mark.kafka(topics={"orders": 1})
def test_a_fault_lasts_for_its_block(kafka: Kafka) -> None:
    with (
        kafka.fail("Produce", "INVALID_RECORD", client_id="other") as unmatched,
        kafka.fail("Produce", "INVALID_RECORD", topic="orders", client_id="sender", node=1) as hit,
    ):
        assert "INVALID_RECORD" in str(send(kafka, "failed"))
    assert send(kafka, "stored") is None
    assert (unmatched.hits, hit.hits) == (0, 1)

    lost = kafka.disconnect("Produce", lost="answer", times=1)
    assert send(kafka, "unconfirmed") is not None
    assert lost.hits == 1

    kafka.delay("Produce", 0.5)
    started = time.monotonic()
    assert send(kafka, "late") is None
    assert time.monotonic() - started >= 0.5

    kafka.fail("Produce", "INVALID_RECORD")
    kafka.clear_faults()
    assert send(kafka, "last") is None
    assert [it.value for it in kafka.read("orders")] == ["stored", "unconfirmed", "late", "last"]
