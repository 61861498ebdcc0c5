// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// One small value per slot of the member table, for what few members have or does not fit their rows.
#ifndef PEERKIT_GOSSIP_MEMBERS_SLOT_COLUMN_HPP
#define PEERKIT_GOSSIP_MEMBERS_SLOT_COLUMN_HPP

#include <peerkit/core/detail/prefetch.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_table.hpp>
#include <peerkit/gossip/members/plain_vector.hpp>

#include <algorithm>
#include <cstddef>
#include <type_traits>

PEERKIT_BEGIN_NAMESPACE
namespace membership {

/// Values are zero until they are set. Grows by a sixteenth with the highest slot that was set, so that a value costs
/// little more than its size. Not thread safe.
template <typename T>
    requires std::is_trivially_copyable_v<T>
class slot_column {
public:
    [[nodiscard]] T operator[](slot at) const noexcept { return at < values_.size() ? values_[at] : T{}; }
    void set(slot at, T value) {
        if (at >= values_.size()) {
            if (value == T{}) return;
            std::size_t const slots =
                std::max<std::size_t>(at, values_.size() + values_.size() / 16) / block * block + block;
            values_.fill_up(slots, T{});
        }
        values_[at] = value;
    }
    /// Loads ahead of a call for that slot.
    void expect(slot at) const noexcept {
        if (at < values_.size()) prefetch(&values_[at]);
    }
    /// The slot is somebody else's from now on.
    void clear(slot at) noexcept {
        if (at < values_.size()) values_[at] = T{};
    }

private:
    static constexpr std::size_t block = 256;

    detail::plain_vector<T> values_;
};

} // namespace membership
PEERKIT_END_NAMESPACE

#endif
