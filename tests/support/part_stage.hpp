// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A test fixture that exposes the engine's context, so that one component can be tested in isolation.
#ifndef PEERKIT_TESTS_SUPPORT_PART_STAGE_HPP
#define PEERKIT_TESTS_SUPPORT_PART_STAGE_HPP

#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/outbox.hpp>

#include <utility>

#include "stage.hpp"

namespace tests {

namespace parts = peerkit::gossip::detail;

/// A view with the dependencies that tests of single components need.
using engine_view = parts::component<parts::connection_table, parts::own_record, parts::path_selector,
                                     parts::policy_calls, parts::prober, parts::transport, parts::updates>::context;

template <typename Policies>
struct open_engine : peerkit::gossip::engine<Policies> {
    using peerkit::gossip::engine<Policies>::engine;

    [[nodiscard]] engine_view context() { return static_cast<parts::engine_context&>(*this); }
    using peerkit::gossip::engine<Policies>::enter;
};

/// A started engine that, with the default tunables, sends nothing on its own.
template <typename Policies = fake_policies<>>
struct part_stage : basic_stage<open_engine<Policies>> {
    using base = basic_stage<open_engine<Policies>>;

    template <typename... More>
    explicit part_stage(peerkit::gossip::tunables const& t = quiet(), More&&... more)
        : base{with(t), std::forward<More>(more)...} {
        started = base::start();
    }

    [[nodiscard]] engine_view context() { return (**this).context(); }
    /// Calls `f(context)` as if it were an input of the engine, and collects the resulting actions.
    template <typename F>
    void use(F&& f) {
        base::call([&](auto& engine, peerkit::time_point now, peerkit::gossip::outbox& out) {
            engine.enter(now, &out);
            engine_view node = engine.context();
            f(node);
            return 0;
        });
    }

    bool started = false;
};

} // namespace tests

#endif
