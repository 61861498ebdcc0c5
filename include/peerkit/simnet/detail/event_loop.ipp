// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of simnet/detail/event_loop.hpp.
#ifndef PEERKIT_SIMNET_DETAIL_EVENT_LOOP_IPP
#define PEERKIT_SIMNET_DETAIL_EVENT_LOOP_IPP

#include <peerkit/simnet/detail/event_loop.hpp>

#include <asio/error.hpp>
#include <asio/execution/blocking.hpp>

#include <stdexcept>

PEERKIT_BEGIN_NAMESPACE
namespace sim::detail {

class event_loop::executor {
public:
    executor(event_loop& loop, bool may_block) noexcept : loop_{&loop}, may_block_{may_block} {}

    [[nodiscard]] asio::execution_context& query(asio::execution::context_t) const noexcept { return *loop_; }
    [[nodiscard]] asio::execution::blocking_t query(asio::execution::blocking_t) const noexcept {
        if (may_block_) return asio::execution::blocking_t::possibly;
        return asio::execution::blocking_t::never;
    }
    [[nodiscard]] executor require(asio::execution::blocking_t::never_t) const noexcept { return {*loop_, false}; }
    [[nodiscard]] executor require(asio::execution::blocking_t::possibly_t) const noexcept { return {*loop_, true}; }

    template <typename Function>
    void execute(Function function) const {
        if (std::this_thread::get_id() != loop_->owner_) {
            std::scoped_lock const lock{loop_->foreign_mutex_};
            loop_->foreign_handlers_.push_back(std::make_unique<posted<Function>>(std::move(function)));
            loop_->has_foreign_handlers_ = true;
        } else if (may_block_ && loop_->is_running_) {
            function();
        } else {
            loop_->post(std::make_unique<posted<Function>>(std::move(function)), {});
        }
    }

    friend bool operator==(executor const&, executor const&) noexcept = default;

private:
    template <typename Function>
    struct posted final : net::detail::wait_handler {
        explicit posted(Function from) : function{std::move(from)} {}
        void complete(asio::error_code) override { function(); }

        Function function;
    };

    event_loop* loop_;
    bool may_block_;
};

class event_loop::timer final : public net::detail::virtual_timer {
public:
    explicit timer(event_loop& loop) noexcept : loop_{loop} {}
    timer(timer const&) = delete;
    timer& operator=(timer const&) = delete;
    ~timer() override { cancel(); }

    void wait(time_point expiry, handler on_expiry, asio::cancellation_slot slot) override {
        wait_id const id = started_.emplace_back(expiry, loop_.next_sequence_++);
        loop_.waits_.emplace(id, std::move(on_expiry));
        if (slot.is_connected()) {
            slot.assign([loop = &loop_, id](asio::cancellation_type type) {
                if (type != asio::cancellation_type::none) loop->cancel(id);
            });
        }
        if (!loop_.is_running_) loop_.on_work_added();
    }
    std::size_t cancel() override {
        std::size_t count = 0;
        for (wait_id const& id : started_) count += loop_.cancel(id) ? 1U : 0U;
        started_.clear();
        return count;
    }

private:
    event_loop& loop_;
    std::vector<wait_id> started_; ///< may include waits that have completed
};

PEERKIT_DECL event_loop::event_loop() { asio::use_service<net::detail::simulation_service>(*this).time = this; }

PEERKIT_DECL event_loop::~event_loop() { destroy(); }

PEERKIT_DECL asio::any_io_executor event_loop::get_executor() { return executor{*this, true}; }

PEERKIT_DECL std::unique_ptr<net::detail::virtual_timer> event_loop::make_timer() {
    return std::make_unique<timer>(*this);
}

PEERKIT_DECL void event_loop::post(handler work, asio::error_code outcome) {
    ready_.emplace_back(std::move(work), outcome);
    if (!is_running_) on_work_added();
}

PEERKIT_DECL bool event_loop::cancel(wait_id const& wait) {
    auto const pending = waits_.extract(wait);
    if (pending) post(std::move(pending.mapped()), asio::error::operation_aborted);
    return !pending.empty();
}

PEERKIT_DECL void event_loop::expire_timers(time_point time) {
    while (next_expiry() <= time) post(std::move(waits_.extract(waits_.begin()).mapped()), {});
}

PEERKIT_DECL void event_loop::drain(time_point time) {
    if (has_foreign_handlers_) {
        throw std::logic_error{"a real timer, socket or thread used the simulated executor; replace "
                               "asio::steady_timer with net::node_timer, and keep sockets and threads in main"};
    }
    for (std::size_t count = 0; count < max_handlers_per_instant; ++count) {
        expire_timers(time);
        if (ready_.empty()) return;
        auto const [work, outcome] = std::move(ready_.front());
        ready_.pop_front();
        work->complete(outcome);
    }
    throw std::logic_error{"a million handlers ran without any time passing; a loop that polls or retries must "
                           "wait, for example with node.sleep, and end when that fails"};
}

PEERKIT_DECL void event_loop::discard_handlers() {
    shutdown(); // joins Asio's background thread, if there is one
    {
        std::scoped_lock const lock{foreign_mutex_};
        foreign_handlers_.clear();
    }
    // Destructors may post and cancel, so the containers are emptied first.
    while (!ready_.empty() || !waits_.empty()) {
        auto const handlers = std::exchange(ready_, {});
        auto const timers = std::exchange(waits_, {});
    }
}

} // namespace sim::detail
PEERKIT_END_NAMESPACE

#endif
