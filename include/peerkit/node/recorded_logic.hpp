// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Earlier names for a node with a recorder. New programs set `node_options::recorder`.
#ifndef PEERKIT_NODE_RECORDED_LOGIC_HPP
#define PEERKIT_NODE_RECORDED_LOGIC_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/flight_recorder.hpp>
#include <peerkit/node/logic_for.hpp>
#include <peerkit/node/node_logic.hpp>

#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace node {

/// The policies of `net::recorded`: the same as `Policies`, but another type.
///
/// @par Example
/// @code
/// using logic_type = node::recorded_logic<net::node::policies>;
/// static_assert(std::same_as<logic_type, node::logic_for<node::recording<net::node::policies>>::type>);
/// @endcode
template <typename Policies>
struct recording : Policies {
    /// The usual policies.
    using recorded = Policies;
};

/// A `node_logic` that gets its recorder together with its policies, and not in `node_options::recorder`.
///
/// @par Example
/// @code
/// gossip::flight_recorder recorder{std::size_t{16} << 20U};
/// crypto::open_sealing const seal{crypto::network_id_of("demo")};
/// node::recorded_logic<net::open_node::policies> member{
///     {std::move(identity), &recorder}, {seal, &recorder}, {std::move(random), &recorder}, options, {{}, &recorder}};
/// auto ok = member.start(now, out);
/// save(recorder.dump());
/// @endcode
template <typename Policies>
class recorded_logic : public node_logic<Policies> {
    using base = node_logic<Policies>;

public:
    /// A policy and the recorder of the node. The recorder is the same for all policies, and outlives the node; null:
    /// nothing is recorded.
    template <typename Policy>
    struct with_recorder {
        Policy policy;
        gossip::flight_recorder* recorder = nullptr;
    };

    /// Takes the arguments of `node_logic`, too.
    using node_logic<Policies>::node_logic;

    /// Makes a node that does not run yet. The recorder forgets everything before.
    recorded_logic(with_recorder<typename base::signing> identity, with_recorder<typename base::sealing> seal,
                   with_recorder<typename base::random> rng, node_options chosen,
                   with_recorder<typename base::announcements> handler)
        : base{std::move(identity.policy), std::move(seal.policy), std::move(rng.policy),
               recorded(std::move(chosen), identity.recorder), std::move(handler.policy)} {}

private:
    [[nodiscard]] static node_options recorded(node_options chosen, gossip::flight_recorder* recorder) {
        chosen.recorder = recorder;
        return chosen;
    }
};

/// Names `recorded_logic` as the class that runs a node with recording policies.
template <typename Policies>
struct logic_for<recording<Policies>> {
    /// That class.
    using type = recorded_logic<Policies>;
};

} // namespace node
PEERKIT_END_NAMESPACE

#endif
