// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Makes folders and files for containers.
#include "node_folder.hpp"

#include <node/common/exit_codes.hpp>
#include <node/common/keys.hpp>

#include <peerkit/crypto/key_file.hpp>
#include <peerkit/sys/directory.hpp>

#include <settings/file.hpp>
#include <settings/text.hpp>

#include <array>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <memory>
#include <optional>

#if !defined(_WIN32)
#    include <unistd.h>
#endif

namespace node_program {
namespace {

using namespace peerkit;

constexpr std::uint32_t unprivileged = 10001; // as in examples/compose/Dockerfile

[[noreturn]] void fail(std::string const& path, int error) {
    throw refusal{code_of(error), program_settings::shown(path) + ": " + std::strerror(error)};
}

void give([[maybe_unused]] std::string const& path, [[maybe_unused]] file_owner const& owner) {
#if !defined(_WIN32)
    if (owner.user != ::geteuid() && ::lchown(path.c_str(), owner.user, owner.group) != 0) fail(path, errno);
#endif
}

std::string key_file_in(std::string const& folder) { return folder + "/network.key"; }

[[noreturn]] void refuse_key(std::string const& path, error const& why) {
    throw refusal{exit_failed, crypto::explain_key_file(path, why)};
}

} // namespace

file_owner file_owner::current() {
#if defined(_WIN32)
    throw refusal{exit_failed, "Windows cannot set file ownership for a container's users; run this command in WSL"};
#else
    return {::geteuid(), ::getegid()};
#endif
}

file_owner file_owner::of_containers() {
    return current().user == 0 ? file_owner{unprivileged, unprivileged} : current();
}

std::string file_owner::to_string() const { return std::to_string(user) + ":" + std::to_string(group); }

void make_private_folder(std::string const& path, file_owner const& owner) {
    std::error_code ec;
    if (std::filesystem::is_directory(path, ec)) return;
    if (int const why = sys::directory::make(path)) fail(path, why);
    if (!std::filesystem::is_directory(path, ec)) fail(path, EEXIST);
    give(path, owner);
}

void write_file(std::string const& path, std::string_view text, file_owner const& owner) {
    std::string const draft = path + ".new";
    (void)sys::remove_file(draft); // of an interrupted run
    std::unique_ptr<std::FILE, int (*)(std::FILE*)> file{std::fopen(draft.c_str(), "wx"), &std::fclose};
    if (!file) fail(draft, errno);
    bool const written = std::fwrite(text.data(), 1, text.size(), file.get()) == text.size();
    if (!written || std::fclose(file.release()) != 0) {
        int const why = errno;
        (void)sys::remove_file(draft);
        fail(path, why);
    }
    give(draft, owner);
    if (std::rename(draft.c_str(), path.c_str()) != 0) fail(path, errno);
}

crypto::network_keys common_keys(std::vector<std::string> const& folders) {
    std::optional<crypto::network_keys> found;
    std::string from;
    for (std::string const& folder : folders) {
        std::string const path = key_file_in(folder);
        auto keys = crypto::load_network_keys(path);
        if (!keys && keys.error() == crypto::crypto_error::key_file_missing) continue;
        if (!keys) refuse_key(path, keys.error());
        if (found && !(found->first == keys->first && found->other == keys->other))
            throw refusal{exit_failed, program_settings::shown(from) + " and " + program_settings::shown(path) +
                                           " have different keys; finish the key rotation, or copy the "
                                           "file with the right one"};
        from = path;
        found = std::move(*keys);
    }
    if (found) return std::move(*found);
    auto made = crypto::network_key::generate();
    if (!made) throw refusal{exit_failed, "cannot generate the network key: " + plain_text(made.error())};
    return {std::move(*made), std::nullopt};
}

void make_keys(std::string const& folder, crypto::network_keys const& keys, file_owner const& owner) {
    std::string const identity = folder + "/identity.key";
    static_cast<void>(load_identity(identity, "--out"));
    give(identity, owner);
    std::string const path = key_file_in(folder);
    auto const saved = crypto::save_network_key(path, keys.first);
    if (!saved && saved.error() == crypto::crypto_error::key_file_exists) return;
    if (!saved) refuse_key(path, saved.error());
    give(path, owner);
    if (!keys.other) return;
    if (auto const both = crypto::replace_network_keys(path, keys); !both) refuse_key(path, both.error());
}

void make_api_tokens(std::vector<std::string> const& folders, file_owner const& owner) {
    std::string token;
    std::vector<std::string> missing;
    for (std::string const& folder : folders) {
        std::string path = folder + "/api.token";
        if (!program_settings::is_there(path))
            missing.push_back(std::move(path));
        else if (token.empty())
            token = program_settings::read_secret(path, "--out");
    }
    if (token.empty()) {
        auto const random = crypto::network_key::generate();
        if (!random) throw refusal{exit_failed, "cannot generate the API token: " + plain_text(random.error())};
        std::array<char, 2 * crypto::network_key::size> digits{};
        random->to_hex(digits);
        token.assign(digits.data(), digits.size());
    }
    for (std::string const& path : missing) {
        write_file(path, token + "\n", owner); // until its mode is set, the private folder protects it
        std::error_code ec;
        std::filesystem::permissions(path, std::filesystem::perms::owner_read | std::filesystem::perms::owner_write,
                                     ec);
        if (ec) fail(path, ec.value());
    }
}

} // namespace node_program
