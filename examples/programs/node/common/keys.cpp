// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Loads identities and network keys from files and from the environment.
#include "keys.hpp"

#include "exit_codes.hpp"

#include <peerkit/crypto/key_file.hpp>

#include <settings/text.hpp>

#include <process/system.hpp>

#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

namespace node_program {

using namespace peerkit;

namespace {

constexpr char const* key_variable = "PEERKIT_NETWORK_KEY";

} // namespace

crypto::ed25519_identity load_identity(std::string const& file, std::string const& where) {
    auto identity = file.empty() ? crypto::ed25519_identity::generate() : crypto::load_or_create_identity(file);
    if (identity) return std::move(*identity);
    bool const io = identity.error() == crypto::crypto_error::key_file_io; // its position is an errno
    bool const is_damaged = identity.error() == crypto::crypto_error::key_file_malformed;
    throw refusal{
        io ? code_of(static_cast<int>(identity.error().position())) : exit_bad_usage,
        where + ": " + crypto::explain_key_file(file, identity.error()) +
            (is_damaged ? "; restore the identity from a copy, or move this file away to get a new one" : "")};
}

bool is_kept(std::string const& file) {
    std::error_code failure; // must not turn off the saving of key changes
    return std::filesystem::is_regular_file(process::path_of(file), failure) || failure == std::errc::io_error;
}

std::optional<crypto::network_keys> load_network_keys(std::string const& file, bool open_network,
                                                      program_settings::reader const& given) {
    char* const variable = std::getenv(key_variable);
    bool const in_variable = variable != nullptr && *variable != '\0';
    int const ways = (file.empty() ? 0 : 1) + (in_variable ? 1 : 0) + (open_network ? 1 : 0);
    if (ways == 0) {
        refuse("the network key is missing: create one with `peerkit-node psk FILE` and give every member "
               "--network-key-file FILE or PEERKIT_NETWORK_KEY, or use --open-network to let anyone join and read the "
               "traffic");
    }
    if (ways > 1) {
        std::vector<std::string> all;
        if (!file.empty()) all.push_back(given.where("--network-key-file"));
        if (in_variable) all.emplace_back(key_variable);
        if (open_network) all.push_back(given.where("--open-network"));
        refuse(program_settings::joined(all, " and ", " and ") + ": only one of them can be given");
    }
    if (open_network) return std::nullopt;

    std::string_view text = in_variable ? program_settings::trimmed(variable) : std::string_view{};
    if (text.size() > 1 && (text.front() == '"' || text.front() == '\'') && text.back() == text.front())
        text = text.substr(1, text.size() - 2); // `docker run --env-file` keeps quotes
    auto keys = in_variable ? crypto::network_keys::parse(text)
                            : crypto::load_network_keys(file == "-" ? sys::standard_input_path : file);
    if (in_variable) {
        // Programs this one runs inherit the environment.
        sodium_memzero(variable, std::strlen(variable));
        process::remove_variable(key_variable);
    }
    if (keys) return std::move(*keys);
    if (in_variable) refuse(std::string{key_variable} + ": " + crypto::network_key_advice(keys.error()));
    refuse(given.where("--network-key-file") + ": " + crypto::explain_key_file(file, keys.error()));
}

} // namespace node_program
