// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of net/replicated_map.hpp.
#ifndef PEERKIT_DATA_MAPS_IO_REPLICATED_MAP_IPP
#define PEERKIT_DATA_MAPS_IO_REPLICATED_MAP_IPP

#include <peerkit/data/detail/prefix_handlers.hpp>
#include <peerkit/data/io/data_link.hpp>
#include <peerkit/data/maps/io/map_backup.hpp>
#include <peerkit/data/maps/io/map_upkeep.hpp>
#include <peerkit/data/maps/replica/replicated_machine.hpp>
#include <peerkit/net/replicated_map.hpp>

#include <set>

PEERKIT_BEGIN_NAMESPACE
namespace net {

class replicated_map::state : public std::enable_shared_from_this<state> {
public:
    state(std::shared_ptr<detail::data_link> host, data::map_options const& options)
        : link{std::move(host)}, machine{std::make_shared<data::detail::replicated_machine>(*link, options)},
          max_bytes{options.max_bytes} {
        machine->on_change = [this](std::string_view key, bool is_counter) { mark_changed(key, is_counter); };
    }

    state(state const&) = delete;
    state& operator=(state const&) = delete;
    ~state() { detail::dispose(*link, *machine); }

    [[nodiscard]] map_change read(std::string const& key, bool is_counter) const {
        map_change change{key};
        if (is_counter)
            change.count = machine->count(key);
        else if (auto const value = machine->get(key))
            change.value.emplace(*value);
        return change;
    }

    std::shared_ptr<detail::data_link> link;
    std::shared_ptr<data::detail::replicated_machine> machine;
    data::detail::prefix_handlers<change_handler> watchers;
    std::size_t max_bytes;

private:
    void mark_changed(std::string_view key, bool is_counter) {
        if (watchers.empty() || watchers.matching(key).empty()) return;
        if (changed_.empty()) link->later([self = shared_from_this()] { self->notify_watchers(); });
        changed_.emplace(key, is_counter);
    }
    void notify_watchers() {
        for (auto const& [key, is_counter] : std::exchange(changed_, {})) {
            for (auto const& ticket : watchers.matching(key)) {
                auto const handler = ticket.lock();
                if (!handler || link->is_closed()) continue;
                // Read per handler, because the previous one may have written the key.
                map_change const change = read(key, is_counter);
                try {
                    (*handler)(change);
                } catch (...) {
                    link->report_exception("the handler for key " + in_quotes(key));
                }
            }
        }
    }

    std::set<std::pair<std::string, bool>> changed_; ///< (key, is_counter); a set, to coalesce rapid changes
};

PEERKIT_DECL result<replicated_map> replicated_map::open(node_base& local_node, std::string_view name,
                                                         data::map_options const& options) {
    if (auto const checked = data::check_map_name(name); !checked) return fail(checked.error());
    if (auto const checked = data::detail::map_store::check(options); !checked) return fail(checked.error());
    auto link = detail::data_link::open(local_node, std::string{data::detail::replicated_topic_prefix}.append(name));
    if (!link) return fail(link.error());
    replicated_map map{std::make_shared<state>(*link, options), local_node.executor()};
    map.closer_ = subscription{[self = map.state_] { self->link->close(); }};
    if (auto const started = detail::start_map(**link, map.state_->machine, options.directory, name); !started)
        return fail(started.error());
    return map;
}

PEERKIT_DECL result<void> replicated_map::set(std::string_view key, payload_view value,
                                              data::value_options const& options) {
    return state_->link->change([&] { return state_->machine->set(key, value, options); });
}

PEERKIT_DECL result<void> replicated_map::erase(std::string_view key) {
    return state_->link->change([&] { return state_->machine->erase(key); });
}

PEERKIT_DECL result<void> replicated_map::add(std::string_view counter, std::int64_t amount, duration time_to_live) {
    return state_->link->change([&] { return state_->machine->add(counter, amount, time_to_live); });
}

PEERKIT_DECL result<void> replicated_map::erase_counter(std::string_view counter) {
    return state_->link->change([&] { return state_->machine->erase_counter(counter); });
}

PEERKIT_DECL result<bool> replicated_map::expire(std::string_view key, duration time_to_live) {
    return state_->link->change([&] { return state_->machine->expire(key, time_to_live); });
}

PEERKIT_DECL std::optional<duration> replicated_map::ttl(std::string_view key) const {
    return state_->machine->ttl(key);
}

PEERKIT_DECL std::optional<std::string> replicated_map::get(std::string_view key) const {
    auto const value = state_->machine->get(key);
    return value ? std::optional{std::string{*value}} : std::nullopt;
}

PEERKIT_DECL std::int64_t replicated_map::count(std::string_view counter) const {
    return state_->machine->count(counter);
}

PEERKIT_DECL std::vector<std::pair<std::string, std::string>> replicated_map::list(
    std::string_view prefix, std::size_t max_keys, std::optional<std::string_view> after) const {
    return state_->machine->list(prefix, max_keys, after);
}

PEERKIT_DECL std::optional<std::string> replicated_map::next_counter(std::string_view prefix,
                                                                     std::optional<std::string> const& after) const {
    return state_->machine->next_counter(prefix, after);
}

PEERKIT_DECL subscription replicated_map::watch(std::string_view prefix, change_handler on_change) {
    std::string owned_prefix{prefix};
    auto ticket = state_->watchers.add(owned_prefix, std::move(on_change));
    return subscription{
        [weak = std::weak_ptr{state_}, owned_prefix = std::move(owned_prefix), ticket = std::move(ticket)] {
            if (auto const self = weak.lock()) self->watchers.remove(owned_prefix, ticket);
        }};
}

PEERKIT_DECL subscription replicated_map::watch_queued(std::string_view prefix,
                                                       detail::coroutine_handler<map_change> handler) {
    constexpr std::size_t key_overhead = 96; // as `max_bytes` counts it
    auto const queue = state_->link->make_queue("the watcher for prefix " + in_quotes(prefix), state_->max_bytes);
    // The state owns the queue, so it exists whenever a call starts.
    return watch(prefix, [self = state_.get(), queue, handler = std::move(handler)](map_change const& change) {
        bool const is_counter = change.count.has_value();
        auto read = [self, key = change.key, is_counter] { return self->read(key, is_counter); };
        // The suffix keeps a counter from being coalesced with a value of the same name.
        queue->push(detail::deferred_call(handler, std::move(read)), change.key.size() + key_overhead,
                    change.key + (is_counter ? 'c' : 'v'));
    });
}

PEERKIT_DECL detail::reader_lock& replicated_map::allow_readers() { return state_->link->allow_readers(); }

PEERKIT_DECL detail::map_backup replicated_map::backup_access() const { return {state_->link, state_->machine}; }

PEERKIT_DECL result<void> replicated_map::start_drain() {
    return state_->link->apply([this] { state_->machine->start_drain(); });
}

PEERKIT_DECL result<void> replicated_map::cancel_drain() {
    return state_->link->apply([this] { state_->machine->cancel_drain(); });
}

PEERKIT_DECL result<void> replicated_map::accept_loss() {
    return state_->link->change([this] { return state_->machine->accept_loss(); });
}

PEERKIT_DECL void replicated_map::start_backup(state& self, std::string const& path,
                                               completer<data::backup_summary> const& done) {
    detail::map_backup{self.link, self.machine}.to_file(path, done);
}

PEERKIT_DECL void replicated_map::start_restore(state& self, std::string const& path,
                                                completer<data::backup_summary> const& done) {
    detail::map_backup{self.link, self.machine}.from_file(path, done);
}

PEERKIT_DECL data::map_status replicated_map::status() const { return state_->machine->status(); }

PEERKIT_DECL data::map_overview replicated_map::overview() const { return state_->machine->overview(); }

PEERKIT_DECL std::vector<peerkit::node::trouble> replicated_map::troubles() const {
    return state_->machine->problems();
}

PEERKIT_DECL void replicated_map::start_confirm(state& self, std::size_t replicas, duration timeout,
                                                completer<void> const& done) {
    self.link->begin(done, [&] { self.machine->confirm(replicas, timeout, done, done.interest()); });
}

PEERKIT_DECL void replicated_map::start_wait_ready(state& self, duration timeout, completer<void> const& done) {
    self.link->begin(done, [&] { self.machine->wait_until_ready(timeout, done); });
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
