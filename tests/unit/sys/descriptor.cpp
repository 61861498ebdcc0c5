// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of descriptors and pipes.
#include <peerkit/sys/descriptor.hpp>

#include <doctest/doctest.h>

#include <array>
#include <cstddef>
#include <vector>

using namespace peerkit;

TEST_CASE("a pipe carries bytes, says that it is empty, and ends with its writer") {
    sys::pipe pipe;
    REQUIRE(pipe.open_to_read() == 0);
    std::array<std::byte, 8> room{};
    std::size_t got = 9;
    CHECK(sys::read_some(pipe.read_end.get(), room, got) == EAGAIN);
    CHECK(got == 0);
    REQUIRE(sys::write_all(pipe.write_end.get(), as_bytes("abc")) == 0);
    pipe.write_end.reset();
    REQUIRE(sys::read_some(pipe.read_end.get(), room, got) == 0);
    CHECK(as_text(byte_view{room}.first(got)) == "abc");
    CHECK(sys::read_some(pipe.read_end.get(), room, got) == 0);
    CHECK(got == 0);
}

#if !defined(_WIN32)
TEST_CASE("a started program inherits neither end of a pipe") {
    sys::pipe pipe;
    REQUIRE(pipe.open_to_read() == 0);
    CHECK((::fcntl(pipe.read_end.get(), F_GETFD) & FD_CLOEXEC) != 0);
    CHECK((::fcntl(pipe.write_end.get(), F_GETFD) & FD_CLOEXEC) != 0);
}
#endif

TEST_CASE("a write to a pipe that nothing reads does not wait for room") {
    sys::pipe pipe;
    REQUIRE(pipe.open_to_write() == 0);
    CHECK(sys::write_all(pipe.write_end.get(), std::vector<std::byte>(std::size_t{4} << 10U)) == 0);
    CHECK(sys::write_all(pipe.write_end.get(), std::vector<std::byte>(std::size_t{4} << 20U)) == EAGAIN);
}
