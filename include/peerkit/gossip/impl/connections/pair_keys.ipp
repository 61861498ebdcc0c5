// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/detail/connections/pair_keys.hpp.
#ifndef PEERKIT_GOSSIP_IMPL_CONNECTIONS_PAIR_KEYS_IPP
#define PEERKIT_GOSSIP_IMPL_CONNECTIONS_PAIR_KEYS_IPP

#include <peerkit/gossip/detail/connections/pair_keys.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL void pair_keys::expect(membership::slot at) const noexcept {
    if (at / rows < blocks_.size() && blocks_[at / rows]) prefetch(&(*blocks_[at / rows])[at % rows]);
}

PEERKIT_DECL pair_keys::~pair_keys() {
    for (auto const& held : blocks_) {
        if (!held) continue;
        for (crypto::pair_key& key : *held) wipe(key);
    }
}

PEERKIT_DECL crypto::pair_key const* pair_keys::set(membership::slot at, crypto::pair_key const& key) {
    while (at / rows >= blocks_.size()) blocks_.emplace_back();
    if (!blocks_[at / rows]) blocks_[at / rows] = std::make_unique<block>();
    crypto::pair_key& held = (*blocks_[at / rows])[at % rows];
    held = key;
    return &held;
}

PEERKIT_DECL void pair_keys::forget(membership::slot at) noexcept {
    if (find(at) != nullptr) wipe((*blocks_[at / rows])[at % rows]);
}

PEERKIT_DECL void wipe(byte_span secret) noexcept {
    std::byte volatile* const at = secret.data();
    for (std::size_t i = 0; i < secret.size(); ++i) at[i] = std::byte{0};
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
