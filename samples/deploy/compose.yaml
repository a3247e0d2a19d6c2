# Three members on one machine, to try the image: docker compose up --build
#
# To replace a member in a rolling upgrade (without --force-recreate, Compose keeps a container whose image is unchanged):
#   docker compose up -d --no-deps --build --force-recreate ledger-0
x-image: &image
  build: .
  environment:
    MEMBERS: ledger-0:9000,ledger-1:9000,ledger-2:9000
    AERON_CREDENTIALS: /run/secrets/key
    AERON_MONITOR: 0.0.0.0:7421
  shm_size: 512mb

x-member: &member
  <<: *image
  secrets: [{ source: member, target: key }]
  restart: on-failure
  # Time for the snapshot that is taken when the whole cluster stops.
  stop_grace_period: 2m
  healthcheck:
    # The image has no curl, and starting Node.js for each probe would be expensive.
    test: [CMD, bash, -c, 'exec 3<>/dev/tcp/127.0.0.1/7421 && printf "GET /readyz HTTP/1.0\r\n\r\n" >&3 && grep -q "^HTTP/1.1 200" <&3']
    interval: 5s
    start_period: 1m

services:
  ledger-0:
    <<: *member
    command: ['0']
    volumes: ['data-0:/ledger/data']
  ledger-1:
    <<: *member
    command: ['1']
    volumes: ['data-1:/ledger/data']
  ledger-2:
    <<: *member
    command: ['2']
    volumes: ['data-2:/ledger/data']
  # docker compose run --rm client
  client:
    <<: *image
    entrypoint: [node, /app/build/client.js]
    secrets: [{ source: client, target: key }]
    profiles: [client]
  # The names of the members resolve only in this network: docker compose run --rm aeron members ledger-0:9000
  aeron:
    <<: *image
    entrypoint: [aeron]
    secrets: [{ source: operator, target: key }]
    profiles: [tools]

# Compose keeps the owner of these files. If your user id on Linux is not 1000: setfacl -m u:1000:r credentials/*.key
# It also mounts them one by one, so recreate a container after its key has changed.
secrets:
  member: { file: credentials/member.key }
  operator: { file: credentials/operator.key }
  client: { file: credentials/client.key }

volumes:
  data-0:
  data-1:
  data-2:
