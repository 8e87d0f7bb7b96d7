"""The kafka-python test client; see support/line-protocol.ts."""

import json
import os
import sys
import threading

from kafka import ConsumerRebalanceListener, KafkaConsumer, KafkaProducer
from kafka.admin import KafkaAdminClient, NewTopic
from kafka.structs import OffsetAndMetadata, TopicPartition

command, bootstrap, topic = sys.argv[1:4]
settings = dict(word.split("=", 1) for word in sys.argv[4:] if "=" in word)
connection = {"bootstrap_servers": bootstrap}
if "authority" in settings:
    connection.update(security_protocol="SSL", ssl_cafile=settings["authority"])
if "identity" in settings:
    connection.update(ssl_certfile=settings["identity"], ssl_keyfile=settings["identity"])
if "username" in settings:
    connection.update(
        security_protocol="SASL_SSL",
        sasl_mechanism="SCRAM-SHA-512",
        sasl_plain_username=settings["username"],
        sasl_plain_password=settings["password"],
    )


def emit(line):
    print(json.dumps(line), flush=True)


def value_of(index):
    return f"v{index}-" + "samsa " * 30


def create():
    admin = KafkaAdminClient(**connection)
    admin.create_topics([NewTopic(topic, 2, 1)])
    admin.close()


def produce(codec, first, count):
    producer = KafkaProducer(
        **connection, compression_type=None if codec == "none" else codec, linger_ms=50
    )
    sent = [
        producer.send(
            topic,
            key=f"k{index}".encode(),
            value=value_of(index).encode(),
            headers=[("h", f"h{index}".encode())],
        )
        for index in range(first, first + count)
    ]
    for future in sent:
        future.get(timeout=30)
    producer.close()
    emit({"done": True})


# With kafka-python 3.0.12, one consumer in fifty never gets a partition, also against Apache Kafka:
# it loops without sending requests. This program then starts over.
JOIN_SECONDS_MAX = 8


class AssignmentListener(ConsumerRebalanceListener):
    has_partitions = False

    def on_partitions_revoked(self, revoked):
        pass

    def on_partitions_assigned(self, assigned):
        AssignmentListener.has_partitions = AssignmentListener.has_partitions or len(assigned) > 0
        emit({"assigned": sorted(partition.partition for partition in assigned)})


def restart_without_partitions():
    if not AssignmentListener.has_partitions:
        os.execv(sys.executable, [sys.executable, *sys.argv])


def member(group):
    watch = threading.Timer(JOIN_SECONDS_MAX, restart_without_partitions)
    watch.daemon = True
    watch.start()
    stop = threading.Event()
    threading.Thread(target=lambda: (sys.stdin.readline(), stop.set()), daemon=True).start()
    consumer = KafkaConsumer(
        **connection,
        group_id=group,
        auto_offset_reset="earliest",
        enable_auto_commit=False,
        session_timeout_ms=10000,
        heartbeat_interval_ms=500,
    )
    consumer.subscribe(topic.split(","), listener=AssignmentListener())
    while not stop.is_set():
        for partition, messages in consumer.poll(timeout_ms=100).items():
            for message in messages:
                position = OffsetAndMetadata(message.offset + 1, "", message.leader_epoch)
                consumer.commit({TopicPartition(message.topic, message.partition): position})
                emit(
                    {
                        "partition": message.partition,
                        "offset": message.offset,
                        "key": message.key.decode(),
                        "value": message.value.decode(),
                        "header": dict(message.headers)["h"].decode(),
                    }
                )
    consumer.close()
    emit({"stopped": True})


if command == "create":
    create()
elif command == "produce":
    produce(sys.argv[4], int(sys.argv[5]), int(sys.argv[6]))
else:
    member(sys.argv[4])
