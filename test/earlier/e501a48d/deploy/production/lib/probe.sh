# Written by `aeron target add`, which keeps this file once you edit it. (abdeec88)
# Succeeds if a port of this machine answers 200: probe.sh 7430/readyz. The image has no curl, and Node.js is slow to start.
exec 3<> "/dev/tcp/127.0.0.1/${1%%/*}" &&
  printf 'GET /%s HTTP/1.0\r\nHost: localhost\r\n\r\n' "${1#*/}" >&3 &&
  grep -q '^HTTP/1.1 200' <&3
