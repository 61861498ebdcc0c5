// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// An application's own or_throw, in its usual forms, and a pointer to a member function of the audit.
#include "check.hpp"

#include <peerkit/net/node.hpp>
#include <peerkit/sim/audit.hpp>
#include <peerkit/sim/default_world.hpp>

using namespace peerkit;

result<net::member_info> member() { return {}; } // argument-dependent lookup searches peerkit::net

namespace by_value {
template <typename T> bool or_throw(result<T>) { return true; }
bool chosen() { return or_throw(member()); }
}
namespace by_reference {
template <typename T> bool or_throw(result<T> const&) { return true; }
bool chosen() { return or_throw(member()); }
}
namespace with_context {
template <typename T> bool or_throw(result<T>&&, char const* = "") { return true; }
bool chosen() { return or_throw(member()); }
}
namespace generic {
bool or_throw(auto&&) { return true; }
bool chosen() { return or_throw(member()); }
}
namespace generic_by_value {
bool or_throw(auto) { return true; }
bool chosen() { return or_throw(member()); }
}

using audit = sim::audit<std::remove_cvref_t<decltype(std::declval<sim::default_world&>().node(0))>>;
using hook = void (audit::*)(sim::node_index, sim::call_reason, std::uint32_t, std::size_t);
static_assert(requires { hook{&audit::after_call}; });

int main() {
    need(by_value::chosen() && by_reference::chosen() && with_context::chosen() && generic::chosen() &&
             generic_by_value::chosen(),
         "the application's or_throw is called");
    return checked();
}
