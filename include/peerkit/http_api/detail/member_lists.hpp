// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The documents of GET /members, /services, /sd and /changes.
#ifndef PEERKIT_HTTP_API_DETAIL_MEMBER_LISTS_HPP
#define PEERKIT_HTTP_API_DETAIL_MEMBER_LISTS_HPP

#include <peerkit/core/detail/json_writer.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/replaced_members.hpp>
#include <peerkit/gossip/member_snapshot.hpp>
#include <peerkit/http_api/detail/change_cursors.hpp>
#include <peerkit/http_api/detail/event_writer.hpp>
#include <peerkit/http_api/detail/member_choice.hpp>
#include <peerkit/net/node_base.hpp>

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Writes lists straight from the records in a node's snapshot. An object serves one request, on the node's executor.
class member_lists {
public:
    /// @param events knows the former names of revoked members, and when each service's health last changed
    member_lists(node_base const& node, event_writer const& events)
        : node_{node}, events_{events}, cluster_{node.current_snapshot(gossip::snapshot_scope::links)},
          now_{node.now()} {}

    member_lists(member_lists const&) = delete;
    member_lists& operator=(member_lists const&) = delete;

    [[nodiscard]] PEERKIT_DECL std::string members(member_choice const& choice) const;
    /// @param only_problems leaves out the instances that are usable and have no warning
    [[nodiscard]] PEERKIT_DECL std::string services(member_choice choice, bool only_problems) const;
    /// @param own_target stands for this node if it announces no API port
    [[nodiscard]] PEERKIT_DECL std::string scrape_targets(ip_endpoint const& own_target) const;
    /// Returns what differs from the cursor `since`, or everything if that is unknown, and issues the next cursor.
    [[nodiscard]] PEERKIT_DECL std::string changes(change_cursors& cursors, std::string_view since) const;
    /// Returns nothing for an unknown member.
    [[nodiscard]] PEERKIT_DECL std::optional<std::string> explanation(node_id const& id) const;

private:
    /// A revocation has no name that people know. Returns the name before it, or an empty one if this node has not
    /// seen it.
    [[nodiscard]] PEERKIT_DECL std::string former_name(short_id revoked) const;
    /// Adds the members that are unchanged themselves, but have got or lost a successor since `earlier`.
    PEERKIT_DECL void add_newly_replaced(gossip::member_snapshot const& earlier,
                                         std::set<std::string_view> const& names,
                                         std::vector<gossip::member_view>& changed) const;
    PEERKIT_DECL void write_member(json_writer& out, gossip::member_view const& member) const;
    [[gnu::flatten]] PEERKIT_DECL void write_service(json_writer& out, gossip::member_view const& member,
                                                     wire::service_view const& offered, std::string_view reason,
                                                     bool usable) const;
    [[nodiscard]] PEERKIT_DECL std::string reason_for(gossip::member_view const& member,
                                                      wire::service_view const& offered) const;

    node_base const& node_;
    event_writer const& events_;
    gossip::member_snapshot cluster_;
    time_point now_;
    gossip::detail::replaced_members replaced_{cluster_};
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/http_api/detail/member_lists.ipp>
#endif

#endif
