// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The secrets that this node shares with other members, one for each row of the member table.
#ifndef PEERKIT_GOSSIP_DETAIL_CONNECTIONS_PAIR_KEYS_HPP
#define PEERKIT_GOSSIP_DETAIL_CONNECTIONS_PAIR_KEYS_HPP

#include <peerkit/core/detail/prefetch.hpp>
#include <peerkit/crypto/pairing.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/membership/detail/plain_vector.hpp>
#include <peerkit/membership/member_table.hpp>

#include <array>
#include <cstddef>
#include <memory>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// Wiped when forgotten and destroyed. Takes memory for as many rows at once as there may be frames for soon.
class pair_keys {
public:
    pair_keys() noexcept = default;
    pair_keys(pair_keys&&) noexcept = default;
    pair_keys& operator=(pair_keys&&) = delete;
    PEERKIT_DECL ~pair_keys();

    /// Null if there is none yet.
    [[nodiscard]] crypto::pair_key const* find(membership::slot at) const noexcept {
        if (at / rows >= blocks_.size() || !blocks_[at / rows]) return nullptr;
        crypto::pair_key const& key = (*blocks_[at / rows])[at % rows];
        // No key begins with so many zeros. If one did, it would be worked out each time.
        return load_big<std::uint64_t>(key.data()) == 0 ? nullptr : &key;
    }
    PEERKIT_DECL crypto::pair_key const* set(membership::slot at, crypto::pair_key const& key);
    PEERKIT_DECL void forget(membership::slot at) noexcept;

    /// Loads a key ahead.
    PEERKIT_DECL void expect(membership::slot at) const noexcept;

private:
    static constexpr std::size_t rows = 128;
    /// Aligned, so that each key lies in one cache line and `expect` loads all of it.
    struct alignas(sizeof(crypto::pair_key)) block : std::array<crypto::pair_key, rows> {};

    membership::detail::plain_vector<std::unique_ptr<block>> blocks_;
};

/// Overwrites a secret, also where the compiler sees that nobody reads it any more.
PEERKIT_DECL void wipe(byte_span secret) noexcept;

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/impl/connections/pair_keys.ipp>
#endif

#endif
