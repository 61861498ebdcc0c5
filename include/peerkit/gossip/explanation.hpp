// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Why a node takes a member for alive, suspected or dead, as a value and as text.
#ifndef PEERKIT_GOSSIP_EXPLANATION_HPP
#define PEERKIT_GOSSIP_EXPLANATION_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/gossip/impairment.hpp>
#include <peerkit/gossip/member_state.hpp>
#include <peerkit/gossip/members/round_trip.hpp>
#include <peerkit/gossip/path.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// What a node knows about one member, and why the member has its state. `net::node::explain` and
/// `engine_core::explain` return it. It is a copy; all ages count back from the time of the call.
///
/// @par Example
/// @code
/// if (auto const why = node.explain(id)) {
///     for (auto const& w : why->accusers) log("accused by", w.name);
///     log(to_text(*why));
/// }
/// @endcode
struct explanation {
    /// Another node that accused the member, or reported a change.
    struct witness {
        short_id id{};
        std::string name{}; ///< empty if this node does not know the other one any more
    };
    /// One address of the member.
    struct way {
        ip_endpoint where{};
        bool proven = false; ///< the member has answered from there
    };
    /// One change of the member.
    struct change {
        duration ago{};
        event_kind kind{};
        cause why = cause::none;
        witness by{};
    };

    node_id id{};
    std::string name{};
    bool is_self = false;
    membership::member_state state{};
    duration in_state{}; ///< how long this node has seen it in this state
    std::uint64_t incarnation = 0;
    bool reported = false; ///< the host got `member_up`; not so for a member that was dead when this node learnt of it

    std::vector<witness> accusers{};          ///< members that suspect it now
    std::optional<duration> left_to_refute{}; ///< until it is declared dead, if no other member accuses it
    std::uint8_t confirmations = 0;           ///< accusers beyond the first one that make this time the shortest
    bool probed_now = false;                  ///< this node is probing it at this moment

    std::optional<duration> last_heard{}; ///< since this node received a packet from it, exact to two seconds
    std::optional<membership::round_trip> round_trip{};
    std::vector<way> ways{};              ///< in the order in which this node tries them
    std::vector<ip_endpoint> ruled_out{}; ///< addresses that the host does not let this node contact
    std::vector<change> changes{};        ///< latest changes, the oldest first; older ones are forgotten
    bool forced_out = false;              ///< it is `left` because of `force_leave`
    bool revoked = false;                 ///< it is `left` because its identity was revoked
    member_path path{};                   ///< how this node reaches it now
    witness relay{};                      ///< the relay of `path` with its name
    gossip::impairment impairment{};      ///< why it is unreliable, if it says so
};

namespace detail {

/// "850 us", "12.3 ms", "4.2 s", "7 min", "3 h", "2 d".
[[nodiscard]] PEERKIT_DECL std::string short_duration(duration span);
[[nodiscard]] PEERKIT_DECL std::string text_of(explanation::witness const& who);
/// The line about the path; empty for a member that is simply reached at its address.
[[nodiscard]] PEERKIT_DECL std::string path_line(explanation const& e);

} // namespace detail

/// Returns an explanation as several lines of text, each with a line feed at its end:
/// @code{.txt}
/// db2 (29acbae141bccaf0) has been suspect for 3.2 s, incarnation 1700000000000017
///   accused by 2 of 3: db1 (03a1...), db7 (9c44...); 4.1 s left to refute
///   last heard 6.0 s ago; round trip 1.2 ms, jitter 0.3 ms
///   reached at 10.0.0.2:9000 (verified); then 192.0.2.2:9000
///   5 min ago: up, announced, by db1 (03a1...)
/// @endcode
[[nodiscard]] PEERKIT_DECL std::string to_text(explanation const& e);

} // namespace gossip
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/detail/explanation.ipp>
#endif

#endif
