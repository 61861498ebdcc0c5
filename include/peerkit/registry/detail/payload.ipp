// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of registry/detail/payload.hpp.
#ifndef PEERKIT_REGISTRY_DETAIL_PAYLOAD_IPP
#define PEERKIT_REGISTRY_DETAIL_PAYLOAD_IPP

#include <peerkit/registry/detail/payload.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

PEERKIT_DECL std::string to_json(registration const& said) {
    json_writer out;
    out.open('{');
    if (said.name) out.field("node_name", *said.name);
    if (said.address) out.field("ipv6_address", said.address->to_string());
    out.field("domain", said.domain);
    if (!said.registry.empty()) out.field("registry_address", said.registry);
    if (said.port) out.field("port", *said.port);
    if (said.network) out.key("network").hex(said.network->bytes);
    out.key("record").base64(said.record);
    if (!said.proof.empty()) {
        if (said.challenge) out.key("challenge").hex(*said.challenge);
        out.key("proof").hex(said.proof);
    }
    if (!said.found_by.empty()) out.field("found_by", said.found_by);
    if (said.lease) out.key("lease").hex(said.lease.bytes);
    if (said.source) out.field("source", said.source.to_string());
    if (said.removal != 0) out.key("removal").hex(detail::bytes_of(said.removal));
    out.close('}');
    return std::move(out).text();
}

PEERKIT_DECL std::string to_json(heartbeat const& said) {
    json_writer out;
    out.open('{').key("node_id").hex(said.id.bytes).key("lease").hex(said.lease.bytes).close('}');
    return std::move(out).text();
}

PEERKIT_DECL std::string to_json(deregistration const& said) { return to_json(heartbeat{said.id, said.lease}); }

PEERKIT_DECL std::string to_json(heartbeats_request const& said) {
    json_writer out;
    out.open('{').field("replica", said.replica).key("nodes").open('[');
    for (node_id const& id : said.nodes) out.hex(id.bytes);
    out.close(']').close('}');
    return std::move(out).text();
}

PEERKIT_DECL peerkit::error error_answer::to_error() const noexcept {
    registry_error const known = error_of(code).value_or(registry_error::unexpected_answer);
    return {known, has_wait(known) ? retry_after_s : 0U};
}

PEERKIT_DECL node_row node_view::to_row() const {
    node_row row;
    row.id = id;
    row.record.assign(record.begin(), record.end());
    row.domain = domain;
    row.registry = registry;
    row.found_by = found_by;
    row.lease = lease;
    row.version = version;
    row.first_seen_ms = first_seen_ms;
    row.last_heartbeat_ms = last_heartbeat_ms;
    row.uptime_ms = uptime_ms;
    row.standing = standing;
    row.status = status;
    return row;
}

PEERKIT_DECL void answer::clear() {
    auto kept_nodes = std::move(nodes);
    auto kept_removed = std::move(removed);
    *this = answer{};
    nodes = std::move(kept_nodes);
    removed = std::move(kept_removed);
    nodes.clear();
    removed.clear();
}

PEERKIT_DECL result<change_page> answer::to_page() const {
    if (first_malformed) return fail(*first_malformed);
    change_page page{mark.epoch, since, to, base, more, hash, {}, removed};
    page.rows.reserve(nodes.size());
    for (node_view const& one : nodes) page.rows.push_back(one.to_row());
    return page;
}

} // namespace registry

PEERKIT_END_NAMESPACE

#endif
