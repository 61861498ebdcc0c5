// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Where each member is reached: at one of the addresses that it announces, or where its packets come from.
#ifndef PEERKIT_GOSSIP_MEMBERS_ADDRESS_BOOK_HPP
#define PEERKIT_GOSSIP_MEMBERS_ADDRESS_BOOK_HPP

#include <peerkit/core/address_class.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_table.hpp>
#include <peerkit/wire/record.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace membership {

/// How an endpoint relates to what a member announces.
enum class announced_as : std::uint8_t {
    nothing,  ///< not announced
    address,  ///< the address is, with another port
    observed, ///< announced as seen by others
    endpoint, ///< announced
};

/// The announced address that fits an endpoint best.
struct announced_address {
    announced_as as = announced_as::nothing;
    std::uint8_t index = 0; ///< of the announced address
};

[[nodiscard]] PEERKIT_DECL announced_address announcement_of(wire::record_view const& record,
                                                             ip_endpoint const& where) noexcept;

/// Whether a record names an address that can be reached, as far as that can be told from the addresses.
[[nodiscard]] PEERKIT_DECL bool can_be_reached(wire::record_view const& record) noexcept;

/// Whether the host lets this node send to an address that a member announces or is heard from. An empty function
/// allows all. It is asked when such an address is new, does not throw, and does not change its mind.
using contact_rule = std::function<bool(ip_endpoint const&)>;

/// Chooses among the announced addresses of members. The choice is stored in the member's row.
///
/// Every member has one address in use, for everything that is sent to it. At first that is one at which it has
/// answered or been heard, else one on a shared overlay network, else the one `dial_rank` puts first. An address is
/// proven when the member is heard at it; it stays in use until a probe is answered at another one only. Probes try
/// addresses of a better rank. Rows of members with one address never change and cost nothing.
///
/// Addresses that the host does not allow are never used (`member::barred`). Of several addresses those are also left
/// out that no single node can have (`can_be_reached`), and endpoints that this node announces itself: each virtual
/// machine may have the same address on a network of its own. Not thread safe.
class address_book {
public:
    /// Own subnets beyond this many are not looked at.
    static constexpr std::size_t max_subnets = 64;

    /// The endpoints to try for one member, in order. None beyond `limits::addresses`.
    struct endpoints {
        std::array<ip_endpoint, limits::addresses> where{};
        std::uint8_t size = 0;
    };

    /// @param own this host's subnets; without any, addresses are tried in the order in which they are announced
    PEERKIT_DECL explicit address_book(std::vector<ip_prefix> own = {}, contact_rule rule = {});

    [[nodiscard]] PEERKIT_DECL std::span<ip_prefix const> own() const noexcept;
    /// This host is on one of its own subnets under that address.
    [[nodiscard]] PEERKIT_DECL bool is_own(ip_address const& address) const noexcept;

    /// This node announces that endpoint itself.
    [[nodiscard]] bool is_self(ip_endpoint const& where) const noexcept {
        auto const last = self_.where.begin() + self_.size;
        return std::find(self_.where.begin(), last, where) != last;
    }

    /// Whether the host lets this node send to that address.
    [[nodiscard]] bool allows(ip_endpoint const& where) const { return !rule_ || rule_(where); }
    [[nodiscard]] contact_rule const& rule() const noexcept { return rule_; }

    /// This host's own row: the address it prefers itself. What it announces is where no other member is.
    PEERKIT_DECL void prefer_first(member& row) noexcept;
    /// Decides for a member whose record is new.
    PEERKIT_DECL void learn(member& row) const noexcept;
    /// Asks the host again about members with addresses that it did not allow.
    PEERKIT_DECL void ask_again(member_table& table) const noexcept;
    /// This host has other addresses now: members whose address in use has become worse get another one at once, where
    /// there is a better one it is tried with the next probe.
    PEERKIT_DECL void move(member_table& table, std::vector<ip_prefix> own);
    /// An authenticated datagram of this member came from one of the endpoints it announces.
    PEERKIT_DECL void heard(member& row, announced_address const& from) const noexcept;
    /// What was sent to `where` was answered by the member itself.
    PEERKIT_DECL void answered(member& row, ip_endpoint const& where) const noexcept;
    /// The member has proven that it is at `where`. That does not replace a proven address.
    PEERKIT_DECL void prove(member& row, ip_endpoint const& where) const noexcept;
    /// Nothing that was sent to any address was answered.
    PEERKIT_DECL void silent(member& row) const noexcept;
    /// The next address in the order of the record, for a member that is at none of them now.
    PEERKIT_DECL void rotate(member& row) const noexcept;
    /// Another member announces `where` too, so it says nothing of this one: the next best address is used unless the
    /// member was heard at that endpoint.
    PEERKIT_DECL void share(member& row, ip_endpoint const& where) const noexcept;

    /// Whether the next probe had better begin with another address than the one in use. Asking resets it.
    [[nodiscard]] PEERKIT_DECL bool wants_look(member& row) const noexcept;
    /// The endpoints to try, the one in use first; or, with `look`, the one of the best rank, then the one in use.
    [[nodiscard]] PEERKIT_DECL endpoints to_try(member const& row, bool look = false) const noexcept;

private:
    PEERKIT_DECL void set_own(std::vector<ip_prefix> own);
    /// Whether another member can be at that endpoint.
    [[nodiscard]] PEERKIT_DECL bool may_be_at(ip_endpoint const& where) const noexcept;
    /// By rank, `useless` ones last.
    [[nodiscard, gnu::noinline]] PEERKIT_DECL dial_order ordered(member const& row) const noexcept;
    [[nodiscard]] PEERKIT_DECL static std::uint8_t rank_of(dial_order const& order, std::size_t index) noexcept;
    static constexpr std::uint8_t useless = 254;
    /// The index of the address to use while none is proven.
    [[nodiscard]] PEERKIT_DECL static std::uint8_t safest(member const& row, dial_order const& order) noexcept;
    /// Chooses the address in use.
    PEERKIT_DECL void choose(member& row) const noexcept;
    PEERKIT_DECL static void use(member& row, std::size_t index) noexcept;

    std::vector<ip_prefix> own_;
    contact_rule rule_;
    endpoints self_{}; ///< where this node itself is
};

} // namespace membership
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/members/address_book.ipp>
#endif

#endif
