// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/detail/request_router.hpp.
#ifndef PEERKIT_DATA_IMPL_REQUEST_ROUTER_IPP
#define PEERKIT_DATA_IMPL_REQUEST_ROUTER_IPP

#include <peerkit/core/byte_sink.hpp>
#include <peerkit/data/detail/request_router.hpp>
#include <peerkit/gossip/error.hpp>
#include <peerkit/wire/detail/data/envelope.hpp>

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <limits>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL void request_router::send(node_id const& to, bytes payload, duration timeout,
                                       host::response_handler on_response) {
    time_point const now = node_.now();
    auto const link = links_.find(to);
    std::optional<detour> const route = link != links_.end() ? link->second.route : std::nullopt;
    if (in_flight_.empty()) node_.wake_at(now + slow_request_age);
    in_flight_.emplace_hint(in_flight_.end(), ++last_id_, attempt{to, now, !route, std::move(on_response)});
    transmit(to, route, std::move(payload), timeout,
             [this, id = last_id_](result<bytes> const& outcome) { this->on_response(id, outcome); });
}

PEERKIT_DECL void request_router::on_member_changed(node_id const& member) {
    for (auto& [peer, link] : links_) {
        if (link.route && link.route->via == member) link.route = random_detour(peer);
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
    for (auto const& [id, request] : in_flight_) {
        if (now - request.sent_at < slow_request_age) break;
        check_link(request.to);
        if (request.is_direct && links_[request.to].route && now - request.sent_at >= abandoned_request_age)
            stuck.push_back(id);
    }
    for (std::uint64_t const id : stuck) on_response(id, fail(gossip::gossip_error::no_path));
}

PEERKIT_DECL void request_router::transmit(node_id const& to, std::optional<detour> const& route, bytes payload,
                                           duration timeout, host::response_handler on_response) {
    if (!route) return node_.request(to, std::move(payload), timeout, std::move(on_response));
    auto const milliseconds =
        std::clamp<std::int64_t>(timeout / std::chrono::milliseconds{1}, 1, std::numeric_limits<std::uint32_t>::max());
    byte_sink wrapped;
    wire::detail::request_envelope{wire::detail::forward_request::kind, route->token}.write(wrapped);
    wire::detail::forward_request{node_.id(), to, static_cast<std::uint32_t>(milliseconds), payload}.write(wrapped);
    node_.request(route->via, wrapped.take(), timeout, std::move(on_response));
}

PEERKIT_DECL void request_router::on_response(std::uint64_t id, result<bytes> const& outcome) {
    auto const request = in_flight_.extract(id);
    if (!request) return; // abandoned
    if (!outcome) check_link(request.mapped().to);
    request.mapped().on_response(outcome);
}

PEERKIT_DECL void request_router::check_link(node_id const& peer) {
    link_state& link = links_[peer];
    if (node_.now() < link.next_ping) return;
    link.next_ping = never;
    ping(peer, std::nullopt);
}

PEERKIT_DECL void request_router::ping(node_id const& peer, std::optional<detour> const& route) {
    auto const settle = [this, peer](std::optional<detour> const& chosen) {
        links_[peer] = {chosen, node_.now() + ping_interval};
        node_.wake_at(next_scan_ = node_.now());
    };
    peer_tokens const peers = live_peers_();
    auto const target = peers.find(peer);
    if (target == peers.end()) {
        links_[peer] = {std::nullopt, node_.now() + ping_interval};
        return;
    }
    byte_sink payload;
    wire::detail::request_envelope{wire::detail::ping_request::kind, target->second}.write(payload);
    transmit(peer, route, payload.take(), ping_timeout, [this, peer, route, settle](result<bytes> const& outcome) {
        // Any direct response proves the link, whereas a rejection on a detour may be the third participant's.
        auto const response = outcome ? wire::detail::response_envelope::parse(*outcome) : std::nullopt;
        if (response && (!route || response->status == 0)) return settle(route);
        if (route) return settle(std::nullopt);
        // A detour that works is kept.
        std::optional<detour> const next = links_[peer].route ? links_[peer].route : random_detour(peer);
        if (!next) return settle(std::nullopt);
        ping(peer, next);
    });
}

PEERKIT_DECL std::optional<request_router::detour> request_router::random_detour(node_id const& peer) {
    peer_tokens candidates = live_peers_();
    std::erase_if(candidates, [&](auto const& candidate) {
        auto const link = links_.find(candidate.first);
        return candidate.first == peer || (link != links_.end() && link->second.route);
    });
    if (candidates.empty()) return std::nullopt;
    auto const chosen = std::next(candidates.begin(), static_cast<std::ptrdiff_t>(node_.random() % candidates.size()));
    return detour{chosen->first, chosen->second};
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
