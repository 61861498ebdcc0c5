// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A node that records has a type of its own.
#include "loopback.hpp"

#include <peerkit/net/recorded_node.hpp>

#include <concepts>
#include <variant>

using namespace peerkit;
using usual = net::node::policies;
using recorded = net::recorded<net::node>;

static_assert(std::same_as<recorded, net::basic_node<node::recording<usual>>>);
static_assert(std::same_as<recorded::policies, node::recording<usual>>);
static_assert(std::same_as<node::recording<usual>::recorded, usual>);
static_assert(std::same_as<node::recorded_logic<usual>, node::logic_for<node::recording<usual>>::type>);
static_assert(!std::same_as<net::recorded<net::open_node>, net::open_node>);

bool records(net::node&) { return false; }
bool records(recorded& node) { return node.logic().recorder() != nullptr; }
template <typename Policies>
bool starts(net::basic_node<Policies>& node) {
    return node.start().has_value();
}

int main() {
    gossip::flight_recorder first{std::size_t{1} << 20U}, second{std::size_t{1} << 20U};
    asio::io_context loop;
    using either = std::variant<net::node, recorded>;
    auto const what = [](either& one) { return std::visit([](auto& node) { return records(node); }, one); };
    either plain = net::node::create(loop.get_executor(), configure()).value();
    either other = net::create_recorded<net::node>(loop.get_executor(), configure(), &first).value();
    need(!what(plain) && what(other), "variants and overloads tell the two types apart");
    need(starts(std::get<recorded>(other)), "a template takes the node");

    auto config = configure();
    auto with = net::node::seats_of(config).value();
    result<recorded> own = recorded::create(loop.get_executor(), std::move(config), crypto::network_id_of("peerkit"),
                                            {{std::move(with.identity), &second},
                                             {std::move(with.seal), &second},
                                             {std::move(with.random), &second},
                                             {std::move(with.handler), &second}});
    need(own && own->logic().recorder() == &second, "policy objects bring their recorder");
    return checked();
}
