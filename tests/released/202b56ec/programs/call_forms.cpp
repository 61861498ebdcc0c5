// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The ways to name or_throw, typed function pointers, and a structured binding of member_info.
#include "../../d8fd2c26/programs/check.hpp"

#include <peerkit/net/command.hpp>
#include <peerkit/net/key_change.hpp>
#include <peerkit/net/node.hpp>
#include <peerkit/net/service_check.hpp>

#include <functional>

using namespace peerkit;

using stop = std::shared_ptr<net::stop_state>;
template <typename T>
using async = asio::awaitable<result<T>>;
using change_key = async<node::key_rotation> (*)(net::node_base&, crypto::network_keys, net::key_change_options);
using run_command = async<discovery::command_exit> (*)(asio::any_io_executor, stop, discovery::run_command);
using run_check = asio::awaitable<net::check_result> (*)(stop, net::https_check, std::chrono::milliseconds,
                                                         net::any_http_client&);
using request = net::http_answer (net::any_http_client::*)(stop, discovery::http_request);
using resolve = net::lookup_of<discovery::resolve_name> (net::any_resolver::*)(stop, discovery::resolve_name);
static_assert(requires {
    change_key{net::change_network_key};
    run_command{net::run_command};
    run_check{net::run_check};
    request{&net::any_http_client::request};
    resolve{&net::any_resolver::resolve};
});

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
