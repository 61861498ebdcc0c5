// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of discovery/kubernetes.hpp.
#ifndef PEERKIT_DISCOVERY_DETAIL_KUBERNETES_IPP
#define PEERKIT_DISCOVERY_DETAIL_KUBERNETES_IPP

#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/explain.hpp>
#include <peerkit/core/request_target.hpp>
#include <peerkit/discovery/detail/http_headers.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/discovery/kubernetes.hpp>

#include <algorithm>
#include <cstddef>
#include <variant>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace discovery {

namespace detail {

/// Services, namespaces and ports have such names (RFC 1123). They need no escapes in a URL.
[[nodiscard]] inline bool is_kubernetes_name(std::string_view name) noexcept {
    return !name.empty() && name.size() <= 63 &&
           name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") == std::string_view::npos;
}

} // namespace detail

PEERKIT_DECL result<kubernetes> kubernetes::create(kubernetes_options options) {
    auto const bad = [](char const* name) { return detail::refuse_option("kubernetes", name); };
    if (options.service.empty()) return detail::refuse("kubernetes", {discovery_error::missing_option, 0, "service"});
    if (!detail::is_kubernetes_name(options.service)) return bad("service");
    if (!options.name_space.empty() && !detail::is_kubernetes_name(options.name_space))
        return detail::refuse_option("kubernetes.name_space", "namespace");
    if (!options.port_name.empty() && !detail::is_kubernetes_name(options.port_name)) return bad("port_name");
    if (options.port == 0) return bad("port");
    if (options.account.empty()) return bad("account");
    if (options.request_timeout <= duration::zero()) return bad("request_timeout");
    if (std::string& server = options.server; !server.empty()) {
        if (server.ends_with('/')) server.pop_back();
        if (server.find("://") == std::string::npos) server.insert(0, "https://");
        bool const has_scheme = server.starts_with("https://") || server.starts_with("http://");
        if (!has_scheme || !endpoint::parse(server.substr(server.find("://") + 3))) return bad("server");
    }
    return kubernetes{std::move(options)};
}

PEERKIT_DECL step kubernetes::begin(time_point now) {
    constexpr std::size_t longest_file = 7000; // a token has to fit into a header
    if (now < retry_at_)
        return failure({discovery_error::http_refused, retry_status_}, retry_reason_).watching(wait_until{retry_at_});
    settings_ = {};
    settings_[own_name_space] = options_.name_space;
    pages_ = 0;
    slices_ = {options_.port_name, options_.port};
    step next = step::wait();
    if (options_.server.empty()) {
        next.ask_also(server_host, read_environment{"KUBERNETES_SERVICE_HOST"});
        next.ask_also(server_port, read_environment{"KUBERNETES_SERVICE_PORT"});
    }
    if (!options_.server.starts_with("http://")) next.ask_also(token, read_file{path_of(token), longest_file});
    if (options_.name_space.empty()) next.ask_also(own_name_space, read_file{path_of(own_name_space), longest_file});
    awaited_ = static_cast<unsigned>(next.requests().size());
    return awaited_ == 0 ? ask_for_page({}) : next;
}

PEERKIT_DECL step kubernetes::resume(ticket which, outcome got, time_point now) {
    if (which > page || (which == page) != (awaited_ == 0)) return step::failed(discovery_error::unexpected_answer);
    return which == page ? take_page(got, now) : take_setting(which, got);
}

PEERKIT_DECL step kubernetes::take_setting(ticket which, outcome const& got) {
    if (which == server_host || which == server_port) {
        auto const* const variable = std::get_if<environment_value>(&got);
        if (variable == nullptr) return step::failed(why_not(got));
        settings_[which] = variable->text.value_or("");
        if (which == server_host && settings_[which].empty()) {
            return failure(
                {discovery_error::missing_option, 0, "server"},
                "KUBERNETES_SERVICE_HOST is not set, so this is not a pod; set `server` to the API server's URL");
        }
    } else {
        auto const* const file = std::get_if<file_text>(&got);
        if (file == nullptr)
            return failure(why_not(got),
                           path_of(which) + ", which a pod has unless automountServiceAccountToken is false");
        settings_[which] = file->text.substr(0, file->text.find_first_of(" \t\r\n"));
        if (which == own_name_space && !detail::is_kubernetes_name(settings_[which]))
            return failure({discovery_error::other_document, 0, "name of a namespace"}, path_of(which));
    }
    return --awaited_ == 0 ? ask_for_page({}) : step::wait();
}

PEERKIT_DECL step kubernetes::ask_for_page(std::string_view continuation) {
    if (++pages_ > most_pages)
        return failure({discovery_error::too_large, peerkit::detail::count_over(most_pages), "pages"}, server());
    http_request asked{.url = server(), .timeout = options_.request_timeout};
    asked.target = "/apis/discovery.k8s.io/v1/namespaces/" + settings_[own_name_space] +
                   "/endpointslices?limit=50&labelSelector=kubernetes.io%2Fservice-name%3D" + options_.service;
    if (!continuation.empty()) peerkit::detail::append_escaped(continuation, asked.target += "&continue=");
    asked.headers.push_back({"Accept", "application/json"});
    if (asked.url.starts_with("https://")) {
        asked.headers.push_back({"Authorization", "Bearer " + settings_[token]});
        asked.ca_file = options_.account + "/ca.crt";
    }
    return step::ask(std::move(asked), page);
}

PEERKIT_DECL step kubernetes::take_page(outcome const& got, time_point now) {
    auto const* const reply = std::get_if<http_reply>(&got);
    if (reply == nullptr) {
        bool const has_no_client = why_not(got) == discovery_error::unsupported;
        return failure(why_not(got), has_no_client ? "set `config.http` to a client that supports HTTPS" : server());
    }
    if (reply->status != 200) return take_refusal(*reply, now);
    auto const continuation = slices_.read_page(reply->body);
    if (!continuation) return failure(continuation.error(), server());
    return continuation->empty() ? finish() : ask_for_page(*continuation);
}

PEERKIT_DECL step kubernetes::take_refusal(http_reply const& reply, time_point now) {
    constexpr unsigned unauthorized = 401, forbidden = 403, list_expired = 410, too_many_requests = 429,
                       server_error = 500;
    constexpr duration max_delay = std::chrono::minutes{10};
    if (reply.status == list_expired && slices_.slices != 0) {
        slices_ = {options_.port_name, options_.port};
        return ask_for_page({});
    }
    std::string about = server();
    if (std::string const message = status_message(reply.body); !message.empty()) about.append(": ").append(message);
    duration const delay = std::min(detail::retry_after(reply), max_delay);
    if (delay > duration::zero() && (reply.status == too_many_requests || reply.status >= server_error)) {
        retry_at_ = saturating_add(now, delay);
        retry_status_ = reply.status;
        retry_reason_ = about + "; backing off as its Retry-After header requests";
        return failure({discovery_error::http_refused, reply.status}, retry_reason_).watching(wait_until{retry_at_});
    }
    if (reply.status == unauthorized)
        about += "; the token in " + path_of(token) + " has expired, or is for another cluster";
    if (reply.status == forbidden) about += "; bind a Role with `list` for endpointslices to the service account";
    bool const is_denied = reply.status == unauthorized || reply.status == forbidden;
    return failure(
        is_denied ? error{discovery_error::not_permitted} : error{discovery_error::http_refused, reply.status}, about);
}

PEERKIT_DECL step kubernetes::finish() {
    std::vector<notice> told;
    auto const warn = [&](error const& what, std::string const& sentence) {
        told.push_back({notice::severity::warning, what, "kubernetes: " + sentence, true});
    };
    std::string const service = settings_[own_name_space] + "/" + options_.service;
    if (slices_.slices == 0)
        warn(discovery_error::nobody_found, "the service " + service + " does not exist, or has no selector");
    if (slices_.without_port != 0 && !options_.port_name.empty()) {
        std::string ports;
        bool has_fallback = false, has_similar_name = false;
        for (auto const& [name, number] : slices_.other_ports) {
            ports.append(ports.empty() ? "; set port_name or port to one of " : ", ")
                .append(in_quotes(name))
                .append(" (")
                .append(std::to_string(number))
                .append(")");
            has_fallback = has_fallback || number == options_.port;
            has_similar_name = has_similar_name || name.find(options_.port_name) != name.npos;
        }
        bool const is_explicit = options_.port_name != kubernetes_options{}.port_name;
        if (is_explicit || (!has_fallback && !ports.empty())) {
            warn({discovery_error::bad_option, 0, "port_name"},
                 "the service " + service + " has no port named " + options_.port_name +
                     ", so this node contacts port " + std::to_string(options_.port) + ports);
            // A service need not list the gossip port at all.
            if (!is_explicit && !has_similar_name) told.back().level = notice::severity::info;
        }
    }
    if (slices_.left_out != 0) {
        warn({discovery_error::left_out, slices_.left_out}, std::to_string(slices_.left_out) + " endpoints of " +
                                                                service + " were skipped: they have no IP address, " +
                                                                "or there are more than " +
                                                                std::to_string(endpoint_slices::most_pods));
    }
    std::vector<candidate> found = slices_.take();
    drop_self(found, options_.self);
    return step::found(std::move(found)).with(std::move(told));
}

PEERKIT_DECL std::string kubernetes::server() const {
    if (!options_.server.empty()) return options_.server;
    std::string const &host = settings_[server_host], &port = settings_[server_port];
    bool const is_v6 = host.find(':') != std::string::npos;
    return "https://" + (is_v6 ? "[" + host + "]" : host) + (port.empty() ? "" : ":" + port);
}

PEERKIT_DECL std::string kubernetes::path_of(ticket which) const {
    return options_.account + (which == token ? "/token" : "/namespace");
}

PEERKIT_DECL step kubernetes::failure(error const& why, std::string const& about) {
    return step::failed(why).with({notice::severity::warning, why, "kubernetes: " + about});
}

} // namespace discovery
PEERKIT_END_NAMESPACE

#endif
