#!/usr/bin/env bash
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Runs a network of containers for a test, and removes it again.
set -euo pipefail

usage() {
    cat <<'USAGE'
usage: examples/compose/test.sh [--config FILE] [--test-script SCRIPT] [--wait SECONDS]

Starts the network of FILE (default: network.json beside this script) in containers, waits until every node is well and sees all
others, runs SCRIPT, and removes containers, volumes and keys, also after Ctrl-C.

  --wait SECONDS   how long the nodes may take to find each other (default: 120)

SCRIPT finds in its environment:
  NODES            names of the nodes: lab01 lab02 lab03
  APIS             addresses of their APIs, in the same order: 127.0.0.1:8001 127.0.0.1:8002 127.0.0.1:8003
  PEERKIT_COMPOSE  the Compose command, which acts on this network: $PEERKIT_COMPOSE kill lab02
  PEERKIT_API_TOKEN_FILE  the file with the API token, if the discovery is `tailscale`

Exit status: 0 if the nodes found each other and SCRIPT ended with 0. The logs of nodes that are not well are printed.
PEERKIT_COMPOSE names another command than `docker compose` or `podman-compose`. PEERKIT_NODE names the program that writes the
network; by default it is that of the PATH, or else of the image peerkit-node.
USAGE
}

refuse() {
    echo "$1" >&2
    exit 2
}

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
. "$here/programs.sh"
config=$here/network.json
script=
patience=120
while [ $# -gt 0 ]; do
    case $1 in
        -h | --help) usage; exit 0 ;;
        --config | --test-script | --wait) [ $# -ge 2 ] || refuse "$1: has no value" ;;
        *) usage >&2; exit 2 ;;
    esac
    case $1 in
        --config) config=$2 ;;
        --test-script) script=$(realpath -- "$2") ;;
        --wait) patience=$2 ;;
    esac
    shift 2
done
[[ $patience =~ ^[0-9]+$ ]] || refuse "--wait '$patience': write a number of seconds"
[ -r "$config" ] || refuse "--config '$config': there is no such file"
[ -z "$script" ] || [ -x "$script" ] || refuse "--test-script '$script': is not a program; chmod +x makes it one"

find_compose

folder=$(mktemp -d "${TMPDIR:-/tmp}/peerkit-test.XXXXXX")
export COMPOSE_FILE=$folder/compose.yaml COMPOSE_PROJECT_NAME=peerkit-test-$$
clean_up() {
    trap '' INT TERM HUP
    if [ -f "$COMPOSE_FILE" ]; then
        "${compose[@]}" down --volumes --timeout 5 >"$folder/down.log" 2>&1 || cat "$folder/down.log" >&2
    fi
    rm -rf "$folder"
}
trap clean_up EXIT
trap 'exit 130' INT
trap 'exit 143' TERM HUP

cp -- "$config" "$folder/network.json"
cd "$folder"
peerkit_node compose network.json --mode test --out . >/dev/null
if grep -q TS_AUTHKEY compose.yaml; then
    [ -n "${TS_AUTHKEY:-}" ] || refuse "TS_AUTHKEY is empty; set it to a reusable key of the tailnet"
    [[ $TS_AUTHKEY != tskey-client-* || ${TS_EXTRA_ARGS:-} == *--advertise-tags* ]] ||
        refuse "TS_AUTHKEY is an OAuth secret, which works only with a tag; set TS_EXTRA_ARGS=--advertise-tags=tag:NAME"
fi
read_nodes
if is_rootless; then export PEERKIT_USER=0:0; fi # see docs/start.md
if ! "${compose[@]}" up --detach >up.log 2>&1; then
    cat up.log >&2
    exit 1
fi

SECONDS=0
until "$here/health.sh" . >health.log 2>&1; do
    if [ $SECONDS -ge "$patience" ]; then
        cat health.log
        for node in $(grep -v ': well' health.log | cut -d : -f 1); do
            echo "==== log of $node"
            "${compose[@]}" logs "$node" $(grep -o -m 1 "$node-tailscale" compose.yaml | head -n 1) 2>&1 || true
        done
        echo "after $patience s, not every node is well and sees all others" >&2
        exit 1
    fi
    sleep 2
done
cat health.log
if [ -f "${nodes[0]}/api.token" ]; then export PEERKIT_API_TOKEN_FILE=$folder/${nodes[0]}/api.token; fi
cd "$OLDPWD"
[ -z "$script" ] || NODES="${nodes[*]}" APIS="${apis[*]}" "$script"
