// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The HTTP interface of a registry as a function from requests to responses.
#ifndef PEERKIT_REGISTRY_SERVER_API_HPP
#define PEERKIT_REGISTRY_SERVER_API_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/detail/http_fields.hpp>
#include <peerkit/core/detail/json_writer.hpp>
#include <peerkit/core/detail/parameter_reader.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/explain.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/core/request_target.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/registry/detail/payload.hpp>
#include <peerkit/registry/error.hpp>
#include <peerkit/registry/http_message.hpp>
#include <peerkit/registry/node_query.hpp>
#include <peerkit/registry/node_row.hpp>
#include <peerkit/registry/registry_options.hpp>
#include <peerkit/registry/request.hpp>
#include <peerkit/registry_server/detail/api_format.hpp>
#include <peerkit/registry_server/detail/metrics.hpp>
#include <peerkit/registry_server/detail/request_reader.hpp>
#include <peerkit/registry_server/outbox.hpp>
#include <peerkit/registry_server/registry_logic.hpp>
#include <peerkit/wire/record.hpp>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

/// A route of the HTTP interface. A route with GET also answers HEAD.
struct api_route {
    std::string_view path{};
    std::string_view method{};
};
/// All routes of the HTTP interface. `docs/registry_openapi.yaml` describes them.
inline constexpr std::array<api_route, 10> api_routes{{
    {"/api/register", "POST"},
    {"/api/heartbeat", "POST"},
    {"/api/deregister", "POST"},
    {"/api/heartbeats", "POST"},
    {"/api/nodes", "GET"},
    {"/api/changes", "GET"},
    {"/api/snapshot", "GET"},
    {"/health", "GET"},
    {"/metrics", "GET"},
    {"/api/release", "POST"},
}};

/// The request waits for a change. Handle it again when `registry_logic::state` of its domain differs from `state`, or
/// at `until` with `api_request::waited` set.
struct parked_request {
    registry_state state{};
    time_point until{};
    bool replica = false;                ///< the sender showed the token of the registries
    std::optional<std::string> domain{}; ///< the domain to watch; none: all
};

/// The result of a request: a response, the ticket of a write whose answer comes later in `registry_outbox::answers`,
/// or a request that waits for a change.
using api_answer = std::variant<api_response, write_ticket, parked_request>;

/// Answers the HTTP requests of a registry. It does no I/O: the caller first carries out the outbox, then sends the
/// response, then calls `registry_logic::poll`. Errors are JSON with a stable code; see `registry_error`. Not
/// thread-safe.
///
/// If there is a `registry_options::client_token`, a client without it learns only that the registry is running.
///
/// `net::registry_server` does all this with sockets. Use this class to serve a registry with another HTTP server.
///
/// @par Example
/// @code
/// registry::registry_api api{logic};
/// auto answer = api.handle({.method = "GET", .target = "/api/nodes?role=db", .source = from}, at, outbox);
/// save(outbox.changes);
/// if (auto* response = std::get_if<registry::api_response>(&answer)) send(response->status, response->body);
/// @endcode
template <typename Logic>
class registry_api {
public:
    /// Longest time for which a request can wait for a change.
    static constexpr duration max_wait = std::chrono::seconds{60};
    /// Number of other nodes in the answer to a registration.
    static constexpr std::size_t peers_told = 16;

    /// Answers from `logic`, which must outlive this object.
    explicit registry_api(Logic& logic) noexcept : logic_{&logic} {}

    /// Handles a request. For HEAD the response has a body, too: send only its length.
    [[nodiscard]] api_answer handle(api_request const& request, moment const& at, registry_outbox& out) {
        auto const target = request_target::parse(request.target);
        if (!is_authorised(request)) return answer_stranger(request, target ? target->bare_path() : "", at);
        if (may_be_rebound(request)) return refuse_foreign_name(at);
        if (!target) return refuse_query({"target", explain("the query", request.target, target.error())}, at);
        auto const route = find_route(target->bare_path());
        if (!route) return refuse_here(error{registry_error::not_found, 0, "path"}, at, "unknown path; " + paths());
        route_ = *route;
        bool const reads = api_routes[*route].method == "GET";
        if (request.method != api_routes[*route].method && !(reads && request.method == "HEAD")) {
            auto response = refuse_here(error{registry_error::method_not_allowed, 0, "method"}, at);
            response.headers.emplace_back("allow", reads ? "GET, HEAD" : api_routes[*route].method);
            return response;
        }
        auto const from = caller_of(request);
        if (!from) return refuse_here(from.error(), at);
        if (!request.waited) {
            if (auto const ok = logic_->admit(*from, at.now); !ok) return refused(ok.error(), at);
        }
        if (char const* const name = peerkit::detail::conditional_header(request.headers, reads)) {
            bool const is_honoured =
                api_routes[*route].path == "/api/nodes" && name == std::string_view{"If-None-Match"};
            if (!is_honoured)
                return refuse_here({registry_error::malformed, 0, name}, at,
                                   peerkit::detail::conditional_header_refusal(name));
        }
        if (*route < 4 || *route > 6) { // the others read their parameters
            if (auto const fault = parameter_reader{*target}.finish()) return refuse_query(*fault, at);
        }
        switch (*route) {
        case 0: return register_node(request, *from, at, out);
        case 1: return beat(request, at, out);
        case 2: return deregister(request, *from, at, out);
        case 3: return beats(request, *from, at, out);
        case 4: return nodes(*target, request, *from, at);
        case 5: return changes(*target, request, *from, at, false);
        case 6: return changes(*target, request, *from, at, true);
        case 7: return health(at);
        case 8: return metrics(*from, at);
        default: return release(request, *from, at, out);
        }
    }

    /// Returns true if the request has the client token or the secret of the registries, or needs neither.
    [[nodiscard]] bool is_authorised(api_request const& request) const noexcept {
        return logic_->accepts(token_of(request));
    }

    /// Returns the response to a write whose answer came later.
    [[nodiscard]] api_response respond(result<write_answer> const& late, moment const& at) {
        if (!late) return refused(late.error(), at);
        return written(*late, at);
    }
    /// Returns an error response for a request that the HTTP server refuses itself, for example because the body is too
    /// large. If there is a client token, the response omits the registry's state.
    [[nodiscard]] api_response refuse(registry_error why, std::uint64_t position, char const* field, moment const& at) {
        hides_state_ = !logic_->accepts({});
        return refuse_here(error{why, position, field}, at);
    }

private:
    [[nodiscard]] static std::optional<std::size_t> find_route(std::string_view path) noexcept {
        for (std::size_t i = 0; i < api_routes.size(); ++i) {
            if (api_routes[i].path == path) return i;
        }
        return std::nullopt;
    }
    [[nodiscard]] static std::string paths() {
        std::string all;
        for (api_route const& one : api_routes) (all += all.empty() ? "the paths are " : ", ") += one.path;
        return all;
    }
    [[nodiscard]] static std::string_view token_of(api_request const& request) noexcept {
        return peerkit::detail::bearer_token(request.header("authorization")).value_or(std::string_view{});
    }
    /// Answers a client that lacks the client token: only the liveness probe succeeds.
    [[nodiscard]] api_response answer_stranger(api_request const& request, std::string_view path, moment const& at) {
        hides_state_ = true;
        route_ = find_route(path).value_or(api_routes.size());
        if (auto const ok = logic_->admit({.source = request.source}, at.now); !ok) return refused(ok.error(), at);
        if (path == "/health" && (request.method == "GET" || request.method == "HEAD"))
            return answered({200, "application/json", {}, R"({"status":"ok"})"}, at);
        return refuse_here(error{registry_error::unauthorized, 0, "authorization"}, at,
                           "every request to this registry needs its client token, as Authorization: Bearer TOKEN; "
                           "see upgrade step \"Registry token\"");
    }
    /// Whether a request may come from a web page in a browser on this machine. With a token, it does not.
    [[nodiscard]] bool may_be_rebound(api_request const& request) const {
        return logic_->accepts({}) && request.source.is_loopback() && request.called.address.is_loopback() &&
               is_foreign_name(request.header("host"), logic_->options().names) && !logic_->is_token(token_of(request));
    }
    [[nodiscard]] api_response refuse_foreign_name(moment const& at) {
        hides_state_ = true;
        route_ = api_routes.size();
        return refuse_here(error{registry_error::wrong_registry, 0, "host"}, at,
                           "use localhost or an address, or give the registry this host name with --public-name; "
                           "see upgrade step \"Registry address\"");
    }
    /// A replica names itself and shows the token. A token alone does not make a replica: a proxy may have added it.
    [[nodiscard]] result<caller> caller_of(api_request const& request) const {
        caller from{.source = request.source, .called = request.called, .token = token_of(request)};
        std::string_view const name = request.header("peerkit-replica");
        if (name.empty()) return from;
        if (!logic_->is_token(from.token)) return fail(registry_error::unauthorized, 0, "authorization");
        if (!check_text(name, 63, "peerkit-replica")) return fail(registry_error::malformed, 0, "peerkit-replica");
        // Such a replica would list and register nodes for everyone.
        if (!request.header("peerkit-open").empty() && !logic_->accepts({}))
            return fail(registry_error::unauthorized, 0, "peerkit-open");
        from.replica = name;
        if (std::string_view const text = request.header("peerkit-role"); !text.empty()) {
            auto const role = parse_role(text);
            if (!role || role == registry_role::root) return fail(registry_error::malformed, 0, "peerkit-role");
            from.role = *role;
        }
        return from;
    }

    // ---- Answers -----------------------------------------------------------------------------------------------

    [[nodiscard]] state_mark mark(moment const& at) const noexcept {
        if (hides_state_) return {};
        auto const state = logic_->state();
        auto const condition = logic_->condition(at.now);
        return {state.epoch, state.version, condition.stale, static_cast<std::uint64_t>(condition.behind_s),
                condition.preserving};
    }
    /// Counts an answer and gives it the headers all have.
    [[nodiscard]] api_response answered(api_response&& response, moment const& at) {
        ++counts_[{route_, response.status}];
        route_ = api_routes.size();
        // In a header as well, for answers without a body.
        if (auto const now = mark(at); now.stale)
            response.headers.emplace_back("peerkit-stale", std::to_string(now.behind_s));
        hides_state_ = false;
        response.headers.emplace_back("cache-control", "no-cache");
        return std::move(response);
    }
    [[nodiscard]] api_response ok(json_writer&& out, moment const& at, unsigned status = 200) {
        if (!out) return refuse_here(error{registry_error::busy, 1, "memory"}, at);
        return answered({status, "application/json", {}, std::move(out).text()}, at);
    }
    [[nodiscard]] api_response refused(error const& why, moment const& at, byte_view challenge = {},
                                       std::string_view message = {}) {
        auto const known = as_registry_error(why).value_or(registry_error::malformed);
        api_response response{status_of(known), "application/json", {}, error_json(why, mark(at), challenge, message)};
        if (has_wait(known)) response.headers.emplace_back("retry-after", std::to_string(why.position()));
        if (response.status == 401) response.headers.emplace_back("www-authenticate", "Peerkit-Challenge");
        return answered(std::move(response), at);
    }
    /// Refuses a request that does not reach the logic, and counts that.
    [[nodiscard]] api_response refuse_here(error const& why, moment const& at, std::string_view message = {}) {
        bool const known = as_registry_error(why).has_value();
        logic_->counters().refuse(known ? why : error{registry_error::malformed});
        return refused(why, at, {}, message);
    }
    [[nodiscard]] api_response refuse_query(parameter_fault const& fault, moment const& at) {
        char const* const field = *fault.name != '\0' ? fault.name : "query";
        return refuse_here(error{registry_error::bad_query, 0, field}, at, fault.why);
    }

    // ---- Writes ------------------------------------------------------------------------------------------------

    [[nodiscard]] api_answer register_node(api_request const& request, caller const& from, moment const& at,
                                           registry_outbox& out) {
        auto asked = reader_.read_registration(request.body);
        if (!asked) return refuse_here(asked.error(), at);
        node_id const id =
            wire::record_view::peek(asked->record) ? wire::record_view::trusted(asked->record).id() : node_id{};
        auto const answer = logic_->register_node(std::move(*asked), from, at, out);
        if (answer) return submitted_answer(*answer, at);
        if (answer.error() == registry_error::challenge) {
            return refused(answer.error(), at, logic_->challenge_for(id, at.now));
        }
        return refused(answer.error(), at);
    }
    [[nodiscard]] api_answer beat(api_request const& request, moment const& at, registry_outbox& out) {
        auto const asked = reader_.read_heartbeat(request.body);
        if (!asked) return refuse_here(asked.error(), at);
        return respond(logic_->beat(*asked, at, out), at);
    }
    [[nodiscard]] api_answer deregister(api_request const& request, caller const& from, moment const& at,
                                        registry_outbox& out) {
        auto const asked = reader_.read_deregistration(request.body);
        if (!asked) return refuse_here(asked.error(), at);
        auto const answer = logic_->deregister(*asked, from, at, out);
        if (!answer) return refused(answer.error(), at);
        return submitted_answer(*answer, at);
    }
    [[nodiscard]] api_answer beats(api_request const& request, caller const& from, moment const& at,
                                   registry_outbox& out) {
        if (!from.is_replica()) return refuse_here(error{registry_error::unauthorized, 0, "authorization"}, at);
        auto const asked = reader_.read_heartbeats(request.body);
        if (!asked) return refuse_here(asked.error(), at);
        if (auto const done = logic_->beats(asked->nodes, from, at, out); !done) return refused(done.error(), at);
        json_writer body;
        write_mark(body.open('{').field("status", "ok"), mark(at)).close('}');
        return ok(std::move(body), at);
    }
    [[nodiscard]] api_answer release(api_request const& request, caller const& from, moment const& at,
                                     registry_outbox& out) {
        if (!logic_->is_token(from.token))
            return refuse_here(error{registry_error::unauthorized, 0, "authorization"}, at);
        auto const asked = reader_.read_release(request.body);
        if (!asked) return refuse_here(asked.error(), at);
        auto const whose = logic_->release(*asked, at, out);
        if (!whose) return refused(whose.error(), at);
        json_writer body;
        body.open('{').field("status", "released").key("node_id").hex(whose->bytes);
        write_mark(body, mark(at)).close('}');
        return ok(std::move(body), at);
    }
    [[nodiscard]] api_answer submitted_answer(submitted const& answer, moment const& at) {
        if (auto const* const ticket = std::get_if<write_ticket>(&answer)) {
            route_ = api_routes.size();
            return *ticket;
        }
        return written(std::get<write_answer>(answer), at);
    }
    [[nodiscard]] api_response written(write_answer const& answer, moment const& at) {
        using kind = write_answer::kind;
        if (route_ == api_routes.size())
            route_ = answer.what == kind::removed ? 2 : answer.what == kind::beaten ? 1 : 0;
        json_writer out{max_answer_body};
        out.open('{').field("status", answer.queued                  ? "queued"
                                      : answer.what == kind::removed ? "deregistered"
                                      : answer.what == kind::beaten  ? "ok"
                                                                     : "registered");
        out.key("node_id").hex(answer.id.bytes);
        if (answer.what != kind::removed) {
            if (answer.what == kind::registered) out.key("lease").hex(answer.lease.bytes);
            auto const interval =
                std::chrono::duration_cast<std::chrono::seconds>(logic_->options().heartbeat_interval);
            out.field("heartbeat_interval", std::max<std::int64_t>(interval.count(), 1));
        }
        write_mark(out, mark(at));
        if (answer.what == kind::registered) write_peers(out, answer.id);
        out.close('}');
        return ok(std::move(out), at, answer.queued && answer.what != kind::beaten ? 202 : 200);
    }
    /// Writes the next nodes of its domain in the order of ids, so that each node gets others. In a small domain some
    /// may be missing; `GET /api/nodes` has all.
    void write_peers(json_writer& out, node_id const& self) const {
        node_query query;
        if (auto const* const own = logic_->find(self); own != nullptr && !own->domain.empty())
            query.domain = own->domain;
        query.most_looked = 500;
        query.status = node_status::online;
        query.limit = peers_told;
        query.after = self;
        std::size_t left = peers_told;
        out.key("peers").open('[');
        for (bool wrapped : {false, true}) {
            if (wrapped) query.after.reset();
            for (node_row const* const row : logic_->list(query).rows) {
                if (left == 0 || (wrapped && !(row->id < self))) break;
                write_row(out, *row, row_form::full);
                --left;
            }
        }
        out.close(']');
    }

    // ---- Reads -------------------------------------------------------------------------------------------------

    /// Names what a reader would see; without the figures of heartbeats.
    [[nodiscard]] std::string entity_tag(registry_state const& state) const {
        std::string tag = '"' + to_hex(detail::bytes_of(state.epoch)) + '-' + std::to_string(state.version);
        // Edits are counted from 0 in every replica.
        if (state.edits != 0) tag += '-' + to_hex(detail::bytes_of(logic_->life())) + '-' + std::to_string(state.edits);
        return tag + '"';
    }
    /// Whether the list of If-None-Match (RFC 9110, 13.1.2) has the tag.
    [[nodiscard]] static bool has_tag(std::string_view list, std::string_view tag) noexcept {
        return !list.empty() && (list == "*" || list.find(tag) != std::string_view::npos);
    }

    [[nodiscard]] api_answer nodes(request_target const& target, api_request const& request, caller const& from,
                                   moment const& at) {
        auto const asked = read_list_query(target);
        if (!asked) return refuse_query(asked.error(), at);
        auto const state = logic_->state(asked->nodes.domain);
        std::string const tag = entity_tag(state);
        bool const same = has_tag(request.header("if-none-match"), tag);
        bool const seen = asked->version && *asked->version >= state.version &&
                          *asked->version <= logic_->state().version &&
                          asked->epoch.value_or(state.epoch) == state.epoch;
        if ((same || seen) && !request.waited && asked->wait > duration::zero()) {
            return parked_request{state, saturating_add(at.now, std::min(asked->wait, max_wait)), false,
                                  asked->nodes.domain};
        }
        if (same) return answered({304, "application/json", {{"etag", tag}}, {}}, at);

        auto const listing = logic_->list(asked->nodes);
        logic_->charge(from, listing.looked, listing.rows.size(), at.now);
        json_writer out{max_answer_body};
        write_mark(out.open('{'), mark(at)).key("nodes").open('[');
        auto next = listing.next;
        for (node_row const* const row : listing.rows) {
            // Room for one row more and the end: a page that is too large for an answer ends early.
            if (out.size() > max_answer_body - 8'192) break;
            write_row(out, *row, asked->form);
            next = row != listing.rows.back() ? row->id : listing.next;
        }
        out.close(']');
        if (next) out.key("next").hex(next->bytes);
        out.close('}');
        auto response = ok(std::move(out), at);
        response.headers.emplace_back("etag", tag);
        return response;
    }
    [[nodiscard]] api_answer changes(request_target const& target, api_request const& request, caller const& from,
                                     moment const& at, bool everything) {
        auto const asked = read_change_query(target, everything);
        if (!asked) return refuse_query(asked.error(), at);
        auto const state = logic_->state();
        if (!everything && !request.waited && asked->wait > duration::zero() && asked->cursor.epoch == state.epoch &&
            asked->cursor.since == state.version) {
            return parked_request{
                state, saturating_add(at.now, std::min(asked->wait, max_wait)), from.is_replica(), {}};
        }
        auto const page = logic_->changes(asked->cursor, from, at.now);
        if (!page) return refused(page.error(), at);
        logic_->charge(from, page->rows.size(), page->rows.size(), at.now);
        json_writer out{max_answer_body};
        write_mark(out.open('{'), mark(at));
        out.field("since", page->since).field("to", page->to).field("base", page->base).field("more", page->more);
        if (page->hash) write_number_text(out, "hash", *page->hash);
        row_form const form = from.is_replica() ? row_form::replica : row_form::compact;
        usual_texts usual{};
        if (page->rows.size() > 1) {
            node_row const& first = *page->rows.front();
            usual = {first.domain, first.registry, first.found_by};
            write_usual(out, usual);
        }
        out.key("nodes").open('[');
        for (node_row const* const row : page->rows) write_row(out, *row, form, usual);
        out.close(']');
        if (!page->removed.empty()) {
            out.key("removed").open('[');
            for (tombstone const* const gone : page->removed) write_removal(out, *gone);
            out.close(']');
        }
        out.close('}');
        return ok(std::move(out), at);
    }
    [[nodiscard]] api_answer health(moment const& at) {
        auto const mark_now = mark(at);
        json_writer out;
        out.open('{').field("status", mark_now.stale ? "stale" : "ok").field("role", to_string(logic_->options().role));
        if (!logic_->options().name.empty()) out.field("name", logic_->options().name);
        out.field("nodes_known", logic_->table().size()).field("queued", logic_->queued());
        write_mark(out, mark_now).close('}');
        return ok(std::move(out), at);
    }
    [[nodiscard]] api_answer metrics(caller const& from, moment const& at) {
        logic_->charge(from, logic_->table().size(), 0, at.now);
        auto text = metrics_text(*logic_, counts_, api_routes, at);
        return answered({200, "text/plain; version=0.0.4; charset=utf-8", {}, std::move(text)}, at);
    }

    Logic* logic_;
    request_reader reader_{};
    response_counts counts_{};
    std::size_t route_ = api_routes.size(); ///< of the request being handled
    bool hides_state_ = false;              ///< from the sender of that request
};

} // namespace registry
PEERKIT_END_NAMESPACE

#endif
