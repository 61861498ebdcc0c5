// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Runs a real multicast DNS responder and browser on one link, because a simulated cluster has no multicast.
#ifndef PEERKIT_TESTS_SIM_HEARD_OVER_MDNS_HPP
#define PEERKIT_TESTS_SIM_HEARD_OVER_MDNS_HPP

#include <peerkit/core/address_class.hpp>
#include <peerkit/discovery/mdns/mdns_browser.hpp>
#include <peerkit/discovery/mdns/mdns_responder.hpp>

#include <chrono>
#include <cstddef>
#include <utility>
#include <vector>

namespace drawn {

/// Returns the addresses that a machine in the subnet `listener` learns of a node whose interface has `published`. The
/// node sends from the first of them, and has finished its announcements by the time that the listener asks.
inline std::vector<peerkit::ip_address> heard_over_mdns(peerkit::ip_prefix const& listener,
                                                        std::vector<peerkit::ip_address> const& published) {
    using namespace peerkit;
    using namespace std::chrono_literals;
    seeded_rng rng{1};
    auto responder = discovery::mdns_responder<seeded_rng>::make({.port = 1}, rng).value();
    auto browser = discovery::mdns_browser<seeded_rng>::make({}, rng).value();
    time_point now{};
    responder.set_interfaces(std::vector<discovery::mdns_interface>{{1, published}}, now);
    auto const discard = [](discovery::mdns_destination const&, byte_view) {};
    for (; now < time_point{5s}; now += 250ms) responder.tick(now, discard);

    auto const from = [on_link = listener.contains(published.front())](ip_address const& source) {
        return discovery::mdns_origin{.nic = 1, .from = {source, discovery::mdns_port}, .on_link = on_link};
    };
    std::vector<std::vector<std::byte>> answers;
    auto const answer = [&](discovery::mdns_destination const&, byte_view packet) {
        answers.emplace_back(packet.begin(), packet.end());
    };
    auto const ask = [&](discovery::mdns_destination const&, byte_view packet) {
        responder.receive(packet, from(listener.address), now, answer);
    };
    browser.set_interfaces(std::vector<discovery::mdns_interface>{{1, {listener.address}}}, now);
    for (; now < time_point{6s}; now += 250ms) {
        browser.tick(now, ask);
        responder.tick(now, answer);
        for (auto const& packet : std::exchange(answers, {}))
            browser.receive(packet, from(published.front()), now, ask);
    }
    auto const instances = browser.instances(now);
    return instances.empty() ? std::vector<ip_address>{} : instances.front().addresses;
}

} // namespace drawn

#endif
