// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of starting and ending programs on Windows. The program is tests/platforms/child.cpp.
#include <peerkit/sys/windows/process.hpp>

#include "unit/net/support.hpp"

#include <doctest/doctest.h>

#include <peerkit/io/detail/command.hpp>

#include <string>
#include <vector>

using namespace peerkit;

namespace {

result<discovery::command_exit> run_program(std::vector<std::string> argv, net::child_input input = {},
                                            duration timeout = std::chrono::seconds{20}) {
    asio::io_context loop;
    discovery::run_command const wanted{std::move(argv), timeout, 1U << 20U};
    return net_test::finish(
        loop, net::run_command(loop.get_executor(), std::make_shared<net::stop_state>(), wanted, std::move(input)));
}

} // namespace

TEST_CASE("a program gets its arguments as they are") {
    std::vector<std::string> const words{"",         "two words", "\"quoted\"", "C:\\a b\\",         "a\\\\\"b",
                                         "%PATH% &", "*",         "a\nb",       "Gr\xc3\xbc\xc3\x9f"};
    std::vector<std::string> argv{PEERKIT_TEST_CHILD, "arguments"};
    std::string expected;
    for (std::string const& one : words) {
        argv.push_back(one);
        expected += "[" + one + "]";
    }
    CHECK(run_program(argv).value().output == expected);
}

TEST_CASE("a program gets its input and environment, and its output and exit status come back") {
    net::child_input input;
    input.text = std::string(30'000, 'x') + "\r\n";
    input.environment = {"WORD=hello"};
    auto const done = run_program({PEERKIT_TEST_CHILD, "copy"}, input);
    REQUIRE(done);
    CHECK(done->output == input.text);
    CHECK(done->diagnostics == "hello");
    CHECK(done->status == 3);
}

TEST_CASE("a program that takes too long is killed with what it has started") {
    sys::pipe out;
    REQUIRE(out.open_to_read() == 0);
    sys::program what{{PEERKIT_TEST_CHILD, "parent"}, {}, sys::no_descriptor, out.write_end.get(), out.write_end.get()};
    sys::process_id child = 0;
    REQUIRE(what.start(child) == 0);
    asio::io_context loop;
    sys::process_id grandchild = 0;
    std::size_t got = 0;
    REQUIRE(net_test::eventually(loop, [&] {
        return sys::read_some(out.read_end.get(), std::as_writable_bytes(std::span{&grandchild, 1}), got) == 0;
    }));
    CHECK(sys::process_runs(grandchild));
    sys::kill_group(child);
    int status = 0;
    CHECK(net_test::eventually(loop, [&] { return sys::reap(child, status) == 0; }));
    CHECK(status == 137);
    CHECK(net_test::eventually(loop, [&] { return !sys::process_runs(grandchild); }));

    CHECK(run_program({PEERKIT_TEST_CHILD, "sleep"}, {}, std::chrono::milliseconds{300}).error() ==
          discovery::discovery_error::timed_out);
}

TEST_CASE("a batch file is not run, because the shell would interpret its arguments") {
    net_test::scratch_directory const folder;
    std::string const script = folder.write("hook.bat", "echo %1\r\n");
    for (std::string const& name : {script, script + " ."}) CHECK_FALSE(run_program({name, "a"}));
    CHECK(run_program({script}).error().position() == ENOEXEC);
    CHECK(run_program({"cmd", "/c", "exit 4"}).value().status == 4);
    CHECK(run_program({"peerkit-no-such-program"}).error().position() == ENOENT);
}
