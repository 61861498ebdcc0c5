// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A node without I/O, for programs that have their own event loop, and for simulations.
#ifndef PEERKIT_NODE_NODE_LOGIC_HPP
#define PEERKIT_NODE_NODE_LOGIC_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/policy_set.hpp>
#include <peerkit/gossip/engine.hpp>
#include <peerkit/node/node_core.hpp>

#include <memory>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace node {

/// A node without sockets, timers, threads and clock: membership, messages and discovery. `net::basic_node` and the
/// simulator run it. Programs with Asio use `net::node` instead.
///
/// The program passes in what arrives, with the time, and carries out the actions that appear in a `gossip::outbox`.
/// The functions for that are in the base class, `node_core`. examples/sans_io.cpp is a complete program around `poll`.
/// The functions do not block, and throw nothing but `std::bad_alloc`. Not thread safe: use a node on one thread at a
/// time.
///
/// A node looks for others as long as it runs. While no other member is alive, it runs the discovery strategies again
/// and again (action `run_discovery`) and contacts every candidate. In a cluster it does so less often. So two clusters
/// that find each other become one, and partitions heal.
///
/// @par Example
/// @code
/// using logic_type = node::node_logic<net::open_node::policies>;
/// logic_type::options options;
/// options.network = crypto::network_id_of("demo");
/// options.self = about; // with an address
/// logic_type member{std::move(identity), crypto::open_sealing{options.network}, std::move(random), options};
/// if (auto ok = member.start(now, out); !ok) return ok.error();
/// // Carry out the actions in `out`, pass in what arrives, and call on_tick at next_deadline().
/// @endcode
///
/// @tparam Policies a `gossip::policies`
template <typename Policies>
class node_logic : public node_core {
public:
    using signing = typename Policies::signing;
    using sealing = typename Policies::sealing;
    using random = typename Policies::rng;
    using announcements = typename Policies::announcements;
    using anti_entropy = typename Policies::anti_entropy;
    using detector = typename Policies::detector;
    using compression = typename Policies::compression;
    using peer_selection = typename Policies::peer_selection;

    /// Makes a node that does not run yet. The policies are moved into it.
    node_logic(signing identity, sealing seal, random rng, options chosen, announcements handler = announcements{},
               anti_entropy repair = anti_entropy{}, detector watch = detector{}, compression compress = compression{},
               peer_selection selection = peer_selection{})
        : node_core{std::make_unique<policy_set>(std::move(identity), std::move(seal), std::move(rng),
                                                 std::move(handler), std::move(repair), std::move(watch),
                                                 std::move(compress), std::move(selection)),
                    std::move(chosen)} {}

    /// Returns the sealing policy, for example to change network keys.
    [[nodiscard]] sealing& keys() noexcept { return static_cast<policy_set&>(engine().policy_objects()).keys(); }
    /// Returns the announcement handler. If its answers change, call `recheck_access`.
    [[nodiscard]] announcements& handler() noexcept {
        return static_cast<policy_set&>(engine().policy_objects()).handler();
    }

private:
    using policy_set = gossip::detail::policy_set<Policies>;
};

} // namespace node
PEERKIT_END_NAMESPACE

#endif
