# Three members on one machine, to try the image: docker compose up --build
x-member: &member
  build: .
  environment:
    MEMBERS: ledger-0:9000,ledger-1:9000,ledger-2:9000
  shm_size: 512mb
  restart: on-failure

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
    <<: *member
    entrypoint: [node, /app/build/client.js]
    restart: 'no'
    profiles: [client]

volumes:
  data-0:
  data-1:
  data-2:
