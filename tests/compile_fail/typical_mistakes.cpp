// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The compiler answers typical mistakes of a first program with one sentence.
// expect: peerkit: a discovery strategy needs `std::string_view name\(\) const noexcept`
// expect: peerkit: the function of edit takes a `description&`, changes it, and returns nothing or a `result<void>`
// expect: peerkit: a member_query has no such field; it has, in this order: name, role,
// expect: peerkit: the coroutine of a strategy takes no arguments and returns an asio::awaitable of std::string
#include <peerkit/net/coroutine_strategy.hpp>
#include <peerkit/net/node.hpp>

#include <string>
#include <string_view>

using namespace peerkit;

struct my_strategy {
#if !PEERKIT_COMPILE_FAIL
    [[nodiscard]] std::string_view name() const noexcept;
#endif
    discovery::step begin(time_point);
    discovery::step resume(discovery::ticket, discovery::outcome, time_point);
};

asio::awaitable<std::string> find_peers();

void first_program(net::node_config& config, net::node& node) {
    config.discovery = my_strategy{};
#if PEERKIT_COMPILE_FAIL
    (void)node.edit([](description& self) { return self.roles.empty(); });
    (void)node.members({.roles = "worker", .others = true});
    config.discovery = net::coroutine_strategy{"mine", [] { return std::string{"db1"}; }};
#else
    (void)node.edit([](description& self) { self.roles.clear(); });
    (void)node.members({.role = "worker", .others = true});
    config.discovery = net::coroutine_strategy{"mine", find_peers};
#endif
}
