// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the function wrapper that never allocates.
#include <peerkit/io/detail/inline_function.hpp>

#include "support/allocations.hpp"

#include <doctest/doctest.h>

#include <array>
#include <memory>
#include <optional>
#include <stdexcept>
#include <utility>

using peerkit::net::detail::inline_function;

TEST_CASE("an inline function takes move-only functions and arguments without allocating") {
    using function = inline_function<int(std::unique_ptr<int>), 8>;
    auto first = std::make_unique<int>(3);
    auto second = std::make_unique<int>(4);
    auto const before = tests::allocations::count();
    function add = [left = std::move(first)](std::unique_ptr<int> right) { return *left + *right; };
    function moved = std::move(add);
    int const sum = moved(std::move(second));
    CHECK(tests::allocations::count() == before);
    CHECK(sum == 7);
}

TEST_CASE("an inline function destroys its function object once, even if it is moved and never called") {
    auto const captured = std::make_shared<int>();
    std::optional<inline_function<void(), 16>> source{[captured] {}};
    {
        auto const target = std::move(*source);
        CHECK(captured.use_count() == 2);
    }
    CHECK(captured.use_count() == 1);
    source.reset();
    CHECK(captured.use_count() == 1);
}

TEST_CASE("an inline function keeps its function object if a move throws") {
    struct fragile {
        explicit fragile(bool const& flag) : throws{&flag} {}
        fragile(fragile const& other) : throws{other.throws} {
            if (*throws) throw std::runtime_error{"no memory"};
        }
        int operator()() const { return 7; }
        bool const* throws;
    };
    bool throws = false;
    inline_function<int(), 8> source = fragile{throws};
    throws = true;
    auto const move_away = [&] { auto const target = std::move(source); };
    CHECK_THROWS_WITH(move_away(), "no memory");
    CHECK(source() == 7);
}

TEST_CASE("large and over-aligned function objects do not fit into an inline function") {
    struct alignas(16) aligned {};
    using function = inline_function<void(), 32>;
    CHECK(function::fits<std::array<char, 32>>);
    CHECK_FALSE(function::fits<std::array<char, 33>>);
    CHECK_FALSE(function::fits<aligned>);
}
