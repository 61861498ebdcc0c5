// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Copies of an executor for objects that may outlive its execution context.
#ifndef PEERKIT_IO_DETAIL_EXECUTOR_COPIES_HPP
#define PEERKIT_IO_DETAIL_EXECUTOR_COPIES_HPP

#include <peerkit/detail/config.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/execution/context.hpp>
#include <asio/execution_context.hpp>
#include <asio/query.hpp>

#include <memory>
#include <mutex>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// An Asio service that empties the copies it has handed out when its context shuts down.
class executor_copies final : public asio::execution_context::service {
public:
    inline static asio::execution_context::id id; // NOLINT(*-non-const-global-variables,cert-err58-cpp): Asio's key

    explicit executor_copies(asio::execution_context& owner) : service{owner} {}

    [[nodiscard]] std::shared_ptr<asio::any_io_executor const> add(asio::any_io_executor const& executor) {
        auto const copy = std::make_shared<asio::any_io_executor>(executor);
        std::scoped_lock const lock{mutex_};
        std::erase_if(copies_, [](auto const& weak) { return weak.expired(); });
        copies_.push_back(copy);
        return copy;
    }

private:
    void shutdown() override {
        for (auto const& weak : copies_) {
            if (auto const copy = weak.lock()) *copy = asio::any_io_executor{};
        }
    }

    std::mutex mutex_;
    std::vector<std::weak_ptr<asio::any_io_executor>> copies_;
};

/// Returns a copy that may be destroyed after the executor's context. A plain copy of a strand may not, because its
/// destructor unregisters it from the context.
[[nodiscard]] inline std::shared_ptr<asio::any_io_executor const> copy_until_shutdown(
    asio::any_io_executor const& executor) {
    return asio::use_service<executor_copies>(asio::query(executor, asio::execution::context)).add(executor);
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
