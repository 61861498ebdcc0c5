// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Changes services and labels for clients of the API, and takes reports of the services' health.
#include "service_routes.hpp"

#include <node/common/exit_codes.hpp>
#include <node/common/values.hpp>

#include <peerkit/core/detail/flag_text.hpp>
#include <peerkit/core/detail/json_writer.hpp>
#include <peerkit/core/detail/name_list.hpp>
#include <peerkit/core/detail/utf8.hpp>
#include <peerkit/core/explain.hpp>

#include <algorithm>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace node_program {

using namespace peerkit;

namespace {

constexpr std::size_t longest_reason = 100;

struct service_call {
    std::string name; ///< or a pattern
    std::string_view body;
    request_target const& target;
};

/// Reduces any text, such as a job's error output, to a valid reason. Rejecting it would leave the service passing.
std::string short_reason(std::string_view text) {
    std::string line{program_settings::trimmed(text)};
    std::ranges::replace_if(line, [](char c) { return c == '\n' || c == '\r' || c == '\t'; }, ' ');
    line = printable(line);
    if (line.size() <= longest_reason) return line;
    line.resize(longest_reason - 3);
    return line.substr(0, find_invalid_utf8(line).value_or(line.size())) + "...";
}

net::api_answer not_offered(std::string_view pattern) {
    return {404, net::error_json("this node has no service" + (pattern == "*" ? "" : " " + in_quotes(pattern)))};
}

net::api_answer changed(std::vector<std::string> const& names, std::optional<bool> is_kept = std::nullopt) {
    json_writer out;
    out.open('{').field("status", "ok").key("services").open('[');
    for (std::string const& name : names) out.value(name);
    out.close(']');
    if (is_kept) out.field("kept", *is_kept);
    return {200, std::move(out.close('}')).text()};
}

class service_routes {
public:
    service_routes(net::node_base const& of, own_services& services) noexcept : node_{of}, services_{services} {}

    /// A service that exists keeps its health and its check.
    [[nodiscard]] net::api_answer set(service_call const& call) const {
        if (auto const ok = check_name(call.name, limits::service_name, "service name"); !ok)
            refuse(in_quotes(call.name) + ": " + ok.error().message());
        bool const is_kept = keeps(call);
        services_.change([&](service_changes& all) {
            added_service& one = all.added[call.name];
            one.is = read_service({call.name + "=" + std::string{call.body}, "the service"});
            if (auto const text = call.target.find("check")) {
                one.check = *text;
                if (auto const check = read_added_check(call.name, one.check); check && !check->file_fault.empty())
                    refuse(check->file_fault);
            }
            one.is_kept = is_kept;
            all.removed.erase(call.name);
        });
        return changed({call.name}, is_kept && services_.can_save());
    }

    [[nodiscard]] net::api_answer remove(service_call const& call) const {
        std::vector<std::string> const names = matching(call.name);
        if (names.empty()) return not_offered(call.name);
        services_.change([&](service_changes& all) {
            for (std::string const& name : names) {
                all.added.erase(name);
                all.maintained.erase(name);
                all.removed.try_emplace(name);
            }
        });
        return changed(names);
    }

    [[nodiscard]] net::api_answer begin_maintenance(service_call const& call) const {
        std::vector<std::string> const names = matching(call.name);
        if (names.empty() && call.name != "*") return not_offered(call.name);
        if (auto const ok = check_text(call.body, longest_reason, "reason"); !ok) refuse(ok.error().message());
        maintenance const begun{std::string{call.body}, keeps(call)};
        services_.change([&](service_changes& all) {
            if (call.name != "*") {
                for (std::string const& name : names) all.maintained[name] = begun;
                return;
            }
            all.of_node = begun;
            all.exempt.clear();
            std::erase_if(all.maintained, [&](auto const& one) { return begun.is_kept || !one.second.is_kept; });
        });
        return changed(names, begun.is_kept && services_.can_save());
    }

    [[nodiscard]] net::api_answer end_maintenance(service_call const& call) const {
        std::vector<std::string> const names = matching(call.name);
        if (names.empty() && call.name != "*") return not_offered(call.name);
        services_.change([&](service_changes& all) {
            if (call.name == "*") all = {.added = all.added, .removed = all.removed, .labels = all.labels};
            for (std::string const& name : names) {
                all.maintained.erase(name);
                if (all.of_node) all.exempt.insert(name);
            }
        });
        return changed(names);
    }

    /// The body is a health, and then perhaps a reason. An empty one means "passing".
    [[nodiscard]] net::api_answer report(service_call const& call) const {
        if (node_.self().find_service(call.name) == nullptr) return not_offered(call.name);
        std::string_view const word = call.body.substr(0, call.body.find_first_of(" :\t\r\n"));
        std::string_view const reason = call.body.substr(std::min(word.size() + 1, call.body.size()));
        for (auto const health : {service_health::passing, service_health::warning, service_health::critical}) {
            if (!call.body.empty() && program_settings::lower(word) != to_string(health)) continue;
            services_.report(call.name, health, short_reason(reason));
            return changed({call.name});
        }
        refuse(in_quotes(word) +
               " is not a health status; expected passing, warning or critical, optionally followed by a reason");
    }

    [[nodiscard]] net::api_answer put_label(service_call const& call) const {
        std::string_view value = call.body;
        while (value.starts_with(' ') || value.starts_with('\t')) value.remove_prefix(1);
        while (value.ends_with(' ') || value.ends_with('\t')) value.remove_suffix(1);
        services_.change_label(call.name, std::string{value});
        return {200, R"({"status":"ok"})"};
    }

    [[nodiscard]] net::api_answer remove_label(service_call const& call) const {
        if (!node_.self().label_value(call.name))
            return {404, net::error_json("this node has no label " + in_quotes(call.name))};
        services_.change_label(call.name, std::nullopt);
        return {200, R"({"status":"ok"})"};
    }

private:
    /// Changes are kept unless the client opts out. An explicit `keep=yes` also insists that they are saved.
    [[nodiscard]] bool keeps(service_call const& call) const {
        auto const text = call.target.find("keep");
        if (!text) return true;
        auto const is_on = text->empty() ? std::optional{true} : parse_flag(*text);
        if (!is_on) refuse("keep: " + in_quotes(*text) + ": expected yes or no");
        if (*is_on && !services_.can_save()) refuse("the node has no --state-dir, so it cannot keep this change");
        return *is_on;
    }

    [[nodiscard]] std::vector<std::string> matching(std::string_view pattern) const {
        std::vector<std::string> names;
        for (service const& one : node_.self().services) {
            if (in_name_list(pattern, one.name)) names.push_back(one.name);
        }
        return names;
    }

    net::node_base const& node_;
    own_services& services_;
};

} // namespace

void add_service_routes(net::node_api& to, net::node_base const& of, own_services& services) {
    service_routes const routes{of, services};
    auto const answer = [routes](auto function) {
        return [routes, function](std::string_view name, std::string_view body, request_target const& target) {
            while (body.ends_with('\n') || body.ends_with('\r')) body.remove_suffix(1); // of `echo` and editors
            try {
                return std::invoke(function, routes, service_call{std::string{name}, body, target});
            } catch (refusal const& why) {
                return net::api_answer{why.code == exit_bad_usage ? 400U : 500U, net::error_json(why.what())};
            }
        };
    };
    to.add("PUT", "/services/", {"check", "keep"}, answer(&service_routes::set));
    to.add("DELETE", "/services/", {}, answer(&service_routes::remove));
    to.add("PUT", "/maintenance/", {"keep"}, answer(&service_routes::begin_maintenance));
    to.add("DELETE", "/maintenance/", {}, answer(&service_routes::end_maintenance));
    to.add("PUT", "/checks/", {}, answer(&service_routes::report));
    to.add("PUT", "/labels/", {}, answer(&service_routes::put_label));
    to.add("DELETE", "/labels/", {}, answer(&service_routes::remove_label));
}

} // namespace node_program
