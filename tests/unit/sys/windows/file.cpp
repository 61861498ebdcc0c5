// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the paths and named pipes of Windows.
#include <peerkit/sys/windows/file.hpp>

#include "unit/net/support.hpp"

#include <doctest/doctest.h>

#include <peerkit/http/detail/http_exchange.hpp>
#include <peerkit/io/detail/file_read.hpp>
#include <peerkit/store/detail/state_directory.hpp>

#include <array>
#include <string>
#include <thread>

using namespace peerkit;

namespace {

/// A named pipe that sends a text to its first client.
class pipe_server {
public:
    pipe_server(std::string text, bool after_request)
        : pipe_{::CreateNamedPipeA(name.c_str(), PIPE_ACCESS_DUPLEX, 0, 1, 4096, 4096, 0, nullptr)},
          thread_{[this, after_request, answer = std::move(text)] {
              ::ConnectNamedPipe(pipe_.get(), nullptr);
              std::array<char, 4096> request{};
              DWORD got = 0;
              if (after_request) ::ReadFile(pipe_.get(), request.data(), sizeof request, &got, nullptr);
              (void)sys::write_all(pipe_.get(), as_bytes(answer));
              ::FlushFileBuffers(pipe_.get());
              pipe_.reset();
          }} {}

    std::string const name = R"(\\.\pipe\peerkit-test-)" + std::to_string(net_test::free_port());

private:
    sys::owned_fd pipe_;
    std::jthread thread_;
};

} // namespace

TEST_CASE("a state directory may have spaces, backslashes, umlauts and more than 260 characters in its path") {
    tests::scratch_directory const folder;
    std::string path = folder.path();
    for (char const filler : {'a', 'b'}) {
        path += "\\Gr\xc3\xbc\xc3\x9f"
                "e \xe2\x82\xac " +
                std::string(140, filler);
        auto const opened = store::state_directory::open(path, "lock");
        REQUIRE(opened);
        for (char const* const text : {"first", "second\r\n"}) REQUIRE(opened->replace("state", "before", text));
        CHECK(opened->read("state", 100).value() == "second\r\n");
        CHECK(opened->read("before", 100).value() == "first");
        CHECK(opened->sync("state"));
    }
    CHECK(std::filesystem::exists(std::filesystem::path{folder.path()} /
                                  (L"Gr\u00fc\u00dfe \u20ac " + std::wstring(140, L'a'))));
}

TEST_CASE("a state directory that is in use names the process that has it") {
    tests::scratch_directory const folder;
    auto const first = store::state_directory::open(folder.path(), "lock");
    REQUIRE(first);
    auto const second = store::state_directory::open(folder.path(), "lock");
    REQUIRE_FALSE(second);
    CHECK(second.error() == store::store_error::in_use);
    CHECK(second.error().position() == ::GetCurrentProcessId());
}

TEST_CASE("a named pipe is read like a file") {
    pipe_server const server{"192.0.2.7:9000\r\n", false};
    asio::io_context loop;
    discovery::read_file const wanted{server.name, 100};
    auto const read =
        net_test::finish(loop, net::read_file(loop.get_executor(), std::make_shared<net::stop_state>(), wanted));
    REQUIRE(read);
    CHECK(read->text == "192.0.2.7:9000\r\n");
}

TEST_CASE("a local service answers through a named pipe, and a file is not taken for one") {
    pipe_server const server{"HTTP/1.0 200 OK\r\n\r\nup to the end", true};
    asio::io_context loop;
    auto const get = [&](std::string const& path) {
        discovery::http_get const wanted{path, "local", "/status", std::chrono::seconds{20}, 100};
        return net_test::finish(loop, net::http_get(loop.get_executor(), std::make_shared<net::stop_state>(), wanted));
    };
    CHECK(get(server.name).value().body == "up to the end");

    net_test::scratch_directory const folder;
    CHECK(get(folder.write("tailscaled.sock", "")).error().position() == ENOENT);
}
