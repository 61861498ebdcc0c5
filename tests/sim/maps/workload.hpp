// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Makes random calls to a map and records their history.
#ifndef PEERKIT_TESTS_SIM_MAPS_WORKLOAD_HPP
#define PEERKIT_TESTS_SIM_MAPS_WORKLOAD_HPP

#include <peerkit/core/rng.hpp>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>

#include "client.hpp"
#include "history.hpp"

namespace maps {

struct workload_size {
    std::size_t cold_keys = 20; ///< preloaded and never overwritten, so that no later write hides their loss
    std::size_t cold_bytes = 0; ///< padding of each preloaded value
    std::size_t hot_keys = 5;   ///< overwritten and erased by all nodes
};

/// Besides the cold and hot keys, it writes keys that are set only once, and a counter.
class workload {
public:
    struct environment {
        std::function<instant()> now;
        /// Returns how many machines have this text in a file.
        std::function<std::size_t(std::string const&)> disks_containing;
    };

    workload(history& run, workload_size size, std::uint64_t seed, environment outside);

    /// Returns the current time, advanced by nanoseconds if necessary to make it unique.
    [[nodiscard]] instant timestamp();

    /// Starts watching the map of a new process, whose node has started.
    void attach(process_id id, client map);
    void detach(process_id id) { static_cast<void>(clients_.extract(id)); } // unlinked before the map closes

    void preload(process_id id);
    /// Starts a few random calls.
    void step(process_id id);
    /// Reads the whole map. The writes must have ended.
    void audit(process_id id, std::size_t round);
    /// Returns true if a running process is waiting for a call.
    [[nodiscard]] bool is_waiting() const;
    /// Returns true if the status of every node shows what the manual tells operators to wait for.
    [[nodiscard]] bool in_sync() const;

    [[nodiscard]] client const& client_of(process_id id) const { return clients_.at(id); }

private:
    [[nodiscard]] std::size_t draw(std::size_t bound);
    [[nodiscard]] std::string random_key(char const* prefix, std::size_t count);
    [[nodiscard]] std::string new_value(std::size_t padding);
    [[nodiscard]] peerkit::data::value_options random_lifetime();
    [[nodiscard]] maybe_value read_replica(process_id id, std::string const& key) const;
    [[nodiscard]] std::size_t replicas_with(call const& write) const;
    call& send(process_id id, request next, std::function<void(call&)> const& on_success = {});
    void preload_next(process_id id);
    void overwrite(process_id id);
    void write_durably(process_id id);

    history& run_;
    workload_size size_;
    peerkit::seeded_rng rng_;
    environment outside_;
    std::map<process_id, client> clients_;
    std::set<std::string> written_keys_;
    std::size_t values_ = 0, once_keys_ = 0, preloaded_ = 0;
    instant last_timestamp_{};
};

} // namespace maps

#endif
