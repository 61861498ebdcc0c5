// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Collects changes of members into batches.
#ifndef PEERKIT_GOSSIP_MEMBER_CHANGES_HPP
#define PEERKIT_GOSSIP_MEMBER_CHANGES_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/gossip/members/plain_vector.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// How a member has changed between the beginning and the end of a batch.
enum class change_kind : std::uint8_t {
    joined,   ///< it was no member before and is one now
    updated,  ///< it announced a changed description, restarted, or was away for a moment
    departed, ///< it was a member before; it is dead now or has left
};

/// Returns the name of the enumerator.
[[nodiscard]] constexpr std::string_view to_string(change_kind kind) noexcept {
    switch (kind) {
    case change_kind::joined: return "joined";
    case change_kind::updated: return "updated";
    case change_kind::departed: return "departed";
    }
    return "unknown";
}

/// One member that has changed.
struct member_change {
    change_kind kind{};
    event latest{}; ///< the last event of the member in the batch, with its id and the cause
};

/// Collects changes of members into batches, so that a program handles many at once when a cluster starts or a rack
/// fails. `net::node::on_changes` does this for a program. Suspicions and refutations are left out, and so are members
/// that joined and departed within one batch. Not thread safe.
///
/// @par Example
/// @code
/// gossip::member_changes changes;
/// for (gossip::event const& e : out.events()) changes.add(e, now);
/// if (changes.due() <= now) {
///     for (auto const& c : changes.take()) log(to_string(c.kind), to_string(c.latest.subject.short_id()));
/// }
/// @endcode
class member_changes {
public:
    /// When a batch ends. The first of the three conditions counts.
    struct options {
        duration quiet = std::chrono::seconds{1};   ///< no change for this time
        duration longest = std::chrono::seconds{5}; ///< time since the first change of the batch
        std::size_t most = 1024;                    ///< number of members in the batch
    };

    /// Begins the first batch.
    /// @{
    member_changes() : member_changes(options{}) {}
    explicit member_changes(options chosen) noexcept : options_{chosen} {}
    /// @}

    /// Adds an event to the batch. Events of other kinds are ignored.
    void add(event const& e, time_point now) {
        bool const up = e.kind == event_kind::member_up;
        bool const gone = e.kind == event_kind::member_dead || e.kind == event_kind::member_left;
        if (!up && !gone && e.kind != event_kind::member_updated && e.kind != event_kind::member_restarted) return;
        if (entries_.empty()) first_ = now;
        last_ = now;
        auto const found =
            std::lower_bound(entries_.begin(), entries_.end(), e.subject,
                             [](entry const& one, node_id const& id) { return one.latest.subject < id; });
        if (found == entries_.end() || found->latest.subject != e.subject) {
            entries_.insert(static_cast<std::size_t>(found - entries_.begin()), {e, !up, !gone});
        } else {
            found->latest = e;
            found->is = !gone;
        }
    }
    /// Returns when the batch ends; `never` if it is empty.
    [[nodiscard]] time_point due() const noexcept {
        if (entries_.empty()) return never;
        if (entries_.size() >= options_.most) return last_;
        return std::min(saturating_add(last_, options_.quiet), saturating_add(first_, options_.longest));
    }
    /// Returns the batch, sorted by member id, and begins the next one.
    [[nodiscard]] std::vector<member_change> take() {
        std::vector<member_change> batch;
        for (entry const& one : std::exchange(entries_, {})) {
            if (!one.was && !one.is) continue;
            change_kind const kind = !one.was  ? change_kind::joined
                                     : !one.is ? change_kind::departed
                                               : change_kind::updated;
            batch.push_back({kind, one.latest});
        }
        return batch;
    }

private:
    struct entry {
        event latest{};
        bool was = false; ///< a member before the batch
        bool is = false;  ///< a member now
    };

    options options_;
    membership::detail::plain_vector<entry> entries_; ///< by id
    time_point first_{};
    time_point last_{};
};

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
