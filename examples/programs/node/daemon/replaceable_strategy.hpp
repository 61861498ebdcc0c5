// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A discovery strategy that another one can replace while the node runs.
#ifndef PEERKIT_NODE_REPLACEABLE_STRATEGY_HPP
#define PEERKIT_NODE_REPLACEABLE_STRATEGY_HPP

#include <peerkit/discovery/any_strategy.hpp>

#include <memory>
#include <string_view>
#include <utility>

namespace node_program {

/// Put a strategy into `next`, and it takes over with the next search. Everything happens on the node's executor.
class replaceable_strategy {
public:
    using strategy = peerkit::discovery::any_strategy;

    replaceable_strategy(strategy first, std::shared_ptr<strategy> next)
        : now_{std::move(first)}, next_{std::move(next)} {}

    [[nodiscard]] std::string_view name() const noexcept { return now_.name(); }
    [[nodiscard]] peerkit::discovery::step begin(peerkit::time_point now) {
        if (*next_) now_ = std::exchange(*next_, {});
        return now_.begin(now);
    }
    [[nodiscard]] peerkit::discovery::step resume(peerkit::discovery::ticket which, peerkit::discovery::outcome got,
                                                  peerkit::time_point now) {
        return now_.resume(which, std::move(got), now);
    }
    [[nodiscard]] peerkit::discovery::step farewell(peerkit::time_point now) { return now_.farewell(now); }
    [[nodiscard]] auto take_partial_answer() { return now_.take_partial_answer(); }

private:
    strategy now_;
    std::shared_ptr<strategy> next_;
};

} // namespace node_program

#endif
