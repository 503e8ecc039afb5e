#!/bin/bash
# Runs a program that uses CAF_MAIN with right and wrong settings.
# Usage: caf_main_test.sh <caf_main_node>
set -euo pipefail
program=$(realpath "$1")
directory=$(mktemp -d)
trap 'rm -rf "$directory"' EXIT
cd "$directory"

# expect <exit code> <part of the output> [<argument>...]
expect() {
  local code=0 output
  output=$("$program" "${@:3}" 2>&1) || code=$?
  if [[ $code != "$1" || $output != *"$2"* ]]; then
    echo "with arguments '${*:3}': expected exit code $1 and '$2', got $code and '$output'" >&2
    exit 1
  fi
}

expect 0 'a has message(deposit(5))' --gossip.node-id=a
expect 0 'b has' --gossip.node-id b
expect 0 '--gossip.port=' --help
expect 2 'gossip.port = 99999; expected 0 to 65535' --gossip.port=99999
expect 2 '--gossip.security-keyring-file needs a value' --gossip.security-keyring-file
expect 2 '--gossip.node-id needs a value' --gossip.node-id --gossip.port=0
GOSSIP_NODE_ID=c GOSSIP_PORT=tcp://10.0.0.1:7946 expect 0 'c has'
GOSSIP_NODEID=c expect 0 'GOSSIP_NODEID is ignored; did you mean GOSSIP_NODE_ID?'

printf '[gossip]\nnode-id = "d"\n' >caf-application.ini
expect 2 'CAF 1.x does not read caf-application.ini'
printf 'gossip {\n  node-id = "e"\n}\n' >caf-application.conf
expect 0 'e has'
printf 'gossip {\n  node-id = "f' >cut.conf
expect 2 "'cut.conf' ends inside a value or a group" --config-file cut.conf
CONFIG_FILE=caf-application.conf expect 2 "'cut.conf' ends inside" --config-file cut.conf

printf 'gossip {\n  interval = 0.5s\n}\n' >fraction.conf
expect 1 'gossip.interval; write 500ms' --config-file=fraction.conf
CONFIG_FILE=fraction.conf expect 1 'gossip.interval; write 500ms'
printf '\xef\xbb\xbfgossip {\n}\n' >caf-application.conf
expect 1 'starts with a byte order mark'
