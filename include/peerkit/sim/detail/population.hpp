// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The nodes of a simulated cluster, with everything that the cluster keeps about each of them.
#ifndef PEERKIT_SIM_DETAIL_POPULATION_HPP
#define PEERKIT_SIM_DETAIL_POPULATION_HPP

#include <peerkit/core/address_class.hpp>
#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/node/remembered_peer.hpp>
#include <peerkit/sim/birth.hpp>
#include <peerkit/sim/detail/virtual_time.hpp>
#include <peerkit/sim/discovery_source.hpp>
#include <peerkit/sim/invariants.hpp>
#include <peerkit/sim/simulated_node.hpp>
#include <peerkit/sim/statistics.hpp>
#include <peerkit/sim/trace.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <numeric>
#include <optional>
#include <set>
#include <unordered_map>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

/// A further network interface of a simulated machine. It reaches only its own subnet.
struct simulated_interface {
    ip_prefix on{}; ///< its address and the prefix length of its subnet
    bool up = true;
};

/// One node of a simulated cluster, over all its runs.
template <SimulatedNode Node>
struct alignas(64) resident {
    // What every call needs comes first.
    std::unique_ptr<Node> node; ///< null while down
    node_clock clock;
    bool paused = false;
    bool waits_for_cpu = false;
    bool leaving = false;
    bool gone_for_good = false; ///< the node reported `self_left`
    bool machine_down = false;
    bool first_interface_up = true;
    bool retired = false; ///< can never be restarted
    std::uint32_t stuck = 0;
    time_point last_tick = never;
    time_point armed_for = never;
    std::uint64_t last_incarnation = 0;
    node_statistics stats;
    std::uint64_t checks_charged = 0; ///< signature checks of this run that `stats` includes
    std::uint64_t window = 0;         ///< number of the period that the next three counts are for
    std::uint32_t timer_datagrams = 0;
    std::uint32_t received = 0;
    std::uint32_t received_before = 0;
    std::uint64_t bytes_window = 0; ///< number of the period in which `bytes` were sent
    std::uint64_t bytes = 0;
    std::uint64_t relayed = 0;               ///< bytes passed on for others, up to the last check
    std::uint64_t checked = 0;               ///< signatures, up to the last check
    time_point checked_at{};                 ///< on the node's clock
    time_point looked{};                     ///< when discovery last began, or the node was resumed
    std::vector<std::uint64_t> destinations; ///< one bit per node: this node may send to it
    std::vector<ip_endpoint> foreign;        ///< known addresses without a node
    view_memory views;
    std::set<std::array<std::uint64_t, 3>> broadcasts; ///< delivered: origin, session, sequence
    minted_incarnations minted;
    birth self;
    node_id id;
    time_point ended{};            ///< end of its last run
    node_index successor = nobody; ///< took its place through `replace`
    std::vector<std::byte> stored;
    std::uint64_t stored_incarnation = 0;
    std::vector<node::remembered_peer> remembered;
    std::unique_ptr<discovery_source> discovery; ///< null: the default
    std::uint32_t discovery_run = 0;
    bool discovering = false;
    bool answered_partially = false; ///< in the current search, so the node may ask for the next one early
    bool search_again = false;       ///< the node did so
    std::vector<discovery::candidate> last_answer; ///< of `discovery`, since the node started
    std::optional<discovery_answer> answer;        ///< found, but not delivered yet
    time_point discovery_hint = never;             ///< when to report that something watched has changed
    std::optional<std::uint64_t> announced;        ///< report an announcement with another incarnation
    std::size_t view_size = 0;                     ///< at the last check
    std::vector<occurrence> waiting;               ///< while paused, or before it listens
    std::size_t waiting_datagrams = 0;
    std::vector<simulated_interface> interfaces; ///< without the first one

    /// Returns true if the process exists but does not run.
    [[nodiscard]] bool suspended() const noexcept { return paused || waits_for_cpu; }
    /// Returns false for an `insider` that is dishonest now. The invariants do not limit what such a node sends.
    [[nodiscard]] bool honest() const noexcept {
        if constexpr (requires { node->dishonest(); }) {
            return node == nullptr || !node->dishonest();
        } else {
            return true;
        }
    }
};

/// Where a packet arrives, and the address that its receiver sees as its source.
struct simulated_route { ///< `nobody`: it does not arrive
    node_index to = nobody;
    ip_endpoint source{};
};

/// Stores the nodes of a `world` and finds them by number, id and address. Tests use `world`; of this class they need
/// only `endpoint_of`.
///
/// @par Example
/// @code
/// using nodes = sim::population<sim::default_node>;
/// world.set_seed_endpoints({nodes::endpoint_of(5)}); // 10.0.0.5:9000, whether or not node 5 exists yet
/// @endcode
template <SimulatedNode Node>
class population {
public:
    /// Returns the address that node `i` gets at its first start: 10.x.y.z, port 9000. `world::endpoint_of` returns the
    /// present one.
    [[nodiscard]] static ip_endpoint endpoint_of(node_index i) noexcept {
        auto const part = [i](unsigned shift) { return static_cast<std::uint8_t>(i >> shift & 0xffU); };
        return {ip_address::v4(10, part(16), part(8), part(0)), default_gossip_port};
    }

    /// Adds a node that is down.
    resident<Node>& add() {
        resident<Node>& made = residents_.emplace_back();
        places_.push_back(&made);
        if (!holders_.empty()) holders_.push_back(static_cast<node_index>(holders_.size()));
        return made;
    }
    /// Sets the id by which `index_of` finds node `i`.
    void set_id(node_index i, node_id const& id) {
        if constexpr (NodeIsProcess<Node>) track_identity(i, id);
        (*this)[i].id = id;
        found_.fill(nobody);
        by_id_.try_emplace(static_cast<std::uint64_t>(id.short_id()), i);
    }

    /// Returns the number of nodes, including those that are down.
    [[nodiscard]] std::size_t size() const noexcept { return residents_.size(); }
    /// Returns the state of node `i`.
    /// @{
    [[nodiscard]] resident<Node>& operator[](node_index i) noexcept { return *places_[i]; }
    [[nodiscard]] resident<Node> const& operator[](node_index i) const noexcept { return *places_[i]; }
    /// @}

    /// Iterates over all nodes, by number.
    /// @{
    [[nodiscard]] auto begin() const noexcept { return residents_.begin(); }
    [[nodiscard]] auto end() const noexcept { return residents_.end(); }
    /// @}

    /// Returns the node with that id; `nobody` if there never was one.
    [[nodiscard]] node_index index_of(node_id const& id) const noexcept {
        auto const key = static_cast<std::uint64_t>(id.short_id());
        node_index& last = found_[key % found_.size()];
        if (last < residents_.size() && residents_[last].id == id) return last;
        auto const at = by_id_.find(key);
        return at != by_id_.end() && residents_[at->second].id == id ? last = at->second : nobody;
    }
    /// Returns true if the id belongs or belonged to a machine that has changed or passed on its identity. The audit
    /// tracks members by machine, so it cannot follow such ids.
    [[nodiscard]] bool is_untracked(node_id const& id) const noexcept {
        if (!NodeIsProcess<Node> || untracked_.empty()) return false;
        auto const owner = by_id_.find(static_cast<std::uint64_t>(id.short_id()));
        return owner != by_id_.end() && untracked_.contains(owner->second);
    }
    /// Returns the node at that address; `nobody` if there is none.
    [[nodiscard]] node_index index_at(ip_endpoint const& where) const noexcept {
        byte_view const b = where.address.bytes();
        if (where.port != default_gossip_port) return nobody;
        if (b.size() != 4 || b[0] != std::byte{10}) {
            if (by_address_.empty()) return nobody;
            auto const at = by_address_.find(where.address);
            return at != by_address_.end() ? at->second : nobody;
        }
        node_index const number = number_of(where.address);
        if (number >= residents_.size()) return nobody;
        return holders_.empty() ? number : holders_[number];
    }

    /// Exchanges the first addresses of two nodes.
    void swap_addresses(node_index a, node_index b) {
        if (a == b) return;
        if (holders_.empty()) {
            holders_.resize(residents_.size());
            std::iota(holders_.begin(), holders_.end(), node_index{0});
        }
        for (node_index const i : {a, b}) former_.push_back({(*this)[i].self.where.address, i});
        std::swap((*this)[a].self.where, (*this)[b].self.where);
        for (node_index const i : {a, b}) holders_[number_of((*this)[i].self.where.address)] = i;
    }
    /// Calls `f(node)` for every node that had this first address before.
    template <typename F>
    void for_each_former(ip_address const& address, F&& f) const {
        for (auto const& [where, who] : former_) {
            if (where == address) f(who);
        }
    }
    /// Gives every machine this address on a private network of its own; see `world::share_address`.
    void share_address(ip_address const& address) { shared_.push_back(address); }
    /// Returns true if `share_address` was called with this address.
    [[nodiscard]] bool shares(ip_address const& address) const noexcept {
        return std::find(shared_.begin(), shared_.end(), address) != shared_.end();
    }

    /// Adds an interface. Returns false if its address is in 10.0.0.0/8 or already in use.
    bool add_interface(node_index i, ip_prefix const& on) {
        byte_view const b = on.address.bytes();
        if (b.empty() || (b.size() == 4 && b[0] == std::byte{10})) return false;
        if (!by_address_.emplace(on.address, i).second) return false;
        (*this)[i].interfaces.push_back({on});
        return true;
    }
    /// Moves an added interface to another machine, which prefers it from then on. Returns false if there is none.
    bool move_interface(ip_address const& address, node_index to) {
        auto const holder = by_address_.find(address);
        if (holder == by_address_.end()) return false;
        auto& from = (*this)[std::exchange(holder->second, to)].interfaces;
        auto const at =
            std::find_if(from.begin(), from.end(), [&](auto const& own) { return own.on.address == address; });
        simulated_interface const moved = *at;
        from.erase(at);
        (*this)[to].interfaces.insert((*this)[to].interfaces.begin(), moved);
        return true;
    }
    /// Takes an interface up or down. Returns false if the machine has no such address.
    bool set_interface(node_index i, ip_address const& address, bool up) {
        resident<Node>& r = (*this)[i];
        if (address == r.self.where.address) {
            if (r.first_interface_up != up) up ? --down_ : ++down_;
            r.first_interface_up = up;
            return true;
        }
        for (simulated_interface& one : r.interfaces) {
            if (one.on.address != address) continue;
            one.up = up;
            return true;
        }
        return false;
    }
    /// Returns where a packet from node `from` to `where` arrives. First addresses reach each other; all other
    /// addresses reach only their own subnet. There is no route if an interface on the way is down or missing.
    [[nodiscard]] simulated_route route(node_index from, ip_endpoint const& where) const noexcept {
        if (!shared_.empty() && shares(where.address)) {
            return where.port == default_gossip_port ? simulated_route{from, where} : simulated_route{};
        }
        node_index const to = index_at(where);
        if (to == nobody) return {};
        if (byte_view const b = where.address.bytes(); b.size() == 4 && b[0] == std::byte{10}) {
            if (down_ != 0 && !((*this)[from].first_interface_up && (*this)[to].first_interface_up)) return {};
            return {to, holders_.empty() ? endpoint_of(from) : (*this)[from].self.where};
        }
        resident<Node> const& sender = (*this)[from];
        resident<Node> const& receiver = (*this)[to];
        for (simulated_interface const& target : receiver.interfaces) {
            if (target.on.address != where.address || !target.up) continue;
            for (simulated_interface const& own : sender.interfaces) {
                if (own.up && own.on.contains(where.address)) return {to, {own.on.address, sender.self.where.port}};
            }
        }
        return {};
    }

private:
    /// The node that a first address belonged to at the beginning.
    [[nodiscard]] static node_index number_of(ip_address const& first) noexcept {
        return load_big<std::uint32_t>(first.bytes().data()) & 0xffffffU;
    }
    void track_identity(node_index i, node_id const& id) {
        node_index& owner = by_id_.try_emplace(static_cast<std::uint64_t>(id.short_id()), i).first->second;
        bool const is_new = residents_[i].id && residents_[i].id != id;
        bool const is_inherited = owner != i && (residents_[owner].node == nullptr || residents_[owner].id != id);
        if (!is_new && !is_inherited) return;
        for (node_index const machine : {owner, i}) {
            untracked_.insert(machine);
            for (resident<Node>& observer : residents_)
                static_cast<void>(observer.views.on_event(machine, gossip::event_kind::member_removed, 0));
        }
        if (is_inherited) owner = i;
    }

    std::deque<resident<Node>> residents_;                // never moves: nodes are called while others start
    std::vector<resident<Node>*> places_;                 // by number, next to each other
    std::unordered_map<std::uint64_t, node_index> by_id_; // looked up, never walked
    mutable std::array<node_index, 512> found_{};         // lately, by the last bits of their ids
    std::size_t down_ = 0;                                // first interfaces
    std::map<ip_address, node_index> by_address_;         // of the interfaces beside the first
    std::vector<node_index> holders_;                     // of the first addresses; empty while each node has its own
    std::vector<std::pair<ip_address, node_index>> former_;
    std::vector<ip_address> shared_;
    std::set<node_index> untracked_;
};

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
