// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Keeps the increments of a replicated map that were made on top of a reverted snapshot.
#ifndef PEERKIT_DATA_MAPS_REPLICA_DOUBTFUL_TOTALS_HPP
#define PEERKIT_DATA_MAPS_REPLICA_DOUBTFUL_TOTALS_HPP

#include <peerkit/data/maps/replica/record.hpp>
#include <peerkit/data/maps/replica/replica.hpp>
#include <peerkit/data/maps/replica/stored_record.hpp>
#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// Until a reverted node notices, it adds to a counter total that its peers have since seen grow. Writing that total
/// again would discard their increments, and dropping it would discard the node's own.
///
/// The node therefore remembers which increments its peers have yet to acknowledge. After a revert it holds its recent
/// totals back until a sync shows whether a peer has another version. If so, that version stays, and the unacknowledged
/// increments go into a new total.
class doubtful_totals {
public:
    /// What has to be written for a total that was held back.
    struct repair {
        stored_record::pointer total;
        std::uint64_t amount = 0; ///< of the unacknowledged increments
        bool is_replaced = false; ///< add `amount` to the counter, instead of writing `total` again
    };

    void on_added(std::string const& key, std::uint64_t amount) {
        if (batches_.empty() || batches_.back().backlog) batches_.emplace_back();
        batches_.back().amounts[key] += amount;
    }
    void on_erased(std::string const& key) {
        for (batch& sent : batches_) sent.amounts.erase(key);
    }
    /// Forgets the acknowledged increments, and closes the batch of those that are about to be sent.
    /// @param make_backlog returns a function that counts the unacknowledged writes among those made so far
    template <typename MakeBacklog>
    void on_tick(bool has_live_peer, MakeBacklog const& make_backlog) {
        while (has_live_peer && !batches_.empty() && batches_.front().backlog && batches_.front().backlog() == 0)
            batches_.pop_front();
        if (!batches_.empty() && !batches_.back().backlog && batches_.size() < max_batches)
            batches_.back().backlog = make_backlog();
    }

    /// Takes the counter totals out of the writes that may have reused a sequence number.
    void hold_back(std::vector<stored_record::pointer>& doubtful) {
        for (stored_record::pointer& version : doubtful) {
            if (!version->key().is_counter || version->view().is_tombstone) continue;
            std::string const key{version->key().text};
            repair& held = held_[key] = {std::move(version)};
            for (batch& sent : batches_) held.amount += sent.amounts[key];
        }
        std::erase(doubtful, nullptr);
        batches_.clear();
    }
    [[nodiscard]] bool is_holding_back() const noexcept { return !held_.empty(); }
    /// Call it after a successful sync.
    [[nodiscard]] std::vector<repair> release(replica const& local) {
        std::vector<repair> repairs;
        for (auto& [key, held] : std::exchange(held_, {})) {
            record const own = held.total->view();
            std::optional<record> const current = local.find(own.key);
            if (current && (current->is_tombstone || current->writer != own.writer)) continue; // erased or restored
            held.is_replaced = current && current->timestamp != own.timestamp;
            if (!held.is_replaced || held.amount != 0) repairs.push_back(std::move(held));
        }
        return repairs;
    }

private:
    static constexpr std::size_t max_batches = 64;

    struct batch {
        std::map<std::string, std::uint64_t> amounts; ///< by the key of the total
        std::function<std::size_t()> backlog;         ///< empty while the batch is open
    };

    std::deque<batch> batches_;
    std::map<std::string, repair> held_;
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
