// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Filters for the list of nodes of a registry.
#ifndef PEERKIT_REGISTRY_NODE_QUERY_HPP
#define PEERKIT_REGISTRY_NODE_QUERY_HPP

#include <peerkit/core/detail/name_list.hpp>
#include <peerkit/core/label_filter.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/registry/node_row.hpp>

#include <algorithm>
#include <cstddef>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

/// Selects nodes of a registry. A node must match all filters that are set.
///
/// @par Example
/// @code
/// auto page = logic.list({.role = "db", .status = registry::node_status::online});
/// for (registry::node_row const* node : page.rows) log(node->name());
/// @endcode
struct node_query {
    static constexpr std::size_t max_limit = 10'000; ///< for `limit`

    std::optional<std::string> domain{}; ///< in lower case
    std::string role{};                  ///< a list for `in_name_list`
    label_filter labels{};
    std::optional<node_status> status{};
    std::string found_by{}; ///< the node finds peers in one of these ways: "mdns,etcd" matches "dns+mdns"
    std::string
        name_prefix{}; ///< a beginning of the name, a pattern such as "*-1", or several with commas between them
    std::size_t limit = 1'000;      ///< largest number of nodes in the result
    std::optional<node_id> after{}; ///< continues after this node; see `node_listing::next`
    /// The list ends after this number of nodes was checked, whether they match or not.
    std::size_t most_looked = std::numeric_limits<std::size_t>::max();

    /// Returns true if the node matches all filters.
    [[nodiscard]] bool matches(node_row const& row) const noexcept {
        if (status && row.status != *status) return false;
        if (domain && row.domain != *domain) return false;
        if (!found_by.empty() && !has_way(row.found_by, found_by)) return false;
        wire::record_view const record = row.view();
        if (!begins_with(record.name(), name_prefix)) return false;
        return (role.empty() || has_one_of(role, record.roles())) && labels.matches(record);
    }

private:
    /// @param ways separated by '+'
    [[nodiscard]] static bool has_way(std::string_view ways, std::string_view list) noexcept {
        for (;;) {
            std::size_t const end = ways.find('+');
            if (in_name_list(list, ways.substr(0, end))) return true;
            if (end == std::string_view::npos) return false;
            ways.remove_prefix(end + 1);
        }
    }
    [[nodiscard]] static bool begins_with(std::string_view name, std::string_view list) noexcept {
        for (;;) {
            std::string_view const one = list.substr(0, list.find(','));
            bool const pattern = one.find_first_of("*?") != one.npos;
            if (pattern ? peerkit::detail::matches_glob(one, name) : name.starts_with(one)) return true;
            if (one.size() == list.size()) return false;
            list.remove_prefix(one.size() + 1);
        }
    }
};

/// A page of nodes, in ascending order of their ids. Valid until the registry changes.
struct node_listing {
    std::vector<node_row const*> rows{};
    std::optional<node_id> next{}; ///< value of `node_query::after` for the next page; none: this is the last one
    std::size_t looked = 0;        ///< number of nodes checked

    /// Adds a node if it matches. Call it in ascending order of the ids. Returns false when the page is complete.
    [[nodiscard]] bool offer(node_row const& row, node_query const& query) {
        if (looked == query.most_looked) return false;
        ++looked;
        if (!query.matches(row)) return true;
        if (rows.size() == std::clamp<std::size_t>(query.limit, 1, node_query::max_limit)) {
            next = rows.back()->id;
            return false;
        }
        rows.push_back(&row);
        return true;
    }
};

} // namespace registry
PEERKIT_END_NAMESPACE

#endif
