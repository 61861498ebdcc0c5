// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Notices that another node uses the identity of this one.
#ifndef PEERKIT_GOSSIP_DETAIL_DISSEMINATION_IDENTITY_CONFLICT_HPP
#define PEERKIT_GOSSIP_DETAIL_DISSEMINATION_IDENTITY_CONFLICT_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/detail/config.hpp>

#include <chrono>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// A record or packet of this node's own identity may be left from an earlier session, or be a recording that somebody
/// sends again. So it is a reason to ask, once, and only an answer to a fresh number proves that a node is there. One
/// that has answered is asked every `period` until it misses `patience` questions.
class identity_conflict {
public:
    static constexpr duration period = std::chrono::seconds{2};
    static constexpr unsigned patience = 4;

    /// Something with this identity may be at `where`.
    PEERKIT_DECL void suspect(ip_endpoint const& where, time_point now) noexcept;
    /// When `ask` or `lost` is to be looked at; `never` without a suspicion.
    [[nodiscard]] time_point next() const noexcept { return next_; }
    /// No answer came to any of the questions there were to be. The next suspicion begins anew.
    [[nodiscard]] bool lost() const noexcept { return unanswered_ >= (proven_ ? patience : 1U); }
    /// Notes that the question `nonce`, not 0, is sent to `where()` now.
    PEERKIT_DECL void ask(std::uint64_t nonce, time_point now) noexcept;
    /// True if this answers the last question.
    [[nodiscard]] PEERKIT_DECL bool answered(std::uint64_t nonce, ip_endpoint const& from) noexcept;
    PEERKIT_DECL void forget(time_point now) noexcept;

    [[nodiscard]] bool proven() const noexcept { return proven_; }
    /// When the last one that had answered was found to be gone; zero: there was none.
    [[nodiscard]] time_point gone() const noexcept { return gone_; }
    [[nodiscard]] ip_endpoint const& where() const noexcept { return where_; }
    /// Of the question that is open; 0: none.
    [[nodiscard]] std::uint64_t nonce() const noexcept { return nonce_; }

private:
    ip_endpoint where_{};
    std::uint64_t nonce_ = 0;
    unsigned unanswered_ = 0;
    bool proven_ = false;
    time_point next_ = never;
    time_point gone_{};
    time_point rest_until_{}; ///< packets without end lead to one question per `period`
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/impl/dissemination/identity_conflict.ipp>
#endif

#endif
