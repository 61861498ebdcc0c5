#!/usr/bin/env bash
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Lets libFuzzer look for new inputs of one target, for PEERKIT_FUZZ_SECONDS (20). It keeps them in ./TARGET.
set -euo pipefail

[ $# -eq 2 ] || { echo "usage: tests/fuzz/search.sh PROGRAM TARGET" >&2; exit 2; }
here=$(dirname "${BASH_SOURCE[0]}") program=$1 target=$2
mkdir -p "$target/corpus" "$target/crashes"
flags=("-max_total_time=${PEERKIT_FUZZ_SECONDS:-20}" -timeout=60 -rss_limit_mb=2048 "-artifact_prefix=$PWD/$target/crashes/")
flags+=(-error_exitcode=1) # the default is 77, which CTest takes for a skipped test
if [ -f "$here/$target.dict" ]; then
    flags+=("-dict=$here/$target.dict")
fi
# The default of 256 MiB of freed memory would go through the processor's cache all the time.
ASAN_OPTIONS=quarantine_size_mb=4 exec "$program" --fuzz "$target" "${flags[@]}" "$target/corpus" "$here/corpus/$target"
