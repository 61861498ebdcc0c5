// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Exchanges everything with another member over a stream.
#ifndef PEERKIT_GOSSIP_DETAIL_DISSEMINATION_PUSH_PULL_HPP
#define PEERKIT_GOSSIP_DETAIL_DISSEMINATION_PUSH_PULL_HPP

#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/budget.hpp>
#include <peerkit/gossip/detail/engine_view.hpp>
#include <peerkit/wire/message.hpp>

#include <cstdint>
#include <optional>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// The node that dials sends every record and entry that it holds. The other one takes them over and answers with
/// everything that it holds then. This is how a node joins, how two clusters become one, and how a node catches up that
/// has missed too much for digests (`digest_sync`).
class push_pull
    : component<broadcasts, connection_table, digest_sync, entries, events, policy_calls, transport, updates> {
public:
    explicit push_pull(std::uint64_t hash_key) noexcept : budget_{hash_key} {}

    /// The stream that this node dialled for an exchange is open.
    PEERKIT_DECL static void begin(context node, stream_state& s);
    /// The other side begins to send what it holds. False if it may not do that now.
    [[nodiscard]] PEERKIT_DECL static bool on_begin(const_context node, wire::message const& m,
                                                    stream_state& s) noexcept;
    /// It has sent everything. False if it had not begun. Beyond the budget the answer is this node's own record;
    /// digests bring the rest.
    [[nodiscard]] PEERKIT_DECL bool on_end(context node, stream_state& s);
    /// Both sides have sent everything.
    PEERKIT_DECL static void finish(context node, stream_state const& s);
    /// The stream was lost before that.
    PEERKIT_DECL static void on_connection_lost(const_context node, stream_state const& s, error why);

    /// A member came up because the other side of an exchange told of it.
    void on_newcomer() noexcept { ++newcomers_; }
    /// How many did so far.
    [[nodiscard]] std::uint32_t newcomer_count() const noexcept { return newcomers_; }

    /// How far an exchange that this node dialled has come.
    enum class stage : std::uint8_t { none, dialled, connected, reading };
    /// Returns the stage of the furthest exchange that is not over: of all, or of those with `where`.
    [[nodiscard]] PEERKIT_DECL static stage furthest_stage(const_context node,
                                                           std::optional<ip_endpoint> where = {}) noexcept;
    /// Whether everything is being exchanged over some stream, whichever side has dialled.
    [[nodiscard]] PEERKIT_DECL static bool any_connected(const_context node) noexcept;
    /// Whether another exchange with `where` would only bring what is coming already: this node is connected there for
    /// one, or is reading the answer of any member. In a large cluster that takes seconds.
    [[nodiscard]] PEERKIT_DECL static bool is_redundant(const_context node, ip_endpoint const& where) noexcept;

private:
    /// Records and entries in one frame. The receiver checks all of them before its event loop does anything else.
    static constexpr unsigned signatures_per_frame = 12;

    PEERKIT_DECL static void send_all(context node, stream_state& s, std::uint8_t flags);
    [[nodiscard]] PEERKIT_DECL static bool just_came(const_context node, short_id key) noexcept;
    PEERKIT_DECL static void notice_merge(const_context node, stream_state const& s);

    exchange_budget budget_;
    std::uint32_t newcomers_ = 0;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
