# One node of Samsa, broker and controller in one: docs/docker.md. With other arguments it is the operator.
#   docker build -f docker/Dockerfile -t samsa .

FROM node:24-slim AS build
WORKDIR /build
# What is fetched depends on the lock file alone: it stays when sources change.
COPY pnpm-lock.yaml pnpm-workspace.yaml ./
RUN npx -y pnpm@12 fetch
COPY . .
RUN npx -y pnpm@12 install --offline --frozen-lockfile && npx -y pnpm@12 bundle
# The bundle is the program; packages that it loads at run time come with the platform's binaries beside them.
RUN mkdir -p /samsa/node_modules \
  && cp packages/cli/dist/*.cjs /samsa \
  && cd packages/cli/bin && cp container.mjs prepare.mjs run-bundle.mjs healthcheck.mjs /samsa && cd /build \
  && find packages/cli/node_modules -type l ! -path '*/@samsa/*' | while read -r link; do \
       package=$(readlink -f "$link"); \
       cp -RL "${package%/node_modules/*}/node_modules/." /samsa/node_modules || exit 1; \
     done
# A first node leaves its compiled code behind, with which each container starts faster.
RUN node /samsa/container.mjs broker start -c docker/server.properties --format -o log.dirs=/tmp/data & \
  while kill -0 $! && [ ! -e /samsa/code/*/broker ]; do sleep 0.1; done; \
  kill $! && wait $! && chmod -R a+rX /samsa

FROM node:24-slim
COPY --from=build /samsa /opt/samsa
COPY docker/server.properties /etc/samsa/
RUN printf '#!/bin/sh\nexec node /opt/samsa/container.mjs "$@"\n' >/usr/local/bin/samsa \
  && chmod 755 /usr/local/bin/samsa \
  && chmod 755 /etc/samsa && chmod 644 /etc/samsa/server.properties \
  && install -d -o 1000 -g 0 -m 775 /var/lib/kafka/data
# A number, since Kubernetes cannot tell from a name that it is not root. Other users get group 0 unless they name one.
USER 1000
VOLUME /var/lib/kafka/data
EXPOSE 9092 29092 9404
# Engines from 25 on ask every 5 s until the node is ready. The file that tells them where lies in memory:
# the container's own files can be read-only.
HEALTHCHECK --interval=15s --timeout=5s --start-period=60s \
  CMD ["node", "/opt/samsa/healthcheck.mjs", "/dev/shm/samsa.json"]
ENTRYPOINT ["samsa"]
CMD ["broker", "start", "-c", "/etc/samsa/server.properties", "--format", "--ready-file", "/dev/shm/samsa.json"]
