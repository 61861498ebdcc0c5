// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The simulated cluster: nodes in virtual time, on a network with faults, with checks of what they do.
#ifndef PEERKIT_SIM_WORLD_HPP
#define PEERKIT_SIM_WORLD_HPP

#include <peerkit/core/address_class.hpp>
#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/core/rng.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/gossip/delivery.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/gossip/member_state.hpp>
#include <peerkit/gossip/members/shared_records.hpp>
#include <peerkit/gossip/outbox.hpp>
#include <peerkit/sim/birth.hpp>
#include <peerkit/sim/detail/audit.hpp>
#include <peerkit/sim/detail/byte_pool.hpp>
#include <peerkit/sim/detail/population.hpp>
#include <peerkit/sim/detail/streams.hpp>
#include <peerkit/sim/detail/virtual_time.hpp>
#include <peerkit/sim/detail/world_hooks.hpp>
#include <peerkit/sim/discovery_source.hpp>
#include <peerkit/sim/invariants.hpp>
#include <peerkit/sim/network.hpp>
#include <peerkit/sim/routers.hpp>
#include <peerkit/sim/simulated_node.hpp>
#include <peerkit/sim/statistics.hpp>
#include <peerkit/sim/trace.hpp>
#include <peerkit/sim/world_options.hpp>
#include <peerkit/wire/record.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <forward_list>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

/// A simulated cluster: any number of nodes in one thread, in virtual time, on a simulated network.
///
/// The same options and the same calls lead to the same run with every compiler, down to the nanosecond; `trace_hash()`
/// proves it. Time passes only in `run_for`, `run_until` and `step`. Meanwhile the cluster checks the invariants of
/// `invariant_options` and collects what broke them in `violations()`.
///
/// Nodes and network can be changed at any time, also in functions given to `at` and `after`. Handlers given to
/// `on_event`, `on_deliver` and `on_send` must only read, or schedule something with `after`: starting, stopping or
/// calling a node there is reported as a violation. Not thread safe.
///
/// @tparam Node usually `node::node_logic`, as in `default_world`; a node of your own must model `SimulatedNode`
///
/// @par Example
/// @code
/// sim::default_nodes nodes;
/// sim::default_world world{sim::options_for(nodes, 7), nodes};
/// world.spawn_many(5); // all find each other through node 0
/// auto took = world.run_until([&] { return world.all_see_all(); }, 30s);
/// world.crash(3);
/// took = world.run_until([&] { return world.gone(3); }, 30s);
/// if (!took || !world.violations().empty()) log(world.report());
/// @endcode
template <SimulatedNode Node>
class world {
public:
    /// The type of the nodes.
    using node_type = Node;
    /// Makes the node for one run. It is called at every start and restart, and must not return null.
    using factory = std::function<std::unique_ptr<Node>(birth const&)>;

    /// Creates a cluster without nodes. `make` makes the node whenever one starts.
    world(world_options const& options, factory make)
        : options_{options}, make_{std::move(make)}, seeds_{options.seed}, network_rng_{seeds_.split()},
          script_rng_{seeds_.split()}, extension_seed_{seeds_()},
          audit_{options.invariants, residents_, max_violations} {
        net_.set_default(options.link);
    }
    world(world const&) = delete;
    world& operator=(world const&) = delete;

    // --- nodes ---

    /// Starts a new node and returns its number: 0 for the first, then 1, 2, ... Its address is 10.x.y.z:9000, its name
    /// "n0", "n1", ... unless one is given.
    node_index spawn(std::string name = {}) { return spawn(std::move(name), nobody, nobody); }
    /// Starts a new node that has the same key as node `of`, as when a machine was copied. `index_of` continues to
    /// return the first node with that key.
    node_index spawn_copy(node_index of) { return spawn({}, of, nobody); }
    /// Starts a new node at the address of node `of`. The machine of `of` gets another address; see `swap_addresses`.
    node_index spawn_at(node_index of, std::string name = {}) { return spawn(std::move(name), nobody, of); }
    /// Ends node `i` for good, and starts a new node with a new key at its address and under its name. This is what
    /// happens to a container that is started again without its volume. Returns the new node; `nobody` if `i` was
    /// replaced before.
    node_index replace(node_index i) {
        if (busy() || residents_[i].successor != nobody) return nobody;
        retire(i);
        residents_[i].successor = static_cast<node_index>(residents_.size());
        return spawn_at(i, name_of(i));
    }
    /// Starts `count` new nodes: all now, or evenly spread over the time `within`.
    void spawn_many(std::size_t count, duration within = {});
    /// Adds a network interface to the machine of node `i`. `on` is its address and the prefix length of its subnet; it
    /// reaches only addresses of the same subnet. The node announces the address only if `default_nodes::describe` or
    /// an update adds it. Returns false if the address is in 10.0.0.0/8 or already in use.
    bool add_interface(node_index i, ip_prefix const& on) { return residents_.add_interface(i, on); }
    /// Moves an address that `add_interface` added to the machine of node `to`, like a floating IP. Neither node is
    /// notified, and open streams stay open. Returns false if there is no such address.
    bool move_interface(ip_address const& address, node_index to) {
        audit_.disturb();
        return residents_.move_interface(address, to);
    }
    /// Takes the interface with that address up or down; `address` may be the first address, too. The node is not
    /// notified. While the interface is down, datagrams and new connections through it get lost; open streams stay
    /// open. Returns false if the machine has no such address.
    bool set_interface(node_index i, ip_address const& address, bool up) {
        audit_.disturb();
        return residents_.set_interface(i, address, up);
    }
    /// Exchanges the addresses of two machines and breaks their streams. Running nodes are not notified: announce the
    /// new addresses with `call`, or restart the nodes.
    bool swap_addresses(node_index a, node_index b);
    /// Gives every machine this address on a private network of its own, as virtual machines behind address translation
    /// have it. What a node sends there comes back to itself.
    void share_address(ip_address const& address) { residents_.share_address(address); }
    /// Adds a router that translates addresses, and returns its number. See `router_options`.
    router_index add_router(router_options const& options = {}) { return routers_.add(options); }
    /// Puts the machine of node `i` behind a router, or with `no_router` back into the open network. The node need not
    /// exist yet. It keeps its first address, at which only machines behind the same router reach it. Its open streams
    /// break.
    void put_behind(node_index i, router_index router) {
        if (i < size()) streams_.moved(i);
        routers_.put(i, router);
        audit_.disturb();
    }
    /// Returns true if the machine of node `i` is behind a router.
    [[nodiscard]] bool hidden(node_index i) const noexcept { return routers_.in_front_of(i) != no_router; }
    /// Restarts the routers in front of node `i`: they forget all mappings, and the open streams of the node carry
    /// nothing any more.
    void restart_routers(node_index i) {
        if (!hidden(i)) return;
        routers_.forget_mappings(i);
        streams_.silence(i);
        audit_.disturb();
    }
    /// Makes node `i` a relay from its next start on; see `birth::relay`. The node need not exist yet.
    void make_relay(node_index i) { relays_.push_back(i); }
    /// Returns true if `make_relay` was called for node `i`.
    [[nodiscard]] bool is_relay(node_index i) const noexcept {
        return std::find(relays_.begin(), relays_.end(), i) != relays_.end();
    }

    /// Kills the process of a node. Its machine stays up: it refuses connections and resets open streams. Returns false
    /// if the node is down.
    bool crash(node_index i) { return take_down(i, false); }
    /// Switches off the machine of a node: nothing answers there any more. Returns false if the node is down.
    bool power_off(node_index i) { return take_down(i, true); }
    /// Crashes the node if it is up. It can never be restarted.
    void retire(node_index i) {
        if (busy()) return;
        residents_[i].retired = true;
        take_down(i, false);
    }
    /// Starts a node that is down again, with the same key and address. `what` says what it remembers. Returns false if
    /// the node is up, retired, or fails to start.
    bool restart(node_index i, memory what = memory::kept) {
        std::uint64_t const stored = what == memory::kept ? residents_[i].stored_incarnation : 0;
        return restart_with(i, what == memory::lost_and_clock_wrong ? 1 : std::max(stored + 1, wall_clock()), what);
    }
    /// Starts a node that is down again with the given incarnation, as after a restore from an old backup.
    bool restart_with(node_index i, std::uint64_t incarnation, memory what = memory::lost);
    /// Returns the peers that the node will know when it is restarted with `memory::kept`.
    [[nodiscard]] std::vector<node::remembered_peer> const& remembered(node_index i) const {
        return residents_[i].remembered;
    }
    /// Suspends the process of a node. Up to `world_options::socket_buffer` datagrams wait for it, further ones are
    /// dropped; streams and timers wait as well. Returns false if the node is down or already paused.
    bool pause(node_index i);
    /// Continues a paused node. Returns false if it is not paused.
    bool resume(node_index i);
    /// Pauses a node now and resumes it after `d`.
    bool pause_for(node_index i, duration d);
    /// Makes a node leave the cluster. It is down as soon as it reports `self_left`. Returns false if it is down or
    /// paused.
    bool leave(node_index i) {
        if (busy() || !up(i) || residents_[i].paused) return false;
        residents_[i].leaving = true;
        return call(i, [](Node& n, time_point now, gossip::outbox& out) { n.leave(now, out); });
    }
    /// Calls `f(node, now, out)` on a running node, as a host program does. `now` is the time on the node's clock,
    /// `out` the `gossip::outbox` for its actions. Returns false, without a call, if the node is down or paused.
    template <typename F>
    bool call(node_index i, F&& f) {
        if (busy() || !up(i) || paused(i)) return false;
        audit_.disturb();
        enter(i, {elapsed(), trace_kind::call, nobody, i, 0, 0}, std::forward<F>(f));
        return true;
    }
    /// Gives every running node the records of all others without sending a packet, so that a large cluster does not
    /// have to join first. Returns false if a node refused a record.
    bool acquaint_all()
        requires NodeTakesIntroductions<Node>;
    /// Makes the steady clock of a node jump ahead, as after the suspension of a machine.
    void leap_clock(node_index i, duration ahead) {
        residents_[i].clock.leap(ahead);
        if (up(i) && !residents_[i].paused) arm(i);
        audit_.disturb();
    }
    /// Makes the clock of a node run faster by that many millionths; slower if negative. The absolute value must be
    /// below 1,000,000.
    void set_drift(node_index i, std::int32_t millionths) {
        residents_[i].clock.set_drift(millionths, now_);
        if (up(i) && !residents_[i].paused) arm(i);
    }

    /// Returns true if the process of the node exists, also while it is paused.
    [[nodiscard]] bool up(node_index i) const noexcept { return residents_[i].node != nullptr; }
    /// Returns true if the node is paused.
    [[nodiscard]] bool paused(node_index i) const noexcept { return residents_[i].paused; }
    /// Returns true if the node was asked to leave in its present run.
    [[nodiscard]] bool leaving(node_index i) const noexcept { return residents_[i].leaving; }
    /// Returns true if the node was retired or replaced.
    [[nodiscard]] bool retired(node_index i) const noexcept { return residents_[i].retired; }
    /// Returns the latest node that took the place of `i` through `replace`; `i` itself if there is none.
    [[nodiscard]] node_index successor(node_index i) const noexcept {
        while (residents_[i].successor != nobody) i = residents_[i].successor;
        return i;
    }
    /// Returns the number of the node's present or last run: 1 for the first.
    [[nodiscard]] std::uint32_t life(node_index i) const noexcept { return residents_[i].self.life; }
    /// Returns how many nodes were ever started, including those that are down. Restarts do not count.
    [[nodiscard]] std::size_t size() const noexcept { return residents_.size(); }
    /// Returns how many nodes are up.
    [[nodiscard]] std::size_t running() const noexcept { return running_; }
    /// Returns the node, to read from. It must be up. To change it, use `call`.
    [[nodiscard]] Node const& node(node_index i) const noexcept { return *residents_[i].node; }
    /// Returns the id of the node.
    [[nodiscard]] node_id const& id_of(node_index i) const noexcept { return residents_[i].id; }
    /// Returns the name that the node was started with.
    [[nodiscard]] std::string const& name_of(node_index i) const noexcept { return residents_[i].self.name; }
    /// Returns the first address of the node and its port.
    /// For a node that does not exist yet, that is the address it will get.
    [[nodiscard]] ip_endpoint endpoint_of(node_index i) const noexcept {
        return i < size() ? residents_[i].self.where : population<Node>::endpoint_of(i);
    }
    /// Returns the node with that id; `nobody` if there never was one.
    [[nodiscard]] node_index index_of(node_id const& id) const noexcept { return residents_.index_of(id); }
    /// Returns the highest incarnation that the node ever used.
    [[nodiscard]] std::uint64_t minted(node_index i) const noexcept { return residents_[i].minted.highest(); }

    // --- network, discovery, scripts ---

    /// Returns the network, whose faults can be changed at any time.
    /// @{
    [[nodiscard]] network& net() noexcept { return net_; }
    [[nodiscard]] network const& net() const noexcept { return net_; }
    /// @}

    /// Drops everything on the open TCP connections of a node from now on, as a firewall does after its restart.
    /// Neither end is notified, and new connections work.
    void silence_streams(node_index i) { streams_.silence(i); }

    /// Sets the nodes whose addresses the default discovery finds; node 0 at first. They need not exist yet. A node
    /// never finds itself.
    void set_seeds(std::vector<node_index> const& seeds) {
        seed_list_.clear();
        for (node_index const s : seeds) seed_list_.push_back(population<Node>::endpoint_of(s));
    }
    /// Sets the addresses that the default discovery finds.
    void set_seed_endpoints(std::vector<ip_endpoint> seeds) { seed_list_ = std::move(seeds); }
    /// Returns those addresses.
    [[nodiscard]] std::vector<ip_endpoint> const& seed_endpoints() const noexcept { return seed_list_; }
    /// Replaces the default discovery of node `i` for all its runs; null brings the default back. A search that is
    /// under way starts again.
    void set_discovery(node_index i, std::unique_ptr<discovery_source> source) {
        residents_[i].discovery = std::move(source);
        if (residents_[i].discovery) residents_[i].discovery->attach(announcing(i));
        if (residents_[i].discovering) begin_discovery(i);
    }
    /// Allows node `i` to send to `where`. Needed only if the invariants are checked and a `call` gave the node an
    /// address that it could not know otherwise.
    void allow_destination(node_index i, ip_endpoint const& where) { audit_.know_destination(i, where); }

    /// Calls `f` when the simulation has run for `when`, or at once if that time is past. Functions for the same time
    /// are called in the order in which they were given.
    void at(duration when, std::function<void()> f) {
        std::uint32_t const slot = take_slot(scripts_, free_scripts_);
        scripts_[slot] = std::move(f);
        schedule(std::max(now_, time_point{} + when), {occurrence_kind::script, slot, 0});
    }
    /// Calls `f` after `wait`.
    void after(duration wait, std::function<void()> f) { at(elapsed() + wait, std::move(f)); }
    /// Sets the handler for events of all nodes, in place of an earlier one. It is called after the call that caused
    /// the event.
    void on_event(std::function<void(node_index observer, gossip::event const&)> f) { event_handler_ = std::move(f); }
    /// Sets the handler for messages, requests and broadcasts that nodes deliver, and for the results of their
    /// requests. The payload is valid only during the call. To respond to a request, use `after` and `call`.
    void on_deliver(std::function<void(node_index, gossip::delivery const&, byte_view payload)> f) {
        delivery_handler_ = std::move(f);
    }
    /// Sets the handler for every datagram that a node sends, even if it gets lost. `to` is `nobody` if no node has
    /// that address.
    void on_send(std::function<void(node_index from, node_index to, byte_view)> f) { send_handler_ = std::move(f); }
    /// Returns random numbers for tests and scenarios. Drawing from them does not change the random numbers of network
    /// and nodes.
    [[nodiscard]] seeded_rng& rng() noexcept { return script_rng_; }

    // --- time ---

    /// Returns for how long the simulation has run, in virtual time.
    [[nodiscard]] duration elapsed() const noexcept { return now_.time_since_epoch(); }
    /// Returns the time on the monotonic clock of node `i`.
    [[nodiscard]] time_point clock_of(node_index i) const noexcept { return residents_[i].clock.to_node(now_); }
    /// Runs the next thing that is due. Returns false if nothing is due before the simulation has run for `limit`; time
    /// then moves on to that point.
    bool step(duration limit);
    /// Runs the simulation for `d`.
    void run_for(duration d) {
        duration const end = elapsed() + d;
        while (step(end)) {}
    }
    /// Runs until `done()` returns true. It is called now and then every `every`. Returns the time that passed, or none
    /// if `limit` passed first.
    template <typename Predicate>
    [[nodiscard]] std::optional<duration> run_until(Predicate&& done, duration limit,
                                                    duration every = std::chrono::milliseconds{10});

    // --- what the nodes see ---

    /// Returns true if `observer` is up and has `subject` as a member in that state.
    [[nodiscard]] bool sees(node_index observer, node_index subject, membership::member_state state) const {
        if (!up(observer)) return false;
        auto const member = node(observer).find(id_of(subject));
        return static_cast<bool>(member) && member->state() == state;
    }
    /// Returns true if `observer` is up and has `subject` as a member that is alive or suspect.
    [[nodiscard]] bool counts(node_index observer, node_index subject) const {
        return sees(observer, subject, membership::member_state::alive) ||
               sees(observer, subject, membership::member_state::suspect);
    }
    /// Returns true if every running node sees exactly the running nodes, all alive. Nodes that are leaving do not
    /// count.
    [[nodiscard]] bool all_see_all() const {
        std::size_t present = 0;
        for (resident_type const& r : residents_) present += r.node != nullptr && !r.leaving ? 1 : 0;
        for (resident_type const& r : residents_) {
            if (r.node == nullptr || r.leaving) continue;
            std::size_t alive = 0;
            bool sound = true;
            r.node->for_each_member([&](auto const& m) {
                if (m.state() == membership::member_state::suspect) sound = false;
                if (m.state() != membership::member_state::alive) return;
                node_index const s = index_of(m.id());
                if (s == nobody || !up(s) || residents_[s].leaving) sound = false;
                ++alive;
            });
            if (!sound || alive != present) return false;
        }
        return true;
    }
    /// Returns true if every other running node sees `subject` in that state.
    [[nodiscard]] bool everyone_sees(node_index subject, membership::member_state state) const {
        for (node_index i = 0; i < residents_.size(); ++i) {
            if (i != subject && up(i) && !sees(i, subject, state)) return false;
        }
        return true;
    }
    /// Returns true if no other running node has `subject` as a member that is alive or suspect.
    [[nodiscard]] bool gone(node_index subject) const {
        for (node_index i = 0; i < residents_.size(); ++i) {
            if (i != subject && counts(i, subject)) return false;
        }
        return true;
    }

    // --- what happened ---

    /// Returns the seed of the options.
    [[nodiscard]] std::uint64_t seed() const noexcept { return options_.seed; }
    /// Returns a hash of everything that happened: deliveries, timers, calls and events.
    [[nodiscard]] std::uint64_t trace_hash() const noexcept { return trace_.hash(); }
    /// Returns the counts for the whole cluster.
    [[nodiscard]] world_statistics const& statistics() const noexcept { return stats_; }
    /// Returns how many times the invariants have checked the whole member list of a node.
    [[nodiscard]] std::uint64_t scans() const noexcept { return audit_.scans(); }
    /// Returns the counts for one node, all its runs together.
    [[nodiscard]] node_statistics const& statistics(node_index i) const noexcept { return residents_[i].stats; }
    /// Returns how many streams a node has, including those that are still connecting.
    [[nodiscard]] std::size_t open_streams(node_index i) const noexcept { return streams_.count(i); }
    /// Returns how many connections the cluster has, in any state.
    [[nodiscard]] std::size_t connections() const noexcept { return streams_.connections(); }
    /// Returns the violations of invariants so far, at most the first 32.
    [[nodiscard]] std::vector<violation> const& violations() const noexcept { return audit_.violations(); }
    /// Returns the number of all violations so far.
    [[nodiscard]] std::uint64_t violation_count() const noexcept { return audit_.count(); }
    /// Checks the member lists of all running nodes now, whatever `views_per_call` says.
    void check_all() {
        for (node_index i = 0; i < residents_.size(); ++i) {
            if (up(i)) audit_.scan(i);
        }
    }
    /// Returns a text for a failing test: seed, time, violations and the last lines of the trace.
    [[nodiscard]] std::string report() const {
        std::string made = "seed " + std::to_string(options_.seed) + ", " + trace::seconds(elapsed()) +
                           " s, trace hash " + std::to_string(trace_.hash()) + ", " + std::to_string(running_) +
                           " of " + std::to_string(residents_.size()) + " nodes up, " + std::to_string(audit_.count()) +
                           " violations\n";
        for (violation const& v : audit_.violations()) made.append("  ").append(v.text()).append("\n");
        return made + trace_.text();
    }

private:
    friend class stream_layer<world>;
    friend class detail::world_extension<Node>;
    using resident_type = resident<Node>;

    static constexpr std::size_t trace_lines = 32;    ///< last lines of the trace that `report` shows
    static constexpr std::size_t max_violations = 32; ///< violations that are kept; all are counted

    struct parcel {
        node_index from = nobody;
        node_index to = nobody;
        buffer_id bytes{};
        std::uint32_t size = 0;
        bool corrupted = false;
        ip_endpoint source{};
        ip_endpoint where{}; ///< to which it was sent
    };

    // detail/world_lives.hpp
    node_index spawn(std::string name, node_index copy_of, node_index address_of);
    void bring_up(node_index i, std::uint64_t incarnation);
    /// Microseconds, as a host program reads them for an incarnation.
    [[nodiscard]] std::uint64_t wall_clock() const noexcept {
        return 1'000'000 + static_cast<std::uint64_t>(elapsed().count() / 1000);
    }
    bool take_down(node_index i, bool machine_too);

    /// The node does not listen yet: datagrams and connections wait.
    [[nodiscard]] bool is_deaf(node_index i) const noexcept {
        if constexpr (NodeSaysWhenItListens<Node>) {
            return up(i) && !residents_[i].node->listening();
        } else {
            return false;
        }
    }
    void hear(node_index i);
    /// Lets a node handle what became due while it was suspended, unless it still is.
    void catch_up(node_index i);

    // detail/world_loop.hpp
    template <typename F>
    void enter(node_index i, trace_line const& line, F&& f, call_reason why = call_reason::other,
               byte_span packet = {}) {
        note(line);
        apply_input(i, f, packet);
        settle(i, why);
    }
    /// Calls `f` on a node. `packet` is what `f` passes to it, if anything.
    template <typename F>
    void apply_input(node_index i, F& f, byte_span packet) {
        for (auto const& hooks : hooks_) hooks->before_call(i, std::ref(f), packet);
        resident_type& r = residents_[i];
        f(*r.node, r.clock.to_node(now_), out_);
    }
    /// Calls a node after `wait`, unless it is paused then or its present run has ended.
    template <typename F>
    void enter_after(node_index i, duration wait, F f) {
        after(wait, [this, i, f, run = life(i)] {
            if (up(i) && life(i) == run && !paused(i)) enter(i, {elapsed(), trace_kind::call, nobody, i, 0, 0}, f);
        });
    }
    /// Carries out the actions of a node after a call, sets its timer and checks it.
    void settle(node_index i, call_reason why);
    /// Notes that the key of a node has signed an incarnation. Copies of a node share the list of the first one.
    void note_signed(resident_type& r, std::uint64_t incarnation, bool left) {
        node_index const first = residents_.index_of(r.id);
        minted_incarnations& all = first == nobody ? r.minted : residents_[first].minted;
        all.add(incarnation);
        if (left) all.add_goodbye(incarnation);
    }
    std::uint32_t carry_out(node_index i);
    /// Adds the signature checks of the call that has just ended to the statistics, and returns their number.
    std::uint64_t count_signature_checks(node_index i);
    void arm(node_index i);
    void tick(node_index i);
    void persist(node_index i, byte_view bytes);
    void take_event(node_index i, gossip::event const& e);
    void take_delivery(node_index i, gossip::delivery const& d, byte_view payload);
    void happen(occurrence const& what);

    // detail/world_traffic.hpp: datagrams
    [[nodiscard]] simulated_route route_datagram(node_index from, ip_endpoint const& where);
    /// The machine at which a connection arrives; `nobody` if there is none, or a router lets none in.
    [[nodiscard]] node_index route_stream(node_index from, ip_endpoint const& where) const noexcept;
    /// Whether a packet for that address has to pass routers. Further interfaces have none.
    [[nodiscard]] bool is_routed(ip_endpoint const& where) const noexcept;
    void send_datagram(node_index from, ip_endpoint const& where, byte_view bytes);
    void deliver_datagram(occurrence const& what);
    /// The machine of a node that has ended sends back a report, unless it is down as well.
    void report_unreachable(std::uint32_t slot);
    void deliver_report(occurrence const& what);
    /// Whether a node cannot take its parcel now: it is paused, or does not listen yet. The parcel then waits, or is
    /// dropped if too many do.
    [[nodiscard]] bool put_aside(node_index to, occurrence const& what);
    /// Delivers a packet that must change nothing. Only a genuine packet that was seen before may be answered.
    void deliver_unauthentic(node_index to, ip_endpoint const& from, byte_span bytes, std::string_view what,
                             bool genuine);
    void give_back_parcel(std::uint32_t slot) {
        pool_.give_back(parcels_[slot].bytes);
        free_parcels_.push_back(slot);
    }

    // detail/world_traffic.hpp: what stream_layer asks of its host
    [[nodiscard]] time_point now() const noexcept { return now_; }
    [[nodiscard]] seeded_rng& network_rng() noexcept { return network_rng_; }
    void schedule(time_point when, occurrence const& what) { queue_.push(when, what); }
    void park(node_index i, occurrence const& what) { residents_[i].waiting.push_back(what); }
    [[nodiscard]] bool process_up(node_index i) const noexcept { return up(i); }
    [[nodiscard]] bool machine_up(node_index i) const noexcept { return !residents_[i].machine_down; }
    [[nodiscard]] bool is_paused(node_index i) const noexcept { return residents_[i].suspended(); }

    void send_frame(node_index i, gossip::stream_id stream, byte_view bytes);
    void tell_opened(node_index i, gossip::stream_id stream);
    bool tell_accepted(node_index i, node_index dialer, std::uint32_t connection);
    void tell_frame(node_index i, gossip::stream_id stream, node_index from, byte_span bytes);
    void tell_closed(node_index i, gossip::stream_id stream, std::optional<error> why);

    // detail/world_discovery.hpp
    void request_discovery(node_index i);
    void begin_discovery(node_index i);
    void deliver_candidates(node_index i, std::vector<discovery::candidate> const& found);
    void take_progress(node_index i, discovery_source::progress next);
    void on_discovery(occurrence const& what);
    [[nodiscard]] std::vector<discovery::candidate> default_candidates(node_index asker) const;
    [[nodiscard]] peerkit::node::announcing_node announcing(node_index i);
    void announcement_changed(node_index i);
    /// Tells a node after `in` that something its strategies watch has changed, unless it searches again before.
    void tell_hint(node_index i, duration in);
    /// There is no reverse DNS in the simulation; a node that looks up a name gets an error.
    void deny_name(node_index i, ip_address const& of);

    void note(trace_line const& line) noexcept { trace_.note(line); }
    [[nodiscard]] bool busy() {
        if (carrying_out_)
            audit_.violate(nobody,
                           "a handler called a function that changes the simulation; nothing was done (use `after`)");
        return carrying_out_;
    }

    world_options options_;
    factory make_;
    seeded_rng seeds_;
    seeded_rng network_rng_;
    seeded_rng script_rng_;
    std::uint64_t extension_seed_; ///< always drawn, so that an extension does not change the run
    trace trace_{trace_lines};
    network net_;
    routers routers_{options_.seed};
    std::vector<node_index> relays_;
    byte_pool pool_;
    event_queue<occurrence> queue_;
    timer_queue timers_;
    stream_layer<world> streams_{*this};
    time_point now_{};
    membership::shared_records shared_; // outlives the nodes
    population<Node> residents_;
    std::forward_list<std::unique_ptr<detail::world_hooks<Node>>> hooks_; // a hook may add another
    bool is_intruded_ = false; ///< an extension sends packets, so the cluster is never quiet
    audit<Node> audit_;
    std::size_t running_ = 0;
    std::vector<parcel> parcels_;
    std::vector<std::uint32_t> free_parcels_;
    std::vector<std::function<void()>> scripts_;
    std::vector<std::uint32_t> free_scripts_;
    std::vector<ip_endpoint> seed_list_{population<Node>::endpoint_of(0)};
    gossip::outbox out_;
    bool carrying_out_ = false;
    std::function<void(node_index, gossip::event const&)> event_handler_;
    std::function<void(node_index, gossip::delivery const&, byte_view)> delivery_handler_;
    std::function<void(node_index, node_index, byte_view)> send_handler_;
    world_statistics stats_;
};

} // namespace sim
PEERKIT_END_NAMESPACE

#include <peerkit/sim/detail/world_discovery.hpp>
#include <peerkit/sim/detail/world_lives.hpp>
#include <peerkit/sim/detail/world_loop.hpp>
#include <peerkit/sim/detail/world_traffic.hpp>

#endif
