// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A sans-I/O authoritative DNS zone for members and their services.
#ifndef PEERKIT_NODE_DNS_ZONE_HPP
#define PEERKIT_NODE_DNS_ZONE_HPP

#include <peerkit/core/address_class.hpp>
#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_snapshot.hpp>
#include <peerkit/services/detail/dns_names.hpp>
#include <peerkit/services/detail/dns_picker.hpp>
#include <peerkit/wire/detail/dns_message.hpp>
#include <peerkit/wire/detail/dns_name.hpp>
#include <peerkit/wire/detail/dns_writer.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace node {

/// The order of the records in a response.
enum class dns_order : std::uint8_t {
    shuffled, ///< random in each response, which spreads the load
    nearest,  ///< by RTT, this node first; SRV records get increasing priority values
};

/// The value of `dns_zone_options::most_addresses` that removes the limit.
inline constexpr std::size_t all_addresses = std::numeric_limits<std::size_t>::max();

/// Options for a `dns_zone`.
struct dns_zone_options {
    std::string domain = "peerkit";       ///< the suffix of every name
    std::chrono::seconds time_to_live{5}; ///< TTL of records and of negative responses; up to a day
    dns_order order = dns_order::shuffled;
    /// The maximum number of addresses in an A or AAAA response; at least 1. The default suits clients that pick one
    /// address, while load balancers need `all_addresses`. SRV responses are not limited.
    std::size_t most_addresses = 8;
    std::string zone_label = "zone"; ///< the member label that ZONE in a name is matched against
};

/// The transport that a query arrived on.
enum class dns_transport : std::uint8_t {
    datagram, ///< UDP: responses have up to 512 bytes, or the size that the client advertises with EDNS
    stream,   ///< TCP: up to 65,535 bytes
};

/// The source and destination of a DNS query. Either may be unknown.
struct dns_client {
    ip_address from{};   ///< the client's address
    ip_address called{}; ///< the local address that received the query
};

/// Answers A, AAAA and SRV queries for the following names, which are case-insensitive.
///
/// | Name | Members |
/// |---|---|
/// | `NAME.node.DOMAIN` | with this name or short id |
/// | `SERVICE.service.DOMAIN`, `_SERVICE._tcp.DOMAIN` | with this service, if `net::is_usable` holds |
/// | `ROLE.SERVICE.service.DOMAIN`, `_SERVICE._ROLE.DOMAIN` | those with this role |
/// | `VALUE.KEY.SERVICE.service.DOMAIN` | those with this label |
/// | any of these with `ZONE` or `ZONE.dc` before `DOMAIN` | those whose label `zone` has this value |
///
/// The forms with underscores may be followed by `service`. A zone that contains a dot, or is called `node` or
/// `service`, works only as `VALUE.zone.SERVICE.service.DOMAIN`. SOA and NS queries are also answered, as are PTR
/// queries for members' addresses.
///
/// A response lists the alive members, or the suspected ones if none is alive. A name that no member has gets NXDOMAIN,
/// and one whose members are all dead or critical gets an empty response. Queries for other domains are refused: this
/// is not a recursive resolver. A response that does not fit has the TC flag and keeps the members with the lowest ids,
/// so every node returns the same subset every time. Not thread safe. `net::dns_server` adds the sockets.
///
/// A query reads only about as many members as its response holds. If the snapshot's index cannot narrow it down, such
/// as for the nearest few of many instances, the first such query after each change reads all candidates.
///
/// @par Example
/// @code
/// auto zone = peerkit::node::dns_zone::make({.domain = "lab.internal"}, 7).value();
/// zone.set_members(node.snapshot());
/// std::array<std::byte, 1232> buffer{};
/// send(zone.answer(bytes, peerkit::node::dns_transport::datagram, buffer));
/// @endcode
class dns_zone {
public:
    /// Creates a zone without members. `seed` seeds the shuffling of records.
    /// @par Errors
    /// those of `wire::dns_name::parse`; `core_error::empty` for the root as domain; `core_error::too_long` for a
    /// domain of more than 178 characters; `core_error::out_of_range` (the field names the option)
    [[nodiscard]] PEERKIT_DECL static result<dns_zone> make(dns_zone_options options, std::uint64_t seed);

    /// Replaces the members. Takes constant time, so it can precede every `answer`.
    /// @param complete false until the node has joined; unknown names then get SERVFAIL, which is not cached
    void set_members(gossip::member_snapshot members, bool complete = true) noexcept {
        picker_.set_members(std::move(members));
        complete_ = complete;
    }

    /// Sets this machine's subnets, as `net::own_subnets` lists them. An announced address is then returned only if it
    /// is in one of them, or if this machine or the client is on the same overlay network or on the internet.
    void set_subnets(std::vector<ip_prefix> own) { picker_.set_subnets(std::move(own)); }

    /// Writes the response to a query into `out`, truncating it to fit. With `client`, it prefers addresses in the
    /// client's subnet, and gives loopback addresses only to a client on loopback.
    /// @returns the response; empty if none must be sent, because the message is too short or is itself a response
    [[nodiscard]] PEERKIT_DECL byte_view answer(byte_view message, dns_transport transport, byte_span out,
                                                dns_client const& client = {});

private:
    enum class rcode : std::uint8_t {
        ok = 0,
        format_error = 1,
        server_failure = 2,
        no_such_name = 3,
        not_implemented = 4,
        refused = 5
    };
    static constexpr auto soa = static_cast<wire::dns_type>(6);
    static constexpr auto edns = static_cast<wire::dns_type>(41);
    static constexpr std::size_t max_plain_udp_size = 512;
    static constexpr std::size_t max_udp_size = 65'507;         ///< over IPv4
    static constexpr std::uint16_t advertised_udp_size = 1'232; ///< never fragmented on an IPv6 path
    static constexpr std::size_t edns_size = 11;
    static constexpr std::size_t record_header_size = 12; ///< when the name is a compression pointer

    struct query {
        std::optional<wire::dns_question> question{}; ///< empty unless the query is valid and has exactly one
        std::optional<std::uint32_t> edns_flags{};    ///< includes the version; empty without EDNS
        std::size_t size = 0;                         ///< the client's maximum UDP payload

        [[nodiscard]] bool has_unsupported_edns() const noexcept {
            return (edns_flags.value_or(0) >> 16U & 0xffU) != 0;
        }
    };

    struct response_builder {
        wire::dns_question question;
        dns_client client;
        wire::dns_writer writer;
        std::size_t limit; ///< maximum size in bytes

        [[nodiscard]] std::size_t bytes_left() const noexcept { return limit - writer.written().size(); }
    };

    dns_zone(dns_zone_options options, wire::dns_name const& domain, std::uint64_t seed)
        : options_{std::move(options)}, domain_{domain},
          name_server_{wire::dns_name::join("ns", domain).value_or(domain)},
          node_suffix_{".node." + domain.to_string()}, picker_{options_.order == dns_order::nearest, seed} {}

    // ---- Messages --------------------------------------------------------------------------------------------------

    [[nodiscard]] PEERKIT_DECL static wire::dns_header header_for(wire::dns_header query_header, rcode status,
                                                                  bool is_authoritative = false) noexcept;
    [[nodiscard]] PEERKIT_DECL static query parse_query(byte_view bytes) noexcept;
    [[nodiscard]] PEERKIT_DECL byte_view write_answer(wire::dns_header query_header, query const& parsed,
                                                      dns_client const& client, byte_span out);
    /// Appends the EDNS OPT record (RFC 6891) after the first `size` bytes.
    [[nodiscard]] PEERKIT_DECL static byte_view add_edns(byte_span out, std::size_t size, query const& parsed) noexcept;
    [[nodiscard]] PEERKIT_DECL static std::vector<std::string_view> labels_of(wire::dns_name_view name);

    // ---- Members ---------------------------------------------------------------------------------------------------

    /// Returns the members that a PTR query asks for: all of them, or more than fit into `max_bytes`.
    [[nodiscard]] PEERKIT_DECL detail::dns_instances members_at(wire::dns_question const& question,
                                                                detail::dns_labels labels, dns_client const& client,
                                                                std::size_t max_bytes);
    /// Returns `NAME.node.DOMAIN`, using the short id if the member's name is ambiguous or not a valid host name.
    [[nodiscard]] PEERKIT_DECL wire::dns_name target_of(membership::snapshot_row const& member) const;

    // ---- Records: each function returns false if it had to truncate -----------------------------------------------

    [[nodiscard]] wire::dns_record_head record_header(wire::dns_name_view name,
                                                      wire::dns_section section) const noexcept {
        return {name, static_cast<std::uint32_t>(options_.time_to_live.count()), section};
    }
    /// @param apex the domain, or the subdomain that the name is in
    [[nodiscard]] PEERKIT_DECL bool write_records(response_builder& response, detail::dns_filter const& filter,
                                                  wire::dns_name_view apex);
    [[nodiscard]] PEERKIT_DECL bool write_addresses(response_builder& response, ip_family family,
                                                    detail::dns_filter const& filter);
    [[nodiscard]] PEERKIT_DECL bool write_srv(response_builder& response, detail::dns_filter const& filter);
    [[nodiscard]] PEERKIT_DECL bool write_ptr(response_builder& response, detail::dns_instances const& instances) const;
    [[nodiscard]] PEERKIT_DECL bool write_ns(response_builder& response) const;
    /// The SOA record sets the negative caching TTL (RFC 2308). Its other timers are unused: there are no secondaries.
    [[nodiscard]] PEERKIT_DECL bool write_soa(response_builder& response, wire::dns_name_view apex,
                                              wire::dns_section section) const;

    dns_zone_options options_;
    wire::dns_name domain_;
    wire::dns_name name_server_; ///< resolves to the address that received the query
    std::string node_suffix_;
    detail::dns_picker picker_;
    bool complete_ = true;
};

} // namespace node
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/services/detail/dns_zone.ipp>
#endif

#endif
