// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A map that all members of a cluster can read and change.
#ifndef PEERKIT_NET_SHARED_MAP_HPP
#define PEERKIT_NET_SHARED_MAP_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/core/rendezvous.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/error.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/net/cancellation.hpp>
#include <peerkit/net/error.hpp>
#include <peerkit/net/event_channel.hpp>
#include <peerkit/net/node_base.hpp>
#include <peerkit/node/detail/shared_values.hpp>

#include <asio/awaitable.hpp>
#include <asio/post.hpp>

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
/// it; if that member goes, another one that has room takes it over. So the map lasts as long as one of them runs, and
/// they have room for it. All members that use the map, and only they, construct one with the same name.
///
/// A value has up to `most_value` bytes, and a key up to 62 characters less those of the name. Each member has room for
/// `limits::own_entries` keys in all its maps, erased ones included for a day.
///
/// Call all functions on the node's executor; `set` and `erase` after `start`. This object and its node may be moved
/// and destroyed in any order; the local copy stays readable.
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
    static constexpr std::size_t most_value = limits::entry_value - peerkit::node::shared_values::head;

    /// Joins the map with this name: letters, digits and `-_.:`.
    explicit shared_map(node_base& of, std::string_view name)
        : copy_{std::make_shared<local_copy>(of, name)},
          events_{of.add_event_handler([to = copy_.get()](gossip::event const& e) { to->on_event(e); })} {
        copy_->begin();
    }
    /// Moves the map with its handler. The object moved from may only be destroyed or assigned to.
    /// @{
    shared_map(shared_map&&) noexcept = default;
    shared_map& operator=(shared_map&& from) noexcept {
        if (this == &from) return *this;
        close();
        bool const same_name = copy_ && from.copy_ && copy_->values.prefix() == from.copy_->values.prefix();
        copy_ = std::move(from.copy_);
        events_ = std::move(from.events_);
        if (same_name) { // closing has withdrawn the entry that announces both
            copy_->values.leave();
            copy_->values.take_part();
        }
        return *this;
    }
    /// @}
    /// Leaves the map. Values that this node has set stay in it.
    ~shared_map() { close(); }

    /// Sets a key. All members have the value soon; `node_base::flush` waits until some have.
    /// @par Errors
    /// `gossip_error::entry_too_large` above `most_value`; others of `node_base::put`
    [[nodiscard]] result<void> set(std::string_view key, payload_view value) {
        if (value.size() > most_value) return fail(gossip::gossip_error::entry_too_large, value.size(), "value");
        return copy_->values.set(key, as_text(value));
    }
    /// Erases a key. If it has no value here, this erases an older value that arrives later. That holds for the latest
    /// 1,024 such calls, while this node has room.
    /// @par Errors
    /// those of `node_base::put`
    [[nodiscard]] result<void> erase(std::string_view key) { return copy_->values.erase(key); }

    /// Returns the value of a key; none if it has no value.
    [[nodiscard]] std::optional<std::string> get(std::string_view key) const {
        if (!copy_->tell) copy_->values.unseen().erase(std::string{key});
        return copy_->values.get(key);
    }
    /// Returns all keys with their values.
    [[nodiscard]] std::map<std::string, std::string> values() const {
        if (!copy_->tell) copy_->values.unseen().clear();
        return copy_->values.values();
    }
    /// Returns the keys whose writer has gone, and for whose value or erasure no member has room. The present members
    /// still have these values, but one that joins after the writer is forgotten does not get them. A member that gets
    /// room takes them over. A notice with `net_error::values_unkept` reports each key that joins this list.
    [[nodiscard]] std::vector<std::string> unkept() const { return copy_->values.unkept(); }

    /// Sets the function that is called for each value that the application has not seen: when another member has set
    /// or erased a key, and when a value of an earlier run comes back. It is also called soon for the values that have
    /// arrived before and were not read. Replaces the function set before. If it throws, a notice has the reason, and
    /// the map keeps the value.
    void on_change(handler tell) {
        copy_->tell = std::move(tell);
        copy_->report_soon();
    }
    /// Sets a coroutine, which handles one key at a time and gets its current value. Up to 64 MiB of changed keys wait
    /// for it; beyond that, the oldest are dropped with a `net_error::handler_lagged` notice.
    template <detail::NotPlainHandler<std::string_view, std::optional<std::string> const&> Handler>
    void on_change(Handler tell) {
        auto const coroutine =
            detail::to_coroutine_handler<std::string_view, std::optional<std::string>>(std::move(tell));
        if (!coroutine) return on_change(nullptr);
        auto const queue = std::make_shared<detail::handler_queue>(
            detail::queue_options(copy_->host_node(), "the handler of the keys \"" + copy_->values.prefix() + '"',
                                  detail::on_handler_exception::notify));
        // The copy owns the queue, so it exists whenever a call starts.
        on_change([coroutine, queue, copy = copy_.get()](std::string_view changed, std::optional<std::string> const&) {
            auto call = [coroutine, copy, key = std::string{changed}, view = std::string_view{},
                         value = std::optional<std::string>{}]() mutable {
                view = key;
                value = copy->values.get(key);
                return coroutine(view, value);
            };
            queue->push(std::move(call), detail::handler_queue::overhead, std::string{changed});
        });
    }

private:
    /// Connects the values to the node. Timers and handlers hold it weakly, or only while they run.
    class local_copy final : public peerkit::node::shared_values::host,
                             public std::enable_shared_from_this<local_copy> {
    public:
        local_copy(node_base& of, std::string_view name) : values{*this, name}, node_{of.ref()}, stop_{of.stopping()} {}

        [[nodiscard]] node_ref const& host_node() const noexcept { return node_; }
        void begin() {
            values.take_part();
            for (entry_info const& e : node_->entries_with(values.prefix())) values.on_entry(e.owner, e.key, now());
            watch_orphans();
        }
        void end() {
            tell = nullptr;
            if (!stop_->stopped()) values.leave();
        }
        void on_event(gossip::event const& e) {
            auto const alive = shared_from_this(); // a function of the application may destroy the map
            values.on_event(e, now());
            watch_orphans();
            report();
        }
        void report_soon() {
            if (!node_ || values.unseen().empty()) return;
            asio::post(node_->executor(), [weak = weak_from_this()] {
                if (auto const self = weak.lock()) self->report();
            });
        }

        peerkit::node::shared_values values;
        handler tell;

    private:
        [[nodiscard]] static time_point now() noexcept { return system_steady_clock{}.now(); }

        /// The caller keeps this object alive.
        void report() {
            while (tell && !stop_->stopped() && !values.unseen().empty()) {
                std::string const key = std::move(values.unseen().extract(values.unseen().begin()).value());
                node_->contain("the handler of the key \"" + values.prefix() + key + '"',
                               [call = tell, &key, value = values.get(key)] { call(key, value); });
            }
        }
        void watch_orphans() {
            if (node_ && values.may_have_orphans() && !std::exchange(watches_, true))
                node_->spawn(watch(weak_from_this()));
        }
        [[nodiscard]] static asio::awaitable<void> watch(std::weak_ptr<local_copy> weak) {
            for (auto self = weak.lock(); self && self->look(); self = weak.lock()) {
                auto pause = pause_for(self->node_->executor(), self->stop_, std::chrono::seconds{1});
                self.reset();
                co_await std::move(pause);
            }
        }
        /// Returns false if there was nothing to look for.
        [[nodiscard]] bool look() {
            watches_ = !stop_->stopped() && values.may_have_orphans();
            if (!watches_) return false;
            auto const unkept = values.look_after_orphans(now());
            if (unkept.empty()) return true;
            std::string text = "no member has room for these values, whose writer has gone; erase entries, or add a "
                               "member that uses the map:";
            for (std::string const& key : unkept) text.append(" ").append(values.prefix()).append(key);
            node_->notify(
                {discovery::notice::severity::warning, {net_error::values_unkept, unkept.size()}, text, true});
            return !stop_->stopped(); // the handler may have destroyed the node
        }

        [[nodiscard]] node_id id() const override { return id_; }
        [[nodiscard]] result<void> put(std::string_view entry, byte_view value) override {
            return node_ ? node_->put(entry, value) : fail(net_error::stopped);
        }
        void erase(std::string_view entry) override {
            if (node_) (void)node_->erase(entry); // fails only if the node has left
        }
        [[nodiscard]] std::optional<std::vector<std::byte>> get(node_id const& owner,
                                                                std::string_view entry) const override {
            return node_ ? node_->get(owner, entry) : std::nullopt;
        }
        [[nodiscard]] bool lives(node_id const& member) const override {
            auto const found = node_ ? node_->find(member) : std::nullopt;
            return found && found->state <= membership::member_state::suspect;
        }
        [[nodiscard]] std::vector<node_id> owners_of(std::string_view entry) const override {
            if (!node_) return {};
            std::vector<node_id> owners = node_->ids();
            std::erase_if(owners, [&](node_id const& member) { return !node_->get(member, entry); });
            return owners;
        }
        [[nodiscard]] peerkit::node::shared_values::usage usage_of(node_id const& member) const override {
            peerkit::node::shared_values::usage used;
            if (!node_) return used;
            for (entry_info const& e : node_->entries(member)) used.add(e.key, e.value.size());
            return used;
        }
        [[nodiscard]] std::uint64_t wall_clock() const override {
            auto const since_1970 = std::chrono::system_clock::now().time_since_epoch();
            return static_cast<std::uint64_t>(since_1970 / std::chrono::microseconds{1});
        }

        node_ref node_;
        node_id id_ = node_->id();
        std::shared_ptr<stop_state> stop_; ///< of the node, which may be destroyed first
        bool watches_ = false;
    };

    void close() {
        events_.reset();
        if (copy_) copy_->end();
    }

    std::shared_ptr<local_copy> copy_;
    event_listener events_;
};

} // namespace net
PEERKIT_END_NAMESPACE

#endif
