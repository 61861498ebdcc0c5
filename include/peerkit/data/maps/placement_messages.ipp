// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/placement_messages.hpp.
#ifndef PEERKIT_DATA_MAPS_PLACEMENT_MESSAGES_IPP
#define PEERKIT_DATA_MAPS_PLACEMENT_MESSAGES_IPP

#include <peerkit/data/maps/placement_messages.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace wire::detail {

PEERKIT_DECL void placement_entry::write(byte_sink& out) const {
    out.u8(static_cast<std::uint8_t>(replication_factor));
    out.u8(static_cast<std::uint8_t>(write_quorum));
    out.u8(static_cast<std::uint8_t>(weight));
    out.u8(may_have_data ? 1 : 0);
    out.text(zone);
    if (!storage_id) return;
    out.u64(*storage_id);
    out.u8(pack_flags(fails_on_loss, is_restarting, is_standby));
    if (!history) return;
    out.u64(*history);
    out.varint(lost_partitions);
    out.varint(lost_until);
}

PEERKIT_DECL std::optional<placement_entry> placement_entry::parse(byte_view bytes) {
    byte_reader in{bytes};
    placement_entry entry{in.u8(), in.u8(), in.u8(), in.u8() != 0, std::string{read_text(in)}};
    if (in && in.remaining() != 0) {
        entry.storage_id = in.u64();
        unpack_flags(in.u8(), entry.fails_on_loss, entry.is_restarting, entry.is_standby);
    }
    if (in && in.remaining() != 0) {
        entry.history = in.u64();
        entry.lost_partitions = read_varint(in);
        entry.lost_until = read_varint(in);
    }
    if (!in || entry.replication_factor > max_replication_factor || entry.weight > max_weight) return std::nullopt;
    if (entry.write_quorum == 0 || entry.write_quorum > entry.replication_factor) return std::nullopt;
    return entry;
}

PEERKIT_DECL void survey_request::write(byte_sink& out) const {
    out.u64(view);
    out.u64(known_digest);
    for (auto const& [partition, fingerprint] : merged) {
        out.varint(partition);
        out.u64(fingerprint);
    }
}

PEERKIT_DECL std::optional<survey_request> survey_request::parse(byte_view bytes) {
    byte_reader in{bytes};
    survey_request request{in.u64(), in.u64()};
    while (in && in.remaining() != 0) {
        std::uint64_t const partition = read_varint(in);
        if (partition >= partition_count || request.merged.size() == partition_count) return std::nullopt;
        request.merged.push_back({static_cast<std::size_t>(partition), in.u64()});
    }
    if (!in) return std::nullopt;
    return request;
}

PEERKIT_DECL void survey_response::write(byte_sink& out) const {
    out.u64(clock);
    out.u8(pack_flags(report.has_history, report.is_waiting, report.is_receiving, report.has_unavailable,
                      report.is_established));
    out.u8(report.absent);
    out.u64(digest);
    for (auto const& [partition, fingerprint, basis] : replicas) {
        out.varint(partition);
        out.u64(fingerprint);
        out.u8(static_cast<std::uint8_t>(basis));
    }
}

PEERKIT_DECL std::optional<survey_response> survey_response::parse(byte_view bytes) {
    byte_reader in{bytes};
    survey_response response{in.u64()};
    node_report& report = response.report;
    unpack_flags(in.u8(), report.has_history, report.is_waiting, report.is_receiving, report.has_unavailable,
                 report.is_established);
    report.absent = in.u8();
    response.digest = in.u64();
    while (in && in.remaining() != 0) {
        std::uint64_t const partition = read_varint(in);
        replica_summary const summary{static_cast<std::size_t>(partition), in.u64(), static_cast<evidence>(in.u8())};
        if (partition >= partition_count || summary.basis > evidence::current) return std::nullopt;
        if (response.replicas.size() == partition_count) return std::nullopt;
        response.replicas.push_back(summary);
    }
    if (!in) return std::nullopt;
    return response;
}

PEERKIT_DECL void forget_replica_request::write(byte_sink& out) const {
    out.u8(node ? 1 : 0);
    if (node) out.raw(node->bytes);
}

PEERKIT_DECL std::optional<forget_replica_request> forget_replica_request::parse(byte_view bytes) noexcept {
    byte_reader in{bytes};
    forget_replica_request request;
    if (in.u8() != 0) request.node = read_node_id(in);
    return in ? std::optional{request} : std::nullopt;
}

} // namespace wire::detail
PEERKIT_END_NAMESPACE

#endif
