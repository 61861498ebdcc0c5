// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of crypto/open_network.hpp.
#ifndef PEERKIT_CRYPTO_IMPL_OPEN_NETWORK_IPP
#define PEERKIT_CRYPTO_IMPL_OPEN_NETWORK_IPP

#include <peerkit/crypto/open_network.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace crypto {

PEERKIT_DECL void open_sealing::seal(nonce_view nonce, byte_view ad, byte_span text_then_tag) const noexcept {
    std::size_t const text = text_then_tag.size() - wire::envelope::tail;
    copy_bytes(tag(nonce, ad, text_then_tag.first(text)), text_then_tag.subspan(text));
}

PEERKIT_DECL bool open_sealing::open(std::uint32_t id, nonce_view nonce, byte_view ad,
                                     byte_span text_then_tag) const noexcept {
    std::size_t const text = text_then_tag.size() - wire::envelope::tail;
    return knows(id) && equal(tag(nonce, ad, text_then_tag.first(text)), text_then_tag.subspan(text));
}

PEERKIT_DECL std::array<std::byte, 16> open_sealing::tag(nonce_view nonce, byte_view ad,
                                                         byte_view text) const noexcept {
    std::array<std::byte, 8> ad_size{};
    store_big(ad_size.data(), std::uint64_t{ad.size()});
    crypto_generichash_state state;
    crypto_generichash_init(&state, detail::raw(network_.bytes.data()), network_.bytes.size(), 16);
    crypto_generichash_update(&state, detail::raw(nonce.data()), nonce.size());
    crypto_generichash_update(&state, detail::raw(ad_size.data()), ad_size.size());
    crypto_generichash_update(&state, detail::raw(ad.data()), ad.size());
    crypto_generichash_update(&state, detail::raw(text.data()), text.size());
    std::array<std::byte, 16> made;
    crypto_generichash_final(&state, detail::raw(made.data()), made.size());
    return made;
}

} // namespace crypto
PEERKIT_END_NAMESPACE

#endif
