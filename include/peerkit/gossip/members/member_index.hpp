// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The contents of a member snapshot: its rows, and an inverted index over them.
#ifndef PEERKIT_GOSSIP_MEMBERS_MEMBER_INDEX_HPP
#define PEERKIT_GOSSIP_MEMBERS_MEMBER_INDEX_HPP

#include <peerkit/core/detail/prefetch.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_query.hpp>
#include <peerkit/gossip/member_table.hpp>
#include <peerkit/gossip/members/edition.hpp>
#include <peerkit/gossip/members/member_terms.hpp>
#include <peerkit/gossip/members/persistent_array.hpp>
#include <peerkit/gossip/members/persistent_set.hpp>
#include <peerkit/gossip/members/snapshot_row.hpp>

#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace membership {

/// The rows of a member table, indexed by `term` and by entry key. It is a persistent data structure: a change costs
/// O(log n) and leaves every copy as it was, so other threads can read copies without a lock.
class member_index {
    struct posting {
        std::uint32_t key = 0;     ///< `term::with`
        std::uint32_t id_bits = 0; ///< the start of the member's id
        slot at = no_slot;

        [[nodiscard]] friend auto operator<=>(posting const&, posting const&) noexcept = default;
    };

public:
    /// The members that have a term, by fitness and then by id. Valid as long as the index does not change.
    class postings {
    public:
        [[nodiscard]] std::size_t size() const noexcept { return last_ - first_; }
        [[nodiscard]] bool empty() const noexcept { return first_ == last_; }
        /// Takes O(log n).
        [[nodiscard]] slot operator[](std::size_t i) const noexcept { return (*all_)[first_ + i].at; }
        /// Calls `f(slot)`.
        template <typename F>
        void for_each(F const& f) const {
            all_->for_each(first_, last_, [&](posting const& listed) { f(listed.at); });
        }

    private:
        friend member_index;
        postings(detail::persistent_set<posting> const& all, std::size_t first, std::size_t last) noexcept
            : all_{&all}, first_{first}, last_{last} {}

        detail::persistent_set<posting> const* all_;
        std::size_t first_, last_;
    };

    /// Replaces the row in a slot; an empty row frees it.
    PEERKIT_DECL void set(slot at, snapshot_row row, detail::edition batch);

    /// Indexes the optional terms too, from now on.
    PEERKIT_DECL void add_optional_terms(detail::edition batch);
    [[nodiscard]] bool has_optional_terms() const noexcept { return has_optional_terms_; }

    /// Returns a slot above those of all members.
    [[nodiscard]] slot end() const noexcept { return static_cast<slot>(rows_.end()); }
    /// Returns null for a free slot.
    [[nodiscard]] snapshot_row const* row(slot at) const noexcept {
        snapshot_row const* const found = rows_.find(at);
        return found != nullptr && found->record_bytes ? found : nullptr;
    }
    /// The slot must be in use.
    [[nodiscard]] snapshot_row const& operator[](slot at) const noexcept { return *rows_.find(at); }
    [[nodiscard]] slot own_slot() const noexcept { return self_; }

    /// Returns a member's slot, or `no_slot`.
    [[nodiscard]] PEERKIT_DECL slot find(short_id key) const noexcept;
    /// For a term that is not indexed, it returns all members of that fitness.
    [[nodiscard]] PEERKIT_DECL postings find(term wanted, fitness best = fitness::stable,
                                             fitness worst = fitness::left) const noexcept;
    /// Returns the members of one fitness whose id begins like this one.
    [[nodiscard]] PEERKIT_DECL postings find(short_id key, fitness level) const noexcept;
    /// Returns the slots of all members that may match a query, in ascending order. Returns nothing if the index
    /// excludes so few that a scan is faster.
    [[nodiscard]] PEERKIT_DECL std::optional<std::vector<slot>> candidates(gossip::member_query const& query) const;
    /// The same for the members that have an entry whose key begins with `prefix`.
    [[nodiscard]] PEERKIT_DECL std::optional<std::vector<slot>> entry_owners(std::string_view prefix) const;

    /// Calls `f(snapshot_row const&)` for each member, in the order of their slots.
    template <typename F>
    void for_each_row(F const& f) const {
        rows_.for_each_run([&](std::span<snapshot_row const> rows) {
            // Records are scattered over the heap, and loading them one by one would take most of the time.
            for (snapshot_row const& next : rows) prefetch(next.record_bytes.data());
            for (snapshot_row const& next : rows) {
                if (next.record_bytes) f(next);
            }
        });
    }
    /// Calls `f(slot)` for each slot whose row differs from that in `other`. The cost follows the number of changes
    /// if one index descends from the other.
    template <typename F>
    void for_each_difference(member_index const& other, F const& f) const {
        rows_.for_each_unshared(other.rows_, [&](std::size_t index) {
            auto const at = static_cast<slot>(index);
            snapshot_row const *const ours = row(at), *const theirs = other.row(at);
            if (ours != theirs && (ours == nullptr || theirs == nullptr || *ours != *theirs)) f(at);
        });
    }

private:
    struct entry_posting {
        std::byte const* entry = nullptr; ///< kept alive by the row
        slot at = no_slot;

        [[nodiscard]] std::string_view key() const noexcept {
            return wire::entry_view::trusted(shared_bytes::bytes_at(entry)).key();
        }
        [[nodiscard]] friend bool operator<(entry_posting const& left, entry_posting const& right) noexcept {
            int const order = left.key().compare(right.key());
            return order != 0 ? order < 0 : left.at < right.at;
        }
    };
    struct rank_range {
        std::size_t first = 0, last = 0;
    };

    /// Sorted, without duplicates.
    [[nodiscard]] PEERKIT_DECL static std::vector<posting> postings_of(slot at, snapshot_row const& row,
                                                                       bool with_optional);
    PEERKIT_DECL void update_terms(std::vector<posting> const& had, std::vector<posting> const& has,
                                   detail::edition batch);
    PEERKIT_DECL void update_entries(slot at, snapshot_row const& before, snapshot_row const& after,
                                     detail::edition batch);
    [[nodiscard]] PEERKIT_DECL rank_range find_entries(std::string_view text, bool is_prefix) const noexcept;
    [[nodiscard]] PEERKIT_DECL std::vector<slot> owners(rank_range entries) const;
    /// Collecting and sorting a slot costs several times as much as rejecting a member.
    [[nodiscard]] std::size_t max_candidates() const noexcept { return rows_.end() / 4; }

    detail::persistent_array<snapshot_row> rows_;
    detail::persistent_set<posting> terms_;
    detail::persistent_set<entry_posting> entries_;
    slot self_ = no_slot;
    bool has_optional_terms_ = false;
};

} // namespace membership
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/members/member_index.ipp>
#endif

#endif
