// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Adds, removes and maintains services for clients of the API.
#include "service_routes.hpp"

#include <node/common/values.hpp>

#include <peerkit/core/description_edit.hpp>
#include <peerkit/core/explain.hpp>
#include <peerkit/core/json_writer.hpp>
#include <peerkit/core/name_list.hpp>

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace node_program {
namespace {

using namespace peerkit;

/// `echo` and editors end a body with a line end.
std::string_view without_line_end(std::string_view body) {
    while (body.ends_with('\n') || body.ends_with('\r')) body.remove_suffix(1);
    return body;
}

/// Calls `change` for each service of the node that fits a name or pattern, and answers with their names.
template <typename Change>
net::api_answer change_services(net::node_base const& of, std::string_view pattern, Change change) {
    std::vector<std::string> names;
    for (service const& one : of.self().services) {
        if (in_name_list(pattern, one.name)) names.push_back(one.name);
    }
    if (names.empty())
        return {404, net::error_json("this node has no service" + (pattern == "*" ? "" : " " + in_quotes(pattern)))};
    json_writer out;
    out.open('{').field("status", "ok").key("services").open('[');
    for (std::string const& name : names) {
        if (result<void> const done = change(name); !done) return {400, net::error_json(done.error().message())};
        out.value(name);
    }
    return {200, std::move(out.close(']').close('}')).text()};
}

/// A service that exists keeps its health.
result<void> set_service(net::node_base& of, service wanted) {
    if (service const* const had = of.self().find_service(wanted.name)) wanted.health = had->health;
    return of.edit([&](description& self) { return upsert_service(self, wanted); });
}

} // namespace

void add_service_routes(net::node_api& to, net::node_base& of, service_checks& checks) {
    to.add("PUT", "/services/", [&](std::string_view name, std::string_view body) -> net::api_answer {
        try {
            if (auto const ok = check_name(name, limits::service_name, "service name"); !ok)
                refuse(in_quotes(name), ok.error());
            std::string const text = std::string{name}.append("=").append(without_line_end(body));
            if (auto const ok = set_service(of, read_service({text, "the service"})); !ok)
                refuse(in_quotes(name), ok.error());
        } catch (refusal const& why) {
            return {400, net::error_json(why.what())};
        }
        checks.follow_services();
        return {200, R"({"status":"ok"})"};
    });
    to.add("DELETE", "/services/", [&](std::string_view pattern, std::string_view) {
        return change_services(of, pattern, [&](std::string const& name) {
            auto const done = of.edit([&](description& self) { return erase_service(self, name); });
            checks.follow_services();
            return done;
        });
    });
    to.add("PUT", "/maintenance/", [&](std::string_view pattern, std::string_view body) {
        return change_services(of, pattern, [&](std::string const& name) {
            return checks.begin_maintenance(name, without_line_end(body));
        });
    });
    to.add("DELETE", "/maintenance/", [&](std::string_view pattern, std::string_view) {
        return change_services(of, pattern, [&](std::string const& name) {
            checks.end_maintenance(name);
            return result<void>{};
        });
    });
}

} // namespace node_program
