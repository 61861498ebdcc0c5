// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of registry_server/disk/registry_database.hpp.
#ifndef PEERKIT_REGISTRY_SERVER_DISK_REGISTRY_DATABASE_IPP
#define PEERKIT_REGISTRY_SERVER_DISK_REGISTRY_DATABASE_IPP

#include <peerkit/registry_server/disk/registry_database.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace store {
namespace detail {

/// Writes the changes of a registry to its database, one kind in each `operator()`.
struct change_writer {
    sqlite_connection& db;

    [[nodiscard]] result<void> put_meta(std::uint64_t epoch, std::uint64_t version, std::uint64_t floor,
                                        bool follows) const {
        return db.run("INSERT INTO meta (one, epoch, version, floor, follows) VALUES (1, ?1, ?2, ?3, ?4)"
                      " ON CONFLICT (one) DO UPDATE SET epoch = ?1, version = ?2, floor = ?3, follows = ?4",
                      epoch, version, floor, follows);
    }

    result<void> operator()(network_id const& network) const {
        return db.run("INSERT INTO meta (one, epoch, version, floor, network) VALUES (1, 0, 0, 0, ?1)"
                      " ON CONFLICT (one) DO UPDATE SET network = ?1",
                      network.bytes);
    }
    result<void> operator()(registry::row_put const& change) const {
        registry::node_row const& row = change.row;
        if (!wire::record_view::parse(row.record)) return fail(store_error::bad_record, 0, "record");
        wire::record_view const record = row.view();
        std::string const address = record.address_count() == 0 ? std::string{} : record.gossip_endpoint(0).to_string();
        auto done =
            db.run("INSERT INTO nodes (id, name, address, domain, registry, found_by, status, version,"
                   " first_seen_ms, lease, record) VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11)"
                   " ON CONFLICT (id) DO UPDATE SET name = ?2, address = ?3, domain = ?4, registry = ?5,"
                   " found_by = ?6, status = ?7, version = ?8, first_seen_ms = ?9, lease = ?10, record = ?11",
                   row.id.bytes, record.name(), address, row.domain, row.registry, row.found_by,
                   static_cast<std::uint8_t>(row.status), row.version, row.first_seen_ms, row.lease.bytes, row.record);
        if (!done) return fail(done.error());
        done = db.run("INSERT INTO figures (id, last_heartbeat_ms, uptime_ms, standing) VALUES (?1, ?2, ?3, ?4)"
                      " ON CONFLICT (id) DO UPDATE SET last_heartbeat_ms = ?2, uptime_ms = ?3, standing = ?4",
                      row.id.bytes, row.last_heartbeat_ms, row.uptime_ms, row.standing);
        return done ? db.run("DELETE FROM tombstones WHERE id = ?1", row.id.bytes) : done;
    }
    result<void> operator()(registry::row_removed const& change) const {
        registry::tombstone const& gone = change.gone;
        auto done = db.run("DELETE FROM nodes WHERE id = ?1", gone.id.bytes);
        if (done) done = db.run("DELETE FROM figures WHERE id = ?1", gone.id.bytes);
        if (!done) return fail(done.error());
        return db.run("INSERT OR REPLACE INTO tombstones (id, domain, name, incarnation, version, removed_ms, expired)"
                      " VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7)",
                      gone.id.bytes, gone.domain, gone.name, gone.incarnation, gone.version, gone.removed_ms,
                      gone.expired);
    }
    result<void> operator()(registry::row_touched const& change) const {
        return db.run("UPDATE figures SET last_heartbeat_ms = ?2, uptime_ms = ?3, standing = ?4 WHERE id = ?1",
                      change.id.bytes, change.last_heartbeat_ms, change.uptime_ms, change.standing);
    }
    result<void> operator()(registry::table_reset const& change) const {
        auto const done = db.execute("DELETE FROM nodes; DELETE FROM figures; DELETE FROM tombstones", "reset");
        return done ? put_meta(change.epoch, 0, 0, false) : done;
    }
    result<void> operator()(registry::table_at const& change) const {
        auto const done = put_meta(change.epoch, change.version, change.floor, change.follows);
        return done ? db.run("DELETE FROM tombstones WHERE version <= ?1", change.floor) : done;
    }
    result<void> operator()(registry::port_moved const& to) const {
        return db.run("UPDATE meta SET port = ?1", to.port);
    }
    result<void> operator()(registry::write_queued const& change) const {
        return db.run("INSERT OR REPLACE INTO queue (number, bytes) VALUES (?1, ?2)", change.number, change.bytes);
    }
    result<void> operator()(registry::write_done const& change) const {
        return db.run("DELETE FROM queue WHERE number = ?1", change.number);
    }
};

[[nodiscard]] inline std::uint64_t whole(sqlite_statement const& row, int column) noexcept {
    return static_cast<std::uint64_t>(row.integer(column));
}

/// Returns false if the row is damaged.
[[nodiscard]] inline bool read_node_row(sqlite_statement const& from, registry::node_row& row) {
    row.id = node_id::from_bytes(from.blob(0));
    row.record.assign(from.blob(1).begin(), from.blob(1).end());
    row.domain = from.text(2);
    row.registry = from.text(3);
    row.found_by = from.text(4);
    row.status = from.integer(5) == 0 ? registry::node_status::online : registry::node_status::offline;
    row.version = whole(from, 6);
    row.first_seen_ms = from.integer(7);
    if (from.blob(8).size() != row.lease.bytes.size()) return false;
    copy_bytes(from.blob(8), row.lease.bytes);
    row.last_heartbeat_ms = from.integer(9);
    row.uptime_ms = from.integer(10);
    row.standing = static_cast<std::uint16_t>(from.integer(11));
    auto const record = wire::record_view::parse(row.record);
    return record && record->id() == row.id && row.domain.size() <= registry::max_domain &&
           row.registry.size() <= registry::max_registry_text && row.found_by.size() <= registry::max_found_by &&
           whole(from, 11) <= registry::node_row::best_standing;
}

} // namespace detail

PEERKIT_DECL result<registry_database> registry_database::open(std::string const& path, network_id const& network) {
    auto const [directory, name] = detail::split_path(path);
    auto place = state_directory::open(directory, name + ".lock");
    if (!place) return fail(place.error());
    if (auto const made = place->make(name.c_str()); !made) return fail(made.error());
    // 32 MiB of changes between two checkpoints: most pages are then written once for many changes. The log cannot
    // begin anew while a snapshot is written; what it has grown to is given back afterwards.
    auto db =
        detail::open_database(place->path(name), registry_schema,
                              "PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; PRAGMA wal_autocheckpoint = 8192;"
                              "PRAGMA journal_size_limit = 67108864; PRAGMA cache_size = -16384");
    if (!db) return fail(db.error());
    auto const named = detail::check_network(*db, network);
    if (!named) return fail(named.error());
    if (auto const synced = place->sync(); !synced) return fail(synced.error()); // SQLite ignores a failed one
    return registry_database{std::move(*place), name, std::move(*db), network, *named};
}

PEERKIT_DECL result<registry::saved_state> registry_database::load() {
    using detail::whole;
    registry::saved_state found;
    result<void> done;
    // `take(row)` returns false for a damaged row. Nothing is read after an error.
    auto const read = [&](std::string_view sql, auto take) {
        if (!done) return;
        done = db_.each(sql, [&](sqlite_statement const& row) -> result<void> {
            if (!take(row)) ++found.unreadable;
            return {};
        });
    };
    read("SELECT epoch, version, floor, follows, port FROM meta", [&](sqlite_statement const& row) {
        found.epoch = whole(row, 0), found.version = whole(row, 1), found.floor = whole(row, 2);
        found.follows = row.integer(3) != 0;
        found.port = static_cast<std::uint16_t>(row.integer(4));
        return true;
    });
    read("SELECT n.id, record, domain, registry, found_by, status, version, first_seen_ms, lease, last_heartbeat_ms,"
         " uptime_ms, standing FROM nodes n LEFT JOIN figures f ON f.id = n.id ORDER BY version",
         [&](sqlite_statement const& from) {
             bool const good = detail::read_node_row(from, found.rows.emplace_back());
             if (!good) found.rows.pop_back();
             return good;
         });
    read("SELECT id, domain, name, incarnation, version, removed_ms, expired FROM tombstones ORDER BY version",
         [&](sqlite_statement const& from) {
             if (from.blob(0).size() != node_id::size) return false;
             found.removed.push_back({node_id::from_bytes(from.blob(0)), std::string{from.text(1)},
                                      std::string{from.text(2)}, whole(from, 3), whole(from, 4), from.integer(5),
                                      from.integer(6) != 0});
             return true;
         });
    read("SELECT number, bytes FROM queue ORDER BY number", [&](sqlite_statement const& from) {
        found.queue.push_back({whole(from, 0), {from.blob(1).begin(), from.blob(1).end()}});
        return true;
    });
    if (!done) return fail(done.error());
    return found;
}

PEERKIT_DECL result<void> registry_database::apply(std::span<registry::durable_change const> changes) {
    if (changes.empty()) return {};
    auto transaction = sqlite_transaction::begin(db_);
    if (!transaction) return fail(transaction.error());
    detail::change_writer const write{db_};
    if (!named_) {
        if (auto const done = write(network_); !done) return done;
    }
    for (registry::durable_change const& change : changes) {
        auto const done = std::visit(write, change);
        if (!done) return done;
    }
    auto const done = transaction->commit();
    named_ = named_ || done.has_value();
    return done;
}

PEERKIT_DECL result<std::string> registry_database::write_snapshot(std::string const& directory,
                                                                   std::size_t keep) const {
    auto own = sqlite_connection::open(place_.path(name_), {.create = false, .read_only = true});
    if (!own) return fail(own.error());
    return write_registry_snapshot(*own, directory, keep);
}

PEERKIT_DECL registry_database::registry_database(state_directory place, std::string name, sqlite_connection db,
                                                  network_id const& network, bool named) noexcept
    : place_{std::move(place)}, name_{std::move(name)}, db_{std::move(db)}, network_{network}, named_{named} {}

} // namespace store

PEERKIT_END_NAMESPACE

#endif
