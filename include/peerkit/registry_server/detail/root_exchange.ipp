// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of registry_server/detail/root_exchange.hpp.
#ifndef PEERKIT_REGISTRY_SERVER_DETAIL_ROOT_EXCHANGE_IPP
#define PEERKIT_REGISTRY_SERVER_DETAIL_ROOT_EXCHANGE_IPP

#include <peerkit/registry/detail/answer_reader.hpp>
#include <peerkit/registry_server/detail/root_exchange.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

PEERKIT_DECL root_exchange::root_exchange(registry_options const& options)
    : headers_{{"authorization", "Bearer " + options.token},
               {"peerkit-replica", options.name},
               {"peerkit-role", std::string{to_string(options.role)}}},
      reader_{std::make_unique<answer_reader>()} {
    if (options.client_token.empty()) headers_.push_back({"peerkit-open", "yes"});
}
PEERKIT_DECL root_exchange::~root_exchange() = default;

PEERKIT_DECL discovery::http_request root_exchange::encode(root_request const& wanted) const {
    discovery::http_request request;
    request.headers = headers_;
    request.max_bytes = max_answer_body;
    if (auto const* const fetch = std::get_if<fetch_changes>(&wanted)) {
        request.target = fetch->everything ? "/api/snapshot" : "/api/changes";
        request.timeout = fetch->timeout;
        if (fetch->everything && fetch->cursor == change_cursor{}) return request; // the beginning
        request.target += "?epoch=" + to_hex(detail::bytes_of(fetch->cursor.epoch));
        request.target += "&since=" + std::to_string(fetch->cursor.since);
        request.target += "&base=" + std::to_string(fetch->cursor.base);
        auto const seconds = std::chrono::duration_cast<std::chrono::seconds>(fetch->wait).count();
        if (seconds > 0) request.target += "&wait=" + std::to_string(seconds);
        return request;
    }
    request.method = discovery::http_method::post;
    request.headers.push_back({"content-type", "application/json"});
    if (auto const* const beats = std::get_if<forward_beats>(&wanted)) {
        request.timeout = beats->timeout;
        request.target = "/api/heartbeats";
        request.body = to_json(heartbeats_request{{}, beats->nodes});
        return request;
    }
    auto const& [write, timeout] = std::get<forward_write>(wanted);
    auto const* const gone = std::get_if<deregistration>(&write.what);
    request.timeout = timeout;
    request.target = gone != nullptr ? "/api/deregister" : "/api/register";
    request.body = gone != nullptr ? to_json(*gone) : to_json(std::get<registration>(write.what));
    return request;
}

PEERKIT_DECL result<change_page> root_exchange::read_page(result<discovery::http_reply> const& reply) {
    if (auto const ok = read(reply); !ok) return fail(ok.error());
    if (said_.mark.epoch == 0) return fail(registry_error::root_unavailable, 0, "epoch");
    auto page = said_.to_page();
    if (!page) return fail(registry_error::root_unavailable, 0, "row");
    return page;
}

PEERKIT_DECL result<write_answer> root_exchange::read_write(result<discovery::http_reply> const& reply) {
    if (auto const ok = read(reply); !ok) return fail(ok.error());
    write_answer answer;
    answer.id = said_.id;
    answer.lease = said_.lease;
    answer.version = said_.mark.version;
    answer.heartbeat_interval = std::chrono::seconds{said_.heartbeat_interval_s};
    if (said_.status == "deregistered") {
        answer.what = write_answer::kind::removed;
    } else if (said_.status != "registered" || !said_.lease) {
        // "queued" is the word of another replica: it may still lose what a root would have kept.
        return fail(registry_error::root_unavailable, 0, "status");
    }
    return answer;
}

PEERKIT_DECL result<void> root_exchange::read_beats(result<discovery::http_reply> const& reply) {
    if (auto const ok = read(reply); !ok) return fail(ok.error());
    if (said_.status != "ok") return fail(registry_error::root_unavailable, 0, "status");
    return {};
}

PEERKIT_DECL result<void> root_exchange::read(result<discovery::http_reply> const& reply) {
    if (!reply) return fail(registry_error::root_unavailable, 0, "reply");
    if (auto const done = reader_->read(reply->body, said_); !done) {
        return fail(registry_error::root_unavailable, reply->status, "body");
    }
    if (said_.error) return fail(said_.error->to_error());
    if (reply->status < 200 || reply->status > 299) {
        return fail(registry_error::root_unavailable, reply->status, "status");
    }
    // Another replica: what it says may be older than what is known here.
    if (said_.mark.stale) return fail(registry_error::root_unavailable, 0, "stale");
    return {};
}

} // namespace registry

PEERKIT_END_NAMESPACE

#endif
