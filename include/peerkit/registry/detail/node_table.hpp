// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The nodes of a registry, and what has changed since a version.
#ifndef PEERKIT_REGISTRY_DETAIL_NODE_TABLE_HPP
#define PEERKIT_REGISTRY_DETAIL_NODE_TABLE_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/detail/word_hash.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/registry/change.hpp>
#include <peerkit/registry/error.hpp>
#include <peerkit/registry/node_query.hpp>
#include <peerkit/registry/node_row.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

/// The nodes of a registry, and the tombstones of nodes that were removed. `registry_logic::table` returns it.
///
/// Each change gives the table a new version, which the changed row or tombstone keeps. So a replica that names its
/// last version gets only what has changed since, unless tombstones were forgotten in the meantime.
///
/// `list`, `write_all` and the `for_each` functions go through all nodes. All others use indexes. Not thread-safe.
///
/// @par Example
/// @code
/// registry::node_table const& table = logic.table();
/// if (registry::node_row const* row = table.find_name("example.org", "node7")) log(row->id, row->status);
/// table.for_each([](registry::node_row const& row) { log(row.name()); });
/// @endcode
class node_table {
public:
    /// Limits of a `node_table`.
    struct options {
        std::size_t max_rows = 100'000;
        std::size_t max_removals = 20'000; ///< tombstones; the oldest ones are forgotten first
        std::size_t max_refused = 100;     ///< rows with a wrong signature that a replica tolerates
    };

    /// Makes an empty table.
    node_table(options const& caps, std::uint64_t epoch) noexcept : caps_{caps}, epoch_{epoch} {}
    // The indexes lead to rows of this very table.
    node_table(node_table const&) = delete;
    node_table& operator=(node_table const&) = delete;
    node_table(node_table&&) = default;
    node_table& operator=(node_table&&) = default;
    ~node_table() = default;

    /// Returns the number of nodes.
    [[nodiscard]] std::size_t size() const noexcept { return rows_.size(); }
    /// Returns the number of nodes that are online.
    [[nodiscard]] std::size_t online() const noexcept { return online_; }
    /// Returns true if no further node can be added.
    [[nodiscard]] bool full() const noexcept { return rows_.size() >= caps_.max_rows; }
    /// Returns the epoch. Versions can be compared only within the same epoch.
    [[nodiscard]] std::uint64_t epoch() const noexcept { return epoch_; }
    /// Returns the version, which is the number of the last change.
    [[nodiscard]] std::uint64_t version() const noexcept { return version_; }
    /// Returns the version of the last forgotten tombstone.
    [[nodiscard]] std::uint64_t floor() const noexcept { return floor_; }
    /// Returns the version of the last change in this domain, or a later version.
    [[nodiscard]] std::uint64_t changed(std::string_view domain) const noexcept { return changed_[place_of(domain)]; }
    /// Returns a hash of all rows. Tables with the same rows have the same hash.
    [[nodiscard]] std::uint64_t hash() const noexcept { return hash_; }

    /// Returns the row of a node, or null. Valid until that row is changed or removed.
    /// @{
    [[nodiscard]] PEERKIT_DECL node_row const* find(node_id const& id) const noexcept;
    [[nodiscard]] PEERKIT_DECL node_row const* find_name(std::string_view domain, std::string_view name) const;
    /// @}
    /// Returns the tombstone of a removed node, or null.
    [[nodiscard]] PEERKIT_DECL tombstone const* find_removed(node_id const& id) const noexcept;
    /// Returns the tombstone for which a name is reserved, or null: its node has expired, less than `hold` ago.
    [[nodiscard]] PEERKIT_DECL tombstone const* find_held_name(std::string_view domain, std::string_view name,
                                                               time_point now, duration hold) const;

    /// Adds or replaces a row, gives it the next version, and returns the stored row.
    ///
    /// @par Errors
    /// `table_full`.
    PEERKIT_DECL result<node_row const*> put(node_row row);
    /// Removes a row and returns its tombstone, or null if there is no such row.
    /// @param expired false if the node has left by itself
    PEERKIT_DECL tombstone const* remove(node_id const& id, moment const& at, bool expired = false);
    /// Frees the name of a removed node and returns its tombstone, or null if there is none with this name.
    PEERKIT_DECL tombstone const* release_name(std::string_view domain, std::string_view name, time_point now);
    /// Stores the figures of a heartbeat. This makes no new version. Returns false if there is no such row.
    PEERKIT_DECL bool touch(row_touched const& figures) noexcept;
    /// Forgets tombstones that are older than `keep`. Returns true if there were any.
    PEERKIT_DECL bool forget_removals(time_point now, duration keep);

    /// Returns a page of the changes since `from`: at least one, at most `max_rows` rows and tombstones with about
    /// `max_bytes` bytes.
    ///
    /// @par Errors
    /// `snapshot_needed` if the epoch differs, the version is newer than the table, or tombstones since then were
    /// forgotten.
    [[nodiscard]] PEERKIT_DECL result<change_view> read(change_cursor from, std::size_t max_rows,
                                                        std::size_t max_bytes) const;
    /// Applies a page that another table has returned from `read` for this table's version. Does not check signatures.
    /// A row in `change_page::refused` does not replace the present row of its node.
    ///
    /// @par Errors
    /// `snapshot_needed` if the page does not continue this table; `malformed` if its versions are not in order;
    /// `table_full`; `bad_record` if more than `max_refused` rows are refused. The table has not changed then. After
    /// `wrong_content` the page is applied, but the table differs from the other one.
    PEERKIT_DECL result<void> apply(change_page&& page, time_point now);
    /// Replaces the content by a stored state.
    ///
    /// @par Errors
    /// As `apply`. The table is empty then.
    PEERKIT_DECL result<void> restore(saved_state&& saved, moment const& at);
    /// Forgets tombstones up to a version.
    PEERKIT_DECL void raise_floor(std::uint64_t to);
    /// Sets a new epoch and forgets all tombstones, so that each replica has to fetch everything.
    void begin_epoch(std::uint64_t epoch) {
        epoch_ = epoch;
        raise_floor(version_);
    }

    /// Appends changes that store the whole table in place of what is stored.
    /// @param follows true if this registry is a replica
    PEERKIT_DECL void write_all(bool follows, std::vector<durable_change>& to) const;
    /// Returns the number of nodes whose latest row was refused.
    [[nodiscard]] std::size_t refused() const noexcept { return refused_.size(); }

    /// Returns a page of the nodes that match a query, in the order of their ids.
    [[nodiscard]] PEERKIT_DECL node_listing list(node_query const& query) const;
    /// Calls `f(row)` for each row, in the order of their ids.
    template <typename F>
    void for_each(F&& f) const {
        for (auto const& [id, held] : rows_) f(held.row);
    }
    /// Calls `f(row)` for each row whose id is greater than `after`, until `f` returns false.
    template <typename F>
    void for_each_behind(std::optional<node_id> const& after, F&& f) const {
        for (auto at = after ? rows_.upper_bound(*after) : rows_.begin(); at != rows_.end(); ++at) {
            if (!f(at->second.row)) return;
        }
    }
    /// Calls `f(tombstone)` for each removed node that is remembered, in the order of their removal.
    template <typename F>
    void for_each_removed(F&& f) const {
        for (auto const& [version, held] : removed_) f(held.gone);
    }

private:
    friend struct node_table_audit; // of the tests

    /// What a row takes in a page beside its record, roughly.
    static constexpr std::size_t overhead = 300;
    static constexpr std::size_t domains = 256;

    struct held_row {
        node_row row;
        std::uint64_t hash = 0;
    };
    struct held_removal {
        tombstone gone;
        time_point at;
    };
    using row_map = std::map<node_id, held_row>;
    using removal_map = std::map<std::uint64_t, held_removal>;

    /// A name and its domain.
    using full_name = std::pair<std::string_view, std::string_view>;

    [[nodiscard]] static full_name name_of(node_row const& row) noexcept { return {row.name(), row.domain}; }

    /// Rows by name, which they hold themselves.
    struct by_name {
        using is_transparent = void;

        [[nodiscard]] static full_name of(row_map::const_iterator at) noexcept { return name_of(at->second.row); }

        [[nodiscard]] static full_name of(full_name const& name) noexcept { return name; }
        template <typename A, typename B>
        [[nodiscard]] bool operator()(A const& a, B const& b) const noexcept {
            return of(a) < of(b);
        }
    };

    [[nodiscard]] PEERKIT_DECL static std::string name_key(std::string_view domain, std::string_view name);
    [[nodiscard]] PEERKIT_DECL static std::size_t place_of(std::string_view domain) noexcept;
    [[nodiscard]] PEERKIT_DECL static result<void> check_order(change_page const& page) noexcept;
    PEERKIT_DECL node_row const* store(node_row&& row, row_map::iterator found);
    PEERKIT_DECL void unlink(row_map::iterator at);
    PEERKIT_DECL void erase(row_map::iterator at);
    PEERKIT_DECL tombstone const* bury(tombstone&& gone, time_point now);
    PEERKIT_DECL void exhume(removal_map::iterator at);
    PEERKIT_DECL void forget_oldest();

    options caps_;
    std::uint64_t epoch_;
    std::uint64_t version_ = 0;
    std::uint64_t floor_ = 0;
    std::uint64_t hash_ = 0;
    std::size_t online_ = 0;
    std::array<std::uint64_t, domains> changed_{};
    row_map rows_;
    std::map<std::uint64_t, row_map::iterator> versions_;
    std::set<row_map::iterator, by_name> names_;
    removal_map removed_;
    std::map<node_id, std::uint64_t> removed_ids_;
    /// The newest removal of each name; none where that node came back: nobody else's hold of the name is newer.
    std::map<std::string, std::uint64_t> removed_names_;
    std::map<node_id, std::uint64_t> refused_; ///< what the other table's hash has more for each
};

} // namespace registry
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/registry/detail/node_table.ipp>
#endif

#endif
