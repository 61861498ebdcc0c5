// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What a node stores, and what it may use of it after a restart.
#ifndef PEERKIT_STORE_DETAIL_NODE_MEMORY_HPP
#define PEERKIT_STORE_DETAIL_NODE_MEMORY_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/description.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/network_id.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/node/detail/own_announcement.hpp>
#include <peerkit/node/remembered_peer.hpp>
#include <peerkit/store/detail/discovery_scope.hpp>
#include <peerkit/store/error.hpp>
#include <peerkit/store/stored_state.hpp>
#include <peerkit/wire/record.hpp>

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace store {

/// The stored incarnation is higher than the present one by this number. So the node can use as many new ones (to
/// refute an accusation, or with a changed description) before it has to store again. The next run begins above the
/// stored one.
inline constexpr std::uint64_t incarnations_ahead = 4096;

/// What a node knows of its earlier runs when it starts.
struct node_memory {
    std::uint64_t incarnation = 0;            ///< the node must use a higher one; 0: not known
    std::string name;                         ///< name of the node; empty: not known
    std::uint16_t gossip_port = 0;            ///< port of the node; 0: not known
    std::vector<std::string> registries;      ///< used by the node or its peers, the best first
    std::vector<node::remembered_peer> peers; ///< checked; those with the latest contact first
    std::uint32_t left_out = 0;               ///< number of stored peers that are invalid
    std::uint32_t quarantined = 0;            ///< number of damaged files that were renamed
    std::optional<error> damage;              ///< what is wrong with the newest of them
    std::size_t ignored_peers = 0;            ///< saved by another identity, or with other discovery settings
    bool has_new_identity = false;
};

/// Returns what the node `self` of `network` may use of a stored state. Checks each record again. Peers and
/// registries are used only by the identity that saved them, and only if its discovery settings, `scope`, lead to the
/// same cluster. Revocations hold for the whole network, and are always used.
/// @par Errors
/// `not_ours` if the state belongs to another network, so that it is not overwritten by mistake
/// @code{.unparsed}
/// auto memory = store::recall(*loaded, id, network, &crypto::verify_record<crypto::ed25519_identity>);
/// @endcode
[[nodiscard]] PEERKIT_DECL result<node_memory> recall(loaded_state found, node_id const& self,
                                                      network_id const& network, record_check verify,
                                                      detail::discovery_scope const& scope = detail::discovery_scope{});

/// Adds what was found too late, because the store could not be read when the node started: peers and registries that
/// `state` lacks, if there is room, all revocations, and the higher incarnation.
PEERKIT_DECL void add_earlier(stored_state& state, node_memory const& found);

/// Returns the registries to store: the present one, then those that members announce, the most frequent first, then
/// the stored ones.
template <typename Logic>
[[nodiscard]] std::vector<std::string> known_registries(Logic const& logic, std::vector<std::string> const& before) {
    std::vector<std::string> all;
    auto const add = [&](std::string_view text) {
        bool const fits = all.size() < max_registries && !text.empty() && text.size() <= max_registry_text;
        if (fits && std::find(all.begin(), all.end(), text) == all.end()) all.emplace_back(text);
    };
    add(logic.engine().self().label_value(node::registry_label).value_or(""));
    for (std::string const& text : node::announced_registries(logic)) add(text);
    for (std::string const& text : before) add(text);
    return all;
}

/// Returns the present state of a node for its store. `clock_ms` is the unix time of `now`. Copies all remembered
/// records.
/// @tparam Logic a `node::node_logic`
template <typename Logic>
[[nodiscard]] stored_state write_down(Logic& logic, std::vector<std::string> const& before, time_point now,
                                      std::int64_t clock_ms,
                                      detail::discovery_scope const& scope = detail::discovery_scope{}) {
    stored_state state;
    state.owner = logic.id();
    state.network = logic.engine().network();
    state.incarnation = std::min(logic.incarnation() + incarnations_ahead, limits::incarnation - 1);
    description const& self = logic.engine().self();
    state.settings["name"] = self.name;
    state.settings["gossip_port"] = std::to_string(self.gossip_port);
    std::string advertised;
    for (typed_address const& a : self.addresses) {
        ip_endpoint const where{a.address, a.port != 0 ? a.port : self.gossip_port};
        advertised += (advertised.empty() ? "" : ",") + where.to_string();
    }
    state.settings["advertised"] = std::move(advertised);
    state.settings[detail::discovery_scope::setting] = scope.to_string();
    state.registries = known_registries(logic, before);
    auto const& peers = logic.recollect(now, clock_ms);
    state.peers.assign(peers.data(), peers.data() + std::min(peers.size(), max_peers));
    return state;
}

} // namespace store
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/store/detail/node_memory.ipp>
#endif

#endif
