// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of store/registry_snapshot.hpp.
#ifndef PEERKIT_STORE_IMPL_REGISTRY_SNAPSHOT_IPP
#define PEERKIT_STORE_IMPL_REGISTRY_SNAPSHOT_IPP

#include <peerkit/store/registry_snapshot.hpp>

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
[[nodiscard]] inline std::string unused_name(state_directory const& in, std::string const& name) {
    std::string one = name;
    for (unsigned i = 2; in.has(one.c_str()) || in.has((one + "-wal").c_str()); ++i) {
        one = name + "-" + std::to_string(i);
    }
    return one;
}

/// The number in "registry-<number>.sqlite"; 0 for any other name.
[[nodiscard]] inline std::uint64_t snapshot_number(std::string_view name) noexcept {
    constexpr std::string_view before = "registry-", after = ".sqlite";
    if (name.size() > 40 || !name.starts_with(before) || !name.ends_with(after)) return 0;
    std::uint64_t number = 0;
    for (char const c : name.substr(before.size(), name.size() - before.size() - after.size())) {
        if (c < '0' || c > '9' || number > 100'000'000'000'000'000) return 0;
        number = number * 10 + static_cast<unsigned>(c - '0');
    }
    return number;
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

} // namespace detail

PEERKIT_DECL std::vector<std::string> registry_snapshots(std::string const& directory) {
    std::vector<std::uint64_t> numbers;
    std::error_code wrong;
    for (std::filesystem::directory_iterator at{as_u8string(directory), wrong}, end; !wrong && at != end;
         at.increment(wrong)) {
        std::u8string const name = at->path().filename().u8string();
        if (auto const number = detail::snapshot_number(std::string(name.begin(), name.end())); number != 0)
            numbers.push_back(number);
    }
    std::sort(numbers.begin(), numbers.end());
    std::vector<std::string> names;
    for (std::uint64_t const number : numbers) names.push_back(directory + "/" + detail::snapshot_name(number));
    return names;
}

PEERKIT_DECL result<std::string> write_registry_snapshot(sqlite_connection& db, std::string const& directory,
                                                         std::size_t keep) {
    auto const place = state_directory::open(directory, "snapshots.lock");
    if (!place) return fail(place.error());
    std::string const draft = "registry.new";
    if (auto const done = detail::copy_database(db, *place, draft); !done) return fail(done.error());
    std::vector<std::string> all = registry_snapshots(directory);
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
    auto const sound = from->integer("SELECT integrity_check = 'ok' FROM pragma_integrity_check");
    if (!sound) return fail(sound.error());
    if (*sound == 0) return fail(store_error::damaged, 0, "snapshot");

    auto const [directory, name] = detail::split_path(database);
    auto const place = state_directory::open(directory, name + ".lock");
    if (!place) return fail(place.error());
    std::string const draft = name + ".restore", log = name + "-wal",
                      kept = detail::unused_name(*place, name + ".replaced");
    if (auto const done = detail::copy_database(*from, *place, draft); !done) return done;
    if (place->has(name.c_str())) {
        // What is only in its log goes into the database first, if it can be read at all.
        if (auto old = sqlite_connection::open(place->path(name), {.create = false})) {
            (void)old->execute("PRAGMA wal_checkpoint(TRUNCATE)");
        }
        // Without its name for a moment, it would be taken for a registry that never was, if the process ended then.
        if (!place->link(name, kept)) {
            if (auto const done = place->rename(name, kept); !done) return done;
        }
        if (auto const done = place->remove(name + "-shm"); !done) return done;
        if (place->has(log.c_str())) {
            if (auto const done = place->rename(log, kept + "-wal"); !done) return done;
        }
    }
    if (auto const done = place->rename(draft, name); !done) return done;
    return place->sync();
}

} // namespace store

PEERKIT_END_NAMESPACE

#endif
