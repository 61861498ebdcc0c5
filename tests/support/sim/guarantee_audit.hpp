// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Checks the membership guarantees of docs/reference/guarantees.md against what applications observe.
#ifndef PEERKIT_TESTS_SUPPORT_SIM_GUARANTEE_AUDIT_HPP
#define PEERKIT_TESTS_SUPPORT_SIM_GUARANTEE_AUDIT_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/delivery.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/gossip/outbox.hpp>
#include <peerkit/sim/birth.hpp>
#include <peerkit/sim/detail/property.hpp>
#include <peerkit/sim/trace.hpp>
#include <peerkit/wire/detail/entry.hpp>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

/// Acts as the applications and the operator of a cluster with the `lan` profile, and judges only events, deliveries,
/// member lists and the results of calls. It takes the world's `on_event` and `on_deliver` handlers.
///
/// Completeness and resurrections are checked all the time; the other checks run the simulation.
template <typename World>
class guarantee_audit {
public:
    /// In the observer's running time, which excludes its own pauses.
    static constexpr duration completeness_bound = std::chrono::seconds{60};
    static constexpr duration isolation_bound = std::chrono::seconds{8};
    static constexpr std::uint64_t max_refutations_per_minute = 10;
    static constexpr duration convergence_bound = std::chrono::minutes{2};

    explicit guarantee_audit(World& world) : world_{world} {
        world_.on_event([this](node_index observer, gossip::event const& e) { on_event(observer, e); });
        world_.on_deliver([this](node_index receiver, gossip::delivery const& message, byte_view) {
            ++ledger_[{run_of(world_.index_of(message.from)), run_of(receiver)}].delivered;
        });
        poll();
    }
    guarantee_audit(guarantee_audit const&) = delete;
    guarantee_audit& operator=(guarantee_audit const&) = delete;
    ~guarantee_audit() = default;

    /// The first broken guarantee as a sentence; empty if there is none.
    [[nodiscard]] std::string const& complaint() const noexcept { return complaint_; }
    [[nodiscard]] property broken() const noexcept { return broken_; }

    /// @name What applications and operators do
    /// @{

    void broadcast(node_index sender) {
        bool is_sent = false;
        call(sender, [&](auto& node, time_point now, gossip::outbox&) {
            is_sent = node.broadcast("news", as_bytes(std::string_view{"text"}), now).has_value();
        });
        for (node_index receiver = 0; is_sent && receiver < world_.size(); ++receiver) {
            if (receiver != sender && known_runs_.contains({run_of(sender), run_of(receiver)}))
                ++ledger_[{run_of(sender), run_of(receiver)}].sent;
        }
    }

    /// An empty value erases the entry.
    void set_entry(node_index owner, std::string const& key, std::string const& value) {
        call(owner, [&](auto& node, time_point now, gossip::outbox&) {
            auto const done = value.empty() ? node.erase(key, now) : node.put(key, as_bytes(value), now);
            if (done || done.error() == core_error::not_found) written_[run_of(owner)][key] = value;
        });
    }

    /// `subject` must have ended for good, and `by` must keep running.
    void force_leave(node_index by, node_index subject, bool prunes) {
        node_id const id = world_.id_of(subject);
        call(by, [&](auto& node, time_point now, gossip::outbox& out) {
            if (prunes ? node.prune(id, now, out) : node.force_leave(id, now, out))
                (prunes ? pruned_ : forced_)[subject] = node.find(id)->incarnation();
        });
    }
    /// @}

    /// Call while all members see each other: from now on, each one's broadcasts are meant for all the others.
    void expect_broadcasts() {
        for (node_index const sender : running()) {
            for (node_index const receiver : running()) known_runs_.insert({run_of(sender), run_of(receiver)});
        }
    }

    /// Isolation: switches `victim` off, which the `healthy` members must report as fast as ever.
    void check_detection(node_index victim, std::vector<node_index> const& healthy) {
        world_.power_off(victim);
        auto const all_know = [&] {
            return std::ranges::none_of(healthy, [&](node_index i) { return world_.counts(i, victim); });
        };
        if (!world_.run_until(all_know, isolation_bound, poll_interval))
            complain(property::isolation, "healthy members still list the failed " + name(victim));
    }

    /// Isolation: for a minute, the `healthy` members must hardly have to refute anything.
    void check_idleness(std::vector<node_index> const& healthy) {
        refutations_.clear();
        world_.run_for(std::chrono::minutes{1});
        std::uint64_t total = 0;
        for (node_index const i : healthy) total += refutations_[i];
        if (total > max_refutations_per_minute)
            complain(property::isolation, "healthy members refuted " + std::to_string(total) + " times in a minute");
    }

    /// Convergence: call when the last fault has ended.
    void check_convergence() {
        world_.run_for(convergence_bound);
        if (!world_.all_see_all()) complain(property::convergence, "the nodes disagree about who is alive");
        for (node_index subject = 0; subject < world_.size(); ++subject) compare_views_of(subject);
    }

    /// Accounting: call when the last broadcast has been sent. A sender tells a member its count when the two run
    /// anti-entropy with each other, which in a cluster of n members happens once in n rounds on average.
    void check_accounting() {
        auto const is_open = [this](auto const& account) {
            auto const& [runs, counts] = account;
            return is_running(runs.first) && is_running(runs.second) && counts.delivered + counts.lost < counts.sent;
        };
        auto const is_settled = [&] { return std::ranges::none_of(ledger_, is_open); };
        if (world_.run_until(is_settled, std::chrono::minutes{2} * (1 + world_.running()), std::chrono::seconds{1}))
            return;
        auto const& [runs, counts] = *std::ranges::find_if(ledger_, is_open);
        complain(property::accounting, "of " + std::to_string(counts.sent) + " broadcasts of " +
                                           name(runs.first.first) + ", " + name(runs.second.first) + " received " +
                                           std::to_string(counts.delivered) + " and reported " +
                                           std::to_string(counts.lost));
    }

private:
    static constexpr duration poll_interval = std::chrono::milliseconds{250};

    using run = std::pair<node_index, std::uint32_t>; ///< a node between two restarts
    using entries = std::map<std::string, std::string>;
    struct broadcast_counts {
        std::uint64_t sent = 0, delivered = 0, lost = 0;
    };
    struct view {
        membership::member_state state{};
        std::uint64_t incarnation = 0;
        entries values;
        [[nodiscard]] friend bool operator==(view const&, view const&) = default;
    };

    [[nodiscard]] static std::string name(node_index i) { return "node " + std::to_string(i); }
    [[nodiscard]] run run_of(node_index i) const { return {i, world_.life(i)}; }
    [[nodiscard]] bool is_running(run const& r) const { return world_.up(r.first) && run_of(r.first) == r; }
    [[nodiscard]] std::vector<node_index> running() const {
        std::vector<node_index> nodes;
        for (node_index i = 0; i < world_.size(); ++i) {
            if (world_.up(i) && !world_.leaving(i)) nodes.push_back(i);
        }
        return nodes;
    }

    template <typename Call>
    void call(node_index i, Call const& f) {
        if (!world_.leaving(i)) world_.call(i, f);
    }

    void complain(property violated, std::string const& sentence) {
        if (!complaint_.empty()) return;
        broken_ = violated;
        complaint_ = trace::seconds(world_.elapsed()) + " " + std::string{to_string(violated)} + ": " + sentence;
    }

    void on_event(node_index observer, gossip::event const& e) {
        node_index const subject = world_.index_of(e.subject);
        if (e.kind == gossip::event_kind::self_refuted) ++refutations_[observer];
        if (e.kind == gossip::event_kind::broadcasts_lost && subject != nobody)
            ledger_[{run_of(subject), run_of(observer)}].lost += e.count;
        if (e.kind == gossip::event_kind::member_removed && e.why == gossip::cause::evicted) {
            // The manual exempts a member that a full table has dropped, and the broadcasts that it misses as a result.
            evicted_.insert(subject);
            known_runs_.erase({run_of(observer), run_of(subject)});
            ledger_[{run_of(observer), run_of(subject)}].sent = 0;
        }
        if (e.kind != gossip::event_kind::member_up) return;
        if (auto const gone = gone_.find(subject); gone != gone_.end() && !gone->second.contains(observer))
            complain(property::no_resurrection, name(observer) + " reports the departed " + name(subject) + " as up");
    }

    void poll() {
        if (world_.net().changes() != network_changes_ || !world_.net().calm()) calm_since_ = world_.elapsed();
        network_changes_ = world_.net().changes();
        std::vector<node_index> const observers = running();
        for (node_index subject = 0; subject < world_.size(); ++subject) {
            if (!world_.up(subject) && !gone_.contains(subject)) watch_failure(subject, observers);
        }
        were_paused_.clear();
        for (node_index const observer : observers) {
            if (world_.paused(observer)) were_paused_.insert(observer);
        }
        world_.after(poll_interval, [this] { poll(); });
    }

    void watch_failure(node_index subject, std::vector<node_index> const& observers) {
        std::set<node_index> asleep;
        for (node_index const observer : observers) {
            if (world_.paused(observer)) {
                asleep.insert(observer);
            } else if (world_.counts(observer, subject)) {
                last_listed_[subject] = world_.elapsed();
                if ((listed_for_[{observer, run_of(subject)}] += poll_interval) > completeness_bound)
                    complain(property::completeness, name(observer) + " still lists the failed " + name(subject));
            }
        }
        // A node that is paused throughout may yet find the member's packets in its socket.
        bool const is_settled =
            world_.elapsed() - std::max(calm_since_, last_listed_[subject]) > std::chrono::minutes{1};
        bool const is_listed = std::ranges::any_of(observers, [&](node_index i) { return world_.counts(i, subject); });
        if (!is_settled || !world_.retired(subject) || (is_listed && asleep.size() != 1)) return;
        asleep.insert(were_paused_.begin(), were_paused_.end()); // one that has just resumed has not read them yet
        gone_[subject] = asleep;
    }

    [[nodiscard]] std::optional<view> view_of(node_index observer, node_index subject) const {
        auto const member = world_.node(observer).find(world_.id_of(subject));
        if (!member) return std::nullopt;
        view seen{member->state(), member->incarnation(), {}};
        world_.node(observer).for_each_entry(member->id(), [&](wire::entry_view const& entry) {
            seen.values.emplace(entry.key(), as_text(entry.value()));
        });
        return seen;
    }

    [[nodiscard]] bool is_full(node_index observer) const {
        auto const& engine = world_.node(observer).engine();
        using enum membership::member_state;
        return engine.count(alive) + engine.count(suspect) + engine.count(dead) + engine.count(left) >=
               engine.numbers().max_members;
    }

    [[nodiscard]] static std::string describe(std::optional<view> const& seen) {
        if (!seen) return "nothing";
        return std::string{to_string(seen->state)} + " at " + std::to_string(seen->incarnation) + " with " +
               std::to_string(seen->values.size()) + " entries";
    }

    void compare_views_of(node_index subject) {
        std::vector<node_index> const observers = running();
        auto const first =
            std::ranges::find_if(observers, [&](node_index i) { return view_of(i, subject).has_value(); });
        if (first == observers.end() || (!world_.up(subject) && evicted_.contains(subject))) return;
        view const reference = *view_of(*first, subject);
        std::string const claim = name(*first) + " has " + name(subject) + " as " + describe(reference);
        for (node_index const observer : observers) {
            auto const seen = view_of(observer, subject);
            // A node that never saw a departed member need not list it, unless it has entries and there is room.
            if (seen ? *seen != reference : !reference.values.empty() && !is_full(observer))
                complain(property::convergence, claim + ", but " + name(observer) + " has " + describe(seen));
        }
        if (reference.incarnation <= pruned_[subject]) complain(property::convergence, claim + " after a prune");
        if (reference.incarnation <= forced_[subject] && reference.state != membership::member_state::left)
            complain(property::convergence, claim + " after a forced leave");
        if (!world_.up(subject)) return;
        for (auto const& [key, value] : written_[run_of(subject)]) {
            auto const held = reference.values.find(key);
            if ((held == reference.values.end() ? std::string{} : held->second) != value)
                complain(property::entries_agree, claim + ", whose " + key + " is not what it wrote last");
        }
    }

    World& world_;
    std::string complaint_;
    property broken_ = property::none;

    std::map<std::pair<node_index, run>, duration> listed_for_; ///< by observer and failed member
    std::map<node_index, duration> last_listed_;
    std::map<node_index, std::set<node_index>> gone_; ///< departed members, and the nodes that slept through that
    std::set<node_index> were_paused_;                ///< at the previous poll
    std::uint64_t network_changes_ = 0;
    duration calm_since_{};

    std::map<node_index, std::uint64_t> refutations_;
    std::map<run, entries> written_;
    std::map<node_index, std::uint64_t> forced_, pruned_; ///< the incarnation
    std::set<node_index> evicted_;
    std::set<std::pair<run, run>> known_runs_;
    std::map<std::pair<run, run>, broadcast_counts> ledger_; ///< by sender and receiver
};

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
