# Written by `aeron target add`, which keeps this file once you edit it. (9b520089)
# Restores the stopped members of this machine or pod. Their old data is moved only after the restore has succeeded.
set -euo pipefail
umask 077
aeron=$PWD/node_modules/.bin/aeron
cd -P data
work=$PWD/restoring
aside=$PWD/replaced/$(date -u +%Y%m%d-%H%M%S)
rm -rf "$work"
mkdir "$work"
trap 'rm -rf "$work"' EXIT

# Pods have other addresses than the project's target.
cat > "$work/package.json" << END
{ "aeron": { "targets": { "$TARGET": { "members": ["$(echo "$MEMBERS" | sed 's/,/", "/g')"], "backup": "$BACKUP" } } } }
END
(cd "$work" && TMPDIR=$work "$aeron" restore --target "$TARGET" --yes ${POINT-})
[[ ${POINT-} != *--check ]] || exit 0

for restored in "$work"/data/*; do
  member=${restored##*/}
  if [ -e "$member" ]; then
    mkdir -p "$aside"
    mv "$member" "$aside/"
    echo "The old data of $member is in $aside. Delete it when you no longer need it."
  fi
  mv "$restored" .
done
sync .
