// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of crypto/key_ring.hpp.
#ifndef PEERKIT_CRYPTO_DETAIL_KEY_RING_IPP
#define PEERKIT_CRYPTO_DETAIL_KEY_RING_IPP

#include <peerkit/crypto/detail/noise.hpp>
#include <peerkit/crypto/key_ring.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace crypto {

namespace detail {

/// The key of a frame between two members.
[[nodiscard]] inline secret_bytes<32> combined(network_key::subkey const& network, pair_key const& pair) noexcept {
    secret_bytes<32> made;
    byte_span const to = made.span();
    for (std::size_t i = 0; i < to.size(); ++i) to[i] = network.view()[i] ^ pair[i];
    return made;
}

inline void seal_xchacha(unsigned char const* key, nonce_view nonce, byte_view ad, byte_span text_then_tag) noexcept {
    std::size_t const text = text_then_tag.size() - wire::envelope::tail;
    unsigned char* const at = raw(text_then_tag.data());
    crypto_aead_xchacha20poly1305_ietf_encrypt_detached(at, at + text, nullptr, at, text, raw(ad.data()), ad.size(),
                                                        nullptr, raw(nonce.data()), key);
}

[[nodiscard]] inline bool open_xchacha(unsigned char const* key, nonce_view nonce, byte_view ad,
                                       byte_span text_then_tag) noexcept {
    std::size_t const text = text_then_tag.size() - wire::envelope::tail;
    unsigned char* const at = raw(text_then_tag.data());
    return crypto_aead_xchacha20poly1305_ietf_decrypt_detached(at, nullptr, at, text, at + text, raw(ad.data()),
                                                               ad.size(), raw(nonce.data()), key) == 0;
}

} // namespace detail

PEERKIT_DECL bool xchacha_sealing::knows(std::uint32_t id) const noexcept {
    return id == primary_.id || (has_other_ && id == other_.id);
}

PEERKIT_DECL result<void> xchacha_sealing::install(network_key const& key) noexcept {
    slot made{key};
    if (knows(made.id)) {
        slot const& held = made.id == primary_.id ? primary_ : other_;
        if (held.key == made.key) return {};
        return fail(crypto_error::key_id_collision, made.id, "key id");
    }
    if (has_other_) return fail(crypto_error::key_ring_full, made.id, "key id");
    other_ = std::move(made);
    has_other_ = true;
    return {};
}

PEERKIT_DECL result<void> xchacha_sealing::use(std::uint32_t id) noexcept {
    if (!knows(id)) return fail(crypto_error::no_key, id, "key id");
    if (id != primary_.id) std::swap(primary_, other_);
    return {};
}

PEERKIT_DECL result<void> xchacha_sealing::remove(std::uint32_t id) noexcept {
    if (!knows(id)) return fail(crypto_error::no_key, id, "key id");
    if (id == primary_.id) return fail(crypto_error::key_in_use, id, "key id");
    other_.key.wipe();
    other_.stream_key.wipe();
    has_other_ = false;
    return {};
}

PEERKIT_DECL result<void> xchacha_sealing::replace(network_keys const& with) noexcept {
    xchacha_sealing made{with.first};
    if (with.other) {
        if (auto const taken = made.install(*with.other); !taken) return taken;
    }
    primary_ = std::move(made.primary_);
    other_ = std::move(made.other_); // assignment wipes what was there
    has_other_ = made.has_other_;
    return {};
}

PEERKIT_DECL void xchacha_sealing::seal(nonce_view nonce, byte_view ad, byte_span text_then_tag) const noexcept {
    detail::seal_xchacha(primary_.key.data(), nonce, ad, text_then_tag);
}

PEERKIT_DECL bool xchacha_sealing::open(std::uint32_t id, nonce_view nonce, byte_view ad,
                                        byte_span text_then_tag) const noexcept {
    if (!knows(id)) return false;
    return detail::open_xchacha((id == primary_.id ? primary_ : other_).key.data(), nonce, ad, text_then_tag);
}

PEERKIT_DECL result<std::unique_ptr<stream_keys>> xchacha_sealing::key_stream(stream_side side, std::uint32_t id,
                                                                              byte_view prologue) {
    if (!knows(id)) return fail(crypto_error::no_key, id, "key id");
    if (streams_ == nullptr) {
        auto made = exchange_keys::generate();
        if (!made) return fail(made.error());
        streams_ = std::make_shared<stream_home>(std::move(*made));
    }
    secret_bytes<exchange_keys::size> once;
    randombytes_buf(once.data(), exchange_keys::size);
    slot const& held = id == primary_.id ? primary_ : other_;
    return make_noise_stream(side, prologue, held.stream_key, streams_, std::move(once));
}

PEERKIT_DECL xchacha_sealing::slot::slot(network_key const& from) noexcept
    : id{from.id()}, key{from.for_suite(suite)}, stream_key{from.for_suite(stream_subkey)} {}

PEERKIT_DECL bool x25519_run::agree(network_id const& network, node_id const& self, run_of const& other,
                                    pair_key& made) const noexcept {
    secret_bytes<32> shared;
    if (!keys_.agree(other.key, shared)) return false;
    bool const first = self < other.id; // both sides hash in one order
    constexpr std::string_view domain{"peerkit/pair/2\0", 15};
    crypto_generichash_state hash;
    crypto_generichash_init(&hash, nullptr, 0, made.size());
    for (byte_view const part :
         {as_bytes(domain), byte_view{network.bytes}, shared.view(), byte_view{first ? self.bytes : other.id.bytes},
          byte_view{first ? other.id.bytes : self.bytes}, first ? byte_view{key()} : other.key,
          first ? other.key : byte_view{key()}})
        crypto_generichash_update(&hash, detail::raw(part.data()), part.size());
    crypto_generichash_final(&hash, detail::raw(made.data()), made.size());
    sodium_memzero(&hash, sizeof hash);
    return true;
}

PEERKIT_DECL result<x25519_run> xchacha_sealing::begin_run() const noexcept {
    auto made = exchange_keys::generate();
    if (!made) return fail(made.error());
    return x25519_run{std::move(*made)};
}

PEERKIT_DECL void xchacha_sealing::seal(pair_key const& pair, nonce_view nonce, byte_view ad,
                                        byte_span text_then_tag) const noexcept {
    detail::seal_xchacha(detail::combined(primary_.key, pair).data(), nonce, ad, text_then_tag);
}

PEERKIT_DECL bool xchacha_sealing::open(pair_key const& pair, std::uint32_t id, nonce_view nonce, byte_view ad,
                                        byte_span text_then_tag) const noexcept {
    if (!knows(id)) return false;
    slot const& held = id == primary_.id ? primary_ : other_;
    return detail::open_xchacha(detail::combined(held.key, pair).data(), nonce, ad, text_then_tag);
}

} // namespace crypto
PEERKIT_END_NAMESPACE

#endif
