// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Checks the invariants of a simulated cluster and collects violations.
#ifndef PEERKIT_SIM_DETAIL_AUDIT_HPP
#define PEERKIT_SIM_DETAIL_AUDIT_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/delivery.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/gossip/member_state.hpp>
#include <peerkit/node/detail/fallback_order.hpp>
#include <peerkit/sim/detail/population.hpp>
#include <peerkit/sim/invariants.hpp>
#include <peerkit/sim/network.hpp>
#include <peerkit/sim/simulated_node.hpp>
#include <peerkit/sim/trace.hpp>

#include <algorithm>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

/// Why a node was called, as far as the checks need it.
enum class call_reason : std::uint8_t { other, timer, datagram };

/// Checks the invariants of `invariant_options` and collects violations. Each `world` has one and reports to it; tests
/// read `world::violations`. It never stops the simulation. Not thread safe.
///
/// @par Example
/// @code
/// world.check_all();
/// for (sim::violation const& v : world.violations()) log(v.text());
/// @endcode
template <SimulatedNode Node>
class audit {
public:
    /// Creates the checks for the nodes in `residents`. At most `keep` violations are kept.
    audit(invariant_options const& options, population<Node>& residents, std::size_t keep)
        : options_{options}, residents_{residents}, keep_{keep} {}

    /// Returns true unless `invariant_options::enabled` is false.
    [[nodiscard]] bool enabled() const noexcept { return options_.enabled; }
    /// Returns the violations that were kept.
    [[nodiscard]] std::vector<violation> const& violations() const noexcept { return violations_; }
    /// Returns the number of all violations.
    [[nodiscard]] std::uint64_t count() const noexcept { return count_; }

    /// Adds a violation. This works even if the checks are disabled.
    void violate(node_index i, property broken, std::string what) {
        ++count_;
        if (violations_.size() < keep_) violations_.push_back({now_.time_since_epoch(), i, std::move(what), broken});
    }
    /// Adds a violation of a rule of the simulation itself.
    void violate(node_index i, std::string what) { violate(i, property::none, std::move(what)); }
    /// Sets the time that violations get.
    void set_time(time_point now) noexcept { now_ = now; }

    /// Checks a node after a call. `sent` is the number of datagrams that it sent, `streams` the number of its streams.
    /// A relay is allowed `relayed_streams` more streams.
    void after_call(node_index i, call_reason why, std::uint32_t sent, std::size_t streams, bool is_relay = false) {
        if (!options_.enabled) return;
        resident<Node>& r = residents_[i];
        if (why != call_reason::other) check_rates(i, why, sent);
        if (options_.max_streams != 0 && streams > options_.max_streams + (is_relay ? options_.relayed_streams : 0)) {
            violate(i, property::bounded_memory, "has " + std::to_string(streams) + " streams");
        }
        if (options_.views_per_call == every_call) return scan(i);
        budget_ += options_.views_per_call;
        if (options_.views_per_call != 0 && budget_ > r.view_size) {
            budget_ -= r.view_size;
            compare_view(i);
            // This costs as much as all the rest.
            if (scans_ % 4 == 0) check_itself(i);
        }
    }

    /// Checks a changed incarnation. `before` is 0 if the node had none in this run.
    void on_incarnation(node_index i, std::uint64_t before, std::uint64_t now) {
        if (!options_.enabled || now >= before) return;
        violate(i, property::own_incarnation_grows,
                "went back from incarnation " + std::to_string(before) + " to " + std::to_string(now));
    }
    /// Checks, at the end of a run, that the node had stored the incarnation that it announced. Nodes that store
    /// nothing are exempt.
    void on_end(node_index i) {
        resident<Node> const& r = residents_[i];
        if (!options_.enabled || r.stored_incarnation == 0 || r.stored_incarnation >= r.last_incarnation) return;
        violate(i, property::stored_before_said,
                "announced incarnation " + std::to_string(r.last_incarnation) + " but had only persisted " +
                    std::to_string(r.stored_incarnation));
    }

    /// Checks an event that a node reported.
    void on_event(node_index i, gossip::event const& e, node_index subject) {
        if (e.kind > gossip::event_kind::member_removed) return;
        disturbed_ = now_;
        if (!options_.enabled || residents_.is_untracked(e.subject)) return;
        if (subject == residents_.index_of(residents_[i].id))
            return violate(i, property::alive_to_itself, "reported itself as another member");
        if (subject == nobody) return violate(i, property::signed_by_subject, "reported a member that never existed");
        if (auto const wrong = residents_[i].views.on_event(subject, e.kind, e.incarnation))
            violate(i, wrong.broken, wrong.what + about(subject));
        if (e.kind == gossip::event_kind::member_refuted && e.why == gossip::cause::not_admitted)
            residents_[i].views.on_accusation_withdrawn(subject);
        if (e.why == gossip::cause::withdrawn) residents_[i].views.on_verdict_withdrawn(subject);
        if (converged_ && e.kind == gossip::event_kind::member_dead && present(residents_[subject])) {
            violate(i, property::accuracy,
                    "declared a running node dead, in a network without faults" + about(subject));
        }
    }

    /// Checks a message, request or broadcast that a node delivered.
    void on_delivery(node_index i, gossip::delivery const& d, node_index from) {
        if (!options_.enabled || residents_.is_untracked(d.from)) return;
        if (from == nobody) return violate(i, "delivered a message of a member that never existed");
        if (d.kind != gossip::delivery_kind::broadcast) return;
        if (from == i) return violate(i, "delivered its own broadcast");
        if (!residents_[i].broadcasts.insert({from, d.session, d.sequence}).second)
            violate(i, "delivered a broadcast twice in one session" + about(from));
    }

    /// Checks the member list and the own structures of a node.
    void scan(node_index i) {
        compare_view(i);
        check_itself(i);
    }
    /// Compares the member list of a node with the earlier one, with its events, and with what was really signed.
    void compare_view(node_index i) {
        resident<Node>& r = residents_[i];
        ++scans_;
        r.view_size = 1;
        r.views.begin_scan();
        bool self_seen = false;
        node_index const self = residents_.index_of(r.id); // of a copy: the first holder of its key
        r.node->for_each_member([&](auto const& m) {
            ++r.view_size;
            if (residents_.is_untracked(m.id()) && m.id() != r.id) return;
            node_index const s = residents_.index_of(m.id());
            if (s == nobody) return violate(i, property::signed_by_subject, "its view has a member that never existed");
            if (s == self) {
                self_seen = true;
                return scan_self(i, m);
            }
            scan_other(i, s, m);
        });
        if (!self_seen && r.node->running()) violate(i, property::alive_to_itself, "is missing from its own view");
        if (auto const s = r.views.end_scan()) {
            violate(i, property::events_tell_the_view, "a member vanished from the view without an event" + about(*s));
        }
        if constexpr (requires { r.node->access().banned(); }) {
            for (node_id const& banned : r.node->access().banned()) {
                if (node_index const s = residents_.index_of(banned); s != nobody) r.views.on_not_admitted(s);
            }
        }
        if (options_.max_members != 0 && r.view_size - 1 > options_.max_members) {
            violate(i, property::bounded_memory, "its view has " + std::to_string(r.view_size - 1) + " members");
        }
        check_signatures(i);
    }
    /// Calls `check_invariants()` of a node, if it has this function.
    void check_itself(node_index i) {
        if constexpr (requires(Node const& n) {
                          { n.check_invariants() } -> std::convertible_to<int>;
                      }) {
            if (int const code = residents_[i].node->check_invariants(); code != 0) {
                violate(i, "its own check gives code " + std::to_string(code));
            }
        }
    }
    /// Returns how many member lists were compared as a whole.
    [[nodiscard]] std::uint64_t scans() const noexcept { return scans_; }

    /// Returns a hash of everything in a node that a packet without the network key must not change. The next deadline
    /// counts only if `timer` is true.
    [[nodiscard]] std::uint64_t digest(Node const& n, bool timer) const {
        std::uint64_t h = n.incarnation() + (n.running() ? 1 : 2);
        if (timer) h = detail::mix(h ^ static_cast<std::uint64_t>(n.next_deadline().time_since_epoch().count()));
        n.for_each_member([&](auto const& m) {
            std::uint64_t const what = m.incarnation() << 3U ^ static_cast<std::uint64_t>(m.state());
            h = detail::mix((h ^ hash_bytes(node_id{m.id()}.bytes) ^ what) * 0x9e3779b97f4a7c15ULL);
            if constexpr (requires { m.record().bytes(); }) h ^= hash_bytes(m.record().bytes());
        });
        return h;
    }

    // --- destinations: nodes send only to addresses that they learnt ---
    ///
    /// Allows node `i` to send to an address that it learnt.
    void know_destination(node_index i, ip_endpoint const& where) {
        if (!options_.enabled) return;
        node_index const to = residents_.index_at(where);
        if (to != nobody) return know_node(i, to);
        auto& foreign = residents_[i].foreign;
        if (std::find(foreign.begin(), foreign.end(), where) == foreign.end()) foreign.push_back(where);
    }
    /// Allows node `i` to send to node `to`.
    void know_node(node_index i, node_index to) {
        if (!options_.enabled) return;
        auto& bits = residents_[i].destinations;
        std::size_t const word = to / 64;
        if (bits.size() <= word) bits.resize(std::max(word + 1, residents_.size() / 64 + 1));
        bits[word] |= std::uint64_t{1} << to % 64;
    }
    /// Returns the node whose machine has that address. Ports near the usual one count as well, because nodes search
    /// there.
    [[nodiscard]] node_index machine_at(ip_endpoint const& where) const noexcept {
        std::uint16_t const usual = default_gossip_port, reach = node::fallback_order::reach;
        bool const is_near = where.port + reach >= usual && where.port <= usual + reach;
        return is_near ? residents_.index_at({where.address, usual}) : nobody;
    }
    /// Checks that node `i` may send to that address.
    void check_destination(node_index i, ip_endpoint const& where) {
        if (!options_.enabled || NodeIsProcess<Node>) return; // a process runs its own discovery
        resident<Node>& r = residents_[i];
        node_index const to = machine_at(where);
        if (to != nobody && may_send(r, to)) return;
        if (to != nobody && static_cast<bool>(r.node->find(residents_[to].id))) return know_node(i, to);
        if (std::find(r.foreign.begin(), r.foreign.end(), where) != r.foreign.end()) return;
        if (residents_.shares(where.address)) return; // it does not leave the machine
        bool knew = false;                            // the address, which belongs to another machine now
        residents_.for_each_former(where.address, [&](node_index who) {
            knew = knew || may_send(r, who) || static_cast<bool>(r.node->find(residents_[who].id));
        });
        if (knew) return;
        violate(i, property::known_destinations, "sent to " + where.to_string() + ", where it knows no node");
        know_destination(i, where);
    }
    /// Checks the size of a datagram, and what the node sent within the period.
    void check_datagram(node_index i, std::size_t size) {
        ++quiet_datagrams_;
        check_bytes(residents_[i], i, size);
        if (options_.enabled && size > limits::datagram) {
            violate(i, property::fits_a_datagram, "sent a datagram of " + std::to_string(size) + " bytes");
        }
    }

    // --- quiet clusters: without faults and changes, nodes send only probes ---
    ///
    /// Reports a change to which nodes may react.
    void disturb() noexcept {
        disturbed_ = struck_ = now_;
        converged_ = false;
    }
    /// Reports that a node is or was suspended.
    void impair() noexcept { impaired_ = now_; }
    /// Returns when `check_quiet` has to be called next.
    [[nodiscard]] time_point quiet_until() const noexcept { return quiet_from_ + options_.period * 10; }
    /// Checks what must hold in a cluster without faults. `intruded` is true if there is an intruder or a router,
    /// `running` the number of nodes that are up.
    void check_quiet(network const& net, bool intruded, std::size_t running) {
        check_discovery();
        if (net.changes() != net_changes_) {
            net_changes_ = net.changes();
            disturb();
            impair();
        }
        auto const impaired = [](resident<Node> const& r) {
            return r.suspended() || !r.first_interface_up ||
                   std::any_of(r.interfaces.begin(), r.interfaces.end(),
                               [](simulated_interface const& i) { return !i.up; });
        };
        bool const calm =
            options_.enabled && net.calm() && std::none_of(residents_.begin(), residents_.end(), impaired);
        if (!calm || std::any_of(residents_.begin(), residents_.end(), [](auto const& r) { return !r.honest(); }))
            impair();
        if (options_.gone_after != duration::zero() && now_ - impaired_ >= options_.gone_after) check_gone();
        if (calm && !converged_ && options_.converged_after != duration::zero() &&
            now_ - struck_ >= options_.converged_after)
            check_converged();
        if (calm && options_.quiet_per_mille != 0 && !intruded && quiet_from_ - disturbed_ >= options_.settled_after) {
            auto const periods = static_cast<std::uint64_t>((now_ - quiet_from_) / options_.period) + 1;
            // A few more for what a small cluster sends at once now and then.
            if (quiet_datagrams_ * 1000 > options_.quiet_per_mille * running * periods + 32'000) {
                violate(nobody, property::quiescence,
                        "the cluster is idle, yet " + std::to_string(running) + " nodes sent " +
                            std::to_string(quiet_datagrams_) + " datagrams in " + std::to_string(periods) + " periods");
            }
        }
        quiet_from_ = now_;
        quiet_datagrams_ = 0;
    }

private:
    [[nodiscard]] static bool may_send(resident<Node> const& r, node_index to) noexcept {
        return to / 64 < r.destinations.size() && (r.destinations[to / 64] >> to % 64 & 1U) != 0;
    }
    /// True if the node has passed something on for other members since this was last asked.
    [[nodiscard]] static bool has_relayed(resident<Node>& r) {
        if constexpr (requires(Node const& n) {
                          { n.counters().bytes_relayed } -> std::convertible_to<std::uint64_t>;
                      }) {
            std::uint64_t const relayed = r.node->counters().bytes_relayed;
            return std::exchange(r.relayed, relayed) < relayed;
        } else {
            return false;
        }
    }
    void check_bytes(resident<Node>& r, node_index i, std::size_t size) {
        if (!options_.enabled || options_.datagram_bytes == 0 || !r.honest()) return;
        auto const window = static_cast<std::uint64_t>(now_.time_since_epoch() / options_.period);
        if (window != r.bytes_window) r.bytes = 0;
        r.bytes_window = window;
        if (has_relayed(r)) return; // it counted for its sender
        bool const within = r.bytes <= options_.datagram_bytes;
        r.bytes += size;
        if (within && r.bytes > options_.datagram_bytes)
            violate(i, property::bounded_bytes, "sent " + std::to_string(r.bytes) + " bytes within a period");
    }
    /// Since the last check, no more signatures than the budgets allowed at that time and earned since.
    void check_signatures(node_index i) {
        if constexpr (requires(Node const& n) {
                          { n.counters().signatures_checked } -> std::convertible_to<std::uint64_t>;
                      }) {
            if (options_.signature_checks == 0) return;
            resident<Node>& r = residents_[i];
            time_point const now = r.clock.to_node(now_);
            std::uint64_t const checked = r.node->counters().signatures_checked;
            auto const earned = static_cast<std::uint64_t>((now - r.checked_at) / std::chrono::milliseconds{1} + 1) *
                                options_.signature_checks / 1000;
            if (checked - r.checked > options_.signature_burst + earned)
                violate(i, property::bounded_checks,
                        "checked " + std::to_string(checked - r.checked) + " signatures since the last audit");
            r.checked = checked;
            r.checked_at = now;
        }
    }
    void check_discovery() {
        if (!options_.enabled || options_.discovery_gap == duration::zero()) return;
        for (node_index i = 0; i < residents_.size(); ++i) {
            resident<Node>& r = residents_[i];
            if (!present(r) || r.suspended() || r.discovering || now_ - r.looked <= options_.discovery_gap) continue;
            violate(i, property::discovery_goes_on,
                    "has not run discovery for " + trace::seconds(now_ - r.looked) + " s");
            r.looked = now_;
        }
    }
    void check_rates(node_index i, call_reason why, std::uint32_t sent) {
        resident<Node>& r = residents_[i];
        if (!r.honest()) return;
        auto const window = static_cast<std::uint64_t>(now_.time_since_epoch() / options_.period);
        if (window != r.window) {
            r.received_before = window == r.window + 1 ? r.received : 0;
            r.received = r.timer_datagrams = 0;
            r.window = window;
        }
        if (why == call_reason::datagram) {
            ++r.received;
            if (options_.replies_per_datagram != 0 && sent > options_.replies_per_datagram) {
                violate(i, property::bounded_traffic, "sent " + std::to_string(sent) + " datagrams on receipt of one");
            }
            return;
        }
        if (options_.timer_datagrams == 0) return;
        std::uint64_t const heard = std::uint64_t{r.received} + r.received_before;
        std::uint64_t const bound = options_.timer_datagrams + options_.timer_datagrams_per_received * heard;
        bool const within = r.timer_datagrams <= bound;
        r.timer_datagrams += sent;
        if (within && r.timer_datagrams > bound) {
            violate(i, property::bounded_traffic,
                    "its timers sent " + std::to_string(r.timer_datagrams) + " datagrams within a period");
        }
    }
    /// The node is up and not leaving.
    [[nodiscard]] static bool present(resident<Node> const& r) noexcept { return r.node != nullptr && !r.leaving; }
    /// No member list has a node as alive or suspect that ended long ago.
    void check_gone() {
        for (node_index i = 0; i < residents_.size(); ++i) {
            if (!present(residents_[i])) continue;
            residents_[i].node->for_each_member([&](auto const& m) {
                if (m.state() > membership::member_state::suspect) return;
                node_index const s = residents_.index_of(m.id());
                if (s == nobody || residents_[s].node != nullptr || now_ - residents_[s].ended < options_.gone_after)
                    return;
                bool const copied = std::any_of(residents_.begin(), residents_.end(), [&](resident<Node> const& r) {
                    return r.id == residents_[s].id && (r.node != nullptr || now_ - r.ended < options_.gone_after);
                });
                if (copied) return;
                violate(i, property::completeness,
                        "still counts a node that ended " + trace::seconds(now_ - residents_[s].ended) + " s ago" +
                            about(s));
            });
        }
    }
    /// Every node sees exactly the running nodes. Checked once after every disturbance.
    void check_converged() {
        converged_ = true;
        for (node_index i = 0; i < residents_.size(); ++i) {
            if (!present(residents_[i])) continue;
            std::size_t seen = 0;
            residents_[i].node->for_each_member([&](auto const& m) {
                if (m.state() > membership::member_state::suspect) return;
                node_index const s = residents_.index_of(m.id());
                if (s == nobody) return; // `scan` reports it
                if (residents_[s].node == nullptr)
                    return violate(i, property::completeness, "still counts a node that is gone" + about(s));
                seen += present(residents_[s]) && m.state() == membership::member_state::alive ? 1 : 0;
            });
            auto const there = static_cast<std::size_t>(std::count_if(residents_.begin(), residents_.end(), present));
            if (seen != there) {
                violate(i, property::convergence,
                        "sees " + std::to_string(seen) + " of " + std::to_string(there) +
                            " nodes alive, long after the last fault");
            }
        }
    }
    template <typename Member>
    void scan_self(node_index i, Member const& m) {
        resident<Node> const& r = residents_[i];
        bool const left = m.state() == membership::member_state::left;
        if (!m.is_self()) violate(i, property::alive_to_itself, "does not know itself in its own view");
        if (m.state() != membership::member_state::alive && !(r.leaving && left)) {
            violate(i, property::alive_to_itself,
                    "is " + std::string{membership::to_string(m.state())} + " in its own view");
        }
        if (m.incarnation() != r.node->incarnation())
            violate(i, property::alive_to_itself, "has another incarnation in its own view");
    }
    template <typename Member>
    void scan_other(node_index i, node_index s, Member const& m) {
        std::uint64_t const incarnation = m.incarnation();
        if (m.is_self()) violate(i, property::alive_to_itself, "mistakes another member for itself" + about(s));
        minted_incarnations const& minted = residents_[s].minted;
        bool has_left = m.state() == membership::member_state::left;
        if constexpr (requires { m.forced_out(); }) has_left = has_left && !m.forced_out();
        if (!minted.has(incarnation)) {
            violate(i, property::signed_by_subject,
                    "holds incarnation " + std::to_string(incarnation) + ", which was never signed" + about(s));
        } else if (has_left && !minted.has_goodbye(incarnation)) {
            violate(i, property::signed_by_subject, "holds a leave message that was never sent" + about(s));
        }
        if constexpr (requires { m.record().incarnation(); }) {
            if (m.record().incarnation() != incarnation)
                violate(i, property::signed_by_subject, "holds a record of another incarnation" + about(s));
        }
        if (auto const wrong = residents_[i].views.on_member(s, {incarnation, m.state()}))
            violate(i, wrong.broken, wrong.what + about(s));
    }
    [[nodiscard]] static std::string about(node_index subject) { return " (node " + std::to_string(subject) + ")"; }

    invariant_options options_;
    population<Node>& residents_;
    std::size_t keep_;
    time_point now_{};
    std::vector<violation> violations_;
    std::uint64_t count_ = 0;
    std::uint64_t scans_ = 0;
    std::uint64_t budget_ = 0;
    std::uint64_t quiet_datagrams_ = 0;
    std::uint64_t net_changes_ = 0;
    time_point quiet_from_{};
    time_point disturbed_{}; // by faults and what they led to
    time_point struck_{};    // by faults alone
    time_point impaired_{};  ///< by faults of the network, suspended nodes and dishonest ones
    bool converged_ = false; // looked at since the last fault
};

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
