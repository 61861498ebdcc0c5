// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Answers DNS questions about members and their services, without I/O.
#ifndef PEERKIT_NODE_DNS_ZONE_HPP
#define PEERKIT_NODE_DNS_ZONE_HPP

#include <peerkit/core/address_class.hpp>
#include <peerkit/core/bytes.hpp>
#include <peerkit/core/detail/ascii.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/rng.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/node/detail/dns_addresses.hpp>
#include <peerkit/node/detail/dns_names.hpp>
#include <peerkit/node/dns_member.hpp>
#include <peerkit/wire/dns_message.hpp>
#include <peerkit/wire/dns_name.hpp>
#include <peerkit/wire/dns_writer.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <limits>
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

/// The value of `dns_zone_options::most_addresses` for answers with all addresses.
inline constexpr std::size_t all_addresses = std::numeric_limits<std::size_t>::max();

/// How a `dns_zone` answers.
struct dns_zone_options {
    std::string domain = "peerkit";       ///< the end of all names
    std::chrono::seconds time_to_live{5}; ///< how long clients may keep an answer, also an empty one; up to a day
    dns_order order = dns_order::shuffled;
    /// An answer of type A or AAAA has the first so many addresses of its order; at least 1. That suits clients that
    /// use one of them. Load balancers need `all_addresses`. SRV answers always have all instances.
    std::size_t most_addresses = 8;
    std::string zone_label = "zone"; ///< the label of members that ZONE in a name refers to
};

/// How a question has arrived.
enum class dns_transport : std::uint8_t {
    datagram, ///< UDP: answers have up to 512 bytes, or as many as the client announces with EDNS
    stream,   ///< TCP: up to 65,535 bytes
};

/// Answers questions of the types A, AAAA and SRV about these names. Upper and lower case does not matter.
///
/// | Name | Members |
/// |---|---|
/// | `NAME.node.DOMAIN` | with this name or short id |
/// | `SERVICE.service.DOMAIN`, `_SERVICE._tcp.DOMAIN` | with this service, unless it is critical |
/// | `ROLE.SERVICE.service.DOMAIN`, `_SERVICE._ROLE.DOMAIN` | those with this role |
/// | `VALUE.KEY.SERVICE.service.DOMAIN` | those with this label |
/// | any of these with `ZONE` or `ZONE.dc` before `DOMAIN` | those whose label `zone` has this value |
///
/// The forms with underscores may have `service` after them. A zone that has a dot, or is called `node` or `service`,
/// works only as `VALUE.zone.SERVICE.service.DOMAIN`. The zone also answers SOA and NS, and PTR for the addresses of
/// members.
///
/// Answers have the members that are alive, or the suspected ones if none is. A name that no member has does not exist
/// (NXDOMAIN); one whose members are all dead or critical has no records. Questions about other domains are refused, so
/// this is no resolver. An answer that does not fit has the flag "truncated", and the members with the lowest ids: the
/// same ones each time and at every node. `net::dns_server` adds the sockets.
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

    /// Sets the subnets of this machine, as `net::own_subnets` lists them. From then on, answers have an announced
    /// address only if it is in one of them, or if this machine or the client is in the same overlay or the internet.
    void set_subnets(std::vector<ip_prefix> own) { addresses_.set_subnets(std::move(own)); }

    /// Writes the answer to a message into `out`, whose size limits it as well. With `client`, the answer prefers
    /// addresses in the client's subnet, and has loopback addresses only for a client on loopback.
    /// @returns the answer; empty if there must be none, because the message is too short or an answer itself
    /// @{
    [[nodiscard]] PEERKIT_DECL byte_view answer(byte_view message, dns_transport over, byte_span out,
                                                dns_client const& client);
    [[nodiscard]] byte_view answer(byte_view message, dns_transport over, byte_span out) {
        return answer(message, over, out, {});
    }
    /// @}

private:
    enum class code : std::uint8_t {
        ok = 0,
        format_error = 1,
        server_failure = 2,
        no_such_name = 3,
        not_implemented = 4,
        refused = 5
    };
    static constexpr auto soa = static_cast<wire::dns_type>(6);
    static constexpr auto edns = static_cast<wire::dns_type>(41);
    static constexpr std::size_t plain_datagram = 512;
    static constexpr std::size_t largest_datagram = 65'507;  ///< of UDP over IPv4
    static constexpr std::uint16_t largest_question = 1'232; ///< is not fragmented on any IPv6 path
    static constexpr std::size_t edns_size = 11;
    static constexpr std::size_t record_head_size = 12; ///< with a pointer to the name of the question

    struct request {
        std::optional<wire::dns_question> question{}; ///< none unless the message is valid and has exactly one
        std::optional<std::uint32_t> edns_flags{};    ///< with the version; none without EDNS
        std::size_t size = 0;                         ///< of the largest datagram that the client takes

        [[nodiscard]] bool has_later_edns() const noexcept { return (edns_flags.value_or(0) >> 16U & 0xffU) != 0; }
    };

    /// An answer while it is written.
    struct reply {
        wire::dns_question question;
        dns_client client;
        wire::dns_writer to;
        std::size_t limit; ///< of its size

        [[nodiscard]] std::size_t bytes_left() const noexcept { return limit - to.written().size(); }
    };

    dns_zone(dns_zone_options options, wire::dns_name const& domain, std::uint64_t seed)
        : options_{std::move(options)}, domain_{domain},
          name_server_{wire::dns_name::join("ns", domain).value_or(domain)}, rng_{seed} {}

    // ---- Messages --------------------------------------------------------------------------------------------------

    [[nodiscard]] PEERKIT_DECL static wire::dns_header header_for(wire::dns_header asked, code status,
                                                                  bool is_own = false) noexcept;
    [[nodiscard]] PEERKIT_DECL static request read_request(byte_view bytes) noexcept;
    [[nodiscard]] PEERKIT_DECL byte_view write_answer(wire::dns_header asked, request const& read,
                                                      dns_client const& client, byte_span out);
    /// Adds the record of RFC 6891 after the first `size` bytes.
    [[nodiscard]] PEERKIT_DECL static byte_view add_edns(byte_span out, std::size_t size, request const& read) noexcept;
    [[nodiscard]] PEERKIT_DECL static std::vector<std::string_view> labels_of(wire::dns_name_view name);

    // ---- Members ---------------------------------------------------------------------------------------------------

    /// Returns the members that have the address of a reverse name.
    [[nodiscard]] PEERKIT_DECL std::vector<dns_instance> members_at(ip_address const& address,
                                                                    dns_client const& client) const;
    PEERKIT_DECL static void keep_best_state(std::vector<dns_instance>& all);
    PEERKIT_DECL void put_in_order(std::span<dns_instance> all);
    /// `NAME.node.DOMAIN`; with the short id if the name is no host name, or another member has it as well.
    [[nodiscard]] PEERKIT_DECL wire::dns_name target_of(dns_member const& m) const;

    // ---- Records: each function returns false if the answer is not complete ----------------------------------------

    [[nodiscard]] wire::dns_record_head head_of(wire::dns_name_view name, wire::dns_section section) const noexcept {
        return {name, static_cast<std::uint32_t>(options_.time_to_live.count()), section};
    }
    /// @param apex the domain, or the subdomain that the name is in
    [[nodiscard]] PEERKIT_DECL bool write_records(reply& made, std::vector<dns_instance> all, wire::dns_name_view apex);
    [[nodiscard]] PEERKIT_DECL bool write_addresses(reply& made, ip_family family,
                                                    std::vector<dns_instance> const& all);
    [[nodiscard]] PEERKIT_DECL bool write_services(reply& made, std::vector<dns_instance> all);
    [[nodiscard]] PEERKIT_DECL bool write_names(reply& made, std::vector<dns_instance> const& all) const;
    [[nodiscard]] PEERKIT_DECL bool write_name_server(reply& made) const;
    /// Tells resolvers how long they may keep an empty answer (RFC 2308). There are no secondary servers.
    [[nodiscard]] PEERKIT_DECL bool write_soa(reply& made, wire::dns_name_view apex, wire::dns_section section) const;

    dns_zone_options options_;
    wire::dns_name domain_;
    wire::dns_name name_server_; ///< has the address that the client has asked
    seeded_rng rng_;
    std::vector<dns_member> members_; ///< sorted by id
    dns_addresses addresses_;
    bool complete_ = true;
    std::map<std::string, unsigned> name_counts_; ///< how many live members have each name, in lower case
};

} // namespace node
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/impl/dns_answers.ipp>
#endif

#endif
