// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The records of a map in the order of their keys.
#ifndef PEERKIT_DATA_DETAIL_KEY_INDEX_HPP
#define PEERKIT_DATA_DETAIL_KEY_INDEX_HPP

#include <peerkit/data/detail/record.hpp>
#include <peerkit/data/detail/stored_record.hpp>
#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <cstdint>
#include <iterator>
#include <map>
#include <string>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// Sorted blocks of pointers, which take half the memory of a `std::set`. Beside each pointer stand the first bytes in
/// which the keys of its block differ, so that a search seldom reads a record.
class key_index {
public:
    /// Puts `made` in the place of `before`, which has the same key. Either may be null.
    PEERKIT_DECL void replace(stored_record const* before, stored_record const* made);

    /// Calls `visit(record)` for each key from `first` on, until that returns false.
    template <typename Visit>
    void for_each(record_key first, Visit&& visit) const {
        auto const begin = std::prev(blocks_.upper_bound(first));
        for (auto at = begin; at != blocks_.end(); ++at) {
            for (std::size_t i = at == begin ? place_in(at->second, first) : 0; i < at->second.slots.size(); ++i) {
                if (!visit(at->second.slots[i].held->view())) return;
            }
        }
    }

private:
    static constexpr std::size_t most_in_block = 64;

    struct slot {
        std::uint64_t head;
        stored_record const* held;
    };
    struct block {
        std::size_t shared; ///< so many bytes are the same in all keys between its bound and the next one
        std::vector<slot> slots;
    };
    /// No key of a block is below its bound.
    struct bound {
        std::string text{};
        bool is_counter = false;

        operator record_key() const noexcept { return {text, is_counter}; } // NOLINT(*-explicit-*)
    };
    struct in_order {
        using is_transparent = void;
        bool operator()(record_key left, record_key right) const noexcept { return left < right; }
    };

    using blocks = std::map<bound, block, in_order>;

    /// Of two keys of a block, the lesser never has the greater head.
    [[nodiscard]] PEERKIT_DECL static std::uint64_t head_of(record_key key, std::size_t shared) noexcept;
    [[nodiscard]] PEERKIT_DECL static std::size_t shared_by(record_key left, record_key right) noexcept;
    [[nodiscard]] PEERKIT_DECL static std::size_t place_in(block const& records, record_key key) noexcept;
    PEERKIT_DECL void divide(blocks::iterator full);
    /// Call it when the next bound has changed.
    PEERKIT_DECL void renew_heads(blocks::iterator of);

    blocks blocks_{{bound{}, block{}}}; ///< the first one always stays
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/impl/key_index.ipp>
#endif

#endif
