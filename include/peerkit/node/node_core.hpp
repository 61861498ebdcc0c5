// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The policy-independent part of a sans-I/O node.
#ifndef PEERKIT_NODE_NODE_CORE_HPP
#define PEERKIT_NODE_NODE_CORE_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/description.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/gossip/detail/policy_calls.hpp>
#include <peerkit/gossip/engine_core.hpp>
#include <peerkit/gossip/outbox.hpp>
#include <peerkit/gossip/recorded_kinds.hpp>
#include <peerkit/node/detail/joiner.hpp>
#include <peerkit/node/node_options.hpp>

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
namespace node {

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

    /// Makes a node that does not run yet. `node_logic` and `net::basic_node` call this.
    PEERKIT_DECL node_core(std::unique_ptr<gossip::detail::policy_calls> policies, options config);
    /// Moves the node.
    node_core(node_core&&) = default;
    PEERKIT_DECL virtual ~node_core();

    /// Starts the node. Call it only once.
    /// @par Errors
    /// those of `check(discovery_schedule)` and `gossip::engine_core::start`
    [[nodiscard]] PEERKIT_DECL result<void> start(time_point now, gossip::outbox& out);
    /// Returns the error that `start` would return for wrong options.
    [[nodiscard]] result<void> check_options() const { return joiner_.check_options(engine_); }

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
    /// @copydoc gossip::engine_core::put_for_session
    [[nodiscard]] PEERKIT_DECL result<void> put_for_session(std::string_view key, byte_view value, time_point now);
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
        return engine().revocations().dropped != 0 || joiner_.saved_peers().has_dropped_revocations();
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
    [[nodiscard]] start_step starting() const noexcept { return joiner_.startup().step(); }
    /// Returns true once the node has emitted the `listen` action.
    [[nodiscard]] bool listening() const noexcept { return joiner_.startup().listening(); }
    /// Returns the gossip engine, for reading its state. To change anything, prefer the node's function of the same
    /// name: calls to the engine bypass discovery and the recorder.
    /// @{
    [[nodiscard]] gossip::engine_core& engine() noexcept { return engine_; }
    [[nodiscard]] gossip::engine_core const& engine() const noexcept { return engine_; }
    /// @}
    /// Calls `f(known_candidate const&)` for every node that this one may contact, with the result of the last attempt.
    template <typename F>
    void for_each_candidate(F&& f) const {
        joiner_.candidates().for_each(std::forward<F>(f));
    }
    /// Returns the candidates.
    [[nodiscard]] candidate_book const& candidates() const noexcept { return joiner_.candidates(); }
    /// Returns whether a candidate has led to a member. Hosts pass this to their strategy before each run; see
    /// `discovery::set_candidate_check_in`.
    [[nodiscard]] discovery::candidate_status status_of(discovery::candidate const& found) const noexcept {
        return joiner_.status_of(engine_, found);
    }
    /// Returns the outcome for each discovered address. The host fills in the sources and their warnings.
    [[nodiscard]] discovery_report explain_discovery(time_point now) const { return joiner_.explain(engine_, now); }

    /// Calls `f(trouble const&)` for each connectivity problem: unreachable configured peers, members without a path,
    /// senders from another network, and another node that uses this node's identity.
    template <typename F>
    void for_each_trouble(time_point now, F&& f) const {
        for (trouble const& problem : joiner_.troubles(engine_, now)) f(problem);
    }
    /// Returns when a problem was last due to be logged. A logger need only call `for_each_trouble` when this changes.
    [[nodiscard]] PEERKIT_DECL time_point last_trouble() const noexcept;
    /// Returns the number of candidates, which includes members.
    [[nodiscard]] std::size_t candidate_count() const noexcept { return joiner_.candidates().size(); }
    /// Returns how many candidates were dropped or evicted at the limit.
    [[nodiscard]] PEERKIT_DECL std::uint64_t candidates_dropped() const noexcept;

    /// Checks internal invariants, for tests. Returns 0, or the code of the first violation: one from
    /// `gossip::engine_core::check_invariants`, 41 to 48 for candidates, or 51 for reverse lookups.
    [[nodiscard]] PEERKIT_DECL int check_invariants() const noexcept;

private:
    using input = gossip::input_kind;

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
    PEERKIT_DECL static gossip::flight_recorder* begin_recording(options& config,
                                                                 gossip::detail::policy_calls& policies);

    /// In a small cluster, pings the members whose RTT is unknown, so that the application can soon choose the nearest.
    /// A large cluster measures only on request.
    PEERKIT_DECL void measure_round_trips(time_point now, gossip::outbox& out);
    /// Runs after most inputs: reacts to the engine's events, and starts a discovery run if one is due.
    PEERKIT_DECL void after_input(std::size_t first_event, time_point now, gossip::outbox& out);

    gossip::flight_recorder* recorder_;
    detail::joiner joiner_;
    gossip::engine_core engine_;
    time_point next_rtt_probe_ = never;
    std::size_t rtt_probes_left_ = 0; ///< budget of `measure_round_trips`
};

} // namespace node
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/detail/node_core.ipp>
#endif

#endif
