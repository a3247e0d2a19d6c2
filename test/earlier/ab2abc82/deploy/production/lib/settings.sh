# Written by `aeron target add`, which keeps this file once you edit it. (7134c61f)
NAME='tickets-production'
USER_PREFIX='tickets-production'
TARGET='production'
MEMBERS='a:9000,b:9000,c:9000'
MEMBER_IDS='0 1 2'
BACKUP='s3://backups/tickets'
PROCESSES='member gateway backup'
KEYS='credentials'
BACKUP_KEYS='credentials/backup'
VARIABLES='credentials/env/production'
# How long a process may take to become ready.
WAIT_SECONDS=600
# For systemd and Compose. Each instance is a machine, a name and a readiness probe.
HOSTS='a b c'
MEMBER_INSTANCES='a,member-0,7430/readyz b,member-1,7431/readyz c,member-2,7432/readyz'
OTHER_INSTANCES='a,gateway,8080/readyz b,gateway,8080/readyz c,gateway,8080/readyz a,backup,7429/readyz'
