// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of net/detail/node/node_logger.hpp.
#ifndef PEERKIT_NET_IMPL_NODE_NODE_LOGGER_IPP
#define PEERKIT_NET_IMPL_NODE_NODE_LOGGER_IPP

#include <peerkit/net/detail/node/node_logger.hpp>

#include <algorithm>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

PEERKIT_DECL peerkit::node::trouble with_cause(peerkit::node::trouble from) noexcept {
    using gossip::contact_error;
    if (from.why == net_error::dial_failed && from.why.position() == ECONNREFUSED)
        from.why = contact_error::refused;
    else if (from.why == net_error::dial_timed_out || from.why == gossip::gossip_error::stream_timed_out)
        from.why = contact_error::timed_out;
    else if (from.why == gossip::gossip_error::stream_refused)
        from.why = contact_error::closed_unanswered;
    return from;
}

PEERKIT_DECL void node_logger::emit(discovery::notice const& notice) {
    auto const handler = handler_;
    if (!handler || context_.stopped()) return;
    auto const alive = context_.shared_from_this();
    context_.guarded([&] { (*handler)(notice); });
}

PEERKIT_DECL void node_logger::emit_new_troubles() {
    if (context_.logic().last_trouble() <= latest_trouble_) return;
    time_point const before = std::exchange(latest_trouble_, context_.logic().last_trouble());
    std::vector<peerkit::node::trouble> fresh;
    auto const emitted = std::exchange(emitted_troubles_, {});
    context_.logic().for_each_trouble(context_.now(), [&](peerkit::node::trouble const& trouble) {
        bool const is_due = trouble.reported > before;
        // The count starts again if a trouble ends and comes back.
        bool const continues = std::any_of(emitted.begin(), emitted.end(), [&](peerkit::node::trouble const& earlier) {
            return earlier.where == trouble.where && earlier.why == trouble.why &&
                   (!is_due || earlier.times < trouble.times);
        });
        if (is_due || continues) emitted_troubles_.push_back(trouble);
        if (is_due && !continues) fresh.push_back(with_cause(trouble));
    });
    for (peerkit::node::trouble const& trouble : fresh) emit(notice_of(trouble));
}

PEERKIT_DECL void node_logger::emit_seldom(failure_count& failures, error kind, std::string subject,
                                           std::string_view why) {
    ++failures.unreported;
    time_point const now = context_.now();
    if (now < failures.next_notice) return;
    failures.next_notice = now + std::chrono::seconds{10};
    subject += " failed";
    if (std::uint64_t const more = std::exchange(failures.unreported, 0) - 1; more != 0)
        subject += " (and " + std::to_string(more) + " more times since the last report)";
    emit({discovery::notice::severity::warning, kind, subject.append(": ").append(why), true});
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
