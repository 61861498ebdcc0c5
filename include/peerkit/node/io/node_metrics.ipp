// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of net/node_metrics.hpp.
#ifndef PEERKIT_NODE_IO_NODE_METRICS_IPP
#define PEERKIT_NODE_IO_NODE_METRICS_IPP

#include <peerkit/discovery/candidate.hpp>
#include <peerkit/gossip/contact_error.hpp>
#include <peerkit/gossip/detail/replaced_members.hpp>
#include <peerkit/gossip/error.hpp>
#include <peerkit/gossip/member_snapshot.hpp>
#include <peerkit/net/node_metrics.hpp>
#include <peerkit/node/detail/scrape_target_writer.hpp>
#include <peerkit/sys/host.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {
namespace detail {

inline void write_membership(node_base const& of, metrics_writer& out) {
    out.gauge("members", "Members by state, this node included.");
    gossip::member_snapshot const members = of.current_snapshot(gossip::snapshot_scope::members);
    for (auto const& [state, count] : gossip::detail::replaced_members{members}.census())
        out.sample(count, {{"state", state}});
    out.counter("events", "Events by kind.");
    for (std::size_t i = 0; i < gossip::event_kind_count; ++i) {
        auto const kind = static_cast<gossip::event_kind>(i);
        out.sample(of.count(kind), {{"kind", gossip::to_string(kind)}});
    }
    out.gauge("ready", "1 if ready; 0 while its maps sync, or a misconfiguration isolates this node.")
        .sample(of.ready() ? 1 : 0);
    out.gauge("troubles", "Current problems with connectivity and maps.").sample(of.troubles().size());
}

/// Returns up to 64 members with these levels of fitness that have not been replaced: the dead first, and then by id.
/// All nodes choose the same members, so that an alert can count how many nodes agree.
[[nodiscard]] inline std::vector<gossip::member_view> members_to_name(
    gossip::member_snapshot const& members, std::initializer_list<membership::fitness> levels) {
    constexpr std::size_t most = 64;
    std::vector<gossip::member_view> named;
    gossip::detail::replaced_members const replaced{members};
    for (membership::fitness const level : levels) {
        auto const by_id = members.index().find(membership::term::any(), level, level);
        for (std::size_t i = 0, end = named.size() + most; i < by_id.size() && named.size() < end; ++i) {
            gossip::member_view const member{members.index()[by_id[i]]};
            if (!replaced.successor(member)) named.push_back(member);
        }
    }
    std::ranges::sort(named, {}, [](gossip::member_view const& m) {
        return std::pair{m.state() != membership::member_state::dead, m.short_id()};
    });
    if (named.size() > most) named.erase(named.begin() + most, named.end());
    return named;
}

inline void write_unfit_members(gossip::member_snapshot const& members, metrics_writer& out) {
    using enum membership::fitness;
    out.gauge("member_state", "1 for each member that is neither alive nor replaced; at most 64, the dead first.");
    for (gossip::member_view const& m : members_to_name(members, {dead, suspected, suspected_and_impaired, left}))
        out.sample(1, {{"member", m.record().name()}, {"id", m.id().to_string()}, {"state", to_string(m.state())}});
    out.gauge("member_impaired", "1 for each live member that announces an impairment, by reason; at most 64.");
    for (gossip::member_view const& m : members_to_name(members, {impaired, suspected_and_impaired})) {
        out.sample(1,
                   {{"member", m.record().name()}, {"id", m.id().to_string()}, {"reason", to_string(m.impairment())}});
    }
}

/// What the operator has to look at.
[[nodiscard]] inline std::string_view cause_label(error const& why) noexcept {
    using enum gossip::contact_error;
    if (why == other_network_key || why == other_is_open || why == other_is_closed) return "network_key";
    if (why == other_network_name) return "network_name";
    if (why == closed_unanswered) return "rejected";
    if (why == identity_in_use) return "identity";
    if (why == older_version || why == newer_version || why == older_release) return "version";
    if (why == datagrams_blocked || why == no_datagrams) return "datagrams";
    if (why == unreachable_address || why == double_address) return "address";
    if (why == no_relay || why == no_direct_path) return "path";
    if (why == table_full) return "capacity";
    return "connection";
}

inline void write_peer_problems(node_base const& of, metrics_writer& out) {
    std::set<std::pair<std::string, std::string_view>> problems;
    for (peerkit::node::trouble const& one : of.troubles()) {
        if (!one.has_peer()) continue;
        problems.emplace(one.where.port != 0 ? one.where.to_string() : one.where.address.to_string(),
                         cause_label(one.why));
    }
    out.gauge("peer_problem", "1 for each address with a connectivity problem, by cause.");
    for (auto const& [peer, cause] : problems) out.sample(1, {{"peer", peer}, {"cause", cause}});
}

inline void write_process(std::chrono::system_clock::time_point started, metrics_writer& out) {
    namespace chrono = std::chrono;
    out.set_prefix("process");
    out.gauge("start_time_seconds", "Process start time, in seconds since the Unix epoch.")
        .seconds(chrono::duration_cast<chrono::milliseconds>(started.time_since_epoch()));
    if (auto const used = sys::processor_time())
        out.counter("cpu_seconds", "CPU time used by the process, in seconds.").seconds(*used);
    if (auto const bytes = sys::resident_bytes())
        out.gauge("resident_memory_bytes", "Resident memory, in bytes.").sample(*bytes);
    if (auto const open = sys::open_descriptors()) out.gauge("open_fds", "Open file descriptors.").sample(*open);
    if (auto const limit = sys::descriptor_limit())
        out.gauge("max_fds", "Maximum number of open file descriptors.").sample(*limit);
}

inline void write_probes(gossip::counters const& c, metrics_writer& out) {
    out.counter("probes", "Probes sent to other members.").sample(c.probes);
    out.counter("probes_not_answered", "Probes with no direct acknowledgement, by outcome.");
    out.sample(c.probes_by_helper, {{"instead", "answer through a member"}});
    out.sample(c.probes_by_stream, {{"instead", "answer on a stream"}});
    out.sample(c.probes_failed, {{"instead", "nothing"}});
    out.histogram("round_trip_seconds", "Round-trip time of this node's pings.", gossip::round_trip_counts::bounds,
                  c.round_trips.counts, c.round_trips.sum);
    out.counter("pauses", "Process stalls longer than pause_gap.");
    out.sample(c.pauses);
    out.counter("late_timers", "Timers that fired over a quarter of a probe period late.").sample(c.late_timers);
    out.counter("late_acks", "Acknowledgements that arrived after their probe had failed.").sample(c.late_acks);
    out.counter("verdicts_withdrawn", "Suspicions and deaths that this node took back after being cut off.")
        .sample(c.verdicts_withdrawn);
    out.counter("sessions_renewed", "New sessions after a snapshot revert or a long pause.").sample(c.sessions_renewed);
}

inline void write_traffic(gossip::counters const& c, traffic const& t, metrics_writer& out) {
    out.counter("datagrams", "Datagrams by direction.");
    out.sample(t.datagrams_received, {{"direction", "received"}}).sample(t.datagrams_sent, {{"direction", "sent"}});
    out.counter("bytes", "Payload bytes by transport and direction.");
    out.sample(t.bytes_received, {{"transport", "datagrams"}, {"direction", "received"}});
    out.sample(t.bytes_sent, {{"transport", "datagrams"}, {"direction", "sent"}});
    out.sample(t.stream_bytes_received, {{"transport", "streams"}, {"direction", "received"}});
    out.sample(t.stream_bytes_sent, {{"transport", "streams"}, {"direction", "sent"}});
    out.counter("datagrams_lost", "Datagrams dropped locally, by cause.");
    out.sample(t.send_errors, {{"cause", "refused by the system"}}).sample(t.unreachable, {{"cause", "other family"}});
    out.sample(t.queue_overflows, {{"cause", "full queue"}}).sample(t.oversize, {{"cause", "too large"}});
    out.gauge("streams", "Open TCP connections.").sample(t.streams_open);
    out.counter("streams_failed", "Failed TCP connections, by cause.");
    out.sample(t.streams_dial_failed, {{"cause", "no answer"}}).sample(t.streams_refused, {{"cause", "too many"}});
    out.sample(t.streams_broken, {{"cause", "broken"}}).sample(t.accept_errors, {{"cause", "not accepted"}});
    out.counter("compression_saved_bytes", "Bytes saved by compression.").sample(c.bytes_saved);
    out.counter("relayed_bytes", "Bytes relayed for other members.").sample(c.bytes_relayed);
    out.counter("relayed_streams", "TCP connections relayed for other members.").sample(c.streams_relayed);
    out.gauge("stream_queue_bytes", "Bytes queued on TCP connections.").sample(t.stream_bytes_waiting);
}

inline void write_work(gossip::counters const& c, metrics_writer& out) {
    out.counter("signatures_checked", "Signatures checked.").sample(c.signatures_checked);
    out.counter("comparisons", "Anti-entropy rounds with other members.").sample(c.comparisons);
    out.counter("records_repaired", "Records sent by anti-entropy repair.").sample(c.records_repaired);
    out.counter("messages", "Messages received from other members, by kind.");
    out.sample(c.broadcasts_delivered, {{"kind", "broadcast"}}).sample(c.messages_delivered, {{"kind", "direct"}});
    out.counter("refused", "Packets and records that this node refused, by reason (gossip_error).");
    out.sample(c.malformed, {{"reason", "malformed"}});
    for (std::size_t i = 1; i < c.refusals.size(); ++i)
        out.sample(c.refusals[i], {{"reason", gossip::refusal_name(static_cast<gossip::gossip_error>(i))}});
}

inline void write_discovery(node_base const& of, metrics_writer& out) {
    std::array<std::uint64_t, 32> known{}, answered{};
    of.for_each_candidate_result([&](peerkit::node::provenance_set sources, peerkit::node::call_result last) {
        sources.for_each([&](discovery::provenance from) {
            ++known[static_cast<std::size_t>(from)];
            if (last == peerkit::node::call_result::answered) ++answered[static_cast<std::size_t>(from)];
        });
    });
    out.counter("discovery_runs", "Discovery runs.").sample(of.sockets().discovery_runs);
    auto const by_source = [&](std::array<std::uint64_t, 32> const& counts) {
        for (std::size_t i = 0; i <= static_cast<std::size_t>(discovery::provenance::command); ++i)
            out.sample(counts[i], {{"source", to_string(static_cast<discovery::provenance>(i))}});
    };
    out.gauge("peers_known", "Known peer addresses, by source.");
    by_source(known);
    out.gauge("peers_answered", "Peer addresses that responded to the latest attempt, by source.");
    by_source(answered);
}

inline void write_node(node_base const& of, metrics_writer& out) {
    description const& self = of.self();
    out.info("This node.", {{"name", self.name}, {"id", of.id().to_string()}, {"version", self.version}});
    write_membership(of, out);
    write_unfit_members(of.current_snapshot(gossip::snapshot_scope::members), out);
    write_peer_problems(of, out);
    write_probes(of.counters(), out);
    write_traffic(of.counters(), of.sockets(), out);
    write_work(of.counters(), out);
    write_discovery(of, out);
    out.gauge("updates_queued", "Updates in the gossip queue.").sample(of.queued());
    out.gauge("load_factor", "Factor by which this node stretches its membership timers; above 1 under overload.")
        .sample(of.load_factor());
    if (!self.services.empty()) out.gauge("service_health", "1 for each local service, labelled with its health.");
    for (service const& s : self.services)
        out.sample(1, {{"service", s.name}, {"port", std::to_string(s.port)}, {"health", to_string(s.health)}});
    auto const memory = of.memory();
    out.counter("saves", "Saves of this node's state.").sample(memory.saves);
    out.gauge("store_failing", "1 while this node cannot save its state.").sample(memory.trouble ? 1 : 0);
}

} // namespace detail

PEERKIT_DECL void visit_metrics(node_base const& of, metric_visitor visit) {
    metrics_writer out{"peerkit_node", std::move(visit)};
    detail::write_node(of, out);
}

PEERKIT_DECL std::string metrics_text(node_base const& of, metrics_format format) {
    metrics_writer out{"peerkit_node", format};
    detail::write_node(of, out);
    return std::move(out).text();
}

PEERKIT_DECL std::string metrics_text(node_base const& of, metrics_format format,
                                      std::chrono::system_clock::time_point started,
                                      std::function<void(metrics_writer&)> const& add) {
    metrics_writer out{"peerkit_node", format};
    detail::write_node(of, out);
    add(out);
    detail::write_process(started, out);
    return std::move(out).text();
}

PEERKIT_DECL std::string scrape_targets(std::span<member_info const> members) {
    detail::scrape_target_writer out{members.size()};
    for (member_info const& m : members) {
        if (m.about.api_port == 0 || m.state > membership::member_state::suspect) continue;
        out.add({m.endpoint.address, m.about.api_port}, m.id, m.name, m.about.version, m.about.roles, m.about.labels);
    }
    return std::move(out).text();
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
