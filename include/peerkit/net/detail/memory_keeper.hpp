// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Writes what a node keeps for its next run to its store, on a thread of its own.
#ifndef PEERKIT_NET_DETAIL_MEMORY_KEEPER_HPP
#define PEERKIT_NET_DETAIL_MEMORY_KEEPER_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/network_id.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/strategy.hpp>
#include <peerkit/net/cancellation.hpp>
#include <peerkit/net/detail/file_read.hpp>
#include <peerkit/net/node_config.hpp>
#include <peerkit/net/system.hpp>
#include <peerkit/node/own_announcement.hpp>
#include <peerkit/store/any_store.hpp>
#include <peerkit/store/detail/node_memory.hpp>
#include <peerkit/store/error.hpp>
#include <peerkit/store/stored_state.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/awaitable.hpp>
#include <asio/post.hpp>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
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
};

/// Reads what a node stored in its last run. Blocks until the store has answered.
/// @par Errors `in_use` if another process uses the store, because both would use the same incarnations; `not_ours` if
/// it belongs to another network. Other errors are in `trouble`, and the node starts without what was stored.
[[nodiscard]] inline result<opened_memory> open_memory(store::any_store where, node_id const& self,
                                                       network_id const& network, store::record_check verify) {
    opened_memory made{std::move(where), {}, std::nullopt, verify};
    auto found = made.where.load();
    if (found) {
        auto earlier = store::recall(std::move(*found), self, network, verify);
        if (!earlier) return fail(earlier.error());
        made.earlier = std::move(*earlier);
    } else if (found.error() == store::store_error::in_use) {
        return fail(found.error());
    } else {
        made.trouble = found.error();
    }
    return made;
}

/// Keeps one store up to date. Call all functions on the node's executor. The store is called on a detached thread, one
/// call at a time, with a copy of the state. If the node stops during a write, the thread finishes the write and then
/// releases the store.
///
/// Changes are written together, `gap` after the first one. The gap grows if writes are slow, so that they take at most
/// a twentieth of the time. While writes fail it doubles, up to `most_gap`, and each cause is reported once. A store
/// that could not be read at the start is read before the first write, and its content is added to each state that is
/// written. A store of another network is not overwritten.
class memory_keeper : public std::enable_shared_from_this<memory_keeper> {
public:
    using notice_teller = std::function<void(discovery::notice const&)>;
    /// Returns the state to write. Called on the executor.
    using state_maker = std::function<store::stored_state()>;

    static constexpr duration gap = std::chrono::seconds{3};
    static constexpr duration most_gap = std::chrono::minutes{5};
    static constexpr std::uint32_t writing_share = 20;

    memory_keeper(asio::any_io_executor executor, std::shared_ptr<stop_state> stop, opened_memory from)
        : executor_{std::move(executor)}, stop_{std::move(stop)},
          store_{std::make_shared<writer>(std::move(from.where), from.verify, from.trouble.has_value())},
          box_{std::make_shared<mailbox>(executor_)}, registries_{std::move(from.earlier.registries)},
          timer_{executor_}, hook_{stop_, [this] { end(); }} {
        status_.store = std::string{store_->where.name()};
        status_.recalled = from.earlier.peers.size();
        status_.left_out = from.earlier.left_out;
        status_.trouble = from.trouble;
        damage_ = from.earlier.damage;
    }
    ~memory_keeper() { box_->leave(); }

    /// Call this once, when the node starts. `kept` is called when the first write has succeeded or failed.
    void begin(state_maker make, notice_teller tell, std::function<void()> kept) {
        make_ = std::move(make);
        tell_ = std::move(tell);
        kept_ = std::move(kept);
        if (status_.trouble) warn(*status_.trouble, "the store; this node runs without memory");
        if (damage_) warn(*damage_, "a stored state; what is damaged is not used");
        if (std::size_t const count = status_.left_out; count != 0)
            warn({store::store_error::bad_field, count, "peers"},
                 std::to_string(count) + " stored peers were left out");
    }
    /// The node announces itself with this incarnation now. Written at once if the store does not cover it.
    void announced(std::uint64_t incarnation) {
        if (incarnation > covered_)
            save_now();
        else
            touch();
    }
    /// Something worth remembering has changed.
    void touch() {
        if (!std::exchange(dirty_, true) && make_ && !writing_) arm(wait_);
    }
    /// Writes as soon as the write under way, if there is one, has ended.
    void save_now() {
        dirty_ = true;
        if (!make_ || stop_->stopped()) return;
        if (writing_) {
            hurried_ = true;
            return;
        }
        write();
    }
    /// Writes once more and waits for it, but no longer than `patience`.
    [[nodiscard]] static asio::awaitable<void> flush(std::shared_ptr<memory_keeper> self, duration patience) {
        if (!self->make_ || self->stop_->stopped()) co_return;
        auto const done = std::make_shared<gate>(self->executor_);
        watchdog guard{self->executor_, self->stop_, patience, [done] { done->open(); }};
        self->flushed_ = done;
        self->save_now();
        co_await done->wait();
    }

    [[nodiscard]] memory_status const& status() const noexcept { return status_; }
    /// Returns the registries that were stored in the last run.
    [[nodiscard]] std::vector<std::string> const& registries() const noexcept { return registries_; }
    /// Adds them after those that members announce now.
    void add_registries(std::vector<std::string>& behind) const {
        for (std::string const& text : registries_) {
            bool const room = behind.size() < peerkit::node::most_registries;
            if (room && std::find(behind.begin(), behind.end(), text) == behind.end()) behind.push_back(text);
        }
    }

private:
    /// Brings the result from the writing thread to the executor. After `leave` the thread does not use the executor,
    /// which may end before the thread.
    struct mailbox {
        explicit mailbox(asio::any_io_executor on) : reply_to{std::move(on)} {}
        void leave() noexcept {
            std::lock_guard const lock{mutex};
            reply_to = asio::any_io_executor{};
        }
        template <typename Answer>
        void answer(Answer call) {
            std::lock_guard const lock{mutex}; // held while posting: after `leave` nothing is posted
            if (reply_to) asio::post(reply_to, std::move(call));
        }
        std::mutex mutex;
        asio::any_io_executor reply_to;
    };

    /// The store, which one write at a time uses.
    struct writer {
        writer(store::any_store to, store::record_check check, bool failed)
            : where{std::move(to)}, verify{check}, unread{failed} {}
        [[nodiscard]] result<void> save(store::stored_state& state) {
            if (unread) {
                auto found = where.load();
                if (!found) return fail(found.error());
                auto memory = store::recall(std::move(*found), state.owner, state.network, verify);
                if (!memory) return fail(memory.error());
                late = std::move(*memory);
                unread = false;
            }
            if (late) store::add_earlier(state, *late);
            return where.save(state);
        }
        store::any_store where;
        store::record_check verify;
        bool unread;                            ///< it could not be read so far
        std::optional<store::node_memory> late; ///< its content, if that was read after the start
    };

    /// The handler may stop the node, which removes `tell_`.
    void warn(error const& why, std::string text) const {
        if (auto const call = tell_) call({discovery::notice::severity::warning, why, std::move(text)});
    }
    void end() {
        box_->leave();
        store_.reset();
        timer_.cancel();
        make_ = nullptr;
        tell_ = nullptr;
        kept_ = nullptr;
        if (auto const waiting = std::exchange(flushed_, nullptr)) waiting->open();
    }
    void arm(duration in) {
        timer_.expires_after(std::chrono::duration_cast<std::chrono::steady_clock::duration>(in));
        timer_.async_wait([weak = weak_from_this()](asio::error_code ec) {
            auto const self = weak.lock();
            if (!ec && self && self->dirty_ && !self->writing_)
                stop_on_exception(self->stop_, [&] { self->save_now(); });
        });
    }
    void write() {
        writing_ = true;
        dirty_ = hurried_ = false;
        store::stored_state state = make_();
        // An incarnation that begins during this write may need another one.
        auto const report = [box = box_, weak = weak_from_this(), covers = state.incarnation](result<void> kept,
                                                                                              duration took) {
            box->answer([weak, kept, covers, took] {
                if (auto const self = weak.lock())
                    stop_on_exception(self->stop_, [&] { self->written(kept, covers, took); });
            });
        };
        auto const begun = std::chrono::steady_clock::now();
        int const failed = run_detached([to = store_, state = std::move(state), report, begun]() mutable {
            auto const kept = to->save(state);
            to.reset(); // first: a program that stops the node when it gets the result may open the store again
            report(kept, std::chrono::steady_clock::now() - begun);
        });
        if (failed != 0) report(fail(store::store_error::unusable, static_cast<std::uint64_t>(failed), "thread"), {});
    }
    void written(result<void> kept, std::uint64_t covers, duration took) {
        if (stop_->stopped()) return;
        writing_ = false;
        if (kept) {
            ++status_.saves;
            covered_ = covers;
            status_.trouble.reset();
            wait_ = std::clamp(took * writing_share, gap, most_gap);
        } else {
            bool const news = !status_.trouble || *status_.trouble != kept.error();
            status_.trouble = kept.error();
            dirty_ = true;
            wait_ = std::min(std::max(wait_, gap) * 2, most_gap);
            if (news) warn(kept.error(), "the store; nothing new is kept");
        }
        if (auto const first = std::exchange(kept_, nullptr)) first();
        if (stop_->stopped()) return; // by a handler
        if (hurried_ && kept) return write();
        hurried_ = false;
        if (auto const waiting = std::exchange(flushed_, nullptr)) waiting->open();
        if (dirty_) arm(wait_);
    }

    asio::any_io_executor executor_;
    std::shared_ptr<stop_state> stop_;
    std::shared_ptr<writer> store_; ///< null after the stop
    std::shared_ptr<mailbox> box_;
    std::vector<std::string> registries_;
    timer_of<asio::any_io_executor> timer_;
    stop_state::hook hook_;
    memory_status status_;
    std::optional<error> damage_; ///< of the state that was read at the start
    state_maker make_;            ///< empty before `begin` and after the stop
    notice_teller tell_;
    std::function<void()> kept_; ///< until called
    std::shared_ptr<gate> flushed_;
    std::uint64_t covered_ = 0; ///< incarnations up to this one are in the store
    duration wait_ = gap;
    bool dirty_ = false;
    bool writing_ = false;
    bool hurried_ = false; ///< another write follows the one under way at once
};

} // namespace net
PEERKIT_END_NAMESPACE

#endif
