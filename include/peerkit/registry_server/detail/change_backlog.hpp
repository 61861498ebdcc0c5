// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Changes that wait for a disk: however long it is away, no more of them than there are nodes.
#ifndef PEERKIT_REGISTRY_SERVER_DETAIL_CHANGE_BACKLOG_HPP
#define PEERKIT_REGISTRY_SERVER_DETAIL_CHANGE_BACKLOG_HPP

#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/registry/change.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <unordered_set>
#include <utility>
#include <variant>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

/// Changes in their order. Where there are many, those that later ones make void are taken out now and then: what is
/// left has the same sum, and is at most twice as much as it has to be. Not thread safe.
class change_backlog {
public:
    /// Fewer are all kept.
    static constexpr std::size_t least = 4'096;

    [[nodiscard]] bool empty() const noexcept { return changes_.empty(); }
    [[nodiscard]] std::span<durable_change const> all() const noexcept { return changes_; }

    void add(durable_change change) {
        changes_.push_back(std::move(change));
        if (changes_.size() < shorten_at_) return;
        shorten();
        shorten_at_ = std::max(least, changes_.size() * 2);
    }
    /// Those that came after the ones here.
    void add(change_backlog&& later) {
        if (changes_.empty()) {
            std::swap(*this, later);
        } else {
            for (durable_change& one : later.changes_) add(std::move(one));
        }
        later.clear();
    }
    void clear() noexcept { *this = {}; }

private:
    /// What the changes behind the one that is looked at leave to be said.
    struct later_changes {
        bool reset = false, at = false, port = false;
        std::unordered_set<node_id> rows{}, figures{};
        std::unordered_set<std::uint64_t> writes{};

        bool counts(row_put const& c) { return !reset && rows.insert(c.row.id).second; }
        bool counts(row_removed const& c) { return !reset && rows.insert(c.gone.id).second; }
        bool counts(row_touched const& c) {
            return !reset && rows.find(c.id) == rows.end() && figures.insert(c.id).second;
        }
        bool counts(table_reset const&) { return !std::exchange(reset, true); }
        bool counts(table_at const&) { return !reset && !std::exchange(at, true); }
        bool counts(write_queued const& c) { return writes.insert(c.number).second; }
        bool counts(write_done const& c) { return writes.insert(c.number).second; }
        bool counts(port_moved const&) { return !std::exchange(port, true); }
    };

    void shorten() {
        later_changes later;
        auto first = changes_.end(); // of those that stay
        for (auto at = changes_.end(); at != changes_.begin();) {
            --at;
            if (!std::visit([&](auto const& c) { return later.counts(c); }, *at)) continue;
            if (--first != at) *first = std::move(*at);
        }
        changes_.erase(changes_.begin(), first);
    }

    std::vector<durable_change> changes_;
    std::size_t shorten_at_ = least;
};

} // namespace registry
PEERKIT_END_NAMESPACE

#endif
