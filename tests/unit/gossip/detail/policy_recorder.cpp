// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of gossip::detail::policy_recorder.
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

/// Returns the bytes that `use(policy_recorder)` records.
template <typename F>
std::vector<std::byte> recorded_by(F&& use) {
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
void write_kind(byte_sink& out, answer_kind value) { out.u8(static_cast<std::uint8_t>(value)); }

} // namespace

TEST_CASE("this node's signatures are recorded") {
    crypto::signature const signature = crypto::fake_identity{1}.sign(as_bytes("text"));
    auto const recorded =
        recorded_by([&](policy_recorder results) { CHECK(results.signed_by_us(signature) == signature); });
    CHECK(recorded == written([&](byte_sink& out) {
              write_kind(out, answer_kind::signature);
              out.raw(signature);
          }));
}

TEST_CASE("a received frame's plaintext is recorded, and whether it could be decrypted") {
    std::vector<std::byte> frame(4 + wire::envelope::tail, std::byte{5});
    auto const recorded = recorded_by([&](policy_recorder results) {
        CHECK(results.opened(seal_state::opened, frame) == seal_state::opened);
        CHECK(results.opened(seal_state::no_key, frame) == seal_state::no_key);
        CHECK(results.opened(seal_state::forged, frame) == seal_state::forged);
    });
    CHECK(recorded == written([&](byte_sink& out) {
              write_kind(out, answer_kind::key_known);
              write_kind(out, answer_kind::opened);
              out.block(std::vector<std::byte>(4, std::byte{5}));
              write_kind(out, answer_kind::key_unknown);
              write_kind(out, answer_kind::key_known);
              write_kind(out, answer_kind::forged);
          }));
}

TEST_CASE("the tag of an empty plaintext is recorded, because it is sent inside another frame") {
    std::array<std::byte, 24> const nonce{};
    std::vector<std::byte> text(4 + wire::envelope::tail), empty(wire::envelope::tail);
    auto const recorded = recorded_by([&](policy_recorder results) {
        for (auto* const each : {&text, &empty}) results.sealed(nonce, {}, *each, [&] { each->back() = std::byte{9}; });
    });
    CHECK(text.back() == std::byte{9});
    CHECK(recorded == written([&](byte_sink& out) {
              write_kind(out, answer_kind::opened);
              out.block(empty);
          }));
}

TEST_CASE("random numbers, decisions and a changed key are recorded") {
    auto const recorded = recorded_by([&](policy_recorder results) {
        CHECK(results.drew(7) == 7);
        CHECK(results.decided(true, answer_kind::admitted, answer_kind::not_admitted));
        CHECK_FALSE(results.decided(false, answer_kind::admitted, answer_kind::not_admitted));
        for (std::uint32_t const id : {8U, 8U, 9U}) CHECK(results.used_key(id) == id);
    });
    CHECK(recorded == written([&](byte_sink& out) {
              write_kind(out, answer_kind::draw), out.u64(7);
              write_kind(out, answer_kind::admitted);
              write_kind(out, answer_kind::not_admitted);
              write_kind(out, answer_kind::key_id), out.u32(8);
              write_kind(out, answer_kind::key_id), out.u32(9);
          }));
}

TEST_CASE("without a recorder, results pass through unchanged") {
    policy_recorder const results{nullptr};
    std::vector<std::byte> frame(wire::envelope::tail);
    CHECK(results.drew(7) == 7);
    CHECK(results.used_key(8) == 8);
    CHECK(results.decided(true, answer_kind::admitted, answer_kind::not_admitted));
    CHECK(results.opened(seal_state::opened, frame) == seal_state::opened);
    results.sealed(std::array<std::byte, 24>{}, {}, frame, [&] { frame.back() = std::byte{9}; });
    CHECK(frame.back() == std::byte{9});
}
