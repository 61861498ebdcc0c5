// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The entries that an application sets before its node starts.
#ifndef PEERKIT_NODE_IO_INITIAL_ENTRIES_HPP
#define PEERKIT_NODE_IO_INITIAL_ENTRIES_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/node/node_core.hpp>

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Holds puts and erasures until the node can sign them. They are checked at once, so that applying them succeeds.
class initial_entries {
public:
    [[nodiscard]] result<void> put(std::string_view key, byte_view value, bool is_for_session) {
        gossip::detail::entry_totals others;
        for (auto const& [other_key, other] : entries_) {
            if (other_key == key) continue;
            ++others.count;
            others.bytes += wire::entry_view::size_of(other_key, other.value.size(), other.is_for_session);
        }
        if (auto ok = gossip::detail::check_own_entry(key, value.size(), is_for_session, others); !ok) return ok;
        entries_[std::string{key}] = {std::string{as_text(value)}, is_for_session};
        erased_.erase(std::string{key});
        return {};
    }
    /// Like `node_core::erase`, this also applies to an entry that is recovered from the cluster later.
    [[nodiscard]] result<void> erase(std::string_view key) {
        erased_.emplace(key);
        if (entries_.erase(std::string{key}) == 0) return fail(core_error::not_found, 0, "entry");
        return {};
    }
    /// Call once, on a node that has just started.
    void apply(peerkit::node::node_core& logic, time_point now) {
        for (std::string const& key : std::exchange(erased_, {})) (void)logic.erase(key, now);
        for (auto const& [key, entry] : std::exchange(entries_, {})) {
            byte_view const value = as_bytes(entry.value);
            (void)(entry.is_for_session ? logic.put_for_session(key, value, now) : logic.put(key, value, now));
        }
    }

private:
    struct pending_entry {
        std::string value;
        bool is_for_session = false;
    };

    std::map<std::string, pending_entry> entries_;
    std::set<std::string> erased_;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
