// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Sends one notification per alert from a cluster, as Prometheus Alertmanager does. alert_sender.cpp runs it on real
// sockets, and simulate_alert_sender.cpp in the simulator.
#ifndef PEERKIT_EXAMPLES_ALERT_SENDER_HPP
#define PEERKIT_EXAMPLES_ALERT_SENDER_HPP

#include <peerkit/node.hpp>
#include <peerkit/shared_state.hpp>

#include <asio/awaitable.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <functional>
#include <map>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

namespace example {

namespace net = peerkit::net;

/// When each alert was notified, in milliseconds since the epoch. It is serialised as lines of "TIME ALERT".
struct notification_log {
    std::map<std::string, long long> notified_at;

    [[nodiscard]] std::string local_state() const {
        std::string lines;
        for (auto const& [alert, time] : notified_at) lines += std::to_string(time) + ' ' + alert + '\n';
        return lines;
    }
    /// If both sides of a network partition have sent a notification, the earlier one counts.
    void merge(peerkit::byte_view update_or_state) {
        std::istringstream lines{std::string{peerkit::as_text(update_or_state)}};
        std::string alert;
        for (long long time = 0; lines >> time && std::getline(lines.ignore(), alert);) {
            auto& known = notified_at.try_emplace(alert, time).first->second;
            known = std::min(known, time);
        }
    }
};

/// Every node receives every alert. The first node in the member list notifies at once, and each further one waits a
/// little longer for that to show in the log. So a failure delays a notification, and a partition may duplicate it.
/// Use it on the node's executor, and keep it until the node has stopped.
class alert_sender {
public:
    alert_sender(net::node_base& node, std::function<void(std::string const&)> notify)
        : node_{node}, notify_{std::move(notify)}, shared_{net::or_throw(net::shared_state::open(node, "log", log_))},
          members_{node.watch({}, [this](std::vector<net::member_info> const& all) {
              position_ = std::ranges::find(all, true, &net::member_info::is_self) - all.begin();
          })} {}

    /// Takes an alert, whose name is one line of text.
    void receive(std::string alert) { node_.spawn(notify_in_turn(std::move(alert))); }
    [[nodiscard]] notification_log const& log() const { return log_; }

private:
    static constexpr std::chrono::seconds turn{2}, patience{15};

    asio::awaitable<void> notify_in_turn(std::string alert) {
        // A duplicate is better than no notification, so these go on after their timeouts.
        if (!has_settled_) (void)co_await node_.async_settled(patience);
        has_settled_ = true;
        auto const synced = co_await shared_.async_ready(patience);
        if (!synced && synced.error() != peerkit::data::data_error::not_ready) co_return;
        auto const waited = co_await node_.sleep(turn * position_);
        if (!waited || !node_.check_accepting() || log_.notified_at.contains(alert)) co_return;
        notify_(alert);
        auto const now = node_.wall_time().time_since_epoch() / std::chrono::milliseconds{1};
        net::or_throw(shared_.publish(alert, std::to_string(now) + ' ' + alert + '\n'));
    }

    net::node_base& node_;
    std::function<void(std::string const&)> notify_;
    notification_log log_;
    net::shared_state shared_;
    bool has_settled_ = false; ///< the position means nothing until the first members are known
    std::ptrdiff_t position_ = 0;
    net::subscription members_;
};

} // namespace example

#endif
