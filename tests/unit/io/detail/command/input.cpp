// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the standard input and the environment of commands.
#include <peerkit/io/detail/command.hpp>

#include "unit/net/support.hpp"

#include <doctest/doctest.h>

#include <memory>
#include <string>
#include <utility>

using namespace net_test;
using peerkit::result;
using peerkit::discovery::command_exit;

namespace {

result<command_exit> run(std::string script, peerkit::net::child_input input) {
    asio::io_context loop;
    return finish(loop, peerkit::net::run_command(loop.get_executor(), std::make_shared<peerkit::net::stop_state>(),
                                                  {.argv = {"sh", "-c", std::move(script)}, .timeout = 30s},
                                                  std::move(input)));
}

} // namespace

TEST_CASE("a command reads the given text, and has the given environment and no other") {
    auto const got = run("cat; echo \"$WORD\" $HOME", {"one\ntwo\n", {"PATH=/usr/bin:/bin", "WORD=$(exit 9)"}});
    REQUIRE(got);
    CHECK(got->output == "one\ntwo\n$(exit 9)\n");
}

TEST_CASE("a command reads an input that is larger than a pipe") {
    std::string text;
    for (int i = 0; i < 300'000; ++i) text += std::to_string(i) + '\n';
    auto const got = run("cat", {text, {}});
    REQUIRE(got);
    CHECK((got->output == text));
}

TEST_CASE("a command may end without reading a large input") {
    for (char const* const script : {"exit 3", "exec <&-; exit 3", "read line; exit 3"}) {
        CAPTURE(script);
        auto const got = run(script, {"line\n" + std::string(2 << 20, 'x'), {}});
        REQUIRE(got);
        CHECK(got->status == 3);
    }
}
