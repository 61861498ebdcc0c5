// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The records of a map in the order of their keys.
#ifndef PEERKIT_DATA_DETAIL_KEY_INDEX_HPP
#define PEERKIT_DATA_DETAIL_KEY_INDEX_HPP

#include <peerkit/data/detail/record.hpp>
#include <peerkit/data/detail/stored_record.hpp>
#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <iterator>
#include <map>
#include <string>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// Sorted blocks of pointers, which take a quarter of the memory of a `std::set`.
class key_index {
public:
    /// Puts `made` in the place of `before`, which has the same key. Either may be null.
    PEERKIT_DECL void replace(stored_record const* before, stored_record const* made);

    /// Calls `visit(record)` for each key from `first` on, until that returns false.
    template <typename Visit>
    void for_each(record_key first, Visit&& visit) const {
        for (auto at = std::prev(blocks_.upper_bound(first)); at != blocks_.end(); ++at) {
            for (std::size_t i = place_in(at->second, first); i < at->second.size(); ++i) {
                if (!visit(at->second[i]->view())) return;
            }
        }
    }

private:
    static constexpr std::size_t most_in_block = 64;

    using block = std::vector<stored_record const*>;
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

    [[nodiscard]] PEERKIT_DECL static std::size_t place_in(block const& records, record_key key) noexcept;

    std::map<bound, block, in_order> blocks_{{bound{}, block{}}}; ///< the first one always stays
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/impl/key_index.ipp>
#endif

#endif
