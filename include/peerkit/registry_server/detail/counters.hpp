// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Counters of what a registry has done and refused.
#ifndef PEERKIT_REGISTRY_SERVER_DETAIL_COUNTERS_HPP
#define PEERKIT_REGISTRY_SERVER_DETAIL_COUNTERS_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/registry/error.hpp>

#include <array>
#include <cstddef>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

/// What a registry has done and refused since its start.
struct registry_counters {
    std::uint64_t registered = 0; ///< new nodes
    std::uint64_t changed = 0;    ///< nodes with a new announcement
    std::uint64_t refreshed = 0;  ///< registrations that changed nothing
    std::uint64_t heartbeats = 0;
    std::uint64_t removed = 0; ///< nodes that have left
    std::uint64_t offline = 0; ///< nodes set offline
    std::uint64_t expired = 0; ///< offline nodes that were removed
    std::uint64_t evicted = 0; ///< nodes removed because the table was full

    std::uint64_t queued = 0;         ///< writes queued for the root
    std::uint64_t replayed = 0;       ///< queued writes that the root has accepted
    std::uint64_t replay_refused = 0; ///< queued writes that the root has refused
    std::uint64_t pages = 0;          ///< pages of changes received from the root
    std::uint64_t snapshots = 0;      ///< full copies fetched from the root
    std::uint64_t divergences = 0;    ///< copies whose hash differed from that of the root
    std::uint64_t root_failures = 0;  ///< requests that the root did not answer
    std::uint64_t beats_refused = 0;  ///< forwarded heartbeats that the root has refused
    std::uint64_t left_out = 0;       ///< stored or received rows that are damaged or have a wrong signature

    /// Refused requests by reason; see `refusals`.
    std::array<std::uint64_t, detail::error_rows.size() + 1> refused{};

    /// Counts a refusal and returns `what`.
    error const& refuse(error const& what) noexcept {
        if (auto const known = as_registry_error(what)) ++refused[static_cast<std::size_t>(*known)];
        return what;
    }
    /// Returns how many requests were refused for this reason.
    [[nodiscard]] std::uint64_t refusals(registry_error why) const noexcept {
        return refused[static_cast<std::size_t>(why)];
    }
    /// Calls `f(name, count)` for each counter except the refusals.
    ///
    /// @par Example
    /// @code
    /// logic.counters().for_each([](std::string_view name, std::uint64_t count) { log(name, count); });
    /// @endcode
    template <typename F>
    void for_each(F&& f) const {
        f("registered", registered), f("changed", changed), f("refreshed", refreshed), f("heartbeats", heartbeats);
        f("removed", removed), f("offline", offline), f("expired", expired), f("evicted", evicted);
        f("queued", queued), f("replayed", replayed), f("replay_refused", replay_refused), f("pages", pages);
        f("snapshots", snapshots), f("divergences", divergences), f("root_failures", root_failures);
        f("beats_refused", beats_refused), f("left_out", left_out);
    }
};

} // namespace registry
PEERKIT_END_NAMESPACE

#endif
