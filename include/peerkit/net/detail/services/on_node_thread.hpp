// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// An object that lives on the thread of a node, for classes that other threads call.
#ifndef PEERKIT_NET_DETAIL_SERVICES_ON_NODE_THREAD_HPP
#define PEERKIT_NET_DETAIL_SERVICES_ON_NODE_THREAD_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/net/node_thread.hpp>
#include <peerkit/net/subscription.hpp>

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Makes, calls and destroys a `Part` on the node's thread. It may outlive the node.
template <typename Node, typename Part>
class on_node_thread {
public:
    /// @param open returns a `result<Part>` for a `Node&`
    template <typename Open>
    [[nodiscard]] static result<std::shared_ptr<on_node_thread>> make(basic_node_thread<Node>& of, Open const& open) {
        auto made = std::make_shared<on_node_thread>(of);
        auto const opened =
            of.call([&](Node& n) { return open(n).map([&](Part part) { made->part_.emplace(std::move(part)); }); });
        if (!opened) return fail(opened.error());
        return made;
    }
    explicit on_node_thread(basic_node_thread<Node>& of) noexcept : thread_{of.running_} {}
    on_node_thread(on_node_thread const&) = delete;
    on_node_thread& operator=(on_node_thread const&) = delete;
    ~on_node_thread() {
        thread_->call_attached([this] { part_.reset(); });
    }

    /// Returns `f(Part&)`, as `basic_node_thread::call` does.
    template <typename F>
    auto call(F const& f) {
        return thread_->call_attached([&] { return f(*part_); });
    }
    /// Returns a function for the node's thread. It has `poll` call its argument.
    [[nodiscard]] auto to_poll() const {
        return [inbox = thread_->inbox](std::function<void()> work) { inbox->push(std::move(work)); };
    }
    /// Returns a function that turns the exception that is being handled into a notice about `name`.
    [[nodiscard]] std::function<void()> exception_reporter(std::string name) const {
        return [&thread = *thread_, name = std::move(name)] { thread.note_exception(name); };
    }

    /// Returns a subscription that calls `end`, and then ends `inner` on the node's thread.
    [[nodiscard]] static subscription wrap(std::shared_ptr<on_node_thread> const& self, subscription inner,
                                           std::function<void()> end) {
        return subscription{[weak = std::weak_ptr{self}, end = std::move(end),
                             held = std::make_shared<subscription>(std::move(inner))] {
            end();
            if (auto const alive = weak.lock()) alive->call([&](Part&) { held->reset(); });
        }};
    }

private:
    std::shared_ptr<typename basic_node_thread<Node>::running> thread_;
    std::optional<Part> part_;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
