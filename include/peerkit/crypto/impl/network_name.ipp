// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of crypto/network_name.hpp.
#ifndef PEERKIT_CRYPTO_IMPL_NETWORK_NAME_IPP
#define PEERKIT_CRYPTO_IMPL_NETWORK_NAME_IPP

#include <peerkit/crypto/network_name.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace crypto {

PEERKIT_DECL network_id network_id_of(std::string_view name) noexcept {
    constexpr std::string_view domain{"peerkit/network/1\0", 18};
    network_id id;
    crypto_generichash_state state;
    crypto_generichash_init(&state, nullptr, 0, id.bytes.size());
    crypto_generichash_update(&state, detail::raw(as_bytes(domain).data()), domain.size());
    crypto_generichash_update(&state, detail::raw(as_bytes(name).data()), name.size());
    crypto_generichash_final(&state, detail::raw(id.bytes.data()), id.bytes.size());
    return id;
}

} // namespace crypto
PEERKIT_END_NAMESPACE

#endif
