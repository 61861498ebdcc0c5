// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The parts of an operation that do not depend on the handler's type.
#ifndef PEERKIT_NODE_IO_COMPLETION_IPP
#define PEERKIT_NODE_IO_COMPLETION_IPP

#include <peerkit/node/io/completion.hpp>

#include <asio/execution/outstanding_work.hpp>
#include <asio/prefer.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net {

PEERKIT_DECL void pending_operation::finish(completion outcome) {
    if (std::exchange(finished_, true)) return;
    abandon_ = nullptr;
    complete(std::move(outcome));
}

PEERKIT_DECL void pending_operation::finish_now(completion outcome) {
    if (std::exchange(finished_, true)) return;
    abandon_ = nullptr;
    complete_now(std::move(outcome));
}

PEERKIT_DECL void pending_operation::on_cancel(std::function<void()> abandon) {
    if (!finished_) abandon_ = std::move(abandon);
}

PEERKIT_DECL void pending_operation::cancel() {
    auto const abandon = std::exchange(abandon_, nullptr);
    finish({fail(net_error::cancelled)});
    if (abandon) abandon();
}

namespace detail {

PEERKIT_DECL void cancel_operation::operator()(asio::cancellation_type requested) const {
    if ((requested & supported) == asio::cancellation_type::none) return;
    auto target = operation.lock();
    if (!target) return;
    target->expect_cancel();
    post_task(executor, [target = std::move(target)] { target->cancel(); });
}

PEERKIT_DECL bool is_same_executor(asio::any_io_executor const& left, asio::any_io_executor const& right) {
    return asio::prefer(left, asio::execution::outstanding_work_t::untracked) ==
           asio::prefer(right, asio::execution::outstanding_work_t::untracked);
}

PEERKIT_DECL std::shared_ptr<pending_operation> create_erased_operation(erased_completion&& handler,
                                                                        asio::any_io_executor const& target,
                                                                        asio::any_io_executor const& executor,
                                                                        asio::cancellation_type supported) {
    using operation = handled_operation<completion, erased_completion, asio::any_io_executor>;
    return operation::create(std::move(handler), target, executor, supported);
}

} // namespace detail

} // namespace net
PEERKIT_END_NAMESPACE

#endif
