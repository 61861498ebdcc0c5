// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Large requests between two nodes on a link that is overloaded, and on paths that end.
#include <support/live_nodes.hpp>
#include <support/measure.hpp>
#include <support/own_loopback.hpp>

#include <peerkit/net/node.hpp>

#include <asio/io_context.hpp>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <exception>
#include <functional>
#include <optional>
#include <string>
#include <utility>

namespace {

using namespace live;

constexpr std::size_t answer_size = 60'000;

/// A client and a server on one loop.
class client_and_server {
public:
    client_and_server() : client_{net::or_throw(net::node::create(loop_.get_executor(), configured("client", {})))} {
        net::or_throw(client_.start());
        start_server(1);
    }

    /// Starts a run of the server at 127.0.0.`host`, and waits until the client knows it there.
    void start_server(std::uint8_t host) {
        net::node_config config = configured("server", client_.local().port);
        config.listen.address = ip_address::v4(127, 0, 0, host);
        config.identity = net::or_throw(crypto::ed25519_identity::from_seed(std::array<std::byte, 32>{std::byte{1}}));
        server_ = net::or_throw(net::node::create(loop_.get_executor(), std::move(config)));
        server_->on_topic("get", [](gossip::incoming const&) { return std::string(answer_size, 'a'); });
        net::or_throw(server_->start());
        run_until([this] {
            auto const known = client_.find(server_->id());
            return known && known->state == membership::member_state::alive && known->endpoint == server_->local();
        });
    }
    /// Makes requests at a steady rate, each with a timeout of one second.
    void ask_steadily(int per_second, std::chrono::seconds lasts, std::function<void(bool answered)> const& ended) {
        auto const begun = clock::now();
        for (int i = 0; i < per_second * lasts.count(); ++i) {
            loop_.run_until(begun + std::chrono::microseconds{1'000'000} * i / per_second);
            client_.request(server_->id(), "get", {}, 1s, [ended](auto const& got) { ended(got.has_value()); });
        }
        loop_.run_until(begun + lasts);
    }
    /// Makes one large request after the other until one is answered. Returns the seconds that took.
    double seconds_until_answered() {
        auto const begun = clock::now();
        for (std::optional<bool> answered; answered != true;) {
            require(seconds_since(begun) < 60, "no request was answered within 60 s");
            answered.reset();
            client_.request(server_->id(), "get", std::string(answer_size, 'q'), 5s,
                            [&](auto const& got) { answered = got.has_value(); });
            run_until([&] { return answered.has_value(); });
        }
        return seconds_since(begun);
    }
    /// The ports on which the two listen.
    [[nodiscard]] std::string ports() const {
        return std::to_string(client_.local().port) + '|' + std::to_string(server_->local().port);
    }
    [[nodiscard]] std::uint16_t server_port() const { return server_->local().port; }

private:
    void run_until(std::function<bool()> const& done) {
        for (auto const begun = clock::now(); !done(); loop_.run_one_for(10ms))
            require(seconds_since(begun) < 60, "the nodes did not get on within 60 s");
    }

    asio::io_context loop_{1};
    net::node client_;
    std::optional<net::node> server_;
};

/// For ten seconds the client asks for 2.5 times what the link carries, and then for a twentieth.
void overload(own_loopback const& network) {
    constexpr double link_bytes_per_s = 2.5e6;
    constexpr std::chrono::seconds lasts{10};
    client_and_server nodes;
    require(network.run("ip link set lo mtu 1500 && tc qdisc add dev lo root tbf rate 20mbit burst 128k latency 30ms"),
            "tc(8) cannot limit the link");
    auto const over = clock::now() + lasts;
    auto last_failure = over;
    std::size_t answers = 0;
    auto const note = [&](bool answered) {
        if (answered && clock::now() <= over) ++answers;
        if (!answered) last_failure = std::max(last_failure, clock::now());
    };
    nodes.ask_steadily(static_cast<int>(2.5 * link_bytes_per_s / answer_size), lasts, note);
    nodes.ask_steadily(2, 6s, note);
    require(network.run("tc qdisc del dev lo root"), "tc(8) cannot free the link");
    double const goodput = static_cast<double>(answers * answer_size) / (link_bytes_per_s * lasts.count());
    double const recovers = std::chrono::duration<double>{last_failure - over}.count();
    std::printf("overload: answers are %.2f of what the link carries; the last failure is %.1f s after its end\n",
                goodput, recovers);
    measure::report("request.overload.goodput", goodput);
    measure::report("request.overload.recover_s", recovers);
}

void new_path(own_loopback const& network) {
    client_and_server nodes;
    (void)nodes.seconds_until_answered();
    // As after the restart of a firewall: the connections that exist lose all packets, and new ones work.
    require(network.run("for port in $(ss -Htn state established | awk '{ sub(/.*:/, \"\", $3); print $3 }' | "
                        "grep -vxE '" +
                        nodes.ports() +
                        "'); do nft add rule ip loss in tcp sport $port drop && "
                        "nft add rule ip loss in tcp dport $port drop || exit; found=1; done; [ -n \"$found\" ]"),
            "there is no connection to cut");
    double const after_cut = nodes.seconds_until_answered();

    // The old machine is gone without a word.
    network.drop("th sport " + std::to_string(nodes.server_port()));
    network.drop("th dport " + std::to_string(nodes.server_port()));
    network.drop("tcp flags & (fin | rst) != 0");
    nodes.start_server(2);
    double const after_move = nodes.seconds_until_answered();
    std::printf("new path: %.2f s after a connection has died, %.2f s after a move is known\n", after_cut, after_move);
    measure::report("request.new_path_s", std::max(after_cut, after_move));
}

} // namespace

int main() try {
    own_loopback const network;
    if (!network.made() || !network.run("command -v tc && command -v ss")) {
        std::puts("left out: a network of its own needs Linux, root, iproute2 and nft(8)");
        return 0;
    }
    overload(network);
    new_path(network);
} catch (std::exception const& failed) {
    std::puts(failed.what());
    return 1;
}
