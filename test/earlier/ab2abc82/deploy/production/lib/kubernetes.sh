# Written by `aeron target add`, which keeps this file once you edit it. (497b9f5f)
# Kubernetes: uses the current context of kubectl, and pushes the image to the repository in IMAGE.
repository='^([A-Za-z0-9.-]+(:[0-9]+)?/)?[a-z0-9][a-z0-9._/-]*$'
[[ ${IMAGE-} =~ $repository ]] ||
  fail "IMAGE='${IMAGE-}' must be a repository without a tag, as in: IMAGE=registry.example.com/$NAME $0 kubernetes"
# Read once, in case another terminal switches it.
CONTEXT=$(kubectl config current-context)
OWN=app.kubernetes.io/instance=$NAME

kube() {
  kubectl --context "$CONTEXT" --namespace "$NAME" "$@"
}

apply() {
  sed -e "s|image: IMAGE\$|image: $IMAGE:$VERSION|" -e "s|value: \"POINT\"|value: \"${POINT-}\"|" "$HERE/kubernetes/$1" |
    kube apply --validate=strict --filename - "${@:2}"
}

# On the server side, because kubectl would otherwise copy the secret into an annotation.
put_secret() {
  kube create secret generic "$@" --dry-run=client --output yaml | kube apply --server-side --force-conflicts --filename -
}

location() {
  echo "the Kubernetes context $CONTEXT"
}

ship() {
  local process
  echo "Installing $NAME on $(location)"
  bundle | docker build --tag "$IMAGE:$VERSION" --file "$HERE/Dockerfile" -
  docker push "$IMAGE:$VERSION"
  apply namespace.yaml
  for process in $PROCESSES; do
    put_secret "$process-keys" $(keys_of "$process" | sed 's/^/--from-file=/')
    put_secret "$process-variables" --from-env-file "$VARIABLES/$process.env"
  done
}

start() {
  local process kind
  apply processes.yaml
  for process in $PROCESSES; do
    if [ "$process" = member ]; then kind=statefulset; else kind=deployment; fi
    kube rollout status "$kind/$process" --timeout "${WAIT_SECONDS}s" ||
      fail "$process is not ready, and keeps trying. See: kubectl logs --namespace $NAME $kind/$process"
  done
}

# The backup stops after the clients and before the members, so that it uploads the last calls. The volumes stay.
stop() {
  kube delete deployment --selector "$OWN" --field-selector metadata.name!=backup --cascade=foreground
  kube delete deployment/backup --ignore-not-found --cascade=foreground
  kube delete statefulset/member --ignore-not-found --cascade=foreground
}

running_members() {
  kube get pod --selector app=member --field-selector status.phase=Running --output name
}

check_backup() {
  POINT="$POINT --check" run_jobs check.yaml check
}

restore_members() {
  local id
  for id in $MEMBER_IDS; do
    kube get pvc "data-member-$id" &> /dev/null || apply volumes.yaml --selector "member=$id" || return
  done
  run_jobs restore.yaml $MEMBER_IDS
}

delete_jobs() {
  kube delete job --selector "$OWN" --ignore-not-found --cascade=foreground
}

# Applies a file, and waits for its jobs with the given ids. The restore key is stored only meanwhile.
run_jobs() (
  trap 'kube delete secret restore-keys --ignore-not-found; delete_jobs' EXIT
  delete_jobs && put_secret restore-keys "--from-file=restore.key=$RESTORE_KEY" && apply "$1" || exit
  status=0
  for id in "${@:2}"; do
    echo "Waiting for: kubectl logs --follow --namespace $NAME job/restore-$id"
    while :; do
      conditions=$(kube get "job/restore-$id" --output 'jsonpath={.status.conditions[*].type}') || exit
      case $conditions in
        *Complete*) break ;;
        *Failed*) status=1; break ;;
      esac
      sleep 1
    done
    kube logs "job/restore-$id" || true
  done
  exit $status
)

resume_command() {
  echo "kubectl exec --namespace $NAME member-0 -- sh -c 'aeron effects \$MEMBERS resume'"
}
