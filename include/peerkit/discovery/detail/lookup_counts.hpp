// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Results of the name lookups in one run of a DNS strategy.
#ifndef PEERKIT_DISCOVERY_DETAIL_LOOKUP_COUNTS_HPP
#define PEERKIT_DISCOVERY_DETAIL_LOOKUP_COUNTS_HPP

#include <peerkit/detail/config.hpp>

#include <cstddef>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {

/// Counts the results of the name lookups in one run of a DNS strategy.
struct lookup_counts {
    std::size_t asked = 0;           ///< the sum of the next five
    std::size_t found = 0;           ///< names with addresses
    std::size_t holes = 0;           ///< names that do not exist, or have no usable address
    std::size_t server_failures = 0; ///< the name server reported a failure
    std::size_t timeouts = 0;        ///< the name server did not answer
    std::size_t cut_off = 0;         ///< no result yet when the time for the whole run was over
    std::size_t remembered = 0;      ///< names without an answer that kept the addresses of an earlier run

    /// Returns true if the name server has answered for every name.
    [[nodiscard]] constexpr bool certain() const noexcept {
        return server_failures == 0 && timeouts == 0 && cut_off == 0;
    }
    [[nodiscard]] friend bool operator==(lookup_counts const&, lookup_counts const&) noexcept = default;
};

} // namespace discovery

PEERKIT_END_NAMESPACE

#endif
