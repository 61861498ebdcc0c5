// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Joins the completions of concurrent calls.
#ifndef PEERKIT_DATA_MAPS_PARTITION_WHEN_ALL_HPP
#define PEERKIT_DATA_MAPS_PARTITION_WHEN_ALL_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <functional>
#include <memory>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// Returns a handler for any `result`. Once it or its copies have been called `count` times, it calls `done` with the
/// last error, if any. `count` must be positive.
[[nodiscard]] inline auto when_all(std::size_t count, std::function<void(result<void>)> done) {
    struct progress {
        std::size_t remaining;
        std::function<void(result<void>)> done;
        result<void> outcome{};
    };
    return [all = std::make_shared<progress>(progress{count, std::move(done)})](auto const& outcome) {
        if (!outcome) all->outcome = fail(outcome.error());
        if (--all->remaining == 0) all->done(all->outcome);
    };
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
