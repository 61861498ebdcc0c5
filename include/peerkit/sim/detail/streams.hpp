// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Simulated TCP: connections that succeed, are refused or time out, and break when the network is cut.
#ifndef PEERKIT_SIM_DETAIL_STREAMS_HPP
#define PEERKIT_SIM_DETAIL_STREAMS_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/outbox.hpp>
#include <peerkit/sim/detail/byte_pool.hpp>
#include <peerkit/sim/detail/virtual_time.hpp>
#include <peerkit/sim/error.hpp>
#include <peerkit/sim/network.hpp>
#include <peerkit/sim/trace.hpp>
#include <peerkit/sim/uplink.hpp>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

/// The streams of a simulated cluster. `Host` is the `world`, which owns this object and provides:
/// - `now()`, `schedule(when, occurrence)`, `park(node, occurrence)`, `net()`, `network_rng()`
/// - `process_up(n)`, `machine_up(n)`, `life(n)`, `is_deaf(n)`
/// - `paused(n)`, and `is_paused(n)`, which is also true while the node waits for the CPU
/// - `tell_opened(n, id)`, `tell_frame(n, id, from, bytes)`, `tell_closed(n, id, why)`
/// - `tell_accepted(n, dialer, connection) -> bool`, which calls `bind` before anything is sent
template <typename Host>
class stream_layer {
public:
    /// Creates the streams of `host`.
    explicit stream_layer(Host& host) : host_{host} {}

    /// Creates the state for nodes up to and including `node`.
    void know(node_index node) {
        if (ends_.size() <= node) ends_.resize(std::size_t{node} + 1);
    }
    /// Returns how many streams a node has, including those that are still connecting.
    [[nodiscard]] std::size_t count(node_index node) const noexcept { return ends_[node].size(); }
    /// Returns the ids of those streams.
    [[nodiscard]] std::vector<gossip::stream_id> ids(node_index node) const {
        std::vector<gossip::stream_id> found;
        for (end_of const& e : ends_[node]) found.push_back(e.id);
        return found;
    }
    /// Returns how many connections there are, in any state.
    [[nodiscard]] std::size_t connections() const noexcept { return connections_.size() - free_.size(); }

    /// Opens a stream. `to` is `nobody` for an address without a node. Returns false if the node already has a stream
    /// with that id.
    bool dial(node_index node, gossip::stream_id id, node_index to) {
        if (find(node, id) != nullptr) return false;
        std::uint32_t const c = take_slot(connections_, free_);
        connection& made = connections_[c];
        made.halves[0] = {node, host_.life(node), id, half_state::open};
        made.halves[1] = {to, 0, {}, half_state::pending};
        made.stage = dial_stage::asking;
        made.deadline = saturating_add(host_.now(), dial_timeout);
        made.retry = dial_retry;
        ends_[node].push_back({id, c, 0});
        duration const away = to == nobody ? dial_timeout : latency(node, to);
        host_.schedule(host_.now() + away, {occurrence_kind::dial, c, made.generation});
        return true;
    }

    /// Sends one frame without its length prefix. Returns false if the node has no open stream with that id.
    bool send(node_index node, gossip::stream_id id, byte_view bytes) {
        end_of const* const e = find(node, id);
        if (e == nullptr || connections_[e->connection].stage != dial_stage::established) return false;
        buffer_id const kept = pool_.take(bytes.size());
        copy_bytes(bytes, {pool_.data(kept), bytes.size()});
        push(e->connection, e->half, {item_kind::frame, kept, static_cast<std::uint32_t>(bytes.size())});
        return true;
    }

    /// Closes a stream. Everything that was sent before still arrives. Returns false if the node has no stream with
    /// that id.
    bool close(node_index node, gossip::stream_id id) {
        end_of const* const found = find(node, id);
        if (found == nullptr) return false;
        end_of const e = *found;
        shut(e.connection, e.half);
        connection& c = connections_[e.connection];
        if (c.stage != dial_stage::established || c.halves[1U - e.half].state == half_state::closed) {
            release(e.connection);
        } else {
            push(e.connection, e.half, {item_kind::end});
        }
        return true;
    }

    /// Ends all streams of a node. If only its process ended, its machine resets them.
    void crashed(node_index node, bool machine_too) {
        while (!ends_[node].empty()) {
            end_of const e = ends_[node].back();
            shut(e.connection, e.half);
            connection& c = connections_[e.connection];
            half_state const other = c.halves[1U - e.half].state;
            if (c.stage != dial_stage::established || other == half_state::closed || other == half_state::gone ||
                (machine_too && other == half_state::pending)) {
                release(e.connection);
            } else if (machine_too) {
                drop_queue(c.halves[e.half]);
                c.halves[e.half].state = half_state::gone;
            } else {
                push(e.connection, e.half, {item_kind::reset});
            }
        }
    }

    /// Gives a reverted node a stream that it had at the time of its snapshot. The other end is gone, so it breaks.
    void restore_broken(node_index node, gossip::stream_id id) {
        std::uint32_t const index = take_slot(connections_, free_);
        connection& c = connections_[index];
        c.halves[0] = {node, host_.life(node), id, half_state::open};
        c.halves[1] = {node, 0, {}, half_state::closed};
        c.stage = dial_stage::established;
        ends_[node].push_back({id, index, 0});
        give_up(index);
    }

    /// Breaks all streams of a machine that gets another address. Connection attempts time out.
    void moved(node_index node) {
        for (std::uint32_t c = 0; c < connections_.size(); ++c) {
            connection& one = connections_[c];
            if (one.halves[0].node != node && one.halves[1].node != node) continue;
            if (one.stage == dial_stage::established)
                give_up(c);
            else
                one.stage = dial_stage::timed_out;
        }
    }

    /// Drops everything on the open connections of a node from now on. Neither end is notified.
    void silence(node_index node) {
        for (end_of const& e : ends_[node]) {
            connection& one = connections_[e.connection];
            one.silenced = one.stage == dial_stage::established;
        }
    }

    /// Sets the id that the accepting node gives to a connection. The host calls it within `tell_accepted`.
    void bind(std::uint32_t c, gossip::stream_id id) {
        half& acceptor = connections_[c].halves[1];
        acceptor.id = id;
        acceptor.state = half_state::open;
        ends_[acceptor.node].push_back({id, c, 1});
    }

    /// Continues what was scheduled earlier.
    /// @{
    void on_dial(occurrence const& what) {
        connection& c = connections_[what.a];
        if (c.generation != what.b) return;
        node_index const dialer = c.halves[0].node, target = c.halves[1].node;
        switch (c.stage) {
        case dial_stage::asking:
            if (target == nobody || !host_.machine_up(target) || cut_off(dialer, target) ||
                host_.net().draw_loss(dialer, target, host_.network_rng()) ||
                host_.net().draw_loss(target, dialer, host_.network_rng())) {
                time_point const again = saturating_add(host_.now(), c.retry);
                c.retry *= 2;
                if (target == nobody || again >= c.deadline) c.stage = dial_stage::timed_out;
                host_.schedule(std::max(host_.now(), std::min(again, c.deadline)), what);
                return;
            }
            c.halves[1].life = host_.life(target);
            c.stage = host_.process_up(target) && !host_.net().streams_refused(dialer, target) ? dial_stage::answered
                                                                                               : dial_stage::refused;
            host_.schedule(host_.now() + latency(target, dialer), what);
            return;
        case dial_stage::answered:
            if (host_.paused(dialer)) return host_.park(dialer, what);
            c.stage = dial_stage::established;
            c.is_unreported = true;
            push(what.a, 0, {item_kind::accept});
            [[fallthrough]];
        case dial_stage::established:
            if (!c.is_unreported || c.halves[0].state != half_state::open) return;
            if (host_.is_paused(dialer)) return host_.park(dialer, what);
            c.is_unreported = false;
            host_.tell_opened(dialer, c.halves[0].id);
            return;
        case dial_stage::refused:
        case dial_stage::timed_out: {
            if (host_.is_paused(dialer)) return host_.park(dialer, what);
            bool const refused = c.stage == dial_stage::refused;
            gossip::stream_id const id = c.halves[0].id;
            shut(what.a, 0);
            release(what.a);
            host_.tell_closed(dialer, id,
                              error{refused ? sim_error::connection_refused : sim_error::connection_timed_out});
            return;
        }
        }
    }

    void on_pump(occurrence const& what) {
        std::uint32_t const index = what.a, sending = what.b & 1U, generation = what.b >> 1U;
        connection& c = connections_[index];
        if (c.generation != generation) return;
        half& from = c.halves[sending];
        half& to = c.halves[1U - sending];
        from.pumping = false;
        if (from.first == none || from.first == from.first_unsent) return;
        if (to.state == half_state::closed) return drop_queue(from);
        bool const gone = !host_.process_up(to.node) || host_.life(to.node) != to.life;
        if (c.silenced || cut_off(from.node, to.node) || !host_.machine_up(to.node) || !host_.machine_up(from.node)) {
            if (from.stalled == never) from.stalled = host_.now();
            if (host_.now() - from.stalled >= break_after) return give_up(index);
            return pump_at(index, sending, host_.now() + retransmit);
        }
        from.stalled = never;
        if (gone) return reject(index, sending);
        bool const accepting = items_[from.first].kind == item_kind::accept;
        if (host_.is_paused(to.node) || (accepting && host_.is_deaf(to.node))) {
            from.pumping = true;
            return host_.park(to.node, what);
        }
        if (sending == 1 && c.is_unreported) return pump_at(index, sending, host_.now()); // the report is due now
        item const taken = pop(from);
        switch (taken.kind) {
        case item_kind::accept:
            if (!host_.tell_accepted(to.node, from.node, index) && c.generation == generation) reject(index, sending);
            break;
        case item_kind::frame:
            host_.tell_frame(to.node, to.id, from.node, {pool_.data(taken.bytes), taken.size});
            pool_.give_back(taken.bytes);
            break;
        case item_kind::end:
        case item_kind::reset: {
            gossip::stream_id const id = to.id;
            node_index const node = to.node;
            shut(index, 1U - sending);
            release(index); // the side that sends an end has closed its own
            std::optional<error> why;
            if (taken.kind == item_kind::reset) why = error{sim_error::connection_reset};
            host_.tell_closed(node, id, why);
            return;
        }
        }
        if (c.generation == generation && from.first != none && from.first != from.first_unsent && !from.pumping) {
            pump_at(index, sending, std::max(host_.now(), items_[from.first].ready));
        }
    }

    void on_uplink(node_index node) {
        // One round of round-robin scheduling. The next begins when this one's last byte has left.
        std::vector<sender>& senders = senders_[node];
        std::erase_if(senders, [this, node](sender const& s) {
            half const& from = connections_[s.connection].halves[s.half];
            return from.node != node || from.first_unsent == none;
        });
        if (senders.empty()) return;
        std::uint32_t const window = host_.net().queue_of(node).stream_window(host_.net().uplink_of(node), host_.now());
        auto const share = static_cast<std::uint32_t>(std::max<std::size_t>(window / senders.size(), 1));
        time_point round_end = host_.now();
        for (sender const& s : senders) round_end = send_share(s, share);
        host_.schedule(round_end, {occurrence_kind::uplink, node, 0});
    }

    void on_broken(occurrence const& what) {
        std::uint32_t const index = what.a, side = what.b & 1U;
        connection& c = connections_[index];
        if (c.generation != what.b >> 1U || c.halves[side].state != half_state::open) return;
        node_index const node = c.halves[side].node;
        if (host_.is_paused(node)) return host_.park(node, what);
        gossip::stream_id const id = c.halves[side].id;
        shut(index, side);
        if (c.halves[1U - side].state == half_state::closed) release(index);
        host_.tell_closed(node, id, error{sim_error::connection_timed_out});
    }
    /// @}

private:
    static constexpr std::uint32_t none = ~std::uint32_t{0};

    // In place of the settings of an operating system.
    /// A connection attempt without an answer fails after this.
    static constexpr duration dial_timeout = std::chrono::seconds{5};
    /// Until a lost attempt is repeated first; doubles each time.
    static constexpr duration dial_retry = std::chrono::seconds{1};
    /// By how much a lost segment is late; doubles each time.
    static constexpr duration retransmit = std::chrono::milliseconds{200};
    /// A stream breaks if nothing gets through for this long.
    static constexpr duration break_after = std::chrono::seconds{15};

    /// Pending: the accepting node does not know the stream yet. Gone: lost with its machine, which the other side does
    /// not know.
    enum class half_state : std::uint8_t { pending, open, closed, gone };
    enum class dial_stage : std::uint8_t { asking, answered, refused, timed_out, established };
    enum class item_kind : std::uint8_t { accept, frame, end, reset };

    struct item {
        item_kind kind{};
        buffer_id bytes{};
        std::uint32_t size = 0;
        time_point ready{};
        std::uint32_t next = none;
        std::uint32_t unsent = 0; ///< bytes that have yet to enter the uplink's queue
        duration delay{};         ///< from leaving the uplink to arriving
    };
    /// One end, and the queue of what it sent.
    struct half {
        node_index node = nobody;
        std::uint32_t life = 0;
        gossip::stream_id id{};
        half_state state = half_state::closed;
        bool pumping = false;
        std::uint32_t first = none;
        std::uint32_t last = none;
        std::uint32_t first_unsent = none; ///< this item and all later ones wait for the uplink
        time_point ready{};
        time_point stalled = never;
    };
    struct connection {
        std::array<half, 2> halves{}; // dialer, acceptor
        dial_stage stage{};
        std::uint32_t generation = 0;
        time_point deadline{};
        duration retry{};
        bool silenced = false;
        bool is_unreported = false; ///< established while the dialer was waiting for the CPU
    };
    struct sender {
        std::uint32_t connection;
        std::uint32_t half;

        [[nodiscard]] bool operator==(sender const&) const noexcept = default;
    };
    struct end_of {
        gossip::stream_id id;
        std::uint32_t connection;
        std::uint32_t half;
    };

    [[nodiscard]] duration latency(node_index from, node_index to) {
        return host_.net().draw_latency(from, to, host_.network_rng());
    }
    [[nodiscard]] bool cut_off(node_index one, node_index two) {
        return host_.net().is_cut(one, two) || host_.net().is_cut(two, one);
    }
    [[nodiscard]] end_of const* find(node_index node, gossip::stream_id id) const noexcept {
        for (end_of const& e : ends_[node]) {
            if (e.id == id) return &e;
        }
        return nullptr;
    }

    /// Returns when the last of these bytes has left. Handshakes are so short that they do not wait for their turn.
    [[nodiscard]] time_point transmit(node_index from, node_index to, std::uint32_t bytes) {
        constexpr std::uint32_t longest_handshake = 256;
        std::uint64_t const rate = host_.net().stream_rate();
        if (rate == 0 || bytes <= longest_handshake) return host_.now();
        time_point& busy_until = busy_until_[{from, to}];
        duration const takes{static_cast<duration::rep>(bytes * std::uint64_t{1'000'000'000} / rate)};
        return busy_until = std::max(busy_until, host_.now()) + takes;
    }
    void push(std::uint32_t index, std::uint32_t sending, item what) {
        connection& c = connections_[index];
        half& from = c.halves[sending];
        node_index const to = c.halves[1U - sending].node;
        duration delay = latency(from.node, to);
        duration again = retransmit;
        for (int tries = 0; tries < 8 && host_.net().draw_loss(from.node, to, host_.network_rng()); ++tries) {
            delay += again;
            again *= 2;
        }
        time_point const sent = c.silenced ? host_.now() : transmit(from.node, to, what.size);
        from.ready = std::max(from.ready, saturating_add(sent, delay));
        what.ready = from.ready;
        std::uint32_t const slot = take_slot(items_, free_items_);
        items_[slot] = what;
        if (from.first == none) {
            from.first = slot;
        } else {
            items_[from.last].next = slot;
        }
        from.last = slot;
        if (from.first_unsent != none || host_.net().uplink_of(from.node).bits_per_second != 0) {
            items_[slot].unsent = detail::uplink_queue::frame_on_wire(what.size);
            items_[slot].delay = delay;
            if (from.first_unsent != none) return;
            from.first_unsent = slot;
            return wait_for_uplink(from.node, {index, sending});
        }
        if (!from.pumping) pump_at(index, sending, from.ready);
    }
    /// A stream that was idle goes first, so that it waits only for what is already in the queue.
    void wait_for_uplink(node_index node, sender const& stream) {
        std::vector<sender>& senders = senders_[node];
        bool const was_idle = senders.empty();
        std::erase(senders, stream);
        senders.insert(senders.begin(), stream);
        if (was_idle) on_uplink(node);
    }
    /// Moves up to `share` bytes of a stream into the uplink's queue, and returns when the last of them leaves.
    time_point send_share(sender const& stream, std::uint32_t share) {
        half& from = connections_[stream.connection].halves[stream.half];
        time_point departure = host_.now();
        while (share != 0 && from.first_unsent != none) {
            item& next = items_[from.first_unsent];
            std::uint32_t const bytes = std::min(share, next.unsent);
            departure = host_.net().queue_of(from.node).append(host_.net().uplink_of(from.node), bytes, host_.now());
            share -= bytes;
            next.unsent -= bytes;
            if (next.unsent != 0) break;
            next.ready = std::max(next.ready, saturating_add(departure, next.delay));
            bool const is_head = from.first == std::exchange(from.first_unsent, next.next);
            if (is_head && !from.pumping) pump_at(stream.connection, stream.half, next.ready);
        }
        return departure;
    }
    void pump_at(std::uint32_t index, std::uint32_t sending, time_point when) {
        connection& c = connections_[index];
        c.halves[sending].pumping = true;
        host_.schedule(when, {occurrence_kind::pump, index, c.generation << 1U | sending});
    }
    /// Takes the first item out of a queue that is not empty.
    item pop(half& from) noexcept {
        item const taken = items_[from.first];
        free_items_.push_back(std::exchange(from.first, taken.next));
        return taken;
    }
    void drop_queue(half& from) noexcept {
        from.first_unsent = none;
        while (from.first != none) {
            if (item const taken = pop(from); taken.kind == item_kind::frame) pool_.give_back(taken.bytes);
        }
    }
    /// The receiving machine has no such stream: it drops what was sent, and resets the sender.
    void reject(std::uint32_t index, std::uint32_t sending) {
        connection& c = connections_[index];
        c.halves[1U - sending].state = half_state::closed;
        drop_queue(c.halves[sending]);
        if (c.halves[sending].state == half_state::closed) return release(index);
        push(index, 1U - sending, {item_kind::reset});
    }
    /// The node no longer has this end.
    void shut(std::uint32_t index, std::uint32_t side) noexcept {
        half& h = connections_[index].halves[side];
        if (h.state == half_state::open) {
            auto& list = ends_[h.node];
            for (std::size_t i = 0; i < list.size(); ++i) {
                if (list[i].connection == index && list[i].half == side) {
                    list[i] = list.back();
                    list.pop_back();
                    break;
                }
            }
        }
        h.state = half_state::closed;
    }
    void give_up(std::uint32_t index) {
        connection& c = connections_[index];
        bool told = false;
        for (std::uint32_t side = 0; side < 2; ++side) {
            drop_queue(c.halves[side]);
            if (c.halves[side].state == half_state::open) {
                told = true;
                host_.schedule(host_.now(), {occurrence_kind::broken, index, c.generation << 1U | side});
            } else {
                c.halves[side].state = half_state::closed;
            }
        }
        if (!told) release(index);
    }
    void release(std::uint32_t index) {
        connection& c = connections_[index];
        for (half& h : c.halves) drop_queue(h);
        std::uint32_t const next = (c.generation + 1) & 0x7fffffffU; // one bit names the half
        c = connection{};
        c.generation = next;
        free_.push_back(index);
    }

    Host& host_;
    byte_pool pool_;
    std::deque<connection> connections_; // never moves: nodes are called while one is looked at
    std::vector<std::uint32_t> free_;
    std::vector<item> items_;
    std::vector<std::uint32_t> free_items_;
    std::vector<std::vector<end_of>> ends_; // per node
    std::map<std::pair<node_index, node_index>, time_point> busy_until_;
    std::map<node_index, std::vector<sender>> senders_; // a round is scheduled for every list that is not empty
};

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
