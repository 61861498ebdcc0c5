// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Looks up the host names of nodes that a registry lists.
#ifndef PEERKIT_REGISTRY_DETAIL_LISTED_NAMES_HPP
#define PEERKIT_REGISTRY_DETAIL_LISTED_NAMES_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/detail/host_lookups.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/strategy.hpp>
#include <peerkit/registry/protocol.hpp>

#include <cstddef>
#include <string>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

/// Looks up the host names of one list at a time, each name once. Nodes whose name has no address are left out, and
/// `listed::missing` reports them. Not thread-safe.
class listed_names {
public:
    static constexpr std::size_t most = 64;     ///< host names; the nodes of further ones are left out
    static constexpr std::size_t most_told = 3; ///< names in `missing`; of further ones, only their number

    /// @param first    the lookups use this ticket and those after it
    /// @param timeout  for one name
    [[nodiscard]] PEERKIT_DECL discovery::step begin(listed list, discovery::ticket first, duration timeout);

    /// Takes the outcome of one lookup.
    /// @returns true if it was the last one
    [[nodiscard]] bool resume(discovery::ticket which, discovery::outcome got) {
        return lookups_.take(which, got) && finished();
    }
    /// Returns true if no lookup is pending. Then call `take`.
    [[nodiscard]] bool finished() const noexcept { return lookups_.finished(); }

    /// Returns the list. The nodes whose names were found are in `listed::found`.
    [[nodiscard]] PEERKIT_DECL listed take();

private:
    PEERKIT_DECL void leave_out(std::string const& what);

    listed list_{}; ///< `names` is sorted by host name
    discovery::host_lookups lookups_{{}};
};

} // namespace registry
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/registry/detail/listed_names.ipp>
#endif

#endif
