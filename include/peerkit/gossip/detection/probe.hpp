// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The timetable of one probe: direct pings, two waves of helpers, the verdict. No I/O, no members.
#ifndef PEERKIT_GOSSIP_DETECTION_PROBE_HPP
#define PEERKIT_GOSSIP_DETECTION_PROBE_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detector.hpp>
#include <peerkit/gossip/member_table.hpp>
#include <peerkit/gossip/members/address_book.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

enum class probe_step : std::uint8_t {
    wait,    ///< nothing is due
    ping,    ///< ping the subject
    ask,     ///< ask a wave of helpers (and, with the first, try a stream)
    verdict, ///< nobody answered in time
};

/// What a member asks the subject of a probe through the node that probes.
struct passed_question {
    std::uint64_t nonce = 0;
    short_id asker{}; ///< none: nobody asks
};

/// One probe under way (SWIM section 3.1, with retransmissions and a second wave). Ask `due` until it says `wait`.
class probe {
public:
    /// Most helpers a probe asks: two waves.
    static constexpr std::size_t max_helpers = 16;

    [[nodiscard]] bool active() const noexcept { return active_; }
    [[nodiscard]] membership::slot subject() const noexcept { return subject_; }
    [[nodiscard]] short_id subject_key() const noexcept { return key_; }
    [[nodiscard]] std::uint64_t nonce() const noexcept { return nonce_; }
    /// Direct pings so far.
    [[nodiscard]] unsigned tries() const noexcept { return tries_; }

    /// @param where the addresses to try, in order; more than one only for a member that announces several, none
    ///              for one that only helpers may contact
    /// @param plan  its timetable; what the detector says later is for later probes
    PEERKIT_DECL void begin(membership::slot subject, short_id key, std::uint64_t nonce,
                            membership::address_book::endpoints const& where, probe_plan const& plan,
                            time_point now) noexcept;
    /// Whose question goes with the pings.
    passed_question question{};

    /// Addresses to try; all belong to the subject.
    [[nodiscard]] ip_endpoint const& address(std::size_t i) const noexcept { return where_.where[i]; }
    /// The nonce of the ping due now to that address: each ping has its own, so that the answer tells which of them was
    /// answered.
    [[nodiscard]] PEERKIT_DECL std::uint64_t nonce_at(std::size_t i) const noexcept;
    /// Which direct ping, from 0, carried `nonce` in the probe whose `nonce()` is `base`. Huge for any other nonce.
    [[nodiscard]] static constexpr std::uint64_t ping_number(std::uint64_t base, std::uint64_t nonce) noexcept {
        return (nonce ^ base) >> 4U;
    }
    /// Which address a nonce belongs to; none if it is not of this probe.
    [[nodiscard]] PEERKIT_DECL std::optional<std::size_t> address_of(std::uint64_t nonce) const noexcept;
    /// The same if `sender` was asked with that nonce: the subject, or a helper.
    [[nodiscard]] PEERKIT_DECL std::optional<std::size_t> answered_by(short_id sender,
                                                                      std::uint64_t nonce) const noexcept;
    /// How long the ping with that nonce, which `address_of` knows, has been under way; none if it is not kept when it
    /// was sent, or after a pause.
    [[nodiscard]] PEERKIT_DECL std::optional<duration> under_way(std::uint64_t nonce, time_point now) const noexcept;
    /// Calls `f(i)` for the addresses the ping due now goes to: the first one every time, from the second ping on with
    /// others in turn beside it, so many that all have been tried when helpers are asked (RFC 8305's staggering).
    template <typename F>
    void for_each_due_address(F&& f) noexcept {
        f(std::size_t{0});
        if (where_.size < 2 || (tries_ < 2 && plan_.tries != 1)) return;
        std::size_t const others = where_.size - 1U;
        std::size_t const rounds = plan_.tries < 2 ? 1U : plan_.tries - 1U;
        for (std::size_t left = (others + rounds - 1) / rounds; left != 0; --left) f(1 + next_other_++ % others);
    }
    /// The address to dial next, each one once; none when there is no other.
    [[nodiscard]] PEERKIT_DECL std::optional<ip_endpoint> next_dial() noexcept;
    /// The network reports that no program listens at an address of the subject. Does the next step now: tries the
    /// other addresses or, if there is none left, TCP.
    PEERKIT_DECL void on_unreachable(ip_endpoint const& where, time_point now) noexcept;
    /// A TCP connection to an address of the subject was refused. If that holds for all addresses, and for datagrams as
    /// well, the probe soon fails: such reports can be forged, so the subject has time to answer the latest ping.
    void on_dial_refused() noexcept { ++dials_refused_; }
    /// The process was paused for `gap`. The first time, the verdict also waits for the acks that have queued up.
    PEERKIT_DECL void postpone(duration gap) noexcept;
    void end() noexcept { active_ = false; }
    /// A helper got no answer either. There are no more such than helpers.
    PEERKIT_DECL void nack() noexcept;
    [[nodiscard]] probe_plan const& plan() const noexcept { return plan_; }
    /// What the detector is told when nobody answered.
    [[nodiscard]] failed_probe failure() const noexcept { return {key_, asked_, nacks_}; }
    /// Notes a helper as asked. False if it was asked before or there is no room.
    PEERKIT_DECL bool ask(short_id helper) noexcept;

    /// What is due at `now`; each step but `wait` is given once.
    [[nodiscard]] PEERKIT_DECL probe_step due(time_point now) noexcept;
    /// When `due` should be asked again.
    [[nodiscard]] PEERKIT_DECL time_point next() const noexcept;

private:
    [[nodiscard]] PEERKIT_DECL bool was_asked(short_id helper) const noexcept;
    /// No program listens at any address, neither for datagrams nor for connections.
    [[nodiscard]] PEERKIT_DECL bool unreachable() const noexcept;
    /// Never before everybody was asked and had the time meant for answering, however late this node's timer is.
    [[nodiscard]] PEERKIT_DECL time_point verdict_at() const noexcept;

    bool active_ = false;
    bool was_paused_ = false;
    std::uint8_t tries_ = 0;
    std::uint8_t waves_ = 0;
    std::uint8_t nacks_ = 0;
    std::uint8_t asked_ = 0;
    std::uint8_t dialled_ = 0;
    std::uint8_t dials_refused_ = 0;
    std::uint8_t unreachable_ = 0; ///< bit i: no program listens at address i
    std::size_t next_other_ = 0;
    membership::slot subject_ = membership::no_slot;
    short_id key_{};
    std::uint64_t nonce_ = 0;
    time_point begun_{};
    time_point asked_last_{};
    std::array<time_point, 4> sent_{}; ///< the first direct pings
    probe_plan plan_{};
    membership::address_book::endpoints where_{};
    std::array<short_id, max_helpers> helpers_{};
};

} // namespace gossip
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/detection/probe.ipp>
#endif

#endif
