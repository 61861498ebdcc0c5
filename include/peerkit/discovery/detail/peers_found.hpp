// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The entries that a reader of a list of peers has found, and the place of each in the text.
#ifndef PEERKIT_DISCOVERY_DETAIL_PEERS_FOUND_HPP
#define PEERKIT_DISCOVERY_DETAIL_PEERS_FOUND_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/discovery/peer_entry.hpp>

#include <algorithm>
#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace discovery {

namespace detail {

/// How many bytes of an entry a message shows.
inline constexpr std::size_t max_shown_entry = 128;

/// Where an entry is written.
struct entry_place {
    std::size_t offset = 0;  ///< in the whole text
    std::size_t line = 1;    ///< from 1
    std::string_view text{}; ///< the entry; only its start, up to the end of its line, is kept
    std::size_t column = 0;  ///< from 1; 0: not known
};

/// The entries of a list in the order in which they are read. Those beyond the limit are only counted.
class peers_found {
public:
    explicit peers_found(std::size_t most) noexcept : most_{most} {}

    /// Makes room for an entry on each line of the text, and one after each `separator`. Entries are large, so growing
    /// a long list costs more than reading it.
    void reserve_for(std::string_view text, char separator = '\n') {
        auto const ends = std::ranges::count_if(text, [separator](char c) { return c == '\n' || c == separator; });
        made_.entries.reserve(std::min(static_cast<std::size_t>(ends) + 1, most_));
    }

    [[nodiscard]] bool empty() const noexcept { return count_ == 0; }
    void add(peer_entry one) {
        if (count_++ < most_) made_.entries.push_back(std::move(one));
    }
    /// Notes how the entry that `add` gets next may have been meant instead.
    void doubt(entry_place const& at, error const& why, std::string advice) {
        if (count_ < most_) made_.doubtful.push_back(told(at, why, std::move(advice)));
    }
    /// The same for the entry that `add` got last. A list never has more doubts than entries.
    void doubt_last(entry_place const& at, error const& why, std::string advice) {
        if (made_.doubtful.size() >= made_.entries.size() || count_ > most_) return;
        made_.doubtful.push_back(told(at, why, std::move(advice)));
        --made_.doubtful.back().index;
    }

    /// Returns the entries within the limit.
    [[nodiscard]] std::span<peer_entry> entries() noexcept { return made_.entries; }

    void refuse(entry_place const& at, error const& why, std::string advice) {
        if (count_ < most_) made_.refused.push_back(told(at, why, std::move(advice)));
        ++count_;
    }
    /// Removes the entry that `add` got last. Nothing may have been refused since.
    void take_back() {
        if (--count_ < most_) made_.entries.pop_back();
        if (!made_.doubtful.empty() && made_.doubtful.back().index == count_) made_.doubtful.pop_back();
    }

    /// Ends the list.
    /// @par Errors `too_large`
    [[nodiscard]] result<parsed_peers> take() {
        if (count_ > most_)
            return fail(discovery_error::too_large, peerkit::detail::count_over(most_, count_), "entries");
        return std::move(made_);
    }

private:
    [[nodiscard]] refused_entry told(entry_place const& at, error const& why, std::string advice) const {
        std::string_view const text = at.text.substr(0, at.text.find_first_of("\r\n")).substr(0, max_shown_entry);
        return {count_, at.offset, std::string{text}, why, at.line, std::move(advice), at.column};
    }

    parsed_peers made_;
    std::size_t most_;
    std::size_t count_ = 0;
};

} // namespace detail

} // namespace discovery
PEERKIT_END_NAMESPACE

#endif
