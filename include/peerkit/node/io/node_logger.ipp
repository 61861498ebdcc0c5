// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Deduplication and rate limiting of log messages.
#ifndef PEERKIT_NODE_IO_NODE_LOGGER_IPP
#define PEERKIT_NODE_IO_NODE_LOGGER_IPP

#include <peerkit/node/io/node_logger.hpp>

#include <algorithm>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

PEERKIT_DECL peerkit::node::trouble classify_cause(peerkit::node::trouble problem) noexcept {
    using gossip::contact_error;
    if (problem.why == net_error::dial_failed && problem.why.position() == ECONNREFUSED)
        problem.why = contact_error::refused;
    else if (problem.why == net_error::dial_timed_out || problem.why == gossip::gossip_error::stream_timed_out)
        problem.why = contact_error::timed_out;
    else if (problem.why == gossip::gossip_error::stream_refused)
        problem.why = contact_error::closed_unanswered;
    return problem;
}

PEERKIT_DECL void node_logger::emit(discovery::notice const& notice) {
    auto const handler = handler_;
    if (!handler || context_.stopped()) return;
    auto const alive = context_.shared_from_this();
    context_.guarded([&] { (*handler)(notice); });
}

PEERKIT_DECL void node_logger::emit_new_problems() {
    if (context_.logic().has_dropped_revocations() && !std::exchange(has_logged_revocations_, true))
        warn(dropped_revocations());
    if (context_.logic().last_trouble() <= last_problem_at_) return;
    time_point const last_check = std::exchange(last_problem_at_, context_.logic().last_trouble());
    std::vector<peerkit::node::trouble> new_problems;
    auto const logged = std::exchange(logged_problems_, {});
    context_.logic().for_each_trouble(context_.now(), [&](peerkit::node::trouble const& problem) {
        bool const is_recent = problem.reported > last_check;
        // `times` restarts when a problem clears and recurs, so only a higher count means the same episode.
        bool const is_ongoing = std::any_of(logged.begin(), logged.end(), [&](peerkit::node::trouble const& earlier) {
            return earlier.where == problem.where && earlier.why == problem.why &&
                   (!is_recent || earlier.times < problem.times);
        });
        if (is_recent || is_ongoing) logged_problems_.push_back(problem);
        if (is_recent && !is_ongoing) new_problems.push_back(classify_cause(problem));
    });
    // Only after the iteration, because the handler may re-enter the core.
    for (peerkit::node::trouble const& problem : new_problems) warn(problem);
}

PEERKIT_DECL void node_logger::emit_rate_limited(rate_limit& limit, error kind, std::string subject,
                                                 std::string_view reason) {
    ++limit.suppressed;
    time_point const now = context_.now();
    if (now < limit.next_allowed) return;
    limit.next_allowed = now + std::chrono::seconds{10};
    subject += " failed";
    if (std::uint64_t const skipped = std::exchange(limit.suppressed, 0) - 1; skipped != 0)
        subject += " (and " + std::to_string(skipped) + " more times since the last report)";
    warn({kind, subject.append(": ").append(reason)});
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
