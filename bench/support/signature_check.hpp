// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The time that libsodium needs to check one signature: what a node cannot do without for each member that it learns.
#ifndef PEERKIT_BENCH_SUPPORT_SIGNATURE_CHECK_HPP
#define PEERKIT_BENCH_SUPPORT_SIGNATURE_CHECK_HPP

#include <support/measure.hpp>
#include <support/process.hpp>

#include <sodium.h>

#include <array>
#include <atomic>
#include <cstddef>
#include <vector>

namespace live {

/// Times checks of signatures. Each has its own key and a text of the size of a record.
class signature_checks {
public:
    signature_checks() {
        require(sodium_init() >= 0, "no libsodium");
        for (signed_text& one : all_) {
            std::array<unsigned char, crypto_sign_SECRETKEYBYTES> secret{};
            crypto_sign_keypair(one.key.data(), secret.data());
            crypto_sign_detached(one.signature.data(), nullptr, one.text.data(), one.text.size(), secret.data());
        }
    }

    /// Checks the next `count` signatures. Several threads may call it in parallel.
    void run(std::size_t count) {
        std::size_t const first = done_.fetch_add(count);
        seconds_ += measure::seconds([&] {
            for (std::size_t i = first; i < first + count; ++i) {
                auto const& [key, signature, text] = all_[i % all_.size()];
                if (crypto_sign_verify_detached(signature.data(), text.data(), text.size(), key.data()) != 0)
                    require(false, "libsodium refuses its own signature");
            }
        });
    }
    /// Returns the processor seconds of all checks so far.
    [[nodiscard]] double seconds() const noexcept { return seconds_; }
    /// Returns the processor seconds of one check, in the mean.
    [[nodiscard]] double mean() const noexcept { return seconds_ / static_cast<double>(done_); }

private:
    struct signed_text {
        std::array<unsigned char, crypto_sign_PUBLICKEYBYTES> key{};
        std::array<unsigned char, crypto_sign_BYTES> signature{};
        std::array<unsigned char, 150> text{};
    };

    std::vector<signed_text> all_ = std::vector<signed_text>(500);
    std::atomic<std::size_t> done_ = 0;
    std::atomic<double> seconds_ = 0;
};

/// Returns processor seconds, the mean of 500 checks.
[[nodiscard]] inline double signature_check_seconds() {
    signature_checks checks;
    checks.run(500);
    return checks.mean();
}

} // namespace live

#endif
