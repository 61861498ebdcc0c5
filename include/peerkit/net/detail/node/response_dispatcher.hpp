// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The callers that wait for the outcomes of their requests, and when their handlers are called.
#ifndef PEERKIT_NET_DETAIL_NODE_RESPONSE_DISPATCHER_HPP
#define PEERKIT_NET_DETAIL_NODE_RESPONSE_DISPATCHER_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/delivery.hpp>
#include <peerkit/net/detail/node/completion.hpp>
#include <peerkit/net/error.hpp>
#include <peerkit/net/message.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/post.hpp>

#include <exception>
#include <memory>
#include <unordered_map>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Each handler that is posted makes Asio ask the system for events once more. A request and its answer would need two.
/// So answers from the network are held until the node has handled its input, and their handlers are then called
/// directly. Requests that these handlers make are collected, and the node begins them when the last one has returned.
class response_dispatcher {
public:
    using caller = std::shared_ptr<pending_operation>;
    struct new_request {
        outgoing_request what;
        caller by;
    };

    void add(gossip::request_id id, caller by) { waiting_.emplace(id, std::move(by)); }
    [[nodiscard]] std::size_t size() const noexcept { return waiting_.size(); }
    void append_callers(std::vector<caller>& to) const {
        for (auto const& [id, by] : waiting_) to.push_back(by);
    }
    void erase(gossip::request_id id) { waiting_.erase(id); }
    /// Does nothing if the caller has cancelled the request.
    PEERKIT_DECL void finish(gossip::request_id id, completion how);
    void stop() {
        for (auto const& [id, by] : std::exchange(waiting_, {})) by->finish({fail(net_error::stopped)});
    }

    /// Calls `work()`, and then the handlers of the requests that it has finished. Returns the requests that these have
    /// made; they stay valid until the next call. An exception of a handler leaves `run()` of the executor later.
    template <typename Work>
    [[nodiscard]] std::vector<new_request>& answer_after(asio::any_io_executor const& executor, Work&& work) {
        try {
            holding_ = true;
            std::forward<Work>(work)();
            holding_ = false;
        } catch (...) {
            holding_ = false;
            for (outcome& one : std::exchange(held_, {})) one.by->finish(std::move(one.how));
            throw;
        }
        collected_.clear();
        for (outcome& one : held_) call(one, executor);
        held_.clear();
        return collected_;
    }
    /// Returns where a request goes that is made now; null unless this thread is within a handler that `answer_after`
    /// has called. May be called on any thread.
    [[nodiscard]] std::vector<new_request>* collecting() noexcept { return calling() == this ? &collected_ : nullptr; }

private:
    struct outcome {
        caller by;
        completion how;
    };

    [[nodiscard]] static response_dispatcher*& calling() noexcept {
        thread_local response_dispatcher* on_this_thread = nullptr;
        return on_this_thread;
    }
    PEERKIT_DECL void call(outcome& one, asio::any_io_executor const& executor);

    std::unordered_map<gossip::request_id, caller> waiting_;
    std::vector<outcome> held_;
    std::vector<new_request> collected_;
    bool holding_ = false;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/net/impl/node/response_dispatcher.ipp>
#endif

#endif
