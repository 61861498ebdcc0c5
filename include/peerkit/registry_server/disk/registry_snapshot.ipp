// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of registry_server/disk/registry_snapshot.hpp.
#ifndef PEERKIT_REGISTRY_SERVER_DISK_REGISTRY_SNAPSHOT_IPP
#define PEERKIT_REGISTRY_SERVER_DISK_REGISTRY_SNAPSHOT_IPP

#include <peerkit/core/detail/ascii.hpp>
#include <peerkit/registry_server/disk/registry_snapshot.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace store {
namespace detail {

PEERKIT_DECL std::pair<std::string, std::string> split_path(std::string const& path) {
    std::size_t const slash = path.find_last_of(sys::path_separators);
    if (slash == std::string::npos) return {".", path};
    bool const in_root = slash == 0 || path[slash - 1] == ':'; // "C:" alone is the working directory of that drive
    return {path.substr(0, in_root ? slash + 1 : slash), path.substr(slash + 1)};
}

/// Has SQLite write a copy that needs nothing beside it, and waits for the disk.
[[nodiscard]] inline result<void> copy_database(sqlite_connection& from, state_directory const& to,
                                                std::string const& name) {
    if (auto const done = to.remove(name); !done) return done;
    // SQLite would make it readable for everybody; it holds the nodes' leases.
    if (auto const done = to.make(name.c_str()); !done) return done;
    auto copy = from.prepare("VACUUM INTO ?");
    if (!copy) return fail(copy.error());
    copy->bind(1, std::string_view{to.path(name)});
    if (auto const done = copy->run(); !done) {
        (void)to.remove(name); // gives room back
        return done;
    }
    return to.sync(name);
}

/// `name`, or `name-2` and so on: the first that no database has, nor its log.
[[nodiscard]] inline result<std::string> unused_name(state_directory const& in, std::string const& name) {
    for (unsigned i = 1;; ++i) {
        std::string candidate = i == 1 ? name : name + "-" + std::to_string(i);
        auto is_taken = in.exists(candidate);
        if (is_taken && !*is_taken) is_taken = in.exists(candidate + "-wal");
        if (!is_taken) return fail(is_taken.error());
        if (!*is_taken) return candidate;
    }
}

/// Moves the transactions in a database's log into its main file.
[[nodiscard]] inline result<void> checkpoint(std::string const& path) {
    auto db = sqlite_connection::open(path, {.create = false});
    if (!db) return fail(db.error());
    return db->execute("PRAGMA wal_checkpoint(TRUNCATE)", "checkpoint");
}

/// Preserves a database that is about to be replaced, and moves its log out of the way.
[[nodiscard]] inline result<void> keep_replaced(state_directory const& place, std::string const& name) {
    std::string const log = name + "-wal";
    auto const kept = unused_name(place, name + ".replaced");
    if (!kept) return fail(kept.error());
    auto const has_database = place.exists(name);
    if (!has_database) return fail(has_database.error());
    auto const merged = *has_database ? checkpoint(place.path(name)) : result<void>{};
    auto const has_log = place.exists(log);
    if (!has_log) return fail(has_log.error());
    // If a later step failed too, an intact database would stay in use without the transactions in its log.
    if (*has_log && !merged && merged.error() != store_error::damaged) return merged;
    // Without its name for a moment, it would be taken for a registry that never was, if the process ended then.
    if (*has_database && !place.link(name, *kept)) {
        if (auto const done = place.rename(name, *kept); !done) return done;
    }
    if (auto const done = place.remove(name + "-shm"); !done) return done;
    return *has_log ? place.rename(log, *kept + "-wal") : result<void>{};
}

/// The number in "registry-<number>.sqlite"; 0 for any other name.
[[nodiscard]] inline std::uint64_t snapshot_number(std::string_view name) noexcept {
    constexpr std::string_view before = "registry-", after = ".sqlite";
    if (name.size() > 40 || !name.starts_with(before) || !name.ends_with(after)) return 0;
    std::string_view const digits = name.substr(before.size(), name.size() - before.size() - after.size());
    std::uint64_t const number = peerkit::detail::parse_decimal(digits).value_or(0);
    return number / 10 <= 100'000'000'000'000'000 ? number : 0;
}

[[nodiscard]] inline std::string snapshot_name(std::uint64_t number) {
    std::string const digits = std::to_string(number);
    return "registry-" + std::string(digits.size() < 6 ? 6 - digits.size() : 0, '0') + digits + ".sqlite";
}

PEERKIT_DECL result<bool> check_network(sqlite_connection& db, network_id const& network) {
    auto asked = db.prepare("SELECT network FROM meta WHERE network IS NOT NULL");
    if (!asked) return fail(asked.error());
    auto const said = asked->step();
    if (!said || !*said) return said;
    if (!equal(asked->blob(0), network.bytes)) return fail(store_error::not_ours, 0, "network");
    return true;
}

[[nodiscard]] inline result<std::vector<std::string>> list_snapshots(std::string const& directory) {
    std::vector<std::uint64_t> numbers;
    std::error_code wrong;
    for (std::filesystem::directory_iterator at{as_u8string(directory), wrong}, end; !wrong && at != end;
         at.increment(wrong)) {
        std::u8string const name = at->path().filename().u8string();
        if (auto const number = detail::snapshot_number(std::string(name.begin(), name.end())); number != 0)
            numbers.push_back(number);
    }
    if (wrong)
        return fail(store_error::unusable, static_cast<std::uint64_t>(wrong.default_error_condition().value()), "list");
    std::sort(numbers.begin(), numbers.end());
    std::vector<std::string> names;
    for (std::uint64_t const number : numbers) names.push_back(directory + "/" + detail::snapshot_name(number));
    return names;
}

} // namespace detail

PEERKIT_DECL std::vector<std::string> registry_snapshots(std::string const& directory) {
    return detail::list_snapshots(directory).value_or(std::vector<std::string>{});
}

PEERKIT_DECL result<std::string> write_registry_snapshot(sqlite_connection& db, std::string const& directory,
                                                         std::size_t keep) {
    auto const place = state_directory::open(directory, "snapshots.lock");
    if (!place) return fail(place.error());
    auto listed = detail::list_snapshots(directory);
    if (!listed) return fail(listed.error());
    std::vector<std::string>& all = *listed;
    std::string const draft = "registry.new";
    if (auto const done = detail::copy_database(db, *place, draft); !done) return fail(done.error());
    std::uint64_t const last = all.empty() ? 0 : detail::snapshot_number(detail::split_path(all.back()).second);
    std::string const name = detail::snapshot_name(last + 1);
    if (auto const done = place->rename(draft, name); !done) return fail(done.error());
    if (auto const done = place->sync(); !done) return fail(done.error());
    all.push_back(place->path(name));
    for (std::size_t i = 0; i + std::max<std::size_t>(keep, 1) < all.size(); ++i) {
        (void)place->remove(detail::split_path(all[i]).second); // one too many is no reason to fail
    }
    return all.back();
}

PEERKIT_DECL result<void> restore_registry(std::string const& snapshot, std::string const& database,
                                           network_id const& network) {
    auto from = sqlite_connection::open(snapshot, {.create = false, .read_only = true});
    if (!from) return fail(from.error());
    auto const version = schema_version(*from, registry_schema);
    if (!version) return fail(version.error());
    if (*version == 0) return fail(store_error::not_ours, 0, "snapshot");
    if (*version >= detail::registry_schema_with_network) {
        if (auto const ours = detail::check_network(*from, network); !ours) return fail(ours.error());
    }
    auto const sound =
        detail::check_integrity(*from, "SELECT integrity_check = 'ok' FROM pragma_integrity_check", "snapshot");
    if (!sound) return fail(sound.error());

    auto const [directory, name] = detail::split_path(database);
    auto const place = state_directory::open(directory, name + ".lock");
    if (!place) return fail(place.error());
    std::string const draft = name + ".restore";
    if (auto const done = detail::copy_database(*from, *place, draft); !done) return done;
    if (auto const done = detail::keep_replaced(*place, name); !done) return done;
    if (auto const done = place->rename(draft, name); !done) return done;
    return place->sync();
}

} // namespace store

PEERKIT_END_NAMESPACE

#endif
