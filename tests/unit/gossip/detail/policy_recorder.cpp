// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the notes of what policies answer.
#include <peerkit/gossip/detail/policy_recorder.hpp>

#include <peerkit/crypto/fake.hpp>

#include <doctest/doctest.h>

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <vector>

using namespace peerkit;
using namespace std::chrono_literals;
using namespace gossip;
using crypto::seal_state;
using gossip::detail::policy_recorder;

namespace {

/// Returns the answers that a recorder has after `use(policy_recorder)`.
template <typename F>
std::vector<std::byte> answers_of(F&& use) {
    flight_recorder recorder{1000};
    (void)recorder.begin(input_kind::start, time_point{1s});
    recorder.end(0, never);
    (void)recorder.begin(input_kind::tick, time_point{1s});
    use(policy_recorder{&recorder});
    recorder.end(0, never);
    auto const dump = recorder.dump();
    byte_reader in{dump};
    (void)in.bytes(8 + 1 + 3);
    (void)read_block(in);
    (void)in.bytes(24);
    (void)in.bytes(in.u32());
    byte_reader entry{in.bytes(in.u32())};
    (void)entry.bytes(recording_layout::entry_head);
    (void)read_block(entry);
    byte_view const found = read_block(entry);
    return {found.begin(), found.end()};
}
template <typename Fill>
std::vector<std::byte> written(Fill&& fill) {
    byte_sink out;
    fill(out);
    return out.take();
}
void kind(byte_sink& out, answer_kind what) { out.u8(static_cast<std::uint8_t>(what)); }

} // namespace

TEST_CASE("signatures of this node are recorded") {
    crypto::signature const made = crypto::fake_identity{1}.sign(as_bytes("text"));
    auto const noted = answers_of([&](policy_recorder notes) { CHECK(notes.signed_by_us(made) == made); });
    CHECK(noted == written([&](byte_sink& out) {
              kind(out, answer_kind::signature);
              out.raw(made);
          }));
}

TEST_CASE("of frames the text is recorded, and whether they could be opened") {
    std::vector<std::byte> frame(4 + wire::envelope::tail, std::byte{5});
    auto const noted = answers_of([&](policy_recorder notes) {
        CHECK(notes.opened(seal_state::opened, frame) == seal_state::opened);
        CHECK(notes.opened(seal_state::no_key, frame) == seal_state::no_key);
        CHECK(notes.opened(seal_state::forged, frame) == seal_state::forged);
    });
    CHECK(noted == written([&](byte_sink& out) {
              kind(out, answer_kind::key_known);
              kind(out, answer_kind::opened);
              out.block(std::vector<std::byte>(4, std::byte{5}));
              kind(out, answer_kind::key_unknown);
              kind(out, answer_kind::key_known);
              kind(out, answer_kind::forged);
          }));
}

TEST_CASE("the tag of an empty text is recorded, because another frame has it") {
    std::array<std::byte, 24> const nonce{};
    std::vector<std::byte> text(4 + wire::envelope::tail), empty(wire::envelope::tail);
    auto const noted = answers_of([&](policy_recorder notes) {
        for (auto* const each : {&text, &empty}) notes.sealed(nonce, {}, *each, [&] { each->back() = std::byte{9}; });
    });
    CHECK(text.back() == std::byte{9});
    CHECK(noted == written([&](byte_sink& out) {
              kind(out, answer_kind::opened);
              out.block(empty);
          }));
}

TEST_CASE("random numbers, decisions and a changed key are recorded") {
    auto const noted = answers_of([&](policy_recorder notes) {
        CHECK(notes.drew(7) == 7);
        CHECK(notes.decided(true, answer_kind::admitted, answer_kind::not_admitted));
        CHECK_FALSE(notes.decided(false, answer_kind::admitted, answer_kind::not_admitted));
        for (std::uint32_t const id : {8U, 8U, 9U}) CHECK(notes.used_key(id) == id);
    });
    CHECK(noted == written([&](byte_sink& out) {
              kind(out, answer_kind::draw), out.u64(7);
              kind(out, answer_kind::admitted);
              kind(out, answer_kind::not_admitted);
              kind(out, answer_kind::key_id), out.u32(8);
              kind(out, answer_kind::key_id), out.u32(9);
          }));
}

TEST_CASE("without a recorder the answers are only passed on") {
    policy_recorder const notes{nullptr};
    std::vector<std::byte> frame(wire::envelope::tail);
    CHECK(notes.drew(7) == 7);
    CHECK(notes.used_key(8) == 8);
    CHECK(notes.decided(true, answer_kind::admitted, answer_kind::not_admitted));
    CHECK(notes.opened(seal_state::opened, frame) == seal_state::opened);
    notes.sealed(std::array<std::byte, 24>{}, {}, frame, [&] { frame.back() = std::byte{9}; });
    CHECK(frame.back() == std::byte{9});
}
