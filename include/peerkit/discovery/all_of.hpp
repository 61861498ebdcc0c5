// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A discovery strategy that runs several strategies at the same time.
#ifndef PEERKIT_DISCOVERY_ALL_OF_HPP
#define PEERKIT_DISCOVERY_ALL_OF_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/detail/nested.hpp>
#include <peerkit/discovery/strategy.hpp>

#include <utility>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {

/// Runs all strategies at the same time and merges what they find, as `merge_duplicates` does. If two strategies find
/// the same node, the facts of the earlier one have priority.
///
/// A run ends when all strategies have ended, but after 250 ms the node contacts peers as they are found. The run
/// succeeds if at least one strategy succeeded; the failures of the others become notices. If all failed, it fails with
/// `all_failed`.
///
/// @par Example
/// @code
/// config.discovery = discovery::all_of{discovery::static_list::create("db1, db2"), discovery::mdns::create()};
/// @endcode
template <typename... Strategies>
class all_of : public detail::list_strategy<strategy_list<Strategies...>> {
    static_assert(sizeof...(Strategies) > 0, "peerkit: all_of needs at least one strategy");
    // One sentence for each member that one of them lacks; the compiler names the strategy.
    static_assert((check_strategy<Strategies>() && ...));

public:
    /// Takes over the strategies.
    explicit all_of(Strategies... strategies) noexcept
        : detail::list_strategy<strategy_list<Strategies...>>{detail::list_order::all_of, std::move(strategies)...} {}
};

/// Accepts the result of `create` in place of a strategy; see `checked`.
template <typename... Strategies>
all_of(Strategies...) -> all_of<detail::strategy_for<Strategies>...>;

} // namespace discovery

PEERKIT_END_NAMESPACE

#endif
