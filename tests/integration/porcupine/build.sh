#!/usr/bin/env bash
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Builds the history checker for map_histories.py.
set -euo pipefail

out=$(realpath -m "${1:?usage: build.sh DIRECTORY}")
cd "$(dirname "${BASH_SOURCE[0]}")"
command -v go >/dev/null || exec python3 ../harness/skipping.py "the history checker needs Go, which is not installed"
GOTOOLCHAIN=local GOWORK=off CGO_ENABLED=0 go build -mod=readonly -buildvcs=false -p "${JOBS:-1}" -o "$out/" .
