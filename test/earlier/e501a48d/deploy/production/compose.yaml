# Written by `aeron target add`, which keeps this file once you edit it. (41459cfd)
# For Compose 2.30 or later. Each service has a profile, so that a machine starts only those that are named.
name: tickets-production

x-process: &process
  image: tickets-production
  pull_policy: never
  # Members exchange UDP on ephemeral ports, which cannot be published.
  network_mode: host
  init: true
  shm_size: 1gb
  stop_grace_period: 120s
  ulimits: { nofile: 65536 }
  cap_drop: [ALL]
  security_opt: ['no-new-privileges:true']
  # The default driver does not rotate its files.
  logging: { driver: local }

services:
  member-0:
    <<: *process
    profiles: [only-member-0]
    entrypoint: ["node","build/server.js","0"]
    restart: unless-stopped
    environment:
      NODE_ENV: "production"
      MEMBERS: "a:9000,b:9000,c:9000"
      AERON_CREDENTIALS: "/keys/member.key"
      AERON_MONITOR: "0.0.0.0:7430"
    env_file: [{ path: /etc/tickets-production/member.env, format: raw, required: false }]
    volumes: ["/etc/tickets-production/member:/keys:ro","/var/lib/tickets-production/data:/app/data"]
    healthcheck:
      test: [CMD, bash, deploy/production/lib/probe.sh, 7430/readyz]
      interval: 5s
      start_period: 1m
  member-1:
    <<: *process
    profiles: [only-member-1]
    entrypoint: ["node","build/server.js","1"]
    restart: unless-stopped
    environment:
      NODE_ENV: "production"
      MEMBERS: "a:9000,b:9000,c:9000"
      AERON_CREDENTIALS: "/keys/member.key"
      AERON_MONITOR: "0.0.0.0:7431"
    env_file: [{ path: /etc/tickets-production/member.env, format: raw, required: false }]
    volumes: ["/etc/tickets-production/member:/keys:ro","/var/lib/tickets-production/data:/app/data"]
    healthcheck:
      test: [CMD, bash, deploy/production/lib/probe.sh, 7431/readyz]
      interval: 5s
      start_period: 1m
  member-2:
    <<: *process
    profiles: [only-member-2]
    entrypoint: ["node","build/server.js","2"]
    restart: unless-stopped
    environment:
      NODE_ENV: "production"
      MEMBERS: "a:9000,b:9000,c:9000"
      AERON_CREDENTIALS: "/keys/member.key"
      AERON_MONITOR: "0.0.0.0:7432"
    env_file: [{ path: /etc/tickets-production/member.env, format: raw, required: false }]
    volumes: ["/etc/tickets-production/member:/keys:ro","/var/lib/tickets-production/data:/app/data"]
    healthcheck:
      test: [CMD, bash, deploy/production/lib/probe.sh, 7432/readyz]
      interval: 5s
      start_period: 1m
  gateway:
    <<: *process
    profiles: [only-gateway]
    entrypoint: ["node_modules/.bin/aeron","gateway","a:9000,b:9000,c:9000","--service","build/ledger.js","--listen","127.0.0.1:8080","--origins","https://shop.example.com"]
    restart: unless-stopped
    environment:
      NODE_ENV: "production"
      MEMBERS: "a:9000,b:9000,c:9000"
      AERON_CREDENTIALS: "/keys/gateway.key"
      HOST: "127.0.0.1"
      PORT: "8080"
      ORIGIN: "https://shop.example.com"
    env_file: [{ path: /etc/tickets-production/gateway.env, format: raw, required: false }]
    volumes: ["/etc/tickets-production/gateway:/keys:ro"]
    healthcheck:
      test: [CMD, bash, deploy/production/lib/probe.sh, 8080/readyz]
      interval: 5s
      start_period: 1m
  backup:
    <<: *process
    profiles: [only-backup]
    entrypoint: ["node_modules/.bin/aeron","backup","a:9000,b:9000,c:9000","--to","s3://backups/tickets","--follow","--keep","30d","--metrics","0.0.0.0:7429"]
    restart: unless-stopped
    environment:
      NODE_ENV: "production"
      MEMBERS: "a:9000,b:9000,c:9000"
      AERON_CREDENTIALS: "/keys/backup.key"
      AERON_BACKUP_KEY: "/keys/upload.key"
      TMPDIR: "/var/tmp"
    env_file: [{ path: /etc/tickets-production/backup.env, format: raw, required: false }]
    volumes: ["/etc/tickets-production/backup:/keys:ro"]
    healthcheck:
      test: [CMD, bash, deploy/production/lib/probe.sh, 7429/readyz]
      interval: 5s
      start_period: 1m
