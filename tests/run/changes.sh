# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Part of tests/run.sh: decides what a quick run leaves to --full, because nothing that it depends on has changed.
#
# $build_root/inputs has a file for each such check: "passed" or "first", and the hash of its inputs when it last passed, or
# when this build folder first saw them. A new build folder, as on a build server, thus leaves all of them to --full.

declare -A inputs
unchanged=()
left=()

read_inputs() {
    local name hash
    while read -r name hash; do
        inputs[$name]=$hash
    done < <(python3 -B tests/run/inputs.py)
}

# is_due <check>: whether it has to run, as always in a full run or if its step was named.
is_due() {
    local record=$build_root/inputs/$1 state hash
    [ "$mode" = full ] && return 0
    [[ " ${named[*]} " == *" ${1%%/*} "* ]] && return 0
    if [ ! -f "$record" ]; then
        mkdir -p "$(dirname "$record")"
        echo "first ${inputs[$1]}" >"$record"
    fi
    read -r state hash <"$record"
    [ "$hash" = "${inputs[$1]}" ] || return 0
    if [ "$state" = passed ]; then
        unchanged+=("$1")
    else
        left+=("$1")
    fi
    return 1
}

# note_pass <check>
note_pass() {
    mkdir -p "$(dirname "$build_root/inputs/$1")"
    echo "passed ${inputs[$1]}" >"$build_root/inputs/$1"
}

# run_step <name>: a full run goes on where an earlier one was stopped.
run_step() {
    local check=full/$1 before=$failed state hash
    inputs[$check]=${inputs[full]}
    if [ "$mode" = full ] && [ ${#named[@]} -eq 0 ] && [ -f "$build_root/inputs/$check" ]; then
        read -r state hash <"$build_root/inputs/$check"
        if [ "$state $hash" = "passed ${inputs[full]}" ]; then
            unchanged+=("$1")
            return
        fi
    fi
    "run_$1"
    [ "$mode" = full ] || return
    finish_all_tests
    [ "$failed" -eq "$before" ] && note_pass "$check"
}

say_what_was_left() {
    [ ${#unchanged[@]} -eq 0 ] || echo "not run, unchanged since it passed: $(list_checks "${unchanged[@]}")"
    [ ${#left[@]} -eq 0 ] || echo "left to --full, never run in this build folder: $(list_checks "${left[@]}")"
    [ "$mode" = full ] || [ ${#named[@]} -gt 0 ] ||
        echo "always left to --full: unit tests with g++ and its sanitizers, simulations with sanitizers, checks for use after" \
            "scope, seeded bugs, linking all headers twice, benchmarks, most programs of Windows, platforms other than Windows and macOS, and integration tests that build their servers"
}

# Fuzz targets are many, and counted.
list_checks() {
    local check targets=0 names=()
    for check in "$@"; do
        case $check in
            fuzz/*) targets=$((targets + 1)) ;;
            *) names+=("$check") ;;
        esac
    done
    [ $targets -eq 0 ] || names+=("fuzzing of $targets targets")
    local IFS=,
    echo "${names[*]}" | sed 's/,/, /g'
}
