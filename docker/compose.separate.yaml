# docker compose -f docker/compose.separate.yaml up
#
# Three dedicated controllers and three brokers, the usual layout of a large cluster.
# Clients on the host use localhost:9092,localhost:9093,localhost:9094. Containers on the same network use
# broker-1:29092,broker-2:29092,broker-3:29092.
name: samsa-separate
x-environment:
  &environment # CLUSTER_ID is 16 bytes in base64. `samsa storage random-uuid` generates one.
  CLUSTER_ID: ${CLUSTER_ID:-c2Ftc2Etc2VwYXJhdGUxMw}
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@controller-1:9093,2@controller-2:9093,3@controller-3:9093
  # Three replicas per partition. A write with acks=all needs at least two of them in the ISR.
  # Both roles read these settings: controllers create topics and brokers host them.
  KAFKA_DEFAULT_REPLICATION_FACTOR: 3
  KAFKA_MIN_INSYNC_REPLICAS: 2
  KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 3
  KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: 3
  KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: 2
  # Default servers for the CLI in these containers: `docker compose … exec broker-1 samsa status`.
  SAMSA_BOOTSTRAP_SERVERS: broker-1:29092,broker-2:29092,broker-3:29092
x-controller-environment: &controller-environment
  <<: *environment
  KAFKA_PROCESS_ROLES: controller
  KAFKA_LISTENERS: CONTROLLER://:9093
x-broker: &broker
  image: samsa
  # Brokers stop first, because controlled shutdown needs the controllers to move partition leadership.
  depends_on: [controller-1, controller-2, controller-3]
x-broker-environment: &broker-environment
  <<: *environment
  KAFKA_PROCESS_ROLES: broker
  KAFKA_LISTENERS: PLAINTEXT://:9092,NETWORK://:29092
  KAFKA_INTER_BROKER_LISTENER_NAME: NETWORK
services:
  controller-1:
    image: samsa
    build:
      context: ..
      dockerfile: docker/Dockerfile
    environment:
      <<: *controller-environment
      KAFKA_NODE_ID: 1
    volumes:
      - controller-1:/var/lib/kafka/data
  controller-2:
    image: samsa
    environment:
      <<: *controller-environment
      KAFKA_NODE_ID: 2
    volumes:
      - controller-2:/var/lib/kafka/data
  controller-3:
    image: samsa
    environment:
      <<: *controller-environment
      KAFKA_NODE_ID: 3
    volumes:
      - controller-3:/var/lib/kafka/data
  broker-1:
    <<: *broker
    ports:
      - '${SAMSA_HOST:-127.0.0.1}:${SAMSA_PORT_1:-9092}:9092'
      # Serves http://localhost:9404/metrics, reachable only from the host.
      - '127.0.0.1:${SAMSA_HTTP_PORT_1:-9404}:9404'
    environment:
      <<: *broker-environment
      KAFKA_NODE_ID: 4
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://${SAMSA_HOST:-127.0.0.1}:${SAMSA_PORT_1:-9092},NETWORK://broker-1:29092
    volumes:
      - broker-1:/var/lib/kafka/data
  broker-2:
    <<: *broker
    ports:
      - '${SAMSA_HOST:-127.0.0.1}:${SAMSA_PORT_2:-9093}:9092'
      - '127.0.0.1:${SAMSA_HTTP_PORT_2:-9405}:9404'
    environment:
      <<: *broker-environment
      KAFKA_NODE_ID: 5
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://${SAMSA_HOST:-127.0.0.1}:${SAMSA_PORT_2:-9093},NETWORK://broker-2:29092
    volumes:
      - broker-2:/var/lib/kafka/data
  broker-3:
    <<: *broker
    ports:
      - '${SAMSA_HOST:-127.0.0.1}:${SAMSA_PORT_3:-9094}:9092'
      - '127.0.0.1:${SAMSA_HTTP_PORT_3:-9406}:9404'
    environment:
      <<: *broker-environment
      KAFKA_NODE_ID: 6
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://${SAMSA_HOST:-127.0.0.1}:${SAMSA_PORT_3:-9094},NETWORK://broker-3:29092
    volumes:
      - broker-3:/var/lib/kafka/data
  # Add `--profile console` before `up` for the web console at http://localhost:9080.
  console:
    image: samsa
    profiles: [console]
    depends_on: [broker-1]
    # The console has no login here, so its port is published only on the host's loopback interface.
    command: >-
      console -b broker-1:29092,broker-2:29092,broker-3:29092 -o http.host=0.0.0.0
      -o samsa.console.command.bootstrap.servers=${SAMSA_HOST:-127.0.0.1}:${SAMSA_PORT_1:-9092}
      -o samsa.console.allow.anonymous=true --ready-file /dev/shm/samsa.json
    ports:
      - '127.0.0.1:${SAMSA_CONSOLE_PORT:-9080}:9080'
volumes:
  controller-1:
  controller-2:
  controller-3:
  broker-1:
  broker-2:
  broker-3:
