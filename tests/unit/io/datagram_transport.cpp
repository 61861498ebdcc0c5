// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of holding any transport; the concept itself is tested in concepts/datagram_transport.cpp.
#include <peerkit/io/datagram_transport.hpp>

#include <doctest/doctest.h>

#include <string>
#include <utility>

using namespace peerkit;

namespace {

/// Writes down what it is told.
struct diary {
    std::string* written;
    void report_unreachable(net::unreachable_taker take) {
        *written += "report ";
        take({ip_address::v4(127, 0, 0, 1), 8});
    }
    void start(net::datagram_taker take) {
        *written += "start ";
        take({});
    }
    void send(ip_endpoint const& to, byte_view bytes) {
        *written += "send:" + std::to_string(to.port) + ":" + std::to_string(bytes.size()) + " ";
    }
    void flush() { *written += "flush "; }
    void stop() { *written += "stop"; }
};

} // namespace

TEST_CASE("what is asked of any transport is asked of the one it holds, also after a move") {
    std::string written;
    net::any_datagram_transport first{diary{&written}};
    net::any_datagram_transport held{std::move(first)};
    REQUIRE(held);
    held.report_unreachable([&](ip_endpoint const& where) { written += std::to_string(where.port) + " "; });
    held.start([&](auto arrived) { written += "taken:" + std::to_string(arrived.size()) + " "; });
    std::byte const some[3]{};
    held.send({ip_address::v4(127, 0, 0, 1), 7}, some);
    held.flush();
    held.stop();
    CHECK(written == "report 8 start taken:0 send:7:3 flush stop");
}
