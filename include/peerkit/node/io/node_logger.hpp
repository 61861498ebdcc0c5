// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Passes a node's log messages (notices) to the application's handler.
#ifndef PEERKIT_NODE_IO_NODE_LOGGER_HPP
#define PEERKIT_NODE_IO_NODE_LOGGER_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/strategy.hpp>
#include <peerkit/gossip/contact_error.hpp>
#include <peerkit/gossip/error.hpp>
#include <peerkit/io/error.hpp>
#include <peerkit/net/message.hpp>
#include <peerkit/node/io/node_context.hpp>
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

/// Maps a transport error to the `gossip::contact_error` that an operator can act on, where there is one.
[[nodiscard]] PEERKIT_DECL peerkit::node::trouble classify_cause(peerkit::node::trouble problem) noexcept;

/// Returns a warning that describes the problem. For a connectivity problem, its `what` is a `gossip::contact_error`.
[[nodiscard]] inline discovery::notice to_warning(peerkit::node::trouble const& problem) {
    if (!problem.has_peer()) return {discovery::notice::severity::warning, problem.why, problem.text, true};
    bool const is_contact_error = problem.why.domain() == domain_of<gossip::contact_error>::get().name;
    return {discovery::notice::severity::warning,
            is_contact_error ? problem.why : error{gossip::contact_error::not_connected}, problem.message()};
}

/// Returns the problem of a node that had no room for a revocation.
[[nodiscard]] inline peerkit::node::trouble dropped_revocations() {
    return {.why = gossip::gossip_error::table_full,
            .text = "a revocation did not fit in the member table (max_members) or the store (16,384 records), so its "
                    "identity could rejoin; put the revoked identities on the deny list",
            .times = 1};
}

/// Calls the handler set with `node_base::on_notice`, unless the node has stopped. Peers must not be able to flood the
/// log, so connectivity problems are deduplicated, and handler and send failures are rate limited.
class node_logger {
public:
    explicit node_logger(node_context& context) noexcept : context_{context} {}

    void set_handler(discovery::notice_handler handler) { handler_ = shared_handler(std::move(handler)); }
    PEERKIT_DECL void emit(discovery::notice const& notice);
    void warn(peerkit::node::trouble const& problem) { emit(to_warning(problem)); }
    /// Returns `emit` as a function object, whose caller must keep the node alive.
    [[nodiscard]] discovery::notice_handler as_handler() {
        return [this](discovery::notice const& notice) { emit(notice); };
    }
    /// Logs the connectivity problems that the core has found since the last call, each once for as long as it lasts.
    PEERKIT_DECL void emit_new_problems();

    /// Calls an application handler that processes remote data, and so must not be able to stop the node. If it throws,
    /// logs the exception as a failure of `name()` and returns false.
    template <typename Name, typename Call>
    bool call_and_log_exception(Name&& name, Call&& call) {
        try {
            std::forward<Call>(call)();
            return true;
        } catch (...) {
            on_handler_failed(std::forward<Name>(name)(), caught_exception());
            return false;
        }
    }
    void on_handler_failed(std::string handler, std::string_view reason) {
        emit_rate_limited(failed_handlers_, {net_error::handler_failed, 0, "handler"}, std::move(handler), reason);
    }
    void on_detached_send_failed(std::string const& topic, error const& reason) {
        emit_rate_limited(failed_sends_, {net_error::send_failed}, "a detached message on topic \"" + topic + '"',
                          reason.message());
    }

private:
    struct rate_limit {
        time_point next_allowed = time_point::min();
        std::uint64_t suppressed = 0;
    };

    /// Logs at most one failure per ten seconds, with a count of those suppressed in between.
    PEERKIT_DECL void emit_rate_limited(rate_limit& limit, error kind, std::string subject, std::string_view reason);

    node_context& context_;
    std::shared_ptr<discovery::notice_handler const> handler_;
    time_point last_problem_at_{};
    bool has_logged_revocations_ = false;
    std::vector<peerkit::node::trouble> logged_problems_;
    rate_limit failed_handlers_, failed_sends_;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/io/node_logger.ipp>
#endif

#endif
