// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of discovery/peers_environment.hpp.
#ifndef PEERKIT_DISCOVERY_DETAIL_PEERS_ENVIRONMENT_IPP
#define PEERKIT_DISCOVERY_DETAIL_PEERS_ENVIRONMENT_IPP

#include <peerkit/discovery/peers_environment.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace discovery {

PEERKIT_DECL result<peers_environment> peers_environment::create(peers_environment_options options) {
    if (options.variable.empty() || options.variable.find_first_of(std::string_view{"=\0", 2}) != std::string::npos)
        return detail::refuse_option("peers_environment", "variable");
    if (options.default_port == 0) return detail::refuse_option("peers_environment.default_port", "default port");
    if (options.format != peers_format::plain && options.yaml == nullptr)
        return detail::refuse("peers_environment.yaml", {discovery_error::no_yaml_reader, 0, "format"});
    return peers_environment{std::move(options)};
}

PEERKIT_DECL step peers_environment::begin(time_point) { return source_.ask(read_environment{variable_}); }

PEERKIT_DECL step peers_environment::resume(ticket which, outcome got, time_point now) {
    if (!source_.takes(which)) return source_.resume(which, std::move(got));
    auto const* const found = std::get_if<environment_value>(&got);
    if (found == nullptr) return source_.keep(why_not(got), variable_, now);
    if (found->text) return source_.read(*found->text, variable_, now);
    notice unset{
        notice::severity::info, {discovery_error::unavailable, 0, "variable"}, variable_ + " is not set", true};
    return source_.read({}, variable_, now).with(std::move(unset));
}

PEERKIT_DECL peers_environment::peers_environment(peers_environment_options&& options)
    : variable_{std::move(options.variable)}, source_{lookup_options_of(options, provenance::environment),
                                                      {.default_port = options.default_port,
                                                       .max_entries = options.max_entries,
                                                       .format = options.format,
                                                       .yaml = options.yaml}} {}

} // namespace discovery
PEERKIT_END_NAMESPACE

#endif
