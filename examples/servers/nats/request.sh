#!/bin/bash
# Sends an empty request to the JetStream API of this node's server, such as STREAM.LEADER.STEPDOWN.set.
# An argument such as /jsz names a page of its monitoring port instead, which is printed as one line.
set -eu
if [[ $1 == /* ]]; then
  exec 3<>/dev/tcp/127.0.0.1/8222
  printf 'GET %s HTTP/1.0\r\n\r\n' "$1" >&3
  tr -d ' \r\n' <&3
  echo
  exit
fi
exec 3<>/dev/tcp/127.0.0.1/4222
printf '%s\r\n' 'CONNECT {"verbose":false}' "SUB reply.$ORRERY_NODE 1" "PUB \$JS.API.$1 reply.$ORRERY_NODE 0" '' >&3
while read -r -t 2 line <&3; do
  if [[ $line == '{'* ]]; then break; fi
done
echo "$line"
[[ $line == *'"success":true'* ]]
