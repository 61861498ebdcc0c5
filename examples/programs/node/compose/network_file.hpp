// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The file that describes a whole network for `peerkit-node compose`. docs/network.schema.json is its JSON Schema.
#ifndef PEERKIT_NODE_NETWORK_FILE_HPP
#define PEERKIT_NODE_NETWORK_FILE_HPP

#include <peerkit/core/description.hpp>
#include <peerkit/core/ip_address.hpp>

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <tl/expected.hpp>
#include <vector>

namespace node_program {

/// How the nodes of a network find each other.
enum class network_discovery : std::uint8_t { static_peers, dns_pattern, tailscale };

struct network_node {
    std::string name;
    peerkit::ip_address address;   ///< of the machine that runs it; none: the nodes run on one machine
    std::uint16_t gossip_port = 0; ///< published on the machine; 0 with `tailscale`
    std::uint16_t api_port = 0;    ///< published on the machine
    std::vector<peerkit::label> labels;
    std::vector<std::string> roles;    ///< each a value of --role
    std::vector<std::string> services; ///< each a value of --service
    std::vector<std::string> checks;   ///< each a value of --check-service
};

struct network_file {
    std::string name;
    std::string image = "peerkit-node";
    std::string prefix; ///< names of nodes are this and two digits, unless the file gives others
    std::string domain; ///< with `dns_pattern`
    network_discovery discovery = network_discovery::static_peers;
    bool publish_api = false; ///< each API is also published at the `address` of its node
    std::vector<network_node> nodes;
};

/// What can be wrong with a value of the file.
enum class fault_kind : std::uint8_t {
    not_json,
    unknown_key,
    missing,
    wrong_type,
    bad_value,
    too_many,
    twice, ///< a key, a name, an id or a port
};

struct network_fault {
    fault_kind kind;
    std::string path;     ///< "nodes[3].name"; empty: the whole file
    std::string sentence; ///< the value, and what is accepted
};

/// Read the values of --service and --check-service. The caller supplies them, because those of the node need Asio.
/// Both throw `program_settings::refusal`.
struct flag_readers {
    peerkit::service (*service)(std::string const& text);
    std::string (*checked_service)(std::string const& text); ///< returns the name of the service
};

/// The network, or everything that is wrong with the file.
tl::expected<network_file, std::vector<network_fault>> read_network(std::string_view json, flag_readers flags);

/// The text in quotes, so that a settings file reads it as one value. The text must not contain line ends.
std::string setting_value(std::string const& text);

} // namespace node_program

#endif
