// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// How a component of the engine reaches those above it, without depending on them.
#ifndef PEERKIT_GOSSIP_DETAIL_UPCALLS_HPP
#define PEERKIT_GOSSIP_DETAIL_UPCALLS_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/engine_state.hpp>
#include <peerkit/gossip/outbox.hpp>
#include <peerkit/wire/detail/message.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

class engine_context;

/// Everything that a component may tell or ask the higher ones. The engine routes each call, synchronously.
class upcalls : part_names {
public:
    explicit upcalls(engine_context& engine) noexcept : engine_{engine} {}

    /// @name From connections
    /// @{
    PEERKIT_DECL void on_exchange_dialled() const noexcept;
    /// Whether a request or response is waiting for the connection.
    [[nodiscard]] PEERKIT_DECL bool is_in_use(stream_id connection) const noexcept;
    /// The connection has already left the table, so its users may open or close others.
    PEERKIT_DECL void on_connection_ended(stream_state const& connection, bool has_failed) const;
    PEERKIT_DECL void on_connection_failed(stream_state const& connection, error why) const;
    /// @}

    /// @name From NAT traversal
    /// @{
    /// A dial-back or a relay has produced a connection with the member.
    PEERKIT_DECL void on_connected(short_id partner, stream_state& connection) const;
    PEERKIT_DECL void on_path_recovered(short_id partner) const;
    /// Only a probe can show which path leads to the member. Ignored while one is running, or too many are.
    PEERKIT_DECL void on_path_in_doubt(slot at) const;
    /// A member cannot reach another node that has this one's identity.
    PEERKIT_DECL void on_clone_unreachable() const noexcept;
    /// Whether this node leaves its identity to a clone, and so must not announce itself.
    [[nodiscard]] PEERKIT_DECL bool is_yielding() const noexcept;
    /// @}

    /// @name From dissemination, whose packets also carry broadcasts
    /// @{
    [[nodiscard]] PEERKIT_DECL bool has_broadcasts() const noexcept;
    PEERKIT_DECL void write_broadcasts(slot to, wire::packet_writer& packet) const;
    PEERKIT_DECL void write_tallies(slot to, wire::packet_writer& packet) const;
    /// `sender` knows that the member departed, at the incarnation of its row or later.
    PEERKIT_DECL void on_departure(slot at, membership::departure how, short_id sender) const;
    /// @}

    /// @name From state transitions
    /// @{
    PEERKIT_DECL void on_revoked() const;
    PEERKIT_DECL void on_pruned() const noexcept;
    /// @}

private:
    engine_context& engine_;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
