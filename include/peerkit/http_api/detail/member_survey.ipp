// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of http_api/detail/member_survey.hpp.
#ifndef PEERKIT_HTTP_API_DETAIL_MEMBER_SURVEY_IPP
#define PEERKIT_HTTP_API_DETAIL_MEMBER_SURVEY_IPP

#include <peerkit/http_api/detail/data_streams.hpp>
#include <peerkit/http_api/detail/member_survey.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net {

PEERKIT_DECL void member_survey::begin() {
    if (members_.empty()) write_line(std::move(json_writer{}.open('{').field("asked", 0).field("answered", 0)));
    fill_window();
}

PEERKIT_DECL void member_survey::fill_window() {
    while (*by_ && next_ < std::min(members_.size(), ended_ + most_at_once) && to_.open()) {
        gossip::member_view const& member = members_[next_++];
        (*by_)->request(member.id(), asked_.topic, as_bytes(asked_.payload), asked_.timeout,
                        [self = shared_from_this(), &member](result<std::vector<std::byte>> const& answer) {
                            self->take(member, answer);
                        });
    }
}

PEERKIT_DECL void member_survey::write_line(json_writer line) {
    to_.write(std::move(line.close('}')).text() + '\n', [self = shared_from_this()] { self->fill_window(); });
}

PEERKIT_DECL void member_survey::take(gossip::member_view const& from, result<std::vector<std::byte>> const& answer) {
    json_writer out;
    // A member that has no handler, or one that fails, has received the request as well.
    bool const reached = answer || answer.error() == gossip::gossip_error::request_refused ||
                         answer.error() == gossip::gossip_error::request_failed;
    out.open('{').field("name", from.record().name()).field("id", from.id().to_string()).field("reached", reached);
    auto const known = *by_ ? (*by_)->explain(from.id()) : std::nullopt;
    if (known && known->path.kind == gossip::path_kind::relayed) out.field("relay", known->relay.name);
    if (!answer) {
        out.field("error", answer.error().message());
    } else {
        detail::write_text_or_base64(out, "answer", as_text(*answer));
    }
    write_line(std::move(out));
    answered_ += answer ? 1U : 0U;
    if (++ended_ < members_.size()) return;
    json_writer sum;
    sum.open('{').field("asked", members_.size()).field("answered", answered_);
    write_line(std::move(sum));
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
