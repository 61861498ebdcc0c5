// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Entries of members: copies of them, changes, and the functions that are called for changes.
#ifndef PEERKIT_NET_ENTRY_WATCH_HPP
#define PEERKIT_NET_ENTRY_WATCH_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/core/plain_function.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/io/cancellation.hpp>
#include <peerkit/io/detail/coroutine_handler.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// A change of one entry. The key and the value are valid during the call only.
struct entry_change {
    node_id owner{}; ///< the member whose entry it is
    std::string_view key;
    byte_view value;           ///< empty if the entry was erased
    std::uint64_t version = 0; ///< higher with each change that the owner makes
    bool erased = false;

    /// Returns the value as text, without checking it.
    [[nodiscard]] std::string_view text() const noexcept { return as_text(value); }
};

/// A copy of one entry.
struct entry_info {
    node_id owner{}; ///< the member whose entry it is
    std::string key;
    std::vector<std::byte> value;
    std::uint64_t version = 0; ///< higher with each change that the owner makes

    /// Returns the value as text, without checking it.
    [[nodiscard]] std::string_view text() const noexcept { return as_text(value); }
};

/// The type of the function that is called for changes of entries; see `node_base::on_entry`.
using entry_handler = plain_function<entry_change const&>;

/// A set of functions that are called for changes of entries, one for each prefix of keys. A node has one; see
/// `node_base::on_entry`. Not thread safe.
/// @par Example
/// @code
/// net::entry_watch watch;
/// watch.set("shard/", [](net::entry_change const& c) { log(c.key, c.text()); });
/// watch.tell({.owner = member, .key = "shard/7", .value = as_bytes("ready")});
/// @endcode
class entry_watch {
public:
    /// Sets the function for keys that begin with `prefix`. It replaces the one set before; an empty one removes it.
    void set(std::string_view prefix, entry_handler handler) {
        auto const held = std::find_if(all_.begin(), all_.end(), [&](auto const& w) { return w->prefix == prefix; });
        if (held != all_.end()) all_.erase(held);
        if (handler) all_.push_back(std::make_shared<watcher>(watcher{std::string{prefix}, std::move(handler)}));
    }
    /// @cond
    template <detail::NotPlainHandler<entry_change const&> Handler>
    void set(std::string_view, Handler) {
        detail::reject_handler<Handler, entry_change const&>();
    }
    /// @endcond
    /// Removes all functions.
    void clear() noexcept { all_.clear(); }
    /// Returns true if there are no functions.
    [[nodiscard]] bool empty() const noexcept { return all_.empty(); }

    /// Calls the functions whose prefix matches, in the order in which they were set. After `stop`, which one of them
    /// may call, no other is called. Functions that are set or removed meanwhile count from the next call on.
    void tell(entry_change const& what, stop_state const* stop = nullptr) const {
        for_each_handler(what.key, stop, [&](entry_handler const& handler) { handler(what); });
    }
    /// Calls `f(entry_handler const&)` with each of the functions that `tell` would call for a key.
    template <typename F>
    void for_each_handler(std::string_view key, stop_state const* stop, F&& f) const {
        auto const now = all_;
        for (auto const& w : now) {
            if (stop != nullptr && stop->stopped()) return;
            if (key.starts_with(w->prefix)) f(w->handler);
        }
    }

private:
    struct watcher {
        std::string prefix;
        entry_handler handler;
    };
    std::vector<std::shared_ptr<watcher>> all_;
};

} // namespace net
PEERKIT_END_NAMESPACE

#endif
