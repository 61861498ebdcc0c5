// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The policy-independent part of a sans-I/O node, and its options.
#ifndef PEERKIT_NODE_NODE_CORE_HPP
#define PEERKIT_NODE_NODE_CORE_HPP

#include <peerkit/core/address_class.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/description.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/network_id.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/bounded_list.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/discovery/candidate_filter.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/discovery/strategy.hpp>
#include <peerkit/gossip/access_lists.hpp>
#include <peerkit/gossip/contact_error.hpp>
#include <peerkit/gossip/delivery.hpp>
#include <peerkit/gossip/detail/contact_notes.hpp>
#include <peerkit/gossip/engine_core.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/gossip/explanation.hpp>
#include <peerkit/gossip/member_query.hpp>
#include <peerkit/gossip/member_state.hpp>
#include <peerkit/gossip/members/shared_records.hpp>
#include <peerkit/gossip/name_policy.hpp>
#include <peerkit/gossip/outbox.hpp>
#include <peerkit/gossip/path.hpp>
#include <peerkit/gossip/recorded_kinds.hpp>
#include <peerkit/node/candidate_gate.hpp>
#include <peerkit/node/detail/address_rule.hpp>
#include <peerkit/node/detail/call_decider.hpp>
#include <peerkit/node/detail/candidate_book.hpp>
#include <peerkit/node/detail/fallback_order.hpp>
#include <peerkit/node/detail/host_name_queue.hpp>
#include <peerkit/node/detail/known_candidate.hpp>
#include <peerkit/node/detail/recollection.hpp>
#include <peerkit/node/detail/start_order.hpp>
#include <peerkit/node/discovery_report.hpp>
#include <peerkit/node/discovery_schedule.hpp>
#include <peerkit/node/remembered_peer.hpp>
#include <peerkit/node/trouble.hpp>
#include <peerkit/wire/detail/entry.hpp>
#include <peerkit/wire/record.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

namespace gossip {
class flight_recorder;
} // namespace gossip

namespace node {

/// The configuration of a `node_logic`, apart from its policies.
///
/// @par Example
/// @code
/// node::node_options options;
/// options.network = crypto::network_id_of("demo");
/// options.self.name = "db1";
/// options.self.addresses = {{ip_address::v4(10, 0, 0, 1)}};
/// options.self.gossip_port = 9000;
/// @endcode
struct node_options {
    network_id network{}; ///< the same on every node of a network; see `crypto::network_id_of`
    description self{};   ///< what the node announces about itself; needs at least one address
    gossip::tunables tunables = gossip::lan();
    discovery_schedule discovery{};
    /// The initial incarnation number, which must exceed any that this identity has used. Pass the stored number plus
    /// one or the Unix time in microseconds, whichever is greater. If other members know a higher number, the node
    /// jumps past it.
    std::uint64_t incarnation = 1;
    /// This host's subnets, each given with the host's own address, excluding loopback and container bridges. They
    /// decide which of a member's addresses is tried first; if empty, that is the first one it announces.
    std::vector<ip_prefix> subnets{};
    bool advertise_observed = false;              ///< also announce the address at which other members see this node
    membership::shared_records* shared = nullptr; ///< saves memory if one thread runs many nodes; must outlive them
    discovery::own_identity own{};                ///< this machine's addresses
    dial_rule may_dial{};                         ///< decides which addresses the node may contact; empty: all
    gossip::name_policy names = gossip::name_policy::allow;
    /// Peers saved before the last restart, most recently active first; see `node_core::recollect`. The caller must
    /// have verified their signatures.
    std::vector<remembered_peer> remembered{};
    std::size_t most_remembered = 1024; ///< limit for `node_core::recollect`, not counting revocations
    /// Set this if the host stores the contents of the `persist` action and then calls `on_kept`. The node sends
    /// nothing until then, but waits no longer than `start_order::store_patience`.
    bool has_store = false;
    /// Records the node's inputs for `sim::replay`. Must outlive the node; null disables recording.
    gossip::flight_recorder* recorder = nullptr;
    gossip::relay_limits relay_limits{}; ///< apply while `self` has `gossip::relay_capability`
};

/// A sans-I/O node: the gossip engine plus peer discovery. It schedules discovery runs, keeps their results as
/// candidates, and contacts those candidates until they are members. Construct a `node_logic`, which adds the policies.
///
/// Functions that take an `outbox` append actions to it for the host to carry out. `now` is the current time on a
/// steady clock and must never decrease. Many functions forward to `gossip::engine_core`, which documents their errors
/// and limits. Not thread safe.
///
/// @par Example
/// @code
/// logic.on_datagram(received, from, now, out);               // when a datagram has arrived
/// if (logic.next_deadline() <= now) logic.on_tick(now, out); // when a timer is due
/// for (std::size_t i = 0; i < out.size(); ++i) carry_out(out[i]);
/// out.clear();
/// @endcode
class node_core {
public:
    using options = node_options;

    /// Starts the node. Call it only once.
    /// @par Errors
    /// those of `check(discovery_schedule)` and `gossip::engine_core::start`
    [[nodiscard]] PEERKIT_DECL result<void> start(time_point now, gossip::outbox& out);

    // Inputs.

    /// @see gossip::engine_core::expect_following
    void expect_following(byte_view datagram, byte_view after_that = {}) noexcept {
        engine().expect_following(datagram, after_that);
    }
    /// Handles a received datagram. Modifies `bytes` in place.
    /// @see gossip::engine_core::on_datagram
    PEERKIT_DECL void on_datagram(byte_span bytes, ip_endpoint const& from, time_point now, gossip::outbox& out);
    /// @copydoc gossip::engine_core::on_unreachable
    PEERKIT_DECL void on_unreachable(ip_endpoint const& where, time_point now, gossip::outbox& out);
    /// @copydoc gossip::engine_core::on_stream_accepted
    [[nodiscard]] PEERKIT_DECL result<gossip::stream_id> on_stream_accepted(ip_endpoint const& from, time_point now,
                                                                            gossip::outbox& out);
    /// @copydoc gossip::engine_core::on_stream_opened
    PEERKIT_DECL void on_stream_opened(gossip::stream_id stream, time_point now, gossip::outbox& out);
    /// @copydoc gossip::engine_core::on_stream_frame
    PEERKIT_DECL void on_stream_frame(gossip::stream_id stream, byte_span frame, time_point now, gossip::outbox& out);
    /// @copydoc gossip::engine_core::on_stream_closed
    PEERKIT_DECL void on_stream_closed(gossip::stream_id stream, std::optional<error> why, time_point now,
                                       gossip::outbox& out);
    /// Runs the timers that are due. Call it at `next_deadline()`.
    PEERKIT_DECL void on_tick(time_point now, gossip::outbox& out);
    /// Returns when to call `on_tick`. Any non-const call can change it.
    [[nodiscard]] PEERKIT_DECL time_point next_deadline() const noexcept;

    /// Completes a `run_discovery` action. The results replace the previous ones, except those whose TTL is unexpired.
    PEERKIT_DECL void on_candidates(std::span<discovery::candidate const> found, time_point now, gossip::outbox& out);
    /// Completes a `run_discovery` action that failed. The previous results stay valid.
    PEERKIT_DECL void on_discovery_failed(error why, time_point now, gossip::outbox& out);
    /// Completes a `persist` action, whether or not it succeeded. Needed only at startup, with `options::has_store`.
    PEERKIT_DECL void on_kept(time_point now, gossip::outbox& out);
    /// Schedules an early discovery run because something that a strategy watches has changed. At most one per second.
    PEERKIT_DECL void on_discovery_hint(time_point now, gossip::outbox& out);
    /// Completes a `resolve_address` action (reverse DNS). A result that takes over 30 seconds is ignored.
    PEERKIT_DECL void on_host_name(ip_address const& of, result<std::string_view> name, time_point now,
                                   gossip::outbox& out);

    // This node.

    /// @copydoc gossip::engine_core::update
    [[nodiscard]] PEERKIT_DECL result<void> update(description changed, time_point now, gossip::outbox& out);
    /// @copydoc gossip::engine_core::introduce
    [[nodiscard]] PEERKIT_DECL result<void> introduce(byte_view record, time_point now, gossip::outbox& out);
    /// Replaces this machine's subnets and addresses after its network interfaces have changed. To announce the new
    /// addresses, call `update`.
    PEERKIT_DECL void moved(std::vector<ip_prefix> subnets, std::vector<ip_address> own);
    /// @copydoc gossip::engine_core::leave
    PEERKIT_DECL void leave(time_point now, gossip::outbox& out);
    /// @copydoc gossip::engine_core::drain
    PEERKIT_DECL void drain(time_point now, gossip::outbox& out);

    // Access control. Call these functions right after `start`, before the node has handled any packet.

    /// @copydoc gossip::engine_core::set_access
    PEERKIT_DECL void set_access(gossip::access_lists lists, time_point now, gossip::outbox& out);
    /// @copydoc gossip::engine_core::recheck_access
    PEERKIT_DECL void recheck_access(time_point now, gossip::outbox& out);
    /// @copydoc gossip::engine_core::ban
    [[nodiscard]] PEERKIT_DECL result<void> ban(node_id const& id, time_point now, gossip::outbox& out);
    /// @copydoc gossip::engine_core::unban
    [[nodiscard]] PEERKIT_DECL result<void> unban(node_id const& id, time_point now, gossip::outbox& out);
    /// @copydoc gossip::engine_core::compare_with
    PEERKIT_DECL void compare_with(node_id const& id, time_point now, gossip::outbox& out);
    /// @copydoc gossip::engine_core::force_leave
    [[nodiscard]] PEERKIT_DECL result<void> force_leave(node_id const& id, time_point now, gossip::outbox& out);
    /// @copydoc gossip::engine_core::prune
    [[nodiscard]] PEERKIT_DECL result<void> prune(node_id const& id, time_point now, gossip::outbox& out);
    /// @copydoc gossip::engine_core::measure
    [[nodiscard]] PEERKIT_DECL result<void> measure(node_id const& id, time_point now, gossip::outbox& out);
    /// Returns the access lists.
    [[nodiscard]] gossip::access_lists const& access() const noexcept { return engine().access(); }

    // User messages.

    /// @copydoc gossip::engine_core::broadcast
    [[nodiscard]] PEERKIT_DECL result<std::uint64_t> broadcast(std::string_view topic, byte_view payload,
                                                               time_point now);
    /// @copydoc gossip::engine_core::send_message
    [[nodiscard]] PEERKIT_DECL result<void> send_message(node_id const& to, std::string_view topic, byte_view payload,
                                                         gossip::outbox& out);
    /// @copydoc gossip::engine_core::send_reliably
    [[nodiscard]] PEERKIT_DECL result<gossip::request_id> send_reliably(node_id const& to, std::string_view topic,
                                                                        byte_view payload, duration timeout,
                                                                        time_point now, gossip::outbox& out);
    /// @copydoc gossip::engine_core::request
    [[nodiscard]] PEERKIT_DECL result<gossip::request_id> request(node_id const& to, std::string_view topic,
                                                                  byte_view payload, duration timeout, time_point now,
                                                                  gossip::outbox& out);
    /// @copydoc gossip::engine_core::bulk_request
    [[nodiscard]] PEERKIT_DECL result<gossip::request_id> bulk_request(node_id const& to, std::string_view topic,
                                                                       byte_view payload, duration timeout,
                                                                       time_point now, gossip::outbox& out);
    /// @copydoc gossip::engine_core::cancel_request
    PEERKIT_DECL void cancel_request(gossip::request_id id, gossip::outbox& out);
    /// @copydoc gossip::engine_core::respond
    [[nodiscard]] PEERKIT_DECL result<void> respond(gossip::request_id to, byte_view payload, time_point now,
                                                    gossip::outbox& out);
    /// @copydoc gossip::engine_core::defer_confirmation
    [[nodiscard]] PEERKIT_DECL result<void> defer_confirmation(gossip::request_id which, time_point now);
    /// @copydoc gossip::engine_core::decline
    [[nodiscard]] PEERKIT_DECL result<void> decline(gossip::request_id id, time_point now, gossip::outbox& out);
    /// @copydoc gossip::engine_core::report_failure
    [[nodiscard]] PEERKIT_DECL result<void> report_failure(gossip::request_id id, time_point now, gossip::outbox& out);

    // Entries.

    /// @copydoc gossip::engine_core::put
    [[nodiscard]] PEERKIT_DECL result<void> put(std::string_view key, byte_view value, time_point now);
    /// @copydoc gossip::engine_core::erase
    [[nodiscard]] PEERKIT_DECL result<void> erase(std::string_view key, time_point now);
    /// Returns a member's entry, if it exists. The view is valid until the next non-const call.
    [[nodiscard]] PEERKIT_DECL std::optional<wire::entry_view> get(node_id const& owner,
                                                                   std::string_view key) const noexcept;
    /// Calls `f(wire::entry_view)` for each of a member's entries, in ascending key order.
    template <typename F>
    void for_each_entry(node_id const& owner, F&& f) const {
        engine().for_each_entry(owner, static_cast<F&&>(f));
    }
    /// Calls `f(gossip::member_view const&, wire::entry_view)` for every member's entries under the key prefix.
    template <typename F>
    void for_each_entry_with(std::string_view prefix, F&& f) const {
        engine().for_each_entry_with(prefix, static_cast<F&&>(f));
    }
    /// Returns the total number of entries across all members, including tombstones.
    [[nodiscard]] std::size_t entry_count() const noexcept { return engine().entry_count(); }
    /// Returns the memory used by those entries, in bytes.
    [[nodiscard]] std::size_t entry_memory() const noexcept { return engine().entry_memory(); }

    /// Adds a candidate and contacts it immediately. Later discovery results do not remove it.
    PEERKIT_DECL void contact(ip_endpoint const& where, time_point now, gossip::outbox& out);

    /// Returns the peers to save for `options::remembered` after a restart. Call it periodically, and before the node
    /// stops. The result is valid until the next call.
    /// @param now      the current time
    /// @param clock_ms the same instant as Unix time, in milliseconds
    [[nodiscard]] PEERKIT_DECL std::vector<remembered_peer> const& recollect(time_point now, std::int64_t clock_ms);
    /// Returns true if a revocation did not fit in the member table, or in the result of `recollect`.
    [[nodiscard]] bool has_dropped_revocations() const noexcept {
        return engine().revocations().dropped != 0 || remembered_.has_dropped_revocations();
    }

    // Members and state.

    /// Returns true from `start` until the node has finished leaving.
    [[nodiscard]] bool running() const noexcept { return engine().running(); }
    /// Returns this node's id.
    [[nodiscard]] node_id const& id() const noexcept { return engine().id(); }
    /// Returns this node's current incarnation number. Save it for the next start.
    [[nodiscard]] std::uint64_t incarnation() const noexcept { return engine().incarnation(); }
    /// Returns the number of members that are alive or suspected, this node included.
    /// @{
    [[nodiscard]] std::size_t alive_count() const noexcept { return engine().alive_count(); }
    [[nodiscard]] std::size_t size() const noexcept { return engine().alive_count(); }
    /// @}
    /// Calls `f(gossip::member_view)` for every known member, including those that have died or left.
    template <typename F>
    void for_each_member(F&& f) const {
        engine().for_each_member(std::forward<F>(f));
    }
    /// Calls `f(gossip::member_view)` for the members that match.
    template <typename F>
    void for_each_member(gossip::member_query const& query, F&& f) const {
        engine().for_each_member(query, std::forward<F>(f));
    }
    /// @copydoc gossip::engine_core::for_each_nearest
    template <typename F>
    void for_each_nearest(std::size_t count, gossip::member_query const& query, F&& f) const {
        engine().for_each_nearest(count, query, std::forward<F>(f));
    }
    /// Looks up a member, which may be this node.
    /// @{
    [[nodiscard]] PEERKIT_DECL std::optional<gossip::member_view> find(node_id const& id) const noexcept;
    [[nodiscard]] PEERKIT_DECL std::optional<gossip::member_view> find(short_id key) const noexcept;
    /// @}
    /// Explains a member's current state. Returns nothing for an unknown member.
    [[nodiscard]] PEERKIT_DECL std::optional<gossip::explanation> explain(node_id const& id, time_point now) const;
    /// Returns the totals of what this node has sent, received and refused.
    [[nodiscard]] gossip::counters const& counters() const noexcept { return engine().counters(); }
    /// Returns the current startup phase.
    [[nodiscard]] start_step starting() const noexcept { return startup_.step(); }
    /// Returns true once the node has emitted the `listen` action.
    [[nodiscard]] bool listening() const noexcept { return startup_.listening(); }
    /// Returns this node's recorder, or null.
    [[nodiscard]] gossip::flight_recorder* recorder() const noexcept { return recorder_; }
    /// Returns this object.
    [[nodiscard]] node_core const& state() const noexcept { return *this; }
    /// Returns the gossip engine, for reading its state. To change anything, prefer the node's function of the same
    /// name: calls to the engine bypass discovery and the recorder.
    /// @{
    [[nodiscard]] virtual gossip::engine_core& engine() noexcept = 0;
    [[nodiscard]] virtual gossip::engine_core const& engine() const noexcept = 0;
    /// @}
    /// Calls `f(known_candidate const&)` for every node that this one may contact, with the result of the last attempt.
    template <typename F>
    void for_each_candidate(F&& f) const {
        book_.for_each(std::forward<F>(f));
    }
    /// Returns the candidates.
    [[nodiscard]] candidate_book const& candidates() const noexcept { return book_; }
    /// Returns whether a candidate has led to a member. Hosts pass this to their strategy before each run; see
    /// `discovery::set_candidate_check_in`.
    [[nodiscard]] PEERKIT_DECL discovery::candidate_status status_of(discovery::candidate const& found) const noexcept;
    /// Returns the outcome for each discovered address. The host fills in the sources and their warnings.
    [[nodiscard]] PEERKIT_DECL discovery_report explain_discovery(time_point now) const;

    /// Calls `f(trouble const&)` for each connectivity problem: unreachable configured peers, members without a path,
    /// senders from another network, and another node that uses this node's identity.
    template <typename F>
    void for_each_trouble(time_point now, F&& f) const {
        using gossip::contact_error;
        using note = gossip::contact_notes::note;
        gossip::contact_notes const& foreign = engine().other_networks();
        auto const& conflict = engine().rival();
        bool const alone = engine().alive_count() < 2;
        if (conflict.proven()) {
            note const* const failure = failures_.find(conflict.where(), now);
            f(trouble{conflict.where(), contact_error::identity_in_use, true, 1,
                      failure != nullptr ? failure->reported : time_point{}});
        }
        failures_.for_each(now, [&](note const& failure) {
            if (conflict.proven() && failure.where == conflict.where()) return;
            if (*failure.why == contact_error::unreachable_address && engine().has_relay_at(failure.where)) return;
            trouble problem{failure.where, *failure.why, false, failure.times, failure.reported};
            if (problem.why == contact_error::identity_in_use) {
                // A duplicate that cannot be challenged counts as present for as long as it keeps announcing itself.
                bool const is_stale = failure.last <= conflict.gone() || now - failure.last >= std::chrono::minutes{1};
                if (conflict.proven() || is_stale) return;
                problem.lasting = failure.times > 1;
            } else if (problem.why != contact_error::unreachable_address) {
                problem.lasting = alone && is_lasting(problem.why);
                // The peer's own packets may explain why it hung up. Address conflicts are reported separately below.
                note const* const hint = foreign.find(failure.where, now);
                if (hint != nullptr && *hint->why != contact_error::double_address && is_closed_by_peer(problem.why))
                    problem.why = *hint->why;
            }
            f(std::as_const(problem));
        });
        engine().for_each_cut_off([&](gossip::member_view const& member, time_point since) {
            f(trouble{member.record().first_endpoint(), contact_error::no_relay, false, 1, since,
                      std::string{member.record().name()}});
        });
        foreign.for_each(now, [&](note const& sender) {
            bool const is_shared = *sender.why == contact_error::double_address;
            if (!is_shared && failures_.find(sender.where, now) != nullptr) return; // reported above
            f(trouble{sender.where, *sender.why, false, sender.times, sender.reported,
                      is_shared ? engine().nodes_at(sender.where) : std::string{}});
        });
    }
    /// Returns when a problem was last due to be logged. A logger need only call `for_each_trouble` when this changes.
    [[nodiscard]] PEERKIT_DECL time_point last_trouble() const noexcept;
    /// Returns the number of candidates, which includes members.
    [[nodiscard]] std::size_t candidate_count() const noexcept { return book_.size(); }
    /// Returns how many candidates were dropped or evicted at the limit.
    [[nodiscard]] PEERKIT_DECL std::uint64_t candidates_dropped() const noexcept;

    /// Checks internal invariants, for tests. Returns 0, or the code of the first violation: one from
    /// `gossip::engine_core::check_invariants`, 41 to 48 for candidates, or 51 for reverse lookups.
    [[nodiscard]] PEERKIT_DECL int check_invariants() const noexcept;

    PEERKIT_DECL virtual ~node_core();

protected:
    /// Returns `options::may_dial` in the form that the engine needs.
    [[nodiscard]] PEERKIT_DECL membership::contact_rule member_rule() const;

    /// Called by `node_logic`.
    /// @param id     the node's id
    /// @param suite  the number of its sealing policy; see `wire::suites`
    /// @param random the seed for discovery's random choices
    PEERKIT_DECL node_core(options& config, node_id const& id, std::uint8_t suite, std::uint64_t random);
    /// Copies or moves a node.
    /// @{
    node_core(node_core const&) = default;
    node_core(node_core&&) = default;
    node_core& operator=(node_core const&) = default;
    node_core& operator=(node_core&&) = default;
    /// @}

private:
    using input = gossip::input_kind;
    using address_list = discovery::bounded_list<ip_endpoint, limits::addresses>;

    /// How long after dialling to check incoming datagrams against the candidates.
    static constexpr duration response_timeout = std::chrono::seconds{10};
    /// How long a member that responded at an address that it does not announce is assumed to be there. The address is
    /// then contacted again, because the member may have moved and another node may have taken it over.
    static constexpr duration response_ttl = std::chrono::seconds{90};

    // ---- Inputs ----------------------------------------------------------------------------------------------------

    // Every mutating function goes through `handle` or `record`, so that a recorder sees all inputs.

    /// Returns a function that writes these values to a recording. A tuple would take much longer to compile.
    static auto arguments(auto const&... values);
    /// Records an input, runs `call`, and then runs `after_input`.
    /// @param write_arguments the input's `arguments`, without `now` and `out`
    template <typename Arguments, typename Call>
    auto handle(input kind, time_point now, gossip::outbox& out, Arguments const& write_arguments, Call&& call);
    /// Like `handle`, but by default without `after_input`.
    /// @param out null if the input has none
    template <bool RunsAfterInput = false, typename Arguments, typename Call>
    auto record(input kind, time_point now, gossip::outbox* out, Arguments const& write_arguments, Call&& call);
    /// The time to record for an input that has no `now` parameter.
    [[nodiscard]] PEERKIT_DECL time_point last_input_time() const noexcept;
    /// Records the configuration, and wraps `may_dial` so that its verdicts are recorded too. Returns the recorder.
    PEERKIT_DECL static gossip::flight_recorder* begin_recording(options& config, node_id const& id, std::uint8_t suite,
                                                                 std::uint64_t random);

    [[nodiscard]] bool is_active() const noexcept { return engine().running() && !engine().leaving(); }
    [[nodiscard]] bool may_contact() const noexcept { return is_active() && startup_.step() >= start_step::announcing; }

    [[nodiscard]] PEERKIT_DECL static address_list addresses_of(gossip::member_view const& member) noexcept;
    /// Decides whether a candidate still needs contacting. It does not if the expected member is live, or if a live
    /// member is at one of its addresses. In the worst case this scans the member list.
    [[nodiscard]] PEERKIT_DECL candidate_standing standing_of(known_candidate& entry, time_point now) const noexcept;

    /// Returns the member last found at a candidate, if it is live and is not this node.
    [[nodiscard]] PEERKIT_DECL std::optional<gossip::member_view> member_of(
        known_candidate const& entry) const noexcept;
    /// Whether another live member announces this address.
    [[nodiscard]] PEERKIT_DECL bool is_announced(ip_endpoint const& where) const noexcept;
    /// Contacts the listed addresses that no member announces, as another node may be there. Returns true if any.
    PEERKIT_DECL bool contact_unannounced(known_candidate const& entry, time_point now, gossip::outbox& out);
    /// Advances startup, and then contacts the candidates that are due.
    PEERKIT_DECL void contact_candidates(time_point now, gossip::outbox& out);

    // ---- Startup ---------------------------------------------------------------------------------------------------

    PEERKIT_DECL void advance_startup(time_point now, gossip::outbox& out);
    /// Adds the peers saved before the last restart to those that discovery has found.
    PEERKIT_DECL void load_remembered_peers(time_point now, gossip::outbox& out);
    PEERKIT_DECL void finish_announcing(time_point now, gossip::outbox& out);
    /// Emits a startup or discovery event about this node.
    PEERKIT_DECL void notify(gossip::event_kind kind, std::size_t count, std::optional<error> why,
                             gossip::outbox& out) const;

    // ---- Contacting candidates -------------------------------------------------------------------------------------

    PEERKIT_DECL void dial(ip_endpoint const& where, bool over_tcp, time_point now, gossip::outbox& out);

    /// Updates the candidates and failures from the events that the engine has appended since `first_event`.
    PEERKIT_DECL void process_events(std::size_t first_event, time_point now, gossip::outbox& out);
    /// Whether the peer closed the connection without giving a reason.
    [[nodiscard]] PEERKIT_DECL static bool is_closed_by_peer(error const& why) noexcept;
    PEERKIT_DECL void on_join_failed(ip_endpoint const& where, error why, time_point now);
    /// Whether access control is known to reject the node at a candidate's addresses.
    [[nodiscard]] PEERKIT_DECL bool is_refused(known_candidate const& entry) const noexcept;
    /// Reschedules the candidates that access control had rejected and now admits.
    PEERKIT_DECL void on_access_changed(time_point now) noexcept;
    /// Keeps a new or updated member as a candidate, so that it can be found again after the engine has forgotten it.
    PEERKIT_DECL void add_member_as_candidate(gossip::event const& event, bool is_new_member, time_point now,
                                              gossip::outbox& out);

    /// In a small cluster, pings the members whose RTT is unknown, so that the application can soon choose the nearest.
    /// A large cluster measures only on request.
    PEERKIT_DECL void measure_round_trips(time_point now, gossip::outbox& out);
    /// Runs after most inputs: reacts to the engine's events, and starts a discovery run if one is due.
    PEERKIT_DECL void after_input(std::size_t first_event, time_point now, gossip::outbox& out);

    gossip::flight_recorder* recorder_;
    std::shared_ptr<detail::address_rule> rule_; ///< null if every address is allowed
    seeded_rng rng_;
    discovery_schedule schedule_;
    discovery_clock discovery_clock_;
    call_decider decider_;
    candidate_book book_;
    candidate_gate gate_;
    start_order startup_;
    recollection remembered_;
    bool has_store_;
    bool was_joined_ = false;
    std::size_t joins_in_flight_ = 0; ///< TCP joins started by `dial`
    time_point responses_expected_until_{};
    host_name_queue reverse_lookups_;
    time_point next_rtt_probe_ = never;
    std::size_t rtt_probes_left_ = 0; ///< budget of `measure_round_trips`
    gossip::contact_notes failures_;  ///< this node's failed contact attempts
};

} // namespace node
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/detail/node_core.ipp>
#endif

#endif
