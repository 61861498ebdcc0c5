// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What a registry wants its host to do: store changes, send answers, ask the root.
#ifndef PEERKIT_REGISTRY_SERVER_OUTBOX_HPP
#define PEERKIT_REGISTRY_SERVER_OUTBOX_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/registry/change.hpp>
#include <peerkit/registry/request.hpp>
#include <peerkit/registry_server/detail/queued_write.hpp>

#include <cstdint>
#include <variant>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

/// Request the changes of the root: `GET /api/changes`, or `GET /api/snapshot` if `everything` is set.
struct fetch_changes {
    std::uint64_t number = 0;
    bool everything = false;
    change_cursor cursor{};
    duration wait{}; ///< for which the root may wait for a change
    duration timeout{};
};
/// Forward a write to the root.
struct forward_write {
    queued_write write{};
    duration timeout{};
};
/// Forward heartbeats to the root: `POST /api/heartbeats`. The list can be empty.
struct forward_beats {
    std::uint64_t number = 0;
    std::vector<node_id> nodes{};
    duration timeout{};
};

/// A request to the root. Answer each with exactly one call: `on_page`, `on_forwarded` or `on_beats_forwarded` of
/// `registry_logic`. Use the error `root_unavailable` if the root does not answer in time.
using root_request = std::variant<fetch_changes, forward_write, forward_beats>;

/// What the functions of `registry_logic` want done. After each call, store all changes in one transaction, then send
/// the answers, then start the requests, then clear the outbox.
///
/// @par Example
/// @code
/// registry::registry_outbox outbox;
/// logic.poll(at, outbox);
/// save(outbox.changes);
/// for (registry::late_answer const& one : outbox.answers) send(api.respond(one.answer, at));
/// outbox.clear();
/// @endcode
struct registry_outbox {
    std::vector<durable_change> changes{};
    std::vector<late_answer> answers{};
    std::vector<root_request> requests{};

    /// Returns true if there is nothing to do.
    [[nodiscard]] bool empty() const noexcept { return changes.empty() && answers.empty() && requests.empty(); }
    /// Removes everything.
    void clear() noexcept { changes.clear(), answers.clear(), requests.clear(); }
};

} // namespace registry
PEERKIT_END_NAMESPACE

#endif
