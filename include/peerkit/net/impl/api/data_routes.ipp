// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of net/detail/api/data_routes.hpp.
#ifndef PEERKIT_NET_IMPL_API_DATA_ROUTES_IPP
#define PEERKIT_NET_IMPL_API_DATA_ROUTES_IPP

#include <peerkit/core/detail/parameter_reader.hpp>
#include <peerkit/core/explain.hpp>
#include <peerkit/core/json_writer.hpp>
#include <peerkit/data/error.hpp>
#include <peerkit/net/detail/api/data_routes.hpp>
#include <peerkit/net/detail/services/map_backup.hpp>

#include <chrono>
#include <memory>
#include <span>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// 400 for what the client has got wrong, and 503 for what may work later.
[[nodiscard]] inline http_response data_refusal(error const& why) {
    using enum data::data_error;
    if (why == map_full || why == disk_behind) return api_error(507, why.message());
    if (why == replica_is_present || why == needs_upgrade || why == not_key_owner) return api_error(409, why.message());
    bool const is_wrong = why.domain() == "core" || why == key_too_long || why == value_too_large ||
                          why == bad_option || why == bad_backup;
    return api_error(is_wrong ? 400 : 503, why.message());
}

/// Returns a completion handler that answers the request.
[[nodiscard]] inline auto answer_when_done(http_responder to) {
    return [answer = std::make_shared<http_responder>(std::move(to))](result<void> const& done) {
        (*answer)(done ? api_done({}) : data_refusal(done.error()));
    };
}

[[nodiscard]] inline http_response backup_refusal(error const& why) {
    if (why == data::data_error::unavailable)
        return api_error(503, "the backup would be incomplete, because some partitions are unavailable; start their "
                              "replicas, or run accept-loss");
    if (why == data::data_error::partitions_lost)
        return api_error(503, "the backup would be incomplete, because some partitions were lost recently; run "
                              "accept-loss to back up the rest");
    return data_refusal(why);
}

[[nodiscard]] inline http_response value_response(result<std::optional<std::string>> const& value) {
    if (!value) return data_refusal(value.error());
    if (!*value) return api_error(404, "this key has no value");
    return {200, "application/octet-stream", {{"X-Content-Type-Options", "nosniff"}}, **value};
}

[[nodiscard]] inline http_response list_response(result<partitioned_map::values> const& values) {
    if (!values) return data_refusal(values.error());
    json_writer out;
    out.open('{').key("values").open('[');
    for (auto const& [key, value] : *values) {
        write_text_or_base64(out.open('{'), "key", key);
        write_text_or_base64(out, "value", value);
        out.close('}');
    }
    return api_document(200, std::move(out.close(']').close('}')).text());
}

[[nodiscard]] inline json_writer change_line(map_change const& change) {
    json_writer out;
    write_text_or_base64(out.open('{'), "key", change.key);
    if (change.value) write_text_or_base64(out, "value", *change.value);
    if (change.count) out.field("count", *change.count);
    if (!change.value && !change.count) out.field("erased", true);
    out.close('}');
    return out;
}

template <typename Operation>
void data_routes::add_operation(std::string_view method, std::string_view path, Operation operate) {
    routes_.add(method, path, [this, operate](api_call const& call, http_responder to) {
        auto const found = find(call, to);
        if (!found) return;
        if (found->map.partitioned == nullptr) return to(api_error(400, "this applies only to a partitioned map"));
        operate(*found->map.partitioned, found->key.value_or(""), std::move(to));
    });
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
}

PEERKIT_DECL void data_routes::attach(std::string_view name, attached_map map, bool has_routes) {
    maps_[std::string{name}] = map;
    if (!has_routes) return;
    auto const on_read = [this](api_call const& call, http_responder to) { read(call, std::move(to)); };
    auto const on_write = [this](api_call const& call, http_responder to) { write(call, std::move(to)); };
    routes_.add("GET", "/maps/", on_read, api_parameters::own);
    routes_.add("PUT", "/maps/", on_write, api_parameters::own);
    routes_.add("DELETE", "/maps/", on_write, api_parameters::own);
    auto const member = [this](auto handle) {
        return [this, handle](api_call const& call, http_responder to) { (this->*handle)(call, std::move(to)); };
    };
    routes_.add("GET", "/ttl/", member(&data_routes::read_ttl));
    routes_.add("PUT", "/ttl/", member(&data_routes::write_ttl), api_parameters::own);
    routes_.add("GET", "/backup/", member(&data_routes::read_backup_page), api_parameters::own);
    routes_.add("POST", "/restore/", member(&data_routes::restore_frame));
    add_operation("POST", "/drain/", [](partitioned_map& shards, std::string const&, http_responder to) {
        data::replication_status const now = shards.replication();
        if (!now.is_draining && now.successors == 0)
            return to(api_error(409, "no other node stores this map, so there is nowhere to drain to"));
        // The drain continues after this call times out, and clients follow it in GET /health.
        shards.hand_over(duration::zero(), [answer = answer_when_done(std::move(to))](result<void> const& done) {
            answer(!done && done.error() == data::data_error::not_handed_over ? result<void>{} : done);
        });
    });
    add_operation("POST", "/forget/", [](partitioned_map& shards, std::string const& node, http_responder to) {
        auto const id = node_id::parse(node);
        if (!id) return to(api_error(400, "name a node by its full id, as in /forget/MAP/ID: " + id.error().message()));
        shards.forget(*id, answer_when_done(std::move(to)));
    });
    add_operation("POST", "/accept-loss/", [](partitioned_map& shards, std::string const&, http_responder to) {
        shards.accept_loss(answer_when_done(std::move(to)));
    });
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
    auto const of_each_map = [&out, all = health()](auto const& figure) {
        for (map_health const& map : all) out.sample(figure(map.status), {{"map", map.name}});
    };
    out.gauge("map_keys", "Keys stored on this node, by map.");
    of_each_map([](data::map_status const& of) { return of.keys; });
    out.gauge("map_bytes", "Memory used on this node, by map.");
    of_each_map([](data::map_status const& of) { return of.bytes; });
    out.gauge("map_holders", "Live participants, by map.");
    of_each_map([](data::map_status const& of) { return of.holders; });
    out.gauge("map_lag", "Writes this replica may be missing (replicated map), or partitions being rebalanced.");
    of_each_map([](data::map_status const& of) { return of.lag; });
    out.gauge("map_disk_failing", "1 while a map cannot be written to disk.");
    of_each_map([](data::map_status const& of) { return of.disk ? 1U : 0U; });
    out.gauge("map_full", "1 while a map is refusing writes for lack of memory.");
    for (auto const& [name, map] : maps_)
        out.sample(map.has_problem(data::data_error::map_full) ? 1U : 0U, {{"map", name}});
    out.gauge("map_options_differ", "1 while participants have opened a map with different options.");
    for (auto const& [name, map] : maps_)
        out.sample(map.has_problem(data::data_error::options_differ) ? 1U : 0U, {{"map", name}});
    auto const partitioned = replication();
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
    to(api_error(404, why));
    return std::nullopt;
}

PEERKIT_DECL bool data_routes::may_read(api_call const& call, http_responder& to) const {
    auto const no = routes_.refuse_reading(call);
    if (no) to(api_error(no->status, no->why));
    return !no;
}

PEERKIT_DECL std::vector<map_health> data_routes::health() const {
    std::vector<map_health> all;
    for (auto const& [name, map] : maps_) all.push_back({name, map.partitioned != nullptr, map.status()});
    return all;
}

PEERKIT_DECL std::map<std::string, data::replication_status> data_routes::replication() const {
    std::map<std::string, data::replication_status> all;
    for (auto const& [name, map] : maps_) {
        if (map.partitioned != nullptr) all.emplace(name, map.partitioned->replication());
    }
    return all;
}

PEERKIT_DECL std::map<std::string, std::vector<std::string>> data_routes::problems() const {
    std::map<std::string, std::vector<std::string>> all;
    for (auto const& [name, map] : maps_) {
        for (peerkit::node::trouble const& problem : map.troubles()) all[name].push_back(problem.message());
    }
    return all;
}

PEERKIT_DECL void data_routes::subscribe(api_call const& call, http_responder to) {
    if (!may_read(call, to)) return;
    parameter_reader from{call.target};
    std::string_view const prefix = from.text("prefix").value_or("");
    if (auto const fault = from.finish()) return to(api_error(400, fault->why));
    streams_.add(std::move(to), [&](data_streams::line_sink const& send) {
        auto const on_message = [send](data::topic_message const& m) {
            json_writer out;
            write_text_or_base64(out.open('{').field("from", m.from.to_string()).field("topic", m.topic), "payload",
                                 m.text());
            send(std::move(out.close('}')));
        };
        auto const on_gap = [send](data::topic_gap const& gap) {
            json_writer out;
            send(std::move(out.open('{').field("from", gap.from.to_string()).field("lost", gap.count).close('}')));
        };
        return topics_->subscribe(prefix, on_message, on_gap);
    });
}

PEERKIT_DECL void data_routes::read(api_call const& call, http_responder to) {
    auto const found = may_read(call, to) ? find(call, to) : std::nullopt;
    if (!found) return;
    replicated_map* const replicated = found->map.replicated.get();
    if (!found->key) return list_or_watch(found->map, call, std::move(to));
    if (auto const fault = parameter_reader{call.target}.finish()) return to(api_error(400, fault->why));
    if (replicated != nullptr && !replicated->status().is_ready) return to(data_refusal(data::data_error::not_ready));
    if (replicated != nullptr) return to(value_response(replicated->get(*found->key)));
    found->map.partitioned->get(*found->key, [answer = std::make_shared<http_responder>(std::move(to))](
                                                 auto const& value) { (*answer)(value_response(value)); });
}

PEERKIT_DECL void data_routes::list_or_watch(attached_map map, api_call const& call, http_responder to) {
    parameter_reader from{call.target};
    std::string_view const prefix = from.text("prefix").value_or("");
    bool const watches = from.flag("watch");
    auto const after = watches ? std::nullopt : from.text("after");
    auto const most = watches ? std::nullopt : from.number("limit", 1, 1'000);
    if (auto const fault = from.finish()) return to(api_error(400, fault->why));
    if (watches) {
        return streams_.add(std::move(to), [&](data_streams::line_sink const& send) -> result<subscription> {
            auto const on_change = [send](map_change const& change) { send(change_line(change)); };
            if (map.replicated != nullptr) return map.replicated->watch(prefix, on_change);
            return map.partitioned->watch(prefix, on_change);
        });
    }
    data::list_options options{.most = static_cast<std::size_t>(most.value_or(100))};
    if (map.replicated != nullptr) {
        if (!map.status().is_ready) return to(data_refusal(data::data_error::not_ready));
        return to(list_response(map.replicated->list(prefix, options.most, after)));
    }
    if (after) options.after = std::string{*after};
    map.partitioned->list(prefix, std::move(options),
                          [answer = std::make_shared<http_responder>(std::move(to))](auto const& values) {
                              (*answer)(list_response(values));
                          });
}

PEERKIT_DECL void data_routes::write(api_call const& call, http_responder to) const {
    auto const found = find(call, to);
    if (!found) return;
    if (!found->key) return to(api_error(400, "name a key, as in /maps/NAME/KEY"));
    bool const erases = call.request.method == "DELETE";
    replicated_map* const replicated = found->map.replicated.get();
    parameter_reader from{call.target};
    data::value_options options;
    if (!erases) options.time_to_live = std::chrono::seconds{from.number("ttl", 1, 1'000'000'000).value_or(0)};
    auto const holders = replicated != nullptr ? from.number("confirm", 0, 1'000) : std::nullopt;
    if (auto const fault = from.finish()) return to(api_error(400, fault->why));

    auto const answer = answer_when_done(std::move(to));
    if (replicated == nullptr && erases) return found->map.partitioned->erase(*found->key, answer);
    if (replicated == nullptr) return found->map.partitioned->set(*found->key, call.request.body, options, answer);
    auto const done =
        erases ? replicated->erase(*found->key) : replicated->set(*found->key, call.request.body, options);
    if (!done) return answer(done);
    replicated->confirm(static_cast<std::size_t>(holders.value_or(0)), std::chrono::seconds{10}, answer);
}

PEERKIT_DECL void data_routes::read_ttl(api_call const& call, http_responder to) const {
    auto const found = may_read(call, to) ? find(call, to) : std::nullopt;
    if (!found) return;
    if (!found->key) return to(api_error(400, "name a key, as in /ttl/NAME/KEY"));
    auto const respond =
        [answer = std::make_shared<http_responder>(std::move(to))](result<std::optional<duration>> const& ttl) {
            if (!ttl) return (*answer)(data_refusal(ttl.error()));
            if (!*ttl) return (*answer)(value_response(std::nullopt));
            json_writer out;
            out.open('{').field("ttl", std::chrono::ceil<std::chrono::seconds>(**ttl).count());
            (*answer)(api_document(200, std::move(out.close('}')).text()));
        };
    replicated_map const* const replicated = found->map.replicated.get();
    if (replicated == nullptr) return found->map.partitioned->ttl(*found->key, respond);
    if (!replicated->status().is_ready) return respond(fail(data::data_error::not_ready));
    respond(replicated->ttl(*found->key));
}

PEERKIT_DECL void data_routes::write_ttl(api_call const& call, http_responder to) const {
    auto const found = find(call, to);
    if (!found) return;
    parameter_reader from{call.target};
    auto const seconds = from.number("ttl", 0, 1'000'000'000);
    if (auto const fault = from.finish()) return to(api_error(400, fault->why));
    if (!found->key || !seconds) return to(api_error(400, "name a key and its TTL, as in /ttl/NAME/KEY?ttl=SECONDS"));
    auto const respond = [answer = std::make_shared<http_responder>(std::move(to))](result<bool> const& exists) {
        (*answer)(!exists ? data_refusal(exists.error()) : *exists ? api_done({}) : value_response(std::nullopt));
    };
    std::chrono::seconds const ttl{*seconds};
    replicated_map* const replicated = found->map.replicated.get();
    if (replicated == nullptr) return found->map.partitioned->expire(*found->key, ttl, respond);
    if (!replicated->status().is_ready) return respond(fail(data::data_error::not_ready));
    auto const exists = replicated->expire(*found->key, ttl);
    if (!exists || !*exists) return respond(exists);
    replicated->confirm(0, std::chrono::seconds{10},
                        [respond](result<void> const& stored) { respond(stored.map([] { return true; })); });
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
        http_response response = value_response(std::move(page->bytes));
        if (page->next) response.headers.emplace_back("Peerkit-Cursor", to_hex(as_bytes(*page->next)));
        (*answer)(std::move(response));
    };
    backup_of(found->map).read_page(std::move(cursor), std::move(on_page));
}

PEERKIT_DECL void data_routes::restore_frame(api_call const& call, http_responder to) const {
    auto const found = find(call, to);
    if (!found) return;
    if (found->key) return to(api_error(400, "a map's name cannot contain '/'"));
    backup_of(found->map).restore_frame(call.request.body, answer_when_done(std::move(to)));
}

PEERKIT_DECL map_backup data_routes::backup_of(attached_map const& map) {
    return map.replicated != nullptr ? map.replicated->backup_access() : map.partitioned->backup_access();
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
