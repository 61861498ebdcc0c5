#!/bin/sh
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Runs a command while a server of Wine runs, in a network that has only a loopback.
set -eu
[ $# -ge 2 ] || { echo "usage: tests/platforms/with_wine.sh FOLDER COMMAND..." >&2; exit 2; }
# The server makes all sockets, so it has to be in that network too.
if [ -z "${PEERKIT_OWN_NETWORK:-}" ]; then
    PEERKIT_OWN_NETWORK=1 exec sh "$(dirname "$0")/../integration/harness/own_loopback.sh" sh "$0" "$@"
fi

mkdir -p "$1"
export WINEPREFIX="$(realpath "$1")" WINEDEBUG=-all LC_ALL=C.UTF-8
export WINEDLLOVERRIDES='mscoree,mshtml=;winemenubuilder.exe=;winedbg.exe=' # no downloads, menus or debugger
shift
wineserver --persistent
trap 'wineserver --kill; wineserver --wait' EXIT
wine wineboot </dev/null >"$WINEPREFIX/log.txt" 2>&1
"$@"
