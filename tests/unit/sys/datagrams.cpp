// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of moving several datagrams with one call.
#include <peerkit/sys/datagrams.hpp>

#include <doctest/doctest.h>

#include <asio/io_context.hpp>
#include <asio/ip/udp.hpp>

#include <array>
#include <string>

using namespace peerkit;

TEST_CASE("one call receives all datagrams that wait, and marks the one that is too large") {
    asio::io_context loop;
    asio::ip::udp::socket here{loop, {asio::ip::address_v4::loopback(), 0}}, there{loop, asio::ip::udp::v4()};
    here.non_blocking(true);
    there.connect(here.local_endpoint());
    std::array<std::string, 3> texts{"ab", "abcdef", ""};
    std::array<sys::message_part, 3> parts{};
    std::array<sys::message_header, 3> messages{};
    auto const point_at_texts = [&] {
        for (std::size_t i = 0; i < texts.size(); ++i) {
            parts[i] = {texts[i].data(), texts[i].size()};
            sys::header_of(messages[i]).msg_iov = &parts[i];
            sys::header_of(messages[i]).msg_iovlen = 1;
        }
    };
    point_at_texts();
    REQUIRE(sys::send_messages(there.native_handle(), messages.data(), 2) == 2);

    texts.fill("....");
    point_at_texts();
    REQUIRE(sys::receive_messages(here.native_handle(), messages.data(), 3) == 2);
    CHECK(sys::size_of(messages[0]) == 2);
    CHECK(texts[0] == "ab..");
    CHECK_FALSE(sys::is_cut_off(sys::header_of(messages[0])));
    CHECK(sys::is_cut_off(sys::header_of(messages[1])));
}
