// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The recent outages of members, for flap damping.
#ifndef PEERKIT_GOSSIP_DETECTION_FLAP_LOG_HPP
#define PEERKIT_GOSSIP_DETECTION_FLAP_LOG_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detector.hpp>
#include <peerkit/gossip/members/plain_vector.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// Per-member penalties with exponential decay, as in BGP route flap damping (RFC 2439). Each outage adds twice its
/// length. Only members that have flapped take memory.
class flap_log {
public:
    static constexpr duration half_life = std::chrono::hours{1};
    /// When the log is full, the member with the lowest penalty is forgotten.
    static constexpr std::size_t max_members = 256;

    flap_log() { entries_.reserve(8); } // so that an occasional flap causes no allocation

    /// Records that a member has recovered after being unreachable for `outage`.
    void on_recovery(short_id key, duration outage, duration max_penalty, time_point now) {
        flap_history const before = history_of(key, now);
        forget(key);
        if (entries_.size() == max_members) {
            auto const penalty = [&](entry const& e) { return decayed(e.penalty, now - e.recovered); };
            entries_.erase(std::ranges::min_element(entries_, {}, penalty));
        }
        entries_.push_back({key, before.outages + 1, outage, std::min(before.penalty + 2 * outage, max_penalty), now});
    }

    [[nodiscard]] flap_history history_of(short_id key, time_point now) const noexcept {
        entry const* const found = entries_.find_if([&](entry const& e) { return e.key == key; });
        if (found == nullptr) return {};
        duration const age = now - found->recovered;
        return {found->outages, found->last_outage, age, decayed(found->penalty, age)};
    }

    void forget(short_id key) noexcept {
        entries_.erase_if([&](entry const& e) { return e.key == key; });
    }

private:
    struct entry {
        short_id key{};
        unsigned outages = 0;
        duration last_outage{};
        duration penalty{}; ///< at the time `recovered`
        time_point recovered{};
    };

    /// Interpolates linearly between halvings, because floating point would make simulations platform-dependent.
    [[nodiscard]] static duration decayed(duration penalty, duration age) noexcept {
        constexpr duration::rep steps = 1024;
        if (age >= half_life * 32) return {};
        penalty /= duration::rep{1} << age / half_life;
        return penalty - penalty * (age % half_life * steps / half_life) / (2 * steps);
    }

    membership::detail::plain_vector<entry> entries_;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
