// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A store that keeps the state of a node in a SQLite database.
#ifndef PEERKIT_STORE_SQLITE_STORE_HPP
#define PEERKIT_STORE_SQLITE_STORE_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/node/provenance_set.hpp>
#include <peerkit/store/detail/sqlite_connection.hpp>
#include <peerkit/store/detail/state_directory.hpp>
#include <peerkit/store/error.hpp>
#include <peerkit/store/store.hpp>
#include <peerkit/store/stored_state.hpp>
#include <peerkit/wire/record.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_set>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace store {

namespace detail {

// Version 1 knew neither where a peer answered last nor the registries that worked, and had nothing to be read by eye.
inline constexpr std::array<std::string_view, 2> node_schema_steps{
    "CREATE TABLE own (one INTEGER PRIMARY KEY CHECK (one = 1), owner BLOB NOT NULL, network BLOB NOT NULL,"
    " incarnation INTEGER NOT NULL, generation INTEGER NOT NULL);"
    "CREATE TABLE settings (name TEXT PRIMARY KEY, value TEXT NOT NULL) WITHOUT ROWID;"
    "CREATE TABLE peers (id BLOB PRIMARY KEY, record BLOB NOT NULL, sources INTEGER NOT NULL,"
    " last_heard_ms INTEGER NOT NULL);",
    "CREATE TABLE registries (place INTEGER PRIMARY KEY, registry TEXT NOT NULL);"
    "ALTER TABLE peers ADD COLUMN last_endpoint TEXT;"
    "ALTER TABLE peers ADD COLUMN name TEXT;"
    "ALTER TABLE peers ADD COLUMN found_by TEXT;"
    "CREATE VIEW peer_list AS SELECT hex(id) AS id, name, found_by, last_endpoint,"
    " datetime(last_heard_ms / 1000, 'unixepoch') AS last_heard FROM peers;"};

} // namespace detail

/// The tables of the database.
inline constexpr sqlite_schema node_schema{0x70656572, detail::node_schema_steps};

/// Keeps the state in `peerkit.sqlite` in a directory. Creates the directory if it does not exist, with access for this
/// user only. Models `Store`.
///
/// Each `save` is one transaction that writes only what has changed. A damaged database is renamed to `*.quarantined-1`
/// and reported in `loaded_state`; the last four are kept. Other programs may read the database while the node runs.
/// docs/reference/storage.md describes the tables.
///
/// The functions block on the disk, and wait up to two seconds for other programs. Only one thread at a time may use an
/// object.
///
/// @par Example
/// @code
/// config.store = store::sqlite_store{"/var/lib/example"};
/// @endcode
class sqlite_store {
public:
    /// The name of the database file.
    static constexpr char const* file_name = "peerkit.sqlite";

    /// Sets the directory. Does not access it yet.
    PEERKIT_DECL explicit sqlite_store(std::string directory) noexcept;

    /// Returns "sqlite".
    [[nodiscard]] std::string_view name() const noexcept { return "sqlite"; }
    /// Returns the directory.
    [[nodiscard]] std::string const& directory() const noexcept { return path_; }

    /// Creates the directory and the database if needed, and locks them for this object. Updates the tables of older
    /// versions.
    /// @par Errors
    /// `in_use`, `not_private`, `wrong_owner`, `not_directory`, `not_regular`, `unusable`, `read_only`, `full`, `busy`,
    /// `database_failed`; `newer_format` and `not_ours`, which change nothing.
    [[nodiscard]] PEERKIT_DECL result<void> claim();

    /// Returns the state that was saved last. The errors are those of `claim`.
    [[nodiscard]] PEERKIT_DECL result<loaded_state> load();

    /// Replaces the stored state. It is on disk when the function returns. An error changes nothing.
    /// @par Errors
    /// Those of `check_bounds` and `check_successor`; `unusable`, `read_only`, `full`, `busy`, `damaged`,
    /// `database_failed`. If nothing was loaded before, also those of `load`.
    [[nodiscard]] PEERKIT_DECL result<void> save(stored_state const& state);

private:
    [[nodiscard]] PEERKIT_DECL result<void> open();
    [[nodiscard]] PEERKIT_DECL result<void> set_aside(error why);

    [[nodiscard]] PEERKIT_DECL result<loaded_state> read();

    std::string path_;
    std::optional<state_directory> place_;
    std::optional<sqlite_connection> db_;
    std::optional<stored_state> held_; // whose memory the database is, and its incarnation
    std::uint64_t generation_ = 0;
    std::uint32_t quarantined_ = 0;
    std::optional<error> damage_;
};

static_assert(check_store<sqlite_store>());

} // namespace store
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/store/detail/sqlite_store.ipp>
#endif

#endif
