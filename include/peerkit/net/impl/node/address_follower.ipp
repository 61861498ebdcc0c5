// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of net/detail/node/address_follower.hpp.
#ifndef PEERKIT_NET_IMPL_NODE_ADDRESS_FOLLOWER_IPP
#define PEERKIT_NET_IMPL_NODE_ADDRESS_FOLLOWER_IPP

#include <peerkit/net/detail/node/address_follower.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net {

PEERKIT_DECL void address_follower::on_interfaces(result<std::vector<interface_address>> const& now) {
    if (!now) return notices_.emit({discovery::notice::severity::warning, now.error(), "interfaces"});
    std::vector<ip_address> own;
    for (interface_address const& one : *now) own.push_back(one.address);
    auto subnets = own_subnets(*now, options_.family);
    bool const reachable = !subnets.empty();
    context_.logic().moved(std::move(subnets), std::move(own));
    if (!options_.advertises_interfaces) return;
    auto chosen = choose(*now);
    // While other machines do not reach this one, they have nothing better than its old addresses.
    bool const worse = (reachable_ && !reachable) || (!announces_loopback_ && only_loopback(chosen));
    if (chosen.empty() || worse || chosen == options_.advertised) return;
    reachable_ = reachable;
    announce(std::move(chosen));
}

PEERKIT_DECL std::vector<typed_address> address_follower::choose(std::vector<interface_address> from) const {
    auto chosen = choose_addresses(from, options_.family);
    if (chosen.size() < limits::addresses) return chosen;
    std::vector<ip_address> const used = context_.logic().engine().used_addresses();
    for (interface_address& one : from)
        one.outgoing = one.outgoing || std::find(used.begin(), used.end(), one.address) != used.end();
    return choose_addresses(from, options_.family);
}

PEERKIT_DECL void address_follower::announce(std::vector<typed_address> chosen) {
    description changed = context_.logic().engine().self();
    bool const set_by_application = changed.addresses != options_.advertised;
    options_.advertised = std::move(chosen);
    announces_loopback_ = only_loopback(options_.advertised);
    if (set_by_application) return;
    changed.addresses = options_.advertised;
    if (auto const done = context_.logic().update(std::move(changed), context_.now(), context_.outbox()); !done)
        notices_.emit({discovery::notice::severity::warning, done.error(), "addresses after a change of interfaces"});
    context_.carry_out();
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
