# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Part of tests/run.sh: runs commands and tests, counts how they end, and sums it up.

passed=0
failed=0
skipped=0
failures=()
started=$SECONDS
# Of each heading: its words and the seconds until the next.
headings=()
durations=()

clock() {
    printf '%d:%02d' $(($1 / 60)) $(($1 % 60))
}

heading() {
    end_heading
    headings+=("$1")
    began=$SECONDS
    printf '\n==== %s  [%s]\n' "$1" "$(clock $((SECONDS - started)))"
}

end_heading() {
    [ ${#headings[@]} -gt ${#durations[@]} ] && durations+=($((SECONDS - began)))
}

pass() {
    passed=$((passed + 1))
    echo "ok: $1"
}

fail() {
    failed=$((failed + 1))
    failures+=("$1")
    echo "FAILED: $1"
}

# What cannot run here is a failure on a build server.
skip() {
    if [ "${CI:-}" = true ]; then
        fail "$1, and CI skips nothing"
    else
        skipped=$((skipped + 1))
        echo "skipped: $1"
    fi
}

# step <name> <command...>: one thing that passes or fails; its output is shown only if it fails.
step() {
    local name=$1 log
    shift
    log=$build_root/results/$(tr -c 'a-zA-Z0-9\n' '-' <<<"$name").log
    if "$@" >"$log" 2>&1; then
        pass "$name"
    else
        # The lines of tests that passed would push the failure out.
        grep -a -v -E '^ *(Start +[0-9]+:|[0-9]+/[0-9]+ Test +#.* Passed )' "$log" | tail -n 100
        fail "$name (whole log: $log)"
        return 1
    fi
}

# call_ctest <name> <build tree> <ctest arguments...>
call_ctest() {
    local report=$build_root/results/$1.xml tree=$2
    shift 2
    ctest --test-dir "$tree" -j "$jobs" --output-on-failure --no-tests=error --output-junit "$report" "$@" |
        grep -v -E '^ *Start +[0-9]+:'
    return "${PIPESTATUS[0]}"
}

# count_tests <name> <status of ctest>: every test counts for itself.
count_tests() {
    local name=$1 status=$2 counts good bad off test
    counts=$(python3 -B tests/run/results.py count "$build_root/results/$name.xml")
    read -r good bad off <<<"$(sed -n 1p <<<"$counts")"
    passed=$((passed + good))
    for test in $(sed -n 2p <<<"$counts"); do
        fail "$name: $test"
    done
    for test in $(sed -n 3p <<<"$counts"); do
        skip "$name: $test"
    done
    if [ "$status" -ne 0 ] && [ "$bad" -eq 0 ]; then
        fail "$name: ctest ended with status $status"
    fi
}

# run_ctest <name> <build tree> <ctest arguments...>: fails if a test did.
run_ctest() {
    local before=$failed
    call_ctest "$@"
    count_tests "$1" $?
    [ "$failed" -eq "$before" ]
}

# The processes of the ctests that run in the background, by name.
declare -A running_tests=()

# begin_tests <name> <build tree> <ctest arguments...>: the tests run while the next step does, so that no core is idle while a
# test waits or the last file compiles.
begin_tests() {
    call_ctest "$@" >"$build_root/results/$1.log" 2>&1 &
    running_tests[$1]=$!
    # What follows yields the processor to them: some notice if a node answers late.
    renice -n $(($(nice) + 5)) -p $$ >/dev/null
}

# finish_tests <name>: waits for these tests, if they were begun, and counts them.
finish_tests() {
    [ -n "${running_tests[$1]:-}" ] || return 0
    heading "tests begun above: $1"
    wait "${running_tests[$1]}"
    local status=$?
    unset "running_tests[$1]"
    cat "$build_root/results/$1.log"
    count_tests "$1" $status
}

finish_all_tests() {
    local name
    for name in "${!running_tests[@]}"; do
        finish_tests "$name"
    done
}

summary() {
    heading "summary"
    local i
    for i in "${!durations[@]}"; do
        printf '%6s  %s\n' "$(clock "${durations[i]}")" "${headings[i]}"
    done
    python3 -B tests/run/results.py longest "$build_root"/results/*.xml
    say_what_was_left
    local failure
    for failure in "${failures[@]}"; do
        echo "FAILED: $failure"
    done
    echo "$passed passed, $failed failed, $skipped skipped"
    [ "$failed" -eq 0 ]
}
