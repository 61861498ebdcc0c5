// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of http_api/node_api.hpp.
#ifndef PEERKIT_HTTP_API_DETAIL_NODE_API_IPP
#define PEERKIT_HTTP_API_DETAIL_NODE_API_IPP

#include <peerkit/core/description_edit.hpp>
#include <peerkit/core/detail/http_fields.hpp>
#include <peerkit/core/detail/json_writer.hpp>
#include <peerkit/core/detail/parameter_reader.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/metrics_writer.hpp>
#include <peerkit/gossip/detail/replaced_members.hpp>
#include <peerkit/http/detail/http_server.hpp>
#include <peerkit/http_api/detail/api_listeners.hpp>
#include <peerkit/http_api/detail/api_router.hpp>
#include <peerkit/http_api/detail/change_cursors.hpp>
#include <peerkit/http_api/detail/data_routes.hpp>
#include <peerkit/http_api/detail/event_followers.hpp>
#include <peerkit/http_api/detail/event_writer.hpp>
#include <peerkit/http_api/detail/listings.hpp>
#include <peerkit/http_api/detail/member_choice.hpp>
#include <peerkit/http_api/detail/member_lists.hpp>
#include <peerkit/http_api/detail/member_survey.hpp>
#include <peerkit/http_api/detail/node_health.hpp>
#include <peerkit/http_api/detail/node_json.hpp>
#include <peerkit/http_api/detail/page_text.hpp>
#include <peerkit/http_api/node_api.hpp>
#include <peerkit/io/detail/system.hpp>
#include <peerkit/io/detail/tasks.hpp>
#include <peerkit/net/node_base.hpp>
#include <peerkit/net/node_metrics.hpp>

#include <asio/awaitable.hpp>
#include <asio/steady_timer.hpp>

#include <algorithm>
#include <chrono>
#include <deque>
#include <numeric>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

struct node_api::state : std::enable_shared_from_this<node_api::state> {
    using clock = std::chrono::steady_clock;
    static constexpr std::chrono::seconds sample_every{5};
    static constexpr std::size_t most_samples = 720; ///< an hour

    state(std::vector<http_server> listeners, api_guard guard, std::size_t most_followers,
          asio::any_io_executor const& executor)
        : servers(std::move(listeners)), routes{std::move(guard)}, held{routes, most_followers},
          followers{most_followers, static_cast<std::uint64_t>(detail::wall_clock_ms())}, sampler{executor} {}

    [[nodiscard]] node_base& node() const noexcept { return **served; }

    // ---- Routes ----------------------------------------------------------------------------------------------------

    [[nodiscard]] static http_response json(std::string document) { return api_document(200, std::move(document)); }
    /// Adds a route that answers at once.
    template <typename Answer>
    void on(std::string_view method, std::string_view path, Answer answer,
            api_parameters takes = api_parameters::none) {
        routes.add(
            method, path, [answer = std::move(answer)](api_call const& call, http_responder to) { to(answer(call)); },
            takes);
    }
    /// Tells a liveness or readiness probe the verdict and nothing else.
    [[nodiscard]] static http_response verdict(bool is_good, char const* document,
                                               std::optional<api_refusal> const& refusal) {
        http_response response = api_document(is_good ? 200 : 503, document);
        if (refusal && refusal->status == 401) add_challenge(response); // the token would have shown more
        return response;
    }
    [[nodiscard]] http_response liveness(std::optional<api_refusal> const& refusal) const {
        bool const is_well = health(health_detail::verdict).well;
        return verdict(is_well, is_well ? R"({"status":"ok"})" : R"({"status":"leaving"})", refusal);
    }
    /// Whether the header `Prefer` has `return=minimal` (RFC 7240).
    [[nodiscard]] static bool prefers_minimal(api_call const& call) noexcept {
        for (std::string_view list = call.request.header("prefer"); !list.empty();) {
            if (peerkit::detail::equals_folded(peerkit::detail::take_part(list, ','), "return=minimal")) return true;
        }
        return false;
    }
    [[nodiscard]] static http_response varying_by_preference(http_response response) {
        response.headers.emplace_back("Vary", "Prefer");
        return response;
    }
    void add_probes() {
        routes.add_public("/live", [this](api_call const&, http_responder to) { to(liveness(std::nullopt)); });
        routes.add_public("/health", [this](api_call const& call, http_responder to) {
            if (auto const no = routes.refuse_access(call); no || only_metrics) return to(liveness(no));
            node_health const now = health(prefers_minimal(call) ? health_detail::summary : health_detail::full);
            to(varying_by_preference(api_document(now.well ? 200 : 503, to_json(now))));
        });
        routes.add_public("/ready", [this](api_call const& call, http_responder to) {
            node_health now = health(health_detail::verdict);
            if (!now.well) now.hindrances.insert(now.hindrances.begin(), "this node is leaving the cluster");
            bool const is_ready = now.hindrances.empty();
            if (auto const no = routes.refuse_access(call))
                return to(verdict(is_ready, is_ready ? R"({"ready":true})" : R"({"ready":false})", no));
            to(api_document(is_ready ? 200 : 503, readiness_json(now)));
        });
    }
    void add_metrics() {
        on("GET", "/keys", [this](api_call const&) { return json(keys()); });
        on("GET", "/sd", [this](api_call const& call) {
            return json(lists().scrape_targets({call.client.called, servers.front().port()}));
        });
        on("GET", "/metrics", [this](api_call const& call) {
            std::string_view const accept = call.request.header("accept");
            metrics_format const format = accepted_metrics(accept);
            if (format == metrics_format::prometheus && peerkit::detail::accepted_quality(accept, "text/plain") == 0U)
                return api_error(406, "metrics are text/plain or application/openmetrics-text; accept one of them");
            auto text = metrics_text(node(), format, start_time, [&](metrics_writer& out) { held.write_metrics(out); });
            return http_response{200, std::string{content_type(format)}, {}, std::move(text)};
        });
    }
    /// Returns the page as one HTML document. It needs no other files. It reads `health`, `changes`, `members`,
    /// `probes`, `history` and `events`, relative to its own address. If the node does not answer for a few seconds,
    /// the page marks everything that it shows as out of date.
    [[nodiscard]] static std::string page() {
        std::string whole;
        for (std::string_view const piece : detail::page_pieces) whole += piece;
        return whole;
    }

    void add_reading() {
        // The page holds no data, and a browser needs it to ask for the token.
        routes.add_public("/", [this](api_call const& call, http_responder to) {
            if (auto const no = routes.refuse_access(call); no && no->status != 401)
                return to(api_error(no->status, no->why));
            to({200,
                "text/html; charset=utf-8",
                {{"Content-Security-Policy",
                  "default-src 'none'; connect-src 'self'; script-src 'unsafe-inline'; style-src "
                  "'unsafe-inline'; img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors "
                  "'none'"},
                 {"Cache-Control", "no-cache"}},
                page()});
        });
        on("GET", "/members", [this](api_call const& call) { return members(call); }, api_parameters::own);
        on("GET", "/services", [this](api_call const& call) { return services(call); }, api_parameters::own);
        routes.add(
            "GET", "/entries", [this](api_call const& call, http_responder to) { entries(call, std::move(to)); },
            api_parameters::own);
        on("GET", "/changes", [this](api_call const& call) { return changes(call); }, api_parameters::own);
        on("GET", "/probes", [this](api_call const& call) { return probes(call); }, api_parameters::own);
        on("GET", "/history", [this](api_call const& call) { return history(call); }, api_parameters::own);
        routes.add(
            "GET", "/events", [this](api_call const& call, http_responder to) { send_events(call, std::move(to)); },
            api_parameters::own);
    }
    void send_events(api_call const& call, http_responder to) {
        parameter_reader from{call.target};
        bool const polls = from.flag("poll");
        if (auto const fault = from.finish()) return to(api_error(400, fault->why));
        std::string hidden;
        if (auto const no = routes.refuse_reading(call)) {
            if (no->status == 401) return to(api_error(no->status, no->why));
            json_writer out;
            hidden = std::move(out.open('{').field("time", wall_time()).field("text", no->why).close('}')).text();
        }
        followers.add(std::move(to), call.request.header("last-event-id"), hidden, polls);
    }
    /// Calls `removal` for the member whose id ends the path.
    [[nodiscard]] http_response remove(api_call const& call, result<void> (node_base::*removal)(node_id const&)) const {
        auto const id = node_id::parse(call.below);
        return id ? api_done((node().*removal)(*id)) : api_error(400, id.error().message());
    }
    void add_changing() {
        on("PUT", "/entries/",
           [this](api_call const& call) { return api_done(node().put(call.below, as_bytes(call.request.body))); });
        on("DELETE", "/entries/", [this](api_call const& call) { return api_done(node().erase(call.below)); });
        on("PUT", "/labels/", [this](api_call const& call) {
            std::string_view value = call.request.body; // `echo` and editors end it with a line end
            while (value.ends_with('\n') || value.ends_with('\r')) value.remove_suffix(1);
            value = http_syntax::trimmed(value);
            return api_done(node().edit([&](description& self) { return set_label(self, call.below, value); }));
        });
        on("DELETE", "/labels/", [this](api_call const& call) {
            return api_done(node().edit([&](description& self) { return erase_label(self, call.below); }));
        });
        on("POST", "/join/", [this](api_call const& call) {
            auto const there = endpoint::parse(call.below);
            if (!there) return api_error(400, there.error().message());
            if (there->is_host_name()) return api_error(400, "expected an IP address, not a host name");
            return api_done(node().contact(there->ip()));
        });
        on("POST", "/force-leave/", [this](api_call const& call) { return remove(call, &node_base::force_leave); });
        on("POST", "/prune/", [this](api_call const& call) { return remove(call, &node_base::prune); });
        routes.add("POST", "/events/", [this](api_call const& call, http_responder to) {
            byte_view const payload = as_bytes(call.request.body);
            if (auto const sent = node().broadcast(call.below, payload); !sent) {
                bool const is_temporary = sent.error() == gossip::gossip_error::too_many_messages;
                return to(api_error(is_temporary ? 503 : 400, sent.error().message()));
            }
            // A broadcast leaves out its sender.
            auto const answer = std::make_shared<http_responder>(std::move(to));
            node().send_reliably(node().id(), call.below, payload, [answer](result<void> const& own) {
                using enum gossip::gossip_error;
                // Like other members, this node may have no handler, or one that fails.
                if (own || own.error() == request_refused || own.error() == request_failed)
                    return (*answer)(api_done({}));
                json_writer out;
                out.open('{').field("status", "sent to the other members");
                out.field("error", "this node did not receive it itself: " + own.error().message());
                (*answer)(api_document(200, std::move(out.close('}')).text()));
            });
        });
        routes.add(
            "POST", "/queries/", [this](api_call call, http_responder to) { query(std::move(call), std::move(to)); },
            api_parameters::own);
    }

    [[nodiscard]] node_health health(health_detail wanted) const {
        node_health now = health_of(node(), wanted);
        now.uptime = std::chrono::duration_cast<std::chrono::seconds>(clock::now() - started);
        now.saw_state_change = [this](gossip::member_view const& member) { return events.saw_state_change(member); };
        held.add_health(now);
        if (complete) complete(now);
        return now;
    }
    [[nodiscard]] detail::member_lists lists() const { return {node(), events}; }
    [[nodiscard]] http_response members(api_call const& call) const {
        parameter_reader from{call.target};
        member_choice const choice = member_choice::read(from);
        if (auto const fault = from.finish()) return api_error(400, fault->why);
        if (!choice.explain) return json(lists().members(choice));
        auto explained = lists().explanation(choice.explain);
        return explained ? json(std::move(*explained)) : api_error(404, "unknown member");
    }
    [[nodiscard]] http_response services(api_call const& call) {
        parameter_reader from{call.target};
        member_choice choice = member_choice::read(from);
        if (choice.explain) from.refuse("explain", "applies only to /members");
        if (auto const fault = from.finish()) return api_error(400, fault->why);
        observe_self();
        return varying_by_preference(json(lists().services(std::move(choice), prefers_minimal(call))));
    }
    [[nodiscard]] http_response changes(api_call const& call) {
        parameter_reader from{call.target};
        std::string_view const since = from.text("since").value_or("");
        if (auto const fault = from.finish()) return api_error(400, fault->why);
        observe_self();
        return json(lists().changes(cursors, since));
    }
    void entries(api_call const& call, http_responder to) const {
        if (auto const no = routes.refuse_reading(call)) return to(api_error(no->status, no->why));
        parameter_reader from{call.target};
        std::string const prefix{from.text("prefix").value_or("")};
        node_id const member = from.id("member").value_or(node_id{});
        bool const departed = from.flag("departed");
        if (auto const fault = from.finish()) return to(api_error(400, fault->why));
        gossip::member_snapshot const cluster = node().current_snapshot(gossip::snapshot_scope::members);
        if (member && !cluster.find(member)) return to(api_error(404, "unknown member"));
        if (member) return detail::send_entries(served, {member}, prefix, std::move(to));
        std::vector<node_id> owners;
        cluster.for_each_entry(prefix, {.departed = departed}, [&](gossip::member_view const& owner, auto, auto) {
            if (owners.empty() || owners.back() != owner.id()) owners.push_back(owner.id());
        });
        detail::send_entries(served, std::move(owners), prefix, std::move(to));
    }
    [[nodiscard]] http_response probes(api_call const& call) const {
        parameter_reader from{call.target};
        auto const around = from.id("around");
        if (auto const fault = from.finish()) return api_error(400, fault->why);
        std::vector<node_id> ring = node().probing_order();
        if (around) {
            auto const at = std::ranges::find(ring, *around);
            if (at == ring.end()) {
                ring.clear();
            } else if (ring.size() > 3) {
                std::rotate(ring.begin(), (at == ring.begin() ? ring.end() : at) - 1, ring.end());
                ring.resize(3);
            }
        }
        json_writer out;
        out.open('{').key("order").open('[');
        for (node_id const& id : ring) out.hex(id.bytes);
        return json(std::move(out.close(']').close('}')).text());
    }
    [[nodiscard]] std::string keys() const {
        json_writer out;
        out.open('{').key("keys").open('[');
        for (std::uint32_t const id : node().key_ids()) {
            std::array<std::byte, 4> bytes;
            store_big(bytes.data(), id);
            out.hex(bytes);
        }
        return std::move(out.close(']').close('}')).text();
    }
    [[nodiscard]] http_response history(api_call const& call) const {
        parameter_reader from{call.target};
        auto const wanted = std::min<std::uint64_t>(from.number("last", 1).value_or(most_samples), samples.size());
        if (auto const fault = from.finish()) return api_error(400, fault->why);
        json_writer out;
        out.open('{').field("every_s", sample_every.count()).key("samples").open('[');
        for (auto at = samples.end() - static_cast<std::ptrdiff_t>(wanted); at != samples.end(); ++at) out.raw(*at);
        return json(std::move(out.close(']').close('}')).text());
    }
    void query(api_call call, http_responder to) const {
        parameter_reader from{call.target};
        std::chrono::seconds const patience{from.number("timeout", 1, 60).value_or(5)};
        member_choice const choice = member_choice::read(from);
        if (auto const fault = from.finish()) return to(api_error(400, fault->why));
        if (auto const ok = wire::check_topic(call.below); !ok) return to(api_error(400, ok.error().message()));
        auto const survey = std::make_shared<member_survey>(
            served, node().current_snapshot(gossip::snapshot_scope::links), choice,
            member_survey::question{std::move(call.below), std::move(call.request.body), patience},
            to.stream({200, "application/x-ndjson", {}, {}}));
        survey->begin();
    }

    // ---- Events ----------------------------------------------------------------------------------------------------

    [[nodiscard]] static asio::awaitable<void> follow(std::weak_ptr<state> of, event_subscription events) {
        while (auto const what = co_await events.next()) {
            auto const self = of.lock();
            if (!self || !*self->served) co_return;
            self->tell(*what);
        }
    }
    void observe_self() {
        gossip::member_snapshot const cluster = node().current_snapshot(gossip::snapshot_scope::members);
        if (auto const self = cluster.self()) events.observe(*self, node().now());
    }
    void tell(gossip::event const& what) {
        events.follow(node(), what);
        json_writer out;
        out.open('{').field("time", wall_time());
        events.fields(out, what);
        out.field("text", events.text(what));
        if (what.subject) {
            gossip::member_snapshot const cluster = node().current_snapshot(gossip::snapshot_scope::links);
            if (auto const member = cluster.find(what.subject))
                write_json(out.key("member"), *member, node().now(), {.at_least = !events.saw_state_change(*member)});
        }
        bool const of_entry =
            what.kind == gossip::event_kind::entry_changed || what.kind == gossip::event_kind::entry_erased;
        followers.publish("event", std::move(out.close('}')).text(),
                          of_entry ? event_audience::readers : event_audience::all,
                          gossip::is_membership_change(what.kind));
    }
    /// Takes a sample, and the next one after a while.
    void sample() {
        if (!*served) return;
        observe_self();
        gossip::counters const& counted = node().counters();
        traffic const& sockets = node().sockets();
        json_writer out;
        out.open('{').field("time_ms", detail::wall_clock_ms());
        gossip::member_snapshot const cluster = node().current_snapshot(gossip::snapshot_scope::members);
        for (auto const& [name, count] : gossip::detail::replaced_members{cluster}.census()) out.field(name, count);
        auto const& trips = counted.round_trips;
        out.field("bytes_sent", sockets.bytes_sent + sockets.stream_bytes_sent);
        out.field("bytes_received", sockets.bytes_received + sockets.stream_bytes_received);
        out.field("probes", counted.probes).field("probes_failed", counted.probes_failed);
        out.field("round_trips", std::accumulate(trips.counts.begin(), trips.counts.end(), std::uint64_t{0}));
        out.field("round_trips_us", std::chrono::duration_cast<std::chrono::microseconds>(trips.sum).count());
        if (samples.size() == most_samples) samples.pop_front();
        samples.push_back(std::move(out.close('}')).text());
        followers.publish_now("sample", samples.back());
        held.keep_alive();
        cursors.expire(node().now());
        sample_in(sample_every);
    }
    void sample_in(std::chrono::seconds wait) {
        sampler.expires_after(wait);
        sampler.async_wait([of = weak_from_this()](asio::error_code ec) {
            if (auto const self = of.lock(); self && !ec) self->sample();
        });
    }

    std::vector<http_server> servers; ///< all on the same port
    api_router routes;
    detail::data_routes held;
    event_followers followers;
    event_writer events;
    detail::change_cursors cursors{static_cast<std::uint64_t>(detail::wall_clock_ms())};
    std::deque<std::string> samples;
    asio::steady_timer sampler;
    std::function<void(node_health&)> complete;
    bool only_metrics = false;
    clock::time_point started = clock::now();
    std::chrono::system_clock::time_point start_time = std::chrono::system_clock::now();
    std::shared_ptr<node_ref> served = std::make_shared<node_ref>(); ///< the reference is empty after the end
};

PEERKIT_DECL std::string error_json(std::string_view why) { return error_document(why); }

PEERKIT_DECL result<node_api> node_api::listen(asio::any_io_executor const& executor, api_options options) {
    http_server_options http;
    http.address = options.address;
    http.proxies = options.proxies;
    // So many clients that follow from one address leave places for others there.
    http.connections_per_source = options.followers + 256;
    http.connections = 2 * http.connections_per_source;
    http.refusal = [](unsigned status, std::string_view why) { return api_error(status, why); };
    auto servers = detail::open_api_listeners(executor, std::move(http), options.port);
    if (!servers) return fail(servers.error());
    api_guard guard{std::move(options.token), options.readers == api_readers::all, std::move(options.proxies),
                    !options.address || options.address.is_loopback()};
    auto made = std::make_shared<state>(std::move(*servers), std::move(guard), options.followers, executor);
    made->only_metrics = options.only_metrics;
    made->add_probes();
    made->add_metrics();
    if (!options.only_metrics) {
        made->add_reading();
        made->add_changing();
    }
    return node_api{std::move(made)};
}

PEERKIT_DECL node_api::node_api(std::shared_ptr<state> made) noexcept : state_{std::move(made)} {}
PEERKIT_DECL node_api::node_api(node_api&&) noexcept = default;
PEERKIT_DECL node_api& node_api::operator=(node_api&& from) noexcept {
    std::swap(state_, from.state_);
    return *this;
}
PEERKIT_DECL node_api::~node_api() {
    if (state_) stop();
}

PEERKIT_DECL std::uint16_t node_api::port() const { return state_->servers.front().port(); }

PEERKIT_DECL void node_api::serve(node_base& of) {
    *state_->served = of.ref();
    if (!state_->only_metrics) {
        detail::spawn_task(of.executor(), state::follow(state_, of.events()), [](std::exception_ptr const&) {});
        state_->sample_in(std::chrono::seconds{1});
    }
    auto const answer = [weak = std::weak_ptr{state_}](http_request request, ip_endpoint const& from,
                                                       http_responder to) {
        auto const self = weak.lock();
        if (!self) return;
        if (!*self->served) return to(api_error(503, error{net_error::stopped}.message()));
        self->routes.answer(std::move(request), from, std::move(to));
    };
    for (http_server& server : state_->servers) server.serve(answer);
}

PEERKIT_DECL void node_api::stop() {
    *state_->served = {};
    state_->sampler.cancel();
    state_->followers.clear();
    state_->held.stop();
    for (http_server& server : state_->servers) server.stop();
}

PEERKIT_DECL void node_api::add(std::string_view method, std::string_view path, route answer) {
    state_->on(method, path, [answer = std::move(answer)](api_call const& call) {
        api_answer made = answer(call.below, call.request.body);
        return api_document(made.status, std::move(made.document));
    });
}

PEERKIT_DECL void node_api::add(std::string_view method, std::string_view path, std::vector<std::string> parameters,
                                route_with_parameters answer) {
    auto checked = [parameters = std::move(parameters), answer = std::move(answer)](api_call const& call) {
        parameter_reader from{call.target};
        for (std::string const& name : parameters) (void)from.text(name.c_str());
        if (auto const fault = from.finish()) return api_error(400, fault->why);
        api_answer made = answer(call.below, call.request.body, call.target);
        return api_document(made.status, std::move(made.document));
    };
    state_->on(method, path, std::move(checked), api_parameters::own);
}

PEERKIT_DECL void node_api::attach(pubsub& topics) { state_->held.attach(topics.borrow(), !state_->only_metrics); }
PEERKIT_DECL void node_api::attach(std::string_view name, replicated_map& map) {
    state_->held.attach(name, {.replicated = map.borrow()}, !state_->only_metrics);
}
PEERKIT_DECL void node_api::attach(std::string_view name, partitioned_map& map) {
    state_->held.attach(name, {.partitioned = map.borrow()}, !state_->only_metrics);
}

PEERKIT_DECL void node_api::on_health(std::function<void(node_health&)> complete) {
    state_->complete = std::move(complete);
}
PEERKIT_DECL void node_api::on_drain(std::function<result<void>(std::string_view map, bool is_draining)> save) {
    state_->held.on_drain = std::move(save);
}
PEERKIT_DECL void node_api::set_token(std::string token) {
    if (!state_->routes.set_token(std::move(token))) return;
    state_->followers.clear();
    state_->held.stop();
}
PEERKIT_DECL void node_api::publish(std::string_view kind, std::string_view json) {
    state_->followers.publish(kind, json, event_audience::readers);
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
