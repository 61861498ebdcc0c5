// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What a node keeps across restarts: its own data, and the peers and registries that it knows.
#ifndef PEERKIT_STORE_STORED_STATE_HPP
#define PEERKIT_STORE_STORED_STATE_HPP

#include <peerkit/core/detail/utf8.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/network_id.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/node/remembered_peer.hpp>
#include <peerkit/store/error.hpp>
#include <peerkit/wire/record.hpp>

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace store {

/// The maximum number of peers in a state.
inline constexpr std::size_t max_peers = 16384;
/// The maximum number of settings in a state.
inline constexpr std::size_t max_settings = 64;
/// The maximum length of the name of a setting.
inline constexpr std::size_t max_setting_key = 63;
/// The maximum length of the value of a setting.
inline constexpr std::size_t max_setting_value = 1024;
/// The maximum number of registries in a state.
inline constexpr std::size_t max_registries = 16;
/// The maximum length of the address of a registry.
inline constexpr std::size_t max_registry_text = 320;

/// The largest plausible incarnation. Incarnations are microseconds since 1970; this one is reached in the year 2255. A
/// larger one in a stored state is treated as damage.
inline constexpr std::uint64_t max_incarnation = std::uint64_t{1} << 53U;

/// A peer that the node knew.
using stored_peer = node::remembered_peer;

/// Everything that a node keeps across restarts.
struct stored_state {
    node_id owner{}; ///< the node; an empty id if nothing was saved
    network_id network{};
    std::uint64_t incarnation = 0;               ///< the highest one that the node has announced
    std::map<std::string, std::string> settings; ///< of the node, by name
    std::vector<std::string> registries;         ///< "host:port"; the one that worked last is the first
    std::vector<stored_peer> peers;              ///< in any order, each peer once
    [[nodiscard]] friend bool operator==(stored_state const&, stored_state const&) = default;
};

/// A state that was loaded, and what happened while loading it.
struct loaded_state {
    stored_state state{};
    std::uint64_t generation = 0;  ///< the number of the save; 0: nothing was saved
    std::uint32_t left_out = 0;    ///< number of stored peers that are missing in `state`
    std::string added{};           ///< fields that a later version has added, in the format of the store
    std::uint32_t quarantined = 0; ///< number of damaged files that were renamed
    std::optional<error> damage{}; ///< what is wrong with the newest damaged file
};

/// Checks that a state does not exceed the limits above. Stores call this before they save.
/// @par Errors
/// `too_many`, `too_long`, `bad_text`, `bad_record`; position is the index in the list that the field names.
[[nodiscard]] PEERKIT_DECL result<void> check_bounds(stored_state const& state) noexcept;

/// Returns a state with only owner, network and incarnation of this one.
[[nodiscard]] PEERKIT_DECL stored_state head_of(stored_state const& state);

/// Checks that `next` does not have a lower incarnation than `held`, if both are of the same node. Stores call this
/// before they save. An incarnation above `max_incarnation` in `held` is ignored.
/// @par Errors
/// `incarnation_back`
[[nodiscard]] PEERKIT_DECL result<void> check_successor(stored_state const& held, stored_state const& next) noexcept;

/// A function that returns whether a node has signed its record for a network, such as
/// `&crypto::verify_record<crypto::ed25519_identity>`.
using record_check = bool (*)(wire::record_view, network_id const&) noexcept;

/// Removes peers whose record is malformed, is not signed for the network of the state, or is the owner's own. If a
/// peer is there several times, only its newest record stays.
/// @returns the number of removed peers
///
/// @par Example
/// @code
/// auto found = place.load();
/// if (!found) return fail(found.error());
/// found->left_out += store::keep_verified(found->state, &crypto::verify_record<crypto::ed25519_identity>);
/// @endcode
[[nodiscard]] PEERKIT_DECL std::uint32_t keep_verified(stored_state& state, record_check verify);

} // namespace store
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/store/detail/stored_state.ipp>
#endif

#endif
