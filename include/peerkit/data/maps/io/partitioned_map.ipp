// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of net/partitioned_map.hpp.
#ifndef PEERKIT_DATA_MAPS_IO_PARTITIONED_MAP_IPP
#define PEERKIT_DATA_MAPS_IO_PARTITIONED_MAP_IPP

#include <peerkit/core/explain.hpp>
#include <peerkit/data/io/data_link.hpp>
#include <peerkit/data/maps/io/map_backup.hpp>
#include <peerkit/data/maps/io/map_upkeep.hpp>
#include <peerkit/data/maps/partition/partitioned_machine.hpp>
#include <peerkit/net/partitioned_map.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net {

struct partitioned_map::state {
    state(std::shared_ptr<detail::data_link> host, std::shared_ptr<data::detail::partitioned_machine> map,
          duration call_timeout) noexcept
        : link{std::move(host)}, machine{std::move(map)}, timeout{call_timeout} {}
    state(state const&) = delete;
    state& operator=(state const&) = delete;
    ~state() { detail::dispose(*link, *machine); }

    std::shared_ptr<detail::data_link> link;
    std::shared_ptr<data::detail::partitioned_machine> machine;
    duration timeout;

    [[nodiscard]] static data::detail::partitioned_machine::value_handler without_value(completer<void> const& done) {
        return [done](result<std::optional<std::string>> const& outcome) {
            done(outcome ? result<void>{} : fail(outcome.error()));
        };
    }
};

PEERKIT_DECL result<partitioned_map> partitioned_map::open(node_base& local_node, std::string_view name,
                                                           data::partition_options const& partitioning,
                                                           data::map_options const& options) {
    if (auto const checked = data::check_map_name(name); !checked) return fail(checked.error());
    if (auto const checked = data::detail::placement::check(partitioning); !checked) return fail(checked.error());
    if (auto const checked = data::detail::map_store::check(options); !checked) return fail(checked.error());
    auto link = detail::data_link::open(local_node, std::string{data::detail::partitioned_topic_prefix}.append(name));
    if (!link) return fail(link.error());
    auto const machine = std::make_shared<data::detail::partitioned_machine>(**link, options, partitioning);
    partitioned_map map{std::make_shared<state>(*link, machine, partitioning.timeout), local_node.executor()};
    map.closer_ = subscription{[self = map.state_] { self->link->close(); }};
    if (auto const started = detail::start_map(**link, machine, options.directory, name); !started)
        return fail(started.error());
    return map;
}

PEERKIT_DECL result<subscription> partitioned_map::watch(std::string_view prefix, change_handler on_change) {
    std::uint64_t id = 0;
    return add_watcher(prefix, std::move(on_change), id);
}

PEERKIT_DECL result<subscription> partitioned_map::watch_queued(std::string_view prefix,
                                                                detail::coroutine_handler<map_change> handler) {
    auto const id = std::make_shared<std::uint64_t>();
    auto const queue = state_->link->make_queue("the watcher for prefix " + in_quotes(prefix));
    // The watcher stays paused until every queued call has finished, which bounds the queue.
    auto enqueue = [weak = std::weak_ptr{state_}, id, queue, handler = std::move(handler)](map_change const& change) {
        auto const paused = std::make_shared<subscription>(pause_watcher(weak, *id));
        queue->push([handler, change, paused] { return handler(change); }, 0);
    };
    return add_watcher(prefix, std::move(enqueue), *id);
}

PEERKIT_DECL subscription partitioned_map::pause_watcher(std::weak_ptr<state> const& weak, std::uint64_t id) {
    if (auto const self = weak.lock()) self->machine->watchers().pause(id);
    return subscription{[weak, id] {
        if (auto const self = weak.lock()) self->machine->watchers().resume(id);
    }};
}

PEERKIT_DECL result<subscription> partitioned_map::add_watcher(std::string_view prefix, change_handler on_change,
                                                               std::uint64_t& id, std::function<void()> on_listed) {
    if (state_->link->is_closed()) return fail(net_error::stopped);
    // Only the subscription owns the handler, so destroying it also suppresses changes that are already deferred.
    auto handler = std::make_shared<change_handler const>(std::move(on_change));
    auto const defer_change = [&link = *state_->link, weak = std::weak_ptr{handler}](
                                  std::string_view key, std::optional<std::string> const& value) {
        link.later([&link, weak, change = map_change{std::string{key}, value}] {
            try {
                if (auto const callback = weak.lock()) (*callback)(change);
            } catch (...) {
                link.report_exception("the handler for key " + in_quotes(change.key));
            }
        });
    };
    auto const defer_listed = [&link = *state_->link, weak = std::weak_ptr{handler}, on_listed = std::move(on_listed)] {
        if (!on_listed) return;
        link.later([weak, on_listed] {
            if (!weak.expired()) on_listed();
        });
    };
    auto const added = state_->machine->watchers().add(prefix, defer_change, defer_listed);
    if (!added) return fail(added.error());
    id = *added;
    return subscription{[weak = std::weak_ptr{state_}, id, handler = std::move(handler)] {
        if (auto const self = weak.lock()) self->machine->watchers().remove(id);
    }};
}

PEERKIT_DECL std::vector<node_id> partitioned_map::owners(std::string_view key) const {
    return state_->machine->owners(key);
}

PEERKIT_DECL detail::map_backup partitioned_map::backup_access() const { return {state_->link, state_->machine}; }

PEERKIT_DECL void partitioned_map::start_backup(state& self, std::string const& path,
                                                completer<data::backup_summary> const& done) {
    detail::map_backup{self.link, self.machine}.to_file(path, done);
}

PEERKIT_DECL void partitioned_map::start_restore(state& self, std::string const& path,
                                                 completer<data::backup_summary> const& done) {
    detail::map_backup{self.link, self.machine}.from_file(path, done);
}

PEERKIT_DECL data::map_status partitioned_map::status() const { return state_->machine->status(); }

PEERKIT_DECL data::map_overview partitioned_map::overview() const { return state_->machine->overview(); }

PEERKIT_DECL std::vector<peerkit::node::trouble> partitioned_map::troubles() const {
    return state_->machine->problems();
}

PEERKIT_DECL data::replication_status partitioned_map::replication() const { return state_->machine->replication(); }

PEERKIT_DECL result<void> partitioned_map::start_drain() {
    return state_->link->apply([this] { state_->machine->start_drain(); });
}

PEERKIT_DECL result<void> partitioned_map::cancel_drain() {
    return state_->link->apply([this] { state_->machine->cancel_drain(); });
}

PEERKIT_DECL result<void> partitioned_map::prepare_restart() {
    return state_->link->change([this] { return state_->machine->prepare_restart(); });
}

PEERKIT_DECL void partitioned_map::start_get(state& self, std::string_view key,
                                             completer<std::optional<std::string>> const& done) {
    self.link->begin(done, [&] { self.machine->get(key, self.timeout, done, done.interest()); });
}

namespace detail {

/// Calls `start(index, handler)` for each of `count` calls, and completes `done` with their results.
template <typename T, typename Start>
void gather_results(std::size_t count, completer<std::vector<result<T>>> const& done, Start const& start) {
    struct progress {
        std::vector<result<T>> results;
        std::size_t remaining;
        completer<std::vector<result<T>>> done;
    };
    if (count == 0) return done(std::vector<result<T>>{});
    auto const all = std::make_shared<progress>(progress{std::vector<result<T>>(count), count, done});
    for (std::size_t i = 0; i < count; ++i) {
        start(i, [all, i](result<std::optional<std::string>> outcome) {
            if constexpr (!std::is_void_v<T>)
                all->results[i] = std::move(outcome);
            else if (!outcome)
                all->results[i] = fail(outcome.error());
            if (--all->remaining == 0) all->done(std::move(all->results));
        });
    }
}

} // namespace detail

PEERKIT_DECL void partitioned_map::start_get_many(state& self, std::vector<std::string> const& keys,
                                                  completer<read_results> const& done) {
    auto const get_one = [&](std::size_t i, auto handler) {
        self.machine->get(keys[i], self.timeout, std::move(handler), done.interest());
    };
    self.link->begin(done, [&] { detail::gather_results(keys.size(), done, get_one); });
}

PEERKIT_DECL void partitioned_map::start_set_many(state& self, values const& pairs, data::value_options const& options,
                                                  completer<write_results> const& done) {
    auto const set_one = [&](std::size_t i, auto handler) {
        self.machine->set(pairs[i].first, as_bytes(pairs[i].second), options, self.timeout, std::move(handler),
                          done.interest());
    };
    self.link->begin(done, [&] { detail::gather_results(pairs.size(), done, set_one); });
}

PEERKIT_DECL void partitioned_map::start_write(state& self, std::string_view key,
                                               std::optional<std::string> const& value,
                                               data::value_options const& options, completer<void> const& done) {
    auto const bytes = value ? std::optional{as_bytes(*value)} : std::nullopt;
    self.link->begin(done, [&] {
        self.machine->set(key, bytes, options, self.timeout, state::without_value(done), done.interest());
    });
}

PEERKIT_DECL void partitioned_map::start_add(state& self, std::string_view counter, std::int64_t amount,
                                             duration time_to_live, completer<void> const& done) {
    self.link->begin(done, [&] {
        self.machine->add(counter, amount, time_to_live, self.timeout, state::without_value(done), done.interest());
    });
}

PEERKIT_DECL void partitioned_map::start_ttl(state& self, std::string_view key,
                                             completer<std::optional<duration>> const& done) {
    self.link->begin(done, [&] { self.machine->ttl(key, self.timeout, done, done.interest()); });
}

PEERKIT_DECL void partitioned_map::start_expire(state& self, std::string_view key, duration time_to_live,
                                                completer<bool> const& done) {
    self.link->begin(done, [&] { self.machine->expire(key, time_to_live, self.timeout, done, done.interest()); });
}

PEERKIT_DECL void partitioned_map::start_erase_counter(state& self, std::string_view counter,
                                                       completer<void> const& done) {
    self.link->begin(done, [&] { self.machine->erase_counter(counter, self.timeout, done); });
}

PEERKIT_DECL void partitioned_map::start_count(state& self, std::string_view counter,
                                               completer<std::int64_t> const& done) {
    self.link->begin(done, [&] { self.machine->count(counter, self.timeout, done, done.interest()); });
}

PEERKIT_DECL void partitioned_map::start_list(state& self, std::string const& prefix, data::list_options const& options,
                                              std::size_t max_bytes, completer<values> const& done) {
    std::string const first = options.after ? wire::detail::key_after(*options.after) : std::string{};
    data::detail::list_client::range const keys{
        .prefix = prefix, .first = first, .limit = options.most, .max_bytes = max_bytes};
    self.link->begin(done, [&] { self.machine->list(keys, self.timeout, done, done.interest()); });
}

PEERKIT_DECL void partitioned_map::start_handoff(state& self, duration timeout, completer<void> const& done) {
    self.link->begin(done, [&] { self.machine->hand_over(timeout, done); });
}

PEERKIT_DECL void partitioned_map::start_forget(state& self, std::optional<node_id> const& absent,
                                                completer<void> const& done) {
    self.link->begin(done, [&] { self.machine->forget(absent, self.timeout, done); });
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
