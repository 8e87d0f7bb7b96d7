"""Converts a user's addresses, certificates and credentials to the options of Python's clients."""

import tempfile
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    import ssl


@dataclass(frozen=True)
class ClientConfig:
    """One user's connection settings for each client library. No files are needed."""

    confluent_kafka: dict[str, Any]
    """For `Producer(config.confluent_kafka)`, and any other client that is built on librdkafka."""
    kafka_python: dict[str, Any]
    """For `KafkaProducer(**config.kafka_python)`."""
    aiokafka: dict[str, Any]
    """For `AIOKafkaProducer(**config.aiokafka)`."""
    java: dict[str, str]
    """Properties for Kafka's Java client, which Spark and Flink use."""
    properties: str
    """The `java` properties as the text of a file for `--command-config`."""


def parse_client_config(result: dict[str, Any]) -> ClientConfig:
    """Converts the result of `clientConfig`."""
    kafkajs = result["kafkajs"]
    # kafka-python and aiokafka use the same names.
    options: dict[str, Any] = {
        "bootstrap_servers": ",".join(kafkajs["brokers"]),
        "security_protocol": result["librdkafka"]["security.protocol"].upper(),
    }
    if "ssl" in kafkajs:
        options["ssl_context"] = _create_ssl_context(kafkajs["ssl"])
    if "sasl" in kafkajs:
        options["sasl_mechanism"] = kafkajs["sasl"]["mechanism"].upper()
        options["sasl_plain_username"] = kafkajs["sasl"]["username"]
        options["sasl_plain_password"] = kafkajs["sasl"]["password"]
    return ClientConfig(
        confluent_kafka=result["librdkafka"],
        kafka_python=options,
        aiokafka=dict(options),
        java=result["java"],
        properties=result["properties"],
    )


def _create_ssl_context(pem: dict[str, str]) -> "ssl.SSLContext":
    # Loading OpenSSL would slow every start, and few tests use TLS.
    import ssl

    context = ssl.create_default_context(cadata=pem["ca"])
    if "key" in pem:
        # The ssl module reads a private key only from a file.
        with tempfile.TemporaryDirectory(prefix="samsa-key-") as directory:
            path = Path(directory, "client.pem")
            path.write_text(f"{pem['cert']}\n{pem['key']}", encoding="ascii")
            context.load_cert_chain(path)
    return context
