// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Objects that keep a strand can outlive its io_context.
#include <peerkit/io/detail/executor_copies.hpp>

#include "unit/net/nodes.hpp"

#include <peerkit/net/key_owners.hpp>

#include <asio/io_context.hpp>
#include <asio/strand.hpp>
#include <doctest/doctest.h>

#include <memory>
#include <optional>

TEST_CASE("a copy of a strand is released when its io_context shuts down") {
    auto loop = std::make_unique<asio::io_context>();
    auto const copy = peerkit::net::detail::copy_until_shutdown(asio::make_strand(*loop));
    CHECK(static_cast<bool>(*copy));
    loop.reset();
    CHECK_FALSE(static_cast<bool>(*copy));
}

TEST_CASE("key_owners of a node on a strand can be destroyed after the io_context") {
    std::optional<peerkit::net::key_owners> owners; // the address sanitizer checks its destructor
    {
        asio::io_context loop;
        auto host = net_test::make(asio::make_strand(loop), net_test::quick("a"));
        owners.emplace(host);
    }
    CHECK(owners->of("key").empty());
}
