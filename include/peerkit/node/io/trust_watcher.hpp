// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Keeps a running node's access lists and network keys up to date with their files and with key operators.
#ifndef PEERKIT_NODE_IO_TRUST_WATCHER_HPP
#define PEERKIT_NODE_IO_TRUST_WATCHER_HPP

#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/access_lists.hpp>
#include <peerkit/gossip/error.hpp>
#include <peerkit/io/cancellation.hpp>
#include <peerkit/node/io/access_files.hpp>
#include <peerkit/node/io/key_keeper.hpp>
#include <peerkit/node/io/node_context.hpp>
#include <peerkit/node/io/node_logger.hpp>
#include <peerkit/node/io/recipient_check.hpp>

#include <asio/awaitable.hpp>

#include <chrono>
#include <cstddef>
#include <memory>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Owns what decides who may be a member: the access lists and the network keys. Polls their files once a second and
/// applies any changes.
class trust_watcher {
public:
    struct options {
        gossip::access_lists access{}; ///< the initial lists
        access_files files{{}, {}};    ///< watched for later changes
        key_keeper keys{nullptr, {}, {}};
    };

    trust_watcher(node_context& context, node_logger& logger, options settings)
        : context_{context}, logger_{logger}, initial_access_{std::move(settings.access)},
          files_{std::move(settings.files)}, keys_{std::move(settings.keys)} {}

    /// Installs the configured access lists. Call it right after starting the core.
    void apply_initial_access() {
        if (!initial_access_.admits_all()) set_access(std::exchange(initial_access_, {}));
    }
    void watch_files() {
        if (!files_.empty() || keys_.has_file()) context_.spawn(watch(context_.share(*this)));
    }
    /// Handles a member's request to list or change the network keys. The caller keeps the node alive.
    [[nodiscard]] asio::awaitable<std::vector<std::byte>> answer_key_request(node_id from,
                                                                             std::vector<std::byte> request) {
        auto handling =
            keys_.handle_request(context_.executor(), context_.stopping(), from, request, logger_.as_handler());
        std::vector<std::byte> response = co_await std::move(handling);
        recipient_check::append_objection(request, response,
                                          [this](node_id const& id) { return context_.logic().engine().admitted(id); });
        co_return response;
    }
    [[nodiscard]] key_keeper& keys() noexcept { return keys_; }
    /// Returns what may keep a node from being admitted or excluded as intended.
    [[nodiscard]] std::vector<peerkit::node::trouble> troubles() const {
        std::vector<peerkit::node::trouble> found = files_.troubles();
        if (context_.logic().has_dropped_revocations()) found.push_back(dropped_revocations());
        return found;
    }

private:
    void set_access(gossip::access_lists lists) {
        bool const admits_itself = lists.admits(context_.logic().id());
        context_.logic().set_access(std::move(lists), context_.now(), context_.outbox());
        if (admits_itself) return;
        logger_.warn({gossip::gossip_error::not_admitted, "this node's access lists do not admit its own id, " +
                                                              context_.logic().id().to_string() +
                                                              "; members with the same lists will ignore it"});
    }
    [[nodiscard]] static asio::awaitable<void> watch(std::shared_ptr<trust_watcher> self) {
        node_context& context = self->context_;
        auto const emit = self->logger_.as_handler();
        for (;;) {
            co_await pause_for(context.executor(), context.stopping(), std::chrono::seconds{1});
            if (context.stopped()) co_return;
            self->keys_.poll_file([&](discovery::notice const& change) {
                // The tick closes the connections of a removed key.
                context.call_logic([](auto& logic, time_point now, gossip::outbox& out) { logic.on_tick(now, out); });
                emit(change);
            });
            if (context.stopped()) co_return;
            if (!self->files_.poll(emit) || context.stopped()) continue;
            gossip::access_lists lists = context.logic().engine().access();
            self->files_.update(lists);
            self->set_access(std::move(lists));
            context.carry_out();
        }
    }

    node_context& context_;
    node_logger& logger_;
    gossip::access_lists initial_access_;
    access_files files_;
    key_keeper keys_;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
