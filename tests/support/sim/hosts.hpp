// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Host programs in a simulated cluster: they use their nodes, and check that messages and entries arrive as promised.
#ifndef PEERKIT_TESTS_SUPPORT_SIM_HOSTS_HPP
#define PEERKIT_TESTS_SUPPORT_SIM_HOSTS_HPP

#include <peerkit/core/address_class.hpp>
#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/description.hpp>
#include <peerkit/core/description_edit.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/core/rng.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/delivery.hpp>
#include <peerkit/gossip/outbox.hpp>
#include <peerkit/gossip/tunables.hpp>
#include <peerkit/sim/detail/property.hpp>
#include <peerkit/sim/invariants.hpp>
#include <peerkit/sim/scenarios.hpp>
#include <peerkit/sim/trace.hpp>
#include <peerkit/wire/detail/entry.hpp>
#include <support/sim/cpu.hpp>
#include <support/sim/insider.hpp>
#include <support/sim/snapshots.hpp>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

/// Returns the limits for nodes that also send messages and entries, which their timers do.
[[nodiscard]] constexpr invariant_options invariants_with_user_data(gossip::tunables const& t) noexcept {
    invariant_options o = invariants_of(t);
    auto const rounds = static_cast<std::uint32_t>(t.probe_period / t.message_interval) + 2;
    o.timer_datagrams += rounds * 24U + static_cast<std::uint32_t>(t.max_requests) * 4U;
    o.datagram_bytes += limits::datagram * std::uint64_t{rounds * 24U};
    return o;
}

/// A node with the functions of `node::node_logic` for messages, requests and entries.
template <typename N>
concept NodeServesHosts = requires(N& n, N const& viewed, node_id const& id, std::string_view text, byte_view bytes,
                                   duration d, time_point now, gossip::request_id which, gossip::outbox& out) {
    { n.broadcast(text, bytes, now) } -> std::same_as<result<std::uint64_t>>;
    { n.request(id, text, bytes, d, now, out) } -> std::same_as<result<gossip::request_id>>;
    { n.send_reliably(id, text, bytes, d, now, out) } -> std::same_as<result<gossip::request_id>>;
    { n.respond(which, bytes, now, out) } -> std::same_as<result<void>>;
    { n.put(text, bytes, now) } -> std::same_as<result<void>>;
    { n.erase(text, now) } -> std::same_as<result<void>>;
    { n.update(viewed.engine().self(), now, out) } -> std::same_as<result<void>>;
    { viewed.engine().numbers().message_keep } -> std::convertible_to<duration>;
    viewed.for_each_entry(id, [](wire::entry_view const&) {});
};

/// The host programs of all nodes in a simulated cluster. They send messages, change entries and move between networks,
/// and check that the nodes keep the promises of docs/messages.md. `complaint()` returns the first broken one.
///
/// Functions that take `lasts` begin now and end by themselves after that time. If the nodes of the cluster do not
/// model `NodeServesHosts`, nothing happens. The object must live as long as the simulation runs.
///
/// @par Example
/// @code
/// sim::hosts hosts{world};
/// world.at(30s, [&] { hosts.speak(3, 500ms, 1min); });
/// world.run_for(2min);
/// if (!hosts.complaint().empty()) log(hosts.complaint());
/// @endcode
template <typename World>
class hosts {
    using node_type = typename World::node_type;
    static constexpr bool served = NodeServesHosts<node_type>;
    static constexpr bool announces = served || NodeIsProcess<node_type>;

public:
    /// Creates the host programs of `of`. They take its `on_deliver` handler.
    explicit hosts(World& of) : world_{of} {
        if constexpr (served) {
            world_.on_deliver(
                [this](node_index to, gossip::delivery const& d, byte_view payload) { take(to, d, as_text(payload)); });
        }
    }
    hosts(hosts const&) = delete;
    hosts& operator=(hosts const&) = delete;

    /// Returns the first broken promise as a sentence; empty if there is none.
    [[nodiscard]] std::string const& complaint() const noexcept { return complaint_; }
    /// Returns the property that `complaint()` is about.
    [[nodiscard]] property broken() const noexcept { return broken_; }

    /// Returns how many broadcasts all nodes together have delivered.
    [[nodiscard]] std::uint64_t broadcasts_delivered() const noexcept { return broadcasts_delivered_; }
    /// Returns how many requests have got a response.
    [[nodiscard]] std::uint64_t responses_delivered() const noexcept { return responses_delivered_; }

    /// Sends a broadcast from a node every `gap`: one of eight has 20,000 bytes, the others 100.
    void speak(node_index who, duration gap, duration lasts) {
        detail::alternate(world_, gap, lasts, [this, who](std::uint32_t k) { say(who, k % 8 == 5 ? 20'000 : 100); });
    }
    /// Sends a request and a reliable message in turn every `gap`, each to a random node.
    void ask(node_index who, duration gap, duration lasts) {
        detail::alternate(world_, gap, lasts, [this, who](std::uint32_t k) { ask_one(who, k % 2 == 0); });
    }
    /// Puts or erases one of five entries of a node every `gap`.
    void change_entries(node_index who, duration gap, duration lasts) {
        detail::alternate(world_, gap, lasts, [this, who](std::uint32_t) { change_entry(who); });
    }
    /// Changes a label of a node every `gap`.
    void describe(node_index who, duration gap, duration lasts) {
        detail::alternate(world_, gap, lasts, [this, who](std::uint32_t k) { relabel(who, std::to_string(k)); });
    }
    /// Sets that label once.
    void relabel(node_index who, std::string const& value) {
        update(who, [&value](description& d) { (void)set_label(d, "mood", value); });
    }
    /// Moves a node to a second network, and back after `lasts`. All nodes are connected to that network and announce
    /// their addresses there.
    void move(node_index who, duration lasts) {
        if constexpr (served) {
            say_where_they_are();
            world_.after(std::chrono::seconds{2}, [this, who, lasts] {
                if (!announce(who, {second(who).address})) return;
                (void)world_.set_interface(who, world_.endpoint_of(who).address, false);
                away_.insert(who);
                stay_away(who);
                world_.after(lasts, [this, who] { come_back(who); });
            });
        }
    }
    /// Exchanges the addresses of the machines of two running nodes, as when DHCP leases end. Both nodes announce their
    /// new address.
    void trade_addresses(node_index one, node_index two) {
        if constexpr (announces) {
            if (!world_.swap_addresses(one, two)) return;
            for (node_index const who : {one, two}) announce_first(who);
        }
    }
    /// Starts another node with the same key, and ends it after `lasts`.
    void clone(node_index who, duration lasts) {
        if constexpr (served) {
            node_index const copy = world_.spawn_copy(world_.index_of(world_.id_of(who)));
            copied_.insert(world_.id_of(copy).short_id());
            world_.after(lasts, [this, copy] { world_.retire(copy); });
        }
    }
    /// Makes a node dishonest in way number `how` of `lies`. After `lasts` it is restarted as an honest node. Only
    /// nodes of an `insider_world` can be dishonest; with others nothing happens.
    void lie(node_index who, std::uint32_t how, duration lasts) {
        if constexpr (requires(node_type& n, time_point now) { n.turn(insider_deeds{}, now); }) {
            std::uint32_t const life = world_.life(who);
            if (liars_.contains({who, life})) return; // its honest part would not know what it did
            if (!world_.call(who, [how](node_type& n, time_point now, gossip::outbox&) { n.turn(deeds(how), now); }))
                return;
            liars_.insert({who, life});
            world_.after(lasts, [this, who, life] {
                if (world_.life(who) == life && world_.crash(who)) (void)world_.restart(who);
            });
        }
    }
    static constexpr std::uint32_t lies = 5; ///< the number of ways in which a node can be dishonest

    /// Returns a sentence about the first node that has other entries or another record of a running node than that
    /// node itself; empty if all have the same.
    [[nodiscard]] std::string difference() const {
        if constexpr (served) {
            for (node_index of = 0; of < world_.size(); ++of) {
                if (!world_.up(of) || world_.leaving(of)) continue;
                held const own = held_at(of, of);
                for (node_index at = 0; at < world_.size(); ++at) {
                    if (!world_.up(at) || world_.leaving(at) || at == of) continue;
                    held const seen = held_at(at, of);
                    if (seen == own) continue;
                    return "node " + std::to_string(at) + " holds " +
                           (seen.record == own.record ? "other entries" : "another record") + " of node " +
                           std::to_string(of) + " than that node";
                }
                if (auto const mine = entries_.find({of, world_.life(of)}); mine != entries_.end()) {
                    for (auto const& [key, value] : mine->second) {
                        auto const found = own.entries.find(key);
                        if ((found == own.entries.end() ? std::string{} : found->second) != value)
                            return "node " + std::to_string(of) + " lost what its host put under " + key;
                    }
                }
            }
        }
        return {};
    }
    /// Returns true if all nodes without that key see its owner alive and at the same address. Use it when several
    /// nodes have one key.
    [[nodiscard]] bool agree_about(node_id const& key) const {
        if constexpr (served) {
            ip_endpoint place{};
            for (node_index i = 0; i < world_.size(); ++i) {
                if (!world_.up(i) || world_.id_of(i) == key) continue;
                auto const seen = world_.node(i).find(key);
                if (!seen || seen->state() != membership::member_state::alive) return false;
                // Its announced address: each node may use another one of its addresses.
                ip_endpoint const said = seen->record().first_endpoint();
                if (place && place != said) return false;
                place = said;
            }
        }
        return true;
    }

    /// Sends one broadcast of at least `size` bytes. It must arrive once at every node that stays connected to the
    /// sender until `gossip::tunables::message_keep` is over.
    void say(node_index who, std::size_t size) {
        if constexpr (served) {
            letter made{who, world_.life(who), world_.elapsed(), std::vector<std::uint32_t>(world_.size())};
            std::string text = std::to_string(said_);
            text.resize(std::max(size, text.size()), ' ');
            bool taken = false;
            world_.call(who, [&](node_type& n, time_point now, gossip::outbox&) {
                taken = n.broadcast("letter", as_bytes(text), now).has_value();
                keep_ = n.engine().numbers().message_keep;
            });
            if (!taken) return;
            for (node_index i = 0; i < world_.size(); ++i) {
                if (i != who && in_touch(who, i)) made.awaited[i] = world_.life(i);
            }
            letters_.push_back(std::move(made));
            ++said_;
            watch();
        }
    }
    /// Sends one request, or one reliable message if `answer` is false, to a random node. It must be handled at most
    /// once, and the sender must learn the result. One of eight is too large for a datagram.
    void ask_one(node_index who, bool answer) {
        if constexpr (served) {
            ask_node(who, static_cast<node_index>(uniform(world_.rng(), std::uint64_t{world_.size()})), answer);
        }
    }
    /// Does the same with a given receiver.
    void ask_node(node_index who, node_index to, bool answer) {
        if constexpr (served) {
            std::string text = std::to_string(asked_++);
            if (asked_ % 8 == 5) text.append(" ").append(3'000, 'x');
            duration const patience = std::chrono::seconds{5};
            world_.call(who, [&](node_type& n, time_point now, gossip::outbox& out) {
                auto const made = answer
                                      ? n.request(world_.id_of(to), "ask", as_bytes(text), patience, now, out)
                                      : n.send_reliably(world_.id_of(to), "tell", as_bytes(text), patience, now, out);
                if (made) questions_[{who, world_.life(who), *made}] = world_.elapsed() + patience;
            });
            watch();
        }
    }

private:
    struct letter {
        node_index from;
        std::uint32_t life;
        duration said;
        std::vector<std::uint32_t> awaited; ///< by node: the run in which it must arrive; 0 if it need not
    };
    struct held {
        std::map<std::string, std::string> entries;
        std::vector<std::byte> record;
        [[nodiscard]] friend bool operator==(held const&, held const&) = default;
    };

    void complain(property broken, std::string what) {
        if (!complaint_.empty()) return;
        broken_ = broken;
        complaint_ = trace::seconds(world_.elapsed()) + " " + std::string{to_string(broken)} + ": " + std::move(what);
    }
    [[nodiscard]] static insider_deeds deeds(std::uint32_t how) {
        switch (how % lies) {
        case 0: return accuses_everyone();
        case 1: return lies_as_helper(true);
        case 2: return lies_as_helper(false);
        case 3: return lies_as_witness(true);
        default: return lies_as_witness(false);
        }
    }
    [[nodiscard]] static ip_prefix second(node_index i) noexcept {
        return {ip_address::v4(172, 16, static_cast<std::uint8_t>(i >> 8U), static_cast<std::uint8_t>(i)), 12};
    }

    template <typename Edit>
    bool update(node_index who, Edit&& edit) {
        bool done = false;
        if constexpr (announces) {
            world_.call(who, [&](node_type& n, time_point now, gossip::outbox& out) {
                description d = n.engine().self();
                edit(d);
                done = n.update(std::move(d), now, out).has_value();
            });
        }
        return done;
    }
    /// Returns false if the node cannot be called now.
    bool announce(node_index who, std::initializer_list<ip_address> where) {
        auto const said = [](typed_address const& a, ip_address const& b) { return a.address == b; };
        if (!world_.up(who)) return false;
        auto const& now = world_.node(who).engine().self().addresses;
        if (std::equal(now.begin(), now.end(), where.begin(), where.end(), said)) return true;
        return update(who, [&](description& d) {
            d.addresses.clear();
            for (ip_address const& one : where) d.addresses.push_back({one, 0, address_kind::local});
        });
    }
    void say_where_they_are() {
        for (node_index i = 0; i < world_.size(); ++i) {
            (void)world_.add_interface(i, second(i));
            if (away_.contains(i))
                (void)announce(i, {second(i).address});
            else
                (void)announce(i, {world_.endpoint_of(i).address, second(i).address});
        }
    }
    /// Tries again later if the node cannot be called now. A node that is down announces its address when it starts.
    void announce_first(node_index who) {
        if (!world_.up(who) || world_.leaving(who) || away_.contains(who)) return;
        if (announce(who, {world_.endpoint_of(who).address})) return;
        world_.after(std::chrono::milliseconds{500}, [this, who] { announce_first(who); });
    }
    /// A node that is restarted announces its first address, so this is repeated.
    void stay_away(node_index who) {
        if (!away_.contains(who)) return;
        say_where_they_are();
        world_.after(std::chrono::milliseconds{500}, [this, who] { stay_away(who); });
    }
    /// Tries again later if the node cannot be called now.
    void come_back(node_index who) {
        away_.erase(who);
        ip_address const first = world_.endpoint_of(who).address;
        (void)world_.set_interface(who, first, true);
        if (announce(who, {first}) || !world_.up(who) || world_.leaving(who)) return;
        world_.after(std::chrono::milliseconds{500}, [this, who] { come_back(who); });
    }

    void change_entry(node_index who) {
        if constexpr (served) {
            std::string const key = "key" + std::to_string(uniform(world_.rng(), std::uint64_t{5}));
            std::string value = std::to_string(world_.elapsed().count());
            if (happens(world_.rng(), percent(30))) value.clear();
            bool done = false;
            world_.call(who, [&](node_type& n, time_point now, gossip::outbox&) {
                done = value.empty() ? n.erase(key, now).has_value() : n.put(key, as_bytes(value), now).has_value();
            });
            if (done) entries_[{who, world_.life(who)}][key] = value;
        }
    }
    [[nodiscard]] held held_at(node_index at, node_index of) const {
        held found;
        node_id const& id = world_.id_of(of);
        world_.node(at).for_each_entry(id, [&](wire::entry_view const& e) {
            found.entries.emplace(std::string{e.key()}, std::string{as_text(e.value())});
        });
        if (auto const seen = world_.node(at).find(id)) {
            byte_view const bytes = seen->record().bytes();
            found.record.assign(bytes.begin(), bytes.end());
        }
        return found;
    }

    [[nodiscard]] bool sincere(node_index i) const {
        return !liars_.contains({i, world_.life(i)}) && !copied_.contains(world_.id_of(i).short_id());
    }
    /// Both nodes run and know each other, and only the conditions of the links are between them. If one is hidden,
    /// the same holds for a relay.
    [[nodiscard]] bool in_touch(node_index a, node_index b) const {
        auto const there = [&](node_index i) {
            // A reverted node needs a few probe periods to find out.
            if (auto const at = snapshots_of(world_).reverted_at(i);
                at && world_.elapsed() - *at < std::chrono::seconds{5})
                return false;
            return world_.up(i) && !world_.paused(i) && !world_.leaving(i) && !world_.net().impaired(i) &&
                   !cpu_of(world_).is_limited(i) && sincere(i);
        };
        auto const linked = [&](node_index one, node_index two) {
            return there(one) && there(two) && !world_.net().is_cut(one, two) && !world_.net().is_cut(two, one) &&
                   world_.counts(one, two) && world_.counts(two, one);
        };
        bool has_path = !world_.hidden(a) && !world_.hidden(b);
        for (node_index relay = 0; !has_path && relay < world_.size(); ++relay)
            has_path = world_.is_relay(relay) && linked(a, relay) && linked(b, relay);
        return has_path && linked(a, b);
    }
    void watch() {
        if (watching_) return;
        watching_ = true;
        world_.after(std::chrono::seconds{1}, [this] {
            watching_ = false;
            look();
            if (!letters_.empty() || !questions_.empty()) watch();
        });
    }
    void look() {
        for (letter& l : letters_) {
            for (node_index i = 0; i < l.awaited.size(); ++i) {
                if (l.awaited[i] == 0) continue;
                if (world_.life(l.from) != l.life || world_.life(i) != l.awaited[i] || !in_touch(l.from, i))
                    l.awaited[i] = 0;
            }
        }
        while (!letters_.empty() && world_.elapsed() - letters_.front().said >= keep_) {
            letter const& l = letters_.front();
            auto const lacking = std::find_if(l.awaited.begin(), l.awaited.end(), [](auto life) { return life != 0; });
            if (lacking != l.awaited.end()) {
                complain(property::broadcasts_arrive, "node " + std::to_string(lacking - l.awaited.begin()) +
                                                          " did not hear what node " + std::to_string(l.from) +
                                                          " said at " + trace::seconds(l.said));
            }
            letters_.pop_front();
        }
        // A paused node is late.
        std::erase_if(questions_, [&](auto const& q) {
            auto const& [who, life, which] = q.first;
            if (world_.life(who) != life || !world_.up(who) || world_.leaving(who)) return true;
            if (world_.paused(who) || cpu_of(world_).is_limited(who) ||
                world_.elapsed() < q.second + std::chrono::seconds{30})
                return false;
            complain(property::requests_end, "node " + std::to_string(who) + " never learnt the outcome of a request");
            return true;
        });
    }

    /// A revert of either side may repeat a request that was in flight.
    [[nodiscard]] duration last_revert(node_index to, node_index from) const {
        auto const of = [this](node_index i) {
            return i == nobody ? duration{} : snapshots_of(world_).reverted_at(i).value_or(duration{});
        };
        return std::max(of(to), of(from));
    }
    void take(node_index to, gossip::delivery const& d, std::string_view text) {
        using enum gossip::delivery_kind;
        std::string const serial{text.substr(0, text.find(' '))};
        switch (d.kind) {
        case broadcast: {
            ++broadcasts_delivered_;
            std::uint64_t number = said_;
            (void)std::from_chars(serial.data(), serial.data() + serial.size(), number);
            std::uint64_t const first = said_ - letters_.size();
            if (number >= first && number < said_) {
                auto& awaited = letters_[static_cast<std::size_t>(number - first)].awaited;
                if (to < awaited.size()) awaited[to] = 0;
            }
            return;
        }
        case request:
        case message:
            // Two nodes with one key may both get the request.
            if (!carried_out_.insert({serial, last_revert(to, world_.index_of(d.from))}).second &&
                !copied_.contains(world_.id_of(to).short_id()))
                complain(property::requests_end, "node " + std::to_string(to) + " handled the same request twice");
            if (d.kind == request) {
                world_.after({}, [this, to, which = d.request, serial] {
                    world_.call(to, [&](node_type& n, time_point now, gossip::outbox& out) {
                        (void)n.respond(which, as_bytes(serial), now, out);
                    });
                });
            }
            return;
        case response: ++responses_delivered_; [[fallthrough]];
        case confirmed:
        case failed:
            // A request that is refused at once ends before its id is known here.
            questions_.erase({to, world_.life(to), d.request});
            return;
        }
    }

    World& world_;
    std::string complaint_;
    property broken_ = property::none;
    std::deque<letter> letters_; ///< the latest of all that were sent
    std::uint64_t said_ = 0;
    std::uint64_t asked_ = 0;
    std::uint64_t broadcasts_delivered_ = 0;
    std::uint64_t responses_delivered_ = 0;
    duration keep_ = std::chrono::minutes{1};
    std::map<std::tuple<node_index, std::uint32_t, gossip::request_id>, duration> questions_; ///< until when
    std::set<std::pair<std::string, duration>> carried_out_;
    std::map<std::pair<node_index, std::uint32_t>, std::map<std::string, std::string>> entries_; ///< put in that run
    std::set<std::pair<node_index, std::uint32_t>> liars_;
    std::set<short_id> copied_;
    std::set<node_index> away_; ///< on the second network only
    bool watching_ = false;
};

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
