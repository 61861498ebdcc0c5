// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Turns written lists of peers into candidates: for lists, files, variables and the output of programs.
#ifndef PEERKIT_DISCOVERY_DETAIL_ENTRY_LOOKUP_HPP
#define PEERKIT_DISCOVERY_DETAIL_ENTRY_LOOKUP_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/discovery/candidate_filter.hpp>
#include <peerkit/discovery/detail/host_lookups.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/discovery/peer_entry.hpp>
#include <peerkit/discovery/strategy.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {

/// Options of `entry_lookup`.
struct entry_lookup_options {
    own_identity self{};                                ///< left out by `drop_self`; a node needs none
    duration resolve_timeout = std::chrono::seconds{5}; ///< for one host name
    provenance source = provenance::unknown;            ///< of the candidates
    std::string_view strategy{};                        ///< name of the strategy; lives as long as the program
};

/// Returns these options from those of a strategy that has the name of its source, such as "file".
template <typename Options>
[[nodiscard]] entry_lookup_options lookup_options_of(Options& options, provenance source) {
    return {std::move(options.self), options.resolve_timeout, source, to_string(source)};
}

/// The part of a strategy that turns a list of entries into candidates.
///
/// Addresses are candidates without a lookup. In each run, all host names are looked up at the same time. If a lookup
/// fails, a notice reports it, and the addresses of the last successful one are used. A name with several addresses of
/// one family stands for several nodes: each address becomes a candidate. All candidates of an entry have its labels.
/// A run fails only if it finds no peer and a lookup has failed.
///
/// A run waits at most `patience` for names while other peers are known. Names without any address are looked up
/// further, and the next run begins when one resolves.
///
/// Uses the tickets 0 to `size()`.
class entry_lookup {
public:
    static constexpr duration patience = std::chrono::seconds{1};

    PEERKIT_DECL explicit entry_lookup(entry_lookup_options options);

    /// Replaces the entries. If an entry occurs twice, the first one gets the labels whose keys it lacks. Host names
    /// that were there before keep their addresses.
    PEERKIT_DECL void assign(std::vector<peer_entry> list);

    /// Starts a run. The first step has the notices `notices`.
    [[nodiscard]] PEERKIT_DECL step begin(time_point now, std::vector<notice> notices = {});

    /// Continues the run with the outcome of one lookup.
    [[nodiscard]] PEERKIT_DECL step resume(ticket which, outcome got);

    /// Forwards the check to the lookups; see `host_lookups::has_peer`.
    void set_candidate_check(candidate_check const& check) { lookups_.set_candidate_check(check); }

    /// Returns the number of different entries, including this node.
    [[nodiscard]] std::size_t size() const noexcept { return entries_.size(); }
    [[nodiscard]] std::vector<peer_entry> const& entries() const noexcept { return entries_; }

private:
    PEERKIT_DECL static void add_label(std::vector<label>& to, label one);
    [[nodiscard]] PEERKIT_DECL std::vector<candidate> candidates() const;
    /// Ends the run if no peer waits for the names that have no outcome yet.
    [[nodiscard]] PEERKIT_DECL step go_on();

    own_identity self_;
    std::vector<peer_entry> entries_;
    host_lookups lookups_; ///< of the entries, with the same indices
    bool patient_ = true;  ///< `patience` is not over in this run
};

} // namespace discovery

PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/discovery/detail/entry_lookup.ipp>
#endif

#endif
