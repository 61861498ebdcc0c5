// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A member table that is filled for a test.
#ifndef PEERKIT_TESTS_SUPPORT_TABLE_OF_MEMBERS_HPP
#define PEERKIT_TESTS_SUPPORT_TABLE_OF_MEMBERS_HPP

#include <peerkit/gossip/member_table.hpp>

#include <cstdint>
#include <vector>

#include "support/puppet.hpp"

namespace tests {

/// A table with members 1 to `count`, all alive.
struct table_of_members {
    explicit table_of_members(std::uint64_t count) {
        for (std::uint64_t i = 1; i <= count; ++i) {
            puppet const member{i};
            auto const record = member.record();
            slots.push_back(table.insert(peerkit::wire::record_view::trusted(record),
                                         peerkit::membership::member_state::alive, peerkit::time_point{}));
            keys.push_back(member.key());
        }
    }
    [[nodiscard]] peerkit::membership::slot slot_of(peerkit::short_id key) const { return table.find(key); }

    peerkit::membership::member_table table{1000, 5};
    std::vector<peerkit::membership::slot> slots;
    std::vector<peerkit::short_id> keys;
};

} // namespace tests

#endif
