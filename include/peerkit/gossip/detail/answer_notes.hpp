// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Records what the policies of a node answer, so that a replay needs neither its keys nor its host.
#ifndef PEERKIT_GOSSIP_DETAIL_ANSWER_NOTES_HPP
#define PEERKIT_GOSSIP_DETAIL_ANSWER_NOTES_HPP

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
namespace gossip {

/// Records what was opened, what is about to be sealed, and the key that the other side has proven; not the keys that
/// seal.
class recorded_stream_keys final : public crypto::stream_keys {
public:
    recorded_stream_keys(std::unique_ptr<crypto::stream_keys> inner, flight_recorder& recorder) noexcept
        : inner_{std::move(inner)}, recorder_{&recorder} {}

    [[nodiscard]] result<std::size_t> write(byte_view payload, byte_span room) noexcept override;
    [[nodiscard]] result<byte_view> read(byte_span message) noexcept override;
    [[nodiscard]] proven_key ours() const noexcept override { return inner_->ours(); }
    [[nodiscard]] proven_key theirs() const noexcept override;
    void seal(byte_span text) noexcept override;
    [[nodiscard]] bool open(byte_span text) noexcept override;

private:
    std::unique_ptr<crypto::stream_keys> inner_;
    flight_recorder* recorder_;
};

/// Passes on the answers of policies and records them. Without a recorder it only passes them on. Signatures of other
/// nodes are not recorded: a replay checks them again, because that needs no secret.
class answer_notes {
public:
    /// @param recorder must outlive this object; null: there is none
    explicit answer_notes(flight_recorder* recorder) noexcept : to_{recorder} {}

    std::uint64_t drew(std::uint64_t word) const {
        if (to_ != nullptr) to_->drew(word);
        return word;
    }
    std::uint32_t used_key(std::uint32_t id) const {
        if (to_ != nullptr) to_->used_key(id);
        return id;
    }
    [[nodiscard]] bool decided(bool yes, answer_kind if_yes, answer_kind if_not) const;
    [[nodiscard]] crypto::signature signed_by_us(crypto::signature const& made) const;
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
    void began_run(crypto::run_key const& key) const;
    [[nodiscard]] result<std::unique_ptr<crypto::stream_keys>> keyed(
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
    void record_opening(crypto::seal_state how, byte_span text_then_tag) const;
    [[nodiscard]] static byte_view plain(byte_span text_then_tag) noexcept;

    flight_recorder* to_;
};

#ifdef PEERKIT_ENGINE_BODIES
PEERKIT_INLINE result<std::size_t> recorded_stream_keys::write(byte_view payload, byte_span room) noexcept {
    recorder_->sealing({}, {}, payload);
    auto const size = inner_->write(payload, room);
    recorder_->drew(size.value_or(0));
    return size;
}

PEERKIT_INLINE result<byte_view> recorded_stream_keys::read(byte_span message) noexcept {
    auto const payload = inner_->read(message);
    if (payload)
        recorder_->opened(*payload);
    else
        recorder_->answered(answer_kind::forged);
    return payload;
}

PEERKIT_INLINE crypto::stream_keys::proven_key recorded_stream_keys::theirs() const noexcept {
    proven_key const key = inner_->theirs();
    recorder_->opened(key);
    return key;
}

PEERKIT_INLINE void recorded_stream_keys::seal(byte_span text) noexcept {
    recorder_->sealing({}, {}, text.first(text.size() - tag));
    inner_->seal(text);
}

PEERKIT_INLINE bool recorded_stream_keys::open(byte_span text) noexcept {
    bool const opens = inner_->open(text);
    if (opens)
        recorder_->opened(text.first(text.size() - tag));
    else
        recorder_->answered(answer_kind::forged);
    return opens;
}

PEERKIT_INLINE bool answer_notes::decided(bool yes, answer_kind if_yes, answer_kind if_not) const {
    if (to_ != nullptr) to_->answered(yes ? if_yes : if_not);
    return yes;
}

PEERKIT_INLINE crypto::signature answer_notes::signed_by_us(crypto::signature const& made) const {
    if (to_ != nullptr) to_->made_signature(made);
    return made;
}

PEERKIT_INLINE void answer_notes::record_opening(crypto::seal_state how, byte_span text_then_tag) const {
    to_->answered(how == crypto::seal_state::no_key ? answer_kind::key_unknown : answer_kind::key_known);
    if (how == crypto::seal_state::opened) to_->opened(plain(text_then_tag));
    if (how == crypto::seal_state::forged) to_->answered(answer_kind::forged);
}

PEERKIT_INLINE void answer_notes::began_run(crypto::run_key const& key) const {
    for (std::size_t i = 0; i < key.size(); i += 8) drew(load_big<std::uint64_t>(key.data() + i));
}

PEERKIT_INLINE result<std::unique_ptr<crypto::stream_keys>> answer_notes::keyed(
    result<std::unique_ptr<crypto::stream_keys>> made) const {
    if (to_ == nullptr) return made;
    to_->answered(made ? answer_kind::key_known : answer_kind::key_unknown);
    if (made) *made = std::make_unique<recorded_stream_keys>(std::move(*made), *to_);
    return made;
}

PEERKIT_INLINE byte_view answer_notes::plain(byte_span text_then_tag) noexcept {
    return text_then_tag.first(text_then_tag.size() - wire::envelope::tail);
}
#endif

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
