// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A request whose outcome goes to a function of the library.
#ifndef PEERKIT_NET_DETAIL_NODE_CALLBACK_OPERATION_HPP
#define PEERKIT_NET_DETAIL_NODE_CALLBACK_OPERATION_HPP

#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/net/detail/node/completion.hpp>
#include <peerkit/net/message.hpp>

#include <functional>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// A request whose outcome goes to a function. The node calls it directly, on its executor.
class callback_operation final : public pending_operation {
public:
    using handler = std::function<void(member_answer)>;

    callback_operation(node_id const& to, handler take) : to_{to}, take_{std::move(take)} {}

private:
    void complete(completion how) override { take_({to_, std::move(how.answer)}); }

    node_id to_;
    handler take_;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
