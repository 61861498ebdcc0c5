// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of net/unanswered_dials.hpp: when a closed connection proves another network.
#include <peerkit/io/detail/unanswered_dials.hpp>

#include "unit/net/support.hpp"

#include <doctest/doctest.h>

#include <asio/io_context.hpp>
#include <asio/ip/tcp.hpp>

#include <chrono>
#include <cstdint>
#include <exception>
#include <memory>

using namespace peerkit;
using namespace std::chrono_literals;
using asio::ip::tcp;

namespace {

ip_endpoint const there{ip_address::v4(192, 0, 2, 7), 9000};

/// Whether a connection counts as ended unasked when its other end does `what` with its socket.
template <typename What>
bool ended(What&& what) {
    asio::io_context loop;
    tcp::acceptor acceptor{loop, {asio::ip::address_v4::loopback(), 0}};
    auto const near = std::make_shared<tcp::socket>(loop);
    near->connect(acceptor.local_endpoint());
    tcp::socket far = acceptor.accept();
    what(far);
    bool result = false;
    net_test::spawn_on(loop, net::ends_unasked(std::make_shared<net::stop_state>(), near),
                       [&](std::exception_ptr, bool ends) { result = ends; });
    loop.run();
    CHECK(near->is_open());
    return result;
}

} // namespace

TEST_CASE("a connection that closes without an answer proves another network at the second attempt") {
    net::unanswered_dials dials;
    CHECK_FALSE(dials.closed(there, 10ms));
    CHECK(dials.contains(there));
    auto const why = dials.closed(there, 10ms);
    REQUIRE(why);
    CHECK(*why == gossip::contact_error::closed_unanswered);
}

TEST_CASE("a connection that closes long after the first frame proves nothing") {
    net::unanswered_dials dials;
    (void)dials.closed(there, 10ms);
    CHECK_FALSE(dials.closed(there, 10s));
}

TEST_CASE("an answer ends the doubt about an address") {
    net::unanswered_dials dials;
    (void)dials.closed(there, 10ms);
    dials.answered(there);
    CHECK_FALSE(dials.contains(there));
}

TEST_CASE("doubts are kept about the latest addresses only") {
    net::unanswered_dials dials;
    for (std::uint16_t port = 1; port <= net::unanswered_dials::most + 1; ++port)
        (void)dials.closed({there.address, port}, 10ms);
    CHECK_FALSE(dials.contains({there.address, 1}));
    CHECK(dials.contains({there.address, 2}));
}

TEST_CASE("a proxy without a server closes before anything is sent, a node waits") {
    CHECK(ended([](tcp::socket& far) { far.close(); }));
    CHECK_FALSE(ended([](tcp::socket&) {}));
}
