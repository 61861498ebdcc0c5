// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Frees discarded replicas in steps, so that a large one does not block the event loop.
#ifndef PEERKIT_DATA_MAPS_REPLICA_RETIRED_REPLICAS_HPP
#define PEERKIT_DATA_MAPS_REPLICA_RETIRED_REPLICAS_HPP

#include <peerkit/data/maps/replica/replica.hpp>
#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <memory>
#include <new>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// The replicas may outlive their map. The destructor frees whatever is left.
class retired_replicas {
public:
    void add(std::unique_ptr<replica> retired) {
        if (retired) replicas_.push_back(std::move(retired));
    }
    [[nodiscard]] bool empty() const noexcept { return replicas_.empty(); }

    /// Takes a fraction of a millisecond.
    void free_some() {
        if (empty()) return;
        std::size_t budget = 400;
        while (!replicas_.empty() && replicas_.back()->dismantle(budget)) replicas_.pop_back();
        // glibc coalesces small blocks only at the next large allocation, which would then pay for all the steps.
        void* volatile const block = ::operator new(4'096);
        ::operator delete(block);
    }

private:
    std::vector<std::unique_ptr<replica>> replicas_;
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
