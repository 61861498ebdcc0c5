// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Archetype and example of DatagramTransport; docs/internals/extend.md describes it.
#include <peerkit/io/datagram_transport.hpp>

#include <doctest/doctest.h>

#include "unit/net/nodes.hpp"

#include <asio/io_context.hpp>
#include <asio/post.hpp>

#include <cstddef>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

using namespace peerkit;

namespace {

/// The archetype: what the concept asks for and nothing besides.
class least_transport {
public:
    static least_transport make() noexcept { return least_transport{}; }
    least_transport(least_transport&&) noexcept = default;
    least_transport& operator=(least_transport&&) = delete;

    void start(net::datagram_taker) {}
    void send(ip_endpoint const&, byte_view) {}
    void flush() {}
    void stop() {}

private:
    least_transport() noexcept = default;
};
static_assert(net::check_datagram_transport<least_transport>());
static_assert(!net::ReportsUnreachable<least_transport>);

/// Who is at which endpoint of a network that exists in memory only.
using switchboard = std::map<ip_endpoint, std::shared_ptr<net::datagram_taker>>;

/// Datagrams between the nodes of one thread without a socket, for tests that want to lose some.
class in_memory {
public:
    in_memory(asio::io_context& loop, switchboard& others, ip_endpoint own)
        : loop_{&loop}, others_{&others}, own_{own} {}

    void start(net::datagram_taker take) {
        others_->insert_or_assign(own_, std::make_shared<net::datagram_taker>(std::move(take)));
    }
    void send(ip_endpoint const& to, byte_view bytes) {
        // Not from within `send`: the receiver has its turn later.
        asio::post(*loop_, [others = others_, from = own_, to,
                            copy = std::vector<std::byte>(bytes.begin(), bytes.end())]() mutable {
            auto const found = others->find(to);
            if (found == others->end()) return;
            auto const take = found->second; // which may stop that node
            net::arrived_datagram const arrived{copy, from};
            (*take)({&arrived, 1});
        });
    }
    void flush() {}
    void stop() { others_->erase(own_); }

private:
    asio::io_context* loop_;
    switchboard* others_;
    ip_endpoint own_;
};
static_assert(net::check_datagram_transport<in_memory>());

} // namespace

TEST_CASE("whoever holds any transport uses its archetype") {
    net::any_datagram_transport none, least{least_transport::make()};
    CHECK_FALSE(none);
    REQUIRE(least);
    least.report_unreachable({}); // which this one cannot do
    least.start({});
    least.send({}, {});
    least.flush();
    least.stop();
}

TEST_CASE("two nodes whose datagrams travel through memory are members of each other, and have no UDP socket") {
    using namespace net_test;
    asio::io_context loop;
    switchboard board;
    auto const start = [&](std::string name, std::vector<ip_endpoint> known) {
        net::node_config config = quick(std::move(name), std::move(known));
        config.listen.port = free_port();
        config.datagrams = in_memory{loop, board, {config.listen.address, config.listen.port}};
        net::node made = make(loop.get_executor(), std::move(config));
        REQUIRE(made.start().has_value());
        return made;
    };
    net::node one = start("one", {});
    net::node two = start("two", {one.local()});
    CHECK(eventually(loop, [&] { return one.alive_count() == 2 && two.alive_count() == 2; }));
    std::uint64_t const before = one.counters().datagrams_accepted;
    CHECK(eventually(loop, [&] { return one.counters().datagrams_accepted > before + 3; }));
    CHECK(one.datagram_handle() == -1);
    CHECK(one.sockets().datagrams_sent == 0);
    one.stop();
    CHECK(board.size() == 1);
    two.stop();
    CHECK(runs_out(loop));
}
