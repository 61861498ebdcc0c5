// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// One member's copy of a shared map: which value of a key wins, and which member keeps it in an entry.
#ifndef PEERKIT_NODE_DETAIL_SHARED_VALUES_HPP
#define PEERKIT_NODE_DETAIL_SHARED_VALUES_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/core/rendezvous.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/error.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/wire/entry.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace node {

/// The value of KEY is the entry NAME/KEY of some member, and each user of the map has the empty entry NAME.
///
/// The live member with the highest id among those that have the winning value keeps it; all others erase their entry.
/// A value that no live member has is an orphan. The users that have room get a turn at taking it over, in the order
/// that `rendezvous` gives for the key. If it is still an orphan after all turns, it counts as unkept.
class shared_values {
public:
    /// Bytes of an entry before the value: the stamp, and whether there is a value.
    static constexpr std::size_t head = 9;
    static constexpr duration turn = std::chrono::seconds{5};

    /// How much of a member's room for entries is taken.
    struct usage {
        std::size_t entries = 0;
        std::size_t bytes = 0;

        void add(std::string_view key, std::size_t value_size) noexcept {
            ++entries;
            bytes += wire::entry_view::size_of(key, value_size);
        }
        [[nodiscard]] bool fits(std::size_t entry_size) const noexcept {
            return entries < limits::own_entries && bytes + entry_size <= limits::own_entry_bytes;
        }
    };
    /// The node, with the functions of `net::node_base`.
    class host {
    public:
        [[nodiscard]] virtual node_id id() const = 0;
        [[nodiscard]] virtual result<void> put(std::string_view entry, byte_view value) = 0;
        virtual void erase(std::string_view entry) = 0;
        [[nodiscard]] virtual std::optional<std::vector<std::byte>> get(node_id const& owner,
                                                                        std::string_view entry) const = 0;
        /// Whether a member is alive or suspected.
        [[nodiscard]] virtual bool lives(node_id const& member) const = 0;
        /// The live members that have an entry.
        [[nodiscard]] virtual std::vector<node_id> owners_of(std::string_view entry) const = 0;
        [[nodiscard]] virtual usage usage_of(node_id const& member) const = 0;
        /// Microseconds since 1970.
        [[nodiscard]] virtual std::uint64_t wall_clock() const = 0;

    protected:
        ~host() = default;
    };

    /// Pass the entries that the node has already to `on_entry`.
    shared_values(host& node, std::string_view name) : node_{node}, name_{name}, prefix_{name_ + '/'} {}

    [[nodiscard]] std::string const& prefix() const noexcept { return prefix_; }

    /// Shows the others that this node can take over values. Before the node has started, that has to wait.
    void take_part() {
        if (!std::exchange(takes_part_, true)) takes_part_ = node_.put(name_, {}).has_value();
    }
    void leave() {
        if (std::exchange(takes_part_, false)) node_.erase(name_);
    }

    [[nodiscard]] result<void> set(std::string_view key, std::string_view value) {
        return change(key, std::string{value});
    }
    /// An erasure takes room, so that of a key without a value is written only if an older value arrives.
    [[nodiscard]] result<void> erase(std::string_view key) {
        if (get(key)) return change(key, std::nullopt);
        if (early_erasures_.size() == most_early_erasures) early_erasures_.pop_front();
        early_erasures_.emplace_back(key, next_stamp(key));
        return {};
    }
    [[nodiscard]] std::optional<std::string> get(std::string_view key) const {
        auto const found = all_.find(key);
        return found == all_.end() ? std::nullopt : found->second.value;
    }
    [[nodiscard]] std::map<std::string, std::string> values() const {
        std::map<std::string, std::string> copies;
        for (auto const& [key, held] : all_) {
            if (held.value) copies.emplace(key, *held.value);
        }
        return copies;
    }

    /// The keys whose values have changed other than by `set` and `erase`. The host removes those that it reports.
    [[nodiscard]] std::set<std::string, std::less<>>& unseen() noexcept { return unseen_; }
    /// The keys whose values or erasures no live member has in an entry, although all have had their turn.
    [[nodiscard]] std::vector<std::string> unkept() const {
        std::vector<std::string> keys;
        for (auto const& [key, one] : orphans_) {
            if (one.unkept) keys.push_back(key);
        }
        return keys;
    }

    void on_event(gossip::event const& e, time_point now) {
        using enum gossip::event_kind;
        take_part();
        if (e.kind == entry_changed) grown_.insert(e.subject);
        if (e.kind == entry_changed || e.kind == entry_erased) return on_entry(e.subject, e.key.view(), now);
        if (e.kind <= member_removed) review_keys_of({e.subject}, now);
    }
    /// The entry of a member has changed, or was erased.
    void on_entry(node_id const& owner, std::string_view entry, time_point now) {
        if (!entry.starts_with(prefix_)) return;
        std::string const key{entry.substr(prefix_.size())};
        merge(owner, key);
        // The entry of a live member with the same value, or with a newer one, may be on its way.
        if (all_.contains(key)) review(key, now + turn);
    }

    /// Whether `look_after_orphans` should be called, about once a second.
    [[nodiscard]] bool may_have_orphans() const noexcept { return !orphans_.empty() || !grown_.empty(); }
    /// Takes over the orphans for which this node has had its turn. Returns the keys that have become unkept.
    [[nodiscard]] std::vector<std::string> look_after_orphans(time_point now) {
        review_keys_of(std::exchange(grown_, {}), now + turn);
        if (orphans_.empty()) return {};
        drop_old_erasures();
        std::vector<std::pair<node_id, usage>> users;
        for (node_id const& id : node_.owners_of(name_)) users.emplace_back(id, node_.usage_of(id));
        std::vector<std::string> unkept;
        for (auto next = orphans_.begin(); next != orphans_.end();) {
            auto const at = next++; // `write` erases it
            std::string const key = at->first;
            if (now < at->second.since) continue;
            auto const turns_over = static_cast<std::size_t>((now - at->second.since) / turn);
            rendezvous const heirs = with_room_for(key, users);
            auto const in_turn = heirs.of(key, turns_over + 1);
            if (std::ranges::find(in_turn, node_.id()) != in_turn.end())
                (void)write(key, all_.at(key)); // if this node is full by now, the next look knows it
            else if (turns_over >= heirs.size() && !std::exchange(at->second.unkept, true))
                unkept.push_back(key);
        }
        return unkept;
    }

private:
    /// Erased keys are kept so long, for members that have an older value and do not know of it.
    static constexpr std::chrono::microseconds keeps_erased = std::chrono::hours{24};
    static constexpr std::size_t most_early_erasures = 1024;

    struct held_value {
        std::uint64_t stamp = 0;            ///< when it was set, in microseconds since 1970
        std::optional<std::string> value{}; ///< none: erased
        std::set<node_id> holders{};        ///< all members that had it in an entry; the highest id breaks a tie

        [[nodiscard]] bool is_copy_of(held_value const& other) const {
            return stamp == other.stamp && value == other.value;
        }
        [[nodiscard]] bool is_newer_than(held_value const& other) const {
            return other.holders.empty() ||
                   std::pair{stamp, *holders.rbegin()} > std::pair{other.stamp, *other.holders.rbegin()};
        }
    };
    struct orphan {
        time_point since{};
        bool unkept = false;
    };

    /// Later than the value that is being replaced, whatever the clock of its machine said.
    [[nodiscard]] std::uint64_t next_stamp(std::string_view key) const {
        auto const found = all_.find(key);
        return std::max(node_.wall_clock(), found == all_.end() ? 0 : found->second.stamp + 1);
    }
    /// The key was erased so long ago that no member can have an older value.
    [[nodiscard]] bool is_over(held_value const& held) const {
        return !held.value && held.stamp + static_cast<std::uint64_t>(keeps_erased.count()) < node_.wall_clock();
    }

    [[nodiscard]] result<void> change(std::string_view key, std::optional<std::string> value) {
        std::string const own_key{key};
        held_value const made{next_stamp(key), std::move(value)};
        auto done = write(own_key, made);
        if (!done && done.error() == gossip::gossip_error::too_many_entries) {
            drop_old_erasures();
            done = write(own_key, made);
        }
        if (!done) return done;
        unseen_.erase(own_key);
        std::erase_if(early_erasures_, [&](auto const& one) { return one.first == key; });
        return {};
    }
    [[nodiscard]] result<void> write(std::string const& key, held_value made) {
        std::vector<std::byte> bytes(head);
        store_big(bytes.data(), made.stamp);
        bytes.back() = std::byte{made.value.has_value()};
        if (made.value) bytes.insert(bytes.end(), as_bytes(*made.value).begin(), as_bytes(*made.value).end());
        if (auto const done = node_.put(prefix_ + key, bytes); !done) return done;
        made.holders.insert(node_.id());
        all_.insert_or_assign(key, std::move(made));
        orphans_.erase(key);
        return {};
    }
    [[nodiscard]] std::optional<held_value> read(node_id const& owner, std::string const& key) const {
        auto const bytes = node_.get(owner, prefix_ + key);
        if (!bytes || bytes->size() < head) return std::nullopt;
        held_value found{load_big<std::uint64_t>(bytes->data()), std::nullopt, {owner}};
        if (bytes->at(head - 1) != std::byte{}) found.value = as_text(byte_view{*bytes}.subspan(head));
        return found;
    }

    /// Takes the value in the entry of a member, if it wins.
    void merge(node_id const& owner, std::string const& key) {
        auto found = read(owner, key);
        if (!found) return;
        held_value& held = all_[key];
        if (found->is_copy_of(held)) return void(held.holders.insert(owner));
        if (!found->is_newer_than(held)) return;
        auto const before = held.value;
        if (!found->value || !erases_late(key, found->stamp)) held = std::move(*found);
        if (held.value != before) unseen_.insert(key);
    }
    /// Writes an erasure that this node has made after the value was set, but before it arrived.
    [[nodiscard]] bool erases_late(std::string const& key, std::uint64_t value_stamp) {
        std::uint64_t stamp = 0;
        for (auto const& [erased, when] : early_erasures_) stamp = erased == key ? when : stamp;
        return stamp > value_stamp && write(key, {stamp, std::nullopt});
    }

    /// Erases this node's entry for a key unless this node is to keep it, and notes whether the value is an orphan.
    void review(std::string const& key, time_point orphan_since) {
        merge(node_.id(), key); // an entry of an earlier run may have come back
        held_value const& held = all_.at(key);
        auto const keeper = std::find_if(held.holders.rbegin(), held.holders.rend(), [&](node_id const& id) {
            auto const copy = node_.lives(id) ? read(id, key) : std::nullopt;
            return copy && copy->is_copy_of(held);
        });
        bool const is_kept = keeper != held.holders.rend();
        if ((!is_kept || *keeper != node_.id()) && read(node_.id(), key)) node_.erase(prefix_ + key);
        if (is_kept || is_over(held))
            orphans_.erase(key);
        else
            orphans_.try_emplace(key, orphan{orphan_since});
    }
    void review_keys_of(std::set<node_id> const& members, time_point orphan_since) {
        auto const is_one_of_them = [&](node_id const& id) { return members.contains(id); };
        for (auto const& [key, held] : all_) {
            if (std::ranges::any_of(held.holders, is_one_of_them)) review(key, orphan_since);
        }
    }
    [[nodiscard]] rendezvous with_room_for(std::string const& key,
                                           std::vector<std::pair<node_id, usage>> const& users) const {
        auto const& value = all_.at(key).value;
        std::size_t const size = wire::entry_view::size_of(prefix_ + key, head + (value ? value->size() : 0));
        rendezvous found;
        for (auto const& [id, used] : users) {
            if (used.fits(size)) found.add(id);
        }
        return found;
    }
    void drop_old_erasures() {
        std::erase_if(all_, [&](auto const& one) {
            if (!is_over(one.second)) return false;
            if (read(node_.id(), one.first)) node_.erase(prefix_ + one.first);
            orphans_.erase(one.first);
            return true;
        });
    }

    host& node_;
    std::string name_, prefix_;
    bool takes_part_ = false;
    std::map<std::string, held_value, std::less<>> all_;
    std::map<std::string, orphan> orphans_;
    /// Members with new entries since the last look. Together with those of an earlier run they may have had too many,
    /// and then their oldest ones are gone without an event.
    std::set<node_id> grown_;
    std::set<std::string, std::less<>> unseen_;
    std::deque<std::pair<std::string, std::uint64_t>> early_erasures_; ///< key and stamp, the oldest first
};

} // namespace node
PEERKIT_END_NAMESPACE

#endif
