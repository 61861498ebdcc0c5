// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of running commands: output while they run, limits, time, and what happens to those that do not end.
#include <peerkit/io/detail/command.hpp>

#include "unit/net/support.hpp"

#include <asio/steady_timer.hpp>
#include <doctest/doctest.h>

#include <sys/prctl.h>
#include <sys/wait.h>

#include <atomic>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstddef>
#include <cstdlib>
#include <memory>
#include <string>
#include <thread>
#include <vector>

using namespace net_test;
using peerkit::result;
using peerkit::discovery::command_exit;
using peerkit::discovery::discovery_error;
using peerkit::net::stop_state;

namespace {

peerkit::discovery::run_command shell(std::string script) {
    peerkit::discovery::run_command made;
    made.argv = {"sh", "-c", std::move(script)};
    made.timeout = 1h;
    return made;
}

result<command_exit> run(peerkit::discovery::run_command what) {
    asio::io_context loop;
    return finish(loop,
                  peerkit::net::run_command(loop.get_executor(), std::make_shared<stop_state>(), std::move(what)));
}

/// Nothing of ours is left to be waited for.
bool no_children() { return ::waitpid(-1, nullptr, WNOHANG) < 0 && errno == ECHILD; }

} // namespace

TEST_CASE("variables are added to the inherited environment, and replace those of the same name") {
    ::setenv("PEERKIT_TEST_KEPT", "kept", 1);
    ::setenv("PEERKIT_TEST_REPLACED", "old", 1);
    auto const done = run({.argv = {"printenv", "PEERKIT_TEST_KEPT", "PEERKIT_TEST_REPLACED", "PEERKIT_TEST_NEW"},
                           .variables = {"PEERKIT_TEST_REPLACED=new", "PEERKIT_TEST_NEW=a=b"}});
    REQUIRE(done);
    CHECK(done->output == "kept\nnew\na=b\n");
}

TEST_CASE("a command is found through PATH; its output, diagnostics and status are kept apart") {
    auto const got = run(shell("echo out; echo err >&2; exit 3"));
    REQUIRE(got);
    CHECK(got->status == 3);
    CHECK(got->output == "out\n");
    CHECK(got->diagnostics == "err\n");
    CHECK(no_children());
}

TEST_CASE("arguments are handed over as they are, not read by a shell") {
    peerkit::discovery::run_command what;
    what.argv = {"printf", "%s|", "$HOME", "a b", "*", ";exit"};
    auto const got = run(std::move(what));
    REQUIRE(got);
    CHECK(got->output == "$HOME|a b|*|;exit|");
}

TEST_CASE("standard input is empty") {
    auto const got = run(shell("cat; echo end"));
    REQUIRE(got);
    CHECK(got->output == "end\n");
}

TEST_CASE("output larger than a pipe holds is read while the command runs") {
    auto const got = run(shell("i=0; while [ $i -lt 5000 ]; do echo 0123456789012345678901234567890123456789012345678;"
                               " echo noise >&2; i=$((i+1)); done"));
    REQUIRE(got);
    CHECK(got->status == 0);
    CHECK(got->output.size() == 250000);
    CHECK(got->diagnostics.size() == 4096);
}

TEST_CASE("a command that floods is killed at the limit") {
    auto what = shell("while :; do echo flood; done");
    what.max_bytes = 100000;
    auto const got = run(std::move(what));
    REQUIRE_FALSE(got);
    CHECK(got.error() == discovery_error::too_large);
    CHECK(got.error().position() == 100000);
    CHECK(no_children());
}

TEST_CASE("output of exactly the limit is no flood") {
    auto what = shell("printf 1234567890");
    what.max_bytes = 10;
    auto const got = run(std::move(what));
    REQUIRE(got);
    CHECK(got->output == "1234567890");
}

TEST_CASE("a command that does not end is killed with everything it started, when its time is over") {
    scratch_directory const scratch;
    auto what = shell("trap '' TERM INT; (sleep 1000; :) & echo $! > " + scratch.file("pid") + "; wait; sleep 1000");
    what.timeout = 300ms;
    asio::io_context loop;
    result<command_exit> got;
    spawn_on(loop, peerkit::net::run_command(loop.get_executor(), std::make_shared<stop_state>(), std::move(what)),
             [&](std::exception_ptr, result<command_exit> ended) { got = std::move(ended); });
    REQUIRE(eventually(loop, [] { return !no_children(); }));
    // The loop stands still here, so the timeout cannot end the shell before it has started its child.
    int background = 0;
    REQUIRE(becomes_true([&] { return static_cast<bool>(std::ifstream{scratch.file("pid")} >> background); }));
    REQUIRE(runs_out(loop));
    REQUIRE_FALSE(got);
    CHECK(got.error() == discovery_error::timed_out);
    CHECK(got.error().position() == 300);
    CHECK(no_children());
    REQUIRE(background > 1);
    // The orphan is reaped by whoever adopts orphans; until then it is a zombie, which no longer runs.
    CHECK(becomes_true([&] {
        std::string state = "gone";
        std::ifstream stat{"/proc/" + std::to_string(background) + "/stat"};
        if (stat) stat >> state >> state >> state;
        return ::kill(background, 0) != 0 || state == "Z" || state == "X" || state == "gone";
    }));
}

TEST_CASE("a descendant that keeps the pipes open does not hold up the answer") {
    scratch_directory const scratch; // the descendant runs until this is removed
    auto const got = run(shell("echo answer; cd " + scratch.path() +
                               "; setsid sh -c ': > started; while [ -e started ]; do sleep 0.1; done' & "
                               "until [ -e started ]; do sleep 0.01; done"));
    REQUIRE(got);
    CHECK(got->output == "answer\n");
}

TEST_CASE("a command ended by a signal says which") {
    auto const got = run(shell("kill -SEGV $$"));
    REQUIRE(got);
    CHECK(got->status == 128 + SIGSEGV);
}

TEST_CASE("a program that does not exist or cannot be executed is unavailable, with the reason") {
    peerkit::discovery::run_command what;
    what.argv = {"peerkit-no-such-program"};
    // A directory in PATH that this user may not search would turn the error into EACCES.
    char const* const inherited = std::getenv("PATH");
    std::string const path = inherited != nullptr ? inherited : "/usr/bin:/bin";
    ::setenv("PATH", "/usr/bin:/bin", 1);
    auto const missing = run(what);
    ::setenv("PATH", path.c_str(), 1);
    REQUIRE_FALSE(missing);
    CHECK(missing.error() == discovery_error::unavailable);
    CHECK(missing.error().position() == ENOENT);

    scratch_directory const scratch;
    what.argv = {scratch.write("data", "no program")};
    auto const denied = run(what);
    REQUIRE_FALSE(denied);
    CHECK(denied.error().position() == EACCES);

    what.argv = {};
    CHECK(run(what).error() == discovery_error::bad_option);
}

TEST_CASE("the stop kills a command and comes back at once") {
    asio::io_context loop;
    auto const stop = std::make_shared<stop_state>();
    asio::steady_timer later{loop, 50ms};
    later.async_wait([&](asio::error_code) { stop->stop(); });
    auto const got = finish(loop, peerkit::net::run_command(loop.get_executor(), stop, shell("sleep 1000")));
    REQUIRE_FALSE(got);
    CHECK(got.error() == discovery_error::unavailable);
    CHECK(got.error().position() == ECANCELED);
    CHECK(no_children());
}

TEST_CASE("a host that waits for all its children takes the status, which is then an error and not a guess") {
    struct sigaction ignore{}, before{};
    ignore.sa_handler = SIG_IGN;
    ::sigaction(SIGCHLD, &ignore, &before);
    auto const got = run(shell("echo out"));
    ::sigaction(SIGCHLD, &before, nullptr);
    REQUIRE_FALSE(got);
    CHECK(got.error() == discovery_error::unavailable);
    CHECK(got.error().position() == ECHILD);
}

TEST_CASE("other children of the host are left to the host") {
    pid_t const other = ::fork();
    if (other == 0) ::_exit(7);
    REQUIRE(other > 0);
    CHECK(run(shell("exit 0")));
    int status = 0;
    CHECK(::waitpid(other, &status, 0) == other);
    CHECK(WEXITSTATUS(status) == 7);
}

TEST_CASE("orphans are collected, and commands keep their exit status") {
    REQUIRE(::prctl(PR_SET_CHILD_SUBREAPER, 1) == 0); // as the first process of a container
    std::atomic<std::size_t> collected{0};
    std::atomic<bool> ends{false};
    std::thread collector{[&] {
        while (!ends) collected += peerkit::net::collect_orphans();
    }};
    for (int status = 1; status <= 20; ++status) {
        auto const got = run(shell("(sleep 0.01 &) ; exit " + std::to_string(status)));
        CHECK((got && got->status == status));
    }
    CHECK(becomes_true([&] { return collected >= 20; }));
    ends = true;
    collector.join();
    CHECK(collected == 20);
    CHECK(no_children());
    ::prctl(PR_SET_CHILD_SUBREAPER, 0);
}

TEST_CASE("a context destroyed while a command runs kills it") {
    pid_t child = 0;
    scratch_directory const scratch;
    {
        asio::io_context loop;
        auto const stop = std::make_shared<stop_state>();
        spawn_on(loop,
                 peerkit::net::run_command(loop.get_executor(), stop,
                                           shell("echo $$ > " + scratch.file("pid") + "; sleep 1000")),
                 [](std::exception_ptr, result<command_exit>) { FAIL("ended"); });
        REQUIRE(eventually(loop, [&] { return static_cast<bool>(std::ifstream{scratch.file("pid")} >> child); }));
    }
    CHECK(becomes_true([&] { return ::kill(child, 0) != 0; }));
}
