// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What both kinds of map need from their node besides a data_link: files, problem reports and incremental disposal.
#ifndef PEERKIT_DATA_MAPS_IO_MAP_UPKEEP_HPP
#define PEERKIT_DATA_MAPS_IO_MAP_UPKEEP_HPP

#include <peerkit/data/error.hpp>
#include <peerkit/data/io/data_link.hpp>
#include <peerkit/data/maps/io/map_writer.hpp>
#include <peerkit/data/maps/replica/map_machine.hpp>
#include <peerkit/data/maps/replica/retired_replicas.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/io/detail/tasks.hpp>
#include <peerkit/node/trouble.hpp>

#include <asio/any_io_executor.hpp>

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

[[nodiscard]] inline std::vector<peerkit::node::trouble> troubles_of(data::detail::map_machine const& map) {
    std::vector<peerkit::node::trouble> troubles;
    for (auto& [code, text] : map.problems())
        troubles.push_back({.why = code, .lasting = code == data::data_error::not_ready, .nodes = std::move(text)});
    return troubles;
}

/// Loads a map from `directory`, if any, and runs it on the link. Adds its problems to the node's `troubles` until the
/// link closes, and its losses to the result of `leave`.
[[nodiscard]] inline result<void> start_map(data_link& link, std::shared_ptr<data::detail::map_machine> const& machine,
                                            std::string const& directory, std::string_view name) {
    data::detail::map_machine& map = *machine;
    if (auto const attached = map_writer::attach(link, map, directory, std::string{name}); !attached) return attached;
    map.begin();
    link.run(machine);
    link.report_troubles([&map] { return troubles_of(map); });
    link.report_loss([&map]() -> std::optional<discovery::notice> {
        auto loss = map.loss_on_stop();
        if (!loss) return std::nullopt;
        return discovery::notice{discovery::notice::severity::warning, loss->code, std::move(loss->text), true};
    });
    return {};
}

inline void free_in_steps(asio::any_io_executor const& executor, data::detail::retired_replicas replicas) {
    replicas.free_some();
    if (replicas.empty()) return;
    post_task(executor, [executor, rest = std::move(replicas)]() mutable { free_in_steps(executor, std::move(rest)); });
}

/// Frees a closed map's records over several turns of the event loop, or at once if the node has stopped.
inline void dispose(data_link const& link, data::detail::map_machine& map) {
    if (!link.stopping()->stopped()) free_in_steps(link.executor(), map.store().retire_all());
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
