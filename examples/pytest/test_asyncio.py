"""aiokafka, with TLS and a login."""

import asyncio

import pytest
from aiokafka import AIOKafkaProducer

from samsa import Kafka


@pytest.mark.kafka(topics={"greetings": 1}, tls=True, users=["alice"])
def test_a_coroutine_produces_as_alice(kafka: Kafka) -> None:
    async def greet() -> None:
        async with AIOKafkaProducer(**kafka.client_config("alice").aiokafka) as producer:
            await producer.send("greetings", b"hello")
            # The producer needs the event loop to send, so the wait runs in a thread.
            (record,) = await asyncio.to_thread(kafka.read, "greetings", count=1)
            assert record.value == "hello"

    asyncio.run(greet())
