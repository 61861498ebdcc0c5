// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The commands for topics and maps.
#ifndef PEERKIT_NODE_DATA_HPP
#define PEERKIT_NODE_DATA_HPP

#include "api_client.hpp"

#include <chrono>
#include <cstdint>
#include <string>

namespace node_program {

/// Each command reads the fields that it has settings for.
struct data_request {
    api_target api{};
    std::string map{};
    std::string key{}; ///< or the topic, or a prefix of either
    std::string value{};
    std::chrono::seconds time_to_live{};
    std::uint32_t confirmations = 0;
    bool json = false;
};

int publish(data_request const& what);
int subscribe(data_request const& what);
int print_value(data_request const& what);
int set_value(data_request const& what);
int erase_value(data_request const& what);
int watch_map(data_request const& what);

} // namespace node_program

#endif
