// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The secrets that this node shares with other members, one for each row of the member table.
#ifndef PEERKIT_GOSSIP_DETAIL_PAIR_KEYS_HPP
#define PEERKIT_GOSSIP_DETAIL_PAIR_KEYS_HPP

#include <peerkit/core/detail/prefetch.hpp>
#include <peerkit/crypto/pairing.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/membership/detail/plain_vector.hpp>
#include <peerkit/membership/member_table.hpp>

#include <array>
#include <cstddef>
#include <memory>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// Wiped when forgotten and destroyed. Takes memory for as many rows at once as there may be frames for soon.
class pair_keys {
public:
    pair_keys() noexcept = default;
    pair_keys(pair_keys&&) noexcept = default;
    pair_keys& operator=(pair_keys&&) = delete;
    ~pair_keys();

    /// Null if there is none yet.
    [[nodiscard]] crypto::pair_key const* find(membership::slot at) const noexcept {
        if (at / rows >= blocks_.size() || !blocks_[at / rows]) return nullptr;
        crypto::pair_key const& key = (*blocks_[at / rows])[at % rows];
        // No key begins with so many zeros. If one did, it would be worked out each time.
        return load_big<std::uint64_t>(key.data()) == 0 ? nullptr : &key;
    }
    crypto::pair_key const* set(membership::slot at, crypto::pair_key const& key);
    void forget(membership::slot at) noexcept;

    /// Loads a key ahead.
    void expect(membership::slot at) const noexcept;

private:
    static constexpr std::size_t rows = 128;
    /// Aligned, so that each key lies in one cache line and `expect` loads all of it.
    struct alignas(sizeof(crypto::pair_key)) block : std::array<crypto::pair_key, rows> {};

    membership::plain_vector<std::unique_ptr<block>> blocks_;
};

/// Overwrites a secret, also where the compiler sees that nobody reads it any more.
PEERKIT_INLINE void wipe(byte_span secret) noexcept;

#ifdef PEERKIT_ENGINE_BODIES
PEERKIT_INLINE void pair_keys::expect(membership::slot at) const noexcept {
    if (at / rows < blocks_.size() && blocks_[at / rows]) prefetch(&(*blocks_[at / rows])[at % rows]);
}

PEERKIT_INLINE pair_keys::~pair_keys() {
    for (auto const& held : blocks_) {
        if (!held) continue;
        for (crypto::pair_key& key : *held) wipe(key);
    }
}

PEERKIT_INLINE crypto::pair_key const* pair_keys::set(membership::slot at, crypto::pair_key const& key) {
    while (at / rows >= blocks_.size()) blocks_.emplace_back();
    if (!blocks_[at / rows]) blocks_[at / rows] = std::make_unique<block>();
    crypto::pair_key& held = (*blocks_[at / rows])[at % rows];
    held = key;
    return &held;
}

PEERKIT_INLINE void pair_keys::forget(membership::slot at) noexcept {
    if (find(at) != nullptr) wipe((*blocks_[at / rows])[at % rows]);
}

PEERKIT_INLINE void wipe(byte_span secret) noexcept {
    std::byte volatile* const at = secret.data();
    for (std::size_t i = 0; i < secret.size(); ++i) at[i] = std::byte{0};
}
#endif

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
