#!/usr/bin/env bash
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Asks every node of a network of containers how it is.
set -euo pipefail

usage() {
    cat <<'USAGE'
usage: examples/compose/health.sh [FOLDER]

Prints a line for each node of the network that `peerkit-node compose` wrote to FOLDER (default: the folder of this script).
Exit status: 0 if every node is well and sees all nodes alive, else 1. Needs curl.
USAGE
}

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
case ${1:-} in
    -h | --help) usage; exit 0 ;;
    -*) usage >&2; exit 2 ;;
esac
. "$here/programs.sh"
command -v curl >/dev/null || { echo "there is no curl" >&2; exit 1; }
cd "${1:-$here}"
if ! [ -f compose.yaml ]; then
    echo "$PWD: there is no compose.yaml; setup.sh or \`peerkit-node compose\` writes one" >&2
    exit 1
fi
read_nodes

# get <node number> <path> [<curl option>...]. The token is not an argument, which other users could see.
get() {
    local token=${nodes[$1]}/api.token
    if [ -f "$token" ]; then echo "Authorization: Bearer $(head -n 1 "$token")"; fi |
        curl --silent --max-time 5 --header @- "${@:3}" "http://${apis[$1]}$2"
}

status=0
for i in "${!nodes[@]}"; do
    alive=0
    if ! health=$(get "$i" /health --fail --header 'Prefer: return=minimal'); then
        echo "${nodes[i]}: is not well, or does not answer at ${apis[i]}"
    elif ready=$(get "$i" /ready) && [[ $ready != *'"ready":true'* ]]; then
        echo "${nodes[i]}: cannot join: $ready"
    else
        [[ $health =~ \"alive\":([0-9]+) ]] && alive=${BASH_REMATCH[1]}
        if [ "$alive" -eq "${#nodes[@]}" ]; then
            echo "${nodes[i]}: well, sees all $alive nodes alive"
            continue
        fi
        echo "${nodes[i]}: sees $alive of ${#nodes[@]} nodes alive"
    fi
    status=1
done
exit $status
