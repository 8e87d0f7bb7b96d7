# docker compose -f docker/compose.yaml up
#
# Clients on the host use localhost:9092. Containers on the same network use samsa:29092.
name: samsa
services:
  samsa:
    image: samsa
    build:
      context: ..
      dockerfile: docker/Dockerfile
    ports:
      - '${SAMSA_HOST:-127.0.0.1}:${SAMSA_PORT:-9092}:9092'
      # Serves http://localhost:9404/metrics, reachable only from the host.
      - '127.0.0.1:${SAMSA_HTTP_PORT:-9404}:9404'
    environment:
      # Any key of server.properties can be set here. This one sets the addresses advertised to clients.
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://${SAMSA_HOST:-127.0.0.1}:${SAMSA_PORT:-9092},NETWORK://samsa:29092
    # A cheap, frequent check, so that `up --wait` and dependent services wait less. There is no start period, during
    # which Docker Engine 25 and later would check only every 5 s, so the retries must cover a slow start.
    healthcheck:
      test: [CMD, /opt/samsa/image/ready]
      interval: 700ms
      start_period: 1ms
      retries: 100
    volumes:
      - data:/var/lib/kafka/data
  # Add `--profile console` before `up` for the web console at http://localhost:9080.
  console:
    image: samsa
    profiles: [console]
    depends_on: [samsa]
    # The console has no login here, so its port is published only on the host's loopback interface.
    command: >-
      console -b samsa:29092 -o http.host=0.0.0.0
      -o samsa.console.command.bootstrap.servers=${SAMSA_HOST:-127.0.0.1}:${SAMSA_PORT:-9092}
      -o samsa.console.allow.anonymous=true --ready-file /dev/shm/samsa.json
    ports:
      - '127.0.0.1:${SAMSA_CONSOLE_PORT:-9080}:9080'
volumes:
  data:
