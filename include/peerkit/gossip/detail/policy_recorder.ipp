// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of gossip/detail/policy_recorder.hpp.
#ifndef PEERKIT_GOSSIP_DETAIL_POLICY_RECORDER_IPP
#define PEERKIT_GOSSIP_DETAIL_POLICY_RECORDER_IPP

#include <peerkit/gossip/detail/policy_recorder.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL result<std::size_t> recorded_stream_keys::write(byte_view payload, byte_span buffer) noexcept {
    recorder_->sealing({}, {}, payload);
    auto const size = inner_->write(payload, buffer);
    recorder_->drew(size.value_or(0));
    return size;
}

PEERKIT_DECL result<byte_view> recorded_stream_keys::read(byte_span message) noexcept {
    auto const payload = inner_->read(message);
    if (payload)
        recorder_->opened(*payload);
    else
        recorder_->answered(answer_kind::forged);
    return payload;
}

PEERKIT_DECL crypto::stream_keys::proven_key recorded_stream_keys::theirs() const noexcept {
    proven_key const key = inner_->theirs();
    recorder_->opened(key);
    return key;
}

PEERKIT_DECL void recorded_stream_keys::seal(byte_span text) noexcept {
    recorder_->sealing({}, {}, text.first(text.size() - tag));
    inner_->seal(text);
}

PEERKIT_DECL bool recorded_stream_keys::open(byte_span text) noexcept {
    bool const authentic = inner_->open(text);
    if (authentic)
        recorder_->opened(text.first(text.size() - tag));
    else
        recorder_->answered(answer_kind::forged);
    return authentic;
}

PEERKIT_DECL bool policy_recorder::decided(bool outcome, answer_kind if_true, answer_kind if_false) const {
    if (recorder_ != nullptr) recorder_->answered(outcome ? if_true : if_false);
    return outcome;
}

PEERKIT_DECL crypto::signature policy_recorder::signed_by_us(crypto::signature const& signature) const {
    if (recorder_ != nullptr) recorder_->made_signature(signature);
    return signature;
}

PEERKIT_DECL void policy_recorder::record_opening(crypto::seal_state state, byte_span text_then_tag) const {
    recorder_->answered(state == crypto::seal_state::no_key ? answer_kind::key_unknown : answer_kind::key_known);
    if (state == crypto::seal_state::opened) recorder_->opened(without_tag(text_then_tag));
    if (state == crypto::seal_state::forged) recorder_->answered(answer_kind::forged);
}

PEERKIT_DECL void policy_recorder::began_run(crypto::run_key const& key) const {
    for (std::size_t i = 0; i < key.size(); i += 8) drew(load_big<std::uint64_t>(key.data() + i));
}

PEERKIT_DECL result<std::unique_ptr<crypto::stream_keys>> policy_recorder::keyed(
    result<std::unique_ptr<crypto::stream_keys>> keys) const {
    if (recorder_ == nullptr) return keys;
    recorder_->answered(keys ? answer_kind::key_known : answer_kind::key_unknown);
    if (keys) *keys = std::make_unique<recorded_stream_keys>(std::move(*keys), *recorder_);
    return keys;
}

PEERKIT_DECL byte_view policy_recorder::without_tag(byte_span text_then_tag) noexcept {
    return text_then_tag.first(text_then_tag.size() - wire::envelope::tail);
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
