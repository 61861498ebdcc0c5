// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Asks other members whether they have a map, before a blank node creates it.
#ifndef PEERKIT_DATA_DETAIL_MAP_INQUIRY_HPP
#define PEERKIT_DATA_DETAIL_MAP_INQUIRY_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/detail/byte_sink.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/data/detail/envelope.hpp>
#include <peerkit/data/detail/host.hpp>
#include <peerkit/data/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/error.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// A missing entry does not prove that a member lacks a map: it may not have announced the map yet, or have crashed
/// before its entries arrived. The inquiry therefore pings a sample of the live members with a token that nobody has.
/// One that has the map rejects that token, whereas the others refuse the topic. Rounds repeat until some member has
/// said that it lacks the map, and none that it has it.
class map_inquiry {
public:
    /// @param may_participate whether this node would share the map with a member
    map_inquiry(host& node, std::function<bool(node_id const&)> may_participate)
        : node_{node}, may_participate_{std::move(may_participate)} {}

    [[nodiscard]] static bool is_inquiry(wire::detail::request_envelope const& request) noexcept {
        return request.kind == wire::detail::request_kind::ping && request.token == 0;
    }
    [[nodiscard]] bool has_found_no_map() const noexcept { return in_flight_ == 0 && is_denied_ && !is_claimed_; }

    void on_tick() {
        if (in_flight_ != 0) return;
        if (node_.now() >= next_round_) start_round();
        node_.wake_at(next_round_);
    }

private:
    static constexpr std::size_t sample_size = 8;
    static constexpr duration timeout = std::chrono::seconds{2}, round_interval = std::chrono::milliseconds{200};

    void start_round() {
        next_round_ = node_.now() + round_interval;
        is_denied_ = is_claimed_ = false;
        std::vector<node_id> const peers = node_.live_peers();
        if (peers.empty()) return;
        auto const first = static_cast<std::size_t>(node_.random() % peers.size());
        for (; in_flight_ < std::min(peers.size(), sample_size); ++in_flight_) {
            node_id const& peer = peers[(first + in_flight_) % peers.size()];
            byte_sink payload;
            wire::detail::request_envelope{wire::detail::request_kind::ping, 0}.write(payload);
            node_.request(peer, payload.take(), timeout,
                          [this, peer](result<bytes> const& outcome) { on_response(peer, outcome); });
        }
    }

    void on_response(node_id const& peer, result<bytes> const& outcome) {
        using enum gossip::gossip_error;
        auto const response = outcome ? wire::detail::response_envelope::parse(*outcome) : std::nullopt;
        if (response && response->status == static_cast<std::uint8_t>(data_error::other_run) && may_participate_(peer))
            is_claimed_ = true;
        else if (outcome || outcome.error() == request_refused || outcome.error() == request_failed)
            is_denied_ = true;
        if (--in_flight_ == 0) node_.wake_at(node_.now());
    }

    host& node_;
    std::function<bool(node_id const&)> may_participate_;
    time_point next_round_ = time_point::min();
    std::size_t in_flight_ = 0;
    bool is_denied_ = false, is_claimed_ = false; ///< in the latest round
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
