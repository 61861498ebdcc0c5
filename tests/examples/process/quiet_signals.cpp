// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of signals that do not end a program.
#include <process/quiet_signals.hpp>

#include <doctest/doctest.h>

#include <asio/io_context.hpp>

#include <csignal>
#include <string>
#include <vector>

TEST_CASE("hang-up and user signals do not end a program, and each is logged") {
    for (int const signal : {SIGHUP, SIGUSR1, SIGUSR2}) {
        asio::io_context loop;
        std::vector<std::string> logged;
        process::quiet_signals quiet{loop, [&](std::string text) {
                                         logged.push_back(std::move(text));
                                         quiet.stop();
                                     }};
        std::raise(signal);
        loop.run();
        REQUIRE(logged.size() == 1);
        CHECK(logged[0].find("ignoring SIG") != std::string::npos);
    }
}
