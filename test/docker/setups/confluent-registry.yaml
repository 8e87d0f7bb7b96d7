# Two registries that were written for confluentinc/cp-schema-registry, with the health checks that people use.
services:
  kafka:
    image: samsa
    environment:
      KAFKA_BROKER_ID: 1
      KAFKA_ZOOKEEPER_CONNECT: zookeeper:2181
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka:29092
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
    healthcheck: { interval: 1s }

  registry:
    image: samsa
    depends_on: [kafka]
    ports: ['127.0.0.1:${PORT}:8081']
    environment:
      SCHEMA_REGISTRY_HOST_NAME: registry
      SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS: kafka:29092
      SCHEMA_REGISTRY_LISTENERS: http://0.0.0.0:8081
      SCHEMA_REGISTRY_SCHEMA_COMPATIBILITY_LEVEL: full
      SCHEMA_REGISTRY_HEAP_OPTS: -Xmx512m
    healthcheck:
      test: [CMD, curl, -f, 'http://localhost:8081/subjects']
      interval: 1s
      retries: 60

  follower:
    image: samsa
    depends_on: [kafka]
    command: bash -c 'cub kafka-ready -b kafka:29092 1 60 && /etc/confluent/docker/run'
    environment:
      SCHEMA_REGISTRY_HOST_NAME: follower
      SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS: PLAINTEXT://kafka:29092
      SCHEMA_REGISTRY_LISTENERS: http://follower:8085
      SCHEMA_REGISTRY_SCHEMA_REGISTRY_INTER_INSTANCE_PROTOCOL: http
      SCHEMA_REGISTRY_LEADER_ELIGIBILITY: 'false'
      SCHEMA_REGISTRY_LOG4J_ROOT_LOGLEVEL: WARN
    healthcheck:
      test: curl --output /dev/null --silent --head --fail http://follower:8085/subjects
      interval: 1s
      retries: 60
