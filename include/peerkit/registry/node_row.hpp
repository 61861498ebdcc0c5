// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What a registry stores about a node.
#ifndef PEERKIT_REGISTRY_NODE_ROW_HPP
#define PEERKIT_REGISTRY_NODE_ROW_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/detail/ascii.hpp>
#include <peerkit/core/detail/word_hash.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/wire/record.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

/// Longest domain in bytes.
inline constexpr std::size_t max_domain = 253;
/// Longest address of a registry in bytes: a host name and a port.
inline constexpr std::size_t max_registry_text = 261;
/// Longest `node_row::found_by` in bytes.
inline constexpr std::size_t max_found_by = 63;

namespace detail {
/// Returns a domain as it is compared: in lower case, without a final dot.
[[nodiscard]] inline std::string folded_domain(std::string_view text) {
    if (text.ends_with('.')) text.remove_suffix(1);
    return peerkit::detail::to_lower(std::string{text});
}
} // namespace detail

/// Whether the node sends heartbeats.
enum class node_status : std::uint8_t { online = 0, offline = 1 };

/// Returns "online" or "offline".
[[nodiscard]] constexpr std::string_view to_string(node_status status) noexcept {
    return status == node_status::online ? "online" : "offline";
}
/// Returns the status that a text names, or none.
[[nodiscard]] constexpr std::optional<node_status> parse_status(std::string_view text) noexcept {
    if (text == "online") return node_status::online;
    if (text == "offline") return node_status::offline;
    return std::nullopt;
}

/// The secret that a node gets when it registers. It needs it to renew or remove its registration. A lease of zeros is
/// no lease.
///
/// @par Example
/// @code
/// log(row.lease.admits(lease)); // true if the node may renew its registration
/// @endcode
struct lease_id {
    std::array<std::byte, 16> bytes{};

    /// Returns false for a lease of zeros.
    [[nodiscard]] constexpr explicit operator bool() const noexcept { return *this != lease_id{}; }
    [[nodiscard]] friend constexpr bool operator==(lease_id const&, lease_id const&) noexcept = default;
    /// Returns true if `given` is this lease. Takes the same time for all values. A lease of zeros admits none.
    [[nodiscard]] constexpr bool admits(lease_id const& given) const noexcept {
        return constant_time_equal(bytes, given.bytes) && static_cast<bool>(*this);
    }
};

/// The time of an input. Decisions use `now`; `unix_ms` is only stored and shown.
struct moment {
    time_point now{};
    std::int64_t unix_ms = 0; ///< milliseconds since 1970, UTC
};

/// What a registry stores about a node. The node has signed `record`; the registry has observed the rest.
struct node_row {
    /// Value of `standing` for a node that has never missed a heartbeat.
    static constexpr std::uint16_t best_standing = 25'600;

    node_id id{};
    std::vector<std::byte> record{}; ///< verified announcement of the node
    std::string domain{};            ///< lower case, without the final dot; may be empty
    std::string registry{};          ///< "host:port" of the registry that the node uses; may be empty
    std::string found_by{};          ///< how the node finds peers, such as "mdns+dns"
    lease_id lease{};                ///< known only to registries that share the token
    std::uint64_t version = 0;       ///< version of the registry's state with the last change of this row
    std::int64_t first_seen_ms = 0;
    std::int64_t last_heartbeat_ms = 0;
    std::int64_t uptime_ms = 0; ///< total time online
    /// The share of heartbeats that came in time, in 1/25600. Recent ones count more.
    std::uint16_t standing = best_standing;
    node_status status = node_status::online;

    /// Returns a view of the announcement. Valid until `record` changes.
    [[nodiscard]] wire::record_view view() const noexcept { return wire::record_view::trusted(record); }
    /// Returns this value of the announcement.
    /// @{
    [[nodiscard]] std::string_view name() const noexcept { return view().name(); }
    [[nodiscard]] std::uint64_t incarnation() const noexcept { return view().incarnation(); }
    /// @}
    /// Returns the percentage of heartbeats that came in time.
    [[nodiscard]] constexpr unsigned reputation() const noexcept { return (standing + 128U) / 256U; }

    /// Equal in everything, the figures included.
    [[nodiscard]] friend bool operator==(node_row const&, node_row const&) noexcept = default;

    /// Returns a hash of the replicated values, without lease and heartbeat figures. Not for security.
    [[nodiscard]] std::uint64_t content_hash() const noexcept {
        std::array<std::byte, 24> numbers;
        store_big(numbers.data(), version);
        store_big(numbers.data() + 8, static_cast<std::uint64_t>(first_seen_ms));
        store_big(numbers.data() + 16, static_cast<std::uint64_t>(status));
        word_hash hash{0x7265676973747279ULL};
        hash.part(numbers);
        hash.part(id.bytes);
        hash.part(as_bytes(domain));
        hash.part(as_bytes(registry));
        hash.part(as_bytes(found_by));
        hash.part(record);
        return hash.value();
    }
};

/// What a registry stores about a removed node, so that replicas learn of the removal and its name stays reserved for a
/// time.
struct tombstone {
    node_id id{};
    std::string domain{};
    std::string name{}; ///< empty: the name is free
    std::uint64_t incarnation = 0;
    std::uint64_t version = 0; ///< version of the registry's state without the node
    std::int64_t removed_ms = 0;
    bool expired = false; ///< the node sent no heartbeats or was evicted; false: it has left
    [[nodiscard]] friend bool operator==(tombstone const&, tombstone const&) noexcept = default;

    /// Returns the tombstone of a node that is removed now. The caller sets its version.
    [[nodiscard]] static tombstone of(node_row const& row, std::int64_t unix_ms) {
        return {row.id, row.domain, std::string{row.name()}, row.incarnation(), 0, unix_ms, false};
    }
};

} // namespace registry
PEERKIT_END_NAMESPACE

#endif
