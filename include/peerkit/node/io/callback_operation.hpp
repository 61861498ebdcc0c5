// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A request whose outcome goes to one of the library's own callbacks.
#ifndef PEERKIT_NODE_IO_CALLBACK_OPERATION_HPP
#define PEERKIT_NODE_IO_CALLBACK_OPERATION_HPP

#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/net/message.hpp>
#include <peerkit/node/io/completion.hpp>

#include <functional>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// A request operation that bypasses Asio's completion machinery: the callback runs inline, on the node's executor.
class callback_operation final : public pending_operation {
public:
    using handler = std::function<void(member_answer)>;

    callback_operation(node_id const& to, handler callback) : to_{to}, callback_{std::move(callback)} {}

private:
    void complete(completion outcome) override { callback_({to_, std::move(outcome.answer)}); }

    node_id to_;
    handler callback_;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
