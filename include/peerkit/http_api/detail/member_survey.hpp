// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The answer of the API to a question for many members, which is sent as their answers arrive.
#ifndef PEERKIT_HTTP_API_DETAIL_MEMBER_SURVEY_HPP
#define PEERKIT_HTTP_API_DETAIL_MEMBER_SURVEY_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/detail/json_writer.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/error.hpp>
#include <peerkit/http/detail/http_server.hpp>
#include <peerkit/http_api/detail/member_choice.hpp>
#include <peerkit/net/node_base.hpp>

#include <algorithm>
#include <cstddef>
#include <memory>
#include <string>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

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
    member_survey(std::shared_ptr<node_ref const> by, gossip::member_snapshot cluster, member_choice const& choice,
                  question asked, http_stream to)
        : by_{std::move(by)}, cluster_{std::move(cluster)}, asked_{std::move(asked)}, to_{std::move(to)} {
        choice.for_each(cluster_, [this](gossip::member_view const& member) { members_.push_back(member); });
    }

    PEERKIT_DECL void begin();

private:
    static constexpr std::size_t most_at_once = 64; ///< a quarter of the requests that a node has under way

    /// Runs only once the client has accepted the earlier lines, which bounds the memory for responses.
    PEERKIT_DECL void fill_window();
    PEERKIT_DECL void write_line(json_writer line);
    PEERKIT_DECL void take(gossip::member_view const& from, result<std::vector<std::byte>> const& answer);

    std::shared_ptr<node_ref const> by_;
    gossip::member_snapshot cluster_;
    std::vector<gossip::member_view> members_; ///< of `cluster_`
    question asked_;
    http_stream to_;
    std::size_t next_ = 0;
    std::size_t ended_ = 0;
    std::size_t answered_ = 0;
};

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/http_api/detail/member_survey.ipp>
#endif

#endif
