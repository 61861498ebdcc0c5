// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The database of a registry: its nodes, removed nodes, and changes that the root registry has not received yet.
#ifndef PEERKIT_STORE_REGISTRY_DATABASE_HPP
#define PEERKIT_STORE_REGISTRY_DATABASE_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/network_id.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/registry/change.hpp>
#include <peerkit/registry/node_row.hpp>
#include <peerkit/store/detail/state_directory.hpp>
#include <peerkit/store/error.hpp>
#include <peerkit/store/registry_snapshot.hpp>
#include <peerkit/store/sqlite_connection.hpp>
#include <peerkit/wire/record.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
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

    /// Statements that run for every change are prepared once.
    enum statement : std::size_t {
        put_node,
        put_figures,
        drop_node,
        drop_figures,
        put_tombstone,
        drop_tombstone,
        touch,
        put_meta,
        put_network,
        put_port,
        forget,
        put_write,
        drop_write,
        statements
    };
    [[nodiscard]] static constexpr std::string_view text_of(statement which) noexcept {
        switch (which) {
        case put_node:
            return "INSERT INTO nodes (id, name, address, domain, registry, found_by, status, version, first_seen_ms,"
                   " lease, record) VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11) ON CONFLICT (id) DO UPDATE"
                   " SET name = ?2, address = ?3, domain = ?4, registry = ?5, found_by = ?6, status = ?7, version = ?8,"
                   " first_seen_ms = ?9, lease = ?10, record = ?11";
        case put_figures:
            return "INSERT INTO figures (id, last_heartbeat_ms, uptime_ms, standing) VALUES (?1, ?2, ?3, ?4)"
                   " ON CONFLICT (id) DO UPDATE SET last_heartbeat_ms = ?2, uptime_ms = ?3, standing = ?4";
        case drop_node: return "DELETE FROM nodes WHERE id = ?1";
        case drop_figures: return "DELETE FROM figures WHERE id = ?1";
        case put_tombstone:
            return "INSERT OR REPLACE INTO tombstones (id, domain, name, incarnation, version, removed_ms, expired)"
                   " VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7)";
        case drop_tombstone: return "DELETE FROM tombstones WHERE id = ?1";
        case touch: return "UPDATE figures SET last_heartbeat_ms = ?2, uptime_ms = ?3, standing = ?4 WHERE id = ?1";
        case put_meta:
            return "INSERT INTO meta (one, epoch, version, floor, follows) VALUES (1, ?1, ?2, ?3, ?4)"
                   " ON CONFLICT (one) DO UPDATE SET epoch = ?1, version = ?2, floor = ?3, follows = ?4";
        case put_network:
            return "INSERT INTO meta (one, epoch, version, floor, network) VALUES (1, 0, 0, 0, ?1)"
                   " ON CONFLICT (one) DO UPDATE SET network = ?1";
        case put_port: return "UPDATE meta SET port = ?1";
        case forget: return "DELETE FROM tombstones WHERE version <= ?1";
        case put_write: return "INSERT OR REPLACE INTO queue (number, bytes) VALUES (?1, ?2)";
        case drop_write: return "DELETE FROM queue WHERE number = ?1";
        case statements: break;
        }
        return {};
    }
    /// Runs a statement with these values.
    template <typename... Values>
    [[nodiscard]] result<void> run(statement which, Values const&... values) {
        if (!prepared_[which]) {
            auto made = db_.prepare(text_of(which));
            if (!made) return fail(made.error());
            prepared_[which] = std::move(*made);
        }
        int index = 0;
        (prepared_[which]->bind(++index, values), ...);
        return prepared_[which]->run();
    }
    [[nodiscard]] PEERKIT_DECL static std::int64_t number(std::uint64_t value) noexcept;

    [[nodiscard]] PEERKIT_DECL result<void> put(registry::row_put const& change);
    [[nodiscard]] PEERKIT_DECL result<void> put(registry::row_removed const& change);
    [[nodiscard]] PEERKIT_DECL result<void> put(registry::row_touched const& change);
    [[nodiscard]] PEERKIT_DECL result<void> put(registry::table_reset const& change);
    [[nodiscard]] PEERKIT_DECL result<void> put(registry::table_at const& change);
    [[nodiscard]] PEERKIT_DECL result<void> put(registry::port_moved const& change);
    [[nodiscard]] PEERKIT_DECL result<void> put(registry::write_queued const& change);
    [[nodiscard]] PEERKIT_DECL result<void> put(registry::write_done const& change);

    /// Calls `take(row)` for each row. Returns how many rows it did not take, because they are damaged.
    template <typename Take>
    [[nodiscard]] result<std::uint64_t> read(std::string_view sql, Take take) {
        std::uint64_t damaged = 0;
        auto const done = db_.each(sql, [&](sqlite_statement const& row) -> result<void> {
            if (!take(row)) ++damaged;
            return {};
        });
        return done.map([&] { return damaged; });
    }
    [[nodiscard]] PEERKIT_DECL static std::uint64_t whole(sqlite_statement const& row, int column) noexcept;
    [[nodiscard]] PEERKIT_DECL result<std::uint64_t> read_meta(registry::saved_state& to);
    [[nodiscard]] PEERKIT_DECL result<std::uint64_t> read_nodes(registry::saved_state& to);
    [[nodiscard]] PEERKIT_DECL result<std::uint64_t> read_tombstones(registry::saved_state& to);
    [[nodiscard]] PEERKIT_DECL result<std::uint64_t> read_queue(registry::saved_state& to);

    state_directory place_;
    std::string name_; ///< of the file in it
    sqlite_connection db_;
    network_id network_;
    bool named_;                                                       ///< the database says which network it is of
    std::array<std::optional<sqlite_statement>, statements> prepared_; // after db_: must not outlive it
};

} // namespace store
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/store/impl/registry_database.ipp>
#endif

#endif
