// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The network between simulated nodes: latency, loss, duplication, reordering, corruption, cuts and partitions.
#ifndef PEERKIT_SIM_NETWORK_HPP
#define PEERKIT_SIM_NETWORK_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/rng.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/sim/trace.hpp>
#include <peerkit/sim/uplink.hpp>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

/// How a link behaves in one direction. Probabilities are in millionths, see `percent`, and drawn for each datagram.
struct link_conditions {
    duration latency_min = std::chrono::microseconds{200}; ///< one way, drawn for each datagram between this ...
    duration latency_max = std::chrono::milliseconds{2};   ///< ... and this
    std::uint32_t loss = 0;                                ///< datagrams that never arrive; streams send them again
    std::uint32_t duplicate = 0; ///< datagrams that arrive twice, each copy with its own latency
    std::uint32_t reorder = 0;   ///< datagrams that are delayed by up to `reorder_delay` more
    duration reorder_delay = std::chrono::milliseconds{50};
    std::uint32_t corrupt = 0; ///< datagrams in which one bit is flipped

    [[nodiscard]] friend bool operator==(link_conditions const&, link_conditions const&) noexcept = default;
};

/// Converts per cent to the millionths of `link_conditions`: `percent(20)` is 200,000.
[[nodiscard]] constexpr std::uint32_t percent(std::uint32_t value) noexcept { return value * 10'000; }

/// What the network does with one datagram.
struct datagram_fate {
    /// How it ends.
    enum class end : std::uint8_t { delivered, cut, blocked, lost };
    end how = end::delivered;
    std::uint8_t copies = 1; ///< if it is delivered
    bool corrupted = false;  ///< the first copy is damaged
    bool reordered = false;
    std::array<duration, 2> delay{}; ///< of each copy
};

/// The network of a simulated cluster; `world::net()` returns it. All faults can be changed at any time. A datagram
/// that was sent before a link is cut still arrives. Not thread safe.
///
/// @par Example
/// @code
/// auto& net = world.net();
/// net.set_default({.loss = sim::percent(20)});
/// net.cut(3, 4);                      // 3 no longer reaches 4; 4 still reaches 3
/// net.partition({{0, 1, 2}, {3, 4}}); // the other nodes form a third group
/// net.heal();                         // ends cuts and partitions; the loss stays
/// @endcode
class network {
    struct override_ {
        std::uint64_t link;
        link_conditions conditions;
    };
    template <typename Links>
    [[nodiscard]] static auto find_link(Links& links, std::uint64_t link) noexcept {
        return std::lower_bound(links.begin(), links.end(), link,
                                [](override_ const& o, std::uint64_t wanted) { return o.link < wanted; });
    }

public:
    /// Sets the conditions of all links without conditions of their own.
    void set_default(link_conditions const& c) {
        default_ = sane(c);
        ++changes_;
    }
    /// Returns the conditions of all links without conditions of their own.
    [[nodiscard]] link_conditions const& default_conditions() const noexcept { return default_; }
    /// Sets the conditions from `from` to `to`; those of the other direction stay.
    void set_link(node_index from, node_index to, link_conditions const& c) {
        auto const at = find_link(links_, key(from, to));
        if (at != links_.end() && at->link == key(from, to)) {
            at->conditions = sane(c);
        } else {
            links_.insert(at, {key(from, to), sane(c)});
        }
        ++changes_;
    }
    /// Sets how much of what a node receives, or sends, gets lost in addition to the loss of the links, in millionths.
    /// @{
    void set_ingress_loss(node_index node, std::uint32_t loss) {
        at(node).ingress_loss = loss;
        ++changes_;
    }
    void set_egress_loss(node_index node, std::uint32_t loss) {
        at(node).egress_loss = loss;
        ++changes_;
    }
    /// @}

    /// Blocks the datagrams that a node sends and receives, or lets them pass again. Streams still work.
    void block_datagrams(node_index node, bool blocked = true) {
        at(node).datagrams_blocked = blocked;
        ++changes_;
    }

    /// Refuses the streams that a node opens, and those that others open to it, or accepts them again. Datagrams still
    /// pass, and open streams stay open.
    void refuse_streams(node_index node, bool refused = true) {
        at(node).streams_refused = refused;
        ++changes_;
    }

    /// Limits what all streams from one node to another one carry together, in bytes per second; 0 lifts the limit.
    /// Frames wait until it is their turn. Datagrams are not limited.
    void set_stream_rate(std::uint64_t bytes_per_second) noexcept { stream_rate_ = bytes_per_second; }
    /// Returns that limit.
    [[nodiscard]] std::uint64_t stream_rate() const noexcept { return stream_rate_; }

    /// Limits the bandwidth of every machine that has no uplink of its own. `set_stream_rate` applies in addition.
    void set_default_uplink(uplink const& link) noexcept {
        default_uplink_ = link;
        ++changes_;
    }
    /// Limits the bandwidth of one machine, which need not exist yet.
    void set_uplink(node_index node, uplink const& link) {
        if (uplinks_.size() <= node) uplinks_.resize(std::size_t{node} + 1);
        uplinks_[node] = link;
        ++changes_;
    }
    /// Returns the uplink that applies to a machine.
    [[nodiscard]] uplink uplink_of(node_index node) const noexcept {
        return node < uplinks_.size() ? uplinks_[node].value_or(default_uplink_) : default_uplink_;
    }
    /// Sets the default latency and the default uplink. Loss and other faults stay.
    void set_profile(link_profile profile) noexcept {
        using namespace std::chrono_literals;
        auto const set = [this](duration latency_min, duration latency_max, uplink const& link) {
            default_.latency_min = latency_min;
            default_.latency_max = latency_max;
            set_default_uplink(link);
        };
        switch (profile) {
        case link_profile::unlimited: return set(link_conditions{}.latency_min, link_conditions{}.latency_max, {});
        case link_profile::lan: return set(200us, 300us, {1'000'000'000, 1'250'000});
        case link_profile::regional: return set(14500us, 15500us, {200'000'000, 750'000});
        case link_profile::intercontinental: return set(49ms, 51ms, {50'000'000, 625'000});
        case link_profile::home: return set(18ms, 22ms, {10'000'000, 250'000});
        }
    }
    /// Returns how many datagrams a machine's full queue has dropped since `restore`. They also count as
    /// `world_statistics::lost`.
    [[nodiscard]] std::uint64_t queue_drops(node_index node) const noexcept {
        return node < nodes_.size() ? nodes_[node].queue.drops() : 0;
    }

    /// Cuts one direction: nothing gets from `from` to `to`. Streams between the two nodes stall.
    void cut(node_index from, node_index to) {
        auto const where = std::lower_bound(cuts_.begin(), cuts_.end(), key(from, to));
        if (where == cuts_.end() || *where != key(from, to)) cuts_.insert(where, key(from, to));
        ++changes_;
    }
    /// Ends the cut from `from` to `to`.
    void mend(node_index from, node_index to) {
        auto const where = std::lower_bound(cuts_.begin(), cuts_.end(), key(from, to));
        if (where != cuts_.end() && *where == key(from, to)) cuts_.erase(where);
        ++changes_;
    }
    /// Puts a node into a group. Nodes of different groups do not reach each other. All nodes start in group 0.
    void set_group(node_index node, std::uint32_t group) {
        at(node).group = group;
        ++changes_;
    }
    /// Splits the network: each list becomes a group of its own, and all other nodes form one more group.
    void partition(std::initializer_list<std::vector<node_index>> groups) {
        for (per_node& n : nodes_) n.group = 0;
        std::uint32_t group = 0;
        for (auto const& members : groups) {
            ++group;
            for (node_index const member : members) at(member).group = group;
        }
        ++changes_;
    }
    /// Ends all partitions and cuts. Link conditions, losses and blocks stay.
    void heal() {
        for (per_node& n : nodes_) n.group = 0;
        cuts_.clear();
        ++changes_;
    }
    /// Ends every fault. Links have the default latency of `link_conditions` again, and unlimited bandwidth.
    void restore() { *this = network{changes_ + 1, nodes_.size()}; }

    /// Returns true if nothing gets from `from` to `to` because of a cut or a partition.
    [[nodiscard]] bool is_cut(node_index from, node_index to) const noexcept {
        if (nodes_[from].group != nodes_[to].group) return true;
        return !cuts_.empty() && std::binary_search(cuts_.begin(), cuts_.end(), key(from, to));
    }
    /// Returns the conditions from `from` to `to`.
    [[nodiscard]] link_conditions const& conditions(node_index from, node_index to) const noexcept {
        if (links_.empty()) return default_;
        auto const at = find_link(links_, key(from, to));
        return at != links_.end() && at->link == key(from, to) ? at->conditions : default_;
    }
    /// Returns true if the datagrams of the node are blocked.
    [[nodiscard]] bool datagrams_blocked(node_index node) const noexcept { return nodes_[node].datagrams_blocked; }
    /// Returns true if one of the two nodes refuses streams.
    [[nodiscard]] bool streams_refused(node_index from, node_index to) const noexcept {
        return nodes_[from].streams_refused || nodes_[to].streams_refused;
    }
    /// Returns true if the node has a loss of its own, or its datagrams are blocked.
    [[nodiscard]] bool impaired(node_index node) const noexcept {
        per_node const& n = nodes_[node];
        return n.datagrams_blocked || (n.ingress_loss | n.egress_loss) != 0;
    }
    /// Returns a number that grows with every change of the network.
    [[nodiscard]] std::uint64_t changes() const noexcept { return changes_; }
    /// Returns true if no fault is set. Latency is not a fault.
    [[nodiscard]] bool calm() const noexcept {
        auto const fair = [](link_conditions const& c) { return (c.loss | c.duplicate | c.reorder | c.corrupt) == 0; };
        if (!fair(default_) || !cuts_.empty()) return false;
        for (override_ const& o : links_) {
            if (!fair(o.conditions)) return false;
        }
        for (per_node const& n : nodes_) {
            if (n.group != nodes_.front().group || n.datagrams_blocked || n.streams_refused ||
                (n.ingress_loss | n.egress_loss) != 0)
                return false;
        }
        return true;
    }

    /// Creates the state for nodes up to and including `node`. `world` calls it.
    void know(node_index node) {
        if (nodes_.size() <= node) nodes_.resize(std::size_t{node} + 1);
    }

    /// Returns the queue of a machine's uplink. `world` calls it.
    [[nodiscard]] detail::uplink_queue& queue_of(node_index node) noexcept { return nodes_[node].queue; }

    /// Draws how long something takes from `from` to `to`.
    template <Rng R>
    [[nodiscard]] duration draw_latency(node_index from, node_index to, R& rng) const noexcept {
        link_conditions const& c = conditions(from, to);
        return c.latency_min + uniform(rng, c.latency_max - c.latency_min + duration{1});
    }
    /// Draws whether a packet from `from` to `to` gets lost, be it a datagram or part of a stream.
    template <Rng R>
    [[nodiscard]] bool draw_loss(node_index from, node_index to, R& rng) const noexcept {
        bool const on_way_out = happens(rng, nodes_[from].egress_loss);
        bool const on_link = happens(rng, conditions(from, to).loss);
        bool const on_way_in = happens(rng, nodes_[to].ingress_loss);
        return on_way_out || on_link || on_way_in;
    }
    /// Draws what happens to a datagram from `from` to `to`.
    template <Rng R>
    [[nodiscard]] datagram_fate draw_fate(node_index from, node_index to, R& rng) const noexcept {
        if (nodes_[from].datagrams_blocked || nodes_[to].datagrams_blocked) return {datagram_fate::end::blocked};
        if (is_cut(from, to)) return {datagram_fate::end::cut};
        if (draw_loss(from, to, rng)) return {datagram_fate::end::lost};
        datagram_fate fate;
        link_conditions const& c = conditions(from, to);
        fate.copies = happens(rng, c.duplicate) ? 2 : 1;
        for (std::size_t i = 0; i < fate.copies; ++i) {
            fate.delay[i] = draw_latency(from, to, rng);
            if (happens(rng, c.reorder)) {
                fate.reordered = true;
                fate.delay[i] += uniform(rng, c.reorder_delay + duration{1});
            }
        }
        fate.corrupted = happens(rng, c.corrupt);
        return fate;
    }

    /// Creates a network without faults.
    network() = default;

private:
    struct per_node {
        std::uint32_t group = 0;
        std::uint32_t ingress_loss = 0;
        std::uint32_t egress_loss = 0;
        bool datagrams_blocked = false;
        bool streams_refused = false;
        detail::uplink_queue queue{};
    };

    network(std::uint64_t changes, std::size_t nodes) : nodes_(nodes), changes_{changes} {}

    [[nodiscard]] static constexpr std::uint64_t key(node_index from, node_index to) noexcept {
        return std::uint64_t{from} << 32U | to;
    }
    /// A latency is at least one nanosecond, so an answer never arrives before it was sent.
    [[nodiscard]] static link_conditions sane(link_conditions c) noexcept {
        c.latency_min = std::max(c.latency_min, duration{1});
        c.latency_max = std::max(c.latency_max, c.latency_min);
        return c;
    }
    per_node& at(node_index node) {
        know(node);
        return nodes_[node];
    }

    link_conditions default_{};
    std::vector<override_> links_;    // sorted by link
    std::vector<std::uint64_t> cuts_; // sorted
    std::vector<per_node> nodes_;
    std::uint64_t changes_ = 0;
    std::uint64_t stream_rate_ = 0;
    uplink default_uplink_{};
    std::vector<std::optional<uplink>> uplinks_; // by node
};

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
