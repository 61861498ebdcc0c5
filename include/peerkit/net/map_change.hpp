// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What the watchers of maps get.
#ifndef PEERKIT_NET_MAP_CHANGE_HPP
#define PEERKIT_NET_MAP_CHANGE_HPP

#include <peerkit/detail/config.hpp>

#include <cstdint>
#include <optional>
#include <string>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// The present state of a key of a map that has changed.
/// @par Example
/// @code
/// auto const show_it = [](net::map_change const& change) { log(change.key, change.value.value_or("erased")); };
/// @endcode
struct map_change {
    std::string key{};
    std::optional<std::string> value{};  ///< none if the key has no value any more, or is the name of a counter
    std::optional<std::int64_t> count{}; ///< the sum, if the key is the name of a counter
};

} // namespace net
PEERKIT_END_NAMESPACE

#endif
