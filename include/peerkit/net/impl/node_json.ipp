// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of net/node_json.hpp.
#ifndef PEERKIT_NET_IMPL_NODE_JSON_IPP
#define PEERKIT_NET_IMPL_NODE_JSON_IPP

#include <peerkit/core/endpoint.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/net/node_json.hpp>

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

} // namespace detail

PEERKIT_DECL void write_json(json_writer& out, member_info const& m) {
    out.open('{').key("name").value(m.name).key("id").value(m.id.to_string());
    out.key("state").value(membership::to_string(m.state)).key("self").value(m.is_self);
    out.key("in_state_s").value(std::chrono::duration_cast<std::chrono::seconds>(m.in_state).count());
    out.key("incarnation").value(m.incarnation).key("endpoint").value(m.endpoint.to_string());
    if (m.incarnation == limits::last_incarnation) out.key("revoked").value(true);
    if (m.round_trip) out.key("round_trip_us").value(detail::microseconds(*m.round_trip));
    if (m.heard_since) out.key("heard_since_ms").value(detail::milliseconds(*m.heard_since));
    out.key("addresses").open('[');
    if (m.endpoint) out.value(m.endpoint.to_string());
    for (typed_address const& a : m.about.addresses) {
        ip_endpoint const announced{a.address, a.port != 0 ? a.port : m.about.gossip_port};
        if (announced != m.endpoint) out.value(announced.to_string());
    }
    out.close(']').key("api_port").value(m.about.api_port).key("version").value(m.about.version);
    out.key("roles").open('[');
    for (std::string const& role : m.about.roles) out.value(role);
    out.close(']').key("capabilities").open('[');
    for (std::string const& capability : m.about.capabilities) out.value(capability);
    out.close(']').key("labels").open('{');
    for (label const& l : m.about.labels) out.key(l.key).value(l.value);
    out.close('}').key("services").open('[');
    for (service const& s : m.about.services) {
        out.open('{').key("name").value(s.name).key("port").value(s.port).key("info").value(s.info);
        out.key("health").value(peerkit::to_string(s.health)).key("version").value(s.version).close('}');
    }
    out.close(']').close('}');
}

PEERKIT_DECL void write_json(json_writer& out, candidate_info const& c) {
    out.open('{').key("name").value(c.name).key("sources").value(c.sources.to_string());
    if (c.id) out.key("id").value(c.id.to_string());
    out.key("addresses").open('[');
    for (ip_endpoint const& there : c.addresses) out.value(there.to_string());
    out.close(']').key("last").value(peerkit::node::to_string(c.last));
    if (c.why) out.key("why").value(c.why->message());
    out.close('}');
}

PEERKIT_DECL std::string to_json(std::span<member_info const> members) {
    json_writer out;
    out.open('{').key("members").open('[');
    for (member_info const& m : members) write_json(out, m);
    return std::move(out.close(']').close('}')).text();
}

PEERKIT_DECL std::string to_json(gossip::explanation const& why) {
    json_writer out;
    out.open('{').key("id").value(why.id.to_string()).key("name").value(why.name);
    out.key("state")
        .value(membership::to_string(why.state))
        .key("in_state_ms")
        .value(detail::milliseconds(why.in_state));
    out.key("incarnation").value(why.incarnation).key("accusers").open('[');
    for (auto const& accuser : why.accusers)
        out.open('{').key("id").value(peerkit::to_string(accuser.id)).key("name").value(accuser.name).close('}');
    out.close(']');
    if (why.left_to_refute) out.key("left_to_refute_ms").value(detail::milliseconds(*why.left_to_refute));
    if (why.last_heard) out.key("last_heard_ms").value(detail::milliseconds(*why.last_heard));
    if (why.round_trip) out.key("round_trip_us").value(detail::microseconds(why.round_trip->smoothed));
    out.key("ways").open('[');
    for (auto const& way : why.ways)
        out.open('{').key("endpoint").value(way.where.to_string()).key("proven").value(way.proven).close('}');
    out.close(']').key("changes").open('[');
    for (auto const& change : why.changes) {
        out.open('{')
            .key("ago_ms")
            .value(detail::milliseconds(change.ago))
            .key("what")
            .value(gossip::to_string(change.kind));
        out.key("why")
            .value(gossip::to_string(change.why))
            .key("by")
            .value(peerkit::to_string(change.by.id))
            .close('}');
    }
    return std::move(out.close(']').key("text").value(gossip::to_text(why)).close('}')).text();
}

PEERKIT_DECL std::string to_json(std::span<entry_info const> entries) {
    json_writer out;
    out.open('{').key("entries").open('[');
    for (entry_info const& e : entries) {
        out.open('{').key("member").value(e.owner.to_string()).key("key").value(e.key).key("value").value(e.text());
        out.key("version").value(e.version).close('}');
    }
    return std::move(out.close(']').close('}')).text();
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
