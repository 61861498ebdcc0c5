// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Passes a node's notices to the application: troubles, failed handlers and failed sends.
#ifndef PEERKIT_NET_DETAIL_NODE_NODE_LOGGER_HPP
#define PEERKIT_NET_DETAIL_NODE_NODE_LOGGER_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/strategy.hpp>
#include <peerkit/gossip/contact_error.hpp>
#include <peerkit/gossip/error.hpp>
#include <peerkit/net/detail/node/node_context.hpp>
#include <peerkit/net/error.hpp>
#include <peerkit/net/message.hpp>
#include <peerkit/node/trouble.hpp>

#include <cerrno>
#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Returns the trouble with `refused` or `timed_out` as its cause where the error of the connection means that.
[[nodiscard]] PEERKIT_DECL peerkit::node::trouble with_cause(peerkit::node::trouble from) noexcept;

/// Returns a warning whose `text` is the trouble as a sentence, and whose `what` is always a `gossip::contact_error`.
[[nodiscard]] inline discovery::notice notice_of(peerkit::node::trouble const& from) {
    bool const known = from.why.domain() == domain_of<gossip::contact_error>::get().name;
    return {discovery::notice::severity::warning, known ? from.why : error{gossip::contact_error::not_connected},
            from.message()};
}

/// Calls the function of `node_base::on_notice`, unless the node has stopped.
class node_logger {
public:
    explicit node_logger(node_context& context) noexcept : context_{context} {}

    void set_handler(discovery::notice_handler handler) { handler_ = shared_handler(std::move(handler)); }
    PEERKIT_DECL void emit(discovery::notice const& notice);
    /// Returns `emit` as a function. Its caller keeps the node alive.
    [[nodiscard]] discovery::notice_handler emitter() {
        return [this](discovery::notice const& notice) { emit(notice); };
    }
    /// Emits a notice for each trouble that the logic has found since the last call, once for as long as it lasts.
    PEERKIT_DECL void emit_new_troubles();

    /// Calls a function of the application with data of another member. An exception becomes a notice that begins with
    /// `name()`, and the result is false then.
    template <typename Name, typename Call>
    bool contain(Name&& name, Call&& call) {
        try {
            std::forward<Call>(call)();
            return true;
        } catch (...) {
            on_handler_failed(std::forward<Name>(name)(), caught_exception());
            return false;
        }
    }
    void on_handler_failed(std::string handler, std::string_view why) {
        emit_seldom(failed_handlers_, {net_error::handler_failed, 0, "handler"}, std::move(handler), why);
    }
    void on_detached_send_failed(std::string const& topic, error const& why) {
        emit_seldom(failed_sends_, {net_error::send_failed}, "a detached message on topic \"" + topic + '"',
                    why.message());
    }

private:
    struct failure_count {
        time_point next_notice = time_point::min();
        std::uint64_t unreported = 0;
    };

    /// Other members decide how often something fails, so not every failure is worth a notice.
    PEERKIT_DECL void emit_seldom(failure_count& failures, error kind, std::string subject, std::string_view why);

    node_context& context_;
    std::shared_ptr<discovery::notice_handler const> handler_;
    time_point latest_trouble_{};
    std::vector<peerkit::node::trouble> emitted_troubles_;
    failure_count failed_handlers_, failed_sends_;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/net/impl/node/node_logger.ipp>
#endif

#endif
