// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of client.hpp, on the public map classes.
#include "client.hpp"

#include <peerkit/net/or_throw.hpp>
#include <peerkit/net/partitioned_map.hpp>
#include <peerkit/net/replicated_map.hpp>

#include <algorithm>
#include <memory>
#include <stdexcept>
#include <type_traits>

namespace maps {
namespace {

namespace net = peerkit::net;

/// A completion handler for every call.
struct responder {
    template <typename T>
    void operator()(peerkit::result<T> outcome) const {
        if (!outcome) return done({.error = outcome.error().message()});
        response reply;
        if constexpr (std::is_same_v<T, maybe_value>) reply.value = std::move(*outcome);
        if constexpr (std::is_same_v<T, std::int64_t>) reply.number = *outcome;
        if constexpr (std::is_same_v<T, net::partitioned_map::values>) reply.listing = std::move(*outcome);
        done(std::move(reply));
    }

    response_handler done;
};

void send_to(net::replicated_map& map, request const& next, response_handler const& done) {
    switch (next.kind) {
    case method::set: return responder{done}(map.set(next.key, next.value, next.lifetime));
    case method::erase: return responder{done}(map.erase(next.key));
    case method::get: return done({.value = map.get(next.key)});
    case method::list: return done({.listing = map.list(next.key)});
    case method::add: return responder{done}(map.add(next.key, next.number));
    case method::count: return done({.number = map.count(next.key)});
    case method::confirm: return map.confirm(static_cast<std::size_t>(next.number), next.timeout, responder{done});
    case method::ready: return map.async_ready(next.timeout, responder{done});
    }
}

void send_to(net::partitioned_map& map, request const& next, response_handler const& done) {
    switch (next.kind) {
    case method::set: return map.set(next.key, next.value, next.lifetime, responder{done});
    case method::erase: return map.erase(next.key, responder{done});
    case method::get: return map.get(next.key, responder{done});
    case method::list: return map.list(next.key, responder{done});
    case method::add: return map.add(next.key, next.number, responder{done});
    case method::count: return map.count(next.key, responder{done});
    case method::confirm:
    case method::ready: throw std::logic_error{"a partitioned map has neither confirm nor async_ready"};
    }
}

net::subscription watch_all(net::replicated_map& map, change_handler const& on_change) {
    for (auto const& [key, value] : map.list("")) on_change(key, value);
    return map.watch("", [on_change](net::map_change const& change) {
        if (!change.count) on_change(change.key, change.value);
    });
}

net::subscription watch_all(net::partitioned_map& map, change_handler const& on_change) {
    return net::or_throw(
        map.watch("", [on_change](net::map_change const& change) { on_change(change.key, change.value); }));
}

bool is_owner(net::replicated_map const&, std::string const&, peerkit::node_id const&) { return true; }

bool is_owner(net::partitioned_map const& map, std::string const& key, peerkit::node_id const& id) {
    return std::ranges::count(map.owners(key), id) != 0;
}

void accept_loss(net::replicated_map& map) { net::or_throw(map.accept_loss()); }

// If it fails, the trouble stays, and the operator tries again.
void accept_loss(net::partitioned_map& map) {
    map.accept_loss([](peerkit::result<void> const&) {});
}

bool advises_accepting_loss(peerkit::node::trouble const& trouble) {
    return trouble.message().find("accept the loss") != std::string::npos;
}

template <typename Map>
client wrap(peerkit::result<Map> opened, peerkit::node_id const& id) {
    struct state {
        Map map;
        net::subscription watcher{};
    };
    auto const self = std::make_shared<state>(state{net::or_throw(std::move(opened))});
    return {[self](request const& next, response_handler const& done) { send_to(self->map, next, done); },
            [self](change_handler const& on_change) { self->watcher = watch_all(self->map, on_change); },
            [self] { return self->map.status(); },
            [self, id](std::string const& key) { return is_owner(self->map, key, id); },
            [self] { return std::ranges::any_of(self->map.troubles(), advises_accepting_loss); },
            [self] { accept_loss(self->map); }};
}

} // namespace

client open_map(net::node_base& node, map_settings const& settings) {
    if (settings.is_replicated()) return wrap(net::replicated_map::open(node, "map", settings.storage), node.id());
    return wrap(net::partitioned_map::open(node, "map", settings.partitioning, settings.storage), node.id());
}

} // namespace maps
