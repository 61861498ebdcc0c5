// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The functions of `gossip::engine` that do not depend on its policies.
#ifndef PEERKIT_GOSSIP_ENGINE_CORE_HPP
#define PEERKIT_GOSSIP_ENGINE_CORE_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/description.hpp>
#include <peerkit/core/detail/service_versions.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/access_lists.hpp>
#include <peerkit/gossip/contact_error.hpp>
#include <peerkit/gossip/counters.hpp>
#include <peerkit/gossip/delivery.hpp>
#include <peerkit/gossip/detail/budget.hpp>
#include <peerkit/gossip/detail/contact_notes.hpp>
#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/dissemination/push_pull.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/gossip/explanation.hpp>
#include <peerkit/gossip/member_query.hpp>
#include <peerkit/gossip/member_snapshot.hpp>
#include <peerkit/gossip/member_table.hpp>
#include <peerkit/gossip/member_view.hpp>
#include <peerkit/gossip/members/address_book.hpp>
#include <peerkit/gossip/members/forgotten.hpp>
#include <peerkit/gossip/nat/address_conflicts.hpp>
#include <peerkit/gossip/outbox.hpp>
#include <peerkit/wire/detail/entry.hpp>
#include <peerkit/wire/detail/message.hpp>
#include <peerkit/wire/envelope.hpp>
#include <peerkit/wire/record.hpp>

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// The part of `engine` that does not depend on its policies: a sans-I/O implementation of SWIM membership, with
/// messaging on top. Programs create an `engine` or a `node::node_logic`, and call these functions on it.
///
/// Functions that take an `outbox` append actions to it, which the host performs afterwards. `now` comes from a steady
/// clock and must never go back. These inherited functions are public too:
/// - `id()`, `incarnation()` and `network()` identify this node and its network.
/// - `running()` is true from `start` until a leave has finished, and `leaving()` during the leave.
/// - `joined()` is true from the first state exchange until no other member is alive.
/// - `access()` returns the access lists. `admitted(node_id)` and `refuses(short_id)` apply them and the policy.
/// - `guarded()` is true if any node is excluded.
///
/// @par Example
/// @code
/// auto ok = logic.engine().join(where, now, out);
/// logic.engine().for_each_member([](gossip::member_view const& m) { log(m.record().name()); });
/// @endcode
class engine_core : protected detail::engine_context {
public:
    /// The engine's configuration. `node::node_options` documents the fields of the same names; `may_contact`
    /// corresponds to its `may_dial`.
    using options = detail::engine_context::options;

    /// Makes a member that does not run yet. `engine` and `node::node_core` call this.
    PEERKIT_DECL engine_core(std::unique_ptr<detail::policy_calls> policies, options chosen);
    /// Moves the engine.
    engine_core(engine_core&&) = default;
    PEERKIT_DECL ~engine_core();

    /// Limits on unauthenticated inbound TCP connections: in total, per address, and their lifetime. They do not count
    /// towards `tunables::max_streams`.
    /// @{
    static constexpr std::size_t unproven_streams = 64;
    static constexpr std::size_t unproven_per_source = 8;
    static constexpr duration handshake_time = std::chrono::seconds{3};
    /// @}

    /// Starts this node. Can be called once.
    /// @par Errors
    /// those of `normalize`, `check(tunables)`, `check(relay_limits)` and `wire::encode_record` for wrong options;
    /// `unusable_address`; `not_running` if the node was started before
    [[nodiscard]] PEERKIT_DECL result<void> start(time_point now, outbox& out);
    /// Returns the error that `start` would return for wrong options.
    [[nodiscard]] PEERKIT_DECL result<void> check_options() const;

    // Inputs.

    /// Handles a received datagram. Returns its sender, or zero if the datagram was dropped. Changes `bytes`.
    PEERKIT_DECL short_id on_datagram(byte_span bytes, ip_endpoint const& from, time_point now, outbox& out);
    /// Handles an ICMP port unreachable error (ECONNREFUSED on a Linux UDP socket) for a datagram sent to `where`. A
    /// member at that address is probed immediately. Such errors can be forged, so one never causes a suspicion by
    /// itself.
    PEERKIT_DECL void on_unreachable(ip_endpoint const& where, time_point now, outbox& out);
    /// Handles an accepted TCP connection. Returns the id under which to report its frames and its end.
    /// @par Errors
    /// `not_running`: close the connection
    [[nodiscard]] PEERKIT_DECL result<stream_id> on_stream_accepted(ip_endpoint const& from, time_point now,
                                                                    outbox& out);
    /// Handles the success of an `open_stream` action.
    PEERKIT_DECL void on_stream_opened(stream_id stream, time_point now, outbox& out);
    /// Handles one frame that was received over TCP, without its length prefix; `wire::frame_splitter` finds the
    /// frames. Changes `frame`.
    PEERKIT_DECL void on_stream_frame(stream_id stream, byte_span frame, time_point now, outbox& out);
    /// Handles a failed `open_stream` action, or the end of a connection that the other side closed. Do not call this
    /// after a `close_stream` action.
    PEERKIT_DECL void on_stream_closed(stream_id stream, std::optional<error> why, time_point now, outbox& out);
    /// Handles timers. Call it when `next_deadline()` is reached. Failure detection runs from here: `prober`, then
    /// `accusations`, then `transitions`, all in gossip/detection/.
    PEERKIT_DECL void on_tick(time_point now, outbox& out);
    /// Returns when to call `on_tick`. Any other call can change it.
    [[nodiscard]] PEERKIT_DECL time_point next_deadline() const noexcept;

    /// Prefetches for a batch of received datagrams. Call it before each `on_datagram` with the datagram that follows,
    /// or with no bytes if none does. Passing the one `after_that` too hides more latency.
    [[gnu::flatten]] PEERKIT_DECL void expect_following(byte_view datagram, byte_view after_that = {}) noexcept;

    // The cluster and this node.

    /// Joins the cluster of the node at `where` over TCP. The event `joined` or `join_failed` follows; `joined` only if
    /// this node had no other member before.
    /// @par Errors
    /// `not_running`, `too_many_streams`; `ruled_out` if the host does not allow the address
    [[nodiscard]] PEERKIT_DECL result<void> join(ip_endpoint const& where, time_point now, outbox& out);
    /// Returns true if a `join` in flight makes another one at `where` redundant.
    [[nodiscard]] bool is_joining(ip_endpoint const& where) const noexcept {
        return detail::push_pull::is_redundant(*this, where);
    }
    /// Sends one datagram to the node at `where`. If it answers, this node joins its cluster. Does nothing if the host
    /// does not allow the address.
    PEERKIT_DECL void hello(ip_endpoint const& where, time_point now, outbox& out);
    /// Adds a member from a signed record that came from elsewhere, such as a registry. It is verified like any other,
    /// and probes show whether the member is alive. Ignores this node's own record, stale ones, those without an
    /// address, and those of members that left.
    /// @par Errors
    /// `not_running`, `not_admitted`, `bad_signature`, `refused_by_handler`, `short_id_taken`, `other_version`,
    /// `release_too_old`, `table_full`; `name_taken` if a live member has the name and `name_policy` is not `allow`;
    /// those of `wire::record_view::parse`
    [[nodiscard]] PEERKIT_DECL result<void> introduce(byte_view record, time_point now, outbox& out);
    /// Announces a changed description of this node. Begin with a copy of `self()`; core/description_edit.hpp has
    /// functions that change it. The versions of services are set here. On an error nothing has changed.
    /// @par Errors
    /// `not_running`, `unusable_address`; `empty` without an address; those of `normalize` and `wire::encode_record`
    [[nodiscard]] PEERKIT_DECL result<void> update(description changed, time_point now, outbox& out);
    /// Replaces this host's subnets, which decide which of a member's addresses is used. To announce different
    /// addresses, call `update`.
    PEERKIT_DECL void set_subnets(std::vector<ip_prefix> own);
    /// Calls `options::may_contact` again for the addresses that it did not allow.
    PEERKIT_DECL void reconsider_addresses();
    /// Leaves the cluster. The event `self_left` follows when enough members have confirmed the leave message, or after
    /// `tunables::leave_patience`. After that this node sends nothing more.
    PEERKIT_DECL void leave(time_point now, outbox& out);
    /// Prepares for `leave`: from now on, other members' new requests and reliable messages get `request_refused`,
    /// except on topics that start with `peerkit/`. Leave once `undrained` is all zero, or after a timeout.
    PEERKIT_DECL void drain(time_point now, outbox& out);
    /// After `drain`, counts the earlier requests whose senders are still waiting.
    [[nodiscard]] drain_status undrained() const noexcept { return request_server_.undrained(); }

    // Access control. Both the policy and the lists must admit a node. A member that loses access is removed at once,
    // with the events `member_dead` and `member_removed` and the cause `not_admitted`.

    /// Replaces the access lists. Can be called before `start`. This node itself is always admitted.
    PEERKIT_DECL void set_access(access_lists lists, time_point now, outbox& out);
    /// Re-runs the announcement handler on all members and their current records. Without this call, admission is
    /// rechecked within `tunables::contact_period`.
    PEERKIT_DECL void recheck_access(time_point now, outbox& out);
    /// @copydoc net::node_base::ban
    [[nodiscard]] PEERKIT_DECL result<void> ban(node_id const& id, time_point now, outbox& out);
    /// @copydoc net::node_base::unban
    [[nodiscard]] PEERKIT_DECL result<void> unban(node_id const& id, time_point now, outbox& out);
    /// Runs anti-entropy of the member list and entries with a live member now, because the two are known to differ.
    /// Does nothing within `tunables::exchange_least` of the previous call.
    PEERKIT_DECL void compare_with(node_id const& id, time_point now, outbox& out);
    /// @copydoc net::node_base::force_leave
    /// @note An engine that does not run returns `not_running`.
    [[nodiscard]] PEERKIT_DECL result<void> force_leave(node_id const& id, time_point now, outbox& out);
    /// @copydoc net::node_base::prune
    /// @note An engine that does not run returns `not_running`.
    [[nodiscard]] PEERKIT_DECL result<void> prune(node_id const& id, time_point now, outbox& out);

    /// Pings a member to learn its round trip time, which `member_view::round_trip` returns after the answer. Nothing
    /// follows if there is none.
    /// @par Errors
    /// `not_running`, `unknown_subject`, `contact_error::is_this_node`; `not_reachable` if it is dead or has left;
    /// `too_many_requests`: 64 members are being measured already
    [[nodiscard]] PEERKIT_DECL result<void> measure(node_id const& id, time_point now, outbox& out);

    // Application messages. Incoming messages and the results of requests appear as `deliver` actions. A topic has 1 to
    // 63 characters: letters, digits and `-_./:`.

    /// Sends a message to all other live members. Each gets it at most once. A member that cannot be reached now gets
    /// it later, within `tunables::message_keep`. Returns the number of this broadcast, counted from 1.
    /// @par Errors
    /// `not_running`; those of `wire::check_topic`; `message_too_large` over `limits::payload` (60 KiB);
    /// `too_many_messages` if too many are in flight, above `tunables::broadcasts_per_second`, or while the cluster as
    /// a whole is at its limit: retry shortly
    [[nodiscard]] PEERKIT_DECL result<std::uint64_t> broadcast(std::string_view topic, byte_view payload,
                                                               time_point now);
    /// Sends a message to one member as a single datagram, which may get lost.
    /// @par Errors
    /// `not_running`, `unknown_subject`, `not_reachable`; those of `wire::check_topic`; `message_too_large` over
    /// `limits::datagram_payload` (900 bytes); `too_many_requests`
    [[nodiscard]] PEERKIT_DECL result<void> send_message(node_id const& to, std::string_view topic, byte_view payload,
                                                         outbox& out);
    /// Sends a message to one member and repeats it until the member confirms it. The member's host gets it at most
    /// once. Ends with the delivery `confirmed` or `failed`.
    /// @param timeout more than `limits::patience` (one minute) counts as that
    /// @par Errors
    /// those of `send_message`; `message_too_large` only over `limits::payload` (60 KiB)
    [[nodiscard]] PEERKIT_DECL result<request_id> send_reliably(node_id const& to, std::string_view topic,
                                                                byte_view payload, duration timeout, time_point now,
                                                                outbox& out);
    /// Sends a request to one member, which handles it at most once. Ends with the delivery `response` or `failed`.
    /// @param timeout more than `limits::patience` (one minute) counts as that
    /// @par Errors
    /// those of `send_reliably`
    [[nodiscard]] PEERKIT_DECL result<request_id> request(node_id const& to, std::string_view topic, byte_view payload,
                                                          duration timeout, time_point now, outbox& out);
    /// Sends a request that is part of a bulk transfer. It takes none of the `tunables::max_requests` slots, and all
    /// bulk requests together get one share of a connection. The caller must limit how many it has in flight.
    /// @param timeout restarts whenever the connection makes progress while the request or its response is in transit
    /// @par Errors
    /// those of `request`; `too_many_requests` only with 4,096 bulk requests in flight
    [[nodiscard]] PEERKIT_DECL result<request_id> bulk_request(node_id const& to, std::string_view topic,
                                                               byte_view payload, duration timeout, time_point now,
                                                               outbox& out);
    /// Stops waiting for the answer to a request, or for the confirmation of a reliable message. No delivery follows.
    /// The member may have got it already.
    PEERKIT_DECL void cancel_request(request_id which, outbox& out);
    /// Answers a request of another member. It can be called at any time until the sender's timeout.
    /// @par Errors
    /// `no_such_request`, `message_too_large`, `not_running`
    [[nodiscard]] PEERKIT_DECL result<void> respond(request_id to, byte_view payload, time_point now, outbox& out);
    /// Keeps a reliable message from being confirmed at the next `on_tick`, because its handler has not ended. Confirm
    /// it later with `respond`, or call `decline` or `report_failure`.
    /// @param which `delivery::confirms` of the message
    /// @par Errors
    /// `no_such_request`
    [[nodiscard]] PEERKIT_DECL result<void> defer_confirmation(request_id which, time_point now);
    /// Returns when the sender of a pending request or reliable message times out, or `never` if there is no such
    /// request. The host should not start handling it after that.
    [[nodiscard]] time_point deadline_of(request_id which) const noexcept { return request_server_.deadline_of(which); }
    /// Returns whether the sender of a delivered message still has access. A host that queues messages checks this
    /// before it handles one, if `removals` has changed since the delivery.
    [[nodiscard]] PEERKIT_DECL sender_access access_of(delivery const& message) const noexcept;
    /// Returns a number that grows whenever a member or a network key loses access.
    [[nodiscard]] std::uint64_t removals() const noexcept { return removals_; }
    /// Calls `f(session, sequence, time_point sent)` for this node's last 1,024 broadcasts, if it still keeps them.
    template <typename F>
    void for_each_own_broadcast(F&& f) const {
        broadcasts_.for_each_own(f);
    }
    /// Refuses a request of another member, which gets `request_refused`. For a reliable message, pass
    /// `delivery::confirms`.
    /// @par Errors
    /// `no_such_request`, `not_running`
    [[nodiscard]] PEERKIT_DECL result<void> decline(request_id which, time_point now, outbox& out);
    /// The same if the handler of the request has failed: the other member gets `request_failed`.
    /// @par Errors
    /// `no_such_request`, `not_running`
    [[nodiscard]] PEERKIT_DECL result<void> report_failure(request_id which, time_point now, outbox& out);

    // Entries. Each member owns a map from keys to bytes, which is replicated to all the others.

    /// Sets an entry of this node. Other members get it soon. Does nothing if the entry has this value already.
    /// @par Errors
    /// `not_running`; those of `wire::check_entry_key`; `entry_too_large` over `limits::entry_value` (800 bytes);
    /// `too_many_entries` over `limits::own_entries` or `limits::own_entry_bytes`
    [[nodiscard]] PEERKIT_DECL result<void> put(std::string_view key, byte_view value, time_point now);
    /// Does the same for an entry that ends with this session: members drop it as they learn of a restart.
    [[nodiscard]] PEERKIT_DECL result<void> put_for_session(std::string_view key, byte_view value, time_point now);
    /// Erases an entry of this node.
    /// @par Errors
    /// `not_running`, `core_error::not_found`
    [[nodiscard]] PEERKIT_DECL result<void> erase(std::string_view key, time_point now);
    /// Returns an entry of a member, which can be this node; nothing if there is none. Valid until the next call that
    /// is not `const`.
    [[nodiscard]] PEERKIT_DECL std::optional<wire::entry_view> get(node_id const& owner,
                                                                   std::string_view key) const noexcept;
    /// Calls `f(wire::entry_view)` for each entry of a member, in ascending order of the keys.
    template <typename F>
    void for_each_entry(node_id const& owner, F&& f) const {
        if (slot const at = slot_of(owner); at != no_slot) for_each_entry_at(at, {}, f);
    }
    /// Calls `f(wire::entry_view, bool of_this_run)` for each entry of this node, erased ones included.
    template <typename F>
    void for_each_own_entry(F&& f) const {
        if (self_ != no_slot) entries_.store().for_each_with_erased(self_, f);
    }
    /// Calls `f(member_view const&, wire::entry_view)` for the entries of all members whose key begins with `prefix`.
    template <typename F>
    void for_each_entry_with(std::string_view prefix, F&& f) const {
        if (entries_.store().empty()) return;
        auto const owners = table_.has_changes() ? std::nullopt : snapshot_.index().entry_owners(prefix);
        for_each_row(owners, [&](slot at, member const& row) {
            for_each_entry_at(at, prefix, [&](wire::entry_view const& e) { f(view(at, row), e); });
        });
    }
    /// Returns the number of entries of all members, including tombstones.
    [[nodiscard]] std::size_t entry_count() const noexcept { return entries_.store().size(); }
    /// Returns how many bytes of memory they take.
    [[nodiscard]] std::size_t entry_memory() const noexcept { return entries_.store().memory(); }

    // Members and state.

    using detail::engine_context::access;
    using detail::engine_context::admitted;
    using detail::engine_context::guarded;
    using detail::engine_context::id;
    using detail::engine_context::incarnation;
    using detail::engine_context::joined;
    using detail::engine_context::leaving;
    using detail::engine_context::network;
    using detail::engine_context::policy_objects;
    using detail::engine_context::refuses;
    using detail::engine_context::running;
    /// Returns the tunables.
    [[nodiscard]] gossip::tunables const& numbers() const noexcept { return tuning(); }
    /// Signs another program's challenge, to prove that this node holds its private key. See `crypto::sign_challenge`.
    [[nodiscard]] PEERKIT_DECL result<crypto::signature> sign_challenge(byte_view challenge,
                                                                        byte_view subject = {}) const;
    /// Returns the signed record of this node in the form for registries: other nodes can `introduce` it.
    /// @par Errors
    /// `not_running` before `start`
    [[nodiscard]] PEERKIT_DECL result<std::vector<std::byte>> plain_record() const;
    /// Returns the description that this node announces.
    [[nodiscard]] description const& self() const noexcept { return options_.self; }
    /// Returns the subnets of this host: those of the options, or of the latest `set_subnets`.
    [[nodiscard]] PEERKIT_DECL std::span<ip_prefix const> subnets() const noexcept;
    /// Returns this node's address as other members observe it, if it does not announce that itself. Empty if too few
    /// members report one, or they disagree.
    [[nodiscard]] ip_endpoint observed(ip_family family) const noexcept { return own_addresses_.observed(family); }
    /// Returns the local addresses that members use: the observed ones, and those that share a subnet with a member.
    /// This helps a host that has more addresses than a node can announce.
    [[nodiscard]] PEERKIT_DECL std::vector<ip_address> used_addresses() const;
    /// Returns the number of members that are alive or suspected, this node included.
    [[nodiscard]] std::size_t alive_count() const noexcept { return table_.reachable(); }
    /// Returns the number of members in one state, this node included.
    [[nodiscard]] PEERKIT_DECL std::size_t count(member_state state) const noexcept;
    /// Returns the number of all known members, those that died or left included. `tunables::max_members` limits it.
    [[nodiscard]] std::size_t known_count() const noexcept { return table_.size(); }
    /// Calls `f(member_view)` for all known members, those that died or left included, in no particular order.
    template <typename F>
    void for_each_member(F&& f) const {
        table_.for_each([&](membership::slot at, membership::member const& row) { f(view(at, row)); });
    }
    /// Calls `f(member_view)` for the members that match, in no particular order. Searches use the index of the latest
    /// `snapshot` if no member has changed since, and otherwise read all members.
    template <typename F>
    void for_each_member(member_query const& which, F&& f) const {
        for_each_row(candidates(which), [&](slot at, member const& row) {
            if (member_view const m = view(at, row); which.matches(m)) f(m);
        });
    }
    /// Brings the engine's indexed view of the members up to date, and returns it. It takes no memory before the first
    /// call. The reference is valid until the next call, and a copy for ever, on any thread.
    [[nodiscard]] PEERKIT_DECL member_snapshot const& snapshot(snapshot_scope scope = snapshot_scope::links);
    /// Calls `f(member_view)` for the `count` members that match and have the shortest round trip time, nearest first.
    /// Leaves out this node. Members that are alive come before suspected ones, and members without a measured round
    /// trip time come last; see `measure`.
    /// @param count more than `nearest_members::most` counts as that
    template <typename F>
    void for_each_nearest(std::size_t count, member_query const& which, F&& f) const {
        nearest_members nearest{count};
        for_each_row(candidates(which), [&](slot at, member const& row) {
            member_view const m = view(at, row);
            if (!m.is_self() && which.matches(m)) nearest.show(at, m);
        });
        nearest.for_each([&](slot at) { f(view(at, table_[at])); });
    }
    /// Returns a member, which can be this node; nothing if it is not known.
    /// @{
    [[nodiscard]] PEERKIT_DECL std::optional<member_view> find(short_id key) const noexcept;
    [[nodiscard]] PEERKIT_DECL std::optional<member_view> find(node_id const& id) const noexcept;
    /// @}
    /// Returns why a member has its state; nothing if it is not known. Allocates memory.
    [[nodiscard]] PEERKIT_DECL std::optional<explanation> explain(node_id const& id, time_point now) const;
    /// Returns how this node reaches a member; nothing if it is not known.
    [[nodiscard]] PEERKIT_DECL std::optional<member_path> path_to(short_id key) const noexcept;
    /// Calls `f(member_view, time_point since)` for each live member that is unreachable because it is behind NAT and
    /// has no relay.
    template <typename F>
    void for_each_cut_off(F&& f) const {
        if (!paths_.uses_nat_traversal()) return;
        table_.for_each([&](slot at, member const& row) {
            if (auto const since = paths_.cut_off_since(*this, at)) f(view(at, row), *since);
        });
    }
    /// Returns the addresses of the members whose latest probes succeeded only through helpers.
    [[nodiscard]] contact_notes const& broken_links() const noexcept { return prober_.broken_links(); }
    /// Returns when `tunables::max_members` left no room for a live member.
    [[nodiscard]] detail::limit_log const& table_overflows() const noexcept { return table_overflows_; }
    /// Returns when `tunables::max_entry_bytes` left no room for a live member's entry.
    [[nodiscard]] detail::limit_log const& entry_overflows() const noexcept { return entries_.overflows(); }
    /// Returns when one of these problems, or one of `other_networks`, last became due for logging.
    [[nodiscard]] time_point last_problem() const noexcept {
        return std::max({paths_.last_cut_off(), broken_links().last_report(), table_overflows_.reported,
                         entry_overflows().reported, other_networks_.last_report()});
    }
    /// Returns whether a live member that announces this address has a relay. That can be this node.
    [[nodiscard]] PEERKIT_DECL bool has_relay_at(ip_endpoint const& where) const noexcept;
    /// Returns the live members in the order of the ring: each one probes the next, and the last one the first. Empty
    /// if the failure detector has no ring. Allocates memory.
    [[nodiscard]] PEERKIT_DECL std::vector<node_id> probing_order() const;
    /// Returns the totals of what this node has sent, received and refused.
    [[nodiscard]] gossip::counters const& counters() const noexcept { return counters_; }
    /// Returns how many revocations this node has accepted and dropped.
    [[nodiscard]] revocation_counts const& revocations() const noexcept { return revocations_; }
    /// Returns the addresses that recently sent frames of another network, and those that two machines share. The
    /// senders are unauthenticated.
    [[nodiscard]] contact_notes const& other_networks() const noexcept { return other_networks_; }
    /// Names the two nodes at an address that two machines share.
    [[nodiscard]] PEERKIT_DECL std::string nodes_at(ip_endpoint const& where) const;
    /// Returns what is known of another node that uses the identity of this one.
    [[nodiscard]] detail::identity_conflict const& rival() const noexcept { return own_record_.conflict(); }
    /// Returns the MSS to set before connecting a stream, or 0 for the system's default. Small segments get through an
    /// MTU black hole.
    [[nodiscard]] std::uint16_t max_segment_size(stream_id stream) const noexcept {
        return paths_.max_segment_size(*this, stream);
    }
    /// Returns how many TCP connections this node may hold for other members; 0 if it is not a relay.
    [[nodiscard]] std::size_t most_relayed_streams() const noexcept {
        return relay_server_.is_enabled() ? options_.relay_limits.streams : 0U;
    }
    /// Returns the factor by which this node is stretching its membership timers: 1 unless it or several members
    /// are overloaded, and at most `tunables::max_load_factor`.
    [[nodiscard]] unsigned load_factor() const noexcept { return load().value(); }
    /// Returns the number of membership updates that are still being gossiped.
    [[nodiscard]] std::size_t queued() const noexcept { return updates_.size(); }

    /// Checks internal invariants, for tests. Returns 0, or the number of the first violation: 1 to 5 member table, 11
    /// to 14 suspicions, 21 to 23 updates, 31 to 35 this node and its connections, 61 to 67 messages, 71 to 76 entries.
    [[nodiscard]] PEERKIT_DECL int check_invariants() const noexcept;

protected:
    /// Starts handling an input: sets the time and outbox for all components. `out` may be null if nothing can be sent.
    void enter(time_point now, outbox* out) noexcept {
        out_ = out;
        if (time_point const last_input = std::exchange(now_, now); now - last_input > shortest_delay_)
            check_delay(last_input, now);
    }
    [[gnu::noinline]] PEERKIT_DECL void check_delay(time_point last_input, time_point now) noexcept;

private:
    /// Skips the entries of the member's other sessions.
    template <typename F>
    void for_each_entry_at(slot owner, std::string_view prefix, F&& f) const {
        entries_.store().for_each(owner, prefix, [&](wire::entry_view const& entry) {
            if (entry.applies_to(table_[owner].record().session())) f(entry);
        });
    }

    [[nodiscard]] std::optional<std::vector<slot>> candidates(member_query const& which) const {
        return table_.has_changes() ? std::nullopt : snapshot_.index().candidates(which);
    }
    /// Calls `f(slot, member const&)` for these slots, or else for all members.
    template <typename F>
    void for_each_row(std::optional<std::vector<slot>> const& slots, F const& f) const {
        if (!slots) return table_.for_each(f);
        for (slot const at : *slots) f(at, table_[at]);
    }

    struct sender_at {
        short_id key{};
        slot row = no_slot;
    };
    /// Finds a sender's row and prefetches its data.
    [[nodiscard]] PEERKIT_DECL sender_at expect_sender(short_id key) const noexcept;

    [[nodiscard]] bool has_pending_updates() const noexcept {
        return !updates_.empty() || entries_.store().queued() != 0;
    }

    // detail/engine_packets.ipp
    [[nodiscard, gnu::always_inline]] inline short_id on_paired_datagram(wire::envelope const& head, byte_span bytes,
                                                                         ip_endpoint const& from);
    [[nodiscard]] static bool is_overtaken(crypto::replay_verdict verdict, member const& sender,
                                           wire::envelope const& head, byte_view plain) noexcept;
    [[nodiscard]] bool accept_datagram(member& sender, ip_endpoint const& from) noexcept;
    enum class ping_outcome : std::uint8_t { slow_path, refused, answered };
    [[nodiscard, gnu::flatten]] ping_outcome try_fast_ping(wire::detail::lone_ping const& ping, std::uint64_t session,
                                                           std::uint64_t counter, slot sender, ip_endpoint const& from);
    PEERKIT_DECL void on_packet(wire::packet_view const& packet, origin const& source, std::size_t received);
    template <typename F>
    void for_each_message(wire::packet_view const& packet, F&& f) const;
    PEERKIT_DECL void apply(wire::message const& m, origin const& from, packet_notes& said, reply& answer);
    PEERKIT_DECL void compare_incarnation(std::uint64_t incarnation, origin const& from, packet_notes& said,
                                          reply& answer) noexcept;
    PEERKIT_DECL void on_ack(wire::message const& m, origin const& from, packet_notes& said);
    [[nodiscard]] membership::announced_address note_source(packet_notes const& said, origin const& from,
                                                            slot sender) noexcept;
    PEERKIT_DECL void send_reply(packet_notes const& said, reply const& answer, origin const& from);
    PEERKIT_DECL void reply_to_digest(packet_notes& said, reply& answer, origin const& from);
    [[nodiscard]] PEERKIT_DECL static std::optional<std::uint64_t> ping_nonce_unless_ack(
        wire::packet_view const& packet) noexcept;
    [[nodiscard]] PEERKIT_DECL std::optional<std::uint64_t> counter_before_ping(wire::packet_view const& packet,
                                                                                member const& sender,
                                                                                std::uint64_t session,
                                                                                ip_endpoint const& from) const noexcept;
    PEERKIT_DECL void rewind_replay_window(member& sender, std::uint64_t session, std::uint64_t counter,
                                           std::uint64_t counter_before) noexcept;

    // connections/engine_first_contact.ipp
    struct hello_packet;
    [[nodiscard]] PEERKIT_DECL short_id on_unpaired_datagram(byte_span bytes, ip_endpoint const& from);
    PEERKIT_DECL void on_hello(hello_packet const& message, wire::envelope const& head, byte_view frame,
                               ip_endpoint const& from);
    PEERKIT_DECL void on_hello_ack(hello_packet const& message, wire::envelope const& head, ip_endpoint const& source);
    [[nodiscard]] PEERKIT_DECL bool try_spend_unproven(std::uint32_t cost, wire::envelope const& head,
                                                       ip_endpoint const& from);
    [[nodiscard]] PEERKIT_DECL static bool claims_pair_key(byte_view proof) noexcept;
    PEERKIT_DECL void challenge_stale_session(slot sender, wire::envelope const& head, std::uint64_t ping_nonce,
                                              ip_endpoint const& from);
    [[nodiscard]] PEERKIT_DECL bool verify_hello(crypto::pair_key const& key, byte_view proof,
                                                 wire::envelope const& head, byte_view frame) const noexcept;
    PEERKIT_DECL void send_hello_ack(std::uint64_t nonce, slot subject, ip_endpoint const& to, std::size_t received);
    PEERKIT_DECL void begin_exchange(origin const& from);
    PEERKIT_DECL void exchange_at(ip_endpoint const& where);
    PEERKIT_DECL void reconnect_dead();
    [[nodiscard]] PEERKIT_DECL bool is_stale_record(byte_view record) const noexcept;
    PEERKIT_DECL void count_undecryptable(error const& why, byte_view frame, ip_endpoint const& from) noexcept;

    // detail/engine_members.ipp
    PEERKIT_DECL void on_new_record(byte_view bytes, origin const& from, packet_notes& said, reply& answer);
    PEERKIT_DECL void on_record(byte_view bytes, origin const& from, packet_notes& said, reply& answer);
    PEERKIT_DECL void on_known_record(slot at, bool in_exchange, bool as_dead);
    PEERKIT_DECL void on_accusation(wire::message const& m, origin const& from, reply& answer);
    [[nodiscard]] PEERKIT_DECL bool trustworthy(wire::record_view const& record, origin const& from, packet_notes& said,
                                                slot at);
    [[nodiscard]] PEERKIT_DECL static bool shares_version(wire::record_view const& record) noexcept;
    [[nodiscard]] PEERKIT_DECL bool is_supported(wire::record_view const& record) const noexcept;
    PEERKIT_DECL gossip_error refuse_version(wire::record_view const& record, ip_endpoint const& where) noexcept;
    [[nodiscard]] PEERKIT_DECL bool is_late(wire::record_view const& record, origin const& from) const noexcept;
    [[nodiscard]] PEERKIT_DECL result<void> introduce_revocation(wire::record_view const& record);
    /// @param late see `is_late`
    PEERKIT_DECL void insert(wire::record_view const& record, bool late, origin const& from);
    /// Replaces a member's record, and discards per-session state if the session changed. Returns true if its first
    /// address changed.
    PEERKIT_DECL bool replace(slot at, wire::record_view const& record);
    PEERKIT_DECL void resolve_conflict(slot at, wire::record_view const& record, origin const& from);
    PEERKIT_DECL void renew(slot at, wire::record_view const& record, origin const& from);
    PEERKIT_DECL void forget(slot at, cause why);
    PEERKIT_DECL void drop(slot at, cause why, short_id by);
    /// Another live member with the record's name, if names must be unique.
    [[nodiscard]] PEERKIT_DECL slot name_holder(wire::record_view const& record, slot own) const noexcept;
    [[nodiscard]] PEERKIT_DECL bool claim_name(wire::record_view const& record, slot own);

    // detail/engine_rollback.ipp
    /// Whether to answer a frame with `seen`. Reordering is the usual cause, so the reports are rate limited.
    [[nodiscard]] bool is_worth_reporting(member const& sender, std::uint64_t counter) const noexcept {
        return now() >= next_seen_report_ && counter < sender.window.highest;
    }
    PEERKIT_DECL void write_seen(slot member_at, wire::packet_writer& packet) const noexcept;
    PEERKIT_DECL void on_seen(byte_view body);
    PEERKIT_DECL void on_long_pause() noexcept;
    PEERKIT_DECL void choose_next_session() noexcept;
    /// Switches to the chosen session, if there is one. Needs an outbox.
    PEERKIT_DECL void renew_session();

    // nat/engine_addresses.ipp
    /// Suspects the member whose addresses `newcomer` has taken over. It has failed, or will refute from a new address.
    PEERKIT_DECL void suspect_displaced(slot newcomer, origin const& from);
    /// An endpoint that two members announce is used for neither, unless the member has responded there.
    PEERKIT_DECL void mark_shared_addresses(slot newcomer) noexcept;
    /// These feed `address_conflicts` with each hello and, while it watches an address, with each member's packets.
    PEERKIT_DECL void watch_for_address_conflict(wire::record_view const& record, wire::envelope const& head,
                                                 ip_endpoint const& from);
    PEERKIT_DECL void check_address_conflict(origin const& from) noexcept;
    /// The live member whose current path is `where`, or `no_slot`. A linear search.
    [[nodiscard]] PEERKIT_DECL slot find_by_path(ip_endpoint const& where) const noexcept;
    /// A TCP probe reached the wrong node: continues at the target's next address.
    PEERKIT_DECL void on_ack_from_other_node(probe& p, origin const& from);

    // nat/engine_relayed.ipp
    /// Handles a validated packet that starts with `relayed`: forwards it, or opens the inner frame if it is ours.
    [[gnu::noinline]] PEERKIT_DECL void on_relayed(byte_span packet, origin const& from);
    /// Asks the relay to splice the connection, which then restarts with a handshake with the member beyond.
    PEERKIT_DECL void on_relay_handshake(stream_state& s);
    /// Handles a tunnelled datagram as if it had come from the connection's remote address.
    PEERKIT_DECL void on_tunnelled(stream_state& s, byte_view datagram);
    /// Handles a `connect` frame. Returns true if the connection has left `connection_table`.
    [[nodiscard]] PEERKIT_DECL bool on_connect(stream_state& s, short_id target);

    // detail/engine_access.ipp
    PEERKIT_DECL void sweep_pruned(slot at);
    PEERKIT_DECL void apply_access(bool recheck_records);
    PEERKIT_DECL void drop_refused(bool recheck_records);
    /// Runs the announcement handler on a verified record. `at` is the node's row, if it has one.
    [[nodiscard]] PEERKIT_DECL bool accepts(wire::record_view const& record, announcement_context const& how, slot at);
    [[nodiscard]] PEERKIT_DECL bool accepts_by_any_route(wire::record_view const& record, slot at);
    [[nodiscard]] PEERKIT_DECL bool accepts_greeting(wire::record_view const& record, ip_endpoint const& from);
    [[nodiscard]] PEERKIT_DECL bool is_stranger(stream_state const& s) const noexcept;
    [[nodiscard]] PEERKIT_DECL bool apply_stranger_message(stream_state& s, wire::message const& m, packet_notes& said,
                                                           reply& answer);
    PEERKIT_DECL void answer_stranger(stream_state& s, reply const& answer);
    PEERKIT_DECL void open_exchange(stream_state& s);
    PEERKIT_DECL void exclude(slot at);
    PEERKIT_DECL void sever(slot at);
    PEERKIT_DECL void check_keys();
    PEERKIT_DECL void close_refused_streams();
    template <typename Predicate>
    void close_streams_if(Predicate is_refused);
    [[nodiscard]] PEERKIT_DECL std::span<short_id const> admitted_accusers(
        wire::message const& m, std::array<short_id, limits::accusers>& kept) const noexcept;

    // connections/engine_streams.ipp
    PEERKIT_DECL void dial_next_address(stream_state const& failed);
    PEERKIT_DECL void on_established(stream_state& s);
    [[nodiscard]] PEERKIT_DECL bool apply_stream_message(stream_id id, wire::message const& m, bool as_dead,
                                                         packet_notes& said, reply& answer);
    [[nodiscard]] PEERKIT_DECL bool on_fragment(stream_state& s, byte_view body, packet_notes& said, reply& answer);
    [[nodiscard]] PEERKIT_DECL bool reply_on_stream(stream_state& s, packet_notes& said, reply& answer);
    PEERKIT_DECL void tick_streams();
    PEERKIT_DECL void share(stream_state& s);
    PEERKIT_DECL void on_progress(stream_state& s, std::uint64_t bytes_read);
    PEERKIT_DECL void resume_writing(stream_state& s);
    PEERKIT_DECL void report_progress();
    PEERKIT_DECL void on_report_overdue(stream_state& s);
    PEERKIT_DECL void evict_unproven(ip_address const& from);
    [[nodiscard]] PEERKIT_DECL bool write_handshake(stream_state& s);
    [[nodiscard]] PEERKIT_DECL short_id dialled_for(stream_state const& s) noexcept;
    PEERKIT_DECL void read_handshake(stream_state& s, byte_span message);
    PEERKIT_DECL void on_authenticated(stream_state& s, detail::stream_session::peer const& peer);
    PEERKIT_DECL void refuse_older_release(stream_state const& s, detail::stream_session::peer const& peer);
    [[nodiscard]] PEERKIT_DECL bool dial_with_other_key(stream_state const& refused);

    // detail/engine_running.ipp
    [[nodiscard]] PEERKIT_DECL static result<void> check_addresses(description const& self) noexcept;
    PEERKIT_DECL void tick_tombstones();

    // detail/engine_api.ipp
    [[nodiscard]] PEERKIT_DECL result<request_id> send_request(detail::request_client::kind type, node_id const& to,
                                                               std::string_view topic, byte_view payload,
                                                               duration timeout);
    [[nodiscard]] PEERKIT_DECL explanation::witness witness(short_id key) const;

    // detail/engine_snapshot.ipp
    [[nodiscard]] PEERKIT_DECL membership::snapshot_row snapshot_row_of(slot at) const;
    [[nodiscard]] PEERKIT_DECL membership::member_link link_of(slot at) const noexcept;
    /// Whether a row that the table has not marked may differ from its copy.
    [[nodiscard]] PEERKIT_DECL bool is_outdated(membership::snapshot_row const& copy, slot at,
                                                snapshot_scope scope) const noexcept;

    std::array<sender_at, 2> senders_{}; ///< prefetched for this datagram and the next
    duration shortest_delay_;            ///< an input that follows the previous one sooner cannot reveal a late timer
    time_point next_seen_report_ = time_point::min();
    service_versions services_;
    time_point started_{};
    bool may_be_restored_ = false; ///< this node was paused for long, and has not renewed its session since
    time_point next_reported_renewal_ = time_point::min();

    detail::push_pull push_pull_;
    source_budget source_limits_;
    shared_bucket record_requests_{100, 100};
    token_bucket icmp_errors_{50, 50}; ///< limits the calls of `on_unreachable` that search the table
    contact_notes other_networks_;
    membership::forgotten older_releases_{1024}; ///< the sessions that `refuse_older_release` has refused
    detail::limit_log table_overflows_;
    detail::address_conflicts address_conflicts_;
    bool is_watching_addresses_ = false; ///< `address_conflicts_` needs to see each packet's source
    std::uint64_t removals_ = 0;
    time_point next_reconnect_ = never;
    unsigned reconnect_attempts_ = 0;
    membership::detail::plain_vector<slot> reconnect_candidates_; ///< scratch space, kept to avoid allocations
    contact_budget unproven_budget_;                              ///< for hellos and TCP handshakes
    member_snapshot snapshot_;
    std::uint64_t snapshots_ = 0;
};

} // namespace gossip
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/detail/engine_core.ipp>
#endif

#endif
