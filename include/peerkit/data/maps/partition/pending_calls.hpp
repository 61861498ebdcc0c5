// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tracks unfinished calls, so that a flush can wait for those that started before it.
#ifndef PEERKIT_DATA_MAPS_PARTITION_PENDING_CALLS_HPP
#define PEERKIT_DATA_MAPS_PARTITION_PENDING_CALLS_HPP

#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <iterator>
#include <set>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

class pending_calls {
public:
    /// Registers a call and returns its id, which is never 0.
    [[nodiscard]] std::uint64_t add() { return *ids_.insert(ids_.end(), ++last_id_); }
    void remove(std::uint64_t id) { ids_.erase(id); }
    [[nodiscard]] std::size_t size() const noexcept { return ids_.size(); }

    /// Returns a function that counts how many of the calls added so far are still pending.
    [[nodiscard]] std::function<std::size_t()> backlog() const {
        return [this, last = last_id_] {
            return static_cast<std::size_t>(std::distance(ids_.begin(), ids_.upper_bound(last)));
        };
    }

private:
    std::set<std::uint64_t> ids_;
    std::uint64_t last_id_ = 0;
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
