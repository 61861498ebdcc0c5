// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Caches the secret key that this node shares with each member.
#ifndef PEERKIT_GOSSIP_CONNECTIONS_PAIR_KEYS_HPP
#define PEERKIT_GOSSIP_CONNECTIONS_PAIR_KEYS_HPP

#include <peerkit/core/detail/prefetch.hpp>
#include <peerkit/crypto/pairing.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_table.hpp>
#include <peerkit/gossip/members/plain_vector.hpp>

#include <array>
#include <cstddef>
#include <memory>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// Zeroes a secret in a way that the compiler cannot optimise out.
inline void wipe(byte_span secret) noexcept {
    std::byte volatile* const bytes = secret.data();
    for (std::size_t i = 0; i < secret.size(); ++i) bytes[i] = std::byte{0};
}

/// Indexed by member slot. Keys are allocated in blocks that never move, so no stale copy is left behind, and each is
/// wiped when it is forgotten or destroyed.
class pair_keys {
public:
    pair_keys() noexcept = default;
    pair_keys(pair_keys&&) noexcept = default;
    pair_keys& operator=(pair_keys&&) = delete;
    ~pair_keys() {
        for (auto const& keys : blocks_) {
            if (!keys) continue;
            for (crypto::pair_key& key : *keys) wipe(key);
        }
    }

    /// Returns null if the key has not been derived yet.
    [[nodiscard]] crypto::pair_key const* find(membership::slot at) const noexcept {
        if (!has_block(at)) return nullptr;
        // A zero prefix marks an empty entry. A real key that began so would merely be derived each time.
        return load_big<std::uint64_t>(entry(at).data()) == 0 ? nullptr : &entry(at);
    }
    crypto::pair_key const* set(membership::slot at, crypto::pair_key const& key) {
        while (at / block_size >= blocks_.size()) blocks_.emplace_back();
        if (!has_block(at)) blocks_[at / block_size] = std::make_unique<block>();
        return &(entry(at) = key);
    }
    void forget(membership::slot at) noexcept {
        if (has_block(at)) wipe(entry(at));
    }
    /// Prefetches a key.
    void expect(membership::slot at) const noexcept {
        if (has_block(at)) prefetch(&entry(at));
    }

private:
    static constexpr std::size_t block_size = 128;
    /// Aligned so that each key lies in one cache line.
    struct alignas(sizeof(crypto::pair_key)) block : std::array<crypto::pair_key, block_size> {};

    [[nodiscard]] bool has_block(membership::slot at) const noexcept {
        return at / block_size < blocks_.size() && blocks_[at / block_size];
    }
    [[nodiscard]] crypto::pair_key& entry(membership::slot at) const noexcept {
        return (*blocks_[at / block_size])[at % block_size];
    }

    membership::detail::plain_vector<std::unique_ptr<block>> blocks_;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
