// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The bodies of requests to a registry and of its answers.
#ifndef PEERKIT_REGISTRY_DETAIL_PAYLOAD_HPP
#define PEERKIT_REGISTRY_DETAIL_PAYLOAD_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/detail/json_writer.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/registry/change.hpp>
#include <peerkit/registry/error.hpp>
#include <peerkit/registry/node_row.hpp>
#include <peerkit/registry/request.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

/// Largest body of a request, in bytes.
inline constexpr std::size_t max_request_body = std::size_t{64} << 10U;
/// Largest body of an answer, in bytes.
inline constexpr std::size_t max_answer_body = std::size_t{32} << 20U;

namespace detail {
/// The bytes of a number for `to_hex`. Epochs and hashes are written in hexadecimal digits, because not every reader of
/// JSON holds numbers of 64 bits.
[[nodiscard]] constexpr std::array<std::byte, 8> bytes_of(std::uint64_t number) noexcept {
    std::array<std::byte, 8> bytes{};
    store_big(bytes.data(), number);
    return bytes;
}
} // namespace detail

// ---- Requests ----------------------------------------------------------------------------------------------------

/// Body of `POST /api/heartbeats`: the nodes that have sent heartbeats to a replica. It needs the token of the
/// registries.
struct heartbeats_request {
    std::string replica{}; ///< name of the replica
    std::vector<node_id> nodes{};
    [[nodiscard]] friend bool operator==(heartbeats_request const&, heartbeats_request const&) = default;
};

/// Returns the body of `POST /api/register`.
[[nodiscard]] PEERKIT_DECL std::string to_json(registration const& said);
/// Returns the body of `POST /api/heartbeat`.
///
/// @par Example
/// @code
/// std::string body = registry::to_json(registry::heartbeat{.id = id, .lease = lease});
/// @endcode
[[nodiscard]] PEERKIT_DECL std::string to_json(heartbeat const& said);
/// Returns the body of `POST /api/deregister`.
[[nodiscard]] PEERKIT_DECL std::string to_json(deregistration const& said);
/// Returns the body of `POST /api/heartbeats`.
[[nodiscard]] PEERKIT_DECL std::string to_json(heartbeats_request const& said);

// ---- Answers -----------------------------------------------------------------------------------------------------

/// The state of a registry, which is part of each answer.
struct state_mark {
    std::uint64_t epoch = 0;
    std::uint64_t version = 0;
    bool stale = false;             ///< this replica does not reach its root
    std::uint64_t behind_s = 0;     ///< seconds since it last reached the root
    bool self_preservation = false; ///< most nodes stopped sending heartbeats at once, so none is set offline
    [[nodiscard]] friend bool operator==(state_mark const&, state_mark const&) = default;
};

/// An error in the answer of a registry.
struct error_answer {
    std::string code{};              ///< see `code_of`
    std::string message{};           ///< for people
    std::string field{};             ///< part of the request that is wrong; may be empty
    std::uint32_t retry_after_s = 0; ///< seconds to wait, at most one day; 0: not given
    [[nodiscard]] friend bool operator==(error_answer const&, error_answer const&) = default;

    /// Returns the error as `registry_error`. A code that this version does not know becomes `unexpected_answer`.
    [[nodiscard]] PEERKIT_DECL peerkit::error to_error() const noexcept;
};

/// A node in an answer. Valid as long as the answer.
struct node_view {
    node_id id{};
    byte_view record{}; ///< the announcement as received, not verified; may be empty
    std::string_view name{};
    std::string_view address{};
    std::string_view domain{};
    std::string_view registry{};
    std::string_view found_by{};
    std::uint16_t port = 0;
    node_status status = node_status::online;
    std::uint8_t reputation = 100;
    std::uint16_t standing = node_row::best_standing;
    lease_id lease{};
    std::uint64_t version = 0;
    std::int64_t first_seen_ms = 0;
    std::int64_t last_heartbeat_ms = 0;
    std::int64_t uptime_ms = 0;

    /// Returns a copy.
    [[nodiscard]] PEERKIT_DECL node_row to_row() const;
};

/// The answer of a registry. Each route fills only a part of it. The views are valid until the reader is used again.
struct answer {
    std::string status{}; ///< such as "registered" or "ok"; empty for lists and errors
    state_mark mark{};
    std::optional<error_answer> error{};
    std::optional<challenge_bytes> challenge{}; ///< to sign; only with the error code "challenge"

    // POST /api/register
    node_id id{};
    lease_id lease{};
    std::uint32_t heartbeat_interval_s = 30; ///< 1 to 3600

    // GET /api/nodes, and POST /api/register
    std::vector<node_view> nodes{};
    std::string next{}; ///< cursor of the next page; empty: this is the last one

    // GET /api/changes and GET /api/snapshot, as in `change_page`
    std::uint64_t since = 0;
    std::uint64_t to = 0;
    std::uint64_t base = 0;
    bool more = false;
    std::optional<std::uint64_t> hash{};
    std::vector<tombstone> removed{};

    std::size_t malformed = 0; ///< number of invalid nodes, which are left out
    std::optional<peerkit::error> first_malformed{};

    /// Removes everything but keeps the memory.
    PEERKIT_DECL void clear();
    /// Returns the changes in this answer.
    ///
    /// @par Errors
    /// `first_malformed` if an entry was invalid, because the copy would be incomplete.
    [[nodiscard]] PEERKIT_DECL result<change_page> to_page() const;
};

} // namespace registry
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/registry/detail/payload.ipp>
#endif

#endif
