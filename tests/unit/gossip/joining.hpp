// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Helpers for tests that join through a puppet and inspect the state exchange.
#ifndef PEERKIT_TESTS_UNIT_GOSSIP_JOINING_HPP
#define PEERKIT_TESTS_UNIT_GOSSIP_JOINING_HPP

#include <doctest/doctest.h>

#include <algorithm>
#include <cstddef>
#include <vector>

#include <support/cluster.hpp>

namespace tests {

using namespace peerkit;
using gossip::stream_id;

/// Joins through `p`, and returns the TCP connection that the engine dials.
inline stream_id join(stage& s, puppet const& p) {
    std::size_t const before = s.dials.size();
    REQUIRE(s.call([&](auto& e, auto now, auto& out) { return e.join(p.where, now, out); }).has_value());
    REQUIRE(s.dials.size() == before + 1);
    return s.dials.back().id;
}

/// Decrypts all frames that the engine has sent on a connection, and returns their messages.
inline std::vector<heard> open_all(stage const& s, stream_id id, puppet_stream& at) {
    std::vector<heard> all;
    for (sent_frame const& f : s.frames) {
        if (f.id != id) continue;
        auto messages = at.open(f.frame);
        REQUIRE(messages.has_value());
        all.insert(all.end(), messages->begin(), messages->end());
    }
    return all;
}

inline bool has(std::vector<heard> const& all, message_type type, short_id subject) {
    return std::any_of(all.begin(), all.end(), [&](heard const& h) {
        return h.type == type && (type == message_type::announce ? h.view().short_id() : h.subject) == subject;
    });
}

} // namespace tests

#endif
