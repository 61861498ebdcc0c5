// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The answer of the API to a question for many members, which is sent as their answers arrive.
#ifndef PEERKIT_NET_DETAIL_MEMBER_SURVEY_HPP
#define PEERKIT_NET_DETAIL_MEMBER_SURVEY_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/json_writer.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/core/utf8.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/error.hpp>
#include <peerkit/net/detail/http_server.hpp>
#include <peerkit/net/node_base.hpp>
#include <peerkit/net/node_config.hpp>

#include <algorithm>
#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

class node_base;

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
