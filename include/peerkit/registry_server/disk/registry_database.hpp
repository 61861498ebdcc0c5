// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The database of a registry: its nodes, removed nodes, and changes that the root registry has not received yet.
#ifndef PEERKIT_REGISTRY_SERVER_DISK_REGISTRY_DATABASE_HPP
#define PEERKIT_REGISTRY_SERVER_DISK_REGISTRY_DATABASE_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/network_id.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/registry/change.hpp>
#include <peerkit/registry/node_row.hpp>
#include <peerkit/registry_server/disk/registry_snapshot.hpp>
#include <peerkit/store/detail/sqlite_connection.hpp>
#include <peerkit/store/detail/state_directory.hpp>
#include <peerkit/store/error.hpp>
#include <peerkit/wire/record.hpp>

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

PEERKIT_BEGIN_NAMESPACE
namespace store {

/// The SQLite database of a registry. Only one process can use it; it locks the file `<database>.lock`. Other programs
/// may read the database while the registry runs, and have the view `node_list` for that. docs/reference/storage.md
/// describes it.
///
/// The functions block on the disk. Only one thread at a time may use an object, except for `write_snapshot`.
///
/// @par Example
/// @code
/// auto db = store::registry_database::open("/var/lib/registry/registry.sqlite", network);
/// if (!db) return fail(db.error());
/// auto const known = db->load();
/// if (!known) return fail(known.error());
/// if (auto const done = db->apply(changes); !done) return fail(done.error()); // all changes or none
/// @endcode
class registry_database {
public:
    /// Opens a database. Creates it and its directory if they do not exist, with access for this user only. Updates the
    /// tables of older versions.
    /// @par Errors
    /// `damaged` (restore a snapshot), `newer_format`, `not_ours` (with the field "network" if it belongs to a registry
    /// of another network), `in_use`, `not_private`, `wrong_owner`, `not_directory`, `not_regular`, `busy`, `unusable`,
    /// `read_only`, `full`, `database_failed`
    [[nodiscard]] PEERKIT_DECL static result<registry_database> open(std::string const& path,
                                                                     network_id const& network);

    /// Returns everything that is stored. Rows that are not valid are left out and counted. The signatures of the
    /// records are not verified here; `registry_logic::start` does that.
    /// @par Errors
    /// `damaged`, `busy`, `unusable`, `database_failed`
    [[nodiscard]] PEERKIT_DECL result<registry::saved_state> load();

    /// Stores changes in one transaction, in their order. After an error none of them is stored.
    /// @par Errors
    /// `bad_record`, `full`, `read_only`, `unusable`, `busy`, `damaged`, `database_failed`
    [[nodiscard]] PEERKIT_DECL result<void> apply(std::span<registry::durable_change const> changes);

    /// Writes a copy of the database to `<directory>/registry-<number>.sqlite` and returns its path. Deletes all copies
    /// except the newest `keep` (at least 1).
    ///
    /// Another thread may store changes at the same time; neither waits for the other. `restore_registry` brings a copy
    /// back.
    /// @par Errors
    /// `in_use`, `not_private`, `wrong_owner`, `not_directory`, `not_regular`, `unusable`, `read_only`, `full`,
    /// `database_failed`
    [[nodiscard]] PEERKIT_DECL result<std::string> write_snapshot(std::string const& directory, std::size_t keep) const;

private:
    PEERKIT_DECL registry_database(state_directory place, std::string name, sqlite_connection db,
                                   network_id const& network, bool named) noexcept;

    state_directory place_;
    std::string name_; ///< of the file in it
    sqlite_connection db_;
    network_id network_;
    bool named_; ///< the database says which network it is of
};

} // namespace store
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/registry_server/disk/registry_database.ipp>
#endif

#endif
