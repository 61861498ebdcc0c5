// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The changes of a map that wait for the `poll` of a node's thread.
#ifndef PEERKIT_DATA_MAPS_IO_POLLED_CHANGES_HPP
#define PEERKIT_DATA_MAPS_IO_POLLED_CHANGES_HPP

#include <peerkit/core/explain.hpp>
#include <peerkit/data/io/on_node_thread.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/net/map_change.hpp>
#include <peerkit/net/subscription.hpp>

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Keeps the latest change of each key for one watcher.
template <typename Node, typename Map>
class polled_changes {
public:
    using remote = on_node_thread<Node, Map>;
    using handler = std::function<void(map_change const&)>;

    /// Has `poll` call `on_change` for what `Map::watch` reports.
    [[nodiscard]] static result<subscription> watch(std::shared_ptr<remote> const& map, std::string_view prefix,
                                                    handler on_change) {
        auto const made = std::make_shared<polled_changes>(map, std::move(on_change), prefix);
        auto const queue = map->make_poll_queue();
        auto const note = [made, queue](map_change const& change) {
            if (made->note(change)) queue.push([made] { made->report(); });
        };
        auto inner = map->call([&](Map& m) -> result<subscription> { return m.watch(prefix, note); });
        if (!inner) return inner;
        return remote::wrap(map, std::move(*inner), queue, [made] { made->has_ended_ = true; });
    }

    polled_changes(std::shared_ptr<remote> const& of, handler on_change, std::string_view prefix)
        : map_{of}, handler_{std::move(on_change)},
          on_exception_{of->exception_reporter("the watcher for prefix " + in_quotes(prefix))} {}

private:
    /// On the node's thread. Returns true for the first change since the last report.
    bool note(map_change const& change) {
        std::lock_guard const locked{mutex_};
        bool const is_first = changes_.empty();
        changes_[{change.key, change.count.has_value()}] = change;
        return is_first;
    }
    void report() {
        std::unique_lock locked{mutex_};
        auto const changes = std::exchange(changes_, {});
        locked.unlock();
        for (auto const& [key, change] : changes) {
            try {
                if (!has_ended_ && !map_.expired()) handler_(change);
            } catch (...) {
                on_exception_();
            }
        }
    }

    std::weak_ptr<remote> map_;
    handler handler_;
    std::function<void()> on_exception_;
    std::atomic<bool> has_ended_{false};
    std::mutex mutex_;
    std::map<std::pair<std::string, bool>, map_change> changes_;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
