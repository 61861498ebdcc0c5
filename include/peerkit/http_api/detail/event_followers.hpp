// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Sends events to the clients of the API as they happen.
#ifndef PEERKIT_HTTP_API_DETAIL_EVENT_FOLLOWERS_HPP
#define PEERKIT_HTTP_API_DETAIL_EVENT_FOLLOWERS_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/http/detail/http_server.hpp>
#include <peerkit/http_api/detail/api_router.hpp>

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// Which clients get an event.
enum class event_audience : std::uint8_t {
    all,
    readers, ///< those that may read entries, messages and log lines
};

/// Sends each event to all clients, in the format that browsers read with `EventSource`. A client that reconnects names
/// the event that it received last, and gets the later ones that are still kept. Each event is written once for all
/// clients. A client that reads too slowly is disconnected. Membership changes have a history of their own.
class event_followers {
public:
    static constexpr std::size_t most_kept = 256;
    static constexpr std::size_t max_kept_membership_changes = 1024;

    /// @param run distinguishes the events of this process from those of an earlier one
    event_followers(std::size_t most, std::uint64_t run) noexcept : most_{most}, run_{run} {}

    /// Sends the events after `last_seen` that are kept, and all later ones. A `lagged` event comes first if some are
    /// no longer kept, or if `last_seen` is not an id of this run.
    /// @param hidden why the client does not get the events for `event_audience::readers`, as data of the event
    /// `hidden`; empty: it gets them
    /// @param polls ends the response after the kept events, so that the client does not count as a follower
    PEERKIT_DECL void add(http_responder to, std::string_view last_seen, std::string_view hidden = {},
                          bool polls = false);
    /// Sends an event, and keeps it for clients that come later.
    /// @param data one line
    PEERKIT_DECL void publish(std::string_view kind, std::string_view data, event_audience to,
                              bool is_membership_change = false);
    /// Sends an event to all clients that follow now.
    void publish_now(std::string_view kind, std::string_view data) {
        if (!open_.empty()) send(std::make_shared<std::string const>(text_of(kind, data)), event_audience::all);
    }
    [[nodiscard]] std::size_t size() const noexcept { return open_.size(); }
    void clear() noexcept { open_.clear(); }

private:
    struct kept_event {
        std::uint64_t number = 0;
        http_stream::piece text;
        event_audience to = event_audience::all;
    };
    struct follower {
        http_stream stream;
        bool reads = false; ///< also the events for `event_audience::readers`
    };
    [[nodiscard]] static std::string text_of(std::string_view kind, std::string_view data) {
        std::string text = "event: ";
        return (((text += kind) += "\ndata: ") += data) += "\n\n";
    }
    [[nodiscard]] std::string id_line(std::uint64_t number) const {
        return "id: " + std::to_string(run_) + "-" + std::to_string(number) + "\n";
    }
    /// Returns the number of the event with this id, or none if this run has not sent it.
    [[nodiscard]] PEERKIT_DECL std::optional<std::uint64_t> number_of(std::string_view id) const;
    /// Returns the kept events after the one numbered `seen`, in order.
    [[nodiscard]] PEERKIT_DECL std::vector<kept_event> kept_after(std::uint64_t seen) const;
    /// Returns the `lagged` event for a client that has missed `count` events, or an unknown number.
    [[nodiscard]] PEERKIT_DECL static std::string lagged_text(std::optional<std::uint64_t> count);
    PEERKIT_DECL void send(http_stream::piece const& what, event_audience to);

    std::size_t most_;
    std::uint64_t run_;
    std::uint64_t number_ = 0;
    std::uint64_t last_dropped_ = 0;         ///< the newest event that is no longer kept
    std::uint64_t last_dropped_for_all_ = 0; ///< the same among those for `event_audience::all`
    std::deque<kept_event> membership_changes_, other_events_;
    std::vector<follower> open_;
};

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/http_api/detail/event_followers.ipp>
#endif

#endif
