// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The rows of a candidate book, found by identity and by address in constant time.
#ifndef PEERKIT_NODE_DETAIL_CANDIDATE_TABLE_HPP
#define PEERKIT_NODE_DETAIL_CANDIDATE_TABLE_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/members/hash_index.hpp>
#include <peerkit/node/detail/known_candidate.hpp>
#include <peerkit/node/provenance_set.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace node {

/// Candidates and their indexes; what goes in and out is for `candidate_book` to decide. A pointer to a row is good
/// until the next `add`. Identities are unique, addresses are not. When a candidate is due, and whether a strategy
/// names it, stands apart from the rest: most candidates of a large cluster just lie there, and are not to be walked
/// through.
class candidate_table {
public:
    /// `hash_key` is a random number that does not leave the node.
    explicit candidate_table(std::uint64_t hash_key) noexcept : hash_key_{hash_key | 1U} {}

    [[nodiscard]] std::size_t size() const noexcept { return used_; }
    /// Candidates that only strangers vouch for.
    [[nodiscard]] std::size_t strangers() const noexcept { return strangers_; }

    /// Null if there is none, and for "no node".
    [[nodiscard]] PEERKIT_DECL known_candidate const* find(node_id const& id) const noexcept;
    [[nodiscard]] known_candidate* find(node_id const& id) noexcept { return row_of(std::as_const(*this).find(id)); }
    /// Some candidate with this address for which `fits(known_candidate const&)` holds.
    template <typename Predicate>
    [[nodiscard]] known_candidate const* find_at(ip_endpoint const& where, Predicate fits) const noexcept {
        known_candidate const* found = nullptr;
        by_place_.find(hash(where), [&](row at) {
            if (rows_[at].has(where) && fits(rows_[at])) found = &rows_[at];
            return found != nullptr;
        });
        return found;
    }
    template <typename Predicate>
    [[nodiscard]] known_candidate* find_at(ip_endpoint const& where, Predicate fits) noexcept {
        return row_of(std::as_const(*this).find_at(where, fits));
    }

    /// In no particular order. `f` may erase the candidate it is given, and changes no other.
    template <typename F>
    void for_each(F&& f) {
        for (std::size_t i = 0; i < rows_.size(); ++i) {
            if (rows_[i].used) f(rows_[i]);
        }
    }
    template <typename F>
    void for_each(F&& f) const {
        for (known_candidate const& entry : rows_) {
            if (entry.used) f(entry);
        }
    }

    /// When the candidate is to be looked at; `never` until somebody says so.
    [[nodiscard]] time_point due(known_candidate const& entry) const noexcept { return notes_[number_of(entry)].due; }
    void set_due(known_candidate const& entry, time_point when) noexcept { notes_[number_of(entry)].due = when; }
    /// The earliest of all.
    [[nodiscard]] PEERKIT_DECL time_point next_due() const noexcept;
    /// Calls `f(known_candidate&)` for those due; `f` changes no other.
    template <typename F>
    void for_each_due(time_point now, F&& f) {
        for (std::size_t i = 0; i < notes_.size(); ++i) {
            if (notes_[i].due <= now && rows_[i].used) f(rows_[i]);
        }
    }
    /// A strategy names the candidate; until `for_each_named` is told otherwise.
    void set_named(known_candidate const& entry) noexcept { notes_[number_of(entry)].named = true; }
    [[nodiscard]] bool is_named(known_candidate const& entry) const noexcept { return notes_[number_of(entry)].named; }
    /// Calls `f(known_candidate&)`, which may erase it, for those that strategies name; if it gives false, they do so
    /// no longer.
    template <typename F>
    void for_each_named(F&& f) {
        for (std::size_t i = 0; i < notes_.size(); ++i) {
            if (notes_[i].named) notes_[i].named = f(rows_[i]);
        }
    }

    /// A candidate without addresses, which the caller gives it before anything else. As with everything here, a failed
    /// allocation changes nothing.
    [[nodiscard]] PEERKIT_DECL known_candidate& add(trust standing);
    PEERKIT_DECL void erase(known_candidate& entry) noexcept;
    /// The candidate had none, and no other has this one.
    PEERKIT_DECL void set_id(known_candidate& entry, node_id const& id);
    PEERKIT_DECL void erase_id(known_candidate& entry) noexcept;
    /// The candidate does not have the address yet.
    PEERKIT_DECL known_place& add_place(known_candidate& entry, known_place const& place);
    PEERKIT_DECL void erase_place(known_candidate& entry, std::size_t i) noexcept;
    /// To be called after the addresses of a candidate or their sources have changed.
    PEERKIT_DECL void settle(known_candidate& entry) noexcept;

    /// 0, or: 43 a count is wrong; 44 a candidate without address or with too many; 45 one that is not found by its
    /// address, or 46 by its identity; 47 the indexes hold something else besides; 48 its sources or its standing are
    /// not those of its addresses.
    [[nodiscard]] PEERKIT_DECL int check_invariants() const noexcept;

private:
    using row = std::uint32_t;
    struct note {
        time_point due = never;
        bool named = false;
    };

    /// Makes room in `column` for one row more than there are.
    template <typename T>
    void reserve_row(std::vector<T>& column) {
        if (column.capacity() <= rows_.size()) column.reserve(std::max<std::size_t>(rows_.size() * 2, 8));
    }
    [[nodiscard]] row number_of(known_candidate const& entry) const noexcept {
        return static_cast<row>(&entry - rows_.data());
    }
    [[nodiscard]] known_candidate* row_of(known_candidate const* entry) noexcept {
        return entry == nullptr ? nullptr : &rows_[number_of(*entry)];
    }
    [[nodiscard]] PEERKIT_DECL std::uint64_t mix(std::uint64_t word, std::uint64_t more) const noexcept;
    [[nodiscard]] PEERKIT_DECL std::uint64_t hash(node_id const& id) const noexcept;
    [[nodiscard]] PEERKIT_DECL std::uint64_t hash(ip_endpoint const& where) const noexcept;

    std::uint64_t hash_key_;
    std::vector<known_candidate> rows_;
    std::vector<note> notes_; ///< one for each row
    std::vector<row> free_;
    membership::detail::hash_index<row> by_id_;
    membership::detail::hash_index<row> by_place_;
    std::size_t used_ = 0;
    std::size_t strangers_ = 0;
};

} // namespace node
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/detail/candidate_table.ipp>
#endif

#endif
