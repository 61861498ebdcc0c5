// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the members' veto over the recipients of a new network key.
#include <peerkit/node/io/recipient_check.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <cstdint>
#include <vector>

using namespace peerkit;
using net::detail::recipient_check;

namespace {

std::vector<node_id> numbered_ids(std::uint32_t count) {
    std::vector<node_id> ids(count);
    for (std::uint32_t i = 0; i < count; ++i) store_big(ids[i].bytes.data(), i + 1);
    return ids;
}

std::vector<std::byte> key_response(wire::key_status status) {
    auto const bytes = wire::key_answer{status}.encode();
    return {bytes.begin(), bytes.end()};
}

/// Answers all queries as if `member` alone excluded `excluded`.
void answer_queries(recipient_check& check, node_id const& member, node_id const& excluded) {
    while (!check.is_clear() && !check.first_objection()) {
        for (recipient_check::query const& query : check.next()) {
            std::vector<std::byte> response = key_response(wire::key_status::done);
            recipient_check::append_objection(query.payload, response,
                                              [&](node_id const& id) { return query.to != member || id != excluded; });
            check.on_response(query.to, response);
        }
    }
}

} // namespace

TEST_CASE("a single member's objection to any recipient stops the keys") {
    std::vector<node_id> const ids = numbered_ids(1002);
    for (std::size_t const excluded : {1U, 999U, 1000U, 1001U}) {
        recipient_check check;
        check.see(ids);
        answer_queries(check, ids[0], ids[excluded]);
        REQUIRE(check.first_objection());
        CHECK(check.first_objection()->member == ids[0]);
        CHECK(check.first_objection()->excluded == ids[excluded]);
        CHECK_FALSE(check.is_clear());
    }
}

TEST_CASE("a node that joins during the rotation is checked as well") {
    recipient_check check;
    std::vector<node_id> const ids = numbered_ids(3);
    check.see(numbered_ids(2));
    answer_queries(check, ids[0], ids[2]);
    REQUIRE(check.is_clear());
    check.see(ids);
    CHECK_FALSE(check.is_clear());
    answer_queries(check, ids[0], ids[2]);
    CHECK(check.first_objection());
}

TEST_CASE("an unresponsive member is asked twice, and then not until it is heard from") {
    recipient_check check;
    check.see(numbered_ids(1));
    for (int attempt = 0; attempt < 2; ++attempt) {
        CHECK_FALSE(check.is_clear());
        check.on_response(check.next().at(0).to, fail(core_error::not_found));
    }
    CHECK(check.is_clear());
    check.on_sign_of_life(numbered_ids(1)[0]);
    CHECK_FALSE(check.is_clear());
}

TEST_CASE("only a key operator learns whom a member excludes") {
    recipient_check check;
    check.see(numbered_ids(1));
    std::vector<std::byte> response = key_response(wire::key_status::not_an_operator);
    recipient_check::append_objection(check.next().at(0).payload, response, [](node_id const&) { return false; });
    CHECK(response.size() == wire::key_answer::size);
}
