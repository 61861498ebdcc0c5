// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The ways to name or_throw, and a structured binding of member_info.
#include "../../d8fd2c26/programs/check.hpp"

#include <peerkit/net/node.hpp>

#include <functional>

using namespace peerkit;

int main() {
    result<int> const seven = 7;
    int (*const pointer)(result<int>) = net::or_throw;
    need(net::or_throw(seven) == 7 && net::or_throw<long>(seven) == 7, "a deduced and an explicit type");
    need(pointer(seven) == 7 && std::invoke(net::or_throw<int>, seven) == 7, "or_throw as a function pointer");

    result<net::member_info> const member = net::member_info{.name = "db1"};
    auto const [id, name, state, incarnation, where, about, in_state, is_self, rtt, heard, path] = or_throw(member);
    need(name == "db1" && path.kind == member->path.kind, "argument-dependent lookup, and eleven fields");
    return checked();
}
