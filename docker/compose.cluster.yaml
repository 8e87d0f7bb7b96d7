# docker compose -f docker/compose.cluster.yaml up
#
# Three nodes, each a combined broker and controller. The cluster stays available if one node is down.
# Clients on the host use localhost:9092,localhost:9093,localhost:9094. Containers on the same network use
# samsa-1:29092,samsa-2:29092,samsa-3:29092.
name: samsa-cluster
x-environment:
  &environment # CLUSTER_ID is 16 bytes in base64. `samsa storage random-uuid` generates one.
  CLUSTER_ID: ${CLUSTER_ID:-c2Ftc2EtY2x1c3Rlci0xMw}
  KAFKA_LISTENERS: PLAINTEXT://:9092,NETWORK://:29092,CONTROLLER://:9093
  KAFKA_INTER_BROKER_LISTENER_NAME: NETWORK
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@samsa-1:9093,2@samsa-2:9093,3@samsa-3:9093
  # Three replicas per partition. A write with acks=all needs at least two of them in the ISR.
  KAFKA_DEFAULT_REPLICATION_FACTOR: 3
  KAFKA_MIN_INSYNC_REPLICAS: 2
  KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 3
  KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: 3
  KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: 2
  # Default servers for the CLI in these containers: `docker compose … exec samsa-1 samsa status`.
  SAMSA_BOOTSTRAP_SERVERS: samsa-1:29092,samsa-2:29092,samsa-3:29092
# The image's own check, more often, so that `up --wait` and dependent services wait less. There is no start period,
# during which Docker Engine 25 and later would check only every 5 s, so the retries must cover a slow start.
x-healthcheck: &healthcheck
  interval: 2s
  start_period: 1ms
  retries: 40
services:
  samsa-1:
    image: samsa
    build:
      context: ..
      dockerfile: docker/Dockerfile
    ports:
      - '${SAMSA_HOST:-127.0.0.1}:${SAMSA_PORT_1:-9092}:9092'
      # Serves http://localhost:9404/metrics, reachable only from the host.
      - '127.0.0.1:${SAMSA_HTTP_PORT_1:-9404}:9404'
    environment:
      <<: *environment
      KAFKA_NODE_ID: 1
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://${SAMSA_HOST:-127.0.0.1}:${SAMSA_PORT_1:-9092},NETWORK://samsa-1:29092
    healthcheck: *healthcheck
    volumes:
      - data-1:/var/lib/kafka/data
  samsa-2:
    image: samsa
    ports:
      - '${SAMSA_HOST:-127.0.0.1}:${SAMSA_PORT_2:-9093}:9092'
      - '127.0.0.1:${SAMSA_HTTP_PORT_2:-9405}:9404'
    environment:
      <<: *environment
      KAFKA_NODE_ID: 2
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://${SAMSA_HOST:-127.0.0.1}:${SAMSA_PORT_2:-9093},NETWORK://samsa-2:29092
    healthcheck: *healthcheck
    volumes:
      - data-2:/var/lib/kafka/data
  samsa-3:
    image: samsa
    ports:
      - '${SAMSA_HOST:-127.0.0.1}:${SAMSA_PORT_3:-9094}:9092'
      - '127.0.0.1:${SAMSA_HTTP_PORT_3:-9406}:9404'
    environment:
      <<: *environment
      KAFKA_NODE_ID: 3
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://${SAMSA_HOST:-127.0.0.1}:${SAMSA_PORT_3:-9094},NETWORK://samsa-3:29092
    healthcheck: *healthcheck
    volumes:
      - data-3:/var/lib/kafka/data
  # Add `--profile console` before `up` for the web console at http://localhost:9080.
  console:
    image: samsa
    profiles: [console]
    depends_on: [samsa-1]
    # The console has no login here, so its port is published only on the host's loopback interface.
    command: >-
      console -b samsa-1:29092,samsa-2:29092,samsa-3:29092 -o http.host=0.0.0.0
      -o samsa.console.command.bootstrap.servers=${SAMSA_HOST:-127.0.0.1}:${SAMSA_PORT_1:-9092}
      -o samsa.console.allow.anonymous=true --ready-file /dev/shm/samsa.json
    ports:
      - '127.0.0.1:${SAMSA_CONSOLE_PORT:-9080}:9080'
volumes:
  data-1:
  data-2:
  data-3:
