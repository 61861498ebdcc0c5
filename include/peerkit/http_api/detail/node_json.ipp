// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of http_api/detail/node_json.hpp.
#ifndef PEERKIT_HTTP_API_DETAIL_NODE_JSON_IPP
#define PEERKIT_HTTP_API_DETAIL_NODE_JSON_IPP

#include <peerkit/core/detail/utf8.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/http_api/detail/node_json.hpp>

#include <chrono>
#include <cstdint>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net {
namespace detail {

inline std::int64_t milliseconds(duration span) {
    return std::chrono::duration_cast<std::chrono::milliseconds>(span).count();
}
inline std::int64_t microseconds(duration span) {
    return std::chrono::duration_cast<std::chrono::microseconds>(span).count();
}

inline void write_path(json_writer& out, gossip::member_path const& path) {
    out.field("path", gossip::to_string(path.kind));
    if (path.kind == gossip::path_kind::relayed) out.field("relay", peerkit::to_string(path.relay));
    if (path.hidden) out.field("hidden", true);
}

} // namespace detail

PEERKIT_DECL void write_json(json_writer& out, gossip::member_view const& m, time_point now,
                             member_remarks const& remarks) {
    auto const& [name, successor, at_least] = remarks;
    wire::record_view const record = m.record();
    ip_endpoint const reached_at = m.endpoint();
    out.open('{').field("name", name.empty() ? record.name() : std::string_view{name}).key("id").hex(record.id().bytes);
    out.field("state", membership::to_string(m.state())).field("self", m.is_self());
    out.field("in_state_s", std::chrono::duration_cast<std::chrono::seconds>(now - m.since()).count());
    if (at_least) out.field("at_least", true);
    out.field("incarnation", record.incarnation()).field("endpoint", reached_at);
    if (record.incarnation() == limits::last_incarnation) out.field("revoked", true);
    if (successor) out.key("replaced_by").hex(successor->id().bytes);
    if (auto const reason = m.impairment(); reason != gossip::impairment::none)
        out.field("impairment", to_string(reason));
    if (auto const rtt = m.round_trip()) out.field("round_trip_us", detail::microseconds(rtt->smoothed));
    if (auto const heard = m.last_heard(now)) out.field("heard_since_ms", detail::milliseconds(now - *heard));
    detail::write_path(out, m.snapshot_row()->path());
    out.key("addresses").open('[');
    if (reached_at) out.value(reached_at);
    for (typed_address const& a : record.addresses()) {
        ip_endpoint const announced{a.address, a.port != 0 ? a.port : record.gossip_port()};
        if (announced != reached_at) out.value(announced);
    }
    out.close(']').field("api_port", record.api_port()).field("version", record.version());
    out.key("roles").open('[');
    for (std::string_view const role : record.roles()) out.value(role);
    out.close(']').key("capabilities").open('[');
    for (std::string_view const capability : record.capabilities()) out.value(capability);
    out.close(']').key("labels").open('{');
    for (wire::label_view const& l : record.labels()) out.field(l.key, l.value);
    out.close('}').key("services").open('[');
    for (wire::service_view const& s : record.services()) {
        out.open('{').field("name", s.name).field("port", s.port).field("info", s.info);
        out.field("health", peerkit::to_string(s.health)).field("version", s.version).close('}');
    }
    out.close(']').close('}');
}

PEERKIT_DECL void write_json(json_writer& out, candidate_info const& c) {
    out.open('{').field("name", c.name).field("sources", c.sources.to_string());
    if (c.id) out.key("id").hex(c.id.bytes);
    out.key("addresses").open('[');
    for (ip_endpoint const& there : c.addresses) out.value(there);
    out.close(']').field("last", peerkit::node::to_string(c.last));
    if (c.why) out.field("why", c.why->message());
    out.close('}');
}

PEERKIT_DECL void write_json(json_writer& out, entry_info const& e) {
    out.open('{').key("member").hex(e.owner.bytes).field("key", e.key).field("value", e.text());
    if (find_invalid_utf8(e.text())) out.key("value_base64").base64(e.value);
    out.field("version", e.version).close('}');
}

PEERKIT_DECL std::string to_json(gossip::explanation const& why) {
    json_writer out;
    out.open('{').field("id", why.id.to_string()).field("name", why.name);
    out.field("state", membership::to_string(why.state)).field("in_state_ms", detail::milliseconds(why.in_state));
    out.field("incarnation", why.incarnation).key("accusers").open('[');
    for (auto const& accuser : why.accusers)
        out.open('{').field("id", peerkit::to_string(accuser.id)).field("name", accuser.name).close('}');
    out.close(']');
    if (why.left_to_refute) out.field("left_to_refute_ms", detail::milliseconds(*why.left_to_refute));
    if (why.last_heard) out.field("last_heard_ms", detail::milliseconds(*why.last_heard));
    if (why.round_trip) out.field("round_trip_us", detail::microseconds(why.round_trip->smoothed));
    detail::write_path(out, why.path);
    out.key("ways").open('[');
    for (auto const& way : why.ways)
        out.open('{').field("endpoint", way.where.to_string()).field("proven", way.proven).close('}');
    out.close(']').key("changes").open('[');
    for (auto const& change : why.changes) {
        out.open('{').field("ago_ms", detail::milliseconds(change.ago)).field("what", gossip::to_string(change.kind));
        out.field("why", gossip::to_string(change.why)).field("by", peerkit::to_string(change.by.id)).close('}');
    }
    return std::move(out.close(']').field("text", gossip::to_text(why)).close('}')).text();
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
