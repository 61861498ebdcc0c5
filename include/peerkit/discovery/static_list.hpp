// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A discovery strategy for a fixed list of peers.
#ifndef PEERKIT_DISCOVERY_STATIC_LIST_HPP
#define PEERKIT_DISCOVERY_STATIC_LIST_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/explain.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/discovery/candidate_filter.hpp>
#include <peerkit/discovery/detail/entry_lookup.hpp>
#include <peerkit/discovery/detail/peers_text.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/discovery/strategy.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {

/// Options of `static_list`.
struct static_list_options {
    std::uint16_t default_port = default_gossip_port;   ///< for entries without a port
    own_identity self{};                                ///< left out by `drop_self`; a node needs none
    duration resolve_timeout = std::chrono::seconds{5}; ///< for each host name
    std::size_t max_entries = 1024;
};

/// Finds the peers of a fixed list of addresses and host names, in the plain format of `parse_peers`.
///
/// Host names are looked up again in every run, all at the same time. If a lookup fails, the strategy reports it and
/// uses the addresses of the last successful one. A name with several addresses of one family stands for several nodes:
/// each address becomes a candidate. A run fails only if it finds no peer and a lookup has failed.
///
/// @par Example
/// @code
/// config.discovery = discovery::static_list::create("db1.example.org zone=a, 192.0.2.7:9100, [2001:db8::7]:9000");
/// @endcode
class static_list {
public:
    /// Makes the strategy from one text. A list with an invalid entry is refused as a whole.
    /// @param refused if not null, receives all invalid entries with advice for the user
    ///
    /// @par Errors
    /// `bad_entry` with the index of the first invalid entry; those of `parse_peers`.
    [[nodiscard]] PEERKIT_DECL static result<static_list> create(std::string_view peers,
                                                                 static_list_options options = {},
                                                                 std::vector<refused_entry>* refused = nullptr);
    /// Makes the strategy from texts with exactly one entry each.
    /// @{
    [[nodiscard]] PEERKIT_DECL static result<static_list> create(std::vector<std::string> const& peers,
                                                                 static_list_options options = {},
                                                                 std::vector<refused_entry>* refused = nullptr);
    [[nodiscard]] PEERKIT_DECL static result<static_list> create(std::initializer_list<std::string> peers,
                                                                 static_list_options options = {},
                                                                 std::vector<refused_entry>* refused = nullptr);
    /// @}

    /// Implements `DiscoveryStrategy`.
    /// @{
    [[nodiscard]] std::string_view name() const noexcept { return "static"; }
    void append_sources(std::vector<std::string>& out) const {
        for (peer_entry const& entry : lookup_.entries()) out.push_back("seed " + entry.there.to_string());
    }
    [[nodiscard]] PEERKIT_DECL step begin(time_point);
    [[nodiscard]] PEERKIT_DECL step resume(ticket which, outcome const& got, time_point);
    /// @}

    /// Lets a run fail if a lookup has failed and the node drops all other candidates; see `set_candidate_check_in`.
    void set_candidate_check(candidate_check const& check) { lookup_.set_candidate_check(check); }

private:
    [[nodiscard]] PEERKIT_DECL static tl::unexpected<error> refuse(error const& why) noexcept;
    PEERKIT_DECL explicit static_list(static_list_options&& options);

    [[nodiscard]] PEERKIT_DECL static result<static_list> build(parsed_peers list, static_list_options options,
                                                                std::vector<refused_entry>* refused);

    entry_lookup lookup_;
    std::vector<notice> told_; ///< goes out with the first run
};

} // namespace discovery

PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/discovery/detail/static_list.ipp>
#endif

#endif
