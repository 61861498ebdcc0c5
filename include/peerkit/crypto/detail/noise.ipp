// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of crypto/detail/noise.hpp.
#ifndef PEERKIT_CRYPTO_DETAIL_NOISE_IPP
#define PEERKIT_CRYPTO_DETAIL_NOISE_IPP

#include <peerkit/crypto/detail/noise.hpp>
#include <peerkit/crypto/sodium.hpp>

#include <span>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace crypto {
namespace detail {

/// HKDF with HMAC-SHA-256, as Noise defines it: up to three keys that follow from `chain` and `secret`.
PEERKIT_DECL void derive_keys(secret_bytes<32> const& chain, byte_view secret,
                              std::span<secret_bytes<32>> out) noexcept {
    auto const hmac = [](secret_bytes<32> const& key, byte_view first, byte_view second, secret_bytes<32>& to) {
        crypto_auth_hmacsha256_state state;
        crypto_auth_hmacsha256_init(&state, key.data(), key.view().size());
        crypto_auth_hmacsha256_update(&state, raw(first.data()), first.size());
        crypto_auth_hmacsha256_update(&state, raw(second.data()), second.size());
        crypto_auth_hmacsha256_final(&state, to.data());
        sodium_memzero(&state, sizeof state);
    };
    secret_bytes<32> extracted;
    hmac(chain, secret, {}, extracted);
    byte_view before;
    for (std::size_t i = 0; i < out.size(); ++i) {
        std::array const number{static_cast<std::byte>(i + 1)};
        hmac(extracted, before, number, out[i]);
        before = out[i].view();
    }
}

} // namespace detail

PEERKIT_DECL result<exchange_keys> exchange_keys::generate() noexcept {
    if (auto const ready = ensure_sodium(); !ready) return fail(ready.error());
    secret_bytes<size> secret;
    randombytes_buf(secret.data(), size);
    return exchange_keys{std::move(secret)};
}

PEERKIT_DECL exchange_keys::exchange_keys(secret_bytes<size> secret) noexcept : secret_{std::move(secret)} {
    crypto_scalarmult_base(detail::raw(open_.data()), secret_.data());
}

PEERKIT_DECL bool exchange_keys::agree(byte_view theirs, secret_bytes<size>& shared) const noexcept {
    return crypto_scalarmult(shared.data(), secret_.data(), detail::raw(theirs.data())) == 0;
}

namespace detail {

/// Four zero bytes, then the number of the message, lowest byte first.
PEERKIT_DECL std::array<unsigned char, 12> message_nonce(std::uint64_t count) noexcept {
    std::array<unsigned char, 12> nonce{};
    for (std::size_t i = 0; i < 8; ++i) nonce[4 + i] = static_cast<unsigned char>(count >> (8 * i));
    return nonce;
}

} // namespace detail

PEERKIT_DECL void message_cipher::seal(byte_view ad, byte_span text) noexcept {
    auto const nonce = detail::message_nonce(count_++);
    crypto_aead_chacha20poly1305_ietf_encrypt(detail::raw(text.data()), nullptr, detail::raw(text.data()),
                                              text.size() - tag, detail::raw(ad.data()), ad.size(), nullptr,
                                              nonce.data(), key_.data());
}

PEERKIT_DECL bool message_cipher::open(byte_view ad, byte_span text) noexcept {
    auto const nonce = detail::message_nonce(count_++);
    return text.size() >= tag && crypto_aead_chacha20poly1305_ietf_decrypt(
                                     detail::raw(text.data()), nullptr, nullptr, detail::raw(text.data()), text.size(),
                                     detail::raw(ad.data()), ad.size(), nonce.data(), key_.data()) == 0;
}

PEERKIT_DECL noise_handshake::noise_handshake(side which, byte_view prologue, secret_bytes<32> const& shared,
                                              exchange_keys const& own, secret_bytes<32> once) noexcept
    : side_{which}, own_{&own}, once_secret_{std::move(once)} {
    constexpr std::string_view name = "Noise_XXpsk0_25519_ChaChaPoly_SHA256";
    crypto_hash_sha256(detail::raw(transcript_.data()), detail::raw(as_bytes(name).data()), name.size());
    copy_bytes(transcript_, chain_.span());
    mix_hash(prologue);
    mix_key_and_hash(shared.view());
}

PEERKIT_DECL void noise_handshake::mix_hash(byte_view bytes) noexcept {
    crypto_hash_sha256_state state;
    crypto_hash_sha256_init(&state);
    crypto_hash_sha256_update(&state, detail::raw(transcript_.data()), transcript_.size());
    crypto_hash_sha256_update(&state, detail::raw(bytes.data()), bytes.size());
    crypto_hash_sha256_final(&state, detail::raw(transcript_.data()));
}

PEERKIT_DECL void noise_handshake::mix_key(byte_view secret) noexcept {
    std::array<secret_bytes<32>, 2> keys;
    detail::derive_keys(chain_, secret, keys);
    chain_ = std::move(keys[0]);
    cipher_ = message_cipher{std::move(keys[1])};
}

PEERKIT_DECL void noise_handshake::mix_key_and_hash(byte_view secret) noexcept {
    std::array<secret_bytes<32>, 3> keys;
    detail::derive_keys(chain_, secret, keys);
    chain_ = std::move(keys[0]);
    mix_hash(keys[1].view());
    cipher_ = message_cipher{std::move(keys[2])};
}

PEERKIT_DECL bool noise_handshake::mix_agreed(exchange_keys const& ours, byte_view theirs) noexcept {
    secret_bytes<32> shared;
    if (!ours.agree(theirs, shared)) return false;
    mix_key(shared.view());
    return true;
}

PEERKIT_DECL void noise_handshake::seal(byte_span text_then_tag) noexcept {
    cipher_.seal(transcript_, text_then_tag);
    mix_hash(text_then_tag);
}

PEERKIT_DECL bool noise_handshake::open(byte_span text_then_tag) noexcept {
    hash const before = transcript_;
    mix_hash(text_then_tag);
    return cipher_.open(before, text_then_tag);
}

PEERKIT_DECL bool noise_handshake::mix_static() noexcept {
    bool const ours = writes_next();
    return ours ? mix_agreed(*own_, theirs_once_) : mix_agreed(*once_, theirs_);
}

PEERKIT_DECL result<std::size_t> noise_handshake::write(byte_view payload, byte_span room) noexcept {
    std::size_t size = 0;
    auto const put = [&](byte_view bytes) {
        byte_span const where = room.subspan(size, bytes.size());
        copy_bytes(bytes, where);
        size += bytes.size();
        return where;
    };
    auto const put_sealed = [&](byte_view bytes) {
        std::size_t const begin = size;
        (void)put(bytes);
        size += message_cipher::tag;
        seal(room.subspan(begin, size - begin));
    };
    if (step_ < 2) {
        once_.emplace(std::move(once_secret_));
        mix_hash(put(once_->open()));
        mix_key(once_->open());
    }
    if (step_ == 1 && !mix_agreed(*once_, theirs_once_)) return fail(crypto_error::forged, 0, "handshake");
    if (step_ > 0) {
        put_sealed(own_->open());
        if (!mix_static()) return fail(crypto_error::forged, 0, "handshake");
    }
    put_sealed(payload);
    ++step_;
    return size;
}

PEERKIT_DECL result<byte_view> noise_handshake::read(byte_span message) noexcept {
    auto const forged = [] { return fail(crypto_error::forged, 0, "handshake"); };
    std::size_t const keys = (step_ < 2 ? 32U : 0U) + (step_ > 0 ? 32U + message_cipher::tag : 0U);
    if (message.size() < keys + message_cipher::tag) return forged();
    if (step_ < 2) {
        copy_bytes(message.first(32), theirs_once_);
        message = message.subspan(32);
        mix_hash(theirs_once_);
        mix_key(theirs_once_);
    }
    if (step_ == 1 && (!once_ || !mix_agreed(*once_, theirs_once_))) return forged();
    if (step_ > 0) {
        byte_span const sealed = message.first(32 + message_cipher::tag);
        message = message.subspan(sealed.size());
        if (!open(sealed)) return forged();
        copy_bytes(sealed.first(32), theirs_);
        if (!mix_static()) return forged();
    }
    if (!open(message)) return forged();
    ++step_;
    return message.first(message.size() - message_cipher::tag);
}

PEERKIT_DECL noise_handshake::ciphers noise_handshake::finish() noexcept {
    std::array<secret_bytes<32>, 2> keys;
    detail::derive_keys(chain_, {}, keys);
    chain_.wipe();
    message_cipher dialer{std::move(keys[0])};
    message_cipher acceptor{std::move(keys[1])};
    if (side_ == side::dials) return {std::move(dialer), std::move(acceptor)};
    return {std::move(acceptor), std::move(dialer)};
}

PEERKIT_DECL stream_home::~stream_home() {
    while (count_ != 0) ::operator delete(free_[--count_]);
}

PEERKIT_DECL void* stream_home::take(std::size_t size) {
    if (count_ == 0) {
        while (count_ != at_once) free_[count_++] = ::operator new(size);
    }
    return free_[--count_];
}

PEERKIT_DECL void stream_home::give_back(void* memory) noexcept {
    if (count_ == free_.size()) return ::operator delete(memory);
    free_[count_++] = memory;
}

/// The handshake of one stream, and then the keys of its frames.
class noise_stream final : public stream_keys {
public:
    noise_stream(stream_side side, byte_view prologue, secret_bytes<32> const& shared,
                 std::shared_ptr<stream_home> home, secret_bytes<32> once) noexcept
        : home_{std::move(home)}, handshake_{side, prologue, shared, home_->own(), std::move(once)} {}

    /// Wipes the keys and gives the memory back to the node.
    static void operator delete(noise_stream* ended, std::destroying_delete_t) noexcept {
        std::shared_ptr<stream_home> const home = ended->home_;
        std::destroy_at(ended);
        home->give_back(ended);
    }

    [[nodiscard]] result<std::size_t> write(byte_view payload, byte_span room) noexcept override {
        auto const size = handshake_.write(payload, room);
        if (handshake_.done()) frames_ = handshake_.finish();
        return size;
    }

    [[nodiscard]] result<byte_view> read(byte_span message) noexcept override {
        auto const payload = handshake_.read(message);
        if (handshake_.done()) frames_ = handshake_.finish();
        return payload;
    }

    [[nodiscard]] proven_key ours() const noexcept override { return home_->own().open(); }
    [[nodiscard]] proven_key theirs() const noexcept override { return handshake_.theirs(); }
    void seal(byte_span text) noexcept override { frames_.sends.seal({}, text); }
    [[nodiscard]] bool open(byte_span text) noexcept override { return frames_.receives.open({}, text); }

private:
    std::shared_ptr<stream_home> home_;
    noise_handshake handshake_;
    noise_handshake::ciphers frames_{};
};

PEERKIT_DECL std::unique_ptr<stream_keys> make_noise_stream(stream_side side, byte_view prologue,
                                                            secret_bytes<32> const& shared,
                                                            std::shared_ptr<stream_home> home, secret_bytes<32> once) {
    void* const memory = home->take(sizeof(noise_stream));
    return std::unique_ptr<stream_keys>{::new (memory)
                                            noise_stream{side, prologue, shared, std::move(home), std::move(once)}};
}

} // namespace crypto
PEERKIT_END_NAMESPACE

#endif
