// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of registry/etcd.hpp.
#ifndef PEERKIT_REGISTRY_DETAIL_ETCD_IPP
#define PEERKIT_REGISTRY_DETAIL_ETCD_IPP

#include <peerkit/discovery/detail/http_headers.hpp>
#include <peerkit/registry/detail/json_reply.hpp>
#include <peerkit/registry/etcd.hpp>

#include <algorithm>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

PEERKIT_DECL etcd::etcd(etcd_options options) : options_{std::move(options)}, json_{std::make_unique<json_reply>()} {}
PEERKIT_DECL etcd::etcd(etcd&&) noexcept = default;
PEERKIT_DECL etcd& etcd::operator=(etcd&&) noexcept = default;
PEERKIT_DECL etcd::~etcd() = default;

PEERKIT_DECL std::optional<discovery::http_request> etcd::request(client_task task, registrant const& who) {
    if (who.begins) renewed_token_ = granted_ = put_ = false;
    if (task == client_task::renew && is_missing_) task = client_task::enroll;
    logs_in_ = logs_in_at(who);
    std::string_view const token = logs_in_ ? std::string_view{token_} : who.token;
    json_writer body;
    body.open('{');
    auto const ask = [&](char const* target) {
        discovery::http_request made{.method = discovery::http_method::post, .target = target};
        made.headers = {{"Content-Type", "application/json"}};
        if (!token.empty()) made.headers.push_back({"Authorization", std::string{token}});
        made.body = std::move(body.close('}')).text();
        return made;
    };
    if (needs_token()) {
        std::string_view user = options_.user, password = options_.password;
        if (password.empty()) password = who.token;
        if (user.empty()) {
            std::size_t const colon = who.token.find(':');
            user = who.token.substr(0, colon);
            password = who.token.substr(colon + 1);
        }
        body.field("name", user).field("password", password);
        return ask("/v3/auth/authenticate");
    }
    switch (task) {
    case client_task::enroll:
        if (lease_.empty()) {
            auto const seconds = std::chrono::duration_cast<std::chrono::seconds>(who.time_to_live).count();
            body.field("TTL", std::to_string(seconds));
            return ask("/v3/lease/grant");
        }
        if (!put_) {
            auto const record = wire::record_view::parse(who.record);
            std::string const key = prefix_of(who) + (record ? record->id().to_string() : std::string{});
            body.key("key").base64(as_bytes(key)).key("value").base64(who.record).field("lease", lease_);
            return ask("/v3/kv/put");
        }
        [[fallthrough]];
    case client_task::renew: body.field("ID", lease_); return ask("/v3/lease/keepalive");
    case client_task::list: write_range(body, who); return ask("/v3/kv/range");
    case client_task::watch: {
        if (revision_ == 0) return std::nullopt;
        write_range(body.key("create_request").open('{'), who);
        body.field("start_revision", std::to_string(revision_ + 1)).close('}');
        auto made = ask("/v3/watch");
        made.timeout = std::chrono::minutes{5};
        made.max_bytes = std::size_t{1} << 20U;
        made.enough_lines = 2; // that it has begun, then what happened
        return made;
    }
    case client_task::leave:
        if (lease_.empty()) return std::nullopt;
        body.field("ID", lease_);
        return ask("/v3/lease/revoke"); // its key goes with it
    }
    return std::nullopt;
}

PEERKIT_DECL client_answer etcd::answer(client_task task, discovery::http_reply const& reply, registrant const& who) {
    if (task == client_task::renew && is_missing_) task = client_task::enroll;
    logs_in_ = logs_in_at(who); // a hedged request may have gone to another registry since
    if (reply.status != 200) return refusal(task, reply);
    if (needs_token()) return take_token(reply.body);
    switch (task) {
    case client_task::enroll:
        if (lease_.empty()) return take_lease(reply.body);
        if (put_) return take_renewal(reply);
        is_missing_ = false;
        if (granted_) return known{.time_to_live = life_};
        // A put does not renew the lease of its key, so an existing lease is renewed with it. Otherwise frequent
        // updates would delay the renewal until the lease expires.
        put_ = true;
        return more{};
    case client_task::renew: return take_renewal(reply);
    case client_task::list: return take_range(reply.body, who);
    case client_task::leave: return gone{};
    case client_task::watch: break;
    }
    return refused{};
}

PEERKIT_DECL bool etcd::logs_in_at(registrant const& who) const noexcept {
    // The tokens that etcd issues have no colon.
    return who.is_trusted && (!options_.user.empty() || who.token.find(':') != who.token.npos);
}

PEERKIT_DECL std::string etcd::prefix_of(registrant const& who) const {
    std::string made = options_.prefix;
    if (!who.domain.empty()) made.append(who.domain) += '/';
    return made;
}

PEERKIT_DECL void etcd::write_range(json_writer& body, registrant const& who) const {
    std::string end = prefix_of(who);
    body.key("key").base64(as_bytes(end));
    while (!end.empty() && end.back() == '\xff') end.pop_back();
    if (end.empty())
        end.assign(1, '\0'); // to the end of all keys
    else
        ++end.back();
    body.key("range_end").base64(as_bytes(end));
}

PEERKIT_DECL client_answer etcd::refusal(client_task task, discovery::http_reply const& reply) {
    using discovery::discovery_error;
    std::uint64_t code = 0;
    refused no;
    auto const take = [&](std::string_view key, json_reply::value& v) {
        if (key == "code" || key == "grpc_code") return json_reply::read(v, code);
        if (key != "error" && (key != "message" || !no.said.empty())) return true;
        return json_reply::read(v, no.said, refused::most_words);
    };
    std::string_view const line = std::string_view{reply.body}.substr(0, reply.body.find('\n'));
    bool const json = json_->read_object(line, [&](std::string_view key, json_reply::value& v) {
        bool const nested = key == "error" && v.raw_json_token().starts_with('{');
        return nested ? json_reply::object_in(v, take) : take(key, v);
    });
    if (!json) no.said = first_words(reply.body);
    constexpr std::uint64_t not_found = 5, denied = 7, unauthenticated = 16;
    if (code == not_found && task != client_task::list) return lost{};
    auto const says = [&no](std::string_view words) { return no.said.find(words) != std::string::npos; };
    // Tokens that name a revision of users and roles are void after any change of these. The codes are those of
    // other errors, too: a wrong password, say.
    bool const outdated = says("revision of auth store is old") || says("revision in header is old");
    // Clients get their passwords before an operator enables authentication, and work without a token until then.
    if (needs_token() && says("authentication is not enabled")) {
        auth_is_off_ = true;
        return more{};
    }
    bool const was_enabled = auth_is_off_ && (code == denied || says("user name is empty"));
    if ((code == unauthenticated || outdated || was_enabled) && logs_in_ && !std::exchange(renewed_token_, true)) {
        token_.clear(); // it has expired
        auth_is_off_ = false;
        return more{};
    }
    bool const no_right = code == unauthenticated || code == denied || outdated || reply.status == 401 ||
                          reply.status == 403 || says("user name is empty") || says("authentication failed") ||
                          says("CommonName of client");
    no.why = no_right ? error{discovery_error::not_permitted}
                      : error{discovery_error::http_refused, reply.status == 200 ? 0 : reply.status};
    no.retry_after = discovery::detail::retry_after(reply);
    // etcd gives no advice for errors that a user can fix.
    std::string_view advice;
    if (!json && reply.status == 404) {
        advice = "not etcd, or its JSON gateway is off: set enable-grpc-gateway: true in etcd's configuration file";
    } else if (says("CommonName of client")) {
        no.said = "etcd with authentication refuses client certificates that have a CommonName";
        advice = "use one without it, and set user and password";
    } else if (says("user name is empty")) {
        advice = "etcd requires the options user and password";
    } else if (says("Host header was unrecognized")) {
        advice = "start etcd with --host-whitelist, or use TLS";
    }
    if (!advice.empty()) no.said.append(no.said.empty() ? "" : "; ").append(advice);
    if (no.said.size() > refused::most_words) no.said.resize(refused::most_words);
    return no;
}

PEERKIT_DECL client_answer etcd::take_token(std::string_view body) {
    std::string token;
    bool const sound = json_->read_object(body, [&](std::string_view key, json_reply::value& v) {
        return key != "token" || json_reply::read(v, token, longest_token);
    });
    if (!sound || token.empty() || token.size() == longest_token || !detail::is_one_word(token)) return refused{};
    token_ = std::move(token);
    return more{};
}

namespace detail {

/// What etcd answers when it grants or renews a lease.
struct etcd_lease {
    std::uint64_t id = 0;
    std::uint64_t seconds = 0;

    [[nodiscard]] bool read(std::string_view key, json_reply::value& v) {
        if (key == "ID") return json_reply::read(v, id);
        return key != "TTL" || json_reply::read(v, seconds);
    }
    /// Returns the time to live, at most a day.
    [[nodiscard]] duration life() const { return std::chrono::seconds{std::min<std::uint64_t>(seconds, 86'400)}; }
};

} // namespace detail

PEERKIT_DECL client_answer etcd::take_lease(std::string_view body) {
    detail::etcd_lease got;
    bool const sound = json_->read_object(body, [&](auto key, auto& v) { return got.read(key, v); });
    if (!sound || got.id == 0 || got.seconds == 0) return refused{};
    lease_ = std::to_string(got.id);
    life_ = got.life();
    granted_ = true;
    return more{};
}

PEERKIT_DECL client_answer etcd::take_renewal(discovery::http_reply const& reply) {
    detail::etcd_lease got;
    bool failed = false;
    std::string_view const body = reply.body;
    bool const whole =
        json_->read_object(body.substr(0, body.find('\n')), [&](std::string_view key, json_reply::value& v) {
            failed = failed || key == "error";
            return key != "result" || json_reply::object_in(v, [&](auto name, auto& in) { return got.read(name, in); });
        });
    if (whole && failed) return refusal(client_task::renew, reply);
    if (!whole || got.id == 0) return refused{};
    if (got.seconds == 0) return lost{};
    life_ = got.life();
    return known{.time_to_live = life_};
}

namespace detail {

/// Leaves out keys that are not of a node.
[[nodiscard]] PEERKIT_DECL bool take_row(json_reply::value& row, std::string_view prefix, std::uint64_t& newest,
                                         std::vector<discovery::candidate>& found) {
    std::string_view key_text, value_text;
    std::uint64_t modified = 0;
    bool const sound = json_reply::object_in(row, [&](std::string_view inner, json_reply::value& field) {
        if (inner == "key") return json_reply::read(field, key_text);
        if (inner == "value") return json_reply::read(field, value_text);
        return inner != "mod_revision" || json_reply::read(field, modified);
    });
    if (!sound) return false;
    newest = std::max(newest, modified);
    std::array<std::byte, 1024> key;
    std::array<std::byte, limits::described> record;
    auto const key_size = from_base64(key_text, key), size = from_base64(value_text, record);
    if (!key_size || !size) return true;
    std::string_view const whole = as_text(byte_view{key}.first(*key_size));
    auto one = candidate_of(byte_view{record}.first(*size));
    if (one && whole.starts_with(prefix) && whole.substr(prefix.size()) == one->id.to_string())
        found.push_back(std::move(*one));
    return true;
}

} // namespace detail

PEERKIT_DECL client_answer etcd::take_range(std::string_view body, registrant const& who) {
    std::string const prefix = prefix_of(who);
    std::uint64_t revision = 0, newest = 0;
    std::size_t count = 0;
    listed all;
    all.found.reserve(body.size() / sizeof(discovery::candidate)); // a row is a little longer than its candidate
    bool const sound = json_->read_object(body, [&](std::string_view key, json_reply::value& v) {
        if (key == "header") {
            return json_reply::object_in(v, [&](std::string_view inner, json_reply::value& field) {
                return inner != "revision" || json_reply::read(field, revision);
            });
        }
        if (key != "kvs") return true;
        return json_reply::array_in(v, [&](json_reply::value& row) {
            ++count;
            return detail::take_row(row, prefix, newest, all.found);
        });
    });
    if (!sound || revision == 0) return refused{};
    // A lease outlives its key if an operator deletes that.
    auto const own = lease_.empty() ? std::nullopt : candidate_of(who.record);
    is_missing_ = own && std::find(all.found.begin(), all.found.end(), *own) == all.found.end();
    bool const same = revision_ != 0 && prefix == listed_prefix_ && newest == newest_ && count == count_;
    revision_ = revision;
    newest_ = newest;
    count_ = count;
    listed_prefix_ = prefix;
    // No key was put since, and none is missing: then they are the same.
    if (same) return unchanged{};
    return all;
}

} // namespace registry

PEERKIT_END_NAMESPACE

#endif
