// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The commands for topics and maps.
#ifndef PEERKIT_NODE_DATA_HPP
#define PEERKIT_NODE_DATA_HPP

#include "api_client.hpp"
#include "payload.hpp"

#include <chrono>
#include <cstdint>
#include <string>

namespace node_program {

/// Each command reads the fields that it has settings for.
struct data_request {
    api_target api{};
    std::string map{};
    std::string key{}; ///< or the topic, or a prefix of either
    payload_source value{};
    std::string amount{"1"};
    std::chrono::seconds time_to_live{};
    std::uint32_t confirmations = 0;
    std::uint8_t missing_status = 0; ///< 0: a missing key is an ordinary failure
    bool json = false;
    bool is_ephemeral = false, is_counter = false, wants_snapshot = false, ends_with_null = false;
};

int publish(data_request const& what);
int subscribe(data_request const& what);
int print_value(data_request const& what);
int set_value(data_request const& what);
int erase_value(data_request const& what);
int list_keys(data_request const& what);
int add_to_counter(data_request const& what);
int print_count(data_request const& what);
int watch_map(data_request const& what);

} // namespace node_program

#endif
