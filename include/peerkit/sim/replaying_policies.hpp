// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Policies that give the answers of a recording. `sim::replay` uses them.
#ifndef PEERKIT_SIM_REPLAYING_POLICIES_HPP
#define PEERKIT_SIM_REPLAYING_POLICIES_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/crypto/error.hpp>
#include <peerkit/crypto/pairing.hpp>
#include <peerkit/crypto/sealing.hpp>
#include <peerkit/crypto/signing.hpp>
#include <peerkit/crypto/stream_keys.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/announcement_handler.hpp>
#include <peerkit/gossip/detail/output_digest.hpp>
#include <peerkit/gossip/policies.hpp>
#include <peerkit/gossip/recorded_kinds.hpp>
#include <peerkit/sim/recording.hpp>
#include <peerkit/wire/envelope.hpp>
#include <peerkit/wire/record.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <memory>
#include <optional>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

/// A node asked a policy for something that the recording does not have at that place.
struct wrong_question {
    gossip::answer_kind wanted{};                ///< what the node asked for
    std::optional<gossip::answer_kind> recorded; ///< what the recording has there; none: no more answers
};

/// The recorded answers for one input. All policies of a replayed node take their answers from here, in order.
///
/// @par Example
/// @code
/// sim::recorded_answers answers;
/// sim::replaying_signing<crypto::ed25519_identity> identity{birth.id, answers};
/// sim::replaying_sealing<wire::suites::open> sealing{answers};
/// sim::replaying_rng rng{answers};
/// answers.begin(input.answers);
/// log(rng()); // the first random number that the node drew for this input
/// @endcode
class recorded_answers {
public:
    /// Begins with the answers for the next input.
    void begin(byte_view answers) noexcept {
        left_ = byte_reader{answers};
        digest.clear();
    }
    /// Returns the next answer. If it is not one of the kinds in `fitting`, `fault` is set and the result is empty.
    [[nodiscard]] recorded_answer take(std::initializer_list<gossip::answer_kind> fitting) noexcept {
        recorded_answer next;
        bool there = next.read(left_);
        while (there && next.kind == gossip::answer_kind::key_id) {
            key_id_ = static_cast<std::uint32_t>(next.number);
            there = next.read(left_);
        }
        for (gossip::answer_kind const one : fitting) {
            if (there && next.kind == one) return next;
        }
        if (!fault_) fault_ = {*fitting.begin(), there ? std::optional{next.kind} : std::nullopt};
        return {};
    }
    /// Returns the id of the network key that frames are sealed with now.
    [[nodiscard]] std::uint32_t key_id() noexcept {
        byte_reader ahead = left_;
        if (recorded_answer next; next.read(ahead) && next.kind == gossip::answer_kind::key_id) {
            key_id_ = static_cast<std::uint32_t>(next.number);
            left_ = ahead;
        }
        return key_id_;
    }
    /// Replaces a sealed frame with its recorded plaintext. Returns false if the frame could not be opened when it was
    /// recorded.
    [[nodiscard]] bool open(byte_span text_then_tag) noexcept {
        using enum gossip::answer_kind;
        recorded_answer const said = take({opened, forged});
        if (said.kind != opened) return false;
        if (said.bytes.size() + wire::envelope::tail != text_then_tag.size()) {
            fail(opened, opened);
            return false;
        }
        copy_bytes(said.bytes, text_then_tag);
        return true;
    }
    /// Sets `fault`, unless it is set.
    void fail(gossip::answer_kind wanted, gossip::answer_kind recorded) noexcept {
        if (!fault_) fault_ = {wanted, recorded};
    }
    /// Returns the first question without a fitting answer; none if there was none.
    [[nodiscard]] std::optional<wrong_question> const& fault() const noexcept { return fault_; }
    /// Returns true if all answers were used.
    [[nodiscard]] bool used_up() noexcept {
        static_cast<void>(key_id());
        return left_.remaining() == 0;
    }

    gossip::output_digest digest; ///< of everything that is sent because of the input

private:
    byte_reader left_{{}};
    std::uint32_t key_id_ = 0;
    std::optional<wrong_question> fault_{};
};

// All policies refer to answers, which must outlive them.
///
/// A `Signing` policy with the recorded signatures. Signatures of others are checked with `Verifier`.
template <crypto::SigningVerifies Verifier>
class replaying_signing {
public:
    /// Creates the policy of the node `id`.
    replaying_signing(node_id const& id, recorded_answers& from) noexcept : id_{id}, from_{&from} {}

    /// See `crypto::Signing`.
    /// @{
    [[nodiscard]] node_id id() const noexcept { return id_; }
    [[nodiscard]] crypto::signature sign(byte_view) const noexcept {
        crypto::signature made{};
        copy_bytes(from_->take({gossip::answer_kind::signature}).bytes, made);
        return made;
    }
    [[nodiscard]] static bool verify(node_id const& id, byte_view message, byte_view signature) noexcept {
        return Verifier::verify(id, message, signature);
    }
    /// @}

private:
    node_id id_;
    recorded_answers* from_;
};

/// Keys of a stream whose frames have their recorded plaintext. Frames that it seals stay as they are, with zeros for a
/// tag.
///
/// @par Example
/// @code
/// sim::recorded_answers answers;
/// sim::replaying_stream_keys keys{answers};
/// answers.begin(input.answers);
/// if (keys.open(frame)) log("the frame has its recorded plaintext now");
/// @endcode
class replaying_stream_keys final : public crypto::stream_keys {
public:
    /// Creates the keys.
    explicit replaying_stream_keys(recorded_answers& from) noexcept : from_{&from} {}

    /// See `crypto::stream_keys`.
    /// @{
    [[nodiscard]] result<std::size_t> write(byte_view payload, byte_span room) noexcept override {
        from_->digest.sealed({}, {}, payload);
        std::size_t const size = from_->take({gossip::answer_kind::draw}).number;
        if (size < payload.size() || size > room.size()) return fail(crypto::crypto_error::forged, 0, "handshake");
        std::fill_n(room.begin(), size, std::byte{0});
        copy_bytes(payload, room);
        return size;
    }
    [[nodiscard]] result<byte_view> read(byte_span) noexcept override {
        using enum gossip::answer_kind;
        recorded_answer const said = from_->take({opened, forged});
        if (said.kind != opened) return fail(crypto::crypto_error::forged, 0, "handshake");
        return said.bytes;
    }
    [[nodiscard]] proven_key ours() const noexcept override { return {}; }
    [[nodiscard]] proven_key theirs() const noexcept override {
        proven_key made{};
        byte_view const said = from_->take({gossip::answer_kind::opened}).bytes;
        copy_bytes(said.first(std::min(said.size(), made.size())), made);
        return made;
    }
    void seal(byte_span text) noexcept override {
        from_->digest.sealed({}, {}, text.first(text.size() - tag));
        std::fill_n(text.last(tag).begin(), tag, std::byte{0});
    }
    [[nodiscard]] bool open(byte_span text) noexcept override { return from_->open(text); }
    /// @}

private:
    recorded_answers* from_;
};

/// A `FrameSealing` policy whose frames have their recorded plaintext. Frames that it seals stay as they are, with
/// zeros for a tag.
///
/// @tparam KeysStreams true if the recorded policy is a `StreamSealing`
/// @tparam Pairs true if it is a `PairSealing`
template <std::uint8_t Suite, bool KeysStreams = false, bool Pairs = false>
class replaying_sealing {
public:
    static constexpr std::uint8_t suite = Suite;

    /// Creates the policy.
    explicit replaying_sealing(recorded_answers& from) noexcept : from_{&from} {}

    /// See `crypto::FrameSealing`, `crypto::StreamSealing` and `crypto::PairSealing`.
    /// @{
    [[nodiscard]] std::uint32_t key_id() const noexcept { return from_->key_id(); }
    [[nodiscard]] bool knows(std::uint32_t) const noexcept {
        using enum gossip::answer_kind;
        return from_->take({key_known, key_unknown}).kind == key_known;
    }
    void seal(crypto::nonce_view nonce, byte_view ad, byte_span text_then_tag) const noexcept {
        byte_span const tag = text_then_tag.last(wire::envelope::tail);
        from_->digest.sealed(nonce, ad, text_then_tag.first(text_then_tag.size() - tag.size()));
        for (std::byte& b : tag) b = std::byte{0};
        // The tag of an empty text is sent in another frame.
        if (tag.size() != text_then_tag.size()) return;
        recorded_answer const made = from_->take({gossip::answer_kind::opened});
        if (made.bytes.size() == tag.size()) copy_bytes(made.bytes, tag);
    }
    [[nodiscard]] bool open(std::uint32_t, crypto::nonce_view, byte_view, byte_span text_then_tag) const noexcept {
        return from_->open(text_then_tag);
    }
    [[nodiscard]] result<std::unique_ptr<crypto::stream_keys>> key_stream(crypto::stream_side, std::uint32_t id,
                                                                          byte_view)
        requires KeysStreams
    {
        if (!knows(id)) return fail(crypto::crypto_error::no_key, id, "key id");
        return std::make_unique<replaying_stream_keys>(*from_);
    }
    [[nodiscard]] std::uint32_t other_key_id() const noexcept
        requires KeysStreams
    {
        return static_cast<std::uint32_t>(from_->take({gossip::answer_kind::draw}).number);
    }
    /// @}

    /// The recorded key of a run, see `crypto::PairSealing`.
    class run {
    public:
        /// Reads the key.
        explicit run(recorded_answers& from) noexcept : from_{&from} {
            for (std::size_t i = 0; i < key_.size(); i += 8)
                store_big(key_.data() + i, from.take({gossip::answer_kind::draw}).number);
        }
        /// See `crypto::PairSealing`.
        /// @{
        [[nodiscard]] crypto::run_key const& key() const noexcept { return key_; }
        [[nodiscard]] bool agree(network_id const&, node_id const&, crypto::run_of const&,
                                 crypto::pair_key& made) const noexcept {
            using enum gossip::answer_kind;
            made.fill(std::byte{1}); // there is a key, whatever it is
            return from_->take({key_known, key_unknown}).kind == key_known;
        }
        /// @}

    private:
        crypto::run_key key_{};
        recorded_answers* from_;
    };
    /// See `crypto::PairSealing`.
    /// @{
    [[nodiscard]] result<run> begin_run() const noexcept
        requires Pairs
    {
        return run{*from_};
    }
    void seal(crypto::pair_key const&, crypto::nonce_view nonce, byte_view ad, byte_span text_then_tag) const noexcept
        requires Pairs
    {
        seal(nonce, ad, text_then_tag);
    }
    [[nodiscard]] bool open(crypto::pair_key const&, std::uint32_t id, crypto::nonce_view nonce, byte_view ad,
                            byte_span text_then_tag) const noexcept
        requires Pairs
    {
        return open(id, nonce, ad, text_then_tag);
    }
    /// @}

private:
    recorded_answers* from_;
};

/// An `Rng` policy with the recorded random numbers.
class replaying_rng {
public:
    /// Creates the policy.
    explicit replaying_rng(recorded_answers& from) noexcept : from_{&from} {}
    /// Returns the next number.
    std::uint64_t operator()() noexcept { return from_->take({gossip::answer_kind::draw}).number; }

private:
    recorded_answers* from_;
};

/// An `AnnouncementHandler` policy with the recorded decisions.
///
/// @par Example
/// @code
/// sim::recorded_answers answers;
/// sim::replaying_announcements decisions{answers};
/// answers.begin(input.answers);
/// if (!decisions.admits(member)) log("the host did not admit this member");
/// @endcode
class replaying_announcements {
public:
    /// Creates the policy.
    explicit replaying_announcements(recorded_answers& from) noexcept : from_{&from} {}
    /// See `gossip::AnnouncementHandler`.
    /// @{
    [[nodiscard]] bool admits(node_id const&) const noexcept {
        using enum gossip::answer_kind;
        return from_->take({admitted, not_admitted}).kind == admitted;
    }
    [[nodiscard]] gossip::verdict on_announcement(wire::record_view const&,
                                                  gossip::announcement_context const&) noexcept {
        using enum gossip::answer_kind;
        return from_->take({accepted, refused}).kind == accepted ? gossip::verdict::accept : gossip::verdict::refuse;
    }
    /// @}

private:
    recorded_answers* from_;
};

/// The same in place of a recorded policy `Handler`.
///
/// @par Example
/// @code
/// sim::recorded_answers answers;
/// sim::replaying_handler<gossip::allow_list> decisions{answers};
/// @endcode
template <typename Handler>
class replaying_handler : public replaying_announcements {
public:
    static constexpr bool admits_all = gossip::admits_every_node<Handler>();
    /// Constructors as those of `replaying_announcements`.
    using replaying_announcements::replaying_announcements;
};

/// The policies of a node that is replayed. From the recorded `Policies` it takes how signatures are checked, the
/// suite, repair, failure detector, compression and peer selection.
template <typename Policies>
struct replaying
    : gossip::policies<replaying_signing<typename Policies::signing>,
                       replaying_sealing<Policies::sealing::suite, crypto::StreamSealing<typename Policies::sealing>,
                                         crypto::PairSealing<typename Policies::sealing>>,
                       replaying_rng, replaying_handler<typename Policies::announcements>,
                       typename Policies::anti_entropy, typename Policies::detector, typename Policies::compression,
                       typename Policies::peer_selection> {};

} // namespace sim

/// A replay must ask exactly the questions that the recorded node asked.
template <typename Handler>
inline constexpr bool gossip::detail::skips_admits<sim::replaying_handler<Handler>> =
    gossip::admits_every_node<Handler>();
template <typename Handler>
inline constexpr bool gossip::detail::accepts_every_record<sim::replaying_handler<Handler>> =
    gossip::detail::accepts_every_record<Handler>;

PEERKIT_END_NAMESPACE

#endif
