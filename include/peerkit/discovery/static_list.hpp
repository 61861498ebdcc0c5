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
#include <peerkit/discovery/error.hpp>
#include <peerkit/discovery/peers_text.hpp>
#include <peerkit/discovery/strategy.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {

/// Options of `static_list`.
struct static_list_options {
    std::uint16_t default_port = default_gossip_port;   ///< for entries without a port
    own_identity self{};                                ///< this node, which is left out
    duration resolve_timeout = std::chrono::seconds{5}; ///< for each host name
    std::size_t max_entries = 1024;
};

/// Finds the peers of a fixed list of addresses and host names, written as `parse_peers` reads it.
///
/// Host names are looked up again in every run, all at the same time. If a lookup fails, the strategy reports it and
/// uses the addresses of the last successful one. A name with several addresses of one family stands for several nodes:
/// each address becomes a candidate. A run fails only if it finds no peer and a lookup has failed.
///
/// @par Example
/// @code
/// auto peers = discovery::static_list::parse("db1.example.org zone=a, 192.0.2.7:9100, [2001:db8::7]:9000");
/// if (!peers) return log(peers.error().message());
/// config.discovery = std::move(*peers);
/// @endcode
class static_list {
public:
    /// Makes the strategy from one text. A list with an invalid entry is refused as a whole.
    /// @param refused if not null, receives all invalid entries with advice for the user
    ///
    /// @par Errors
    /// `bad_entry` with the index of the first invalid entry; those of `parse_peers`.
    [[nodiscard]] static result<static_list> parse(std::string_view text, static_list_options options = {},
                                                   std::vector<refused_entry>* refused = nullptr);
    /// Makes the strategy from texts with exactly one entry each. Otherwise like `parse`.
    [[nodiscard]] static result<static_list> from(std::vector<std::string> const& texts,
                                                  static_list_options options = {},
                                                  std::vector<refused_entry>* refused = nullptr);

    /// Implements `DiscoveryStrategy`.
    /// @{
    [[nodiscard]] std::string_view name() const noexcept { return "static"; }
    [[nodiscard]] step begin(time_point);
    [[nodiscard]] step resume(ticket which, outcome const& got, time_point);
    /// @}

    /// Returns the number of entries, including this node.
    [[nodiscard]] std::size_t size() const noexcept { return lookup_.size(); }

private:
    explicit static_list(static_list_options&& options);

    [[nodiscard]] static result<static_list> build(parsed_peers list, static_list_options options,
                                                   std::vector<refused_entry>* refused);

    entry_lookup lookup_;
    std::vector<notice> told_; ///< goes out with the first run
};

#ifdef PEERKIT_ENGINE_BODIES
PEERKIT_INLINE result<static_list> static_list::parse(std::string_view text, static_list_options options,
                                                      std::vector<refused_entry>* refused) {
    if (refused != nullptr) refused->clear();
    auto list = parse_peers(text, {.default_port = options.default_port, .max_entries = options.max_entries});
    if (!list) return fail(list.error());
    return build(std::move(*list), std::move(options), refused);
}

PEERKIT_INLINE result<static_list> static_list::from(std::vector<std::string> const& texts, static_list_options options,
                                                     std::vector<refused_entry>* refused) {
    if (refused != nullptr) refused->clear();
    if (texts.size() > options.max_entries) return fail(discovery_error::too_large, texts.size(), "entries");
    parsed_peers all;
    for (std::size_t i = 0; i < texts.size(); ++i) {
        auto one = parse_peers(texts[i], {.default_port = options.default_port, .max_entries = options.max_entries});
        if (one && one->size() == 1 && one->refused.empty()) {
            all.entries.push_back(std::move(one->entries.front()));
            for (refused_entry& doubt : one->doubtful) all.doubtful.push_back(std::move(doubt));
            continue;
        }
        if (!one && one.error() == discovery_error::bad_option) return fail(one.error());
        error why{core_error::bad_character, 0, "more than one entry"};
        if (!one)
            why = one.error();
        else if (one->size() == 0)
            why = error{core_error::empty, 0, "entry"};
        else if (!one->refused.empty())
            why = one->refused.front().why;
        std::string advice = one && !one->refused.empty() ? std::move(one->refused.front().advice) : std::string{};
        all.refused.push_back({i, 0, texts[i].substr(0, 128), why, 1, std::move(advice)});
    }
    return build(std::move(all), std::move(options), refused);
}

PEERKIT_INLINE step static_list::begin(time_point now) { return lookup_.begin(now, std::exchange(told_, {})); }

PEERKIT_INLINE step static_list::resume(ticket which, outcome const& got, time_point) {
    return lookup_.resume(which, got);
}

PEERKIT_INLINE static_list::static_list(static_list_options&& options)
    : lookup_{lookup_options_of(options, provenance::static_list)} {}

PEERKIT_INLINE result<static_list> static_list::build(parsed_peers list, static_list_options options,
                                                      std::vector<refused_entry>* refused) {
    if (!list.refused.empty()) {
        refused_entry const& first = list.refused.front();
        error const why{discovery_error::bad_entry, first.index, first.why.field().data()};
        if (refused != nullptr) *refused = std::move(list.refused);
        return fail(why);
    }
    static_list made{std::move(options)};
    for (refused_entry const& one : list.doubtful) {
        error const what{discovery_error::bad_entry, one.index, one.why.field().data()};
        made.told_.push_back({notice::severity::warning, what, explain({}, one.text, one.advice), true});
    }
    made.lookup_.assign(std::move(list.entries));
    return made;
}
#endif

} // namespace discovery

PEERKIT_END_NAMESPACE

#endif
