// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A reference model of `dns_zone`, which scans all members and uses no index.
#ifndef PEERKIT_TESTS_DNS_MODEL_HPP
#define PEERKIT_TESTS_DNS_MODEL_HPP

#include <peerkit/core/detail/ascii.hpp>
#include <peerkit/services/detail/dns_addresses.hpp>

#include <support/dns_members.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace peerkit_test {

/// Lists all records that a name has, sorted by id. Names are given in lower case, and the domain is `peerkit`.
class dns_model {
public:
    using labels = std::vector<std::string>;
    struct instance {
        dns_member const* member;
        std::uint16_t port;
    };
    using instances = std::vector<instance>;
    struct record {
        std::string text;
        dns_member const* member;
    };

    explicit dns_model(std::vector<dns_member> members) : members_{std::move(members)} {
        std::sort(members_.begin(), members_.end(), [](auto const& a, auto const& b) { return a.number < b.number; });
        for (dns_member const& member : members_) {
            rows_.push_back(member.row());
            if (member.state <= peerkit::membership::member_state::suspect)
                live_names_.insert(lower(member.about.name));
        }
    }

    peerkit::node::detail::dns_addresses addresses;
    peerkit::ip_address client{};

    /// Returns nothing for NXDOMAIN.
    [[nodiscard]] std::optional<instances> resolve(labels name) const {
        std::size_t const all_labels = name.size();
        if (name.size() >= 2 && name.back() == "dc" && has_zone(name[name.size() - 2])) name.pop_back();
        std::string zone;
        if (!name.empty() && name.back() != "node" && name.back() != "service" && !is_protocol(name.back()) &&
            (!name.back().starts_with('_') || has_zone(name.back())))
            zone = pop(name);
        if (!zone.empty() && !has_zone(zone)) return none_if(all_labels == 1 && zone == "dc");
        if (name.empty()) return instances{};

        std::optional<instances> found;
        if (name.back() == "node") {
            name.pop_back();
            found = nodes(joined(name, 0, name.size()));
        } else if (name.back() == "service") {
            name.pop_back();
            found = services(name);
            if (!name.empty() && (!found || is_protocol(name.back()))) found = rfc2782(name);
        } else {
            found = rfc2782(name);
        }
        if (!found) return found;
        std::erase_if(*found, [&](instance const& i) { return !zone.empty() && !has_label(*i.member, "zone", zone); });
        return healthiest(*found);
    }

    [[nodiscard]] std::vector<record> address_records(instances const& found, peerkit::ip_family family) const {
        std::vector<record> records;
        std::set<peerkit::ip_address> seen{{}};
        for (instance const& i : found) {
            if (auto const address = address_of(*i.member, family); seen.insert(address).second)
                records.push_back({address.to_string(), i.member});
        }
        return records;
    }
    [[nodiscard]] std::vector<record> srv_records(instances const& found) const {
        using enum peerkit::ip_family;
        std::vector<record> records;
        for (instance const& i : found) {
            if (i.port != 0 && (address_of(*i.member, v4) || address_of(*i.member, v6)))
                records.push_back({target_of(*i.member) + ":" + std::to_string(i.port), i.member});
        }
        return records;
    }
    [[nodiscard]] std::vector<std::string> ptr_records(peerkit::ip_address const& address) const {
        instances found;
        for (dns_member const& member : members_) {
            if (!address.is_loopback() && address_of(member, address.family()) == address)
                found.push_back({&member, 0});
        }
        std::vector<std::string> targets;
        for (instance const& i : healthiest(found)) targets.push_back(target_of(*i.member));
        return targets;
    }

private:
    static std::string lower(std::string text) { return peerkit::detail::to_lower(std::move(text)); }
    static std::string pop(labels& name) {
        std::string last = name.back();
        name.pop_back();
        return last;
    }
    static std::string joined(labels const& name, std::size_t from, std::size_t to) {
        std::string text;
        for (std::size_t i = from; i < to; ++i) text += (i == from ? "" : ".") + name[i];
        return text;
    }
    static std::optional<instances> none_if(bool exists) { return exists ? std::optional{instances{}} : std::nullopt; }
    static bool is_protocol(std::string const& label) { return label == "_tcp" || label == "_udp"; }
    static bool has_role(dns_member const& member, std::string const& role) {
        return std::ranges::count(member.about.roles, role, lower) != 0;
    }
    static bool has_label(dns_member const& member, std::string const& key, std::string const& value) {
        return std::ranges::any_of(member.about.labels,
                                   [&](auto const& l) { return lower(l.key) == key && lower(l.value) == value; });
    }
    static bool is_usable(dns_member const& member, peerkit::service const& offered) {
        using enum peerkit::service_health;
        return offered.health != critical &&
               (offered.health != unknown || member.entry_key != "peerkit/health/" + offered.name);
    }
    static instances healthiest(instances found) {
        auto const tier = [](instance const& i) { return std::pair{i.member->state, i.member->is_impaired}; };
        std::pair best{peerkit::membership::member_state::suspect, true};
        for (instance const& i : found) best = std::min(best, tier(i));
        std::erase_if(found, [&](instance const& i) { return tier(i) != best; });
        return found;
    }

    [[nodiscard]] bool has_zone(std::string const& zone) const {
        return std::ranges::any_of(members_, [&](dns_member const& member) { return has_label(member, "zone", zone); });
    }
    [[nodiscard]] std::optional<instances> nodes(std::string const& wanted) const {
        instances found;
        bool is_parent = wanted.empty();
        for (dns_member const& member : members_) {
            if (lower(member.about.name) == wanted || to_string(member.id().short_id()) == wanted)
                found.push_back({&member, member.about.gossip_port});
            is_parent = is_parent || lower(member.about.name).ends_with("." + wanted);
        }
        return found.empty() ? none_if(is_parent) : found;
    }
    [[nodiscard]] std::optional<instances> services(labels const& name) const {
        bool is_parent = name.empty();
        for (std::size_t tags = 0; tags < name.size(); ++tags) {
            std::string const wanted = joined(name, tags, name.size());
            std::optional<instances> found;
            for (dns_member const& member : members_) {
                bool const matches = tags == 0 || has_role(member, joined(name, 0, tags)) ||
                                     (tags > 1 && has_label(member, name[tags - 1], joined(name, 0, tags - 1)));
                for (peerkit::service const& offered : member.about.services) {
                    is_parent = is_parent || (tags == 0 && lower(offered.name).ends_with("." + wanted));
                    if (lower(offered.name) != wanted) continue;
                    if (!found) found.emplace();
                    if (matches && is_usable(member, offered)) found->push_back({&member, offered.port});
                }
            }
            if (found) return found;
        }
        return none_if(is_parent);
    }
    [[nodiscard]] std::optional<instances> rfc2782(labels name) const {
        std::string const last = pop(name), role = last.substr(1);
        if (!last.starts_with('_')) return std::nullopt;
        if (!name.empty() && name.back().starts_with('_')) name.back().erase(0, 1);
        auto found = services(name);
        if (!found || is_protocol(last)) return found;
        if (std::ranges::none_of(members_, [&](dns_member const& member) { return has_role(member, role); }))
            return std::nullopt;
        std::erase_if(*found, [&](instance const& i) { return !has_role(*i.member, role); });
        return found;
    }

    [[nodiscard]] peerkit::ip_address address_of(dns_member const& member, peerkit::ip_family family) const {
        return addresses.select(rows_[static_cast<std::size_t>(&member - members_.data())], family, client);
    }
    [[nodiscard]] std::string target_of(dns_member const& member) const {
        std::string const& name = member.about.name;
        bool const is_host_name = name.find_first_of("/:") == std::string::npos && name.find("..") == std::string::npos;
        return (is_host_name && live_names_.count(lower(name)) == 1 ? name : to_string(member.id().short_id())) +
               ".node.peerkit";
    }

    std::vector<dns_member> members_;
    std::vector<peerkit::membership::snapshot_row> rows_;
    std::multiset<std::string> live_names_;
};

} // namespace peerkit_test

#endif
