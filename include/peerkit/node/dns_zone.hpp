// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Answers DNS questions about members and their services, without I/O.
#ifndef PEERKIT_NODE_DNS_ZONE_HPP
#define PEERKIT_NODE_DNS_ZONE_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/description.hpp>
#include <peerkit/core/detail/ascii.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/core/rng.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/membership/member_state.hpp>
#include <peerkit/wire/dns_message.hpp>
#include <peerkit/wire/dns_name.hpp>
#include <peerkit/wire/dns_writer.hpp>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace node {

/// The order of the records in an answer.
enum class dns_order : std::uint8_t {
    shuffled, ///< another one in each answer, which spreads the load
    nearest,  ///< by round trip, the node itself first; SRV records have rising priorities
};

/// How a `dns_zone` answers.
struct dns_zone_options {
    std::string domain = "peerkit";       ///< the end of all names
    std::chrono::seconds time_to_live{5}; ///< how long clients may keep an answer, also an empty one; up to a day
    dns_order order = dns_order::shuffled;
    std::size_t most_addresses = 8;  ///< in an answer of type A or AAAA; at least 1. SRV answers have all instances.
    std::string zone_label = "zone"; ///< the label of members that ZONE in a name refers to
};

/// A member, as far as DNS shows it.
struct dns_member {
    node_id id{};
    membership::member_state state{};
    ip_address address{};                 ///< where this node reaches it; it is preferred to the announced ones
    std::optional<duration> round_trip{}; ///< zero for the node itself
    description about{};                  ///< its critical services are left out of answers
};

/// How a question has arrived.
enum class dns_transport : std::uint8_t {
    datagram, ///< UDP: answers have up to 512 bytes, or up to 1,232 if the client announces that with EDNS
    stream,   ///< TCP: up to 65,535 bytes
};

/// Answers questions of the types A, AAAA and SRV about these names. Upper and lower case does not matter.
///
/// | Name | Members |
/// |---|---|
/// | `NAME.node.DOMAIN` | with this name or short id |
/// | `SERVICE.service.DOMAIN`, `_SERVICE._tcp.DOMAIN` | with this service, unless it is critical |
/// | `ROLE.SERVICE.service.DOMAIN` | those with this role |
/// | `VALUE.KEY.SERVICE.service.DOMAIN` | those with this label |
/// | `SERVICE.service.ZONE.DOMAIN` | those whose label `zone` has this value; also after `node` |
///
/// A zone that has a dot, or is called `node` or `service`, works only as `VALUE.zone.SERVICE.service.DOMAIN`.
///
/// Answers have the members that are alive, or the suspected ones if none is. A name that no member has does not exist
/// (NXDOMAIN); one whose members are all dead or critical has no records. Questions about other domains are refused, so
/// this is no resolver. An answer that does not fit has the flag "truncated". `net::dns_server` adds the sockets.
///
/// @par Example
/// @code
/// auto zone = peerkit::node::dns_zone::make({.domain = "lab.internal"}, 7).value();
/// zone.set_members({{.address = ip_address::v4(192, 0, 2, 7), .about = {.name = "db1"}}});
/// std::array<std::byte, 1232> room{};
/// send(zone.answer(bytes, peerkit::node::dns_transport::datagram, room));
/// @endcode
class dns_zone {
public:
    /// Makes a zone without members. `seed` begins the random order of answers.
    /// @par Errors
    /// those of `wire::dns_name::parse`; `core_error::empty` for the root as domain; `core_error::too_long` for a
    /// domain of more than 178 characters; `core_error::out_of_range` (the field names the option)
    [[nodiscard]] PEERKIT_DECL static result<dns_zone> make(dns_zone_options options, std::uint64_t seed);

    /// Replaces the members that answers are made of. Include those that are dead or have left.
    /// @param complete false while the node has not joined yet: an unknown name is then a server failure, which
    /// resolvers do not keep
    PEERKIT_DECL void set_members(std::vector<dns_member> members, bool complete = true);

    /// Writes the answer to a message into `out`, whose size limits it as well.
    /// @returns the answer; empty if there must be none, because the message is too short or an answer itself
    [[nodiscard]] PEERKIT_DECL byte_view answer(byte_view message, dns_transport over, byte_span out);

private:
    enum class code : std::uint8_t {
        ok = 0,
        format_error = 1,
        server_failure = 2,
        no_such_name = 3,
        not_implemented = 4,
        refused = 5
    };
    using labels = std::span<std::string_view const>;

    static constexpr auto soa = static_cast<wire::dns_type>(6);
    static constexpr auto edns = static_cast<wire::dns_type>(41);
    static constexpr std::size_t plain_datagram = 512;
    static constexpr std::size_t largest_datagram = 1232; ///< is not fragmented on any IPv6 path
    static constexpr std::size_t edns_size = 11;

    struct request {
        std::optional<wire::dns_question> question{}; ///< none unless the message is valid and has exactly one
        std::optional<std::uint32_t> edns_flags{};    ///< with the version; none without EDNS
        std::size_t size = 0;                         ///< of the largest datagram that the client takes

        [[nodiscard]] bool has_later_edns() const noexcept { return (edns_flags.value_or(0) >> 16U & 0xffU) != 0; }
    };
    struct instance {
        dns_member const* member = nullptr;
        std::uint16_t port = 0;
    };
    struct selection {
        code status = code::ok;
        std::vector<instance> instances{};
    };

    dns_zone(dns_zone_options options, wire::dns_name const& domain, std::uint64_t seed)
        : options_{std::move(options)}, domain_{domain}, rng_{seed} {}

    // ---- Messages --------------------------------------------------------------------------------------------------

    [[nodiscard]] PEERKIT_DECL static wire::dns_header header_for(wire::dns_header asked, code status) noexcept;
    [[nodiscard]] PEERKIT_DECL static request read_request(byte_view bytes) noexcept;
    [[nodiscard]] PEERKIT_DECL byte_view write_answer(wire::dns_header asked, request const& read, byte_span out);
    /// Adds the record of RFC 6891 after the first `size` bytes.
    [[nodiscard]] PEERKIT_DECL static byte_view add_edns(byte_span out, std::size_t size, request const& read) noexcept;

    // ---- Names -----------------------------------------------------------------------------------------------------

    [[nodiscard]] PEERKIT_DECL static std::vector<std::string_view> labels_of(wire::dns_name_view name);
    [[nodiscard]] static std::string joined(labels parts) {
        std::string text;
        for (std::string_view const one : parts) text.append(text.empty() ? "" : ".").append(one);
        return text;
    }
    /// Resolvers ask for "org" before "db1.example.org", and give up if that does not exist (RFC 8020).
    [[nodiscard]] static bool is_below(std::string_view name, std::string_view parent) noexcept {
        if (name.size() <= parent.size()) return false;
        std::size_t const dot = name.size() - parent.size() - 1;
        return name[dot] == '.' && wire::same_label(name.substr(dot + 1), parent);
    }
    [[nodiscard]] static bool is_protocol(std::string_view label) noexcept {
        return wire::same_label(label, "_tcp") || wire::same_label(label, "_udp");
    }
    [[nodiscard]] static bool is_kind(std::string_view label) noexcept {
        return wire::same_label(label, "node") || wire::same_label(label, "service") || is_protocol(label);
    }
    [[nodiscard]] static bool has_label(dns_member const& m, std::string_view key, std::string_view value) noexcept {
        return std::any_of(m.about.labels.begin(), m.about.labels.end(), [&](label const& one) {
            return wire::same_label(one.key, key) && wire::same_label(one.value, value);
        });
    }

    // ---- Choosing members ------------------------------------------------------------------------------------------

    [[nodiscard]] PEERKIT_DECL selection look_up(wire::dns_question const& question) const;

    [[nodiscard]] PEERKIT_DECL selection find_nodes(labels parts) const;

    /// @param parts end with "service" or a protocol, or both
    [[nodiscard]] PEERKIT_DECL selection find_services(labels parts) const;

    /// @param conditions none, a role, or the value and the key of a label
    [[nodiscard]] PEERKIT_DECL static bool fits(dns_member const& m, labels conditions);

    /// Keeps the members in the best state, and puts them in order.
    PEERKIT_DECL void rank(std::vector<instance>& all);

    // ---- Records ---------------------------------------------------------------------------------------------------

    /// Link-local addresses are of no use without an interface, which DNS cannot name.
    [[nodiscard]] PEERKIT_DECL static ip_address address_of(dns_member const& m, ip_family family) noexcept;

    /// `NAME.node.DOMAIN`; with the short id if the name is no host name, or another member has it as well.
    [[nodiscard]] PEERKIT_DECL wire::dns_name target_of(dns_member const& m) const;

    [[nodiscard]] wire::dns_record_head head_of(wire::dns_name_view name, wire::dns_section section) const noexcept {
        return {name, static_cast<std::uint32_t>(options_.time_to_live.count()), section};
    }

    PEERKIT_DECL void write_records(wire::dns_question const& question, selection& found, wire::dns_writer& to);

    [[nodiscard]] PEERKIT_DECL bool write_addresses(wire::dns_name_view name, ip_family family,
                                                    std::span<instance const> all, wire::dns_writer& to) const;

    [[nodiscard]] PEERKIT_DECL bool write_services(wire::dns_name_view name, std::vector<instance>& all,
                                                   wire::dns_writer& to) const;

    /// Tells resolvers how long they may keep an empty answer (RFC 2308). There are no secondary servers.
    [[nodiscard]] PEERKIT_DECL bool write_soa(wire::dns_section section, wire::dns_writer& to) const;

    dns_zone_options options_;
    wire::dns_name domain_;
    seeded_rng rng_;
    std::vector<dns_member> members_;
    bool complete_ = true;
    std::map<std::string, unsigned> name_counts_; ///< how many live members have each name, in lower case
};

} // namespace node
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/impl/dns_answers.ipp>
#endif

#endif
