// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of Asio's classes for pipes and local services.
#include <peerkit/sys/async.hpp>

#include <doctest/doctest.h>

#include <asio/system_error.hpp>

#include <string>

using namespace peerkit;

TEST_CASE("the longest path of a local service is the longest that Asio accepts") {
    using endpoint_of_service = sys::local_protocol::endpoint;
    CHECK_NOTHROW(endpoint_of_service{std::string(sys::longest_local_path, 'a')});
    CHECK_THROWS_AS(endpoint_of_service{std::string(sys::longest_local_path + 1, 'a')}, asio::system_error);
}
