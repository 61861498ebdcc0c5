// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The policy that decides which nodes may be members, and which announcements a node accepts.
#ifndef PEERKIT_GOSSIP_ANNOUNCEMENT_HANDLER_HPP
#define PEERKIT_GOSSIP_ANNOUNCEMENT_HANDLER_HPP

#include <peerkit/core/detail/moves_safely.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/derived_policy.hpp>
#include <peerkit/wire/record.hpp>

#include <algorithm>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <type_traits>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// How an announcement arrived.
struct announcement_context {
    ip_endpoint source{};     ///< where the packet or connection came from
    bool direct = false;      ///< the announced node sent the packet itself
    bool over_stream = false; ///< received over TCP
    bool known = false;       ///< this node knows the announced node already
    /// The question is whether a member may stay, and not about an announcement that has just arrived. `direct` and
    /// `over_stream` then have all combinations in turn, and `source` is where the member is reached. The member is
    /// dropped only if the handler refuses all of them.
    bool stored = false;
};

/// What an announcement handler decides.
enum class verdict : std::uint8_t { accept, refuse };

/// `h.admits(id)`, which is optional, returns whether a node may be a member. The engine asks for every new
/// announcement, before it checks the signature, so the answer must be cheap. A refusal counts as
/// `gossip_error::not_admitted`. Answers may change: `recheck_access` makes the engine ask again at once.
template <typename T>
concept HasAdmits = requires(T const& handler, node_id const& id) {
    { handler.admits(id) } noexcept -> std::same_as<bool>;
};

/// `h.on_announcement(record, context)` returns whether the engine takes over an announcement with a good signature. A
/// refusal counts as `gossip_error::refused_by_handler`. If the announcement is a change of a member, the member is
/// dropped with the cause `not_admitted`, unless the handler refused only the way on which the announcement came. It
/// can come back with an announcement that is accepted. `record` is valid during the call. The handler is asked about
/// known announcements only after `recheck_access`, and never about revocations or this node's own. It may be asked
/// more than once about the same record. A node is served only after its record has been accepted.
template <typename T>
concept HasOnAnnouncement = requires(T& handler, wire::record_view const& record, announcement_context const& context) {
    { handler.on_announcement(record, context) } noexcept -> std::same_as<verdict>;
};

namespace detail {

struct with_admits {
    int admits;
};
template <typename T>
struct admits_lookup : T, with_admits {};

/// True only if `T` provably has no member named `admits`. Looking the name up beside a second one is ambiguous even if
/// the first is private, overloaded or a template. A final class cannot be examined this way.
template <typename T>
concept OmitsAdmits = std::is_class_v<T> && !std::is_final_v<T> && requires { &admits_lookup<T>::admits; };

template <typename T>
concept InheritsAdmits = std::same_as<decltype(&T::admits), decltype(&T::built_in::admits)>;
template <typename T>
concept InheritsOnAnnouncement = std::same_as<decltype(&T::on_announcement), decltype(&T::built_in::on_announcement)>;

/// Whether `T` has a function that is spelt almost like one that it inherits or omits.
template <typename T>
concept MisspellsAdmits =
    (OmitsAdmits<T> || InheritsAdmits<T>) && requires(T& handler, node_id const& id) { handler.admit(id); };
template <typename T>
concept MisspellsOnAnnouncement = InheritsOnAnnouncement<T> && requires(T& handler, wire::record_view const& record,
                                                                        announcement_context const& context) {
    handler.on_announce(record, context);
};

} // namespace detail

/// Requirements on the policy that decides which nodes may be members. A refused announcement of an unknown node
/// changes nothing and causes no event. The functions run on the thread that runs the node, and must not call the node.
/// All nodes of a network should decide alike. For lists of ids that change while the node runs, no policy is needed:
/// see `access_lists`.
///
/// Only `on_announcement` is required. Omitting `admits` is the same as returning true from it, but an `admits` that is
/// private or has another signature is a compile error. A `final` class must declare it.
///
/// @par Example
/// @code
/// struct one_site {
///     gossip::verdict on_announcement(wire::record_view const& record, gossip::announcement_context const&) noexcept {
///         return record.label_value("site") == "a" ? gossip::verdict::accept : gossip::verdict::refuse;
///     }
/// };
/// static_assert(gossip::check_announcement_handler<one_site>());
/// @endcode
template <typename T>
concept AnnouncementHandler =
    peerkit::detail::moves_safely<T> && (HasAdmits<T> || detail::OmitsAdmits<T>) && HasOnAnnouncement<T>;

/// Returns true if `T` is an `AnnouncementHandler`. Otherwise the program does not compile, and the compiler's message
/// names what is missing.
template <typename T>
consteval bool check_announcement_handler() {
    static_assert(peerkit::detail::moves_safely<T>,
                  "peerkit: an announcement handler must be nothrow move constructible; see docs/policies.md");
    if constexpr (std::is_final_v<T>) {
        static_assert(HasAdmits<T>, "peerkit: a final announcement handler needs a public `bool admits(node_id "
                                    "const&) const noexcept`; add it or remove `final`; see docs/policies.md");
    } else if constexpr (!HasAdmits<T>) {
        static_assert(detail::OmitsAdmits<T>,
                      "peerkit: an announcement handler's `admits` must be public and declared as `bool "
                      "admits(node_id const&) const noexcept`; see docs/policies.md");
    }
    static_assert(HasOnAnnouncement<T>,
                  "peerkit: an announcement handler needs `verdict on_announcement(wire::record_view const&, "
                  "announcement_context const&) noexcept`, or the base class `accept_announcements`; "
                  "see docs/policies.md");
    static_assert(!(detail::DerivedPolicy<T> && detail::InheritsAdmits<T> && detail::InheritsOnAnnouncement<T>),
                  "peerkit: this announcement handler replaces neither `admits` nor `on_announcement` of its base "
                  "class; check their spelling; see upgrade step \"Misspelt policy functions\"");
    static_assert(!detail::MisspellsAdmits<T> && !detail::MisspellsOnAnnouncement<T>,
                  "peerkit: a node never calls `admit` or `on_announce`; the functions are named `admits` and "
                  "`on_announcement`; see upgrade step \"Misspelt policy functions\"");
    return true;
}

/// Admits every node that has the network key. This is the default.
///
/// @par Example
/// @code
/// static_assert(std::same_as<net::node::policies::announcements, gossip::accept_announcements>);
/// @endcode
struct accept_announcements {
    using built_in = accept_announcements;   ///< lets the policy checks recognise a derived class
    static constexpr bool admits_all = true; ///< see `admits_every_node`
    /// Returns true.
    [[nodiscard]] bool admits(node_id const&) const noexcept { return true; }
    /// Returns `verdict::accept`.
    [[nodiscard]] verdict on_announcement(wire::record_view const&, announcement_context const&) noexcept {
        return verdict::accept;
    }
};

/// Admits only the nodes of a fixed list. They need the network key as well.
///
/// @par Example
/// @code
/// gossip::allow_list const listed{{db1, db2}};
/// log(listed.admits(db1)); // true
/// @endcode
class allow_list {
public:
    /// @param ids in any order; may include this node
    explicit allow_list(std::vector<node_id> ids) : ids_{std::move(ids)} { std::sort(ids_.begin(), ids_.end()); }

    /// Returns true if the node is in the list.
    [[nodiscard]] bool admits(node_id const& id) const noexcept {
        return std::binary_search(ids_.begin(), ids_.end(), id);
    }
    /// Returns `verdict::accept`.
    [[nodiscard]] verdict on_announcement(wire::record_view const&, announcement_context const&) noexcept {
        return verdict::accept;
    }

private:
    std::vector<node_id> ids_;
};

/// Accepts a node's own packet with its announcement only if it comes from an address that the node announces. Does not
/// work for nodes behind address translation (NAT).
///
/// @par Example
/// @code
/// using policies = net::node::policies::with_announcements<gossip::require_announced_source>;
/// @endcode
struct require_announced_source {
    using built_in = require_announced_source; ///< lets the policy checks recognise a derived class
    static constexpr bool admits_all = true;   ///< see `admits_every_node`
    /// Returns true.
    [[nodiscard]] bool admits(node_id const&) const noexcept { return true; }
    /// Refuses an announcement that comes directly from an address that it does not contain.
    [[nodiscard]] verdict on_announcement(wire::record_view const& record,
                                          announcement_context const& context) noexcept {
        if (!context.direct) return verdict::accept;
        for (std::size_t i = 0; i < record.address_count(); ++i) {
            if (record.gossip_endpoint(i).address == context.source.address) return verdict::accept;
        }
        return verdict::refuse;
    }
};

namespace detail {

/// True if `T` has the `admits` that `Base` declares, rather than its own, and has not cleared `admits_all`.
template <typename T, typename Base>
concept UsesAdmitsOf = requires {
    { &T::admits } -> std::same_as<decltype(&Base::admits)>;
    requires T::admits_all;
};

/// A variable template rather than a member of the handler, so that derived classes cannot inherit the answer.
template <typename T>
inline constexpr bool skips_admits = UsesAdmitsOf<T, accept_announcements> || UsesAdmitsOf<T, require_announced_source>;

/// True if the handler's `on_announcement` is one of the library's that accept every record.
template <typename T>
inline constexpr bool accepts_every_record = requires {
    requires std::same_as<decltype(&T::on_announcement), decltype(&accept_announcements::on_announcement)> ||
                 std::same_as<decltype(&T::on_announcement), decltype(&allow_list::on_announcement)>;
};

} // namespace detail

/// Returns true if `admits_all` is true and the handler's `admits` is that of `accept_announcements` or
/// `require_announced_source`. The engine then skips the call. An `admits` of your own is always called, whatever
/// `admits_all` says.
template <typename T>
[[nodiscard]] consteval bool admits_every_node() noexcept {
    return detail::skips_admits<T>;
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
