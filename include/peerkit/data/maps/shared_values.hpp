// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// One member's replica of a shared map: conflict resolution, and the adoption of values whose owner has gone.
#ifndef PEERKIT_DATA_MAPS_SHARED_VALUES_HPP
#define PEERKIT_DATA_MAPS_SHARED_VALUES_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/detail/rendezvous.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/error.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/wire/detail/entry.hpp>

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
namespace node::detail {

/// A last-writer-wins map on top of member entries. The value of KEY is stored in some member's entry NAME/KEY, and
/// each participant advertises itself with the empty entry NAME. The later timestamp wins, then the higher node id.
///
/// A value without a live owner is an orphan. Participants with spare capacity take turns to adopt it, in rendezvous
/// hashing order, and it is reported as *unkept* if every turn passes without an adoption.
///
/// Each value converges on one owner, preferably its writer. Entries do not show who that is, so live members that
/// store the same value outwait each other: each erases its entry once its `patience` has run out.
class shared_values {
public:
    /// The bytes before the value in an entry: the timestamp, and a flag that is 0 for a tombstone.
    static constexpr std::size_t header_size = 9;
    static constexpr duration turn_length = std::chrono::seconds{5};

    /// How much of a member's entry quota is in use.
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
    /// The part of `net::node_base` that the map needs.
    class host {
    public:
        [[nodiscard]] virtual node_id id() const = 0;
        [[nodiscard]] virtual result<void> put(std::string_view entry, byte_view value) = 0;
        virtual void erase(std::string_view entry) = 0;
        [[nodiscard]] virtual std::optional<std::vector<std::byte>> get(node_id const& owner,
                                                                        std::string_view entry) const = 0;
        /// Whether a member is alive or suspected.
        [[nodiscard]] virtual bool is_live(node_id const& member) const = 0;
        /// The live members that have this entry.
        [[nodiscard]] virtual std::vector<node_id> owners_of(std::string_view entry) const = 0;
        [[nodiscard]] virtual usage usage_of(node_id const& member) const = 0;
        /// Microseconds since 1970.
        [[nodiscard]] virtual std::uint64_t wall_clock() const = 0;

    protected:
        ~host() = default;
    };

    /// The caller must then pass the node's existing entries to `on_entry`.
    shared_values(host& node, std::string_view name) : node_{node}, name_{name}, prefix_{name_ + '/'} {}

    [[nodiscard]] std::string const& prefix() const noexcept { return prefix_; }

    /// Advertises this node as a possible adopter. This fails until the node has started, so `on_event` retries it.
    void join() {
        if (!std::exchange(has_joined_, true)) has_joined_ = node_.put(name_, {}).has_value();
    }
    void leave() {
        if (std::exchange(has_joined_, false)) node_.erase(name_);
    }

    [[nodiscard]] result<void> set(std::string_view key, std::string_view value) {
        return write_local(key, std::string{value});
    }
    /// Tombstones use quota, so erasing an absent key writes one only if an older value arrives later.
    [[nodiscard]] result<void> erase(std::string_view key) {
        if (get(key)) return write_local(key, std::nullopt);
        if (deferred_erasures_.size() == max_deferred_erasures) deferred_erasures_.pop_front();
        deferred_erasures_.emplace_back(key, next_timestamp(key));
        return {};
    }
    [[nodiscard]] std::optional<std::string> get(std::string_view key) const {
        auto const found = values_.find(key);
        return found == values_.end() ? std::nullopt : found->second.value;
    }
    [[nodiscard]] std::map<std::string, std::string> values() const {
        std::map<std::string, std::string> snapshot;
        for (auto const& [key, current] : values_) {
            if (current.value) snapshot.emplace(key, *current.value);
        }
        return snapshot;
    }

    /// The keys that have changed other than through `set` and `erase`. The host removes those that it reports.
    [[nodiscard]] std::set<std::string, std::less<>>& unseen() noexcept { return unseen_; }
    /// The keys whose value or tombstone is still an orphan after every participant's turn.
    [[nodiscard]] std::vector<std::string> unkept() const {
        std::vector<std::string> keys;
        for (auto const& [key, state] : orphans_) {
            if (state.unkept) keys.push_back(key);
        }
        return keys;
    }

    void on_event(gossip::event const& event, time_point now) {
        using enum gossip::event_kind;
        join();
        if (event.kind == entry_changed) recent_writers_.insert(event.subject);
        if (event.kind == entry_changed || event.kind == entry_erased)
            return on_entry(event.subject, event.key.view(), now);
        if (event.kind <= member_removed) reconcile_keys_of({event.subject}, now, {});
    }
    /// Handles a changed or erased entry.
    void on_entry(node_id const& owner, std::string_view entry, time_point now) {
        if (!entry.starts_with(prefix_)) return;
        std::string const key{entry.substr(prefix_.size())};
        merge(owner, key);
        // Delay adoption by one turn: a live member's entry with the same or a newer value may still be in flight.
        if (values_.contains(key)) reconcile(key, now, turn_length);
    }

    /// Whether the host should call `adopt_orphans`, about once per second.
    [[nodiscard]] bool may_have_orphans() const noexcept {
        return !orphans_.empty() || !duplicates_.empty() || !recent_writers_.empty();
    }
    /// Gives up duplicates, and adopts the orphans for which this node's turn has come. Returns the keys that have just
    /// become unkept.
    [[nodiscard]] std::vector<std::string> adopt_orphans(time_point now) {
        reconcile_keys_of(std::exchange(recent_writers_, {}), now, turn_length);
        for (auto const& [key, since] : std::map{duplicates_}) reconcile(key, now, turn_length);
        if (orphans_.empty()) return {};
        purge_tombstones();
        std::vector<std::pair<node_id, usage>> users;
        for (node_id const& id : node_.owners_of(name_)) users.emplace_back(id, node_.usage_of(id));
        std::vector<std::string> unkept;
        for (auto next = orphans_.begin(); next != orphans_.end();) {
            auto const at = next++; // `write` invalidates `at`
            std::string const key = at->first;
            if (now < at->second.since) continue;
            auto const turns_elapsed = static_cast<std::size_t>((now - at->second.since) / turn_length);
            rendezvous const adopters = eligible_adopters(key, users);
            auto const eligible = adopters.of(key, turns_elapsed + 1);
            if (std::ranges::find(eligible, node_.id()) != eligible.end()) {
                // This fails if the quota has run out, which the next call sees.
                if (write(key, values_.at(key))) values_.at(key).is_adopted = true;
            } else if (turns_elapsed >= adopters.size() && !std::exchange(at->second.unkept, true)) {
                unkept.push_back(key);
            }
        }
        return unkept;
    }

private:
    /// How long tombstones are kept, for members that missed the erasure and still have an older value.
    static constexpr std::chrono::microseconds tombstone_ttl = std::chrono::hours{24};
    static constexpr std::size_t max_deferred_erasures = 1024;

    struct versioned_value {
        std::uint64_t timestamp = 0;        ///< microseconds since 1970
        std::optional<std::string> value{}; ///< empty for a tombstone
        std::set<node_id> owners{};         ///< every member that has stored it; the highest id breaks ties
        bool is_adopted = false;            ///< by this node, since it started

        [[nodiscard]] bool is_copy_of(versioned_value const& other) const {
            return timestamp == other.timestamp && value == other.value;
        }
        [[nodiscard]] bool is_newer_than(versioned_value const& other) const {
            return other.owners.empty() ||
                   std::pair{timestamp, *owners.rbegin()} > std::pair{other.timestamp, *other.owners.rbegin()};
        }
    };
    struct orphan {
        time_point since{};
        bool unkept = false;
    };

    /// Returns a timestamp that beats the current value, even if its writer's clock was ahead of this node's.
    [[nodiscard]] std::uint64_t next_timestamp(std::string_view key) const {
        auto const found = values_.find(key);
        return std::max(node_.wall_clock(), found == values_.end() ? 0 : found->second.timestamp + 1);
    }
    /// Whether this is a tombstone older than `tombstone_ttl`.
    [[nodiscard]] bool is_expired(versioned_value const& current) const {
        return !current.value &&
               current.timestamp + static_cast<std::uint64_t>(tombstone_ttl.count()) < node_.wall_clock();
    }

    [[nodiscard]] result<void> write_local(std::string_view key, std::optional<std::string> value) {
        std::string const owned_key{key};
        versioned_value const version{next_timestamp(key), std::move(value)};
        auto written = write(owned_key, version);
        if (!written && written.error() == gossip::gossip_error::too_many_entries) {
            purge_tombstones();
            written = write(owned_key, version);
        }
        if (!written) return written;
        unseen_.erase(owned_key);
        std::erase_if(deferred_erasures_, [&](auto const& erasure) { return erasure.first == key; });
        return {};
    }
    [[nodiscard]] result<void> write(std::string const& key, versioned_value version) {
        std::vector<std::byte> bytes(header_size);
        store_big(bytes.data(), version.timestamp);
        bytes.back() = std::byte{version.value.has_value()};
        if (version.value) bytes.insert(bytes.end(), as_bytes(*version.value).begin(), as_bytes(*version.value).end());
        if (auto const written = node_.put(prefix_ + key, bytes); !written) return written;
        version.owners.insert(node_.id());
        values_.insert_or_assign(key, std::move(version));
        orphans_.erase(key);
        duplicates_.erase(key);
        return {};
    }
    [[nodiscard]] std::optional<versioned_value> read(node_id const& owner, std::string const& key) const {
        auto const bytes = node_.get(owner, prefix_ + key);
        if (!bytes || bytes->size() < header_size) return std::nullopt;
        versioned_value found{load_big<std::uint64_t>(bytes->data()), std::nullopt, {owner}};
        if (bytes->at(header_size - 1) != std::byte{}) found.value = as_text(byte_view{*bytes}.subspan(header_size));
        return found;
    }

    /// Merges a member's entry into the replica: the last-writer-wins rule.
    void merge(node_id const& owner, std::string const& key) {
        auto found = read(owner, key);
        if (!found) return;
        versioned_value& current = values_[key];
        if (found->is_copy_of(current)) return void(current.owners.insert(owner));
        if (!found->is_newer_than(current)) return;
        auto const before = current.value;
        if (!found->value || !apply_deferred_erasure(key, found->timestamp)) current = std::move(*found);
        if (current.value != before) unseen_.insert(key);
    }
    /// Writes the tombstone for a deferred erasure that is newer than an arriving value. Returns true if it did.
    [[nodiscard]] bool apply_deferred_erasure(std::string const& key, std::uint64_t value_timestamp) {
        std::uint64_t timestamp = 0;
        for (auto const& [erased, when] : deferred_erasures_) timestamp = erased == key ? when : timestamp;
        return timestamp > value_timestamp && write(key, {timestamp, std::nullopt});
    }

    /// How long this node keeps a value that `rival` also stores. Between equals the higher id keeps it, which is the
    /// only rule that 0.4 knows.
    [[nodiscard]] duration patience(versioned_value const& current, node_id const& rival) const {
        return turn_length * ((current.is_adopted ? 0 : 3) + (rival < node_.id() ? 1 : 0));
    }
    /// Erases this node's entry for a key if it is outdated or redundant, and updates the key's orphan status.
    void reconcile(std::string const& key, time_point now, duration adoption_delay) {
        merge(node_.id(), key); // an entry from before a restart may have come back
        versioned_value const& current = values_.at(key);
        auto const stores_it = [&](node_id const& id) {
            auto const copy = node_.is_live(id) ? read(id, key) : std::nullopt;
            return copy && copy->is_copy_of(current);
        };
        auto const rival = std::find_if(current.owners.rbegin(), current.owners.rend(),
                                        [&](node_id const& id) { return id != node_.id() && stores_it(id); });
        bool const has_rival = rival != current.owners.rend();
        bool keeps = stores_it(node_.id());
        if (keeps && has_rival)
            keeps = now < duplicates_.try_emplace(key, now).first->second + patience(current, *rival);
        if (!keeps || !has_rival) duplicates_.erase(key);
        if (!keeps && read(node_.id(), key)) node_.erase(prefix_ + key);
        if (keeps || has_rival || is_expired(current))
            orphans_.erase(key);
        else
            orphans_.try_emplace(key, orphan{now + adoption_delay});
    }
    void reconcile_keys_of(std::set<node_id> const& members, time_point now, duration adoption_delay) {
        auto const is_affected = [&](node_id const& id) { return members.contains(id); };
        for (auto const& [key, current] : values_) {
            if (std::ranges::any_of(current.owners, is_affected)) reconcile(key, now, adoption_delay);
        }
    }
    [[nodiscard]] rendezvous eligible_adopters(std::string const& key,
                                               std::vector<std::pair<node_id, usage>> const& users) const {
        auto const& value = values_.at(key).value;
        std::size_t const size = wire::entry_view::size_of(prefix_ + key, header_size + (value ? value->size() : 0));
        rendezvous found;
        for (auto const& [id, used] : users) {
            if (used.fits(size)) found.add(id);
        }
        return found;
    }
    void purge_tombstones() {
        std::erase_if(values_, [&](auto const& item) {
            if (!is_expired(item.second)) return false;
            if (read(node_.id(), item.first)) node_.erase(prefix_ + item.first);
            orphans_.erase(item.first);
            duplicates_.erase(item.first);
            return true;
        });
    }

    host& node_;
    std::string name_, prefix_;
    bool has_joined_ = false;
    std::map<std::string, versioned_value, std::less<>> values_;
    std::map<std::string, orphan> orphans_;
    std::map<std::string, time_point> duplicates_; ///< since when both this node and another have stored the value
    /// Members that have written entries since the last `adopt_orphans`. Counting entries from before a restart, they
    /// may have exceeded the limit, in which case their oldest entries were evicted without an event.
    std::set<node_id> recent_writers_;
    std::set<std::string, std::less<>> unseen_;
    std::deque<std::pair<std::string, std::uint64_t>> deferred_erasures_; ///< key and timestamp, oldest first
};

} // namespace node::detail
PEERKIT_END_NAMESPACE

#endif
