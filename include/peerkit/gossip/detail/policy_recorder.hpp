// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Records what the policies of a node answer, so that a replay needs neither its keys nor its host.
#ifndef PEERKIT_GOSSIP_DETAIL_POLICY_RECORDER_HPP
#define PEERKIT_GOSSIP_DETAIL_POLICY_RECORDER_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/crypto/frame.hpp>
#include <peerkit/crypto/pairing.hpp>
#include <peerkit/crypto/sealing.hpp>
#include <peerkit/crypto/signing.hpp>
#include <peerkit/crypto/stream_keys.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/flight_recorder.hpp>
#include <peerkit/gossip/recorded_kinds.hpp>
#include <peerkit/wire/envelope.hpp>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// Records what was opened, what is about to be sealed, and the key that the other side has proven; not the keys that
/// seal.
class recorded_stream_keys final : public crypto::stream_keys {
public:
    recorded_stream_keys(std::unique_ptr<crypto::stream_keys> inner, flight_recorder& recorder) noexcept
        : inner_{std::move(inner)}, recorder_{&recorder} {}

    [[nodiscard]] PEERKIT_DECL result<std::size_t> write(byte_view payload, byte_span room) noexcept override;
    [[nodiscard]] PEERKIT_DECL result<byte_view> read(byte_span message) noexcept override;
    [[nodiscard]] proven_key ours() const noexcept override { return inner_->ours(); }
    [[nodiscard]] PEERKIT_DECL proven_key theirs() const noexcept override;
    PEERKIT_DECL void seal(byte_span text) noexcept override;
    [[nodiscard]] PEERKIT_DECL bool open(byte_span text) noexcept override;

private:
    std::unique_ptr<crypto::stream_keys> inner_;
    flight_recorder* recorder_;
};

/// Passes on the answers of policies and records them. Without a recorder it only passes them on. Signatures of other
/// nodes are not recorded: a replay checks them again, because that needs no secret.
class policy_recorder {
public:
    /// @param recorder must outlive this object; null: there is none
    explicit policy_recorder(flight_recorder* recorder) noexcept : to_{recorder} {}

    std::uint64_t drew(std::uint64_t word) const {
        if (to_ != nullptr) to_->drew(word);
        return word;
    }
    std::uint32_t used_key(std::uint32_t id) const {
        if (to_ != nullptr) to_->used_key(id);
        return id;
    }
    [[nodiscard]] PEERKIT_DECL bool decided(bool yes, answer_kind if_yes, answer_kind if_not) const;
    [[nodiscard]] PEERKIT_DECL crypto::signature signed_by_us(crypto::signature const& made) const;
    /// Calls `seal()`, which encrypts the text.
    template <typename Seal>
    void sealed(crypto::nonce_view nonce, byte_view ad, byte_span text_then_tag, Seal&& seal) const {
        if (to_ == nullptr) [[likely]]
            return seal();
        record_sealing(nonce, ad, text_then_tag, seal);
    }
    [[nodiscard]] crypto::seal_state opened(crypto::seal_state how, byte_span text_then_tag) const {
        if (to_ != nullptr) record_opening(how, text_then_tag);
        return how;
    }
    /// The key of a run, which other members get to know.
    PEERKIT_DECL void began_run(crypto::run_key const& key) const;
    [[nodiscard]] PEERKIT_DECL result<std::unique_ptr<crypto::stream_keys>> keyed(
        result<std::unique_ptr<crypto::stream_keys>> made) const;

private:
    template <typename Seal>
    [[gnu::noinline]] void record_sealing(crypto::nonce_view nonce, byte_view ad, byte_span text_then_tag,
                                          Seal seal) const {
        byte_view const text = plain(text_then_tag);
        to_->sealing(nonce, ad, text);
        seal();
        if (text.empty()) to_->opened(text_then_tag); // the tag of an empty text is sent in another frame
    }
    PEERKIT_DECL void record_opening(crypto::seal_state how, byte_span text_then_tag) const;
    [[nodiscard]] PEERKIT_DECL static byte_view plain(byte_span text_then_tag) noexcept;

    flight_recorder* to_;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/impl/policy_recorder.ipp>
#endif

#endif
