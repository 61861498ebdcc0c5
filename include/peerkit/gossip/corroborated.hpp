// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The default failure detector: it accuses a member only after other members have not reached it either.
#ifndef PEERKIT_GOSSIP_CORROBORATED_HPP
#define PEERKIT_GOSSIP_CORROBORATED_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detector.hpp>
#include <peerkit/gossip/suspicion.hpp>
#include <peerkit/gossip/tunables.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <span>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// The default failure detector.
///
/// - All nodes order the members as the same ring, and each probes the next one. So each member is probed once per
///   period.
/// - If a member answers neither the direct pings nor the helpers, the node asks six other members to probe it. If one
///   of them gets an answer, nothing happens. Otherwise all members receive the accusation.
/// - The accused member has `tunables::suspicion_min` to refute if four members accuse it. If fewer do, it has up to
///   `suspicion_factor * max(1, log10(members))` periods.
/// - A member that has flapped gets at least its `flap_history::penalty`.
/// - Each node declares a member dead only after two last pings of its own were not answered.
/// - A node assumes a fault of its own while more than 30 % of its last 16 probes had no direct answer. It then accuses
///   no member. Probes of members that others do not reach either do not count.
///
/// @par Example
/// @code
/// using policies = net::node::policies::with_detector<gossip::corroborated>; // the same as `net::node::policies`
/// @endcode
class corroborated {
public:
    using built_in = corroborated; ///< lets the policy checks recognise a derived class
    static constexpr detector_traits traits{watching::ring, accusing::quietly, burying::after_a_look};
    /// Number of accusers, this node included, that leads to the shortest time to refute.
    static constexpr unsigned accusers = 4;

    /// See `FailureDetector`.
    /// @{

    [[nodiscard]] constexpr duration period(tunables const& t) const noexcept { return t.probe_period; }
    [[nodiscard]] constexpr probe_plan plan(tunables const& t) const noexcept { return full_plan(t); }
    [[nodiscard]] constexpr membership::suspicion_time suspicion(tunables const& t,
                                                                 std::size_t members) const noexcept {
        auto s = membership::suspicion_time::of(members, t.probe_period, t.suspicion_factor, 1, 0);
        s.shortest = std::min(t.suspicion_min, s.longest);
        s.confirmations = static_cast<unsigned>(std::clamp<std::size_t>(members, 2, accusers + 1) - 2);
        s.looks = 2;
        s.look_gap = t.suspicion_min / 6;
        return s;
    }
    [[nodiscard]] constexpr membership::suspicion_time suspicion_for(tunables const&, suspected_member const& member,
                                                                     membership::suspicion_time usual) const noexcept {
        usual.shortest = std::max(usual.shortest, member.history.penalty);
        usual.longest = std::max(usual.longest, member.history.penalty);
        return usual;
    }
    constexpr void answered(short_id subject, bool directly) noexcept { note(subject, !directly); }
    [[nodiscard]] constexpr bool failed(failed_probe const& probe) noexcept {
        note(probe.subject, true);
        return sound();
    }
    constexpr void refuted() noexcept {}
    constexpr void confirmed(short_id subject) noexcept {
        for (mark& m : marks_) m.bad = m.bad && m.subject != subject;
    }
    [[nodiscard]] constexpr bool sound() const noexcept {
        short_id const silent = most_silent();
        std::size_t bad = 0, seen = 0;
        for (mark const& m : marks()) {
            if (m.subject == silent) continue;
            ++seen;
            bad += m.bad ? 1U : 0U;
        }
        return count_ < marks_.size() / 2 || bad * 10 <= seen * 3;
    }
    /// @}

private:
    struct mark {
        short_id subject{};
        bool bad = false;
        [[nodiscard]] friend constexpr bool operator==(mark const&, mark const&) noexcept = default;
    };
    [[nodiscard]] constexpr std::span<mark const> marks() const noexcept {
        return std::span{marks_}.first(std::min(count_, marks_.size()));
    }
    /// The member whose probes failed most often: it may have failed itself.
    [[nodiscard]] constexpr short_id most_silent() const noexcept {
        short_id found{};
        std::ptrdiff_t most = 0;
        for (mark const& m : marks()) {
            auto const times = std::count(marks().begin(), marks().end(), mark{m.subject, true});
            if (times > most) {
                found = m.subject;
                most = times;
            }
        }
        return found;
    }
    constexpr void note(short_id subject, bool bad) noexcept { marks_[count_++ % marks_.size()] = {subject, bad}; }

    std::array<mark, 16> marks_{};
    std::size_t count_ = 0;
};

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
