// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Replays a recording input by input, and reports where the node acts differently.
#ifndef PEERKIT_SIM_REPLAY_HPP
#define PEERKIT_SIM_REPLAY_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/gossip/detail/output_digest.hpp>
#include <peerkit/gossip/detail/policy_objects.hpp>
#include <peerkit/gossip/outbox.hpp>
#include <peerkit/gossip/recorded_kinds.hpp>
#include <peerkit/node/detail/recorded_values.hpp>
#include <peerkit/node/node_core.hpp>
#include <peerkit/node/node_logic.hpp>
#include <peerkit/sim/error.hpp>
#include <peerkit/sim/recording.hpp>
#include <peerkit/sim/replaying_policies.hpp>
#include <peerkit/wire/envelope.hpp>

#include <algorithm>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

/// The first input at which a replayed node does not act as recorded.
struct replay_difference {
    /// What is different.
    enum class what : std::uint8_t {
        unreadable, ///< the arguments of the input are invalid
        question,   ///< the node asks a policy for something else than recorded
        unasked,    ///< the node does not ask for an answer that was recorded
        outputs,    ///< the actions of the node or its next deadline are different
    };

    std::uint64_t index = 0; ///< number of the input; the start is 0
    what kind{};
    std::optional<wrong_question> asked{}; ///< of the kind `question`
    std::uint32_t recorded = 0, now = 0;   ///< of the kind `outputs`: digests of the actions

    /// Returns a sentence without the number of the input.
    [[nodiscard]] std::string to_string() const {
        switch (kind) {
        case what::unreadable: return "the input cannot be read";
        case what::question: {
            std::string text{"the node asks for "};
            text.append(gossip::to_string(asked->wanted)).append(", and the recording has ");
            return text.append(asked->recorded ? gossip::to_string(*asked->recorded) : "no more answers");
        }
        case what::unasked: return "the recording has answers that the node does not ask for";
        case what::outputs: return "the node's outputs differ from the recorded ones";
        }
        return "unknown";
    }
};

/// Runs a node again with the inputs of a complete recording. No keys are needed, because the recording has the opened
/// frames and the signatures.
///
/// A node of the same version of peerkit with the same policies acts in the same way. `next` checks this: it compares a
/// digest of all actions with the recorded one. Not thread safe. The bytes of the recording must outlive this object.
///
/// @tparam Policies the policies of the recorded node, without its recorder
///
/// @par Example
/// @code
/// using policies = gossip::policies<crypto::ed25519_identity, crypto::xchacha_sealing, crypto::secure_rng>;
/// auto replay = sim::replay<policies>::of(*recording);
/// if (!replay) return report(replay.error().message());
/// while (replay->next()) log(sim::input_text(replay->input()), replay->node().alive_count());
/// if (auto const& other = replay->difference()) log(other->index, other->to_string());
/// @endcode
template <typename Policies>
class replay {
public:
    /// The type of the node.
    using node_type = node::node_logic<replaying<Policies>>;

    /// Prepares the replay of a recording.
    /// @par Errors
    /// `recording_truncated`, `other_protocol`, `other_suite`, and those of `recorded_birth::parse`
    [[nodiscard]] static result<replay> of(recording_view const& recording) { return with_policies(recording); }
    /// Does the same for a node that was given detector, anti-entropy, compression or peer selection objects. Pass
    /// equal ones, in any order. The recording has the decisions of the other policies.
    template <typename... Objects>
    [[nodiscard]] static result<replay> with_policies(recording_view const& recording, Objects... objects) {
        static_assert(
            gossip::detail::check_policy_objects<replaying<Policies>, typename node_type::announcements, Objects...>());
        if (!recording.complete()) return fail(sim_error::recording_truncated, recording.dropped(), "recording");
        auto birth = recorded_birth::parse(recording.birth());
        if (!birth) return fail(birth.error());
        if (birth->protocol != wire::spoken_versions.highest)
            return fail(sim_error::other_protocol, birth->protocol, "protocol");
        if (birth->suite != Policies::sealing::suite) return fail(sim_error::other_suite, birth->suite, "suite");
        return replay{recording, std::move(*birth), objects...};
    }

    /// Gives the next input to the node, beginning with its start. Returns false, and does nothing, at the end and
    /// after a difference.
    [[nodiscard]] bool next() {
        if (difference_) return false;
        if (index_ == 0)
            input_ = start_;
        else if (!inputs_.next(input_))
            return false;
        if (index_ != 0) answers_->begin(input_.answers);
        out_.clear();
        now_ = began_ + input_.at;
        node::value_reader in{input_.body};
        std::uint64_t const returned = hand_in(in);
        answers_->digest.actions(out_, 0);
        std::uint32_t const digest = answers_->digest.finish(returned, node_->next_deadline());
        using enum replay_difference::what;
        if (!in || in.remaining() != 0)
            difference_ = {index_, unreadable};
        else if (answers_->fault())
            difference_ = {index_, question, answers_->fault()};
        else if (!answers_->used_up())
            difference_ = {index_, unasked};
        else if (digest != input_.digest)
            difference_ = {index_, outputs, {}, input_.digest, digest};
        ++index_;
        return true;
    }
    /// Gives all inputs to the node, up to the end or the first difference.
    void run() {
        while (next()) {}
    }

    /// Returns the first difference; none if there was none so far.
    [[nodiscard]] std::optional<replay_difference> const& difference() const noexcept { return difference_; }
    /// Returns the latest input.
    [[nodiscard]] recorded_input const& input() const noexcept { return input_; }
    /// Returns how many inputs the node has got.
    [[nodiscard]] std::uint64_t inputs() const noexcept { return index_; }
    /// Returns the time on the clock of the node at the latest input.
    [[nodiscard]] time_point now() const noexcept { return now_; }
    /// Returns the actions of the node after the latest input. Their frames are not encrypted, and have zeros for a
    /// tag.
    [[nodiscard]] gossip::outbox const& outputs() const noexcept { return out_; }
    /// Returns the node in its present state.
    [[nodiscard]] node_type const& node() const noexcept { return *node_; }

private:
    // Longer frames do not exist.
    static constexpr std::uint64_t most_frame = std::uint64_t{1} << 17U;

    template <typename... Objects>
    replay(recording_view const& recording, recorded_birth&& birth, Objects&... objects)
        : start_{recording.start()}, inputs_{recording}, answers_{std::make_unique<recorded_answers>()} {
        answers_->begin(start_.answers); // the node draws numbers while it is made
        typename node_type::options options;
        options.network = birth.network;
        options.self = std::move(birth.self);
        options.tunables = birth.tunables;
        options.discovery = birth.discovery;
        options.incarnation = birth.incarnation;
        options.subnets = std::move(birth.subnets);
        options.advertise_observed = birth.advertise_observed;
        options.relay_limits = birth.relay_limits;
        options.own = std::move(birth.own);
        options.names = birth.names;
        options.remembered = std::move(birth.remembered);
        options.most_remembered = birth.most_remembered;
        options.has_store = birth.has_store;
        if (birth.has_rule) {
            options.may_dial = [from = answers_.get()](ip_endpoint const&, discovery::provenance) {
                using enum gossip::answer_kind;
                return from->take({callable, ruled_out}).kind == callable;
            };
        }
        using gossip::detail::take_policy;
        node_ = std::make_unique<node_type>(replaying_signing<typename Policies::signing>{birth.id, *answers_},
                                            typename node_type::sealing{*answers_}, replaying_rng{*answers_},
                                            std::move(options), typename node_type::announcements{*answers_},
                                            take_policy<typename Policies::anti_entropy>(objects...),
                                            take_policy<typename Policies::detector>(objects...),
                                            take_policy<typename Policies::compression>(objects...),
                                            take_policy<typename Policies::peer_selection>(objects...));
    }

    /// Makes the recorded call, unless its arguments are invalid.
    std::uint64_t hand_in(node::value_reader& in) {
        using enum gossip::input_kind;
        using to = node::node_core;
        switch (input_.kind) {
        case start: now_ = began_ = time_point{in.period()}; return call(&to::start, in);
        case datagram: {
            auto const from = in.get<ip_endpoint>();
            byte_span const bytes = frame(in);
            if (in) node_->on_datagram(bytes, from, now_, out_);
            return 0;
        }
        case unreachable: return call(&to::on_unreachable, in);
        case stream_accepted: return call(&to::on_stream_accepted, in);
        case stream_opened: return call(&to::on_stream_opened, in);
        case stream_frame: return call(&to::on_stream_frame, in);
        case stream_closed: return call(&to::on_stream_closed, in);
        case tick: return call(&to::on_tick, in);
        case candidates: return call(&to::on_candidates, in);
        case discovery_failed: return call(&to::on_discovery_failed, in);
        case discovery_hint: return call(&to::on_discovery_hint, in);
        case host_name: return call(&to::on_host_name, in);
        case update: return call(&to::update, in);
        case introduce: return call(&to::introduce, in);
        case moved: return call(&to::moved, in);
        case leave: return call(&to::leave, in);
        case broadcast: return call(&to::broadcast, in);
        case send_message: return call(&to::send_message, in);
        case send_reliably: return call(&to::send_reliably, in);
        case request: return call(&to::request, in);
        case cancel_request: return call(&to::cancel_request, in);
        case respond: return call(&to::respond, in);
        case decline: return call(&to::decline, in);
        case put: return call(&to::put, in);
        case put_for_session: return call(&to::put_for_session, in);
        case erase: return call(&to::erase, in);
        case contact: return call(&to::contact, in);
        case kept: return call(&to::on_kept, in);
        case recollect: return call(&to::recollect, in);
        case set_access: return call(&to::set_access, in);
        case recheck_access: return call(&to::recheck_access, in);
        case ban: return call(&to::ban, in);
        case unban: return call(&to::unban, in);
        case compare_with: return call(&to::compare_with, in);
        case bulk_request: return call(&to::bulk_request, in);
        case drain: return call(&to::drain, in);
        case force_leave: return call(&to::force_leave, in);
        case prune: return call(&to::prune, in);
        case report_failure: return call(&to::report_failure, in);
        case defer_confirmation: return call(&to::defer_confirmation, in);
        case measure: return call(&to::measure, in);
        }
        return 0;
    }
    /// Reads the arguments of a function of the node, and calls it unless they are invalid. Returns its result as a
    /// number.
    template <typename Result, typename... Arguments>
    std::uint64_t call(Result (node::node_core::*function)(Arguments...), node::value_reader& in) {
        std::tuple<node_type*, decltype(argument<Arguments>(in))...> given{node_.get(), argument<Arguments>(in)...};
        return in ? call_with(function, given) : 0;
    }
    /// If this is inlined, g++ 12 warns that an empty `std::optional` among the arguments is read uninitialised.
    template <typename Function, typename Arguments>
    [[gnu::noinline]] static std::uint64_t call_with(Function function, Arguments& given) {
        auto const made = [&]() -> decltype(auto) { return std::apply(function, std::move(given)); };
        if constexpr (requires { gossip::output_digest::returned(made()); }) {
            return gossip::output_digest::returned(made());
        } else {
            static_cast<void>(made());
            return 0;
        }
    }
    template <typename T>
    decltype(auto) argument(node::value_reader& in) {
        if constexpr (std::same_as<T, time_point>) {
            return time_point{now_};
        } else if constexpr (std::same_as<T, gossip::outbox&>) {
            return (out_);
        } else if constexpr (std::same_as<T, byte_span>) {
            return frame(in);
        } else if constexpr (std::same_as<T, std::span<discovery::candidate const>>) {
            return in.get<std::vector<discovery::candidate>>();
        } else if constexpr (std::same_as<T, error>) {
            return detail::read_error(in);
        } else if constexpr (std::same_as<T, std::optional<error>>) {
            return in.get<bool>() ? T{detail::read_error(in)} : T{};
        } else if constexpr (std::same_as<T, result<std::string_view>>) {
            return in.get<bool>() ? T{in.text()} : T{fail(detail::read_error(in))};
        } else {
            return in.get<std::remove_cvref_t<T>>();
        }
    }
    /// Returns a frame with the recorded head. The sealing policy adds the rest.
    [[nodiscard]] byte_span frame(node::value_reader& in) {
        std::uint64_t const size = in.number();
        byte_view const head = in.block();
        if (!in || size > most_frame || head.size() != std::min<std::uint64_t>(size, wire::envelope::head)) {
            in.refuse();
            return {};
        }
        frame_.assign(static_cast<std::size_t>(size), std::byte{0});
        copy_bytes(head, frame_);
        return frame_;
    }

    recorded_input start_;
    recording_view::cursor inputs_;
    std::unique_ptr<recorded_answers> answers_; ///< where the policies of the node find their answers
    std::unique_ptr<node_type> node_;
    gossip::outbox out_;
    std::vector<std::byte> frame_;
    recorded_input input_{};
    std::uint64_t index_ = 0;
    time_point began_{};
    time_point now_{};
    std::optional<replay_difference> difference_{};
};

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
