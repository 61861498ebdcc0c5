// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of http_api/detail/data_routes.hpp.
#ifndef PEERKIT_HTTP_API_DETAIL_DATA_ROUTES_IPP
#define PEERKIT_HTTP_API_DETAIL_DATA_ROUTES_IPP

#include <peerkit/core/detail/json_writer.hpp>
#include <peerkit/core/detail/parameter_reader.hpp>
#include <peerkit/core/explain.hpp>
#include <peerkit/data/error.hpp>
#include <peerkit/data/maps/io/map_backup.hpp>
#include <peerkit/http_api/detail/data_routes.hpp>
#include <peerkit/http_api/detail/listings.hpp>
#include <peerkit/http_api/detail/topic_feed.hpp>

#include <memory>
#include <span>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

[[nodiscard]] inline http_response backup_refusal(error const& why) {
    if (why == data::data_error::unavailable)
        return api_error(503, "the backup would be incomplete, because some partitions are unavailable; start their "
                              "replicas, or run accept-loss");
    if (why == data::data_error::partitions_lost)
        return api_error(503, "the backup would be incomplete, because some partitions were lost recently; run "
                              "accept-loss to back up the rest");
    return data_refusal(why);
}

PEERKIT_DECL void data_routes::add_key_operation(std::string_view method, std::string_view path,
                                                 void (key_request::*operation)()) {
    auto handle = [this, method, path, operation](api_call const& call, http_responder to) {
        auto const found = method != "GET" || may_read(call, to) ? find(call, to) : std::nullopt;
        if (!found) return;
        parameter_reader parameters{call.target};
        // Clients and proxies normalise paths, so keys such as ".." need the parameter.
        auto const key = found->key ? std::optional<std::string_view>{*found->key} : parameters.verbatim("key");
        if (!key && operation == &key_request::get) return list_or_watch(found->map, call, std::move(to));
        if (!key) return to(api_error(400, "missing key; expected " + std::string{path} + "NAME/KEY"));
        (key_request{found->map, *key, call.request.body, std::move(parameters), std::move(to)}.*operation)();
    };
    routes_.add(method, path, std::move(handle), api_parameters::binary);
}

PEERKIT_DECL void data_routes::attach(std::shared_ptr<pubsub> topics, bool has_routes) {
    topics_ = std::move(topics);
    if (!has_routes) return;
    routes_.add("POST", "/topics/", [this](api_call const& call, http_responder to) {
        topics_->publish(call.below, call.request.body, answer_when_done(std::move(to)));
    });
    routes_.add(
        "GET", "/topics", [this](api_call const& call, http_responder to) { subscribe(call, std::move(to)); },
        api_parameters::own);
    routes_.add("GET", "/topic-stats",
                [this](api_call const& call, http_responder to) { read_topic_stats(call, std::move(to)); });
}

PEERKIT_DECL void data_routes::attach(std::string_view name, attached_map map, bool has_routes) {
    maps_[std::string{name}] = std::move(map);
    if (!has_routes) return;
    add_key_operation("GET", "/maps/", &key_request::get);
    add_key_operation("PUT", "/maps/", &key_request::set);
    add_key_operation("DELETE", "/maps/", &key_request::erase);
    add_key_operation("GET", "/ttl/", &key_request::ttl);
    add_key_operation("PUT", "/ttl/", &key_request::expire);
    add_key_operation("GET", "/counters/", &key_request::count);
    add_key_operation("POST", "/counters/", &key_request::add);
    add_key_operation("DELETE", "/counters/", &key_request::erase_counter);
    auto const member = [this](auto handle) {
        return [this, handle](api_call const& call, http_responder to) { (this->*handle)(call, std::move(to)); };
    };
    routes_.add("GET", "/backup/", member(&data_routes::read_backup_page), api_parameters::own);
    routes_.add("POST", "/restore/", member(&data_routes::restore_frame), api_parameters::own);
    routes_.add("POST", "/drain/", member(&data_routes::drain));
    routes_.add("DELETE", "/drain/", member(&data_routes::drain));
    routes_.add("POST", "/forget/", member(&data_routes::forget));
    routes_.add("POST", "/accept-loss/", member(&data_routes::accept_loss));
}

PEERKIT_DECL void data_routes::forget(api_call const& call, http_responder to) const {
    auto const found = find(call, to);
    if (!found) return;
    if (found->map.partitioned == nullptr) return to(api_error(400, "this applies only to a partitioned map"));
    auto const id = node_id::parse(found->key.value_or(""));
    if (!id) return to(api_error(400, "expected a full node id, as in /forget/MAP/ID: " + id.error().message()));
    found->map.partitioned->forget(*id, answer_when_done(std::move(to)));
}

PEERKIT_DECL void data_routes::accept_loss(api_call const& call, http_responder to) const {
    auto const found = find(call, to);
    if (!found) return;
    auto respond = answer_when_done(std::move(to));
    if (found->map.partitioned) return found->map.partitioned->accept_loss(std::move(respond));
    respond(found->map.replicated->accept_loss());
}

PEERKIT_DECL void data_routes::write_metrics(metrics_writer& out) const {
    if (topics_ != nullptr) {
        data::topic_counters const& counted = topics_->counters();
        out.counter("topic_published", "Pub/sub messages published.").sample(counted.published);
        out.counter("topic_received", "Pub/sub messages received by local subscriptions.").sample(counted.received);
        out.counter("topic_lost", "Pub/sub messages missed by local subscriptions.").sample(counted.lost);
        out.gauge("topic_queued_bytes", "Bytes queued for subscribers.").sample(counted.queued_bytes);
    }
    if (maps_.empty()) return;
    node_health health;
    add_health(health);
    auto const of_each_map = [&](auto const& figure) {
        for (map_health const& map : health.maps) out.sample(figure(map.status), {{"map", map.name}});
    };
    out.gauge("map_keys", "Keys stored on this node, by map.");
    of_each_map([](data::map_status const& of) { return of.keys; });
    out.gauge("map_bytes", "Memory used on this node, by map.");
    of_each_map([](data::map_status const& of) { return of.bytes; });
    out.gauge("map_holders", "Live participants, by map.");
    of_each_map([](data::map_status const& of) { return of.holders; });
    out.gauge("map_lag", "Writes this replica may be missing (replicated map), or partitions being rebalanced.");
    of_each_map([](data::map_status const& of) { return of.lag; });
    out.counter("map_evictions", "Values that this node has evicted, by map.");
    of_each_map([](data::map_status const& of) { return of.evictions; });
    out.gauge("map_disk_failing", "1 while a map cannot be written to disk.");
    of_each_map([](data::map_status const& of) { return of.disk ? 1U : 0U; });
    out.gauge("map_full", "1 while a map is refusing writes for lack of memory.");
    for (auto const& [name, map] : maps_)
        out.sample(map.has_problem(data::data_error::map_full) ? 1U : 0U, {{"map", name}});
    out.gauge("map_options_differ", "1 while participants have opened a map with different options.");
    for (auto const& [name, map] : maps_)
        out.sample(map.has_problem(data::data_error::options_differ) ? 1U : 0U, {{"map", name}});
    auto const& partitioned = health.replication;
    if (partitioned.empty()) return;
    auto const of_each_partitioned = [&](auto figure) {
        for (auto const& [name, status] : partitioned) out.sample(std::uint64_t{status.*figure}, {{"map", name}});
    };
    out.gauge("map_unavailable_partitions", "Partitions of this primary that have no complete replica within reach.");
    of_each_partitioned(&data::replication_status::unavailable);
    out.gauge("map_under_replicated_partitions", "Partitions that are short of the replication factor.");
    of_each_partitioned(&data::replication_status::under_replicated);
    out.counter("map_lost_partitions", "Partitions that this node has declared lost.");
    of_each_partitioned(&data::replication_status::lost);
}

PEERKIT_DECL std::optional<data_routes::place> data_routes::find(api_call const& call, http_responder& to) const {
    std::size_t const slash = call.below.find('/');
    std::string const name = call.below.substr(0, slash);
    if (auto const found = maps_.find(name); found != maps_.end())
        return place{found->second,
                     slash == std::string::npos ? std::nullopt : std::optional{call.below.substr(slash + 1)}};
    std::string why = "this node has no map " + in_quotes(name);
    for (auto const& [known, map] : maps_) why.append(known == maps_.begin()->first ? "; it has " : ", ").append(known);
    to(not_found_response("no_such_map", why));
    return std::nullopt;
}

PEERKIT_DECL bool data_routes::may_read(api_call const& call, http_responder& to) const {
    auto const no = routes_.refuse_reading(call);
    if (no) to(api_error(no->status, no->why));
    return !no;
}

PEERKIT_DECL void data_routes::add_health(node_health& health) const {
    for (auto const& [name, map] : maps_) {
        health.maps.push_back({name, map.partitioned != nullptr, map.status()});
        health.map_overviews.emplace(name, map.overview());
        if (map.partitioned != nullptr) health.replication.emplace(name, map.partitioned->replication());
        for (peerkit::node::trouble const& problem : map.troubles())
            health.map_problems[name].push_back(problem.message());
    }
}

PEERKIT_DECL void data_routes::subscribe(api_call const& call, http_responder to) {
    if (!may_read(call, to)) return;
    parameter_reader from{call.target};
    std::string_view const prefix = from.text("prefix").value_or("");
    if (auto const fault = from.finish()) return to(api_error(400, fault->why));
    streams_.add(std::make_shared<topic_feed>(topics_, prefix), call.request, std::move(to));
}

PEERKIT_DECL void data_routes::read_topic_stats(api_call const& call, http_responder to) const {
    if (!may_read(call, to)) return;
    json_writer out;
    auto const write_counts = [&out](auto const& counts) {
        out.field("published", counts.published).field("received", counts.received).field("lost", counts.lost);
        out.field("queued_bytes", counts.queued_bytes);
    };
    out.open('{');
    write_counts(topics_->counters());
    out.key("prefixes").open('[');
    for (auto const& [prefix, stats] : topics_->stats()) {
        out.open('{').field("prefix", prefix).field("subscribers", stats.subscribers);
        write_counts(stats);
        out.close('}');
    }
    to(api_document(200, std::move(out.close(']').close('}')).text()));
}

PEERKIT_DECL void data_routes::list_or_watch(attached_map const& map, api_call const& call, http_responder to) {
    parameter_reader from{call.target};
    std::string const prefix{from.verbatim("prefix").value_or("")};
    bool const snapshot = from.flag("snapshot");
    if (from.flag("watch")) {
        if (auto const fault = from.finish()) return to(api_error(400, fault->why));
        std::shared_ptr<json_feed> feed;
        if (map.replicated)
            feed = std::make_shared<replicated_feed>(map.replicated, prefix, snapshot, watch_budget_);
        else
            feed = std::make_shared<partitioned_feed>(map.partitioned, prefix, snapshot);
        return streams_.add(std::move(feed), call.request, std::move(to));
    }
    if (snapshot) from.refuse("snapshot", "add watch=yes");
    data::list_options page;
    if (auto const limit = from.number("limit", 1, 1'000'000'000)) page.most = static_cast<std::size_t>(*limit);
    if (auto const after = from.verbatim("after")) page.after.emplace(*after);
    bool const keys_only = from.flag("keys_only");
    if (auto const fault = from.finish()) return to(api_error(400, fault->why));
    send_listing({map, prefix, std::move(page), keys_only}, std::move(to));
}

PEERKIT_DECL void data_routes::read_backup_page(api_call const& call, http_responder to) const {
    auto const found = may_read(call, to) ? find(call, to) : std::nullopt;
    if (!found) return;
    if (found->key) return to(api_error(400, "a map's name cannot contain '/'"));
    parameter_reader from{call.target};
    std::string_view const hex = from.text("cursor").value_or("");
    std::string cursor(hex.size() / 2, '\0');
    if (!from_hex(hex, std::as_writable_bytes(std::span{cursor})))
        from.refuse("cursor", "copy it from the Peerkit-Cursor header of the previous page");
    if (auto const fault = from.finish()) return to(api_error(400, fault->why));
    auto on_page = [answer = std::make_shared<http_responder>(std::move(to))](result<data::detail::backup_page> page) {
        if (!page) return (*answer)(backup_refusal(page.error()));
        http_response response = binary_response(std::move(page->bytes));
        if (page->next) response.headers.emplace_back("Peerkit-Cursor", to_hex(as_bytes(*page->next)));
        (*answer)(std::move(response));
    };
    found->map.backup().read_page(std::move(cursor), std::move(on_page));
}

PEERKIT_DECL void data_routes::restore_frame(api_call const& call, http_responder to) const {
    auto const found = find(call, to);
    if (!found) return;
    if (found->key) return to(api_error(400, "a map's name cannot contain '/'"));
    parameter_reader from{call.target};
    bool const only_verifies = from.flag("verify");
    if (auto const fault = from.finish()) return to(api_error(400, fault->why));
    if (!only_verifies) return found->map.backup().restore_frame(call.request.body, answer_when_done(std::move(to)));
    auto on_counted = [answer = std::make_shared<http_responder>(std::move(to))](result<std::uint64_t> const& missing) {
        if (!missing) return (*answer)(data_refusal(missing.error()));
        json_writer out;
        (*answer)(api_document(
            200, std::move(out.open('{').field("status", "ok").field("missing", *missing).close('}')).text()));
    };
    found->map.backup().count_missing(call.request.body, std::move(on_counted));
}

PEERKIT_DECL void data_routes::drain(api_call const& call, http_responder to) const {
    auto const found = find(call, to);
    if (!found) return;
    if (found->key) return to(api_error(400, "a map's name cannot contain '/'"));
    bool const starts = call.request.method == "POST";
    if (starts && found->map.partitioned && !found->map.status().is_draining && found->map.overview().successors == 0)
        return to(api_error(409, "no other node stores the map " + in_quotes(call.below) +
                                     ", so there is nowhere to drain to"));
    if (auto const approved = on_drain ? on_drain(call.below, starts) : result<void>{}; !approved)
        return to(api_error(503, "cannot save this change: " + approved.error().message()));
    answer_when_done(std::move(to))(found->map.set_draining(starts));
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
