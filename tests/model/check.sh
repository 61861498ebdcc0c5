#!/usr/bin/env bash
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Verifies ownership.pml with Spin: today's rules must hold in every scenario, and those of earlier releases must fail
# where they are known to. Usage: check.sh [SCENARIO...]
set -euo pipefail

model=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)/ownership.pml
command -v spin >/dev/null || { echo "skipped: spin is not installed"; exit 77; }
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

# verify <definitions...>: prints "holds", "fails" or "inconclusive", and the size of the search.
verify() {
    spin "${@/#/-D}" -a "$model" >&2
    cc -O2 -w -DSAFETY -DNOREDUCE -DMEMLIM=4096 -o pan pan.c
    ./pan -m1000000 -w24 >report
    if grep -q 'assertion violated' report; then
        printf fails
    elif grep -q 'errors: 0' report && ! grep -q -E 'Search not completed|depth too small' report; then
        printf holds
    else
        printf inconclusive
    fi
    awk '/states, stored/ { print " (" $1 " states)" }' report
}

status=0
# expect <outcome> <definitions...>
expect() {
    local outcome
    outcome=$(verify "${@:2}")
    echo "${*:2}: $outcome"
    [[ $outcome == "$1 "* ]] || { echo "    expected: $1"; status=1; }
}

[ $# -gt 0 ] || set -- ROLLOUT CRASHES SUSPICION SCALING STANDBY SHUTDOWN OVERLOAD CREATION OLD_FILES
for scenario in "$@"; do
    expect holds "$scenario"
    case $scenario in
        SCALING | STANDBY) ;; # release 0.2 scales safely if every drain runs to completion, and has no standby nodes
        CREATION) expect holds "$scenario" BLANK_EVIDENCE=BEHIND && expect fails "$scenario" RULES_0_3 ;;
        OVERLOAD) expect holds "$scenario" ACCEPT_LOSS && expect fails "$scenario" RULES_0_2 ;;
        OLD_FILES) expect fails "$scenario" RULES_0_3 ;;
        *) expect fails "$scenario" RULES_0_2 ;;
    esac
done
exit $status
