// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Records changes to entries, and whether the entry limits justify their failure.
#ifndef PEERKIT_TESTS_SIM_MESSAGING_ENTRY_RECORDER_HPP
#define PEERKIT_TESTS_SIM_MESSAGING_ENTRY_RECORDER_HPP

#include <peerkit/core/limits.hpp>

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <support/entry_promises.hpp>

#include "clients.hpp"

namespace sweep::messaging {

/// Covers one burst of changes, during which nothing else touches the node's entries.
class entry_recorder {
public:
    entry_recorder(sim::cluster const& cluster, node_index machine, std::vector<tests::entry_write>& log)
        : cluster_{cluster}, machine_{machine}, log_{log} {
        for (net::entry_info const& entry : cluster[machine].entries(cluster.id_of(machine))) refresh(entry.key);
    }

    /// @param value_size of the entry that the call needed; none if it removes the entry
    void record(std::string const& key, std::optional<std::size_t> value_size, peerkit::result<void> const& outcome,
                bool is_visible) {
        forget(key);
        bool const exceeds_limits = value_size && (sizes_.size() >= peerkit::limits::own_entries ||
                                                   bytes_ + peerkit::wire::entry_view::size_of(key, *value_size) >
                                                       peerkit::limits::own_entry_bytes);
        log_.push_back({machine_, key, error_of(outcome), is_visible, exceeds_limits, cluster_.leaving(machine_)});
        refresh(key);
    }

private:
    void forget(std::string const& key) {
        if (auto const entry = sizes_.extract(key)) bytes_ -= entry.mapped();
    }
    void refresh(std::string const& key) {
        if (auto const value = cluster_[machine_].get(cluster_.id_of(machine_), key))
            bytes_ += sizes_[key] = peerkit::wire::entry_view::size_of(key, value->size());
    }

    sim::cluster const& cluster_;
    node_index machine_;
    std::vector<tests::entry_write>& log_;
    std::map<std::string, std::size_t> sizes_;
    std::size_t bytes_ = 0;
};

} // namespace sweep::messaging

#endif
