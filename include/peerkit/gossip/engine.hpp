// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The membership protocol as a state machine without I/O, without discovery.
#ifndef PEERKIT_GOSSIP_ENGINE_HPP
#define PEERKIT_GOSSIP_ENGINE_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/crypto/detail/challenge.hpp>
#include <peerkit/crypto/detail/frame.hpp>
#include <peerkit/crypto/error.hpp>
#include <peerkit/crypto/pairing.hpp>
#include <peerkit/crypto/sealing.hpp>
#include <peerkit/crypto/signing.hpp>
#include <peerkit/crypto/stream_keys.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/announcement_handler.hpp>
#include <peerkit/gossip/anti_entropy.hpp>
#include <peerkit/gossip/connections/compressor.hpp>
#include <peerkit/gossip/counters.hpp>
#include <peerkit/gossip/detail/policy_calls.hpp>
#include <peerkit/gossip/detail/policy_objects.hpp>
#include <peerkit/gossip/detail/policy_recorder.hpp>
#include <peerkit/gossip/detector.hpp>
#include <peerkit/gossip/engine_core.hpp>
#include <peerkit/gossip/member_table.hpp>
#include <peerkit/gossip/peer_selection.hpp>
#include <peerkit/gossip/policies.hpp>
#include <peerkit/gossip/recorded_kinds.hpp>
#include <peerkit/gossip/suspicion.hpp>
#include <peerkit/gossip/tunables.hpp>
#include <peerkit/wire/envelope.hpp>
#include <peerkit/wire/record.hpp>

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// A member of a cluster, without sockets, timers, threads and clock. It is for hosts that find the other nodes
/// themselves. All others use `net::node`, or `node::node_logic`, which adds discovery.
///
/// The host passes in what arrives, with the time, and carries out the actions that appear in the `outbox`. The
/// functions for that are in the base class, `engine_core`. They do not block, and throw nothing but `std::bad_alloc`.
/// Not thread safe. The time that is passed in must never go back.
///
/// @par Example
/// @code
/// using policies = gossip::policies<crypto::ed25519_identity, crypto::open_sealing, crypto::secure_rng>;
/// crypto::open_sealing const seal{crypto::network_id_of("demo")};
/// gossip::engine<policies> member{std::move(identity), seal, std::move(random),
///                                 {.network = crypto::network_id_of("demo"), .self = about}};
/// auto ok = member.start(now, out);
/// ok = member.join(where, now, out); // then carry out the actions in `out`
/// @endcode
///
/// @tparam Policies a `gossip::policies`
template <typename Policies>
class engine : public engine_core {
public:
    using signing = typename Policies::signing;
    using sealing = typename Policies::sealing;
    using random = typename Policies::rng;
    using announcements = typename Policies::announcements;
    using anti_entropy = typename Policies::anti_entropy;
    using detector = typename Policies::detector;
    using compression = typename Policies::compression;
    using peer_selection = detail::selection_of<Policies>;

    /// Makes a member that does not run yet. The policies are moved into it.
    engine(signing identity, sealing seal, random rng, options chosen, announcements handler = announcements{},
           anti_entropy repair = anti_entropy{}, detector watch = detector{}, compression compress = compression{},
           peer_selection selection = peer_selection{})
        : engine_core{std::move(chosen), identity.id(), traits(), {rng(), rng()}}, identity_{std::move(identity)},
          sealing_{std::move(seal)}, notes_{config().recorder}, rng_{std::move(rng)}, handler_{std::move(handler)},
          repair_{std::move(repair)}, detector_{std::move(watch)}, compressor_{std::move(compress)},
          selection_{std::move(selection)} {}

    /// Returns the failure detector.
    [[nodiscard]] detector const& watch() const noexcept { return detector_; }
    /// Returns the announcement handler. If its answers change, call `recheck_access`.
    [[nodiscard]] announcements& handler() noexcept { return handler_; }
    /// Returns the sealing policy, for example to change network keys. Streams that were authenticated with a removed
    /// key carry nothing further, and are closed by the next `on_tick` at the latest.
    [[nodiscard]] sealing& seal() noexcept { return sealing_; }

private:
    static constexpr bool has_pair_keys = crypto::PairSealing<sealing>;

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

    [[nodiscard]] static constexpr detail::policy_traits traits() noexcept {
        detail::policy_traits made{detector::traits, 0, sealing::suite, compressor<compression>::active};
        made.keys_streams = crypto::StreamSealing<sealing>;
        if constexpr (detector::traits.watch == watching::heartbeats) made.silence = detector::silence;
        made.selective = !admits_every_node<announcements>();
        made.screens_records = !detail::accepts_every_record<announcements>;
        made.selects_uniformly = std::same_as<peer_selection, uniform_peers>;
        return made;
    }

    std::uint64_t draw() noexcept override { return notes_.drew(rng_()); }

    crypto::signature sign(byte_view text) const noexcept override { return notes_.signed_by_us(identity_.sign(text)); }
    bool verify(node_id const& by, byte_view text, byte_view signature) const noexcept override {
        return signing::verify(by, text, signature);
    }

    wire::envelope next_frame() noexcept override {
        wire::envelope head;
        head.suite = sealing::suite;
        head.random = engine::draw() ^ next_nonce_salt();
        head.key_id = notes_.used_key(sealing_.key_id());
        return head;
    }
    void seal(crypto::nonce_view nonce, byte_view ad, byte_span text_then_tag) const noexcept override {
        notes_.sealed(nonce, ad, text_then_tag, [&] { sealing_.seal(nonce, ad, text_then_tag); });
    }
    crypto::seal_state open(std::uint32_t key_id, crypto::nonce_view nonce, byte_view ad,
                            byte_span text_then_tag) const noexcept override {
        return notes_.opened(crypto::open_with(sealing_, key_id, nonce, ad, text_then_tag), text_then_tag);
    }
    result<crypto::run_key> begin_run(std::uint64_t session) noexcept override {
        auto const key = pairs_.begin(sealing_, id(), session);
        if (has_pair_keys && key) notes_.began_run(*key);
        return key;
    }
    bool agree(crypto::run_of const& other, crypto::pair_key& made) const noexcept override {
        bool const good = pairs_.agree(network(), id(), other, made);
        return has_pair_keys ? notes_.decided(good, answer_kind::key_known, answer_kind::key_unknown) : good;
    }
    void seal(crypto::pair_key const& pair, crypto::nonce_view nonce, byte_view ad,
              byte_span text_then_tag) const noexcept override {
        // A recording has the additional data that the sealing policy gets.
        if constexpr (has_pair_keys)
            notes_.sealed(nonce, ad, text_then_tag, [&] { sealing_.seal(pair, nonce, ad, text_then_tag); });
        else
            engine::seal(nonce, crypto::detail::bound_data{ad, pair}.bytes(), text_then_tag);
    }
    crypto::seal_state open(crypto::pair_key const& pair, std::uint32_t key_id, crypto::nonce_view nonce, byte_view ad,
                            byte_span text_then_tag) const noexcept override {
        if constexpr (has_pair_keys) {
            if (!sealing_.knows(key_id)) return notes_.opened(crypto::seal_state::no_key, text_then_tag);
            bool const good = sealing_.open(pair, key_id, nonce, ad, text_then_tag);
            return notes_.opened(good ? crypto::seal_state::opened : crypto::seal_state::forged, text_then_tag);
        } else {
            return engine::open(key_id, nonce, crypto::detail::bound_data{ad, pair}.bytes(), text_then_tag);
        }
    }
    bool holds_key(std::uint32_t key_id) const noexcept override {
        return notes_.decided(sealing_.knows(key_id), answer_kind::key_known, answer_kind::key_unknown);
    }
    result<std::unique_ptr<crypto::stream_keys>> key_stream([[maybe_unused]] crypto::stream_side side,
                                                            std::uint32_t key_id,
                                                            [[maybe_unused]] byte_view prologue) override {
        if constexpr (crypto::StreamSealing<sealing>) return notes_.keyed(sealing_.key_stream(side, key_id, prologue));
        return fail(crypto::crypto_error::no_key, key_id, "key id");
    }
    std::uint32_t other_key() const noexcept override {
        if constexpr (crypto::StreamSealing<sealing>)
            return static_cast<std::uint32_t>(notes_.drew(sealing_.other_key_id()));
        return sealing_.key_id();
    }
    result<byte_span> expand(byte_span plain, std::size_t most, gossip::counters& counted) noexcept override {
        return compressor_.expand(plain, most, counted);
    }
    std::size_t compress(byte_span room, std::size_t size, gossip::counters& counted) noexcept override {
        return compressor_.compress(room, size, counted);
    }

    bool admits(node_id const& id) const noexcept override {
        bool is_admitted = true;
        if constexpr (HasAdmits<announcements>) is_admitted = handler_.admits(id);
        return notes_.decided(is_admitted, answer_kind::admitted, answer_kind::not_admitted);
    }
    verdict on_announcement(wire::record_view const& record, announcement_context const& how) override {
        verdict const answer = handler_.on_announcement(record, how);
        static_cast<void>(notes_.decided(answer == verdict::accept, answer_kind::accepted, answer_kind::refused));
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
    membership::suspicion_time time_to_refute_for([[maybe_unused]] suspected_member const& subject,
                                                  membership::suspicion_time usual) const noexcept override {
        if constexpr (HasMemberSuspicion<detector>) return detector_.suspicion_for(tuning(), subject, usual);
        return usual;
    }
    void probe_answered(short_id subject, bool directly) noexcept override { detector_.answered(subject, directly); }
    bool probe_failed(failed_probe const& probe) noexcept override { return detector_.failed(probe); }
    void self_refuted() noexcept override { detector_.refuted(); }
    void accusation_confirmed(short_id subject) noexcept override { detector_.confirmed(subject); }
    bool sound() const noexcept override { return detector_.sound(); }

    signing identity_;
    sealing sealing_;
    detail::policy_recorder notes_;
    random rng_;
    announcements handler_;
    anti_entropy repair_;
    detector detector_;
    compressor<compression> compressor_;
    peer_selection selection_;
    crypto::detail::pairing<sealing> pairs_;
};

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
