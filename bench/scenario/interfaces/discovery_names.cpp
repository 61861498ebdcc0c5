// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Looking up host names, with and without the driver, and browsing with mDNS. No packet leaves the process.
// alone: it defines functions of the namespace bench
#include <peerkit/core/rng.hpp>
#include <peerkit/discovery/all_of.hpp>
#include <peerkit/discovery/dns_pattern.hpp>
#include <peerkit/discovery/mdns.hpp>
#include <peerkit/discovery/mdns/mdns_browser.hpp>
#include <peerkit/discovery/mdns/mdns_records.hpp>
#include <peerkit/discovery/static_list.hpp>
#include <peerkit/net/discovery_driver.hpp>

#include "discovery.hpp"

#include <asio/co_spawn.hpp>
#include <asio/io_context.hpp>

#include <array>
#include <charconv>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <memory>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <variant>
#include <vector>

namespace bench {
namespace {

using namespace peerkit;
using namespace peerkit::discovery;
using namespace std::chrono_literals;
using synthetic::must, synthetic::require;

// ---- Host names ----------------------------------------------------------------------------------------------------

constexpr std::size_t max_number = 9999;

/// Resolves "node1.example.org" to "node9999.example.org", and no other name.
[[nodiscard]] result<resolved> numbered_host(std::string_view host) {
    std::size_t number = 0;
    if (!host.starts_with("node")) return fail(discovery_error::unresolved);
    char const* const end = std::from_chars(host.data() + 4, host.data() + host.size(), number).ptr;
    if (*end != '.' || number == 0 || number > max_number) return fail(discovery_error::unresolved);
    return resolved{{numbered_address(number)}};
}

[[nodiscard]] outcome resolve_now(effect const& wanted) {
    return net::detail::outcome_of(numbered_host(std::get<resolve_name>(wanted).host));
}

struct instant_resolver {
    net::lookup_of<resolve_name> resolve(std::shared_ptr<net::stop_state>, resolve_name wanted) {
        co_return numbered_host(wanted.host);
    }
    template <typename Request>
    net::lookup_of<Request> resolve(std::shared_ptr<net::stop_state>, Request wanted) {
        return net::unsupported_lookup(std::move(wanted));
    }
};

/// Stands in for getaddrinfo, which blocks its thread while it waits for a name server.
struct blocking_lookup {
    [[nodiscard]] net::looked_up operator()(resolve_name const& wanted) const {
        std::this_thread::sleep_for(2ms);
        net::looked_up answer;
        answer.addresses = must(numbered_host(wanted.host), "unknown host").addresses;
        return answer;
    }
    [[nodiscard]] net::looked_up operator()(resolve_address const&) const { return {}; }
};

[[nodiscard]] dns_pattern numbered_pattern(std::size_t names, std::size_t stop_after = 0) {
    dns_pattern_options options{
        .prefix = "node", .domain = "example.org", .bound = 1min, .stop_after = stop_after, .max_names = names};
    options.numbers.last = static_cast<std::uint32_t>(names);
    return must(dns_pattern::create(std::move(options)), "no dns_pattern");
}

/// Returns a list of `before` + number + `after`, for each number from 1 to `entries`.
[[nodiscard]] static_list numbered_list(std::size_t entries, char const* before = "node",
                                        char const* after = ".example.org") {
    std::vector<std::string> peers;
    for (std::size_t i = 1; i <= entries; ++i) peers.push_back(before + std::to_string(i) + after);
    return must(static_list::create(peers, {.max_entries = entries}), "no list");
}

/// Returns the CPU seconds per peer of one run with the driver. A resolver's own threads are not counted.
template <typename Strategy, typename Resolver>
[[nodiscard]] double cost_with_driver(asio::io_context& loop, Resolver resolver, Strategy strategy, std::size_t peers) {
    auto const driver = std::make_shared<net::discovery_driver>(
        loop.get_executor(), std::make_shared<net::stop_state>(), net::any_resolver{std::move(resolver)});
    return cost_per_item(peers, [&] {
        std::size_t found = 0;
        asio::co_spawn(loop, driver->run(strategy, [](notice const&) {}),
                       [&](std::exception_ptr const& thrown, net::discovery_end const& end) {
                           if (!thrown && end.answer) found = end.answer->size();
                       });
        loop.restart();
        loop.run();
        return found;
    });
}

void measure_host_names(growth& table) {
    table.add("dns_pattern.all", {99, 999, max_number}, [](std::size_t names) {
        auto strategy = numbered_pattern(names);
        return cost_per_item(names, [&] { return run_strategy(strategy, resolve_now); });
    });
    table.add("dns_pattern.stop_after", {99, 999, max_number}, [](std::size_t names) {
        auto strategy = numbered_pattern(names, names / 2);
        return cost_per_item(names / 2, [&] { return run_strategy(strategy, resolve_now); });
    });
    table.add("host_names.nested", {99, 999, max_number}, [](std::size_t names) {
        all_of strategy{numbered_list(names), numbered_list(1)};
        return cost_per_item(names, [&] { return run_strategy(strategy, resolve_now); });
    });

    asio::io_context loop{1};
    table.add("dns_pattern.driver", {99, 999, max_number}, [&](std::size_t names) {
        return cost_with_driver(loop, instant_resolver{}, numbered_pattern(names), names);
    });
    table.add("host_names.driver", {40, 400, 4000}, [&](std::size_t names) {
        return cost_with_driver(loop, instant_resolver{}, numbered_list(names), names);
    });
    table.add("system_resolver.queue", {8, 80, 800}, [&](std::size_t names) {
        return cost_with_driver(loop, net::basic_system_resolver<blocking_lookup>{loop.get_executor()},
                                numbered_list(names), names);
    });
    table.add("system_resolver.localhost", {10, 100, 1000}, [&](std::size_t ports) {
        return cost_with_driver(loop, net::system_resolver{loop.get_executor()}, numbered_list(ports, "localhost:", ""),
                                ports);
    });
}

// ---- mDNS ----------------------------------------------------------------------------------------------------------

using packet = std::vector<std::byte>;
using browser = mdns_browser<seeded_rng>;

/// Returns the announcement of each node on a link.
[[nodiscard]] std::vector<packet> announcements(std::size_t nodes) {
    std::vector<packet> packets;
    for (std::size_t i = 1; i <= nodes; ++i) {
        std::string const name = "node" + std::to_string(i);
        mdns_publication const publication{.port = 9000, .text = mdns_text({.gossip_port = 9000, .name = name})};
        auto const records = must(mdns_records::make(publication, name, name), "no mDNS records");
        std::array const addresses{numbered_address(i)};
        packet buffer(mdns_send_limit);
        wire::dns_writer out{buffer, {.flags = wire::dns_header::response_bit}};
        require(records.write(out, mdns_records::all(addresses), wire::dns_section::answer, addresses,
                              mdns_records::style::normal) == 0,
                "the announcement does not fit");
        packets.emplace_back(out.written().begin(), out.written().end());
    }
    return packets;
}

/// Returns a browser that has received the packets. Like `net::mdns_link`, it reads the deadline after each one.
[[nodiscard]] browser browse(std::vector<packet> const& packets, seeded_rng& rng) {
    std::array const interfaces{mdns_interface{.index = 1}};
    mdns_origin const origin{.nic = 1, .from = {numbered_address(1), mdns_port}, .on_link = true};
    browser link = must(browser::make({}, rng), "no browser");
    link.set_interfaces(interfaces, {});
    for (packet const& announcement : packets) {
        link.receive(announcement, origin, {}, [](mdns_destination const&, byte_view) {});
        require(link.next_deadline() != never, "the browser has stopped");
    }
    return link;
}

void measure_mdns(growth& table) {
    seeded_rng rng{1};
    table.add("mdns.receive", {10, 100, 1000}, [&](std::size_t nodes) {
        std::vector<packet> const packets = announcements(nodes);
        return cost_per_item(nodes, [&] { return browse(packets, rng).size(); });
    });
    table.add("mdns.strategy", {10, 100, 1000}, [&](std::size_t nodes) {
        browser const link = browse(announcements(nodes), rng);
        auto strategy = must(mdns::create({.max_instances = nodes}), "no mDNS strategy");
        auto const answer = [&](effect const&) { return service_instances{link.instances({})}; };
        return cost_per_item(nodes, [&] { return run_strategy(strategy, answer); });
    });
}

} // namespace

void measure_names(growth& table) {
    measure_host_names(table);
    measure_mdns(table);
}

} // namespace bench
