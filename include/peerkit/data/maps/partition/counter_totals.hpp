// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// This node's contributions to the counters of a partitioned map.
#ifndef PEERKIT_DATA_MAPS_PARTITION_COUNTER_TOTALS_HPP
#define PEERKIT_DATA_MAPS_PARTITION_COUNTER_TOTALS_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/data/detail/group.hpp>
#include <peerkit/data/maps/partition/partition_client.hpp>
#include <peerkit/data/maps/partition/roster.hpp>
#include <peerkit/data/maps/replica/map_machine.hpp>
#include <peerkit/detail/config.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// The writing side of a CRDT counter, whose value is the sum of one running total per participant.
///
/// Writing the total rather than the increment makes retries idempotent. Each counter has at most one write in flight,
/// and increments that arrive meanwhile are coalesced into the next. A failed increment may have been stored, but the
/// next total excludes it.
///
/// The totals here are a cache of the stored ones. Before its first increment without a TTL, a node looks for a slot of
/// its own to continue, and each write names the total that it builds on, so that it does not revive an erased counter.
class counter_totals {
public:
    using value_handler = partition_client::value_handler;

    counter_totals(group& participants, roster const& holders, partition_client& client, std::size_t max_bytes) noexcept
        : group_{participants}, roster_{holders}, client_{client}, max_bytes_{max_bytes} {}

    /// On success, `done` receives nullopt.
    PEERKIT_DECL void add(std::string_view name, std::int64_t amount, duration ttl, duration timeout,
                          value_handler done, map_machine::interest is_wanted);
    /// Erases the totals of all participants, one page at a time.
    PEERKIT_DECL void erase(std::string name, duration timeout, map_machine::completion done);
    /// Makes the participants reload their totals of these counters before their next increment. Fails if one that may
    /// be alive is unreachable, because it would overwrite the stored total with its cached one.
    PEERKIT_DECL void reload_everywhere(msg::reload_totals_request const& counters, map_machine::completion done);
    PEERKIT_DECL void handle(group::request const& request, msg::reload_totals_request const& counters);

    /// Makes the next increments reload their totals, which are stale after a snapshot revert.
    /// Writes in flight stop retrying until they have done so too.
    PEERKIT_DECL void on_revert();

    /// @see pending_calls::backlog
    [[nodiscard]] std::function<std::size_t()> backlog() const { return pending_.backlog(); }
    /// Times out increments and frees expired totals.
    PEERKIT_DECL void on_tick();
    PEERKIT_DECL void stop();
    [[nodiscard]] PEERKIT_DECL std::string_view check_invariants() const;

private:
    static constexpr std::size_t max_pending = 500'000;
    static constexpr std::size_t max_totals_per_sweep = 2'000;
    static constexpr duration sweep_interval = std::chrono::milliseconds{100};
    /// Extra time for an increment in flight, whose write may be about to fail with a more useful error than a timeout.
    static constexpr duration timeout_grace = std::chrono::milliseconds{50};

    /// After this long, an increment takes a new slot instead of waiting to continue an old one.
    static constexpr duration max_lookup_time = std::chrono::seconds{2};

    static constexpr duration reload_timeout = std::chrono::seconds{10};

    struct increment {
        std::uint64_t amount; ///< two's complement, so that sums wrap instead of overflowing
        duration ttl;
        time_point deadline;
        value_handler done;
        map_machine::interest is_wanted;
        std::uint64_t pending_id;

        [[nodiscard]] bool is_cancelled() const { return is_wanted && !is_wanted(); }
    };
    struct running_total {
        std::uint64_t sum = 0; ///< of the acknowledged increments
        time_point expires = time_point::min();
        std::optional<std::uint64_t> slot{};
        std::optional<msg::total_version> base{}; ///< the stored record that has `sum`
        std::vector<increment> in_flight{}, queued{};
        std::uint64_t attempted = 0;   ///< the sum in the latest write
        bool has_failed_write = false; ///< since `base`, so the stored total may include failed increments
        bool may_be_stale = false;     ///< the node may have been reverted to a snapshot during a write
    };
    using total_map = std::map<std::string, running_total, std::less<>>;

    [[nodiscard]] static std::size_t cost_of(std::string_view name) noexcept { return name.size() + 208; }
    PEERKIT_DECL void write(total_map::value_type& counter);
    PEERKIT_DECL void find_slot(total_map::value_type& counter);
    /// Adopts the stored total if it stems from writes that this node no longer remembers, and then writes.
    PEERKIT_DECL void reload(total_map::value_type& counter);
    /// Whether an unreachable node could have a later total than the one that a lookup finds.
    [[nodiscard]] PEERKIT_DECL bool may_be_split() const;
    /// Frees some idle totals that can be looked up again.
    PEERKIT_DECL void evict();
    PEERKIT_DECL void on_written(total_map::value_type& counter, duration ttl,
                                 result<std::optional<std::string>> const& outcome);
    /// Moves the calls that were cancelled or have timed out to `abandoned`.
    PEERKIT_DECL static void take_abandoned(std::vector<increment>& calls, time_point now,
                                            std::vector<increment>& abandoned);
    PEERKIT_DECL void complete(std::vector<increment> const& calls, result<std::optional<std::string>> const& outcome);
    /// Examines the next few totals, and frees the idle ones that are disposable.
    PEERKIT_DECL void sweep(std::function<bool(running_total const&)> const& is_disposable);

    group& group_;
    roster const& roster_;
    partition_client& client_;
    std::size_t max_bytes_, used_bytes_ = 0;
    total_map totals_;
    std::set<std::string_view> writing_; ///< the keys of `totals_` that have a write in flight
    pending_calls pending_;
    std::uint64_t session_ = group_.token(); ///< for new slots; changes with each eviction
    std::string sweep_cursor_;
    time_point next_sweep_ = time_point::min();
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/partition/counter_totals.ipp>
#endif

#endif
