// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A map that all members of a cluster can read and change.
#ifndef PEERKIT_NET_SHARED_MAP_HPP
#define PEERKIT_NET_SHARED_MAP_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/core/rendezvous.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/error.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/net/cancellation.hpp>
#include <peerkit/net/event_channel.hpp>
#include <peerkit/net/node_base.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// A map of texts that all members share: each can set and erase keys, and all have a copy. Of several values of a key
/// the newest wins, by the clocks of the machines; so does the newest erasure. After a partition both sides agree
/// again.
///
/// The values are entries of the members, as `node_base::put` makes them. Each one belongs to the member that has set
/// it; if that member goes, another one takes it over. So the map lasts as long as one of them runs. All members that
/// use the map, and only they, construct one with the same name.
///
/// A value has up to `most_value` bytes, and a key up to 62 characters less those of the name. Each member has room for
/// `limits::own_entries` keys in all its maps, erased ones included for a day.
///
/// Call all functions on the node's executor; `set` and `erase` after `start`. The node must stay at its place in
/// memory. After the node is destroyed, this object may only be destroyed.
/// @par Example
/// @code
/// net::shared_map settings{node, "settings"};
/// auto const done = settings.set("theme", "dark");
/// settings.on_change([](std::string_view key, std::optional<std::string> const& value) {
///     log(key, value ? *value : "erased");
/// });
/// @endcode
class shared_map {
public:
    /// The type of the function that is called for changes. The value of an erased key is empty.
    using handler = std::function<void(std::string_view key, std::optional<std::string> const& value)>;
    /// The greatest size of a value.
    static constexpr std::size_t most_value = limits::entry_value - 9;

    /// Joins the map with this name: letters, digits and `-_.:`.
    explicit shared_map(node_base& of, std::string_view name)
        : node_{of}, name_{name}, stop_{of.stopping()},
          events_{of.add_event_handler([this](gossip::event const& e) { on_event(e); })} {
        take_part();
        for (entry_info const& e : node_.entries_with(name_ + '/')) take(e.owner, e.key);
    }
    shared_map(shared_map const&) = delete;
    shared_map& operator=(shared_map const&) = delete;
    /// Leaves the map. Values that this node has set stay in it.
    ~shared_map() {
        events_.reset();
        if (takes_part_ && !stop_->stopped()) (void)node_.erase(name_);
    }

    /// Sets a key. All members have the value soon.
    /// @par Errors
    /// `gossip_error::entry_too_large` above `most_value`; others of `node_base::put`
    [[nodiscard]] result<void> set(std::string_view key, payload_view value) {
        if (value.size() > most_value) return fail(gossip::gossip_error::entry_too_large, value.size(), "value");
        return write(key, {next_stamp(key), node_.id(), std::string{as_text(value)}});
    }
    /// Erases a key. Does nothing if there is none.
    /// @par Errors
    /// those of `node_base::put`
    [[nodiscard]] result<void> erase(std::string_view key) {
        if (!get(key)) return {};
        return write(key, {next_stamp(key), node_.id(), std::nullopt});
    }

    /// Returns the value of a key; none if it has no value.
    [[nodiscard]] std::optional<std::string> get(std::string_view key) const {
        auto const found = all_.find(key);
        return found == all_.end() ? std::nullopt : found->second.value;
    }
    /// Returns all keys with their values.
    [[nodiscard]] std::map<std::string, std::string> values() const {
        std::map<std::string, std::string> copies;
        for (auto const& [key, held] : all_) {
            if (held.value) copies.emplace(key, *held.value);
        }
        return copies;
    }

    /// Sets the function that is called when another member has set or erased a key. Replaces the function set before.
    /// If it throws, a notice has the reason, and the map keeps the value.
    void on_change(handler tell) { tell_ = std::move(tell); }

private:
    /// Erased keys are kept so long, for members that have an older value and do not know of it.
    static constexpr std::chrono::microseconds keeps_erased = std::chrono::hours{24};

    /// A value as it is in the entry of `owner`: when it was set, in microseconds since 1970, and the text; none:
    /// erased.
    struct held_value {
        std::uint64_t stamp = 0;
        node_id owner{};
        std::optional<std::string> value{};

        [[nodiscard]] bool is_newer_than(held_value const& other) const noexcept {
            return std::pair{stamp, owner} > std::pair{other.stamp, other.owner};
        }
    };

    [[nodiscard]] static std::uint64_t clock() noexcept {
        auto const now = std::chrono::system_clock::now().time_since_epoch();
        return static_cast<std::uint64_t>(std::chrono::duration_cast<std::chrono::microseconds>(now).count());
    }
    /// Later than the value that is being replaced, whatever the clock of its machine said.
    [[nodiscard]] std::uint64_t next_stamp(std::string_view key) const {
        auto const found = all_.find(key);
        return found == all_.end() ? clock() : std::max(clock(), found->second.stamp + 1);
    }

    [[nodiscard]] result<void> write(std::string_view key, held_value made) {
        std::vector<std::byte> bytes(9);
        store_big(bytes.data(), made.stamp);
        bytes[8] = std::byte{made.value.has_value()};
        if (made.value) bytes.insert(bytes.end(), as_bytes(*made.value).begin(), as_bytes(*made.value).end());
        std::string const entry = name_ + '/' + std::string{key};
        auto done = node_.put(entry, bytes);
        if (!done && done.error() == gossip::gossip_error::too_many_entries) {
            drop_what_is_over();
            done = node_.put(entry, bytes);
        }
        if (done) all_.insert_or_assign(std::string{key}, std::move(made));
        return done;
    }
    [[nodiscard]] std::optional<held_value> read(node_id const& owner, std::string const& entry) const {
        auto const bytes = node_.get(owner, entry);
        if (!bytes || bytes->size() < 9) return std::nullopt;
        held_value found{load_big<std::uint64_t>(bytes->data()), owner, std::nullopt};
        if (bytes->at(8) != std::byte{}) found.value = as_text(byte_view{*bytes}.subspan(9));
        return found;
    }

    /// Shows the others that this node can take over values. Before the node has started, that has to wait.
    void take_part() {
        if (std::exchange(takes_part_, true)) return;
        takes_part_ = node_.put(name_, {}).has_value();
    }
    void on_event(gossip::event const& e) {
        using enum gossip::event_kind;
        take_part();
        std::string const entry{e.key.view()};
        if (e.kind == member_dead || e.kind == member_left) {
            for (auto const& [key, held] : std::map{all_}) (void)adopt(key, held);
        } else if ((e.kind == entry_changed || e.kind == entry_erased) && entry.starts_with(name_ + '/')) {
            take(e.subject, entry);
        }
    }
    /// Takes over the entry of a member if it is news.
    void take(node_id const& owner, std::string const& entry) {
        std::string const key = entry.substr(name_.size() + 1);
        auto const found = read(owner, entry);
        if (!found) return;
        held_value const before = all_[key];
        if (found->is_newer_than(before)) {
            all_[key] = *found;
            if (!adopt(key, *found) && before.owner == node_.id()) (void)node_.erase(entry);
            if (tell_ && owner != node_.id() && before.value != found->value) {
                // A copy of the function, which may replace itself or destroy this object.
                node_.contain("the handler of the key \"" + entry + '"',
                              [&, tell = tell_] { tell(key, found->value); });
            }
        } else if (owner == node_.id() && before.owner != owner) {
            (void)node_.erase(entry); // from an earlier run
        }
    }
    /// Writes the value of a member that has gone into an entry of this node, if it is the one to do so.
    [[nodiscard]] bool adopt(std::string const& key, held_value const& held) {
        auto const owner = node_.find(held.owner);
        if ((owner && owner->state <= membership::member_state::suspect) || is_over(held)) return false;
        rendezvous users;
        for (node_id const& id : node_.ids()) {
            if (node_.get(id, name_)) users.add(id);
        }
        return users.of(key) == std::vector{node_.id()} && write(key, {held.stamp, node_.id(), held.value});
    }
    /// The key was erased so long ago that no member can have an older value.
    [[nodiscard]] static bool is_over(held_value const& held) noexcept {
        return !held.value && held.stamp + static_cast<std::uint64_t>(keeps_erased.count()) < clock();
    }
    void drop_what_is_over() {
        std::erase_if(all_, [&](auto const& one) {
            bool const over = is_over(one.second);
            if (over && one.second.owner == node_.id()) (void)node_.erase(name_ + '/' + one.first);
            return over;
        });
    }

    node_base& node_;
    std::string name_;
    std::shared_ptr<stop_state> stop_; ///< of the node, which may be destroyed first
    bool takes_part_ = false;
    std::map<std::string, held_value, std::less<>> all_;
    handler tell_;
    event_listener events_;
};

} // namespace net
PEERKIT_END_NAMESPACE

#endif
