// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of discovery/peers_command.hpp.
#ifndef PEERKIT_DISCOVERY_DETAIL_PEERS_COMMAND_IPP
#define PEERKIT_DISCOVERY_DETAIL_PEERS_COMMAND_IPP

#include <peerkit/discovery/peers_command.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace discovery {

PEERKIT_DECL result<peers_command> peers_command::create(peers_command_options options) {
    if (options.argv.empty() || options.argv.front().empty())
        return detail::refuse_option("peers_command.argv", "command");
    if (options.timeout <= duration::zero()) return detail::refuse_option("peers_command", "timeout");
    if (options.default_port == 0) return detail::refuse_option("peers_command.default_port", "default port");
    if (options.format != peers_format::plain && options.yaml == nullptr)
        return detail::refuse("peers_command.yaml", {discovery_error::no_yaml_reader, 0, "format"});
    return peers_command{std::move(options)};
}

PEERKIT_DECL step peers_command::begin(time_point) { return source_.ask(command_); }

PEERKIT_DECL step peers_command::resume(ticket which, outcome got, time_point now) {
    if (!source_.takes(which)) return source_.resume(which, std::move(got));
    std::string const& program = command_.argv.front();
    auto const* const ended = std::get_if<command_exit>(&got);
    if (ended == nullptr) return source_.keep(why_not(got), program, now);
    if (ended->status == 0) return source_.read(ended->output, program, now);
    error const why{discovery_error::command_failed, static_cast<std::uint64_t>(ended->status), "exit status"};
    return source_.keep(why, program + first_line(ended->diagnostics), now);
}

PEERKIT_DECL peers_command::peers_command(peers_command_options&& options)
    : command_{std::move(options.argv), options.timeout, options.max_bytes},
      source_{lookup_options_of(options, provenance::command),
              {options.default_port, options.max_entries, options.max_bytes, options.format, options.yaml}} {}

} // namespace discovery
PEERKIT_END_NAMESPACE

#endif
