// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/flight_recorder.hpp.
#ifndef PEERKIT_GOSSIP_DETAIL_FLIGHT_RECORDER_IPP
#define PEERKIT_GOSSIP_DETAIL_FLIGHT_RECORDER_IPP

#include <peerkit/gossip/flight_recorder.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

PEERKIT_DECL std::uint64_t recording_layout::checksum(byte_view bytes) noexcept {
    word_hash hash{checksum_seed};
    hash.part(bytes);
    return hash.value();
}

PEERKIT_DECL void flight_recorder::answered(answer_kind what) {
    if (listening()) answers_.u8(static_cast<std::uint8_t>(what));
}

PEERKIT_DECL void flight_recorder::drew(std::uint64_t word) {
    if (!listening()) return;
    answers_.u8(static_cast<std::uint8_t>(answer_kind::draw));
    answers_.u64(word);
}

PEERKIT_DECL void flight_recorder::used_key(std::uint32_t id) {
    if (!listening() || std::exchange(key_, id) == id) return; // only a change is recorded
    answers_.u8(static_cast<std::uint8_t>(answer_kind::key_id));
    answers_.u32(id);
}

PEERKIT_DECL void flight_recorder::made_signature(byte_view signature) {
    if (!listening()) return;
    answers_.u8(static_cast<std::uint8_t>(answer_kind::signature));
    answers_.raw(signature);
}

PEERKIT_DECL void flight_recorder::opened(byte_view plain) {
    if (!listening()) return;
    answers_.u8(static_cast<std::uint8_t>(answer_kind::opened));
    answers_.block(plain);
}

PEERKIT_DECL void flight_recorder::sealing(byte_view nonce, byte_view ad, byte_view text) noexcept {
    if (listening()) digest_.sealed(nonce, ad, text);
}

PEERKIT_DECL byte_sink& flight_recorder::begin(input_kind what, time_point now) noexcept {
    if (what == input_kind::start) began_ = now;
    phase_ = phase::during_input;
    kind_ = what;
    now_ = now;
    body_.clear();
    return body_;
}

PEERKIT_DECL std::vector<std::byte> flight_recorder::dump() const {
    byte_sink out;
    if (start_.size() == 0) return {};
    out.raw(as_bytes(recording_layout::magic));
    out.u8(recording_layout::format);
    for (auto const part : {PEERKIT_VERSION_MAJOR, PEERKIT_VERSION_MINOR, PEERKIT_VERSION_PATCH})
        out.u8(static_cast<std::uint8_t>(part));
    out.block(birth_.bytes());
    out.u64(dropped_);
    out.u64(dropped_until_);
    out.u64(inputs_ - dropped_);
    out.u32(static_cast<std::uint32_t>(start_.size()));
    out.raw(start_.bytes());
    // The ring holds whole entries, each behind its size: just as they stand in the file.
    std::size_t const first = std::min(used_, ring_.size() - oldest_);
    out.raw(byte_view{ring_}.subspan(oldest_, first));
    out.raw(byte_view{ring_}.first(used_ - first));
    out.u64(recording_layout::checksum(out.bytes()));
    return out.take();
}

PEERKIT_DECL void flight_recorder::renew() noexcept {
    phase_ = phase::making;
    birth_.clear(), start_.clear(), body_.clear(), answers_.clear(), digest_.clear();
    oldest_ = used_ = 0;
    inputs_ = dropped_ = dropped_until_ = 0;
    key_.reset();
}

PEERKIT_DECL void flight_recorder::end(outbox const& out, std::size_t sent, std::size_t told, std::uint64_t returned,
                                       time_point deadline) {
    digest_.actions(out, sent);
    outputs_.clear();
    count_sent(out, sent);
    note_events(out, told);
    keep(digest_.finish(returned, deadline));
}

PEERKIT_DECL void flight_recorder::end(std::uint64_t returned, time_point deadline) {
    outputs_.clear();
    outputs_.varint(0), outputs_.varint(0), outputs_.varint(0);
    keep(digest_.finish(returned, deadline));
}

PEERKIT_DECL void flight_recorder::count_sent(outbox const& out, std::size_t sent) {
    std::size_t datagrams = 0, frames = 0;
    for (std::size_t i = sent; i < out.size(); ++i) {
        action_kind const kind = out[i].kind;
        datagrams += kind == action_kind::send_datagram ? 1U : 0U;
        frames += kind == action_kind::send_frame ? 1U : 0U;
    }
    outputs_.varint(datagrams);
    outputs_.varint(frames);
}

PEERKIT_DECL void flight_recorder::note_events(outbox const& out, std::size_t told) {
    outputs_.varint(out.events().size() - told);
    for (event const& e : out.events().subspan(told)) {
        outputs_.u8(static_cast<std::uint8_t>(e.kind));
        outputs_.u8(static_cast<std::uint8_t>(e.why));
        outputs_.u64(static_cast<std::uint64_t>(e.subject.short_id()));
        outputs_.u64(static_cast<std::uint64_t>(e.by));
    }
}

PEERKIT_DECL void flight_recorder::keep(std::uint32_t digest) {
    phase_ = phase::between;
    entry_.clear();
    entry_.u8(static_cast<std::uint8_t>(kind_));
    entry_.u64(static_cast<std::uint64_t>((now_ - began_).count()));
    entry_.u32(digest);
    entry_.block(body_.bytes());
    entry_.block(answers_.bytes());
    entry_.raw(outputs_.bytes());
    answers_.clear();
    if (kind_ == input_kind::start) {
        std::swap(start_, entry_);
        return;
    }
    ++inputs_;
    store();
}

PEERKIT_DECL void flight_recorder::store() {
    std::array<std::byte, 4> size;
    store_big(size.data(), static_cast<std::uint32_t>(entry_.size()));
    std::size_t const needed = size.size() + entry_.size();
    while (used_ != 0 && used_ + needed > ring_.size()) drop_oldest();
    if (needed > ring_.size()) { // no room at all: a hole, and nothing before it is of use
        ++dropped_;
        dropped_until_ = static_cast<std::uint64_t>((now_ - began_).count());
        return;
    }
    put(size);
    put(entry_.bytes());
}

PEERKIT_DECL void flight_recorder::put(byte_view from) noexcept {
    std::size_t const at = (oldest_ + used_) % ring_.size();
    std::size_t const first = std::min(from.size(), ring_.size() - at);
    copy_bytes(from.first(first), byte_span{ring_}.subspan(at));
    copy_bytes(from.subspan(first), ring_);
    used_ += from.size();
}

PEERKIT_DECL void flight_recorder::drop_oldest() noexcept {
    std::array<std::byte, 4 + recording_layout::entry_head> head;
    for (std::size_t i = 0; i < head.size(); ++i) head[i] = ring_[(oldest_ + i) % ring_.size()];
    std::size_t const size = head.size() - recording_layout::entry_head + load_big<std::uint32_t>(head.data());
    dropped_until_ = load_big<std::uint64_t>(head.data() + 5);
    ++dropped_;
    oldest_ = (oldest_ + size) % ring_.size();
    used_ -= size;
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
