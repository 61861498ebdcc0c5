// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Finds members by their address.
#ifndef PEERKIT_MEMBERSHIP_DETAIL_PLACE_INDEX_HPP
#define PEERKIT_MEMBERSHIP_DETAIL_PLACE_INDEX_HPP

#include <peerkit/core/description.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/membership/detail/slot_index.hpp>
#include <peerkit/membership/member_state.hpp>
#include <peerkit/membership/member_table.hpp>
#include <peerkit/wire/packed_range.hpp>
#include <peerkit/wire/record.hpp>

#include <cstddef>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace membership {

/// Whether `taker` announces every endpoint that `held` announces. False if `held` announces none.
[[nodiscard]] inline bool covers(wire::record_view const& taker, wire::record_view const& held) noexcept {
    for (typed_address const& a : held.addresses()) {
        if (!taker.index_of({a.address, a.port != 0 ? a.port : held.gossip_port()})) return false;
    }
    return held.address_count() != 0;
}

/// Finds rows by the first endpoint that they announce, and so the member whose addresses another node has now: a
/// container that was replaced, or an address that was assigned to another machine. Not thread safe.
class place_index {
public:
    /// Notes the endpoint of a record that is new in its row. True if it is another one than before.
    bool note(slot at, wire::record_view const& record) { return index_.note(at, hash(record.first_endpoint())); }
    void clear(slot at) noexcept { index_.clear(at); }

    /// Calls `f(slot, endpoint)` for the other members, alive or suspect, whose first endpoint a member announces too.
    template <typename F>
    void for_each_at_same(member_table const& table, slot one, F&& f) const {
        wire::record_view const record = table[one].record();
        for (typed_address const& a : record.addresses()) {
            ip_endpoint const where{a.address, a.port != 0 ? a.port : record.gossip_port()};
            for (slot at = index_.first(hash(where)); at != no_slot; at = index_.next(at)) {
                member const& row = table[at];
                if (at != one && row.used && row.state <= member_state::suspect &&
                    row.record().first_endpoint() == where)
                    f(at, where);
            }
        }
    }
    /// Another member than `except`, alive or suspect, whose first endpoint that is; `no_slot` if there is none.
    [[nodiscard]] slot other_at(member_table const& table, ip_endpoint const& where, short_id except) const noexcept {
        slot at = index_.first(hash(where));
        for (; at != no_slot; at = index_.next(at)) {
            member const& row = table[at];
            if (row.used && row.key != except && row.state <= member_state::suspect &&
                row.record().first_endpoint() == where)
                break;
        }
        return at;
    }
    /// The member, alive or suspect, all of whose endpoints `taker` announces too. `no_slot` if there is none, and if
    /// there are several: an endpoint that many members announce, such as that of a container bridge, identifies none.
    [[nodiscard]] slot displaced_by(member_table const& table, slot taker) const noexcept {
        slot found = no_slot;
        std::size_t count = 0;
        for_each_at_same(table, taker, [&](slot at, ip_endpoint const&) {
            if (at == found || !covers(table[taker].record(), table[at].record())) return;
            found = at;
            ++count;
        });
        return count == 1 ? found : no_slot;
    }

private:
    [[nodiscard]] static std::uint32_t hash(ip_endpoint const& where) noexcept {
        return slot_index::hash_of(where.address.bytes(), where.port);
    }

    slot_index index_;
};

} // namespace membership
PEERKIT_END_NAMESPACE

#endif
