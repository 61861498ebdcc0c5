// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The part of the engine that finds out whether this node is hidden, and then keeps relays for it.
#ifndef PEERKIT_GOSSIP_DETAIL_NAT_OWN_RELAYS_HPP
#define PEERKIT_GOSSIP_DETAIL_NAT_OWN_RELAYS_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/engine_view.hpp>
#include <peerkit/wire/detail/path_messages.hpp>

#include <array>
#include <chrono>
#include <cstdint>
#include <optional>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// A node is hidden if others cannot contact it unless it has contacted them. It announces that in its record, with up
/// to two relays. It pings each of them once per period, which keeps its router open for them and shows when one fails.
///
/// There are two signs:
/// - Members see its packets come from an address that its machine does not have, and either there is a relay or a
///   member reaches it at no address that it announces.
/// - A member needed help to reach it, and a relay cannot connect to it either. That shows a firewall.
///
/// Without a sign this class sends nothing while the probes of the node are answered.
class own_relays
    : component<connection_table, known_relays, lifecycle, own_record, path_selector, tcp_fallback, transport> {
public:
    /// What the record says; nothing if this node is not hidden.
    [[nodiscard]] std::optional<wire::detail::hidden_block> const& announced() const noexcept { return announced_; }
    /// Where a relay sees this node; empty without address translation.
    [[nodiscard]] ip_endpoint const& observed_address() const noexcept { return seen_at_; }

    /// A member sees this node at an address that its machine does not have.
    PEERKIT_DECL void on_nat_observed(context node, ip_endpoint const& where, short_id by);
    /// A member reaches this node at no address that it announces.
    PEERKIT_DECL void on_unreachable(context node);
    /// A member has asked a relay, a helper or this node itself for a way to this node.
    PEERKIT_DECL void on_inbound_failure(context node);
    /// A member does not answer a probe. Perhaps this node is hidden, and has pinged only members that are hidden too.
    /// So it pings a relay, at most once in a period: the answer shows address translation.
    PEERKIT_DECL void on_probe_timeout(context node);
    /// A relay is new.
    PEERKIT_DECL void on_new_relay(context node);
    /// A member has answered a ping that was sent to its address. Returns true if it is a relay of this node.
    PEERKIT_DECL bool on_ack(context node, short_id from);
    /// A member has connected because this node asked for it.
    PEERKIT_DECL void on_dialled_back(context node, short_id from);
    /// This node has other addresses than before: the signs count only if they come again soon.
    PEERKIT_DECL void on_addresses_changed(const_context node) noexcept;

    /// Does what is due. Returns when to call it again.
    [[nodiscard]] PEERKIT_DECL time_point tick(context node);

private:
    /// So long a sign counts, and after so long a test is repeated.
    static constexpr duration sign_lasts = std::chrono::minutes{10};
    /// Pings in a row that a relay may leave unanswered: one that has answered before, and a new one.
    static constexpr std::uint8_t most_misses = 8, most_tries = 4;
    /// After losing its last relay, a node calls that address four times per period, this often.
    static constexpr std::uint8_t max_recalls = 60;
    /// A test asks so often, once per period.
    static constexpr std::uint8_t test_questions = 4;

    struct place {
        short_id relay{}; ///< zero: the place is free
        bool answers = false;
        std::uint8_t misses = 0;
        time_point next{}; ///< of the next ping
    };
    /// Whether a relay can connect to this node.
    struct connection_test {
        short_id relay{}; ///< zero: no test is under way
        std::uint8_t questions = 0;
        std::uint8_t answers = 0; ///< to the pings that go with the questions
        time_point next{};        ///< of the next question or test
    };

    [[nodiscard]] PEERKIT_DECL bool is_hidden(const_context node) const noexcept;
    /// The next relay to try that has no place yet; zero if there is none.
    [[nodiscard]] PEERKIT_DECL short_id next_relay(const_context node) noexcept;
    PEERKIT_DECL void keep(context node, place& one);
    /// A restarted relay cannot contact a node behind NAT, so the node must find it. Returns when to try again.
    [[nodiscard]] PEERKIT_DECL time_point recall_lost_relay(context node);
    PEERKIT_DECL void wake_if_hidden(context node) const;
    PEERKIT_DECL void go_on_testing(context node);
    PEERKIT_DECL void announce(context node, bool hidden);

    std::optional<wire::detail::hidden_block> announced_;
    std::array<place, wire::detail::hidden_block::most_relays> places_{};
    connection_test test_{};
    bool refuses_connections_ = false; ///< as the latest test has shown
    ip_endpoint seen_at_{};
    short_id tried_last_{};
    ip_endpoint last_relay_{}; ///< where a relay answered last
    std::uint8_t recalls_left_ = 0;
    time_point next_recall_{};
    time_point translated_until_{};
    time_point unreached_until_{};
    time_point next_announcement_{};
    time_point next_question_{}; ///< `on_unanswered` pings no relay before
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
