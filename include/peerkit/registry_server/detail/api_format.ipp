// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of registry_server/detail/api_format.hpp.
#ifndef PEERKIT_REGISTRY_SERVER_DETAIL_API_FORMAT_IPP
#define PEERKIT_REGISTRY_SERVER_DETAIL_API_FORMAT_IPP

#include <peerkit/core/limits.hpp>
#include <peerkit/registry/node_row.hpp>
#include <peerkit/registry_server/detail/api_format.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

PEERKIT_DECL json_writer& write_number_text(json_writer& out, std::string_view name, std::uint64_t number) {
    return out.key(name).hex(detail::bytes_of(number));
}

PEERKIT_DECL json_writer& write_mark(json_writer& out, state_mark const& mark) {
    write_number_text(out, "epoch", mark.epoch).field("version", mark.version);
    if (mark.stale) out.field("stale", true).field("behind_s", mark.behind_s);
    if (mark.self_preservation) out.field("self_preservation", true);
    return out;
}

PEERKIT_DECL json_writer& write_usual(json_writer& out, usual_texts const& usual) {
    out.key("usual").open('{').field("domain", usual.domain).field("registry", usual.registry);
    return out.field("found_by", usual.found_by).close('}');
}

PEERKIT_DECL json_writer& write_row(json_writer& out, node_row const& row, row_form form, usual_texts const& usual) {
    auto const text = [&out](std::string_view name, std::string_view value, std::string_view otherwise) {
        if (value != otherwise) out.field(name, value);
    };
    out.open('{');
    if (form == row_form::full) {
        wire::record_view const record = row.view();
        ip_endpoint const where = record.first_endpoint();
        out.key("id").hex(row.id.bytes).field("name", record.name()).field("status", to_string(row.status));
        if (where.address) out.field("address", where.address.to_string());
        out.field("port", where.address ? where.port : record.gossip_port());
        out.field("domain", row.domain).field("registry", row.registry);
        out.field("first_seen", row.first_seen_ms).field("last_heartbeat", row.last_heartbeat_ms);
        out.field("uptime_s", row.uptime_ms / 1000).field("reputation", row.reputation());
        out.field("found_by", row.found_by).field("version", row.version);
    } else {
        out.field("version", row.version);
        if (row.status != node_status::online) out.field("status", to_string(row.status));
        text("domain", row.domain, usual.domain);
        text("registry", row.registry, usual.registry);
        text("found_by", row.found_by, usual.found_by);
        out.field("first_seen", row.first_seen_ms);
        if (row.last_heartbeat_ms != row.first_seen_ms) out.field("last_heartbeat", row.last_heartbeat_ms);
        if (row.uptime_ms != 0) out.field("uptime_ms", row.uptime_ms);
        if (row.standing != node_row::best_standing) out.field("standing", row.standing);
        if (form == row_form::replica && row.lease) out.key("lease").hex(row.lease.bytes);
    }
    return out.key("record").base64(row.record).close('}');
}

PEERKIT_DECL json_writer& write_removal(json_writer& out, tombstone const& gone) {
    out.open('{').key("id").hex(gone.id.bytes).field("version", gone.version).field("name", gone.name);
    if (!gone.domain.empty()) out.field("domain", gone.domain);
    return out.field("incarnation", gone.incarnation).field("removed_at", gone.removed_ms).close('}');
}

PEERKIT_DECL std::string error_json(error const& what, state_mark const& mark, byte_view challenge,
                                    std::string_view message) {
    auto const known = as_registry_error(what);
    json_writer out;
    out.open('{').key("error").open('{').field("code", code_of(known.value_or(registry_error::malformed)));
    bool const has_limit = what.detail() == error_detail::limit;
    std::string const text = !message.empty() ? std::string{message}
                             : known          ? std::string{what.sentence()} + (has_limit ? what.numbers() : "")
                                              : what.message();
    std::size_t size = std::min<std::size_t>(text.size(), 511); // clients refuse an answer with a longer message
    while (size != 0 && (static_cast<unsigned char>(text[size]) & 0xC0U) == 0x80U) --size; // not within a character
    out.field("message", std::string_view{text}.substr(0, size));
    if (!what.field().empty()) out.field("field", what.field());
    if (known && has_wait(*known)) out.field("retry_after", what.position());
    out.close('}');
    if (!challenge.empty()) out.key("challenge").hex(challenge);
    write_mark(out, mark).close('}');
    return std::move(out).text();
}

namespace detail {

/// Reads a number of seconds, at most an hour.
inline duration read_wait(parameter_reader& from) {
    return std::chrono::seconds{
        static_cast<std::int64_t>(std::min<std::uint64_t>(from.number("wait").value_or(0), 3600))};
}

} // namespace detail

PEERKIT_DECL tl::expected<list_request, parameter_fault> read_list_query(request_target const& target) {
    parameter_reader from{target};
    list_request made;
    if (auto const domain = from.text("domain")) {
        if (domain->size() > max_domain + 1) from.refuse("domain", "write the name of a domain");
        made.nodes.domain = detail::folded_domain(*domain);
    }
    made.nodes.role = from.names("role", limits::role);
    made.nodes.labels = from.labels("label");
    if (auto const status = from.text("status")) {
        made.nodes.status = parse_status(*status);
        if (!made.nodes.status && *status != "any") from.refuse("status", "write online, offline or any");
    }
    made.nodes.found_by = from.names("found_by", max_found_by);
    made.nodes.name_prefix = from.names("name", limits::name);
    made.nodes.limit =
        static_cast<std::size_t>(from.number("limit", 1, node_query::max_limit).value_or(made.nodes.limit));
    made.nodes.after = from.id("cursor");
    if (auto const form = from.text("form")) {
        if (*form != "full" && *form != "compact") from.refuse("form", "write full or compact");
        if (*form == "compact") made.form = row_form::compact;
    }
    made.wait = detail::read_wait(from);
    made.version = from.number("version");
    made.epoch = from.hex_number("epoch");
    if (auto fault = from.finish()) return tl::unexpected{std::move(*fault)};
    return made;
}

PEERKIT_DECL tl::expected<change_request, parameter_fault> read_change_query(request_target const& target,
                                                                             bool everything) {
    parameter_reader from{target};
    change_request made;
    auto const since = from.number("since"), epoch = from.hex_number("epoch"), base = from.number("base");
    if (!everything && !since) from.refuse("since", "write the version up to which you know everything");
    if (!everything && !epoch) from.refuse("epoch", "write the epoch of that version");
    made.cursor = {epoch.value_or(0), since.value_or(0), base.value_or(everything ? 0 : since.value_or(0))};
    made.wait = detail::read_wait(from);
    if (auto fault = from.finish()) return tl::unexpected{std::move(*fault)};
    return made;
}

} // namespace registry

PEERKIT_END_NAMESPACE

#endif
