// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Answers of the API that are sent piece by piece: events as they happen, and what many members answer to a question.
#ifndef PEERKIT_NET_DETAIL_API_STREAMS_HPP
#define PEERKIT_NET_DETAIL_API_STREAMS_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/json_writer.hpp>
#include <peerkit/core/utf8.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/net/detail/api_router.hpp>
#include <peerkit/net/detail/http_server.hpp>
#include <peerkit/net/node_base.hpp>
#include <peerkit/net/node_config.hpp>

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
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
/// clients. A client that reads too slowly is disconnected.
class event_followers {
public:
    static constexpr std::size_t most_kept = 256;

    /// @param run distinguishes the events of this process from those of an earlier one
    event_followers(std::size_t most, std::uint64_t run) noexcept : most_{most}, run_{run} {}

    /// Sends the events after `last_seen` that are kept, and all later ones.
    /// @param hidden why the client does not get the events for `event_audience::readers`, as data of the event
    /// `hidden`; empty: it gets them
    void add(http_responder to, std::string_view last_seen, std::string_view hidden = {}) {
        std::erase_if(open_, [](follower const& one) { return !one.stream.open(); });
        if (open_.size() >= most_) { // a stream that ends at once, which closes the connection
            (void)to.stream(
                api_error(503, std::to_string(most_) + " clients follow the events already; close one of them"));
            return;
        }
        std::uint64_t seen = 0;
        std::string const run = std::to_string(run_) + "-";
        if (last_seen.starts_with(run))
            (void)std::from_chars(last_seen.data() + run.size(), last_seen.data() + last_seen.size(), seen);
        std::string begin = "retry: 1000\n\n";
        if (!hidden.empty()) begin += text_of("hidden", hidden);
        std::vector<http_stream::piece> missed;
        for (kept_event const& one : kept_) {
            if (one.number > seen && (hidden.empty() || one.to == event_audience::all)) missed.push_back(one.text);
        }
        http_response head{200, "text/event-stream", {{"Cache-Control", "no-store"}}, std::move(begin)};
        open_.push_back({to.stream(std::move(head), std::move(missed)), hidden.empty()});
    }
    /// Sends an event, and keeps it for clients that come later.
    /// @param data one line
    void publish(std::string_view kind, std::string_view data, event_audience to) {
        std::string const id = "id: " + std::to_string(run_) + "-" + std::to_string(++number_) + "\n";
        auto const piece = std::make_shared<std::string const>(id + text_of(kind, data));
        if (kept_.size() == most_kept) kept_.pop_front();
        kept_.push_back({number_, piece, to});
        send(piece, to);
    }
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
    void send(http_stream::piece const& what, event_audience to) {
        std::erase_if(open_, [&](follower& one) {
            bool const gets = one.reads || to == event_audience::all;
            return gets ? !one.stream.send(what) : !one.stream.open();
        });
    }

    std::size_t most_;
    std::uint64_t run_;
    std::uint64_t number_ = 0;
    std::deque<kept_event> kept_;
    std::vector<follower> open_;
};

/// Sends a request to many members. Writes a line of JSON for each member, with its answer or the error, and a last
/// line with the number of answers. Ends early if the client closes the connection.
class member_survey : public std::enable_shared_from_this<member_survey> {
public:
    struct question {
        std::string topic;
        std::string payload;
        duration timeout;
    };

    /// @param by points to null once the node must not be used any more
    member_survey(std::shared_ptr<node_base* const> by, std::vector<member_info> members, question asked,
                  http_stream to)
        : by_{std::move(by)}, members_{std::move(members)}, asked_{std::move(asked)}, to_{std::move(to)} {}

    void begin() {
        std::size_t const first = std::min(most_at_once, members_.size());
        if (first == 0)
            (void)to_.send(line_of(std::move(json_writer{}.open('{').field("asked", 0).field("answered", 0))));
        for (std::size_t i = 0; i < first; ++i) ask_next();
    }

private:
    [[nodiscard]] static http_stream::piece line_of(json_writer out) {
        return std::make_shared<std::string const>(std::move(out.close('}')).text() + "\n");
    }

    static constexpr std::size_t most_at_once = 64; ///< a quarter of the requests that a node has under way

    void ask_next() {
        if (*by_ == nullptr || next_ == members_.size() || !to_.open()) return;
        member_info const& member = members_[next_++];
        (*by_)->request(member.id, asked_.topic, as_bytes(asked_.payload), asked_.timeout,
                        [self = shared_from_this(), &member](result<std::vector<std::byte>> answer) {
                            self->take(member, answer);
                            self->ask_next();
                        });
    }
    void take(member_info const& from, result<std::vector<std::byte>> const& answer) {
        json_writer out;
        // A member that has no handler, or one that fails, has received the request as well.
        bool const reached = answer || answer.error() == gossip::gossip_error::request_refused ||
                             answer.error() == gossip::gossip_error::request_failed;
        out.open('{').field("name", from.name).field("id", from.id.to_string()).field("reached", reached);
        if (!answer) {
            out.field("error", answer.error().message());
        } else if (std::string_view const text = as_text(*answer); !find_invalid_utf8(text)) {
            out.field("answer", text);
        } else {
            out.key("answer_base64").base64(*answer);
        }
        (void)to_.send(line_of(std::move(out)));
        answered_ += answer ? 1U : 0U;
        if (++ended_ < members_.size()) return;
        json_writer sum;
        sum.open('{').field("asked", members_.size()).field("answered", answered_);
        (void)to_.send(line_of(std::move(sum)));
    }

    std::shared_ptr<node_base* const> by_;
    std::vector<member_info> members_;
    question asked_;
    http_stream to_;
    std::size_t next_ = 0;
    std::size_t ended_ = 0;
    std::size_t answered_ = 0;
};

} // namespace net
PEERKIT_END_NAMESPACE

#endif
