#!/usr/bin/env bash
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Makes the keys, settings and the Compose file of the network that network.json describes. Keys that are there stay.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")"
. ./programs.sh
find_compose
peerkit_node compose network.json --mode production --out . --strict
if is_rootless; then echo PEERKIT_USER=0:0 >.env; fi # see docs/start.md
