// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Writes the events of a node as lines of text and as JSON, with the names of members.
#ifndef PEERKIT_HTTP_API_DETAIL_EVENT_WRITER_HPP
#define PEERKIT_HTTP_API_DETAIL_EVENT_WRITER_HPP

#include <peerkit/core/detail/json_writer.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/gossip/impairment.hpp>
#include <peerkit/gossip/member_view.hpp>
#include <peerkit/gossip/members/shared_bytes.hpp>
#include <peerkit/net/node_base.hpp>

#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// Returns the present time in UTC, such as "2026-01-02T03:04:05.678Z".
[[nodiscard]] PEERKIT_DECL std::string wall_time();

/// Writes events of a node for logs. Events have the ids of members only, so this class remembers the names.
/// It also remembers what members announce, to say what an update has changed.
/// @par Example
/// @code
/// net::event_writer writer;
/// node.on_event([&](gossip::event const& e) {
///     writer.follow(node, e);
///     log(writer.text(e)); // "dead  db1 [8c1f0a..]  192.0.2.1:9000  (accused by db2)"
/// });
/// @endcode
class event_writer {
public:
    /// Notes the name and description of the event's member. Call it with each event, before `text` or `fields`.
    PEERKIT_DECL void follow(node_base const& of, gossip::event const& what);
    /// Sets the name of a member.
    PEERKIT_DECL void remember(node_id const& id, std::string name);

    /// Returns an event as one line of text, without a time.
    [[nodiscard]] PEERKIT_DECL std::string text(gossip::event const& what) const;
    /// Writes an event as fields of a JSON object, such as `"event":"dead","name":"db1"`. The caller opens and closes
    /// the object.
    PEERKIT_DECL void fields(json_writer& out, gossip::event const& what) const;
    /// Returns the name of a member; if it is not known, the id in hexadecimal digits.
    [[nodiscard]] PEERKIT_DECL std::string name_of(short_id member) const;

    /// Notes what a member of a snapshot announces now. `follow` does that for other members; there is no event for the
    /// node itself.
    PEERKIT_DECL void observe(gossip::member_view const& member, time_point now);
    /// Returns when a member's service got its present health, as far as this object has observed it.
    [[nodiscard]] PEERKIT_DECL time_point health_since(gossip::member_view const& member,
                                                       std::string_view service) const;
    /// Returns false if the service already had its health when it was first observed or checked, so that
    /// `health_since` understates its age.
    [[nodiscard]] PEERKIT_DECL bool saw_health_change(gossip::member_view const& member,
                                                      std::string_view service) const;
    /// Returns false if another member already had its state when it was first observed, so that `member_view::since`
    /// understates its age.
    [[nodiscard]] PEERKIT_DECL bool saw_state_change(gossip::member_view const& member) const;

private:
    struct observed {
        membership::shared_bytes record; ///< shared with the node's member table
        gossip::impairment impairment{};
        time_point first_since{}; ///< `member_view::since` when the member was first observed
    };
    struct health_change {
        std::string service;
        time_point since{};
        bool is_first_result = false; ///< of a check, which says nothing about the time before it
    };
    struct health_times {
        time_point unchanged_since{};
        std::vector<health_change> changes{}; ///< of the other services
    };

    struct naming {
        std::string name, former;
        time_point changed{};
    };

    PEERKIT_DECL void forget(short_id member) noexcept;
    /// Keeps the ages of a member's services when a suspicion resets its `since`.
    PEERKIT_DECL void keep_ages(gossip::member_view const& member);

    std::unordered_map<short_id, naming> names_;
    std::unordered_map<short_id, observed> members_;
    /// Only for members whose `since` does not tell, which saves a long list a cache miss for each of the others.
    std::unordered_map<short_id, health_times> health_;
    std::vector<std::string> changes_; ///< of the latest event, as sentences
    short_id removed_{};               ///< by the latest event
};

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/http_api/detail/event_writer.ipp>
#endif

#endif
