// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The longest time that a program's event loop waits for its node while that joins 10,000 members.
#include <support/live_nodes.hpp>
#include <support/measure.hpp>
#include <support/signature_check.hpp>
#include <support/synthetic_members.hpp>

#include <peerkit/io/detail/convert.hpp>
#include <peerkit/node/node_core.hpp>

#include <asio/buffer.hpp>
#include <asio/io_context.hpp>
#include <asio/ip/udp.hpp>
#include <asio/post.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <functional>
#include <optional>
#include <span>
#include <thread>
#include <utility>
#include <vector>

namespace {

using namespace peerkit;
using namespace std::chrono_literals;
using synthetic::must;
using synthetic::require;
using udp = asio::ip::udp;

constexpr std::size_t members = 10'000;

/// A node on a thread of its own that knows all members. They have addresses of the loopback network, and one socket
/// drops what is sent to them.
class seed {
public:
    seed() {
        net::node_config config = live::configured("seed", std::nullopt);
        crypto::xchacha_sealing const sealing{*config.key};
        config.tunables = synthetic::without_timers(2 * members);
        config.tunables.verifies_per_second = 100 * members;
        node_.emplace(must(net::node::create(loop_.get_executor(), std::move(config)), "no node"));
        require(node_->start().has_value(), "the node did not start");
        learn_members(sealing);
        thread_ = std::thread{[this] { loop_.run(); }};
    }
    seed(seed const&) = delete;
    seed& operator=(seed const&) = delete;
    ~seed() {
        asio::post(loop_, [this] { node_->stop(); });
        thread_.join();
    }

    [[nodiscard]] std::uint16_t port() const { return node_->local().port; }

private:
    void learn_members(crypto::xchacha_sealing const& sealing) {
        synthetic::common_run<crypto::xchacha_sealing> const run{sealing};
        std::vector<synthetic::peer> all(members);
        for (std::size_t i = 0; i < members; ++i) {
            auto const address =
                ip_address::v4(127, 0, static_cast<std::uint8_t>(i / 250), static_cast<std::uint8_t>(1 + i % 250));
            all[i].run = run.key();
            synthetic::announce<crypto::ed25519_identity>(all[i], i + 1, 1, {address, sink_.local_endpoint().port()});
        }
        run.meet(std::span{all}.first(1), node_->logic().engine().find(node_->id())->record());
        synthetic::frames news;
        news.add_call(sealing, all[0], node_->id());
        for (std::size_t at = 1; at < members;) {
            news.add(sealing, all[0], [&](wire::packet_writer& packet) {
                while (at < members && packet.announce(all[at].bytes())) ++at;
            });
        }
        for (std::size_t i = 0; i < news.size(); ++i) {
            sink_.send_to(asio::buffer(news[i].data(), news[i].size()), net::to_asio<udp>(node_->local()));
            while (node_->sockets().datagrams_received <= i) loop_.run_one();
        }
        require(node_->alive_count() == members + 1, "the seed does not know all members");
    }

    asio::io_context loop_{1};
    udp::socket sink_{loop_, {udp::v4(), 0}};
    std::optional<net::node> node_;
    std::thread thread_;
};

/// A new node joins. The program has a task that is always ready to run; returns the most processor seconds between two
/// of its turns.
[[nodiscard]] double longest_stall(seed const& through) {
    asio::io_context loop{1};
    auto node = must(net::node::create(loop.get_executor(), live::configured("new", through.port())), "no node");
    require(node.start().has_value(), "the node did not start");
    auto const limit = std::chrono::steady_clock::now() + 60s;
    double longest = 0, last = measure::processor_seconds();
    std::function<void()> task = [&] {
        double const now = measure::processor_seconds();
        longest = std::max(longest, now - std::exchange(last, now));
        require(std::chrono::steady_clock::now() < limit, "the node has not joined after 60 s");
        if (node.logic().engine().joined() && node.alive_count() > members) return node.stop();
        asio::post(loop, task);
    };
    asio::post(loop, task);
    loop.run();
    return longest;
}

} // namespace

int main() {
    seed const through;
    measure::series checks;
    for (int i = 0; i < (measure::quick() ? 3 : 9); ++i) {
        double const stall = longest_stall(through);
        checks.add(stall / live::signature_check_seconds());
    }
    std::printf("a node joins %zu members: the longest wait of its event loop is that of %s signature checks\n",
                members, checks.text().c_str());
    measure::report("node.longest_stall.vs_verify", checks);
}
