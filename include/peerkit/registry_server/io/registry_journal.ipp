// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of registry_server/io/registry_journal.hpp.
#ifndef PEERKIT_REGISTRY_SERVER_IO_REGISTRY_JOURNAL_IPP
#define PEERKIT_REGISTRY_SERVER_IO_REGISTRY_JOURNAL_IPP

#include <peerkit/registry_server/io/registry_journal.hpp>

#include <peerkit/io/detail/io_worker.hpp>

#include <atomic>

PEERKIT_BEGIN_NAMESPACE
namespace net {

struct registry_journal::shared {
    shared(asio::any_io_executor const& on, registry_storage storage_, handlers calls)
        : storage{std::move(storage_)}, told{std::move(calls)}, storer{on, nullptr}, copier{on, nullptr} {}

    static constexpr auto patience = std::chrono::seconds{1};

    /// The only job of `storer`. It does its own timing, so that it retries even while the executor is not running.
    std::monostate run() {
        registry::change_backlog batch; // what is left of an attempt that failed is at its front
        bool failing = false;
        for (;;) {
            std::unique_lock held{lock};
            auto const due = [this, failing] { return ending || snapshot || (!failing && !waiting.empty()); };
            changed.wait_for(held, patience, due);
            bool const last = ending;
            bool const wants_copy = std::exchange(snapshot, false);
            batch.add(std::exchange(waiting, {}));
            for (auto const& [id, touched] : std::exchange(figures, {})) batch.add(touched);
            std::uint64_t const number = submitted;
            held.unlock();

            if (!batch.empty()) {
                auto const stored = storage.apply(batch.all());
                failing = !stored;
                if (stored) batch.clear();
                if (told.on_stored) storer.post([this, number, stored] { told.on_stored(number, stored); });
            }
            if (wants_copy && storage.write_snapshot && !copy.exchange(true)) queue_copy();
            if (last) return {};
        }
    }
    void queue_copy() {
        auto const write = [this] {
            copy = false;
            return storage.write_snapshot();
        };
        copier.submit(write, [this](result<std::string> const& path) {
            if (told.on_snapshot) told.on_snapshot(path);
        });
    }

    registry_storage storage;
    handlers const told;
    detail::io_worker storer, copier;
    std::atomic<bool> copy = false; ///< is queued and has not begun

    std::mutex lock;                 ///< guards everything below
    std::condition_variable changed; ///< for the thread that stores
    registry::change_backlog waiting;
    std::unordered_map<node_id, registry::row_touched> figures;
    std::uint64_t submitted = 0;
    bool snapshot = false; ///< asked for
    bool ending = false;
};

PEERKIT_DECL registry_journal::registry_journal(asio::any_io_executor executor, registry_storage storage, handlers tell)
    : shared_{std::make_shared<shared>(executor, std::move(storage), std::move(tell))},
      no_thread_{shared_->storer.start()} {
    if (no_thread_ == 0 && shared_->storage.write_snapshot) no_thread_ = shared_->copier.start();
    if (no_thread_ == 0) shared_->storer.submit([s = shared_.get()] { return s->run(); }, [](std::monostate) {});
}

PEERKIT_DECL result<void> registry_journal::started() const {
    if (no_thread_ != 0) return fail(net_error::no_thread, static_cast<std::uint64_t>(no_thread_), "journal");
    return {};
}

PEERKIT_DECL registry_journal::~registry_journal() {
    {
        std::scoped_lock const held{shared_->lock};
        shared_->ending = true;
    }
    shared_->changed.notify_one();
    shared_->storer.join(); // first, because it may queue a snapshot
    shared_->copier.join();
}

PEERKIT_DECL std::uint64_t registry_journal::submit(std::vector<registry::durable_change> changes) {
    bool hard = false;
    std::uint64_t number = 0;
    {
        std::scoped_lock const held{shared_->lock};
        for (auto& one : changes) {
            if (auto const* const figures = std::get_if<registry::row_touched>(&one)) {
                shared_->figures[figures->id] = *figures;
                continue;
            }
            if (auto const* const put = std::get_if<registry::row_put>(&one)) shared_->figures.erase(put->row.id);
            if (std::holds_alternative<registry::table_reset>(one)) shared_->figures.clear();
            shared_->waiting.add(std::move(one));
            hard = true;
        }
        if (hard) number = ++shared_->submitted;
    }
    if (hard) shared_->changed.notify_one();
    return number;
}

PEERKIT_DECL void registry_journal::snapshot() {
    {
        std::scoped_lock const held{shared_->lock};
        shared_->snapshot = true;
    }
    shared_->changed.notify_one();
}

} // namespace net

PEERKIT_END_NAMESPACE

#endif
