// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Detects another live node that uses this node's identity.
#ifndef PEERKIT_GOSSIP_DISSEMINATION_IDENTITY_CONFLICT_HPP
#define PEERKIT_GOSSIP_DISSEMINATION_IDENTITY_CONFLICT_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/detail/config.hpp>

#include <chrono>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// A challenge-response liveness check on a suspected clone: another node with this node's key.
///
/// A record or packet under our own identity proves nothing, since it may be a replay or left over from an earlier
/// session. It triggers one ping, and only an ack with that ping's nonce proves that the clone exists. A proven clone
/// is pinged every `period` until `patience` pings in a row go unanswered.
class identity_conflict {
public:
    static constexpr duration period = std::chrono::seconds{2};
    static constexpr unsigned patience = 4;

    /// Schedules a ping to `where`, unless a check is in progress or ended less than `period` ago.
    void suspect(ip_endpoint const& where, time_point now) noexcept {
        if (next_ != never || now < cooldown_until_) return;
        where_ = where;
        next_ = now;
    }
    /// When to call `ask`, or `forget` if `lost()`. Returns `never` if no check is in progress.
    [[nodiscard]] time_point next() const noexcept { return next_; }
    /// Whether the check has timed out: after one unanswered ping, or after `patience` for a proven clone.
    [[nodiscard]] bool lost() const noexcept { return unanswered_ >= (proven_ ? patience : 1U); }
    /// Records a ping to `where()`. `nonce` must not be 0.
    void ask(std::uint64_t nonce, time_point now) noexcept {
        nonce_ = nonce;
        ++unanswered_;
        next_ = saturating_add(now, period);
    }
    /// Handles an ack. Returns true if it is the first to match the latest ping, which proves the clone.
    [[nodiscard]] bool answered(std::uint64_t nonce, ip_endpoint const& from) noexcept {
        if (nonce == 0 || nonce != nonce_) return false;
        nonce_ = 0;
        unanswered_ = 0;
        where_ = from;
        proven_ = true;
        return true;
    }
    /// Ends the check.
    void forget(time_point now) noexcept {
        time_point const gone = proven_ ? now : gone_;
        *this = {};
        gone_ = gone;
        cooldown_until_ = saturating_add(now, period);
    }

    [[nodiscard]] bool proven() const noexcept { return proven_; }
    /// When a proven clone was last found to be gone, or zero if that never happened.
    [[nodiscard]] time_point gone() const noexcept { return gone_; }
    [[nodiscard]] ip_endpoint const& where() const noexcept { return where_; }
    /// The nonce of the ping in flight, or 0.
    [[nodiscard]] std::uint64_t nonce() const noexcept { return nonce_; }

private:
    ip_endpoint where_{};
    std::uint64_t nonce_ = 0;
    unsigned unanswered_ = 0;
    bool proven_ = false;
    time_point next_ = never;
    time_point gone_{};
    time_point cooldown_until_{}; ///< so that a flood of replays triggers at most one ping per `period`
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
