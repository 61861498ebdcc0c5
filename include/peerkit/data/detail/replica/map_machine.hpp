// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The common base of the replicated and partitioned map state machines.
#ifndef PEERKIT_DATA_DETAIL_REPLICA_MAP_MACHINE_HPP
#define PEERKIT_DATA_DETAIL_REPLICA_MAP_MACHINE_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/data/detail/group.hpp>
#include <peerkit/data/detail/host.hpp>
#include <peerkit/data/detail/replica/anti_entropy_server.hpp>
#include <peerkit/data/detail/replica/map_problems.hpp>
#include <peerkit/data/detail/replica/map_store.hpp>
#include <peerkit/data/detail/replica/presence.hpp>
#include <peerkit/data/detail/storage/backup_format.hpp>
#include <peerkit/data/map.hpp>
#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <functional>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// A map does no disk I/O itself. After each input the host polls `store().next_write()`, performs the write and
/// reports the outcome to `on_written`.
class map_machine : public machine {
public:
    using completion = std::function<void(result<void>)>;
    /// Returns false once the caller has stopped waiting.
    using interest = std::function<bool()>;
    using page_handler = std::function<void(result<backup_page>)>;

    /// How long each step of a backup or restore may take, which is enough to ride out a rebalancing or failover.
    static constexpr duration backup_step_timeout = std::chrono::minutes{1};

    [[nodiscard]] map_store& store() noexcept { return store_; }
    [[nodiscard]] map_store const& store() const noexcept { return store_; }
    /// Must be called once, after the files are loaded and before any input.
    virtual void begin() = 0;
    void on_written(result<void> const& outcome) {
        store_.on_written(outcome);
        if (outcome) on_durable();
        if (store_.disk_error()) on_disk_error();
    }

    [[nodiscard]] virtual map_status status() const = 0;
    /// `data_error::not_ready` among them keeps the node from being ready.
    [[nodiscard]] virtual std::vector<map_problem> problems() const = 0;
    /// @see net::node_base::add_backlog
    [[nodiscard]] virtual std::function<std::size_t()> backlog(bool leaves) = 0;

    [[nodiscard]] std::string_view check_invariants() const override {
        if (auto const broken = store_.check_invariants(); !broken.empty()) return broken;
        return presence_.check_invariants();
    }

protected:
    map_machine(host& node, map_options const& options, std::size_t partitions)
        : node_{node}, group_{node, options.holders}, store_{node, options, partitions} {
        group_.enable_detours();
    }

    /// Called after each successful disk write, to resume whatever waits for `map_store::is_durable`.
    virtual void on_durable() = 0;
    virtual void on_disk_error() {}

    host& node_;
    group group_;
    map_store store_;
    map_problems problems_{group_, store_};
    presence presence_{group_, store_};
    anti_entropy_server sync_server_{group_, store_};
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
