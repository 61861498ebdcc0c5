// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Keeps a running node's access lists and network keys up to date with their files and with key operators.
#ifndef PEERKIT_NET_DETAIL_NODE_TRUST_WATCHER_HPP
#define PEERKIT_NET_DETAIL_NODE_TRUST_WATCHER_HPP

#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/access_lists.hpp>
#include <peerkit/net/cancellation.hpp>
#include <peerkit/net/detail/node/access_files.hpp>
#include <peerkit/net/detail/node/key_keeper.hpp>
#include <peerkit/net/detail/node/node_context.hpp>
#include <peerkit/net/detail/node/node_logger.hpp>

#include <asio/awaitable.hpp>

#include <chrono>
#include <cstddef>
#include <memory>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// What decides who may be a member: the lists of allowed and banned nodes, and the network keys.
class trust_watcher {
public:
    struct options {
        gossip::access_lists access{}; ///< for the start
        access_files files{{}, {}};    ///< followed from then on
        key_keeper keys{nullptr, {}, {}};
    };

    trust_watcher(node_context& context, node_logger& notices, options from)
        : context_{context}, notices_{notices}, first_access_{std::move(from.access)}, files_{std::move(from.files)},
          keys_{std::move(from.keys)} {}

    /// Gives the logic, which has just started, the lists of the configuration.
    void apply_first_access() {
        if (!first_access_.admits_all()) set_access(std::exchange(first_access_, {}));
    }
    void follow_files() {
        if (!files_.empty() || keys_.has_file()) context_.spawn(follow(context_.share(*this)));
    }
    /// Returns the answer to a member's request to show or change the network keys. The caller keeps the node alive.
    [[nodiscard]] asio::awaitable<std::vector<std::byte>> answer_key_request(node_id const& from,
                                                                             std::vector<std::byte> request) {
        return keys_.answer(context_.executor(), context_.stopping(), from, std::move(request), notices_.emitter());
    }
    [[nodiscard]] key_keeper& keys() noexcept { return keys_; }

private:
    void set_access(gossip::access_lists lists) {
        bool const admits_itself = lists.admits(context_.logic().id());
        context_.logic().set_access(std::move(lists), context_.now(), context_.outbox());
        if (!admits_itself) notices_.emit(refuses_itself(context_.logic().id()));
    }
    [[nodiscard]] PEERKIT_DECL static asio::awaitable<void> follow(std::shared_ptr<trust_watcher> self);

    node_context& context_;
    node_logger& notices_;
    gossip::access_lists first_access_;
    access_files files_;
    key_keeper keys_;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/net/impl/node/trust_watcher.ipp>
#endif

#endif
