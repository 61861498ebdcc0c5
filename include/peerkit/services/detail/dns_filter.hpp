// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The conditions that a DNS name puts on members and their services.
#ifndef PEERKIT_SERVICES_DETAIL_DNS_FILTER_HPP
#define PEERKIT_SERVICES_DETAIL_DNS_FILTER_HPP

#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/members/member_index.hpp>
#include <peerkit/services/detail/usable_service.hpp>
#include <peerkit/wire/detail/dns_name.hpp>
#include <peerkit/wire/record.hpp>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace node::detail {

[[nodiscard]] inline bool has_label(wire::record_view record, std::string_view key, std::string_view value) noexcept {
    auto const labels = record.labels();
    return std::any_of(labels.begin(), labels.end(), [&](wire::label_view const& pair) {
        return wire::same_label(pair.key, key) && wire::same_label(pair.value, value);
    });
}

[[nodiscard]] inline bool has_role(wire::record_view record, std::string_view wanted) noexcept {
    auto const roles = record.roles();
    return std::any_of(roles.begin(), roles.end(),
                       [&](std::string_view role) { return wire::same_label(role, wanted); });
}

/// What a DNS name stands for.
enum class dns_subject : std::uint8_t { nothing, node, service, address };

/// The instances that a name selects. Texts are compared without case, and an empty one is no condition. The views
/// refer to the query and the zone's options.
struct dns_filter {
    using postings = membership::member_index::postings;

    dns_subject subject = dns_subject::nothing;
    std::string name{};           ///< of the node or the service
    std::optional<short_id> id{}; ///< a member with this id counts as having the node's name
    ip_address address{};         ///< of a reverse name
    std::string tag{};            ///< what precedes the service: a role, or else `VALUE.KEY`
    std::string_view tag_key{};   ///< the last label of `tag`, if it has several
    std::string_view role{};      ///< from `_SERVICE._ROLE`
    wire::label_view zone{};

    /// Calls `f(port)` for each instance on a member: the node itself, or its usable services of this name. Does not
    /// check `address`, since a member's address depends on the client.
    template <typename F>
    void for_each_port(membership::snapshot_row const& member, F const& f) const {
        wire::record_view const record = member.record();
        if (!meets_conditions(record)) return;
        if (subject != dns_subject::service) {
            bool const is_selected = subject == dns_subject::node
                                         ? id == record.short_id() || wire::same_label(record.name(), name)
                                         : subject == dns_subject::address;
            if (is_selected) f(record.gossip_port());
            return;
        }
        for (wire::service_view const& offered : record.services()) {
            auto const has_reason = [&] {
                return !member.entries().empty() &&
                       member.entry(std::string{health_reason_prefix}.append(offered.name));
            };
            if (wire::same_label(offered.name, name) && is_usable(member.state, offered.health, has_reason))
                f(offered.port);
        }
    }

    /// Returns the shortest posting list that has all selected members of one fitness, and possibly others.
    [[nodiscard]] postings candidates(membership::member_index const& index, membership::fitness level) const noexcept {
        using membership::term;
        auto const find = [&](term wanted) { return index.find(wanted, level, level); };
        auto const either = [&](postings const& first, postings const& second) {
            return first.empty() ? second : second.empty() ? first : find(term::any());
        };
        postings shortest = find(subject == dns_subject::service   ? term::service(name)
                                 : subject == dns_subject::address ? term::address(address)
                                                                   : term::name(name));
        auto const consider = [&](postings const& other) {
            if (other.size() < shortest.size()) shortest = other;
        };
        if (id) shortest = either(shortest, index.find(*id, level));
        if (shortest.size() <= 1) return shortest;
        if (!zone.value.empty()) consider(find(term::label(zone.key, zone.value)));
        if (!role.empty()) consider(find(term::role(role)));
        if (tag.empty()) return shortest;
        postings const with_role = find(term::role(tag));
        consider(tag_key.empty() ? with_role : either(with_role, find(term::label(tag_key, tag_value()))));
        return shortest;
    }

private:
    [[nodiscard]] std::string_view tag_value() const noexcept {
        return std::string_view{tag}.substr(0, tag.size() - tag_key.size() - 1);
    }
    [[nodiscard]] bool meets_conditions(wire::record_view record) const noexcept {
        if (!zone.value.empty() && !has_label(record, zone.key, zone.value)) return false;
        if (!role.empty() && !has_role(record, role)) return false;
        return tag.empty() || has_role(record, tag) || (!tag_key.empty() && has_label(record, tag_key, tag_value()));
    }
};

} // namespace node::detail
PEERKIT_END_NAMESPACE

#endif
