// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The membership protocol as a state machine without I/O, without discovery.
#ifndef PEERKIT_GOSSIP_ENGINE_HPP
#define PEERKIT_GOSSIP_ENGINE_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/policy_set.hpp>
#include <peerkit/gossip/engine_core.hpp>

#include <memory>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// A member of a cluster, without sockets, timers, threads and clock. It is for hosts that find the other nodes
/// themselves. All others use `net::node`, or `node::node_logic`, which adds discovery.
///
/// The host passes in what arrives, with the time, and carries out the actions that appear in the `outbox`. The
/// functions for that are in the base class, `engine_core`. They do not block, and throw nothing but `std::bad_alloc`.
/// Not thread safe. The time that is passed in must never go back.
///
/// @par Example
/// @code
/// using policies = gossip::policies<crypto::ed25519_identity, crypto::open_sealing, crypto::secure_rng>;
/// crypto::open_sealing const seal{crypto::network_id_of("demo")};
/// gossip::engine<policies> member{std::move(identity), seal, std::move(random),
///                                 {.network = crypto::network_id_of("demo"), .self = about}};
/// auto ok = member.start(now, out);
/// ok = member.join(where, now, out); // then carry out the actions in `out`
/// @endcode
///
/// @tparam Policies a `gossip::policies`
template <typename Policies>
class engine : public engine_core {
public:
    using signing = typename Policies::signing;
    using sealing = typename Policies::sealing;
    using random = typename Policies::rng;
    using announcements = typename Policies::announcements;
    using anti_entropy = typename Policies::anti_entropy;
    using detector = typename Policies::detector;
    using compression = typename Policies::compression;
    using peer_selection = typename Policies::peer_selection;

    /// Makes a member that does not run yet. The policies are moved into it.
    engine(signing identity, sealing seal, random rng, options chosen, announcements handler = announcements{},
           anti_entropy repair = anti_entropy{}, detector watch = detector{}, compression compress = compression{},
           peer_selection selection = peer_selection{})
        : engine_core{std::make_unique<policy_set>(std::move(identity), std::move(seal), std::move(rng),
                                                   std::move(handler), std::move(repair), std::move(watch),
                                                   std::move(compress), std::move(selection)),
                      std::move(chosen)} {}

    /// Returns the failure detector.
    [[nodiscard]] detector const& watch() const noexcept {
        return static_cast<policy_set const&>(policy_objects()).watch();
    }
    /// Returns the announcement handler. If its answers change, call `recheck_access`.
    [[nodiscard]] announcements& handler() noexcept { return static_cast<policy_set&>(policy_objects()).handler(); }
    /// Returns the sealing policy, for example to change network keys. Streams that were authenticated with a removed
    /// key carry nothing further, and are closed by the next `on_tick` at the latest.
    [[nodiscard]] sealing& seal() noexcept { return static_cast<policy_set&>(policy_objects()).keys(); }

private:
    using policy_set = detail::policy_set<Policies>;
};

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
