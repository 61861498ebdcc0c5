// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Changes of a registry's state, for replicas and for storage.
#ifndef PEERKIT_REGISTRY_CHANGE_HPP
#define PEERKIT_REGISTRY_CHANGE_HPP

#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/registry/node_row.hpp>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <variant>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

/// Where a replica is in the changes of its root. Begin with zeros to fetch everything, then continue with the values
/// of the last page.
struct change_cursor {
    std::uint64_t epoch = 0; ///< changes when the root starts with another state
    std::uint64_t since = 0; ///< version up to which all changes are known
    std::uint64_t base = 0;  ///< removals up to this version are not needed
    [[nodiscard]] friend constexpr bool operator==(change_cursor const&, change_cursor const&) noexcept = default;
};

/// The changes between two versions. Each node occurs once, with its latest values.
struct change_page {
    std::uint64_t epoch = 0;
    std::uint64_t since = 0;
    std::uint64_t to = 0;                ///< version up to which all changes are known after this page
    std::uint64_t base = 0;              ///< for the next `change_cursor`
    bool more = false;                   ///< there is another page
    std::optional<std::uint64_t> hash{}; ///< of the whole state; only on the last page
    std::vector<node_row> rows{};
    std::vector<tombstone> removed{};
    std::vector<node_row> refused{}; ///< rows with a wrong signature
};

/// A `change_page` that refers to the rows of a registry. Valid until the registry changes.
struct change_view {
    std::uint64_t epoch = 0;
    std::uint64_t since = 0;
    std::uint64_t to = 0;
    std::uint64_t base = 0;
    bool more = false;
    std::optional<std::uint64_t> hash{};
    std::vector<node_row const*> rows{};
    std::vector<tombstone const*> removed{};
};

/// Store a new or changed node.
struct row_put {
    node_row row{};
};
/// Replace a node by its tombstone.
struct row_removed {
    tombstone gone{};
};
/// Store the heartbeat figures of a node. This may be done later: if it is lost, only figures are old.
struct row_touched {
    node_id id{};
    std::int64_t last_heartbeat_ms = 0;
    std::int64_t uptime_ms = 0;
    std::uint16_t standing = 0;
};
/// Remove all nodes and tombstones. Queued writes stay.
struct table_reset {
    std::uint64_t epoch = 0;
};
/// Store the version of the state. Remove tombstones up to the version `floor`.
struct table_at {
    std::uint64_t epoch = 0;
    std::uint64_t version = 0;
    std::uint64_t floor = 0;
    bool follows = false; ///< this registry is a replica
};
/// Store a write for the root. It replaces one with the same number.
struct write_queued {
    std::uint64_t number = 0;
    std::vector<std::byte> bytes{}; ///< the write in a private format
};
/// Remove a queued write.
struct write_done {
    std::uint64_t number = 0;
};

/// Store the port that the registry listens on because the configured one was in use. 0: it uses the configured one.
struct port_moved {
    std::uint16_t port = 0;
};

/// A change to store. Store the changes of one call in one transaction and in their order, before its answer is sent.
///
/// @par Example
/// @code
/// for (registry::durable_change const& change : outbox.changes) {
///     if (auto const* put = std::get_if<registry::row_put>(&change)) save(put->row.id, put->row.record);
/// }
/// @endcode
using durable_change =
    std::variant<row_put, row_removed, row_touched, table_reset, table_at, write_queued, write_done, port_moved>;

/// The stored state of a registry: the result of all changes.
struct saved_state {
    std::uint64_t epoch = 0;   ///< 0: nothing was stored
    std::uint64_t version = 0; ///< from the last `table_at`
    std::uint64_t floor = 0;
    bool follows = false; ///< stored by a replica
    std::vector<node_row> rows{};
    std::vector<tombstone> removed{};
    std::vector<write_queued> queue{}; ///< in ascending order of their numbers
    std::uint16_t port = 0;            ///< see `port_moved`
    std::uint64_t unreadable = 0;      ///< number of rows that could not be read
};

} // namespace registry
PEERKIT_END_NAMESPACE

#endif
