// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// How the nodes of a simulated cluster search for others.
#ifndef PEERKIT_SIM_DISCOVERY_SOURCE_HPP
#define PEERKIT_SIM_DISCOVERY_SOURCE_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/node/detail/own_announcement.hpp>

#include <cstdint>
#include <optional>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

/// The result of a search: candidates or an error.
using discovery_answer = result<std::vector<discovery::candidate>>;

/// How one node searches for others. The cluster calls `begin` when the node asks for discovery, and then `resume` at
/// each time that they return, until there is an answer. All times are on the clock of the node. Pass an object to
/// `world::set_discovery`.
///
/// @par Example
/// @code
/// struct nothing_found : sim::discovery_source {
///     progress begin(time_point now) override { return {now + 50ms, std::nullopt}; }
///     progress resume(time_point) override { return {never, sim::discovery_answer{}}; }
/// };
/// world.set_discovery(3, std::make_unique<nothing_found>());
/// @endcode
class discovery_source {
public:
    /// What a search has come to.
    struct progress {
        time_point again = never;               ///< when to call `resume`, if there is no answer yet
        std::optional<discovery_answer> answer; ///< the result; ends this search
        time_point hint = never;                ///< with `answer`: when to search again early
        /// With `answer`: search again as soon as the announcement of the node has another incarnation than this.
        std::optional<std::uint64_t> announced{};
    };
    discovery_source() = default;
    discovery_source(discovery_source const&) = delete;
    discovery_source& operator=(discovery_source const&) = delete;
    virtual ~discovery_source() = default;
    /// Gives access to the announcement of the node, if nodes of this cluster have one.
    virtual void attach(peerkit::node::announcing_node) {}
    /// Begins a search, and abandons one that is under way.
    [[nodiscard]] virtual progress begin(time_point now) = 0;
    /// Continues a search.
    [[nodiscard]] virtual progress resume(time_point now) = 0;
    /// Returns what an unfinished search has found so far; see `discovery::partial_answer_of`.
    [[nodiscard]] virtual std::vector<discovery::candidate> take_partial_answer() { return {}; }
};

/// What a strategy gets for one effect, and how long that takes.
struct effect_reply {
    discovery::outcome what{};
    duration after{};
};

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
