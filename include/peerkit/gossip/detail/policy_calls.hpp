// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Type erasure for the engine's policies, so that the rest of the engine is compiled only once.
#ifndef PEERKIT_GOSSIP_DETAIL_POLICY_CALLS_HPP
#define PEERKIT_GOSSIP_DETAIL_POLICY_CALLS_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/network_id.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/crypto/detail/frame.hpp>
#include <peerkit/crypto/pairing.hpp>
#include <peerkit/crypto/sealing.hpp>
#include <peerkit/crypto/signing.hpp>
#include <peerkit/crypto/stream_keys.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/announcement_handler.hpp>
#include <peerkit/gossip/anti_entropy.hpp>
#include <peerkit/gossip/counters.hpp>
#include <peerkit/gossip/detail/policy_recorder.hpp>
#include <peerkit/gossip/detector.hpp>
#include <peerkit/gossip/member_table.hpp>
#include <peerkit/gossip/suspicion.hpp>
#include <peerkit/gossip/tunables.hpp>
#include <peerkit/wire/envelope.hpp>
#include <peerkit/wire/record.hpp>

#include <cstddef>
#include <cstdint>
#include <memory>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// The policies' compile-time properties, as run-time values.
struct policy_traits {
    detector_traits detector{};
    unsigned silence = 0;   ///< the heartbeat timeout in probe periods; only with `watching::heartbeats`
    std::uint8_t suite = 0; ///< the sealing policy's cipher suite
    bool compresses = false;
    bool keys_streams = false;     ///< the sealing policy is a `crypto::StreamSealing`
    bool selective = false;        ///< `admits` may refuse nodes
    bool screens_records = false;  ///< `on_announcement` may refuse nodes
    bool selects_uniformly = true; ///< the peer selection is `uniform_peers`
};

/// The `Rng` policy, which is the only one that every component may use.
class random_source {
public:
    [[nodiscard]] virtual std::uint64_t draw() noexcept = 0;
    [[nodiscard]] std::uint64_t operator()() noexcept { return draw(); }

protected:
    ~random_source() = default;
};

/// `policy_set` implements these functions by forwarding to a `gossip::policies`. Each group names the concept, in
/// docs/internals/extend.md, that states its contract.
class policy_calls : public random_source {
public:
    policy_calls(policy_calls const&) = delete;
    policy_calls& operator=(policy_calls const&) = delete;
    virtual ~policy_calls() = default;

    [[nodiscard]] node_id const& id() const noexcept { return id_; }
    [[nodiscard]] policy_traits const& traits() const noexcept { return traits_; }
    /// Records the policies' results from now on, unless `recorder` is null.
    void record_to(flight_recorder* recorder) noexcept { notes_ = policy_recorder{recorder}; }

    /// `Signing`. For domain separation, `text` starts with its purpose and network (crypto/detail/signed_bytes.hpp).
    [[nodiscard]] virtual crypto::signature sign(byte_view text) const noexcept = 0;
    [[nodiscard]] virtual bool verify(node_id const& signer, byte_view text, byte_view signature) const noexcept = 0;

    /// `FrameSealing`. `next_frame` fills in a frame header's suite, key id and a fresh random number.
    [[nodiscard]] virtual wire::envelope next_frame(time_point now) noexcept = 0;
    virtual void seal(crypto::nonce_view nonce, byte_view ad, byte_span text_then_tag) const noexcept = 0;
    /// `PairSealing`, or its emulation. `begin_run` generates a session's keys and returns the public one, which the
    /// node's records announce. `agree` derives the pair key shared with another member's session.
    [[nodiscard]] virtual result<crypto::run_key> begin_run(std::uint64_t session) noexcept = 0;
    [[nodiscard]] virtual bool agree(network_id const& network, crypto::run_of const& other,
                                     crypto::pair_key& key) const noexcept = 0;
    virtual void seal(crypto::pair_key const& pair, crypto::nonce_view nonce, byte_view ad,
                      byte_span text_then_tag) const noexcept = 0;
    [[nodiscard]] virtual crypto::seal_state open(crypto::pair_key const& pair, std::uint32_t key_id,
                                                  crypto::nonce_view nonce, byte_view ad,
                                                  byte_span text_then_tag) const noexcept = 0;
    [[nodiscard]] virtual crypto::seal_state open(std::uint32_t key_id, crypto::nonce_view nonce, byte_view ad,
                                                  byte_span text_then_tag) const noexcept = 0;

    /// Whether frames under this network key are still accepted.
    [[nodiscard]] virtual bool holds_key(std::uint32_t key_id) const noexcept = 0;

    /// `StreamSealing`. Called only where `policy_traits::keys_streams`.
    [[nodiscard]] virtual result<std::unique_ptr<crypto::stream_keys>> key_stream(crypto::stream_side side,
                                                                                  std::uint32_t key_id,
                                                                                  byte_view prologue) = 0;
    /// The id of another accepted network key to try, or of the current key if there is no other.
    [[nodiscard]] virtual std::uint32_t other_key() const noexcept = 0;

    /// `Compression`. Called only where `policy_traits::compresses`. `expand` returns the plaintext to be read: `plain`
    /// itself, or what it expands to, which has at most `max_size` bytes and is valid until the next call.
    [[nodiscard]] virtual result<byte_span> expand(byte_span plain, std::size_t max_size, counters& stats) noexcept = 0;
    /// Compresses the `size` bytes at the front of `buffer` if they are many and it pays; returns how many are left.
    [[nodiscard]] virtual std::size_t compress(byte_span buffer, std::size_t size, counters& stats) noexcept = 0;

    /// `AnnouncementHandler`.
    [[nodiscard]] virtual bool admits(node_id const& id) const noexcept = 0;
    [[nodiscard]] virtual verdict on_announcement(wire::record_view const& record,
                                                  announcement_context const& context) = 0;

    /// `AntiEntropy`.
    [[nodiscard]] virtual duration exchange_period(duration base, std::size_t members) const noexcept = 0;
    [[nodiscard]] virtual exchange_opening exchange_opens(exchange_reason reason) const noexcept = 0;
    [[nodiscard]] virtual bool offers(membership::member const& row, exchange_reason reason) const noexcept = 0;

    /// `PeerSelection`. Not called where `policy_traits::selects_uniformly`.
    [[nodiscard]] virtual std::uint8_t peer_weight(wire::record_view const& self,
                                                   wire::record_view const& peer) const noexcept = 0;
    [[nodiscard]] virtual std::uint64_t peer_group(wire::record_view const& record) const noexcept = 0;

    /// `FailureDetector`: `probe_times` is its `plan`, and `time_to_refute` its suspicion timeout.
    [[nodiscard]] virtual probe_plan probe_times(tunables const& tuning) const noexcept = 0;
    [[nodiscard]] virtual duration probe_interval(tunables const& tuning) const noexcept = 0;
    [[nodiscard]] virtual membership::suspicion_time time_to_refute(tunables const& tuning,
                                                                    std::size_t members) const noexcept = 0;
    [[nodiscard]] virtual membership::suspicion_time time_to_refute_for(
        tunables const& tuning, suspected_member const& subject, membership::suspicion_time usual) const noexcept = 0;
    /// Its local health, as in Lifeguard (`HasSelfHealth`). `probe_failed` returns whether this node may accuse the
    /// subject, and `sound` whether it is healthy enough to judge other members at all.
    virtual void probe_answered(short_id subject, bool directly) noexcept = 0;
    [[nodiscard]] virtual bool probe_failed(failed_probe const& probe) noexcept = 0;
    virtual void self_refuted() noexcept = 0;
    virtual void accusation_confirmed(short_id subject) noexcept = 0;
    [[nodiscard]] virtual bool sound() const noexcept = 0;

protected:
    policy_calls(node_id const& id, policy_traits const& traits) noexcept : id_{id}, traits_{traits} {}

    [[nodiscard]] policy_recorder const& notes() const noexcept { return notes_; }
    /// A restored memory image repeats its counters and random numbers, but not the nanoseconds at which its inputs
    /// arrive. So every nonce also depends on the times of all frames so far.
    [[nodiscard]] std::uint64_t next_nonce_salt(time_point now) noexcept {
        constexpr std::uint64_t odd_multiplier = 0x9e3779b97f4a7c15ULL;
        return nonce_salt_ = nonce_salt_ * odd_multiplier + static_cast<std::uint64_t>(now.time_since_epoch().count());
    }

private:
    policy_recorder notes_{nullptr};
    std::uint64_t nonce_salt_ = 0;
    node_id id_;
    policy_traits traits_;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
