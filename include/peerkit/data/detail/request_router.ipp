// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/detail/request_router.hpp.
#ifndef PEERKIT_DATA_DETAIL_REQUEST_ROUTER_IPP
#define PEERKIT_DATA_DETAIL_REQUEST_ROUTER_IPP

#include <peerkit/core/detail/byte_sink.hpp>
#include <peerkit/data/detail/envelope.hpp>
#include <peerkit/data/detail/request_router.hpp>
#include <peerkit/gossip/error.hpp>

#include <algorithm>
#include <cstddef>
#include <limits>
#include <memory>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL void request_router::send(node_id const& to, bytes payload, time_limit limit,
                                       host::response_handler on_response) {
    time_point const now = node_.now();
    auto const link = links_.find(to);
    std::optional<detour> const route = link != links_.end() ? link->second.route : std::nullopt;
    if (in_flight_.empty()) node_.wake_at(now + slow_request_age);
    in_flight_.emplace_hint(in_flight_.end(), ++last_id_, attempt{to, now, !route, std::move(on_response)});
    transmit(to, route, std::move(payload), limit,
             [this, id = last_id_](result<bytes> const& outcome) { this->on_response(id, outcome); });
}

PEERKIT_DECL void request_router::on_member_changed(node_id const& member) {
    for (auto& [peer, link] : links_) {
        if (link.route && link.route->via == member) link.route.reset();
    }
}

PEERKIT_DECL void request_router::on_tick() {
    if (in_flight_.empty() && links_.empty()) return;
    time_point const now = node_.now();
    if (now < next_scan_) return node_.wake_at(next_scan_);
    next_scan_ = now + scan_interval;
    node_.wake_at(next_scan_);

    std::erase_if(links_, [now](auto const& link) { return !link.second.route && link.second.next_ping <= now; });
    for (auto const& [peer, link] : links_) check_link(peer);
    std::vector<std::uint64_t> stuck;
    std::optional<peer_tokens> live;
    for (auto const& [id, request] : in_flight_) {
        if (now - request.sent_at < slow_request_age) break;
        check_link(request.to);
        if (now - request.sent_at < abandoned_request_age) continue;
        if (!live) live = live_peers_();
        link_state const& link = links_[request.to];
        if (!live->contains(request.to) || (request.is_direct && link.route && link.is_broken)) stuck.push_back(id);
    }
    for (std::uint64_t const id : stuck) on_response(id, fail(gossip::gossip_error::no_path));
}

PEERKIT_DECL void request_router::transmit(node_id const& to, std::optional<detour> const& route, bytes payload,
                                           time_limit limit, host::response_handler on_response) {
    if (!route) return node_.request(to, std::move(payload), limit, std::move(on_response));
    auto const milliseconds = std::clamp<std::int64_t>(limit.timeout / std::chrono::milliseconds{1}, 1,
                                                       std::numeric_limits<std::uint32_t>::max());
    byte_sink wrapped;
    wire::detail::request_envelope{wire::detail::forward_request::kind, route->token}.write(wrapped);
    wire::detail::forward_request{node_.id(), to, static_cast<std::uint32_t>(milliseconds), payload}.write(wrapped);
    node_.request(route->via, wrapped.take(), limit, std::move(on_response));
}

PEERKIT_DECL void request_router::on_response(std::uint64_t id, result<bytes> const& outcome) {
    auto const request = in_flight_.extract(id);
    if (!request) return; // abandoned
    attempt const& ended = request.mapped();
    bool const has_timed_out = !outcome && outcome.error() == gossip::gossip_error::request_timed_out;
    if (has_timed_out && ended.is_direct && node_.now() - ended.sent_at >= abandoned_request_age) {
        link_state& link = links_[ended.to];
        link.avoid_until = node_.now() + timeout_detour_time;
        if (link.next_ping != never && !link.route) link.next_ping = time_point::min();
    }
    if (!outcome) check_link(ended.to);
    ended.on_response(outcome);
}

PEERKIT_DECL void request_router::check_link(node_id const& peer) {
    link_state& link = links_[peer];
    if (node_.now() < link.next_ping) return;
    link.next_ping = never;
    ping(peer, std::nullopt, [this, peer](bool succeeded) {
        link_state& checked = links_[peer];
        checked.is_broken = !succeeded;
        if (succeeded && node_.now() >= checked.avoid_until) return settle(peer, std::nullopt);
        find_detour(peer);
    });
}

PEERKIT_DECL void request_router::ping(node_id const& peer, std::optional<detour> const& route,
                                       std::function<void(bool)> done) {
    peer_tokens const peers = live_peers_();
    auto const target = peers.find(peer);
    if (target == peers.end()) return done(false);
    byte_sink payload;
    wire::detail::request_envelope{wire::detail::request_kind::ping, target->second}.write(payload);
    transmit(peer, route, payload.take(), ping_timeout,
             [is_direct = !route, done = std::move(done)](result<bytes> const& outcome) {
                 // Any direct response proves the link, whereas a rejection on a detour may be the third participant's.
                 auto const response = outcome ? wire::detail::response_envelope::parse(*outcome) : std::nullopt;
                 done(response && (is_direct || response->status == 0));
             });
}

PEERKIT_DECL void request_router::find_detour(node_id const& peer) {
    std::vector<detour> candidates;
    for (auto const& [id, token] : live_peers_()) {
        if (id != peer) candidates.push_back({id, token});
    }
    if (candidates.empty()) return settle(peer, std::nullopt);
    auto const first = static_cast<std::size_t>(node_.random() % candidates.size());
    std::size_t const count = std::min(candidates.size(), detours_tried);
    auto const remaining = std::make_shared<std::size_t>(count); // 0 once settled
    for (std::size_t i = 0; i < count; ++i) {
        detour const route = candidates[(first + i) % candidates.size()];
        ping(peer, route, [this, peer, route, remaining](bool succeeded) {
            if (*remaining == 0) return;
            *remaining = succeeded ? 0 : *remaining - 1;
            if (*remaining == 0) settle(peer, succeeded ? std::optional{route} : std::nullopt);
        });
    }
}

PEERKIT_DECL void request_router::settle(node_id const& peer, std::optional<detour> const& route) {
    link_state& link = links_[peer];
    link.route = route;
    link.next_ping = node_.now() + ping_interval;
    if (route) node_.wake_at(next_scan_ = node_.now());
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
