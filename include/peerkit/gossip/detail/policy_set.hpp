// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A node's policy objects, behind the interface that the engine calls.
#ifndef PEERKIT_GOSSIP_DETAIL_POLICY_SET_HPP
#define PEERKIT_GOSSIP_DETAIL_POLICY_SET_HPP

#include <peerkit/core/limits.hpp>
#include <peerkit/crypto/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/policy_calls.hpp>
#include <peerkit/gossip/peer_selection.hpp>
#include <peerkit/gossip/policies.hpp>
#include <peerkit/gossip/recorded_kinds.hpp>
#include <peerkit/wire/compression.hpp>

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// The only part of a node that is compiled for each combination of policies.
/// @tparam Policies a `gossip::policies`
template <typename Policies>
class policy_set : public policy_calls {
public:
    using signing = typename Policies::signing;
    using sealing = typename Policies::sealing;
    using random = typename Policies::rng;
    using announcements = typename Policies::announcements;
    using anti_entropy = typename Policies::anti_entropy;
    using detector = typename Policies::detector;
    using compression = typename Policies::compression;
    using peer_selection = typename Policies::peer_selection;

    policy_set(signing identity, sealing seal, random rng, announcements handler, anti_entropy repair, detector watch,
               compression compress, peer_selection selection)
        : policy_calls{identity.id(), make_traits()}, identity_{std::move(identity)}, sealing_{std::move(seal)},
          rng_{std::move(rng)}, handler_{std::move(handler)}, repair_{std::move(repair)}, detector_{std::move(watch)},
          compression_{std::move(compress)}, selection_{std::move(selection)} {
        if constexpr (compresses) frames_.reset(new std::byte[2 * limits::stream_frame]);
    }

    [[nodiscard]] detector const& watch() const noexcept { return detector_; }
    [[nodiscard]] announcements& handler() noexcept { return handler_; }
    [[nodiscard]] sealing& keys() noexcept { return sealing_; }

private:
    static constexpr bool has_pair_keys = crypto::PairSealing<sealing>;
    static constexpr bool compresses = compression::algorithm != wire::compression_algorithms::none;

    // The concepts alone do not catch a misspelt function, and `Policies` need not be a `gossip::policies`.
    static_assert(check_announcement_handler<announcements>() && check_anti_entropy<anti_entropy>() &&
                  check_failure_detector<detector>());

    // These parts of a sealing policy are optional, but a mistake in one must not silently weaken the encryption.
    static_assert(
        has_pair_keys || !crypto::detail::DeclaresBeginRun<sealing>,
        "peerkit: a sealing policy with `begin_run` must satisfy `crypto::PairSealing`; see docs/internals/extend.md");
    static_assert(
        crypto::StreamSealing<sealing> || !requires { &sealing::key_stream; },
        "peerkit: a sealing policy with `key_stream` must satisfy `crypto::StreamSealing`; see "
        "docs/internals/extend.md");

    [[nodiscard]] static constexpr policy_traits make_traits() noexcept {
        policy_traits made{detector::traits, 0, sealing::suite, compresses};
        made.keys_streams = crypto::StreamSealing<sealing>;
        if constexpr (detector::traits.watch == watching::heartbeats) made.silence = detector::silence;
        made.selective = !admits_every_node<announcements>();
        made.screens_records = !accepts_every_record<announcements>;
        made.selects_uniformly = std::same_as<peer_selection, uniform_peers>;
        return made;
    }

    std::uint64_t draw() noexcept override { return notes().drew(rng_()); }

    crypto::signature sign(byte_view text) const noexcept override {
        return notes().signed_by_us(identity_.sign(text));
    }
    bool verify(node_id const& by, byte_view text, byte_view signature) const noexcept override {
        return signing::verify(by, text, signature);
    }

    wire::envelope next_frame(time_point now) noexcept override {
        wire::envelope head;
        head.suite = sealing::suite;
        head.random = policy_set::draw() ^ next_nonce_salt(now);
        head.key_id = notes().used_key(sealing_.key_id());
        return head;
    }
    void seal(crypto::nonce_view nonce, byte_view ad, byte_span text_then_tag) const noexcept override {
        notes().sealed(nonce, ad, text_then_tag, [&] { sealing_.seal(nonce, ad, text_then_tag); });
    }
    crypto::seal_state open(std::uint32_t key_id, crypto::nonce_view nonce, byte_view ad,
                            byte_span text_then_tag) const noexcept override {
        return notes().opened(crypto::open_with(sealing_, key_id, nonce, ad, text_then_tag), text_then_tag);
    }
    result<crypto::run_key> begin_run(std::uint64_t session) noexcept override {
        auto const key = pairs_.begin(sealing_, id(), session);
        if (has_pair_keys && key) notes().began_run(*key);
        return key;
    }
    bool agree(network_id const& network, crypto::run_of const& other, crypto::pair_key& made) const noexcept override {
        bool const good = pairs_.agree(network, id(), other, made);
        return has_pair_keys ? notes().decided(good, answer_kind::key_known, answer_kind::key_unknown) : good;
    }
    void seal(crypto::pair_key const& pair, crypto::nonce_view nonce, byte_view ad,
              byte_span text_then_tag) const noexcept override {
        // A recording has the additional data that the sealing policy gets.
        if constexpr (has_pair_keys)
            notes().sealed(nonce, ad, text_then_tag, [&] { sealing_.seal(pair, nonce, ad, text_then_tag); });
        else
            policy_set::seal(nonce, crypto::detail::bound_data{ad, pair}.bytes(), text_then_tag);
    }
    crypto::seal_state open(crypto::pair_key const& pair, std::uint32_t key_id, crypto::nonce_view nonce, byte_view ad,
                            byte_span text_then_tag) const noexcept override {
        if constexpr (has_pair_keys) {
            if (!sealing_.knows(key_id)) return notes().opened(crypto::seal_state::no_key, text_then_tag);
            bool const good = sealing_.open(pair, key_id, nonce, ad, text_then_tag);
            return notes().opened(good ? crypto::seal_state::opened : crypto::seal_state::forged, text_then_tag);
        } else {
            return policy_set::open(key_id, nonce, crypto::detail::bound_data{ad, pair}.bytes(), text_then_tag);
        }
    }
    bool holds_key(std::uint32_t key_id) const noexcept override {
        return notes().decided(sealing_.knows(key_id), answer_kind::key_known, answer_kind::key_unknown);
    }
    result<std::unique_ptr<crypto::stream_keys>> key_stream([[maybe_unused]] crypto::stream_side side,
                                                            std::uint32_t key_id,
                                                            [[maybe_unused]] byte_view prologue) override {
        if constexpr (crypto::StreamSealing<sealing>) return notes().keyed(sealing_.key_stream(side, key_id, prologue));
        return fail(crypto::crypto_error::no_key, key_id, "key id");
    }
    std::uint32_t other_key() const noexcept override {
        if constexpr (crypto::StreamSealing<sealing>)
            return static_cast<std::uint32_t>(notes().drew(sealing_.other_key_id()));
        return sealing_.key_id();
    }
    result<byte_span> expand(byte_span plain, std::size_t most, gossip::counters& counted) noexcept override {
        if constexpr (compresses) {
            if (wire::compressed_packet::is(plain)) {
                ++counted.packets_expanded;
                return wire::compressed_packet::expand(compression_, plain, byte_span{frames_.get(), most});
            }
        }
        return plain;
    }
    std::size_t compress(byte_span room, std::size_t size, gossip::counters& counted) noexcept override {
        if constexpr (compresses) {
            if (size <= limits::uncompressed) return size;
            byte_span const scratch{frames_.get() + limits::stream_frame, limits::stream_frame};
            std::size_t const left = wire::compressed_packet::write(compression_, room, size, scratch);
            counted.packets_compressed += left != size ? 1U : 0U;
            counted.bytes_saved += size - left;
            return left;
        }
        return size;
    }

    bool admits(node_id const& id) const noexcept override {
        bool is_admitted = true;
        if constexpr (HasAdmits<announcements>) is_admitted = handler_.admits(id);
        return notes().decided(is_admitted, answer_kind::admitted, answer_kind::not_admitted);
    }
    verdict on_announcement(wire::record_view const& record, announcement_context const& how) override {
        verdict const answer = handler_.on_announcement(record, how);
        static_cast<void>(notes().decided(answer == verdict::accept, answer_kind::accepted, answer_kind::refused));
        return answer;
    }

    duration exchange_period(duration base, std::size_t members) const noexcept override {
        return repair_.period(base, members);
    }
    exchange_opening exchange_opens(exchange_reason reason) const noexcept override { return repair_.opening(reason); }
    bool offers(membership::member const& row, exchange_reason reason) const noexcept override {
        return repair_.offers(row, reason);
    }

    std::uint8_t peer_weight(wire::record_view const& self, wire::record_view const& peer) const noexcept override {
        return selection_.weight(self, peer);
    }
    std::uint64_t peer_group([[maybe_unused]] wire::record_view const& record) const noexcept override {
        if constexpr (HasPeerGroups<peer_selection>) return selection_.group(record);
        return 0;
    }

    probe_plan probe_times(tunables const& numbers) const noexcept override { return detector_.plan(numbers); }
    duration probe_interval(tunables const& numbers) const noexcept override { return detector_.period(numbers); }
    membership::suspicion_time time_to_refute(tunables const& numbers, std::size_t members) const noexcept override {
        return detector_.suspicion(numbers, members);
    }
    membership::suspicion_time time_to_refute_for([[maybe_unused]] tunables const& numbers,
                                                  [[maybe_unused]] suspected_member const& subject,
                                                  membership::suspicion_time usual) const noexcept override {
        if constexpr (HasMemberSuspicion<detector>) return detector_.suspicion_for(numbers, subject, usual);
        return usual;
    }
    void probe_answered(short_id subject, bool directly) noexcept override { detector_.answered(subject, directly); }
    bool probe_failed(failed_probe const& probe) noexcept override { return detector_.failed(probe); }
    void self_refuted() noexcept override { detector_.refuted(); }
    void accusation_confirmed(short_id subject) noexcept override { detector_.confirmed(subject); }
    bool sound() const noexcept override { return detector_.sound(); }

    signing identity_;
    sealing sealing_;
    random rng_;
    announcements handler_;
    anti_entropy repair_;
    detector detector_;
    compression compression_;
    std::unique_ptr<std::byte[]> frames_; ///< one frame for what was expanded, one to compress into
    peer_selection selection_;
    crypto::detail::pairing<sealing> pairs_;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
