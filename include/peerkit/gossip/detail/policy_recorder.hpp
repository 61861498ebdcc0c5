// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Records the results of a node's policies, so that a replay needs neither its keys nor the application.
#ifndef PEERKIT_GOSSIP_DETAIL_POLICY_RECORDER_HPP
#define PEERKIT_GOSSIP_DETAIL_POLICY_RECORDER_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/crypto/detail/frame.hpp>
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

/// Decorates a TCP connection's cipher to record its plaintext and the peer's authenticated key, but no secret key.
class recorded_stream_keys final : public crypto::stream_keys {
public:
    recorded_stream_keys(std::unique_ptr<crypto::stream_keys> inner, flight_recorder& recorder) noexcept
        : inner_{std::move(inner)}, recorder_{&recorder} {}

    [[nodiscard]] PEERKIT_DECL result<std::size_t> write(byte_view payload, byte_span buffer) noexcept override;
    [[nodiscard]] PEERKIT_DECL result<byte_view> read(byte_span message) noexcept override;
    [[nodiscard]] proven_key ours() const noexcept override { return inner_->ours(); }
    [[nodiscard]] PEERKIT_DECL proven_key theirs() const noexcept override;
    PEERKIT_DECL void seal(byte_span text) noexcept override;
    [[nodiscard]] PEERKIT_DECL bool open(byte_span text) noexcept override;

private:
    std::unique_ptr<crypto::stream_keys> inner_;
    flight_recorder* recorder_;
};

/// Each function records a policy's result, if there is a recorder, and passes it on. Signature checks are not
/// recorded: they need no secret, so a replay repeats them.
class policy_recorder {
public:
    /// @param recorder must outlive this object; may be null
    explicit policy_recorder(flight_recorder* recorder) noexcept : recorder_{recorder} {}

    std::uint64_t drew(std::uint64_t word) const {
        if (recorder_ != nullptr) recorder_->drew(word);
        return word;
    }
    std::uint32_t used_key(std::uint32_t id) const {
        if (recorder_ != nullptr) recorder_->used_key(id);
        return id;
    }
    [[nodiscard]] PEERKIT_DECL bool decided(bool outcome, answer_kind if_true, answer_kind if_false) const;
    [[nodiscard]] PEERKIT_DECL crypto::signature signed_by_us(crypto::signature const& signature) const;
    /// Records the plaintext before `seal()` encrypts it in place.
    template <typename Seal>
    void sealed(crypto::nonce_view nonce, byte_view ad, byte_span text_then_tag, Seal&& seal) const {
        if (recorder_ == nullptr) [[likely]]
            return seal();
        record_sealing(nonce, ad, text_then_tag, seal);
    }
    [[nodiscard]] crypto::seal_state opened(crypto::seal_state state, byte_span text_then_tag) const {
        if (recorder_ != nullptr) record_opening(state, text_then_tag);
        return state;
    }
    /// Records a session's public key.
    PEERKIT_DECL void began_run(crypto::run_key const& key) const;
    [[nodiscard]] PEERKIT_DECL result<std::unique_ptr<crypto::stream_keys>> keyed(
        result<std::unique_ptr<crypto::stream_keys>> keys) const;

private:
    template <typename Seal>
    [[gnu::noinline]] void record_sealing(crypto::nonce_view nonce, byte_view ad, byte_span text_then_tag,
                                          Seal seal) const {
        byte_view const text = without_tag(text_then_tag);
        recorder_->sealing(nonce, ad, text);
        seal();
        if (text.empty()) recorder_->opened(text_then_tag); // such a tag is a MAC, and is sent inside another frame
    }
    PEERKIT_DECL void record_opening(crypto::seal_state state, byte_span text_then_tag) const;
    [[nodiscard]] PEERKIT_DECL static byte_view without_tag(byte_span text_then_tag) noexcept;

    flight_recorder* recorder_;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/detail/policy_recorder.ipp>
#endif

#endif
