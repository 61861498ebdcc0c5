// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of store/sqlite_store.hpp.
#ifndef PEERKIT_STORE_DETAIL_SQLITE_STORE_IPP
#define PEERKIT_STORE_DETAIL_SQLITE_STORE_IPP

#include <peerkit/store/sqlite_store.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace store {
namespace detail {

[[nodiscard]] inline result<void> read_own(sqlite_statement const& row, loaded_state& to) {
    stored_state& state = to.state;
    if (row.blob(0).size() != node_id::size || row.blob(1).size() != state.network.bytes.size() || row.integer(2) < 0)
        return fail(store_error::damaged, 0, "own");
    state.owner = node_id::from_bytes(row.blob(0));
    copy_bytes(row.blob(1), state.network.bytes);
    state.incarnation = static_cast<std::uint64_t>(row.integer(2));
    to.generation = static_cast<std::uint64_t>(row.integer(3));
    return {};
}

[[nodiscard]] inline result<void> read_setting(sqlite_statement const& row, loaded_state& to) {
    if (to.state.settings.size() == max_settings) return fail(store_error::damaged, 0, "settings");
    to.state.settings.emplace(row.text(0), row.text(1));
    return {};
}

[[nodiscard]] inline result<void> read_registry(sqlite_statement const& row, loaded_state& to) {
    if (to.state.registries.size() == max_registries) return fail(store_error::damaged, 0, "registries");
    to.state.registries.emplace_back(row.text(0));
    return {};
}

[[nodiscard]] inline result<void> read_peer(sqlite_statement const& row, loaded_state& to) {
    byte_view const record = row.blob(0);
    auto const where = endpoint::parse(row.text(2), 0);
    bool const called = !row.is_null(2);
    if (to.state.peers.size() == max_peers || !wire::record_view::parse(record) ||
        (called && (!where || !*where || where->is_host_name()))) {
        ++to.left_out;
        return {};
    }
    stored_peer& peer = to.state.peers.emplace_back();
    peer.record.assign(record.begin(), record.end());
    peer.sources = node::provenance_set::from_bits(static_cast<std::uint32_t>(row.integer(1)));
    if (called) peer.last_endpoint = where->ip();
    peer.last_heard_ms = row.integer(3);
    return {};
}

/// Writes all tables but that of the peers.
[[nodiscard]] inline result<void> write_own(sqlite_connection& db, stored_state const& state,
                                            std::uint64_t generation) {
    auto const own =
        db.run("INSERT INTO own (one, owner, network, incarnation, generation) VALUES (1, ?1, ?2, ?3, ?4)"
               " ON CONFLICT (one) DO UPDATE SET owner = ?1, network = ?2, incarnation = ?3, generation = ?4",
               state.owner.bytes, state.network.bytes, state.incarnation, generation);
    if (!own) return own;

    if (auto const empty = db.execute("DELETE FROM settings", "settings"); !empty) return empty;
    for (auto const& [name, value] : state.settings) {
        if (auto const done = db.run("INSERT INTO settings (name, value) VALUES (?, ?)", name, value); !done)
            return done;
    }

    if (auto const empty = db.execute("DELETE FROM registries", "registries"); !empty) return empty;
    for (std::size_t i = 0; i < state.registries.size(); ++i) {
        auto const done = db.run("INSERT INTO registries (place, registry) VALUES (?, ?)", i, state.registries[i]);
        if (!done) return done;
    }
    return {};
}

/// SQLite does not write a page again whose rows are as they were, and that is most of a large state.
[[nodiscard]] inline result<void> write_peers(sqlite_connection& db, stored_state const& state) {
    std::unordered_set<node_id> present;
    present.reserve(state.peers.size());
    for (stored_peer const& peer : state.peers) {
        auto const record = wire::record_view::trusted(peer.record);
        present.insert(record.id());
        std::string const where = peer.last_endpoint ? peer.last_endpoint.to_string() : std::string{};
        auto const done =
            db.run("INSERT INTO peers (id, record, sources, last_endpoint, last_heard_ms, name, found_by)"
                   " VALUES (?1, ?2, ?3, nullif(?4, ''), ?5, ?6, ?7) ON CONFLICT (id) DO UPDATE SET record = ?2,"
                   " sources = ?3, last_endpoint = nullif(?4, ''), last_heard_ms = ?5, name = ?6, found_by = ?7",
                   record.id().bytes, peer.record, peer.sources.bits(), where, peer.last_heard_ms, record.name(),
                   peer.sources.to_string());
        if (!done) return done;
    }
    std::vector<node_id> gone;
    auto const looked = db.each("SELECT id FROM peers", [&](sqlite_statement const& row) -> result<void> {
        node_id const id = node_id::from_bytes(row.blob(0));
        if (present.find(id) == present.end()) gone.push_back(id);
        return {};
    });
    if (!looked) return looked;
    for (node_id const& id : gone) {
        if (auto const done = db.run("DELETE FROM peers WHERE id = ?", id.bytes); !done) return done;
    }
    return {};
}

} // namespace detail

PEERKIT_DECL sqlite_store::sqlite_store(std::string directory) noexcept : path_{std::move(directory)} {}

PEERKIT_DECL result<void> sqlite_store::claim() {
    if (db_) return {};
    if (!place_) {
        auto opened = state_directory::open(path_);
        if (!opened) return fail(opened.error());
        place_ = std::move(*opened);
    }
    result<void> done = open();
    if (done || done.error() != store_error::damaged) return done;
    if (auto const aside = set_aside(done.error()); !aside) return aside;
    return open();
}

PEERKIT_DECL result<loaded_state> sqlite_store::load() {
    if (auto const mine = claim(); !mine) return fail(mine.error());
    auto found = read();
    if (!found && found.error() == store_error::damaged) {
        if (auto const aside = set_aside(found.error()); !aside) return fail(aside.error());
        if (auto const again = claim(); !again) return fail(again.error());
        found = read();
    }
    if (!found) return found;
    held_ = head_of(found->state);
    generation_ = found->generation;
    found->quarantined = std::exchange(quarantined_, 0);
    found->damage = std::exchange(damage_, std::nullopt);
    return found;
}

PEERKIT_DECL result<void> sqlite_store::save(stored_state const& state) {
    if (!held_ || !db_) {
        if (auto const found = load(); !found) return fail(found.error());
    }
    if (auto const later = check_successor(*held_, state); !later) return later;
    if (auto const fits = check_bounds(state); !fits) return fits;
    auto change = sqlite_transaction::begin(*db_);
    if (!change) return fail(change.error());
    if (auto const done = detail::write_own(*db_, state, generation_ + 1); !done) return done;
    if (auto const done = detail::write_peers(*db_, state); !done) return done;
    if (auto const done = change->commit(); !done) return done;
    held_ = head_of(state);
    ++generation_;
    return {};
}

PEERKIT_DECL result<void> sqlite_store::open() {
    if (auto const made = place_->make(file_name); !made) return made;
    char const* const pragmas = "PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL";
    auto opened = detail::open_database(place_->path(file_name), node_schema, pragmas);
    if (!opened) return fail(opened.error());
    if (auto const synced = place_->sync(); !synced) return synced; // SQLite ignores a failed directory sync
    db_ = std::move(*opened);
    return {};
}

PEERKIT_DECL result<void> sqlite_store::set_aside(error why) {
    db_.reset();
    if (auto const done = place_->quarantine(file_name); !done) return done;
    ++quarantined_;
    if (!damage_) damage_ = why;
    // What they hold belongs to the database that is gone.
    for (char const* const rest : {"peerkit.sqlite-wal", "peerkit.sqlite-shm"}) {
        auto const exists = place_->exists(rest);
        if (!exists) return fail(exists.error());
        if (!*exists) continue;
        if (auto const done = place_->quarantine(rest); !done) return done;
    }
    return {};
}

PEERKIT_DECL result<loaded_state> sqlite_store::read() {
    auto const sound =
        detail::check_integrity(*db_, "SELECT quick_check = 'ok' FROM pragma_quick_check", "quick check");
    if (!sound) return fail(sound.error());
    loaded_state found;
    auto const rows = [&](std::string_view sql, auto take) {
        return db_->each(sql, [&](sqlite_statement const& row) { return take(row, found); });
    };
    auto done = rows("SELECT owner, network, incarnation, generation FROM own", detail::read_own);
    if (done) done = rows("SELECT name, value FROM settings", detail::read_setting);
    if (done) done = rows("SELECT registry FROM registries ORDER BY place", detail::read_registry);
    if (done)
        done = rows("SELECT record, sources, last_endpoint, last_heard_ms FROM peers ORDER BY last_heard_ms DESC, id",
                    detail::read_peer);
    if (!done) return fail(done.error());
    if (auto const fits = check_bounds(found.state); !fits) return fail(store_error::damaged, 0, "bounds");
    return found;
}

} // namespace store

PEERKIT_END_NAMESPACE

#endif
