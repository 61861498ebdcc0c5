// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The common base of the replicated and partitioned map state machines.
#ifndef PEERKIT_DATA_MAPS_REPLICA_MAP_MACHINE_HPP
#define PEERKIT_DATA_MAPS_REPLICA_MAP_MACHINE_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/data/detail/group.hpp>
#include <peerkit/data/detail/host.hpp>
#include <peerkit/data/map.hpp>
#include <peerkit/data/maps/replica/anti_entropy_server.hpp>
#include <peerkit/data/maps/replica/map_problems.hpp>
#include <peerkit/data/maps/replica/map_store.hpp>
#include <peerkit/data/maps/replica/presence.hpp>
#include <peerkit/data/maps/storage/backup_format.hpp>
#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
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

    using count_handler = std::function<void(result<std::uint64_t>)>;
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

    /// Reads the backup page that starts at `cursor`.
    virtual void read_backup_page(std::string cursor, page_handler done) = 0;
    /// Writes the entries of a backup frame.
    virtual void restore_frame(std::string frame, completion done) = 0;
    /// Counts the keys of a backup frame that the map does not have.
    virtual void count_missing(std::string const& frame, count_handler done) = 0;

    [[nodiscard]] virtual map_status status() const = 0;
    [[nodiscard]] virtual map_overview overview() const = 0;
    /// Describes the data that would be gone if the node stopped now.
    [[nodiscard]] std::optional<node::trouble> loss_on_stop() const {
        bool const is_stored = store_.has_log() && !store_.disk_error();
        if (is_stored || !store_.has_lasting_values() || !(overview().has_sole_copy || has_writes_in_flight()))
            return std::nullopt;
        return node::trouble{data_error::sole_copy_discarded,
                             problems_.subject() +
                                 " has keys or counters that no other replica is known to have, and " +
                                 (store_.has_log() ? "cannot be written to disk" : "is held only in memory") +
                                 ", so they are discarded; see upgrade step \"Leaving\""};
    }
    /// `data_error::not_ready` among them is `lasting`, which keeps the node from being ready.
    [[nodiscard]] virtual std::vector<node::trouble> problems() const = 0;

    [[nodiscard]] std::string_view check_invariants() const override {
        if (auto const broken = store_.check_invariants(); !broken.empty()) return broken;
        return presence_.check_invariants();
    }

protected:
    map_machine(host& node, map_options const& options, std::size_t partitions)
        : node_{node}, group_{node, options.holders}, store_{node, options, partitions} {
        group_.enable_detours();
    }

    /// Whether writes that have already succeeded are still on their way to their first other replica.
    [[nodiscard]] virtual bool has_writes_in_flight() const { return false; }
    /// Called after each successful disk write, to resume whatever waits for `map_store::is_durable`.
    virtual void on_durable() = 0;
    virtual void on_disk_error() {}

    /// Call it when a member's record in the group has changed.
    void on_participant_changed(node_id const& member) {
        group::participant const* const participant = group_.find(member);
        if (participant == nullptr) store_.clock().forget(member);
        if (participant != nullptr && !participant->is_alive())
            failed_at_.try_emplace(member, node_.now());
        else
            failed_at_.erase(member);
        presence_.on_member_changed(member);
    }
    /// Tells the store whether a replica may have missed a recent deletion. Call it on every tick.
    /// @param is_syncing this node has yet to merge the replica of a live peer
    void protect_erasures(bool is_syncing) {
        std::erase_if(failed_at_,
                      [&](auto const& peer) { return node_.now() - peer.second > store_.tombstone_retention(); });
        using enum map_store::peer_state;
        store_.set_peer_state(is_syncing || !failed_at_.empty() ? out_of_sync
                              : group_.members().size() > 1     ? in_sync
                                                                : none);
    }
    /// Whether this node may have been reverted to a memory snapshot since the previous call. Where the steady clock
    /// keeps running, that looks like a long pause. Otherwise the node learns it from its peers, and renews its
    /// session.
    /// @param idle the time since the previous call
    [[nodiscard]] bool may_be_reverted(duration idle) {
        bool const is_renewed = std::exchange(renewals_, node_.renewals()) != node_.renewals();
        if (idle <= long_pause) return is_renewed && node_.now() >= pause_handled_until_;
        pause_handled_until_ = node_.now() + long_pause / 2; // the pause causes a renewal too
        return true;
    }
    static constexpr duration long_pause = std::chrono::seconds{10};

    host& node_;
    group group_;
    map_store store_;
    map_problems problems_{group_, store_};
    presence presence_{group_, store_};
    anti_entropy_server sync_server_{group_, store_};

private:
    std::map<node_id, time_point> failed_at_; ///< the participants that are suspected or dead
    std::uint64_t renewals_ = node_.renewals();
    time_point pause_handled_until_ = time_point::min();
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
