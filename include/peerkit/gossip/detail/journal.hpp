// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The latest changes of members, a bounded number of them: what an explanation is made of.
#ifndef PEERKIT_GOSSIP_DETAIL_JOURNAL_HPP
#define PEERKIT_GOSSIP_DETAIL_JOURNAL_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/gossip/members/plain_vector.hpp>

#include <cstddef>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// One change of a member, in short.
struct journal_entry {
    time_point at{};
    short_id subject{};
    short_id by{};
    event_kind kind{};
    cause why = cause::none;
};

/// A ring of entries for all members together; the oldest gives way. Memory is taken as entries come, up to the bound.
class journal {
public:
    /// 4 KiB.
    static constexpr std::size_t most = 128;

    void note(time_point now, short_id subject, short_id by, event_kind kind, cause why) {
        bool const full = entries_.size() == most;
        journal_entry& entry = full ? entries_[next_] : entries_.emplace_back();
        if (full) next_ = (next_ + 1) % most;
        entry.at = now;
        entry.subject = subject;
        entry.by = by;
        entry.kind = kind;
        entry.why = why;
    }
    /// Calls `f(journal_entry const&)` for what is kept of one member, the oldest first.
    template <typename F>
    void for_each(short_id subject, F&& f) const {
        for (std::size_t i = 0; i < entries_.size(); ++i) {
            journal_entry const& entry = entries_[(next_ + i) % entries_.size()];
            if (entry.subject == subject) f(entry);
        }
    }

private:
    membership::detail::plain_vector<journal_entry> entries_;
    std::size_t next_ = 0; ///< the oldest, once the ring is full
};

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
