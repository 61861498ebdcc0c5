// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Opens the topics and the maps of the node.
#include "held_data.hpp"

#include <node/common/exit_codes.hpp>

#include <utility>

namespace node_program {

using namespace peerkit;

namespace {

template <typename T>
T opened(result<T> outcome, std::string const& what) {
    if (!outcome) throw refusal{exit_failed, what + ": " + outcome.error().message()};
    return std::move(*outcome);
}

} // namespace

held_data::held_data(net::node_base& node, run_settings const& settings)
    : topics_{opened(net::pubsub::open(node), "the topics")} {
    data::map_options const options{.max_bytes = std::size_t{settings.map_size} << 20U,
                                    .directory = settings.state_directory};
    for (held_map const& map : settings.maps) {
        std::string const flag = "--map " + map.name;
        if (map.copies == 0) {
            replicated_.emplace(map.name, opened(net::replicated_map::open(node, map.name, options), flag));
            continue;
        }
        data::partition_options const division{.copies = map.copies,
                                               .confirmations = map.copies / 2 + 1,
                                               .zone = std::string{node.self().label_value("zone").value_or("")}};
        partitioned_.emplace(map.name, opened(net::partitioned_map::open(node, map.name, division, options), flag));
    }
}

void held_data::attach_to(net::node_api& api) {
    api.attach(topics_);
    for (auto& [name, map] : replicated_) api.attach(name, map);
    for (auto& [name, map] : partitioned_) api.attach(name, map);
}

} // namespace node_program
