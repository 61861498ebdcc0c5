// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of who may use a key file on Windows.
#include <peerkit/sys/windows/access.hpp>

#include "support/scratch_directory.hpp"

#include <doctest/doctest.h>

#include <peerkit/crypto/key_file.hpp>

using namespace peerkit;

namespace {

void let_everyone_read(std::string const& path) {
    PSECURITY_DESCRIPTOR rules = nullptr;
    std::string const text = "D:P(A;;FA;;;" + sys::detail::text_of(file_user::current().sid()) + ")(A;;FR;;;WD)";
    REQUIRE(::ConvertStringSecurityDescriptorToSecurityDescriptorA(text.c_str(), SDDL_REVISION_1, &rules, nullptr));
    sys::detail::local_memory const frees{rules, &::LocalFree};
    REQUIRE(::SetFileSecurityW(sys::detail::wide(path).c_str(), DACL_SECURITY_INFORMATION, rules));
}

} // namespace

TEST_CASE("a key file that everyone may read is refused, with the command that corrects it") {
    tests::scratch_directory const folder;
    std::string const path = folder.path("identity.key");
    auto const made = crypto::load_or_create_identity(path);
    REQUIRE(made);
    CHECK(crypto::load_identity(path).value().id() == made->id());
    CHECK(warn_of_readers(path).empty());

    let_everyone_read(path);
    auto const refused = crypto::load_identity(path);
    REQUIRE_FALSE(refused);
    CHECK(refused.error() == crypto::crypto_error::key_file_permissions);
    std::string const command = "icacls \"" + path + "\" /inheritance:r /remove *S-1-1-0 ";
    CHECK(crypto::key_file_advice(path, refused.error()).find(command) != std::string::npos);
    CHECK(warn_of_readers(path).find(command) != std::string::npos);
}

TEST_CASE("a file of network keys stays private when its keys are replaced") {
    tests::scratch_directory const folder;
    std::string const path = folder.path("network.key");
    REQUIRE(crypto::save_network_key(path, crypto::network_key::generate().value()));
    crypto::network_keys const next{crypto::network_key::generate().value(), std::nullopt};
    REQUIRE(crypto::replace_network_keys(path, next));
    CHECK((crypto::load_network_keys(path).value().first == next.first));
}
