// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The format of the file `gossip_state.json`.
#ifndef PEERKIT_STORE_DETAIL_SNAPSHOT_HPP
#define PEERKIT_STORE_DETAIL_SNAPSHOT_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/detail/base64.hpp>
#include <peerkit/core/detail/json_writer.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/node/provenance_set.hpp>
#include <peerkit/store/detail/checksum.hpp>
#include <peerkit/store/error.hpp>
#include <peerkit/store/stored_state.hpp>
#include <peerkit/wire/record.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace store {

/// The version of the format that is written. Older ones can be read, newer ones cannot.
inline constexpr std::uint64_t snapshot_version = 1;
/// The maximum size of the text in bytes.
inline constexpr std::size_t max_snapshot = std::size_t{32} << 20U;
/// The maximum total size of fields that later versions have added, in bytes.
inline constexpr std::size_t max_added = std::size_t{1} << 20U;

namespace detail {

inline constexpr std::string_view snapshot_format = "peerkit gossip state";
inline constexpr std::string_view snapshot_opening = "{\"checksum\":\"";
inline constexpr std::size_t checksum_digits = 16;
/// Bytes before those that the checksum covers.
inline constexpr std::size_t snapshot_envelope = snapshot_opening.size() + checksum_digits;

} // namespace detail

/// Returns a state as one JSON object with a checksum. docs/reference/storage.md describes the format.
/// @param state the state
/// @param generation the number of this save
/// @param added the fields of later versions: `loaded_state::added` of the state that was read before
/// @par Errors
/// Those of `check_bounds`.
///
/// @par Example
/// @code
/// auto const text = store::encode_snapshot(state, 1);
/// if (!text) return fail(text.error());
/// auto const read = store::decode_snapshot(*text);
/// if (!read) return fail(read.error());
/// use(read->state);
/// @endcode
[[nodiscard]] PEERKIT_DECL result<std::string> encode_snapshot(stored_state const& state, std::uint64_t generation,
                                                               std::string_view added = {});

/// Reads the text of a state. Peers with an invalid entry are left out and counted. The signatures of their records are
/// not verified; use `keep_verified` for that.
/// @par Errors
/// `too_large`, `not_ours` (it is another kind of file), `bad_checksum`, `not_json`, `newer_format`, `bad_field`
[[nodiscard]] PEERKIT_DECL result<loaded_state> decode_snapshot(std::string_view text);

} // namespace store
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/store/detail/snapshot.ipp>
#endif

#endif
