// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Lists the keys of a partitioned map by prefix.
#ifndef PEERKIT_DATA_MAPS_PARTITION_LIST_CLIENT_HPP
#define PEERKIT_DATA_MAPS_PARTITION_LIST_CLIENT_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/data/detail/group.hpp>
#include <peerkit/data/maps/partition/placement.hpp>
#include <peerkit/data/maps/replica/map_machine.hpp>
#include <peerkit/data/maps/scan_messages.hpp>
#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// A paginated scatter-gather scan. Each round requests a page from every primary and merges the pages.
///
/// The results so far are sorted and lie below the cursor, `range::first`. The primaries keep no state, so a failed
/// round is simply retried, even with different primaries. The result is not a snapshot.
class list_client {
public:
    using values = std::vector<std::pair<std::string, std::string>>;
    using handler = std::function<void(result<values>)>;
    struct range {
        std::string prefix{}, first{};
        std::size_t limit = 0;
        bool is_export = false;           ///< lists encoded backup entries, and stops after one round
        std::size_t max_bytes = SIZE_MAX; ///< stops after the round in which keys and values reach this size
    };

    list_client(group& participants, placement const& layout) noexcept : group_{participants}, placement_{layout} {}

    /// @param timeout applies to each round, including its retries
    PEERKIT_DECL void list(range keys, duration timeout, handler done, map_machine::interest is_wanted);
    PEERKIT_DECL void on_tick();
    void stop() { retries_.clear(); }
    [[nodiscard]] PEERKIT_DECL std::string_view check_invariants() const;

private:
    struct scan_state {
        range remaining;
        duration timeout;
        time_point deadline;
        handler done;
        map_machine::interest is_wanted;
        values results{};
        unsigned retries = 0;
        error last_error = data_error::not_ready;
    };
    using scan_pointer = std::shared_ptr<scan_state>;
    struct round_state {
        std::size_t missing_pages; ///< 0 after a failure
        std::vector<msg::key_page> pages{};
    };

    PEERKIT_DECL void start_round(scan_pointer const& scan);
    PEERKIT_DECL void on_page(scan_pointer const& scan, round_state& round, result<byte_view> const& body);
    PEERKIT_DECL void finish_round(scan_pointer const& scan, std::vector<msg::key_page> pages);
    PEERKIT_DECL void schedule_retry(scan_pointer const& scan);

    group& group_;
    placement const& placement_;
    std::multimap<time_point, scan_pointer> retries_;
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/partition/list_client.ipp>
#endif

#endif
