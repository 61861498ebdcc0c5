// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The DNS records by which a node publishes itself on the local network.
#ifndef PEERKIT_DISCOVERY_MDNS_MDNS_RECORDS_HPP
#define PEERKIT_DISCOVERY_MDNS_MDNS_RECORDS_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/discovery/mdns/mdns_protocol.hpp>
#include <peerkit/wire/detail/dns_message.hpp>
#include <peerkit/wire/detail/dns_name.hpp>
#include <peerkit/wire/detail/dns_writer.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {

/// What a node publishes by multicast DNS.
struct mdns_publication {
    std::string service{mdns_default_service}; ///< such as "_peerkit._udp"
    std::string instance{};                    ///< name of 1 to 63 bytes; empty: a new random one for each start
    std::string host{};                        ///< published as "HOST.local"; empty: a random name
    std::uint16_t port = 0;                    ///< of the service
    std::vector<std::string> text{};           ///< each "key=value" or "key", at most 255 bytes
};

/// The kinds of records of one publication.
enum class mdns_record_set : std::uint8_t {
    pointer = 0,      ///< PTR from the service to the instance; other nodes have such a record, too
    catalogue = 1,    ///< PTR from "_services._dns-sd._udp.local" to the service; other nodes have it, too
    service = 2,      ///< SRV of the instance
    text = 3,         ///< TXT of the instance
    v4 = 4,           ///< A of the host
    v6 = 5,           ///< AAAA of the host
    only_service = 6, ///< NSEC of the instance: it has only SRV and TXT
    only_host = 7,    ///< NSEC of the host: it has only A, only AAAA, or both
};
/// Number of values of `mdns_record_set`.
inline constexpr std::size_t mdns_record_sets = 8;
/// Several values of `mdns_record_set`, one bit each.
using mdns_record_mask = std::uint8_t;

/// Returns a mask with one kind of record.
[[nodiscard]] constexpr mdns_record_mask mask_of(mdns_record_set one) noexcept {
    return static_cast<mdns_record_mask>(1U << static_cast<unsigned>(one));
}
/// Returns true if the mask has this kind of record.
[[nodiscard]] constexpr bool contains(mdns_record_mask mask, mdns_record_set one) noexcept {
    return (mask & mask_of(one)) != 0;
}

/// The names and data of the records of one publication. `mdns_responder` uses it to write answers and to recognize its
/// own records. Addresses are passed to each function, because they differ between interfaces.
///
/// @par Example
/// @code
/// auto records = discovery::mdns_records::make({.port = 9000}, "db1", "db1");
/// log(records->instance().to_string()); // "db1._peerkit._udp.local"
/// @endcode
class mdns_records {
public:
    static constexpr std::size_t max_addresses = 4; ///< of each family on one interface

    /// Records that other nodes have, too.
    static constexpr mdns_record_mask shared = mask_of(mdns_record_set::pointer) | mask_of(mdns_record_set::catalogue);
    /// The records A and AAAA.
    static constexpr mdns_record_mask address_sets = mask_of(mdns_record_set::v4) | mask_of(mdns_record_set::v6);
    /// The records SRV and TXT.
    static constexpr mdns_record_mask instance_sets =
        mask_of(mdns_record_set::service) | mask_of(mdns_record_set::text);
    /// Records that only this node has.
    static constexpr mdns_record_mask unique = instance_sets | address_sets;

    /// Makes the records of a publication.
    ///
    /// @par Errors
    /// `bad_option` with the field "service", "instance", "host", "port" or "text"; `too_large` if the records do not
    /// fit into one packet.
    [[nodiscard]] PEERKIT_DECL static result<mdns_records> make(mdns_publication const& from, std::string_view instance,
                                                                std::string_view host);

    /// Replaces the text. If that fails, nothing changes.
    ///
    /// @par Errors
    /// Those of `make`.
    [[nodiscard]] PEERKIT_DECL result<void> set_text(std::span<std::string const> text);
    /// Replaces the names of instance and host after a conflict.
    ///
    /// @par Errors
    /// `bad_option`.
    [[nodiscard]] PEERKIT_DECL result<void> name_as(std::string_view instance, std::string_view host);

    /// Returns the name of the service.
    [[nodiscard]] wire::dns_name const& service() const noexcept { return service_; }
    /// Returns the name of the instance.
    [[nodiscard]] wire::dns_name const& instance() const noexcept { return instance_; }
    /// Returns the name of the host.
    [[nodiscard]] wire::dns_name const& host() const noexcept { return host_; }

    /// Returns for how many seconds other nodes may keep a record (RFC 6762, 10).
    [[nodiscard]] static constexpr std::uint32_t time_to_live(mdns_record_set set) noexcept {
        switch (set) {
        case mdns_record_set::pointer:
        case mdns_record_set::catalogue:
        case mdns_record_set::text: return 4500;
        default: return 120;
        }
    }
    /// Returns the kinds of records that exist with these addresses, without NSEC.
    [[nodiscard]] PEERKIT_DECL static mdns_record_mask all(std::span<ip_address const> addresses) noexcept;
    /// Returns the records that answer a question, or 0 if it is not about this node.
    [[nodiscard]] PEERKIT_DECL mdns_record_mask answer(wire::dns_question const& q,
                                                       std::span<ip_address const> addresses) const noexcept;
    /// Returns the records to send along with `answers` (RFC 6763, 12).
    [[nodiscard]] PEERKIT_DECL static mdns_record_mask additional(mdns_record_mask answers,
                                                                  std::span<ip_address const> addresses) noexcept;

    /// Returns true if a record belongs to this publication, and writes its kind to `set`.
    [[nodiscard]] PEERKIT_DECL bool is_ours(wire::dns_record const& r, std::span<ip_address const> addresses,
                                            mdns_record_set& set) const noexcept;

    /// How records are written: normally, as a withdrawal (time to live 0), for clients that know only unicast DNS (RFC
    /// 6762, 6.7), or as a probe.
    enum class style : std::uint8_t { normal, goodbye, legacy, probe };

    /// Writes records into a section of a message. Each kind is written completely or not at all.
    /// @returns the records that did not fit
    [[nodiscard]] PEERKIT_DECL mdns_record_mask write(wire::dns_writer& out, mdns_record_mask sets,
                                                      wire::dns_section section, std::span<ip_address const> addresses,
                                                      style how) const noexcept;

    /// Returns the unique records of a name in the order in which simultaneous probes are compared (RFC 6762, 8.2).
    [[nodiscard]] PEERKIT_DECL std::vector<std::string> ordered(wire::dns_name const& name,
                                                                std::span<ip_address const> addresses) const;
    /// Returns a record of another node in the form that `ordered` uses.
    [[nodiscard]] PEERKIT_DECL static std::string comparable(wire::dns_record const& r);

    /// Returns the kind of record for an address: A or AAAA.
    [[nodiscard]] static constexpr mdns_record_set set_of(ip_address const& a) noexcept {
        return a.family() == ip_family::v4 ? mdns_record_set::v4 : mdns_record_set::v6;
    }

private:
    mdns_records() = default;

    [[nodiscard]] PEERKIT_DECL static std::string comparable(wire::dns_type type,
                                                             std::pair<std::string_view, std::string_view> data);

    /// The largest message there is: everything, uncompressed where the old rules want it.
    [[nodiscard]] PEERKIT_DECL result<void> check_size() const;

    [[nodiscard]] PEERKIT_DECL bool write_one(wire::dns_writer& out, mdns_record_set set, wire::dns_section section,
                                              std::span<ip_address const> addresses, style how) const noexcept;

    wire::dns_name service_;
    wire::dns_name catalogue_;
    wire::dns_name instance_;
    wire::dns_name host_;
    std::uint16_t port_ = 0;
    std::string text_; ///< as on the wire
};

} // namespace discovery

PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/discovery/mdns/mdns_records.ipp>
#endif

#endif
