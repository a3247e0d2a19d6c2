# Written by `aeron target add`, which keeps this file once you edit it. (be675757)
# One step on one machine, as root: on-machine.sh systemd|compose <function> [arguments]
set -euo pipefail
umask 022
source "$(dirname "$0")/settings.sh"
cd -P "$(dirname "$0")/../../.."
HERE=deploy/$TARGET
FORMAT=$1
# In memory, and only while a restore runs.
RESTORE=/run/$NAME-restore

fail() {
  echo "$*" >&2
  exit 1
}

if [ "$FORMAT" = systemd ]; then
  unit_of() { echo "$NAME-${1/-/@}.service"; }
  user_of() { echo "$USER_PREFIX-$1"; }
  logs() { journalctl --no-pager --lines 20 --unit "$(unit_of "$1")"; }
  stop() { systemctl disable --quiet --now "$(unit_of "$1")"; }
  restart() {
    systemctl enable --quiet "$(unit_of "$1")"
    systemctl restart "$(unit_of "$1")"
  }
  install_programs() {
    npm ci --omit=dev
    ln -s "/var/lib/$NAME/data" data
    for process in $PROCESSES; do
      id "$(user_of "$process")" &> /dev/null || useradd --system --user-group --shell /bin/false "$(user_of "$process")"
    done
    cp "$HERE"/systemd/*.service /etc/systemd/system/
    systemctl daemon-reload
  }
  run_restore() (
    while IFS= read -r line; do
      [[ -z $line || $line = '#'* ]] || export "$line"
    done < "$RESTORE/restore.env"
    export MEMBERS BACKUP TARGET AERON_BACKUP_KEY=$RESTORE/keys/restore.key
    setpriv --reuid "$(user_of member)" --regid "$(user_of member)" --clear-groups bash "$HERE/lib/restore-member.sh"
  )
else
  compose() { docker compose --file "/opt/$NAME/current/$HERE/compose.yaml" "$@"; }
  user_of() { echo 1000; }
  logs() { compose logs --tail 20 "$1"; }
  stop() { compose stop "$1"; }
  restart() { compose up --detach --force-recreate "$1"; }
  install_programs() {
    docker build --tag "$NAME" --file "$HERE/Dockerfile" .
    # User 1000 of the containers may be somebody's account on the machine.
    install -d -m 700 "/etc/$NAME" "/var/lib/$NAME"
  }
  run_restore() { compose run --rm -T restore; }
fi

prepare() {
  local before
  before=$(cat "/opt/$NAME/format" 2> /dev/null || echo "$FORMAT")
  [ "$before" = "$FORMAT" ] || fail "$NAME is installed with $before on this machine; use that instead of $FORMAT"
  chmod -R a+rX,go-w .
  install_programs
  install -d -m 700 -o "$(user_of member)" "/var/lib/$NAME/data"
  echo "$FORMAT" > "/opt/$NAME/format"
  ln -sfn "$PWD" "/opt/$NAME/current"
}

# Writes standard input to a file that only its owner can read. Atomically, because running processes reload their keys.
put() {
  mkdir -p "$(dirname "$2")"
  (umask 077 && cat > "$2.new")
  chown "$1" "$2.new"
  mv "$2.new" "$2"
}

put_key() {
  put "$(user_of "$1")" "/etc/$NAME/$1/$2"
}

put_variables() {
  put root "/etc/$NAME/$1.env"
}

is_ready() {
  [ $# = 1 ] || timeout 5 bash "$HERE/lib/probe.sh" "$2" 2> /dev/null
}

is_running() {
  is_ready "$1" "${2%%/*}/healthz"
}

print_if_running() {
  if is_running "$@"; then echo "$1"; fi
}

# A running member gets time for an election.
print_if_ready() {
  until is_ready "$@"; do
    is_running "$@" && [ $SECONDS -lt 30 ] || return 0
    sleep 0.2
  done
  echo "$1"
}

await() {
  local next=30
  until is_ready "$@"; do
    [ $SECONDS -lt "$WAIT_SECONDS" ] || fail "$1 is not ready after $WAIT_SECONDS s, and keeps trying. See its log above"
    if [ $SECONDS -ge $next ]; then
      logs "$1" || true
      next=$((next * 2))
    fi
    sleep 0.2
  done
}

prune() {
  find "/opt/$NAME/versions" -mindepth 1 -maxdepth 1 ! -name "${PWD##*/}" -exec rm -rf {} +
}

# Standard input has the restore key, as one line of base64, and then the variables.
restore() {
  local key
  trap 'rm -rf "$RESTORE"' EXIT
  [ "$FORMAT" = systemd ] || install -d -m 700 "$RESTORE"
  read -r key
  echo "$key" | base64 -d | put "$(user_of member)" "$RESTORE/keys/restore.key"
  put root "$RESTORE/restore.env"
  run_restore
}

"${@:2}"
