// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Polls the other storage nodes for their replicas of this node's partitions.
#ifndef PEERKIT_DATA_MAPS_PARTITION_SURVEY_CLIENT_HPP
#define PEERKIT_DATA_MAPS_PARTITION_SURVEY_CLIENT_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/data/detail/group.hpp>
#include <peerkit/data/maps/partition/placement.hpp>
#include <peerkit/data/maps/placement_messages.hpp>
#include <peerkit/data/maps/replica/map_store.hpp>
#include <peerkit/detail/config.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// Surveys each peer at the start of a round, often while it has news or awaits acknowledgements, and otherwise in
/// turn. At most one request per peer is in flight. A response omits an unchanged list, which keeps an idle map quiet.
class survey_client {
public:
    /// `is_first` marks a peer's first response in the round.
    using response_handler = std::function<void(node_id const& from, msg::survey_response const&, bool is_first)>;

    survey_client(group& participants, map_store& store, placement const& layout, response_handler on_response) noexcept
        : group_{participants}, store_{store}, placement_{layout}, on_response_{std::move(on_response)} {}

    /// Starts a round. A node that owns nothing surveys nobody.
    PEERKIT_DECL void restart(bool owns_any);
    [[nodiscard]] bool has_all_responses() const noexcept { return missing_responses_ == 0; }
    /// Merges the peers' latest reports into `own`.
    [[nodiscard]] PEERKIT_DECL msg::node_report combined_with(msg::node_report own) const noexcept;
    [[nodiscard]] bool is_draining(node_id const& peer) const { return peers_.at(peer).is_draining; }

    /// Tells a former owner that its replica is merged, once all changes so far are durable.
    PEERKIT_DECL void acknowledge(node_id const& peer, msg::partition_fingerprint const& merged);
    /// Surveys every peer again. `is_fresh` tells when all have responded.
    PEERKIT_DECL void refresh();
    [[nodiscard]] PEERKIT_DECL bool is_fresh() const noexcept;

    /// @param needs_news a verdict depends on the peers' reports
    /// @param is_syncing more acknowledgements will follow, so they are collected for a while
    PEERKIT_DECL void on_tick(bool needs_news, bool is_syncing);

private:
    static constexpr duration timeout = std::chrono::seconds{4}; ///< long enough for a detour to be found
    static constexpr duration news_interval = std::chrono::milliseconds{500};
    static constexpr duration repair_interval = std::chrono::seconds{2};
    static constexpr duration stall_log_delay = std::chrono::seconds{10};
    static constexpr duration stall_log_interval = std::chrono::minutes{1};

    struct peer_state {
        std::uint64_t token = 0;
        bool is_draining = false;
        bool has_request_in_flight = false;
        bool is_slow = false; ///< a survey has timed out, so the others are bulk requests, which wait for a slow link
        std::uint64_t answered = 0; ///< the number of the latest request that succeeded, or 0
        std::uint64_t digest = 0;
        msg::node_report report{};
        unsigned failures = 0;
        time_point last_request = time_point::min(), next_request = time_point::min();
        std::map<std::size_t, std::uint64_t> pending_acks{}; ///< merged fingerprints, by partition
        std::uint64_t ack_log_position = 0;                  ///< must be durable before they are sent
    };

    PEERKIT_DECL void send(node_id const& id, peer_state& peer);
    PEERKIT_DECL void on_response(node_id const& from, std::uint64_t number, result<byte_view> const& body);
    PEERKIT_DECL void log_if_stalled(time_point now);

    group& group_;
    map_store& store_;
    placement const& placement_;
    response_handler on_response_;
    std::map<node_id, peer_state> peers_;
    std::size_t missing_responses_ = 0;
    /// Requests are numbered: the latest one, and the last before the round and before `refresh`.
    std::uint64_t sent_ = 0, round_start_ = 0, refresh_start_ = 0;
    time_point next_repair_ = time_point::min(), next_stall_log_ = never;
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/partition/survey_client.ipp>
#endif

#endif
