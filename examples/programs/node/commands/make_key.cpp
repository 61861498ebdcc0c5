// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Makes identities and network keys, and writes or prints them.
#include "make_key.hpp"

#include <node/common/exit_codes.hpp>

#include <peerkit/crypto/identity.hpp>
#include <peerkit/crypto/key_file.hpp>

#include <array>
#include <cstdio>
#include <utility>

namespace node_program {

using namespace peerkit;

namespace {

[[noreturn]] void fail_to_make(std::string const& file, error const& why) {
    throw refusal{exit_failed, "'" + file + "': " + plain_text(why)};
}

} // namespace

int make_identity(std::string const& file) {
    auto const identity = crypto::ed25519_identity::generate();
    if (!identity) fail_to_make(file, identity.error());
    if (auto const saved = crypto::save_identity(file, *identity); !saved) fail_to_make(file, saved.error());
    std::printf("%s\n", identity->id().to_string().c_str());
    return exit_ok;
}

int make_network_key(std::string const& file) {
    auto const key = crypto::network_key::generate();
    if (!key) fail_to_make(file, key.error());
    if (!file.empty()) {
        if (auto const saved = crypto::save_network_key(file, *key); !saved) fail_to_make(file, saved.error());
        return exit_ok;
    }
    std::array<char, 2 * crypto::network_key::size> digits;
    key->to_hex(digits);
    std::printf("%.*s\n", static_cast<int>(digits.size()), digits.data());
    sodium_memzero(digits.data(), digits.size());
    return exit_ok;
}

crypto::network_key load_or_make_network_key(std::string const& file, std::string const& where) {
    auto key = crypto::load_network_key(file);
    if (!key && key.error() == crypto::crypto_error::key_file_missing) {
        make_network_key(file);
        key = crypto::load_network_key(file);
    }
    if (!key) refuse(where + ": " + crypto::explain_key_file(file, key.error()));
    return std::move(*key);
}

} // namespace node_program
