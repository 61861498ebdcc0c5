// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Two different records of one member that were signed with the same nonce.
#include <peerkit/crypto/detail/signed_record.hpp>
#include <peerkit/crypto/identity.hpp>
#include <peerkit/gossip/member_table.hpp>

#include <doctest/doctest.h>

#include <sodium.h>

#include <array>
#include <cstring>

#include <support/puppet.hpp>

using namespace peerkit;
using tests::bytes;

namespace {

/// Ed25519 as RFC 8032 has it, but with one nonce for all signatures: they share their first half.
class one_nonce {
public:
    one_nonce() {
        scalar seed{};
        std::array<unsigned char, crypto_sign_SECRETKEYBYTES> secret{};
        crypto_sign_seed_keypair(public_.data(), secret.data(), seed.data());
        std::array<unsigned char, 64> hash{};
        crypto_hash_sha512(hash.data(), seed.data(), seed.size());
        hash[0] &= 248U;
        hash[31] = static_cast<unsigned char>((hash[31] & 127U) | 64U);
        std::memcpy(secret_.data(), hash.data(), secret_.size());
        nonce_.fill(7);
        nonce_[31] = 0;
        (void)crypto_scalarmult_ed25519_base_noclamp(point_.data(), nonce_.data());
    }
    [[nodiscard]] node_id id() const noexcept {
        node_id made;
        std::memcpy(made.bytes.data(), public_.data(), public_.size());
        return made;
    }
    [[nodiscard]] crypto::signature sign(byte_view message) const noexcept {
        crypto_hash_sha512_state state;
        std::array<unsigned char, 64> hash{}, wide{};
        crypto_hash_sha512_init(&state);
        crypto_hash_sha512_update(&state, point_.data(), point_.size());
        crypto_hash_sha512_update(&state, public_.data(), public_.size());
        crypto_hash_sha512_update(&state, reinterpret_cast<unsigned char const*>(message.data()), message.size());
        crypto_hash_sha512_final(&state, hash.data());
        scalar challenge{}, secret{}, product{}, sum{};
        crypto_core_ed25519_scalar_reduce(challenge.data(), hash.data());
        std::memcpy(wide.data(), secret_.data(), secret_.size());
        crypto_core_ed25519_scalar_reduce(secret.data(), wide.data());
        crypto_core_ed25519_scalar_mul(product.data(), challenge.data(), secret.data());
        crypto_core_ed25519_scalar_add(sum.data(), nonce_.data(), product.data());
        crypto::signature made;
        std::memcpy(made.data(), point_.data(), point_.size());
        std::memcpy(made.data() + point_.size(), sum.data(), sum.size());
        return made;
    }
    static bool verify(node_id const& id, byte_view message, byte_view with) noexcept {
        return crypto::ed25519_identity::verify(id, message, with);
    }

private:
    using scalar = std::array<unsigned char, 32>;
    scalar public_{}, secret_{}, nonce_{}, point_{};
};

bytes record_of(one_nonce const& who, char const* name) {
    description about = tests::description_of(9);
    about.name = name;
    bytes made(limits::record);
    auto const record = crypto::sign_record(who, network_id{}, about, 7, false, made);
    REQUIRE_MESSAGE(record.has_value(), "a record that fits");
    made.resize(record->size());
    return made;
}

} // namespace

TEST_CASE("different records of one member have different fingerprints") {
    REQUIRE_MESSAGE(crypto::ensure_sodium().has_value(), "libsodium");
    one_nonce const member;
    bytes const one = record_of(member, "one"), two = record_of(member, "two");
    for (bytes const& record : {one, two}) {
        REQUIRE_MESSAGE(
            crypto::verify_record<crypto::ed25519_identity>(wire::record_view::trusted(record), network_id{}),
            "a valid signature");
    }
    CHECK(membership::fingerprint(wire::record_view::trusted(one)) !=
          membership::fingerprint(wire::record_view::trusted(two)));
}
