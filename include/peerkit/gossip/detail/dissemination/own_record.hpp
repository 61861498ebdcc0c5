// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What this node announces of itself: keeps its record the newest of its key.
#ifndef PEERKIT_GOSSIP_DETAIL_DISSEMINATION_OWN_RECORD_HPP
#define PEERKIT_GOSSIP_DETAIL_DISSEMINATION_OWN_RECORD_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/crypto/frame.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/contact_error.hpp>
#include <peerkit/gossip/detail/budget.hpp>
#include <peerkit/gossip/detail/dissemination/identity_conflict.hpp>
#include <peerkit/gossip/detail/engine_view.hpp>
#include <peerkit/wire/message.hpp>
#include <peerkit/wire/record.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// Members keep the record with the highest incarnation, and only the owner of the key can raise it.
///
/// - **An accusation** is refuted with the next incarnation.
/// - **An earlier run** may have used higher incarnations than were stored. The node continues above them.
/// - **Another node with the same key**, for example because a state directory was copied, would do the same, and the
///   two would outbid each other for ever. Both compare the two records in the same way. The node whose record sorts
///   lower yields: it reports the conflict to its host, announces nothing, and tries again after ten minutes. Meanwhile
///   it asks the other node whether it is still there, and takes its place as soon as it is gone.
class own_record
    : component<events, lifecycle, path_selector, policy_calls, ring, signature_checker, transport, updates> {
public:
    /// Members report an accusation of this node's present incarnation.
    PEERKIT_DECL void refute(context node, short_id accuser);
    /// A record with this node's key arrived.
    PEERKIT_DECL void on_record(context node, byte_view bytes, wire::record_key const& key, origin const& from,
                                reply& answer);
    /// A frame with this node's key arrived: its own, sent to one of its own addresses, or one of another node.
    PEERKIT_DECL void on_own_frame(context node, crypto::opened_frame const& frame, ip_endpoint const& from);
    /// A member pings this node, so it does not look for this key elsewhere. In the first moments that may be chance.
    PEERKIT_DECL void on_ping(time_point now) noexcept;
    /// Members have declared another holder of the key dead, with this incarnation.
    void on_clone_dead(std::uint64_t incarnation) noexcept { other_dead_ = incarnation; }
    /// A member holds the record of another holder of the key, and does not reach it.
    PEERKIT_DECL void on_clone_unreachable() noexcept;
    /// This node announces itself.
    void on_announced() noexcept { yield_until_ = {}; }

    /// The node is quiet because another one uses its key and has the better claim.
    [[nodiscard]] bool is_yielding(time_point now) const noexcept { return now < yield_until_; }
    /// Reports another node with this node's key, at `where` if that is known; once in ten seconds.
    PEERKIT_DECL void notify_conflict(context node, ip_endpoint const& where = {});
    /// The other node, once it has proven that it has the key.
    [[nodiscard]] identity_conflict const& conflict() const noexcept { return rival_; }

    /// When `tick` is due.
    [[nodiscard]] time_point next() const noexcept { return rival_.next(); }
    /// Asks the other node whether it is still there.
    PEERKIT_DECL void tick(context node);

private:
    /// Another node has outbid this one only if its incarnation is at most so much higher. An earlier run is further
    /// away.
    static constexpr std::uint64_t clone_reach = 1024;
    /// After this time a node that yields tries again.
    static constexpr duration yield_time = std::chrono::minutes{10};

    /// Whether a record names none of the addresses of this node.
    [[nodiscard]] PEERKIT_DECL static bool elsewhere(const_context node, wire::record_view const& record) noexcept;
    [[nodiscard]] PEERKIT_DECL bool yields_to(context node, wire::record_view const& record);

    token_bucket adoptions_{1, 4};    ///< incarnations above those of others with this key
    token_bucket refutations_{5, 10}; ///< incarnations because of accusations
    identity_conflict rival_;
    time_point yield_until_{};
    std::uint64_t outbid_by_ = 0;  ///< the incarnation to which this node yielded
    std::uint64_t other_dead_ = 0; ///< the incarnation of another holder that members declared dead
    time_point notified_{};
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
