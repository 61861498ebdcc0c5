// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Writes what a node keeps for its next run to its store, on a thread of its own.
#ifndef PEERKIT_NODE_IO_MEMORY_KEEPER_HPP
#define PEERKIT_NODE_IO_MEMORY_KEEPER_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/network_id.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/strategy.hpp>
#include <peerkit/io/cancellation.hpp>
#include <peerkit/io/detail/io_worker.hpp>
#include <peerkit/net/node_config.hpp>
#include <peerkit/node/detail/own_announcement.hpp>
#include <peerkit/store/any_store.hpp>
#include <peerkit/store/detail/node_memory.hpp>
#include <peerkit/store/error.hpp>
#include <peerkit/store/stored_state.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/awaitable.hpp>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// A store and what was found in it.
struct opened_memory {
    store::any_store where;       ///< none: nothing is kept
    store::node_memory earlier{}; ///< empty if nothing was found
    std::optional<error> trouble; ///< why it could not be read; it is read before the first write
    store::record_check verify = nullptr;
    store::detail::discovery_scope scope{}; ///< of the node when it started
};

/// Reads what a node stored in its last run. Blocks until the store has answered.
/// @par Errors `in_use` if another process uses the store, because both would use the same incarnations; `not_ours` if
/// it belongs to another network. Other errors are in `trouble`, and the node starts without what was stored.
[[nodiscard]] PEERKIT_DECL result<opened_memory> open_memory(
    store::any_store where, node_id const& self, network_id const& network, store::record_check verify,
    store::detail::discovery_scope scope = store::detail::discovery_scope{});

/// Returns the incarnation to start with: the wall clock in microseconds, but higher than the stored one even if the
/// clock was set back.
[[nodiscard]] constexpr std::uint64_t next_incarnation(std::uint64_t stored,
                                                       std::chrono::system_clock::time_point now) noexcept {
    auto const micros = std::chrono::duration_cast<std::chrono::microseconds>(now.time_since_epoch()).count();
    std::uint64_t const clock = micros > 0 ? static_cast<std::uint64_t>(micros) : 1;
    return std::min<std::uint64_t>(std::max(stored + 1, clock), limits::incarnation - 1);
}

/// Keeps one store up to date. Call all functions on the node's executor. The store is called on an `io_worker`, one
/// call at a time, with a copy of the state. If the node stops during a write, the thread finishes the write and then
/// releases the store.
///
/// Changes are written together, `gap` after the first one. The gap grows if writes are slow, so that they take at most
/// a twentieth of the time. While writes fail it doubles, up to `most_gap`, and each cause is reported once. A store
/// that could not be read at the start is read before the first write, and its content is added to each state that is
/// written. A store of another network is not overwritten.
class memory_keeper : public std::enable_shared_from_this<memory_keeper> {
public:
    using notice_teller = discovery::notice_handler;
    /// Returns the state to write. Called on the executor.
    using state_maker = std::function<store::stored_state()>;

    static constexpr duration gap = std::chrono::seconds{3};
    static constexpr duration most_gap = std::chrono::minutes{5};
    static constexpr std::uint32_t writing_share = 20;

    PEERKIT_DECL memory_keeper(asio::any_io_executor executor, std::shared_ptr<stop_state> stop, opened_memory from);

    /// Call this once, when the node starts. `kept` is called when the first write has succeeded or failed.
    PEERKIT_DECL void begin(state_maker make, notice_teller tell, std::function<void()> kept);
    /// The node announces itself with this incarnation now. Written at once if the store does not cover it.
    PEERKIT_DECL void announced(std::uint64_t incarnation);
    /// Something worth remembering has changed.
    void touch() {
        if (!std::exchange(dirty_, true) && make_ && !writing_) arm(wait_);
    }
    /// Saves new revocations at once, but not a flood of them more often than other changes.
    /// @param accepted `gossip::revocation_counts::accepted`
    void on_revocations(std::uint64_t accepted, time_point now) {
        revocations_ = accepted;
        if (now < next_urgent_save_) return touch();
        next_urgent_save_ = now + wait_;
        save_now();
    }
    [[nodiscard]] std::uint64_t revocations() const noexcept { return revocations_; }
    /// Writes as soon as the write under way, if there is one, has ended.
    PEERKIT_DECL void save_now();
    /// Writes once more and waits for it, but no longer than `patience`.
    [[nodiscard]] PEERKIT_DECL static asio::awaitable<void> flush(std::shared_ptr<memory_keeper> self,
                                                                  duration patience);

    [[nodiscard]] memory_status const& status() const noexcept { return status_; }
    /// Returns the registries that were stored in the last run.
    [[nodiscard]] std::vector<std::string> const& registries() const noexcept { return registries_; }
    /// Adds them after those that members announce now.
    PEERKIT_DECL void add_registries(std::vector<std::string>& behind) const;

private:
    /// The store, which one write at a time uses.
    struct writer {
        writer(store::any_store to, store::record_check check, store::detail::discovery_scope initial, bool failed)
            : where{std::move(to)}, verify{check}, scope{std::move(initial)}, unread{failed} {}
        [[nodiscard]] PEERKIT_DECL result<void> save(store::stored_state& state);
        store::any_store where;
        store::record_check verify;
        store::detail::discovery_scope scope;
        bool unread;                            ///< it could not be read so far
        std::optional<store::node_memory> late; ///< its content, if that was read after the start
    };

    /// The handler may stop the node, which removes `tell_`.
    void warn(error const& why, std::string text) const {
        if (auto const call = tell_) call({discovery::notice::severity::warning, why, std::move(text)});
    }
    PEERKIT_DECL void end();
    PEERKIT_DECL void arm(duration in);
    PEERKIT_DECL void write();
    PEERKIT_DECL void written(result<void> kept, std::uint64_t covers, duration took);

    asio::any_io_executor executor_;
    std::shared_ptr<stop_state> stop_;
    std::shared_ptr<writer> store_; ///< null after the stop
    detail::io_worker worker_{executor_, detail::virtual_host::of(executor_)};
    std::vector<std::string> registries_;
    node_timer timer_;
    stop_state::hook hook_;
    memory_status status_;
    std::optional<error> damage_; ///< of the state that was read at the start
    state_maker make_;            ///< empty before `begin` and after the stop
    notice_teller tell_;
    std::function<void()> kept_; ///< until called
    std::shared_ptr<gate> flushed_;
    std::uint64_t covered_ = 0; ///< incarnations up to this one are in the store
    duration wait_ = gap;
    std::uint64_t revocations_ = 0;
    time_point next_urgent_save_ = time_point::min();
    std::size_t ignored_peers_ = 0;
    bool has_new_identity_ = false;
    bool dirty_ = false;
    bool writing_ = false;
    bool hurried_ = false; ///< another write follows the one under way at once
};

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/io/memory_keeper.ipp>
#endif

#endif
