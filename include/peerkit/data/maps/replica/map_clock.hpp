// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The clock that a map uses for timestamps and TTLs.
#ifndef PEERKIT_DATA_MAPS_REPLICA_MAP_CLOCK_HPP
#define PEERKIT_DATA_MAPS_REPLICA_MAP_CLOCK_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/data/detail/host.hpp>
#include <peerkit/data/error.hpp>
#include <peerkit/detail/config.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// The local wall clock, checked by a majority vote among this node and the most recently sampled peers.
///
/// The local clock is used unless it lacks a majority within `tolerance` and a peer's clock has one. Samples are stored
/// relative to the steady clock, so a jump in the local wall clock is detected immediately. A tie goes to the
/// clock that continues the latest majority, so that a healthy peer's restart does not hand the vote to a wrong clock.
class map_clock {
public:
    static constexpr duration tolerance = std::chrono::seconds{10};

    explicit map_clock(host& node) noexcept : node_{node} {}

    /// Unix time in microseconds.
    [[nodiscard]] std::uint64_t now() const {
        std::uint64_t const wall = node_.wall_clock();
        return wall + static_cast<std::uint64_t>(vote(wall).correction);
    }
    [[nodiscard]] bool has_samples() const noexcept { return !samples_.empty(); }
    /// Without a majority, the map frees no expired values. Reads and new deadlines still use the local clock.
    [[nodiscard]] bool has_majority() const { return vote(node_.wall_clock()).has_majority; }

    PEERKIT_DECL void add_sample(node_id const& peer, std::uint64_t wall_clock);
    PEERKIT_DECL void forget(node_id const& peer);

private:
    static constexpr std::size_t max_samples = 4;

    struct sample {
        node_id peer;
        std::uint64_t steady_offset; ///< the peer's wall clock minus the local steady clock, modulo 2^64
    };
    struct vote_result {
        std::int64_t correction = 0;
        bool has_majority = true;
    };

    [[nodiscard]] std::uint64_t steady() const {
        return static_cast<std::uint64_t>(node_.now().time_since_epoch() / std::chrono::microseconds{1});
    }
    [[nodiscard]] PEERKIT_DECL vote_result vote(std::uint64_t wall) const;

    host& node_;
    std::vector<sample> samples_;                ///< oldest first
    std::optional<std::uint64_t> agreed_offset_; ///< the latest majority, as a `steady_offset`
    time_point next_warning_ = time_point::min();
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/replica/map_clock.ipp>
#endif

#endif
