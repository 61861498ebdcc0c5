// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What a node keeps for its next run: the incarnation, and a store that is written on a thread of its own.
#ifndef PEERKIT_NET_DETAIL_MEMORY_KEEPER_HPP
#define PEERKIT_NET_DETAIL_MEMORY_KEEPER_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/network_id.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/strategy.hpp>
#include <peerkit/net/cancellation.hpp>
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

/// Returns the wall clock in microseconds, which is the lowest incarnation that a node starts with.
[[nodiscard]] inline std::uint64_t wall_clock_incarnation() noexcept {
    auto const since = std::chrono::system_clock::now().time_since_epoch();
    auto const micros = std::chrono::duration_cast<std::chrono::microseconds>(since).count();
    return micros > 0 ? static_cast<std::uint64_t>(micros) : 1;
}

/// Returns the incarnation to start with. It is higher than the stored one, also if the clock was set back.
[[nodiscard]] constexpr std::uint64_t next_incarnation(std::uint64_t stored, std::uint64_t clock) noexcept {
    return std::clamp<std::uint64_t>(std::max(stored + 1, clock), 1, limits::incarnation - 1);
}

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
          store_{std::make_shared<store::any_store>(std::move(from.where))}, box_{std::make_shared<mailbox>(executor_)},
          registries_{std::move(from.earlier.registries)}, timer_{executor_}, hook_{stop_, [this] { end(); }} {
        store::node_memory const& earlier = from.earlier;
        std::optional<error> const& trouble = from.trouble;
        status_.store = std::string{store_->name()};
        status_.recalled = earlier.peers.size();
        status_.left_out = earlier.left_out;
        status_.trouble = trouble;
        using severity = discovery::notice::severity;
        if (trouble) unread_ = std::make_shared<late_memory>(late_memory{from.verify, std::nullopt});
        if (trouble)
            told_at_start_.push_back({severity::warning, *trouble, "the store; this node runs without memory"});
        if (earlier.damage)
            told_at_start_.push_back(
                {severity::warning, *earlier.damage, "a stored state; what is damaged is not used"});
        if (earlier.left_out != 0) {
            told_at_start_.push_back({severity::warning,
                                      error{store::store_error::bad_field, earlier.left_out, "peers"},
                                      std::to_string(earlier.left_out) + " stored peers were left out"});
        }
    }
    ~memory_keeper() { box_->leave(); }

    /// Call this once, when the node starts. `kept` is called when the first write has succeeded or failed.
    void begin(state_maker make, notice_teller tell, std::function<void()> kept) {
        make_ = std::move(make);
        tell_ = std::move(tell);
        kept_ = std::move(kept);
        for (discovery::notice const& one : std::exchange(told_at_start_, {})) notify(one);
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
        if (!make_ || dirty_ || writing_) {
            dirty_ = true;
            return;
        }
        dirty_ = true;
        arm(wait_);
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

    /// The content of a store that could not be read at the start. One write at a time uses it.
    struct late_memory {
        [[nodiscard]] result<void> add(store::any_store& from, store::stored_state& to) {
            if (!earlier) {
                auto found = from.load();
                if (!found) return fail(found.error());
                auto memory = store::recall(std::move(*found), to.owner, to.network, verify);
                if (!memory) return fail(memory.error());
                earlier = std::move(*memory);
            }
            store::add_earlier(to, *earlier);
            return {};
        }
        store::record_check verify;
        std::optional<store::node_memory> earlier; ///< none until it could be read
    };

    /// The handler may stop the node, which removes `tell_`.
    void notify(discovery::notice const& what) const {
        if (auto const call = tell_) call(what);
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
        auto state = std::make_shared<store::stored_state>(make_());
        // An incarnation that begins during this write may need another one.
        std::uint64_t const covers = state->incarnation;
        auto const begun = std::chrono::steady_clock::now();
        auto const weak = weak_from_this();
        int const failed = run_detached(
            [where = store_, late = unread_, box = box_, state = std::move(state), weak, covers, begun]() mutable {
                auto kept = late ? late->add(*where, *state) : result<void>{};
                if (kept) kept = where->save(*state);
                where.reset(); // first: a program that stops the node when it gets the result may open the store again
                auto const took = std::chrono::steady_clock::now() - begun;
                box->answer([weak, kept, covers, took] {
                    if (auto const self = weak.lock())
                        stop_on_exception(self->stop_, [&] { self->written(kept, covers, took); });
                });
            });
        if (failed == 0) return;
        error const why{store::store_error::unusable, static_cast<std::uint64_t>(failed), "thread"};
        asio::post(executor_, [weak, why, covers] {
            if (auto const self = weak.lock())
                stop_on_exception(self->stop_, [&] { self->written(fail(why), covers, {}); });
        });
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
            if (news) notify({discovery::notice::severity::warning, kept.error(), "the store; nothing new is kept"});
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
    std::shared_ptr<store::any_store> store_; ///< called by one write at a time; null after the stop
    std::shared_ptr<mailbox> box_;
    std::shared_ptr<late_memory> unread_; ///< null if the store could be read at the start
    std::vector<std::string> registries_;
    timer_of<asio::any_io_executor> timer_;
    stop_state::hook hook_;
    memory_status status_;
    std::vector<discovery::notice> told_at_start_;
    state_maker make_; ///< empty before `begin` and after the stop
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
