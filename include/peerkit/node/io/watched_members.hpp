// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tracks which members match a query, for `node_base::watch`.
#ifndef PEERKIT_NODE_IO_WATCHED_MEMBERS_HPP
#define PEERKIT_NODE_IO_WATCHED_MEMBERS_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/gossip/member_changes.hpp>
#include <peerkit/gossip/member_query.hpp>
#include <peerkit/node/io/change_feed.hpp>
#include <peerkit/node/node_core.hpp>

#include <map>
#include <span>
#include <string>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Remembers the session and the announcement of each member that matches a query. An event then costs one comparison,
/// and those that change nothing for the query go unreported.
class watched_members {
public:
    watched_members(peerkit::node::node_core const& logic, gossip::member_query query)
        : logic_{logic}, query_{std::move(query)} {
        logic_.for_each_member(query_, [&](gossip::member_view const& m) { matching_[m.id()] = summary_of(m); });
    }

    /// Returns a filter for the events that may affect the query.
    [[nodiscard]] change_feed::filter filter() const noexcept {
        if (query_.entry.empty() && !query_.where) return is_about_member;
        return [](gossip::event const& e) {
            return is_about_member(e) || e.kind == gossip::event_kind::entry_changed ||
                   e.kind == gossip::event_kind::entry_erased;
        };
    }
    /// Looks at these members again, and returns whether the query's result has changed.
    [[nodiscard]] bool update(std::span<gossip::member_change const> batch) {
        bool has_changed = false;
        for (gossip::member_change const& change : batch) {
            node_id const& id = change.latest.subject;
            if (auto const member = logic_.find(id); member && query_.matches(*member)) {
                std::string const summary = summary_of(*member);
                has_changed |= std::exchange(matching_[id], summary) != summary;
            } else {
                has_changed |= matching_.erase(id) != 0;
            }
        }
        return has_changed;
    }

private:
    [[nodiscard]] static bool is_about_member(gossip::event const& e) noexcept {
        return e.kind <= gossip::event_kind::member_removed || e.kind == gossip::event_kind::member_restarted;
    }
    [[nodiscard]] static std::string summary_of(gossip::member_view const& m) {
        std::string summary{static_cast<char>(m.reachable()), static_cast<char>(m.impairment())};
        return summary.append(as_text(m.record().run_key())).append(as_text(m.record().said()));
    }

    peerkit::node::node_core const& logic_;
    gossip::member_query query_;
    std::map<node_id, std::string> matching_;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
