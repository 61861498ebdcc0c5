// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The warning that stands in for the calls that a slow handler has missed.
#ifndef PEERKIT_NODE_IO_SLOW_HANDLER_WARNING_HPP
#define PEERKIT_NODE_IO_SLOW_HANDLER_WARNING_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/strategy.hpp>
#include <peerkit/io/error.hpp>

#include <cstddef>
#include <string>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

[[nodiscard]] inline discovery::notice slow_handler_warning(std::string const& name, std::size_t dropped) {
    return {discovery::notice::severity::warning,
            {net_error::handler_lagged, dropped},
            name + " is too slow and missed " + std::to_string(dropped) + " calls",
            true};
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
