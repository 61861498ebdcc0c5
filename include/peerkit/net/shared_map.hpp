// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A small last-writer-wins map, replicated by gossip.
#ifndef PEERKIT_NET_SHARED_MAP_HPP
#define PEERKIT_NET_SHARED_MAP_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/core/plain_function.hpp>
#include <peerkit/data/maps/shared_values.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/error.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/io/cancellation.hpp>
#include <peerkit/io/detail/tasks.hpp>
#include <peerkit/io/error.hpp>
#include <peerkit/net/event_channel.hpp>
#include <peerkit/net/node_base.hpp>

#include <asio/awaitable.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// A small, eventually consistent key-value map, replicated by gossip. Conflicts are resolved by wall-clock timestamp
/// (last-writer-wins), and replicas converge after a network partition. For more data, TTLs or persistence, use
/// `replicated_map`; the two do not interoperate.
///
/// Each value is stored as an entry of its writer (see `node_base::put`). If the writer leaves or fails, another
/// participant adopts it, so the map survives as long as the running participants have enough spare entries. A member
/// participates by constructing a map with the same name.
///
/// A value can be up to `most_value` bytes, and the map's name and a key together up to 62 characters. Each member can
/// own `limits::own_entries` keys across all its shared maps, including tombstones, which last a day.
///
/// This object and its node may be moved and destroyed in any order; the local replica stays readable.
///
/// @par Thread safety
/// Call all functions on the node's executor.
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
    /// Handler type for changes. It receives the key and its value, or nullopt if the key was erased.
    using handler = plain_function<std::string_view, std::optional<std::string> const&>;
    /// Maximum size of a value, in bytes.
    static constexpr std::size_t most_value = limits::entry_value - peerkit::node::detail::shared_values::header_size;

    /// Joins the map called `name`, which may contain letters, digits and `-_.:`.
    explicit shared_map(node_base& local_node, std::string_view name)
        : replica_{std::make_shared<local_replica>(local_node, name)},
          events_{local_node.add_event_handler(
              [replica = replica_.get()](gossip::event const& event) { replica->on_event(event); })} {
        replica_->begin();
    }
    /// Moves the map and its handler. The moved-from object may only be destroyed or assigned to.
    /// @{
    shared_map(shared_map&&) noexcept = default;
    shared_map& operator=(shared_map&& other) noexcept {
        if (this == &other) return *this;
        close();
        bool const same_name =
            replica_ && other.replica_ && replica_->values.prefix() == other.replica_->values.prefix();
        replica_ = std::move(other.replica_);
        events_ = std::move(other.events_);
        if (same_name) { // closing has withdrawn the entry that announces both
            replica_->values.leave();
            replica_->values.join();
        }
        return *this;
    }
    /// @}
    /// Leaves the map. The values that this node set remain in it.
    ~shared_map() { close(); }

    /// Sets a key locally and gossips it; `node_base::flush` waits until some other members have it. The node must have
    /// started.
    /// @par Errors
    /// `gossip_error::entry_too_large` above `most_value` bytes; those of `node_base::put`
    [[nodiscard]] result<void> set(std::string_view key, payload_view value) {
        if (value.size() > most_value)
            return fail_over_limit(gossip::gossip_error::entry_too_large, value.size(), most_value, "value");
        return replica_->values.set(key, as_text(value));
    }
    /// Erases a key. The node must have started. Erasing an unknown key also overrides an older value that arrives
    /// later, provided that it is among the last 1,024 such keys and this node has a spare entry.
    /// @par Errors
    /// those of `node_base::put`
    [[nodiscard]] result<void> erase(std::string_view key) { return replica_->values.erase(key); }

    /// Returns a key's value in the local replica, or nullopt if it has none.
    [[nodiscard]] std::optional<std::string> get(std::string_view key) const {
        if (!replica_->callback) replica_->values.unseen().erase(std::string{key});
        return replica_->values.get(key);
    }
    /// Returns all keys with their values.
    [[nodiscard]] std::map<std::string, std::string> values() const {
        if (!replica_->callback) replica_->values.unseen().clear();
        return replica_->values.values();
    }
    /// Returns the orphaned keys: their writer is gone, and no participant has a spare entry for the value or
    /// tombstone. Current members still have them, but those that join after the writer is forgotten will not. They are
    /// adopted once space is available. Each new orphan is logged with `net_error::values_unkept`.
    [[nodiscard]] std::vector<std::string> unkept() const { return replica_->values.unkept(); }

    /// Sets or replaces the handler for changes that the application has not seen: other members' writes, and values
    /// recovered from before a restart. Values that arrived earlier and were never read are reported too, after this
    /// call returns. If the handler throws, the exception is logged and the change stands.
    void on_change(handler callback) {
        replica_->callback = std::move(callback);
        replica_->report_soon();
    }
    /// Sets a coroutine, which handles one key at a time and receives its current value. Up to 64 MiB of changed keys
    /// are queued; beyond that, the oldest are dropped and `net_error::handler_lagged` is logged.
    template <detail::NotPlainHandler<std::string_view, std::optional<std::string> const&> Handler>
    void on_change(Handler callback) {
        auto const coroutine =
            detail::to_coroutine_handler<std::string_view, std::optional<std::string>>(std::move(callback));
        if (!coroutine) return on_change(nullptr);
        auto const queue = std::make_shared<detail::handler_queue>(
            detail::queue_options(replica_->host_node(), "the handler for prefix \"" + replica_->values.prefix() + '"',
                                  detail::on_handler_exception::notify));
        // The replica owns the queue, so it exists whenever a call starts.
        on_change(
            [coroutine, queue, replica = replica_.get()](std::string_view changed, std::optional<std::string> const&) {
                auto call = [coroutine, replica, key = std::string{changed}, view = std::string_view{},
                             value = std::optional<std::string>{}]() mutable {
                    view = key;
                    value = replica->values.get(key);
                    return coroutine(view, value);
                };
                queue->push(std::move(call), detail::handler_queue::overhead, std::string{changed});
            });
    }

private:
    /// Hosts `shared_values` on the node. Timers and handlers hold a strong reference only while they run.
    class local_replica final : public peerkit::node::detail::shared_values::host,
                                public std::enable_shared_from_this<local_replica> {
    public:
        local_replica(node_base& local_node, std::string_view name)
            : values{*this, name}, node_{local_node.ref()}, stop_{local_node.stopping()} {}

        [[nodiscard]] node_ref const& host_node() const noexcept { return node_; }
        void begin() {
            values.join();
            for (entry_info const& entry : node_->entries_with(values.prefix(), {.departed = true}))
                values.on_entry(entry.owner, entry.key, now());
            watch_orphans();
        }
        void end() {
            callback = nullptr;
            if (!stop_->stopped()) values.leave();
        }
        void on_event(gossip::event const& event) {
            auto const keep_alive = shared_from_this(); // the handler may destroy the map
            values.on_event(event, now());
            watch_orphans();
            report();
        }
        void report_soon() {
            if (!node_ || values.unseen().empty()) return;
            detail::post_task(node_->executor(), [weak = weak_from_this()] {
                if (auto const self = weak.lock()) self->report();
            });
        }

        peerkit::node::detail::shared_values values;
        handler callback;

    private:
        [[nodiscard]] time_point now() const noexcept { return clock_.now(); }

        /// The caller keeps this object alive.
        void report() {
            while (callback && !stop_->stopped() && !values.unseen().empty()) {
                std::string const key = std::move(values.unseen().extract(values.unseen().begin()).value());
                node_->contain("the handler for key \"" + values.prefix() + key + '"',
                               [call = callback, &key, value = values.get(key)] { call(key, value); });
            }
        }
        void watch_orphans() {
            if (node_ && values.may_have_orphans() && !std::exchange(is_watching_, true))
                node_->spawn(watch(weak_from_this()));
        }
        [[nodiscard]] static asio::awaitable<void> watch(std::weak_ptr<local_replica> weak) {
            for (auto self = weak.lock(); self && self->adopt_orphans(); self = weak.lock()) {
                auto pause = pause_for(self->node_->executor(), self->stop_, std::chrono::seconds{1});
                self.reset();
                co_await std::move(pause);
            }
        }
        /// Adopts orphaned values and logs those that fit nowhere. Returns false when polling can stop.
        [[nodiscard]] bool adopt_orphans() {
            is_watching_ = !stop_->stopped() && values.may_have_orphans();
            if (!is_watching_) return false;
            auto const unkept = values.adopt_orphans(now());
            if (unkept.empty()) return true;
            std::string text = "no member has space for these values, whose writer is gone; erase entries, or add a "
                               "member that uses the map:";
            for (std::string const& key : unkept) text.append(" ").append(values.prefix()).append(key);
            node_->notify(
                {discovery::notice::severity::warning, {net_error::values_unkept, unkept.size()}, text, true});
            return !stop_->stopped(); // the handler may have destroyed the node
        }

        [[nodiscard]] node_id id() const override { return id_; }
        [[nodiscard]] result<void> put(std::string_view entry, byte_view value) override {
            if (!node_) return fail(net_error::stopped);
            if (auto const running = node_->check_running(); !running) return running;
            return node_->put(entry, value);
        }
        void erase(std::string_view entry) override {
            if (node_ && node_->check_running()) (void)node_->erase(entry); // fails only if the node has left
        }
        [[nodiscard]] std::optional<std::vector<std::byte>> get(node_id const& owner,
                                                                std::string_view entry) const override {
            return node_ ? node_->get(owner, entry) : std::nullopt;
        }
        [[nodiscard]] bool is_live(node_id const& member) const override {
            auto const found = node_ ? node_->find(member) : std::nullopt;
            return found && found->state <= membership::member_state::suspect;
        }
        [[nodiscard]] std::vector<node_id> owners_of(std::string_view entry) const override {
            if (!node_) return {};
            std::vector<node_id> owners = node_->ids();
            std::erase_if(owners, [&](node_id const& member) { return !node_->get(member, entry); });
            return owners;
        }
        [[nodiscard]] peerkit::node::detail::shared_values::usage usage_of(node_id const& member) const override {
            peerkit::node::detail::shared_values::usage used;
            if (!node_) return used;
            for (entry_info const& entry : node_->entries(member)) used.add(entry.key, entry.value.size());
            return used;
        }
        [[nodiscard]] std::uint64_t wall_clock() const override {
            auto const since_1970 = clock_.wall_time().time_since_epoch();
            return static_cast<std::uint64_t>(since_1970 / std::chrono::microseconds{1});
        }

        node_ref node_;
        node_id id_ = node_->id();
        detail::executor_clock clock_ = detail::executor_clock::of(node_->executor());
        std::shared_ptr<stop_state> stop_; ///< shared, because the node may be destroyed first
        bool is_watching_ = false;
    };

    void close() {
        events_.reset();
        if (replica_) replica_->end();
    }

    std::shared_ptr<local_replica> replica_;
    event_listener events_;
};

} // namespace net
PEERKIT_END_NAMESPACE

#endif
