// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Turns member views into `member_info` copies.
#ifndef PEERKIT_NODE_IO_MEMBER_COPIES_HPP
#define PEERKIT_NODE_IO_MEMBER_COPIES_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_snapshot.hpp>
#include <peerkit/gossip/member_view.hpp>
#include <peerkit/gossip/path.hpp>
#include <peerkit/net/node_config.hpp>

#include <chrono>
#include <cstddef>
#include <memory>
#include <mutex>
#include <optional>
#include <unordered_map>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

[[nodiscard]] inline member_info copy_member(gossip::member_view const& m, gossip::member_path const& path,
                                             time_point now) {
    member_info copy;
    copy.id = m.id();
    copy.about = m.record().to_description();
    copy.name = copy.about.name;
    copy.state = m.state();
    copy.incarnation = m.incarnation();
    copy.endpoint = m.endpoint();
    copy.in_state = now - m.since();
    copy.is_self = m.is_self();
    copy.impairment = m.impairment();
    if (auto const rtt = m.round_trip()) copy.round_trip = rtt->smoothed;
    if (auto const heard = m.last_heard(now)) copy.heard_since = now - *heard;
    copy.path = path;
    return copy;
}

/// Serves `node_thread::members`, whose callers get a `std::vector`. A list is built by the first caller, and recycled
/// once its readers have dropped it: the next caller copies only the members that have changed. Thread safe.
class member_copies : public std::enable_shared_from_this<member_copies> {
public:
    [[nodiscard]] std::shared_ptr<std::vector<member_info> const> of(gossip::member_snapshot const& latest,
                                                                     time_point now) {
        std::shared_ptr<list> lent; // destroyed after the lock, which its deleter takes
        std::unique_lock locked{mutex_};
        lent = lent_.lock();
        if (lent && lent->source == latest && now - lent->aged_at < max_age) return {lent, &lent->members};
        std::unique_ptr<list> next = idle_ ? std::move(idle_) : std::make_unique<list>();
        locked.unlock();
        next->update(latest, now);
        std::shared_ptr<list> const updated{next.release(), [self = weak_from_this()](list* dropped) {
                                                std::unique_ptr<list> spare{dropped};
                                                if (auto const owner = self.lock()) owner->recycle(spare);
                                            }};
        locked.lock();
        lent_ = updated;
        return {updated, &updated->members};
    }

private:
    /// How far `in_state` and `heard_since` may lag.
    static constexpr duration max_age = std::chrono::milliseconds{500};

    struct moments {
        time_point since;
        time_point heard;
    };
    struct list {
        void update(gossip::member_snapshot const& latest, time_point now) {
            latest.for_each_change(source, [&](auto const& before, auto const& after) {
                after ? store(*after, now) : remove(before->id());
            });
            source = latest;
            if (now - aged_at < max_age) return;
            aged_at = now;
            for (std::size_t i = 0; i < members.size(); ++i) {
                members[i].in_state = now - times[i].since;
                if (times[i].heard != never) members[i].heard_since = now - times[i].heard;
            }
        }
        void store(gossip::member_view const& member, time_point now) {
            membership::snapshot_row const& row = *member.snapshot_row();
            std::size_t const position = positions.try_emplace(member.id(), members.size()).first->second;
            members.resize(positions.size());
            times.resize(positions.size());
            members[position] = copy_member(member, row.path(), now);
            times[position] = {row.since, member.last_heard(now).value_or(never)};
        }
        void remove(node_id const& id) {
            std::size_t const position = positions.at(id);
            positions[members.back().id] = position;
            positions.erase(id);
            std::swap(members[position], members.back());
            std::swap(times[position], times.back());
            members.pop_back();
            times.pop_back();
        }

        gossip::member_snapshot source;
        time_point aged_at{};
        std::vector<member_info> members;
        std::vector<moments> times; ///< of `members`
        std::unordered_map<node_id, std::size_t> positions;
    };

    void recycle(std::unique_ptr<list>& spare) noexcept {
        std::lock_guard const locked{mutex_};
        idle_.swap(spare);
    }

    std::mutex mutex_;
    std::weak_ptr<list> lent_;
    std::unique_ptr<list> idle_;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
