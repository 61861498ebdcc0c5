// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Copies the database of a registry, and restores it from a copy.
#ifndef PEERKIT_REGISTRY_SERVER_DISK_REGISTRY_SNAPSHOT_HPP
#define PEERKIT_REGISTRY_SERVER_DISK_REGISTRY_SNAPSHOT_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/detail/utf8.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/network_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/store/detail/sqlite_connection.hpp>
#include <peerkit/store/detail/state_directory.hpp>
#include <peerkit/store/error.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace store {

namespace detail {

// In version 1 the figures of heartbeats were columns of the nodes, so that each heartbeat wrote a record again.
inline constexpr std::array<std::string_view, 5> registry_schema_steps{
    "CREATE TABLE meta (one INTEGER PRIMARY KEY CHECK (one = 1), epoch INTEGER NOT NULL, version INTEGER NOT NULL,"
    " floor INTEGER NOT NULL);"
    "CREATE TABLE nodes (id BLOB PRIMARY KEY, name TEXT NOT NULL, address TEXT NOT NULL, domain TEXT NOT NULL,"
    " registry TEXT NOT NULL, found_by TEXT NOT NULL, status INTEGER NOT NULL, version INTEGER NOT NULL,"
    " first_seen_ms INTEGER NOT NULL, last_heartbeat_ms INTEGER NOT NULL, uptime_ms INTEGER NOT NULL,"
    " standing INTEGER NOT NULL, lease BLOB NOT NULL, record BLOB NOT NULL);"
    "CREATE TABLE tombstones (id BLOB PRIMARY KEY, domain TEXT NOT NULL, name TEXT NOT NULL,"
    " incarnation INTEGER NOT NULL, version INTEGER NOT NULL, removed_ms INTEGER NOT NULL) WITHOUT ROWID;"
    "CREATE INDEX tombstone_versions ON tombstones (version);"
    "CREATE TABLE queue (number INTEGER PRIMARY KEY, bytes BLOB NOT NULL);",
    "CREATE TABLE figures (id BLOB PRIMARY KEY, last_heartbeat_ms INTEGER NOT NULL, uptime_ms INTEGER NOT NULL,"
    " standing INTEGER NOT NULL) WITHOUT ROWID;"
    "INSERT INTO figures SELECT id, last_heartbeat_ms, uptime_ms, standing FROM nodes;"
    "ALTER TABLE nodes DROP COLUMN last_heartbeat_ms;"
    "ALTER TABLE nodes DROP COLUMN uptime_ms;"
    "ALTER TABLE nodes DROP COLUMN standing;"
    "CREATE VIEW node_list AS SELECT hex(n.id) AS id, name, iif(status = 0, 'online', 'offline') AS status, address,"
    " domain, registry, found_by, datetime(first_seen_ms / 1000, 'unixepoch') AS first_seen,"
    " datetime(last_heartbeat_ms / 1000, 'unixepoch') AS last_heartbeat, uptime_ms / 1000 AS uptime_s,"
    " (standing + 128) / 256 AS reputation, version FROM nodes n JOIN figures f ON f.id = n.id;",
    // Of those removed before it is not known: they count as taken out.
    "ALTER TABLE tombstones ADD COLUMN expired INTEGER NOT NULL DEFAULT 0;",
    // The network of an older one shows when its records are verified.
    "ALTER TABLE meta ADD COLUMN follows INTEGER NOT NULL DEFAULT 0;"
    "ALTER TABLE meta ADD COLUMN network BLOB;",
    "ALTER TABLE meta ADD COLUMN port INTEGER NOT NULL DEFAULT 0;"};
/// The first version that knows its network.
inline constexpr std::size_t registry_schema_with_network = 4;

/// Directory and name of a file.
[[nodiscard]] PEERKIT_DECL std::pair<std::string, std::string> split_path(std::string const& path);

/// Whether a database says that it is of this network; one that says nothing may be of any.
/// @par Errors `not_ours` (field "network"); those of SQLite
[[nodiscard]] PEERKIT_DECL result<bool> check_network(sqlite_connection& db, network_id const& network);

} // namespace detail

/// The tables of the database of a registry.
inline constexpr sqlite_schema registry_schema{0x706b7267, detail::registry_schema_steps};

/// Returns the copies in a directory, the oldest first. Returns nothing if the directory cannot be read.
///
/// @par Example
/// @code
/// auto const copies = store::registry_snapshots("/var/lib/registry/backups");
/// if (copies.empty()) return log("there is no copy");
/// // The registry must be stopped:
/// auto const done = store::restore_registry(copies.back(), "/var/lib/registry/registry.sqlite", network);
/// @endcode
[[nodiscard]] PEERKIT_DECL std::vector<std::string> registry_snapshots(std::string const& directory);

/// Writes a copy of an open database to `<directory>/registry-<number>.sqlite` and returns its path. Deletes all copies
/// except the newest `keep` (at least 1).
/// @par Errors
/// Those of `registry_database::write_snapshot`.
[[nodiscard]] PEERKIT_DECL result<std::string> write_registry_snapshot(sqlite_connection& db,
                                                                       std::string const& directory, std::size_t keep);

/// Replaces the database of a registry with a copy. The registry must be stopped.
///
/// The old database is renamed to `<database>.replaced`, or to `.replaced-2` and so on if that name is in use. Start
/// the registry with `registry::beginning::restored` next, so that others notice that its state is an older one.
/// @par Errors
/// For the copy `unusable`, `damaged`, `newer_format`, and `not_ours` (also if it belongs to another network); for the
/// database `in_use` (the registry runs) and the others of `registry_database::open`. After an error, the database is
/// as it was before, or already replaced if only the final sync failed. If the file system does not support hard
/// links, it may have its new name.
[[nodiscard]] PEERKIT_DECL result<void> restore_registry(std::string const& snapshot, std::string const& database,
                                                         network_id const& network);

} // namespace store
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/registry_server/disk/registry_snapshot.ipp>
#endif

#endif
