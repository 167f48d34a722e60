#!/bin/bash
# An operator's commands, through the JSON gateway; bash's own sockets start faster than any client.
# Usage: operate.sh compact | defragment | hash | transfer | add NODE | remove NODE | members HOST
set -eu
host=127.0.0.1

# `call METHOD BODY` sets $reply, and exits unless the request has succeeded.
call() {
  exec 3<>"/dev/tcp/$host/2379"
  printf 'POST /v3/%s HTTP/1.0\r\nContent-Length: %d\r\n\r\n%s' "$1" "${#2}" "$2" >&3
  reply=$(cat <&3)
  [[ $reply == HTTP/1.?" 200 "* ]] || { echo "$1: ${reply##*$'\r\n'}" >&2 && exit 1; }
}

# `number FIELD` sets $value to a number in the last reply.
number() { [[ $reply =~ \"$1\":\ *\"([0-9]+) ]] && value=${BASH_REMATCH[1]}; }

declare -A ids
list_members() {
  local member='"ID": *"([0-9]+)"[^}]*//(n[0-9]+):2380(.*)'
  call cluster/member/list '{}'
  while [[ $reply =~ $member ]]; do ids[${BASH_REMATCH[2]}]=${BASH_REMATCH[1]} reply=${BASH_REMATCH[3]}; done
}

case $1 in
compact)
  call maintenance/status '{}'
  number revision
  call kv/compaction "{\"revision\": $value}"
  ;;
defragment) call maintenance/defragment '{}' ;;
hash)
  # The gateway of 3.4 lacks this request, so it is sent as a peer would send it.
  exec 3<>"/dev/tcp/$host/2380"
  printf 'GET /members/hashkv HTTP/1.0\r\nContent-Length: 2\r\n\r\n{}' >&3
  # That port may keep the connection open for seconds, so only the body's length tells where it ends.
  while read -r header value <&3 && [[ $header != $'\r' ]]; do
    if [[ $header == Content-Length: ]]; then length=${value%$'\r'}; fi
  done
  read -r -N "$length" reply <&3
  echo "$reply"
  ;;
transfer)
  # Only the leader takes this request.
  call maintenance/status '{}'
  number leader
  list_members
  followers=()
  for node in "${!ids[@]}"; do
    if [[ ${ids[$node]} == "$value" ]]; then host=$node; else followers+=("${ids[$node]}"); fi
  done
  ((${#followers[@]} > 0))
  call maintenance/transfer-leadership "{\"targetID\": \"${followers[RANDOM % ${#followers[@]}]}\"}"
  ;;
add)
  list_members
  [[ -v ids[$2] ]] || call cluster/member/add "{\"peerURLs\": [\"http://$2:2380\"]}"
  ;;
remove)
  list_members
  if [[ ! -v ids[$2] ]]; then
    # The list is local, so absence proves a removal only after a linearizable read.
    call kv/range '{"key": "AA=="}'
    list_members
  fi
  [[ ! -v ids[$2] ]] || call cluster/member/remove "{\"ID\": \"${ids[$2]}\"}"
  ;;
members)
  host=$2
  list_members
  echo "${!ids[*]}"
  ;;
*) echo "unknown command: $1" >&2 && exit 2 ;;
esac
