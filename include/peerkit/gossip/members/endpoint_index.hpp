// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Looks up members by endpoint.
#ifndef PEERKIT_GOSSIP_MEMBERS_ENDPOINT_INDEX_HPP
#define PEERKIT_GOSSIP_MEMBERS_ENDPOINT_INDEX_HPP

#include <peerkit/core/description.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_state.hpp>
#include <peerkit/gossip/member_table.hpp>
#include <peerkit/gossip/members/slot_index.hpp>
#include <peerkit/wire/record.hpp>

#include <cstddef>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace membership::detail {

/// Whether `newcomer` announces every endpoint that `existing` does. False if `existing` announces none.
[[nodiscard]] inline bool covers(wire::record_view const& newcomer, wire::record_view const& existing) noexcept {
    for (typed_address const& announced : existing.addresses()) {
        if (!newcomer.index_of({announced.address, announced.port != 0 ? announced.port : existing.gossip_port()}))
            return false;
    }
    return existing.address_count() != 0;
}

/// Indexes members by their first announced endpoint, to detect address reuse: a replaced container, or an IP address
/// reassigned to another machine. Lookups return only live (alive or suspect) members. Not thread safe.
class endpoint_index {
public:
    /// Indexes a row's new record. Returns true if the row was not indexed yet or its endpoint's hash has changed.
    bool note(slot at, wire::record_view const& record) { return index_.note(at, hash(record.first_endpoint())); }
    void clear(slot at) noexcept { index_.clear(at); }

    /// Calls `f(slot, endpoint)` for each other member whose first endpoint `subject` also announces.
    template <typename F>
    void for_each_at_same(member_table const& table, slot subject, F&& f) const {
        wire::record_view const record = table[subject].record();
        for (typed_address const& announced : record.addresses()) {
            ip_endpoint const where{announced.address, announced.port != 0 ? announced.port : record.gossip_port()};
            for (slot at = index_.first(hash(where)); at != no_slot; at = index_.next(at)) {
                member const& row = table[at];
                if (at != subject && row.used && row.state <= member_state::suspect &&
                    row.record().first_endpoint() == where)
                    f(at, where);
            }
        }
    }
    /// Returns a member other than `except` whose first endpoint is `where`, or `no_slot`.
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
    /// Returns the member whose endpoints `newcomer` has all taken over. Returns `no_slot` if there are none or
    /// several: an endpoint that many members announce, such as a container bridge's, identifies none of them.
    [[nodiscard]] slot displaced_by(member_table const& table, slot newcomer) const noexcept {
        slot found = no_slot;
        std::size_t count = 0;
        for_each_at_same(table, newcomer, [&](slot at, ip_endpoint const&) {
            if (at == found || !covers(table[newcomer].record(), table[at].record())) return;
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

} // namespace membership::detail
PEERKIT_END_NAMESPACE

#endif
