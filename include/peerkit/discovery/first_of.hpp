// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A discovery strategy that tries several strategies in order.
#ifndef PEERKIT_DISCOVERY_FIRST_OF_HPP
#define PEERKIT_DISCOVERY_FIRST_OF_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/detail/nested.hpp>
#include <peerkit/discovery/strategy.hpp>

#include <utility>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {

/// Tries strategies in order of preference, and stops at the first one that has led to a live member. A source that
/// lists only this node, or only machines that do not respond, therefore never hides the next one. Each run begins with
/// the first strategy again, and answers with the candidates of all that it has tried.
///
/// In a node's first run, any candidate other than the node itself is enough, so fallbacks are not consulted if the
/// preferred source works. Without a node, any candidate is always enough. See `set_candidate_check_in`.
///
/// If a strategy has not answered after 250 ms, the next one starts alongside it, and the node contacts the fallback's
/// peers in the meantime. A strategy that found peers in the previous run also gets twice the time it needed then, up
/// to 5 s in total.
///
/// Each failure becomes a notice. If no strategy finds a peer, the run succeeds with an empty list; if all failed, it
/// fails with `all_failed`.
///
/// @par Example
/// @code
/// config.discovery = discovery::first_of{discovery::mdns::create(), discovery::static_list::create("db1, db2")};
/// @endcode
template <typename... Strategies>
class first_of : public detail::list_strategy<strategy_list<Strategies...>> {
    static_assert(sizeof...(Strategies) > 0, "peerkit: first_of needs at least one strategy");
    // One sentence for each member that one of them lacks; the compiler names the strategy.
    static_assert((check_strategy<Strategies>() && ...));

public:
    /// Takes over the strategies.
    explicit first_of(Strategies... strategies) noexcept
        : detail::list_strategy<strategy_list<Strategies...>>{detail::list_order::first_of, std::move(strategies)...} {}
};

/// Accepts the result of `create` in place of a strategy; see `checked`.
template <typename... Strategies>
first_of(Strategies...) -> first_of<detail::strategy_for<Strategies>...>;

} // namespace discovery

PEERKIT_END_NAMESPACE

#endif
