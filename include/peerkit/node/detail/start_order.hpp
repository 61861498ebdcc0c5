// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The steps in which a node starts.
#ifndef PEERKIT_NODE_DETAIL_START_ORDER_HPP
#define PEERKIT_NODE_DETAIL_START_ORDER_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>

#include <chrono>
#include <cstdint>
#include <optional>

PEERKIT_BEGIN_NAMESPACE
namespace node {

/// A step of the start.
enum class start_step : std::uint8_t {
    idle,        ///< not started
    discovering, ///< the discovery strategies run; no node is contacted yet
    recalling,   ///< the node adds peers of its last run
    keeping,     ///< the node waits until its new incarnation is stored
    listening,   ///< the node begins to handle incoming packets
    announcing,  ///< the node contacts all nodes that it knows
    done,        ///< the start is complete
};

/// Leads a node through its start: it runs discovery, adds peers of its last run, stores its new incarnation, begins to
/// listen, and then contacts all nodes that it knows. So it can answer the others when they learn of it. A `node_logic`
/// has one of these inside; `node_core::starting` returns the present step.
///
/// The start waits one second for discovery and five for the store. Then it goes on without them, and takes their
/// results later. If another node contacts this one before, it does not wait at all.
///
/// @par Example
/// @code
/// node::start_order order;
/// order.begin(now, false); // without a store
/// order.discovered();
/// while (auto const step = order.next(now)) log(*step == node::start_step::listening); // false, true, false
/// order.announced();
/// @endcode
class start_order {
public:
    /// How long the start waits for discovery.
    static constexpr duration discovery_patience = std::chrono::seconds{1};
    /// How long the start waits for the store.
    static constexpr duration store_patience = std::chrono::seconds{5};

    /// Begins the start. Can be called once.
    /// @param now       the present time
    /// @param has_store wait until `kept` is called
    void begin(time_point now, bool has_store) noexcept {
        step_ = start_step::discovering;
        kept_ = !has_store;
        discovery_until_ = saturating_add(now, discovery_patience);
        store_until_ = saturating_add(now, store_patience);
    }
    /// Notes that discovery has ended, with or without an error.
    void discovered() noexcept { discovered_ = true; }
    /// Notes that the new incarnation is stored, or that the store has failed.
    void kept() noexcept { kept_ = true; }
    /// Notes that this node is in contact with another one, so that it need not wait any more.
    void joined() noexcept { discovered_ = kept_ = true; }
    /// Notes that all known nodes were contacted.
    void announced() noexcept {
        if (step_ == start_step::announcing) step_ = start_step::done;
    }

    /// Returns the step that begins now: `recalling`, `listening` or `announcing`, each once and in this order. Call it
    /// again until it returns nothing.
    [[nodiscard]] std::optional<start_step> next(time_point now) noexcept {
        switch (step_) {
        case start_step::discovering:
            if (!discovered_ && now < discovery_until_) return std::nullopt;
            return step_ = start_step::recalling;
        case start_step::recalling: step_ = start_step::keeping; [[fallthrough]];
        case start_step::keeping:
            if (!kept_ && now < store_until_) return std::nullopt;
            return step_ = start_step::listening;
        case start_step::listening: return step_ = start_step::announcing;
        default: return std::nullopt;
        }
    }
    /// Returns when to call `next` again if nothing happens before.
    [[nodiscard]] time_point deadline() const noexcept {
        switch (step_) {
        case start_step::discovering: return discovery_until_;
        case start_step::keeping: return store_until_;
        default: return never;
        }
    }

    /// Returns the present step.
    [[nodiscard]] start_step step() const noexcept { return step_; }
    /// Returns true if the node handles incoming packets.
    [[nodiscard]] bool listening() const noexcept { return step_ >= start_step::listening; }
    /// Returns true if the first run of discovery has ended, or the node does not wait for it any more.
    [[nodiscard]] bool has_discovered() const noexcept { return discovered_; }
    /// Returns true while the node must not send anything because its incarnation is not stored yet.
    [[nodiscard]] bool store_awaited() const noexcept { return !kept_ && !listening(); }

private:
    start_step step_ = start_step::idle;
    bool discovered_ = false;
    bool kept_ = true;
    time_point discovery_until_ = never;
    time_point store_until_ = never;
};

} // namespace node
PEERKIT_END_NAMESPACE

#endif
