// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Prepares a strategy's answers for the node.
#ifndef PEERKIT_DISCOVERY_DETAIL_ANSWERS_HPP
#define PEERKIT_DISCOVERY_DETAIL_ANSWERS_HPP

#include <peerkit/core/endpoint.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate.hpp>

#include <algorithm>
#include <set>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace discovery::detail {

/// Sets the strategy name of the candidates that have none.
inline void attribute_to(std::string_view strategy, std::vector<candidate>& found) noexcept {
    for (candidate& peer : found) {
        if (peer.strategy.empty()) peer.strategy = decltype(peer.strategy)::cut(strategy);
    }
}

/// Returns the previous run's answer plus the new peers of a partial answer, or an empty list if there are none.
/// A node replaces its candidates with each answer, and must not lose those of a source that is still running.
[[nodiscard]] inline std::vector<candidate> extend_answer(std::vector<candidate> const& previous,
                                                          std::vector<candidate> const& partial) {
    if (partial.empty()) return {};
    std::set<ip_endpoint> known;
    for (candidate const& peer : previous) known.insert(peer.addresses.begin(), peer.addresses.end());
    auto const is_known = [&](ip_endpoint const& address) { return known.contains(address); };
    std::vector<candidate> extended = previous;
    for (candidate const& peer : partial) {
        if (!std::all_of(peer.addresses.begin(), peer.addresses.end(), is_known)) extended.push_back(peer);
    }
    if (extended.size() == previous.size()) return {};
    return extended;
}

} // namespace discovery::detail
PEERKIT_END_NAMESPACE

#endif
