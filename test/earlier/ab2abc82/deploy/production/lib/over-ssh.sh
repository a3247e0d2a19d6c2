# Written by `aeron target add`, which keeps this file once you edit it. (869abc76)
# systemd and Compose: runs the steps of on-machine.sh on the members' machines. Set users and jump hosts in ~/.ssh/config.
FOLDER=/opt/$NAME/versions/$VERSION

as_root() {
  ssh -o ControlMaster=auto -o ControlPath='~/.ssh/aeron-%C' -o ControlPersist=10 "$1" \
    "\$([ \$(id -u) = 0 ] || echo sudo -n) ${*:2}"
}

on() {
  as_root "$1" bash "$FOLDER/$HERE/lib/on-machine.sh" "$FORMAT" "${@:2}"
}

# Runs a step for each of the given entries of MEMBER_INSTANCES or OTHER_INSTANCES.
each() {
  local entry host instance probe
  for entry in "${@:2}"; do
    IFS=, read -r host instance probe <<< "$entry"
    [[ $1 = print_* ]] || echo "$host: $1 $instance"
    on "$host" "$1" "$instance" "$probe" < /dev/null || return
  done
}

location() {
  echo "$HOSTS"
}

ship() {
  local entry host instance process file
  for host in $HOSTS; do
    echo "$host: install $FOLDER"
    bundle | as_root "$host" "sh -c 'umask 022 && mkdir -p $FOLDER && tar --no-same-owner -xzf - -C $FOLDER'"
    on "$host" prepare < /dev/null
  done
  for entry in $MEMBER_INSTANCES $OTHER_INSTANCES; do
    IFS=, read -r host instance _ <<< "$entry"
    process=${instance%-*}
    for file in $(keys_of "$process"); do
      on "$host" put_key "$process" "${file##*/}" < "$file"
    done
    on "$host" put_variables "$process" < "$VARIABLES/$process.env"
  done
}

start() {
  local entry host ready serving='' down=''
  for entry in $MEMBER_INSTANCES; do
    # Not an exit code, which ssh also returns when it cannot connect.
    ready=$(each print_if_ready "$entry")
    if [[ $ready = *member-* ]]; then serving+=" $entry"; else down+=" $entry"; fi
  done
  # These need each other to become ready, and the quorum needs them before another member stops.
  each restart $down
  each await $down
  for entry in $serving $OTHER_INSTANCES; do
    each restart "$entry"
    each await "$entry"
  done
  for host in $HOSTS; do
    on "$host" prune < /dev/null
  done
}

stop() {
  each stop $OTHER_INSTANCES $MEMBER_INSTANCES
}

running_members() {
  each print_if_running $MEMBER_INSTANCES
}

restore_on() {
  { base64 < "$RESTORE_KEY" | tr -d '\n'; echo; cat "$VARIABLES/backup.env"; echo; echo "POINT=$2"; } | on "$1" restore
}

check_backup() {
  echo "${HOSTS%% *}: check the backup"
  restore_on "${HOSTS%% *}" "$POINT --check"
}

restore_members() {
  local host
  for host in $HOSTS; do
    echo "$host: restore"
    restore_on "$host" "$POINT" || return
  done
}

resume_command() {
  echo "npx aeron effects resume --target $TARGET"
}
