// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// From --store and --state-dir to a store.
#include "memory.hpp"

#include <peerkit/crypto/network_name.hpp>
#include <peerkit/crypto/secure_rng.hpp>
#include <peerkit/store/file_store.hpp>
#include <peerkit/store/memory_store.hpp>
#include <peerkit/sys/directory.hpp>
#ifdef PEERKIT_NODE_HAS_SQLITE
#    include <peerkit/store/sqlite_store.hpp>
#endif

#include <process/system.hpp>

#include <array>
#include <cstdio>
#include <filesystem>
#include <system_error>

#include <stdlib.h>

namespace node_program {

using namespace peerkit;

namespace {

/// A directory for a moment.
class scratch_directory {
public:
    scratch_directory() {
        std::error_code failed;
        auto rng = peerkit::crypto::secure_rng::make();
        if (!rng) return;
        std::string const name = "peerkit-check-" + std::to_string((*rng)());
        std::string const path = process::text_of(std::filesystem::temp_directory_path(failed) / name);
        if (!failed && peerkit::sys::directory::make(path) == 0) path_ = path;
    }
    scratch_directory(scratch_directory const&) = delete;
    scratch_directory& operator=(scratch_directory const&) = delete;
    ~scratch_directory() {
        std::error_code ignored;
        if (!path_.empty()) std::filesystem::remove_all(process::path_of(path_), ignored);
    }
    /// Empty if none could be made.
    [[nodiscard]] std::string const& path() const noexcept { return path_; }

private:
    std::string path_;
};

constexpr std::array<char const*, 4> state_files{"gossip_state.json", "gossip_state.previous.json", "peerkit.sqlite",
                                                 "peerkit.sqlite-wal"};

} // namespace

store::any_store make_store(run_settings const& settings) {
    bool const somewhere = !settings.state_directory.empty();
    switch (settings.store) {
    case store_kind::usual:
        return somewhere ? store::any_store{store::file_store{settings.state_directory}} : store::any_store{};
    case store_kind::none: return {};
    case store_kind::memory: return store::memory_store{};
    case store_kind::file:
        if (!somewhere) refuse("--store file: needs --state-dir");
        return store::file_store{settings.state_directory};
    case store_kind::sqlite:
#ifdef PEERKIT_NODE_HAS_SQLITE
        if (!somewhere) refuse("--store sqlite: needs --state-dir");
        return store::sqlite_store{settings.state_directory};
#else
        refuse("--store sqlite: this program was built without SQLite");
#endif
    }
    return {};
}

void check_state(run_settings const& settings) {
    static_cast<void>(make_store(settings));
    // Stores lock their directory, make files and set damaged ones aside, so this one gets a copy.
    scratch_directory const scratch;
    if (settings.state_directory.empty()) return;
    if (scratch.path().empty()) {
        std::fprintf(stderr, "warning: --state-dir was not checked: cannot create a temporary directory\n");
        return;
    }
    bool any = false;
    for (char const* const name : state_files) {
        std::error_code missing;
        any |= std::filesystem::copy_file(process::path_of(settings.state_directory) / name,
                                          process::path_of(scratch.path()) / name, missing);
    }
    if (!any) return;
    run_settings copied;
    copied.store = settings.store;
    copied.state_directory = scratch.path();
    auto const found = make_store(copied).load();
    error const other_network{store::store_error::not_ours, 0, "network"};
    if (found && (!found->state.owner || found->state.network == crypto::network_id_of(settings.network))) return;
    throw refusal{exit_failed,
                  "--state-dir " + settings.state_directory + ": " + (found ? other_network : found.error()).message()};
}

} // namespace node_program
