// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The time that libsodium needs to check one signature: what a node cannot do without for each member that it learns.
#ifndef PEERKIT_BENCH_SUPPORT_SIGNATURE_CHECK_HPP
#define PEERKIT_BENCH_SUPPORT_SIGNATURE_CHECK_HPP

#include <support/measure.hpp>
#include <support/process.hpp>

#include <sodium.h>

#include <array>
#include <cstddef>
#include <vector>

namespace live {

/// Returns processor seconds, the mean of 500 checks. Each has its own key and a text of the size of a record.
[[nodiscard]] inline double signature_check_seconds() {
    struct signed_text {
        std::array<unsigned char, crypto_sign_PUBLICKEYBYTES> key{};
        std::array<unsigned char, crypto_sign_BYTES> signature{};
        std::array<unsigned char, 150> text{};
    };
    require(sodium_init() >= 0, "no libsodium");
    std::vector<signed_text> all(500);
    for (signed_text& one : all) {
        std::array<unsigned char, crypto_sign_SECRETKEYBYTES> secret{};
        crypto_sign_keypair(one.key.data(), secret.data());
        crypto_sign_detached(one.signature.data(), nullptr, one.text.data(), one.text.size(), secret.data());
    }
    double const spent = measure::seconds([&] {
        for (signed_text const& one : all) {
            if (crypto_sign_verify_detached(one.signature.data(), one.text.data(), one.text.size(), one.key.data()) !=
                0)
                require(false, "libsodium refuses its own signature");
        }
    });
    return spent / static_cast<double>(all.size());
}

} // namespace live

#endif
