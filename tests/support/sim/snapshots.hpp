// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Snapshots of the machines of a `world`. Nodes cannot be copied, but they are deterministic, so a twin that has had
// the same inputs is an exact image. Taking a snapshot stops its inputs, and a revert puts it in the place of the node.
#ifndef PEERKIT_TESTS_SUPPORT_SIM_SNAPSHOTS_HPP
#define PEERKIT_TESTS_SUPPORT_SIM_SNAPSHOTS_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/outbox.hpp>
#include <peerkit/sim/world.hpp>
#include <support/sim/world_extension.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

/// What the steady clock of a machine shows after `snapshots::revert`.
enum class revert_clock : std::uint8_t {
    shows_gap, ///< it has kept running, so the node sees the time since the snapshot as a jump
    hides_gap, ///< it continues from the snapshot
};

/// The snapshots of one world; see `snapshots_of`.
template <SimulatedNode Node>
class snapshots final : public detail::world_extension<Node> {
public:
    explicit snapshots(world<Node>& extended) : detail::world_extension<Node>{extended} {}

    /// Allows one snapshot in each run of node `i`, from its next start on. The node need not exist yet. Until the
    /// snapshot, a twin of the node gets all its inputs: the factory, and every function given to `call`, is called for
    /// the twin first and then for the node. Has no effect on nodes that are whole processes.
    void allow(node_index i) { revertible_.push_back(i); }
    /// Takes a snapshot of a node's memory and stored state. Returns false if the node is down or leaving, or if
    /// `allow` does not allow one.
    bool take(node_index i) {
        if (this->busy() || twin_of(i) == nullptr || this->owner().leaving(i)) return false;
        resident<Node>& r = this->resident_of(i);
        snapshot& image = snapshots_[i];
        audit<Node>& checks = this->world_audit();
        if (checks.digest(*image.twin, true) != checks.digest(*r.node, true))
            checks.violate(i, "differs from its twin: the node or a function given to `call` is not deterministic");
        image.taken_at = this->owner().clock_of(i);
        image.streams = this->streams().ids(i);
        image.discovering = r.discovering;
        image.state = revertible(r);
        return true;
    }
    /// Reverts a node to its snapshot, as a hypervisor does. This counts as a new run, and its streams break. Returns
    /// false if the present run has no snapshot, or the node is leaving.
    bool revert(node_index i, revert_clock clock = revert_clock::shows_gap) {
        auto const found = snapshots_.find(i);
        if (this->busy() || found == snapshots_.end() || found->second.taken_at == never || this->owner().leaving(i))
            return false;
        snapshot image = std::move(found->second);
        this->replace_node(i, std::move(image.twin));

        resident<Node>& r = this->resident_of(i);
        revertible(r) = std::move(image.state);
        reverted_at_[i] = this->owner().elapsed();
        if (clock == revert_clock::hides_gap) r.clock.leap(image.taken_at - this->owner().clock_of(i));
        for (gossip::stream_id const stream : image.streams) this->streams().restore_broken(i, stream);
        if (image.discovering) this->begin_discovery(i);
        this->arm(i);
        this->world_audit().impair();
        return true;
    }
    /// Returns the value of `world::elapsed()` at the node's last revert, if there was one.
    [[nodiscard]] std::optional<duration> reverted_at(node_index i) const {
        auto const found = reverted_at_.find(i);
        return found != reverted_at_.end() ? std::optional{found->second} : std::nullopt;
    }
    /// Returns the twin that still follows the node's inputs; null if there is none.
    [[nodiscard]] Node* twin_of(node_index i) const noexcept {
        auto const found = snapshots_.find(i);
        return found != snapshots_.end() && found->second.taken_at == never ? found->second.twin.get() : nullptr;
    }

private:
    /// The values of `revertible()`.
    using revertible_values =
        std::tuple<std::vector<std::byte>, std::uint64_t, std::uint64_t, view_memory,
                   std::set<std::array<std::uint64_t, 3>>, std::uint64_t, std::uint64_t, std::uint64_t, time_point>;
    struct snapshot {
        std::unique_ptr<Node> twin;
        time_point taken_at = never; ///< on the node's clock
        std::vector<gossip::stream_id> streams;
        bool discovering = false;
        revertible_values state;
    };

    /// Returns what goes back with a snapshot: the stored state, and what the audit remembers of the node's past.
    [[nodiscard]] static auto revertible(resident<Node>& r) noexcept {
        return std::tie(r.stored, r.stored_incarnation, r.last_incarnation, r.views, r.broadcasts, r.relayed, r.checked,
                        r.checks_charged, r.checked_at);
    }

    void before_start(node_index i) override {
        if (NodeIsProcess<Node> || std::ranges::find(revertible_, i) == revertible_.end()) return;
        snapshots_[i].twin = this->make_node(i);
    }
    void on_end(node_index i) override { snapshots_.erase(i); }
    /// Gives an input to the twin of a node, if it has one, and discards its actions.
    void before_call(node_index i, typename detail::world_hooks<Node>::input const& call, byte_span packet) override {
        Node* const twin = twin_of(i);
        if (twin == nullptr) return;
        saved_packet_.assign(packet.begin(), packet.end()); // nodes decrypt in place
        call(*twin, this->owner().clock_of(i), twin_out_);
        twin_out_.clear();
        std::copy(saved_packet_.begin(), saved_packet_.end(), packet.begin());
    }

    std::vector<node_index> revertible_;
    std::map<node_index, snapshot> snapshots_;
    std::map<node_index, duration> reverted_at_;
    gossip::outbox twin_out_;
    std::vector<std::byte> saved_packet_;
};

/// Returns the snapshots of a world.
///
/// @par Example
/// @code
/// sim::snapshots_of(world).allow(3); // before node 3 starts
/// world.at(1min, [&] { sim::snapshots_of(world).take(3); });
/// world.at(2min, [&] { sim::snapshots_of(world).revert(3); });
/// @endcode
template <SimulatedNode Node>
[[nodiscard]] snapshots<Node>& snapshots_of(world<Node>& extended) {
    return detail::world_extension<Node>::template attach<snapshots<Node>>(extended);
}

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
