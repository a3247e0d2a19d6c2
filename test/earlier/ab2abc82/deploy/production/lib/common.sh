# Written by `aeron target add`, which keeps this file once you edit it. (34909cc1)
# The start of `up` and `restore`. The file of each format defines the functions that they call after `build`.
set -euo pipefail
source "$(dirname "$0")/lib/settings.sh"
cd "$(dirname "$0")/../.."
HERE=deploy/$TARGET
FORMAT=${1-}
VERSION=$(date -u +%Y%m%d-%H%M%S)-$$

fail() {
  echo "$0: $*" >&2
  exit 1
}

usage() {
  fail "usage: $0 $USAGE"
}

# Prints the key files of a process.
keys_of() {
  echo "$KEYS/$1.key"
  if [ "$1" = backup ]; then echo "$BACKUP_KEYS/upload.key"; fi
}

# systemd, Compose and Kubernetes read only this form in the same way.
check_variables() {
  local line number=0 plain="^[A-Za-z_][A-Za-z0-9_]*=[^\"'[:space:]\\][^[:cntrl:]\\]*\$"
  while IFS= read -r line || [ -n "$line" ]; do
    number=$((number + 1))
    [[ -z $line || $line = '#'* || $line =~ $plain ]] ||
      fail "line $number of $1 needs a value, written as NAME=value without quotes or backslashes"
  done < "$1"
}

build() {
  local process file
  for process in $PROCESSES; do
    for file in $(keys_of "$process") "$VARIABLES/$process.env"; do
      [ -f "$file" ] || fail "there is no $file; git ignores it, so copy it from where the target was added"
    done
    check_variables "$VARIABLES/$process.env"
  done
  [ -f package-lock.json ] || fail 'there is no package-lock.json; run: npm install --package-lock-only'
  npm run --silent build
}

# Writes the files that leave this machine, as a tar archive. Keys and data are not among them.
bundle() (
  shopt -s nullglob
  COPYFILE_DISABLE=1 tar --no-xattrs -czf - package.json package-lock.json aeron-ts-*.tgz build "$HERE"
)

case $FORMAT in
  systemd | compose) source "$HERE/lib/over-ssh.sh" ;;
  kubernetes) source "$HERE/lib/kubernetes.sh" ;;
  *) usage ;;
esac
