// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of http_api/detail/key_request.hpp.
#ifndef PEERKIT_HTTP_API_DETAIL_KEY_REQUEST_IPP
#define PEERKIT_HTTP_API_DETAIL_KEY_REQUEST_IPP

#include <peerkit/core/detail/json_writer.hpp>
#include <peerkit/core/explain.hpp>
#include <peerkit/data/error.hpp>
#include <peerkit/http_api/detail/api_router.hpp>
#include <peerkit/http_api/detail/key_request.hpp>

#include <charconv>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

[[nodiscard]] inline http_response missing_key_response(std::string_view key) {
    return not_found_response("no_such_key", "key " + in_quotes(key) + " not found");
}

[[nodiscard]] inline http_response number_response(std::string_view name, std::int64_t number) {
    json_writer out;
    return api_document(200, std::move(out.open('{').field(name, number).close('}')).text());
}

PEERKIT_DECL bool key_request::check_parameters() {
    auto const fault = parameters_.finish();
    if (fault) to_(api_error(400, fault->why));
    return !fault;
}

PEERKIT_DECL bool key_request::check_readable() {
    if (!check_parameters()) return false;
    if (map_.partitioned || map_.status().is_ready) return true;
    to_(data_refusal(data::data_error::not_ready));
    return false;
}

template <typename T, typename Format>
auto key_request::respond_with(Format format) {
    return [format, to = std::make_shared<http_responder>(std::move(to_))](result<T> const& outcome) {
        (*to)(outcome ? format(*outcome) : data_refusal(outcome.error()));
    };
}

template <typename Apply>
void key_request::write(Apply apply) {
    auto const replicas = parameters_.number("confirm", 0, 1'000);
    if (replicas && map_.partitioned)
        parameters_.refuse("confirm", "leave it out; a partitioned map always waits for its write quorum");
    if (!check_parameters()) return;
    auto respond = answer_when_done(std::move(to_));
    if (map_.partitioned) return apply(*map_.partitioned, respond);
    if (auto const applied = apply(*map_.replicated); !applied) return respond(applied);
    map_.replicated->confirm(static_cast<std::size_t>(replicas.value_or(0)), confirm_timeout, respond);
}

PEERKIT_DECL void key_request::get() {
    if (!check_readable()) return;
    auto respond = respond_with<std::optional<std::string>>([key = std::string{key_}](auto const& value) {
        return value ? binary_response(*value) : missing_key_response(key);
    });
    if (map_.partitioned) return map_.partitioned->get(key_, respond);
    respond(map_.replicated->get(key_));
}

PEERKIT_DECL void key_request::set() {
    data::value_options const options{
        .time_to_live = std::chrono::seconds{parameters_.number("ttl", 1, max_ttl_seconds).value_or(0)},
        .with_writer = parameters_.flag("ephemeral")};
    write([&](auto& map, auto&... handler) { return map.set(key_, body_, options, handler...); });
}

PEERKIT_DECL void key_request::erase() {
    write([&](auto& map, auto&... handler) { return map.erase(key_, handler...); });
}

PEERKIT_DECL void key_request::ttl() {
    if (!check_readable()) return;
    auto respond = respond_with<std::optional<duration>>([key = std::string{key_}](auto const& left) {
        return left ? number_response("ttl", std::chrono::ceil<std::chrono::seconds>(*left).count())
                    : missing_key_response(key);
    });
    if (map_.partitioned) return map_.partitioned->ttl(key_, respond);
    respond(map_.replicated->ttl(key_));
}

PEERKIT_DECL void key_request::expire() {
    auto const seconds = parameters_.number("ttl", 0, max_ttl_seconds);
    if (!check_readable()) return;
    if (!seconds) return to_(api_error(400, "missing TTL; expected /ttl/NAME/KEY?ttl=SECONDS"));
    auto respond = respond_with<bool>(
        [key = std::string{key_}](bool exists) { return exists ? api_done({}) : missing_key_response(key); });
    std::chrono::seconds const time_to_live{*seconds};
    if (map_.partitioned) return map_.partitioned->expire(key_, time_to_live, respond);
    auto const exists = map_.replicated->expire(key_, time_to_live);
    if (!exists || !*exists) return respond(exists);
    map_.replicated->confirm(0, confirm_timeout,
                             [respond](result<void> const& stored) { respond(stored.map([] { return true; })); });
}

PEERKIT_DECL void key_request::count() {
    if (!check_readable()) return;
    auto respond = respond_with<std::int64_t>([](std::int64_t total) { return number_response("count", total); });
    if (map_.partitioned) return map_.partitioned->count(key_, respond);
    respond(map_.replicated->count(key_));
}

PEERKIT_DECL void key_request::add() {
    std::string_view const digits = body_.substr(0, body_.find_last_not_of(" \r\n") + 1);
    std::int64_t amount = 1;
    auto const [end, failure] = std::from_chars(digits.data(), digits.data() + digits.size(), amount);
    if (!body_.empty() && (failure != std::errc{} || end != digits.data() + digits.size()))
        return to_(api_error(400, explain("the amount", body_, "expected a 64-bit integer such as 5 or -1")));
    duration const time_to_live = std::chrono::seconds{parameters_.number("ttl", 1, max_ttl_seconds).value_or(0)};
    write([&](auto& map, auto&... handler) { return map.add(key_, amount, time_to_live, handler...); });
}

PEERKIT_DECL void key_request::erase_counter() {
    write([&](auto& map, auto&... handler) { return map.erase_counter(key_, handler...); });
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
