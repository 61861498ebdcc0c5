// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What both kinds of map need from their node besides a data_link: files, problem reports and incremental disposal.
#ifndef PEERKIT_DATA_MAPS_IO_MAP_UPKEEP_HPP
#define PEERKIT_DATA_MAPS_IO_MAP_UPKEEP_HPP

#include <peerkit/data/io/data_link.hpp>
#include <peerkit/data/maps/io/map_writer.hpp>
#include <peerkit/data/maps/replica/map_machine.hpp>
#include <peerkit/data/maps/replica/retired_replicas.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/io/detail/tasks.hpp>

#include <asio/any_io_executor.hpp>

#include <memory>
#include <string>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Loads a map from `directory`, if any, and runs it on the link. Adds its problems to the node's `troubles` until the
/// link closes, and its losses to the result of `leave`.
[[nodiscard]] inline result<void> start_map(data_link& link, std::shared_ptr<data::detail::map_machine> const& machine,
                                            std::string const& directory, std::string_view name) {
    data::detail::map_machine& map = *machine;
    if (auto const attached = map_writer::attach(link, map, directory, std::string{name}); !attached) return attached;
    map.begin();
    link.run(machine);
    link.report_troubles([&map] { return map.problems(); });
    link.report_loss([&map] { return map.loss_on_stop(); });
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
