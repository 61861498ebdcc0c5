// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Processor time of requests through a relay, beside that of direct ones.
#include <peerkit/gossip/path.hpp>
#include <peerkit/net/node.hpp>
#include <peerkit/net/or_throw.hpp>

#include <asio/io_context.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <deque>
#include <exception>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include <support/live_nodes.hpp>
#include <support/measure.hpp>

namespace {

using namespace live;

/// A relay, a client and two servers on one loop, so the processor time of this thread is that of all of them. The
/// client and one server may not contact each other's address.
class relayed_and_direct {
public:
    relayed_and_direct() {
        for (std::uint8_t const host : {relay, client, near_server, far_server}) add(host);
        run_until(
            [&] { return std::ranges::all_of(nodes_, [](net::node const& one) { return one.alive_count() == 4; }); });
        ask(far_server, 100, 1, 10);
        require(at(client).find(at(far_server).id())->path.kind == gossip::path_kind::relayed,
                "the path is not relayed");
    }

    /// Returns the processor time of requests through the relay, divided by that of direct ones.
    [[nodiscard]] double ratio(std::size_t answer_size, int at_a_time, int requests) {
        measure::side_by_side both;
        for (int round = 0; round < (measure::quick() ? 11 : 41); ++round) {
            std::uint64_t const before = at(relay).counters().bytes_relayed;
            both.add([&] { ask(far_server, answer_size, at_a_time, requests); },
                     [&] { ask(near_server, answer_size, at_a_time, requests); });
            require(at(relay).counters().bytes_relayed - before > answer_size * static_cast<std::size_t>(requests),
                    "the answers did not pass the relay");
        }
        return both.time_ratio().median();
    }

private:
    /// The last byte of each node's address.
    static constexpr std::uint8_t relay = 1, client = 2, near_server = 3, far_server = 4;

    [[nodiscard]] net::node& at(std::uint8_t host) { return nodes_[host - 1U]; }

    void add(std::uint8_t host) {
        auto config = configured("n" + std::to_string(host),
                                 nodes_.empty() ? std::nullopt : std::optional{at(relay).local().port});
        config.listen.address = ip_address::v4(127, 0, 0, host);
        config.relay = host == relay;
        config.relay_limits.bytes_per_second = 256U << 20U;
        config.tunables.packets_per_source = 1'000'000; // so that single requests stay in datagrams
        if (host == client || host == far_server) {
            config.may_dial = [other = ip_address::v4(127, 0, 0, host == client ? far_server : client)](
                                  ip_endpoint const& where, discovery::provenance) { return where.address != other; };
        }
        net::node& made =
            nodes_.emplace_back(net::or_throw(net::node::create(loop_.get_executor(), std::move(config))));
        made.on_topic("get", [this](gossip::incoming const&) { return answer_; });
        net::or_throw(made.start());
    }

    void ask(std::uint8_t server, std::size_t answer_size, int at_a_time, int requests) {
        answer_.assign(answer_size, 'a');
        int begun = 0, ended = 0;
        std::function<void()> next = [&] {
            if (begun++ >= requests) return;
            at(client).request(at(server).id(), "get", "question", 10s, [&](auto const& got) {
                require(got.has_value(), "a request has failed");
                ++ended;
                next();
            });
        };
        for (int i = 0; i < at_a_time; ++i) next();
        while (ended < requests) loop_.run_one();
    }

    void run_until(std::function<bool()> const& done) {
        for (auto const begun = clock::now(); !done(); loop_.run_one_for(10ms))
            require(seconds_since(begun) < 60, "the nodes did not meet within 60 s");
    }

    asio::io_context loop_{1};
    std::deque<net::node> nodes_;
    std::string answer_;
};

void report(char const* key, double figure) {
    std::printf("%-24s %.3g\n", key, figure);
    measure::report(key, figure);
}

} // namespace

int main() try {
    relayed_and_direct nodes;
    report("relay.vs_direct", nodes.ratio(100, 1, 2'000));
    report("relay.busy.vs_direct", nodes.ratio(100, 64, 20'000));
    report("relay.large.vs_direct", nodes.ratio(60'000, 8, 200));
} catch (std::exception const& failed) {
    std::puts(failed.what());
    return 1;
}
