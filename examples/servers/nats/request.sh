#!/bin/bash
# Sends an empty request to the JetStream API of this node's server, such as STREAM.LEADER.STEPDOWN.set.
set -eu
exec 3<>/dev/tcp/127.0.0.1/4222
printf '%s\r\n' 'CONNECT {"verbose":false}' "SUB reply.$ORRERY_NODE 1" "PUB \$JS.API.$1 reply.$ORRERY_NODE 0" '' >&3
while read -r -t 2 line <&3; do
  if [[ $line == '{'* ]]; then break; fi
done
echo "$line"
[[ $line == *'"success":true'* ]]
