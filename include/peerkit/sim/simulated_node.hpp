// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What a node needs to run in a simulated cluster: concepts, and a check that says what is missing.
#ifndef PEERKIT_SIM_SIMULATED_NODE_HPP
#define PEERKIT_SIM_SIMULATED_NODE_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/gossip/member_state.hpp>
#include <peerkit/gossip/outbox.hpp>
#include <peerkit/node/remembered_peer.hpp>

#include <concepts>
#include <cstdint>
#include <optional>
#include <span>
#include <type_traits>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

namespace detail {
/// Stands for any callable given to `for_each_member`.
struct any_visitor {
    template <typename Member>
    void operator()(Member const&) const noexcept {}
};
} // namespace detail

/// `n.start(now, out)` begins a run.
template <typename N>
concept NodeStarts = requires(N& n, time_point now, gossip::outbox& out) {
    { n.start(now, out) } -> std::same_as<result<void>>;
};
/// `n.on_datagram(bytes, from, now, out)` handles a datagram. It may overwrite the bytes.
template <typename N>
concept NodeTakesDatagrams = requires(N& n, byte_span bytes, ip_endpoint const& from, time_point now,
                                      gossip::outbox& out) { n.on_datagram(bytes, from, now, out); };
/// The four inputs for streams. `on_stream_accepted` returns the id of the new stream, or the error with which the
/// connection is closed.
template <typename N>
concept NodeTakesStreams = requires(N& n, byte_span frame, ip_endpoint const& from, gossip::stream_id stream,
                                    std::optional<error> why, time_point now, gossip::outbox& out) {
    { n.on_stream_accepted(from, now, out) } -> std::same_as<result<gossip::stream_id>>;
    n.on_stream_opened(stream, now, out);
    n.on_stream_frame(stream, frame, now, out);
    n.on_stream_closed(stream, why, now, out);
};
/// `on_candidates` and `on_discovery_failed`: one of them follows each action `run_discovery`.
template <typename N>
concept NodeTakesCandidates =
    requires(N& n, std::span<discovery::candidate const> found, error why, time_point now, gossip::outbox& out) {
        n.on_candidates(found, now, out);
        n.on_discovery_failed(why, now, out);
    };
/// `n.next_deadline()` returns when `n.on_tick(now, out)` has to be called; `never` if nothing is due.
template <typename N>
concept NodeHasTimer = requires(N& n, N const& viewed, time_point now, gossip::outbox& out) {
    { viewed.next_deadline() } noexcept -> std::same_as<time_point>;
    n.on_tick(now, out);
};
/// `n.leave(now, out)` makes the node leave the cluster.
template <typename N>
concept NodeLeaves = requires(N& n, time_point now, gossip::outbox& out) { n.leave(now, out); };

/// One member, as a node shows it.
template <typename M>
concept MemberView = requires(M const& m) {
    { m.id() } -> std::convertible_to<node_id>;
    { m.state() } -> std::same_as<membership::member_state>;
    { m.incarnation() } -> std::same_as<std::uint64_t>;
    { m.is_self() } -> std::same_as<bool>;
};
/// What a node shows: `running`, `id`, `incarnation`, `for_each_member(f)` and `find(id)`. `find` returns something
/// like a pointer to a `MemberView`, which is false for an unknown member.
template <typename N>
concept NodeShowsMembers = requires(N const& n, node_id const& id) {
    { n.running() } noexcept -> std::same_as<bool>;
    { n.id() } -> std::convertible_to<node_id>;
    { n.incarnation() } noexcept -> std::same_as<std::uint64_t>;
    n.for_each_member(detail::any_visitor{});
    static_cast<bool>(n.find(id));
    requires MemberView<std::remove_cvref_t<decltype(*n.find(id))>>;
};

/// Optional: `n.introduce(record, now, out)` adds a member. `world::acquaint_all` needs it.
template <typename N>
concept NodeTakesIntroductions =
    requires(N& n, N const& viewed, byte_view record, time_point now, gossip::outbox& out, node_id const& id) {
        { n.introduce(record, now, out) } -> std::same_as<result<void>>;
        { viewed.find(id)->record().bytes() } -> std::convertible_to<byte_view>;
    };

/// Optional: `n.listening()` returns false until the node has asked for the action `listen`. Datagrams and connections
/// wait until then. A node without this function listens from its start.
template <typename N>
concept NodeSaysWhenItListens = requires(N const& n) {
    { n.listening() } noexcept -> std::same_as<bool>;
};
/// Optional: `n.on_unreachable(where, now, out)` handles the report of a machine that no program listens at the address
/// of a datagram. A machine sends it after its node has crashed or left.
template <typename N>
concept NodeTakesReports = requires(N& n, ip_endpoint const& where, time_point now, gossip::outbox& out) {
    n.on_unreachable(where, now, out);
};
/// Optional: `n.recollect(now, clock_ms)` returns the peers that the next run gets in `birth::remembered`.
template <typename N>
concept NodeRemembersPeers = requires(N& n, time_point now, std::int64_t clock_ms) {
    { n.recollect(now, clock_ms) } -> std::convertible_to<std::vector<node::remembered_peer> const&>;
};

/// Optional: the node is a whole process, as in a `cluster`. It runs its own discovery, may start with a new identity,
/// and decides for itself when it leaves and when it exits.
template <typename N>
concept NodeIsProcess = requires(N const& n) {
    { n.is_leaving() } -> std::same_as<bool>;
    { n.has_exited() } -> std::same_as<bool>;
};

/// A node that a `world` can run: `node::node_logic`, or a program of your own around it. It returns its actions in a
/// `gossip::outbox` and does no I/O. It has no clock, and no random numbers but those that it was made with, so the
/// same inputs lead to the same actions. If it has a function `int check_invariants() const`, the cluster calls it; a
/// result other than 0 is reported as a violation.
template <typename N>
concept SimulatedNode = NodeStarts<N> && NodeTakesDatagrams<N> && NodeTakesStreams<N> && NodeTakesCandidates<N> &&
                        NodeHasTimer<N> && NodeLeaves<N> && NodeShowsMembers<N>;

/// Checks that `N` is a `SimulatedNode`. If not, the compiler shows a sentence for each part that is missing.
///
/// @par Example
/// @code
/// static_assert(sim::check_simulated_node<my_node>());
/// @endcode
template <typename N>
[[nodiscard]] consteval bool check_simulated_node() noexcept {
    static_assert(NodeStarts<N>, "peerkit: a simulated node needs `result<void> start(time_point, gossip::outbox&)`; "
                                 "see docs/internals/simulator.md");
    static_assert(
        NodeTakesDatagrams<N>,
        "peerkit: a simulated node needs `on_datagram(byte_span, ip_endpoint const&, time_point, gossip::outbox&)`; "
        "see docs/internals/simulator.md");
    static_assert(NodeTakesStreams<N>, "peerkit: a simulated node needs `on_stream_accepted`, `on_stream_opened`, "
                                       "`on_stream_frame` and `on_stream_closed`; see docs/internals/simulator.md");
    static_assert(NodeTakesCandidates<N>, "peerkit: a simulated node needs `on_candidates` and `on_discovery_failed`; "
                                          "see docs/internals/simulator.md");
    static_assert(NodeHasTimer<N>, "peerkit: a simulated node needs `time_point next_deadline() const noexcept` and "
                                   "`on_tick(time_point, gossip::outbox&)`; see docs/internals/simulator.md");
    static_assert(NodeLeaves<N>, "peerkit: a simulated node needs `leave(time_point, gossip::outbox&)`; "
                                 "see docs/internals/simulator.md");
    static_assert(NodeShowsMembers<N>, "peerkit: a simulated node needs `running`, `id`, `incarnation`, "
                                       "`for_each_member` and `find`; see docs/internals/simulator.md");
    return SimulatedNode<N>;
}

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
