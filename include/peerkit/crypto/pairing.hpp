// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Keys that only two members share. With them, no member can send packets in the name of another.
#ifndef PEERKIT_CRYPTO_PAIRING_HPP
#define PEERKIT_CRYPTO_PAIRING_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/detail/word_hash.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/network_id.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/core/rng.hpp>
#include <peerkit/crypto/detail/frame.hpp>
#include <peerkit/crypto/sealing.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/wire/detail/record_block.hpp>
#include <peerkit/wire/envelope.hpp>

#include <array>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace crypto {

/// A temporary public key. A node announces it for its current run.
using run_key = std::array<std::byte, wire::run_block::key_size>;
/// The secret that two nodes share for the current run of both.
using pair_key = std::array<std::byte, 32>;

/// Another node and its temporary public key, as its signed record has them.
struct run_of {
    node_id id{};
    byte_view key{}; ///< 32 bytes
};

/// The temporary keys of one run of a node.
///
/// `run.key()` returns the public key. `run.agree(network, self, other, made)` writes the secret that this node shares
/// with another one to `made`, and returns false if the public key of the other is invalid. Both nodes get the same
/// secret.
template <typename T>
concept RunKeys = std::move_constructible<T> && requires(T const& run, network_id const& network, node_id const& self,
                                                         run_of const& other, pair_key& made) {
    { run.key() } noexcept -> std::convertible_to<run_key const&>;
    { run.agree(network, self, other, made) } noexcept -> std::same_as<bool>;
};

/// A `FrameSealing` that also has keys for each pair of members. Model: `xchacha_sealing`.
///
/// `sealing.begin_run()` returns new `RunKeys` as a `result`. `seal` and `open` take the secret of the two nodes as an
/// additional first argument, and need both this secret and the network key. With a sealing that is not a
/// `PairSealing`, each member can send packets in the name of all others.
template <typename T>
concept PairSealing = FrameSealing<T> && requires(T const& sealing, pair_key const& pair, std::uint32_t id,
                                                  nonce_view nonce, byte_view ad, byte_span text_then_tag) {
    { sealing.begin_run() } noexcept;
    requires RunKeys<typename decltype(sealing.begin_run())::value_type>;
    { sealing.seal(pair, nonce, ad, text_then_tag) } noexcept -> std::same_as<void>;
    { sealing.open(pair, id, nonce, ad, text_then_tag) } noexcept -> std::same_as<bool>;
};

namespace detail {

template <typename Class, typename Member>
void member_of(Member Class::*);

/// True if `T` declares `begin_run` itself, and so means to be a `PairSealing`.
template <typename T>
concept DeclaresBeginRun = requires { detail::member_of<T>(&T::begin_run); };

} // namespace detail

/// Replaces the temporary keys if the sealing is not a `PairSealing`. It is not secret: anyone can make the same keys.
/// Models `RunKeys`.
///
/// @par Example
/// @code
/// crypto::run_key const key = crypto::plain_run{id, session}.key();
/// @endcode
class plain_run {
public:
    /// Makes the key of the run of `self` that began with the incarnation `session`.
    plain_run(node_id const& self, std::uint64_t session) noexcept {
        word_hash hash{session};
        hash.part(self.bytes);
        seeded_rng words{hash.value()};
        for (std::size_t i = 0; i < key_.size(); i += 8) store_big(key_.data() + i, words());
    }

    /// Returns the public key.
    [[nodiscard]] run_key const& key() const noexcept { return key_; }
    /// Makes the key for a pair of nodes. Always returns true.
    [[nodiscard]] bool agree(network_id const& network, node_id const&, run_of const& other,
                             pair_key& made) const noexcept {
        for (std::size_t i = 0; i < made.size(); ++i)
            made[i] = key_[i] ^ other.key[i] ^ network.bytes[i % network.bytes.size()];
        return true;
    }

private:
    run_key key_{};
};

namespace detail {

/// Additional data, and after it what two runs have in common.
class bound_data {
public:
    bound_data(byte_view ad, pair_key const& pair) noexcept : size_{ad.size() + pair.size()} {
        copy_bytes(ad, bytes_);
        copy_bytes(pair, byte_span{bytes_}.subspan(ad.size()));
    }
    [[nodiscard]] byte_view bytes() const noexcept { return byte_view{bytes_}.first(size_); }

private:
    std::array<std::byte, wire::additional_data::datagram_size + sizeof(pair_key)> bytes_;
    std::size_t size_;
};

/// What the engine asks of its sealing policy, whether that has keys for pairs or not.
template <FrameSealing Sealing>
class pairing {
public:
    [[nodiscard]] result<run_key> begin(Sealing const&, node_id const& self, std::uint64_t session) noexcept {
        run_ = plain_run{self, session};
        return run_.key();
    }
    [[nodiscard]] bool agree(network_id const& network, node_id const& self, run_of const& other,
                             pair_key& made) const noexcept {
        return run_.agree(network, self, other, made);
    }
    static void seal(Sealing const& with, pair_key const& pair, nonce_view nonce, byte_view ad,
                     byte_span text_then_tag) noexcept {
        bound_data const bound{ad, pair};
        with.seal(nonce, bound.bytes(), text_then_tag);
    }
    [[nodiscard]] static seal_state open(Sealing const& with, pair_key const& pair, std::uint32_t id, nonce_view nonce,
                                         byte_view ad, byte_span text_then_tag) noexcept {
        bound_data const bound{ad, pair};
        return open_with(with, id, nonce, bound.bytes(), text_then_tag);
    }

private:
    plain_run run_{{}, 0};
};

template <PairSealing Sealing>
class pairing<Sealing> {
public:
    [[nodiscard]] result<run_key> begin(Sealing const& with, node_id const&, std::uint64_t) noexcept {
        auto begun = with.begin_run();
        if (!begun) return fail(begun.error());
        run_.emplace(std::move(*begun));
        return run_->key();
    }
    [[nodiscard]] bool agree(network_id const& network, node_id const& self, run_of const& other,
                             pair_key& made) const noexcept {
        return run_ && run_->agree(network, self, other, made);
    }
    static void seal(Sealing const& with, pair_key const& pair, nonce_view nonce, byte_view ad,
                     byte_span text_then_tag) noexcept {
        with.seal(pair, nonce, ad, text_then_tag);
    }
    [[nodiscard]] static seal_state open(Sealing const& with, pair_key const& pair, std::uint32_t id, nonce_view nonce,
                                         byte_view ad, byte_span text_then_tag) noexcept {
        if (!with.knows(id)) return seal_state::no_key;
        return with.open(pair, id, nonce, ad, text_then_tag) ? seal_state::opened : seal_state::forged;
    }

private:
    std::optional<typename decltype(std::declval<Sealing const&>().begin_run())::value_type> run_;
};

} // namespace detail

/// Encrypts a datagram for one other member. Works like `seal_frame`.
template <FrameSealing Sealing>
[[nodiscard]] byte_span seal_paired(Sealing const& sealing, pair_key const& pair, wire::envelope fields,
                                    byte_span buffer, std::size_t plain_size) noexcept {
    using wire::envelope;
    byte_span const frame = detail::frame_in(buffer, plain_size);
    if (frame.empty()) return {};
    fields.suite = Sealing::suite;
    fields.key_id = sealing.key_id();
    fields.paired = true;
    fields.encode(std::span<std::byte, envelope::head>{frame.data(), envelope::head});
    detail::pairing<Sealing>::seal(sealing, pair, wire::nonce_of(frame), wire::paired_data_of(frame),
                                   frame.subspan(envelope::head));
    return frame;
}

/// Decrypts a datagram of one other member. Works like `open_frame`.
template <FrameSealing Sealing>
[[nodiscard]] result<opened_frame> open_paired(Sealing const& sealing, pair_key const& pair, byte_span frame) noexcept {
    auto const head = wire::envelope::decode(frame);
    if (!head) return fail(head.error());
    if (!head->paired) return fail(wire::wire_error::bad_flags, 1, "frame flags");
    if (head->suite != Sealing::suite) return fail(wire::wire_error::bad_suite, 1, "suite");
    return detail::open_text(*head, frame, wire::paired_data_of(frame),
                             [&](std::uint32_t key, nonce_view nonce, byte_view ad, byte_span text_then_tag) {
                                 return detail::pairing<Sealing>::open(sealing, pair, key, nonce, ad, text_then_tag);
                             });
}

} // namespace crypto
PEERKIT_END_NAMESPACE

#endif
