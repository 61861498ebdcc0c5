// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What the strategies that read lists of peers share: a list of entries, and the lookups of their names.
#ifndef PEERKIT_DISCOVERY_DETAIL_ENTRY_SOURCE_HPP
#define PEERKIT_DISCOVERY_DETAIL_ENTRY_SOURCE_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/detail/entry_lookup.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/peer_entry.hpp>
#include <peerkit/discovery/strategy.hpp>

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace discovery {

/// The part of a strategy that gets the text of its list anew in every run: from a file, a variable or a program. Host
/// names are looked up as `entry_lookup` does it.
///
/// - A text without a refused entry is the list from now on.
/// - A text with refused entries does not replace a list without any. Until there is one, the valid entries are used.
///   Notices name up to eight refused entries, as `peers.txt:12: "db1:http": ...` with what to write instead, and say
///   which list is used.
/// - Entries that may have been meant in another way are named when they are new.
/// - If there is no text, or it is no list, the last list stays, with a notice. Without one the run fails.
class entry_source {
public:
    PEERKIT_DECL entry_source(entry_lookup_options lookup, peers_text_options limits);

    /// Begins a run with the effect that gets the text.
    [[nodiscard]] PEERKIT_DECL step ask(effect for_text);
    /// Returns true for the outcome of that effect, after which the strategy calls `read` or `keep`. All other outcomes
    /// go to `resume`.
    [[nodiscard]] bool takes(ticket which) noexcept { return which == 0 && std::exchange(waits_for_text_, false); }

    /// Looks up the peers in a text.
    /// @param about where it comes from, for notices: a path, the name of a variable
    [[nodiscard]] PEERKIT_DECL step read(std::string_view text, std::string_view about, time_point now);

    /// Looks up the peers of the last list, because there is no text.
    [[nodiscard]] PEERKIT_DECL step keep(error why, std::string about, time_point now);

    /// Continues the run with the outcome of one lookup.
    [[nodiscard]] PEERKIT_DECL step resume(ticket which, outcome got);

    /// Forwards the check to the lookups; see `host_lookups::has_peer`.
    void set_candidate_check(candidate_check const& check) { lookup_.set_candidate_check(check); }

    /// Returns true if there is a list. It may be empty.
    [[nodiscard]] bool has_list() const noexcept { return has_list_; }
    /// Returns the number of entries in use.
    [[nodiscard]] std::size_t size() const noexcept { return lookup_.size(); }

private:
    [[nodiscard]] PEERKIT_DECL step keep(notice why, time_point now);
    [[nodiscard]] PEERKIT_DECL static std::vector<notice> tell(std::vector<refused_entry> const& all,
                                                               std::string_view about, bool many_lines);

    entry_lookup lookup_;
    peers_text_options limits_;
    std::string doubt_; ///< told last of entries that may have been meant in another way
    bool waits_for_text_ = false;
    bool has_list_ = false;
    bool whole_ = false; ///< the list in use was read without a refused entry
};

} // namespace discovery
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/discovery/detail/entry_source.ipp>
#endif

#endif
