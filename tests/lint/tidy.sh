#!/usr/bin/env bash
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# tidy.sh FOLDER: runs clang-tidy on the files that standard input names, from the root of the repository.
#
# Nearly all of its time goes to Asio and the standard library. So FOLDER gets a few sources that include many files each.
set -euo pipefail

mapfile -t files
mkdir -p "$1"
folder=$(realpath "$1")
rm -f "$folder"/*.cpp

# Files of one program can be included side by side. In a batch, each has a namespace of its own.
declare -A side_by_side=() batches=()
for file in "${files[@]}"; do
    case $file in
        include/* | tests/odr/headers_alone.cpp) side_by_side[library]+=" $file" ;;
        examples/boost_asio/*.cpp) side_by_side[$file]=$file ;; # one source cannot have both kinds of Asio
        examples/programs/*) side_by_side[$(cut -d / -f 1-3 <<<"$file")]+=" $file" ;;
        examples/*/*) side_by_side[$(cut -d / -f 1-2 <<<"$file")]+=" $file" ;;
        bench/support/* | tests/support/* | tests/sim/maps/* | tests/sim/messaging/*)
            side_by_side[$(dirname "$file")]+=" $file"
            ;;
        tests/docs/context/* | tests/versions/*.cpp) side_by_side[$file]=$file ;;
        *.hpp) side_by_side[headers]+=" $file" ;;
        *)
            if grep -q -E '^(template <>|#define PEERKIT_|// alone: )' "$file"; then
                side_by_side[$file]=$file
            else
                batches[$(cut -d / -f 1-2 <<<"$(dirname "$file")")]+=";$file"
            fi
            ;;
    esac
done
for group in "${!side_by_side[@]}"; do
    {
        # All others need only the declarations of the library.
        [ "$group" != library ] || echo '#undef PEERKIT_COMPILED'
        printf '#include <%s>\n' ${side_by_side[$group]}
    } >"$folder/${group//\//-}.cpp"
done
for group in "${!batches[@]}"; do
    cmake "-DBATCH=$folder/${group//\//-}.cpp" "-DSOURCES=${batches[$group]}" -P tests/lint/write_batch.cmake
done

checked=$(IFS='|'; echo "${files[*]//./[.]}")
ls -S "$folder"/*.cpp | xargs -d '\n' -P "${JOBS:-$(nproc)}" -I SOURCE \
    clang-tidy-19 --quiet --config-file=.clang-tidy "--header-filter=(^|/)($checked)\$" SOURCE -- \
    -std=c++20 -w -I . -I include -I examples -I examples/programs -I bench -I tests -I tests/docs -DPEERKIT_COMPILED \
    -DASIO_STANDALONE -DASIO_HAS_CO_AWAIT -DASIO_HAS_STD_COROUTINE -DDOCTEST_CONFIG_SUPER_FAST_ASSERTS \
    -DPEERKIT_TEST_DATA='"data"' -DPEERKIT_BENCH_DAEMON='"daemon"' -DPEERKIT_TEST_MAKE=make_present -DPEERKIT_COMPILE_FAIL=0
