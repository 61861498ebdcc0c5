// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reads the kinds of values that only a node has: labels, services, checks, ids and programs.
#ifndef PEERKIT_NODE_VALUES_HPP
#define PEERKIT_NODE_VALUES_HPP

#include "settings.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace node_program {

// All throw `refusal`, which names where the value was written and the right form.

/// "zone=a"
peerkit::label read_label(program_settings::value const& v);
/// "sql", "sql=5432" or "sql=5432=INFO"
peerkit::service read_service(program_settings::value const& v);
/// "sql=tcp:127.0.0.1:5432": the service, and how it is checked
check_setting read_service_check(program_settings::value const& v);
/// The check that a command gives a service, such as "ttl:30s". None for "none" and for an empty text.
std::optional<check_setting> read_added_check(std::string const& service, std::string const& text);
/// The program and its arguments. Blanks separate them, outside of quotes. No shell reads them.
/// @param file_fault if given, receives the reason that the program cannot be run, which is otherwise thrown
std::vector<std::string> read_program(std::string_view text, std::string const& named,
                                      std::string* file_fault = nullptr);
/// "10.0.0.0/8"
peerkit::ip_prefix read_subnet(program_settings::value const& v);
/// An address, with or without a port, where others reach this node
peerkit::typed_address read_own_address(program_settings::value const& v);
/// "192.0.2.7=10.0.0.7:9100". @param port if there is none
std::pair<peerkit::ip_address, peerkit::ip_endpoint> read_translation(program_settings::value const& v,
                                                                      std::uint16_t port);
/// 64 hexadecimal digits
peerkit::node_id read_node_id(program_settings::value const& v);
/// "up,dead=PROGRAM" or "PROGRAM"
event_program read_event_program(program_settings::value const& v);
/// "TOPIC=PROGRAM"
query_program read_query_program(program_settings::value const& v);
/// "flags" or "sessions=3"
held_map read_map(program_settings::value const& v);

/// The mistake in a command with words that only a shell understands, such as "|" or "$HOME"; otherwise empty.
std::string doubt_about_program(std::vector<std::string> const& argv);

/// The mistake in a filter that is valid but probably matches no member, such as "zone=a rack=3"; otherwise empty.
std::string doubt_about_filter(std::string_view filter);

/// The name under which an event is printed, such as "up". Also takes `UP` and `member_up`. "message" is one, too.
/// @param named the value with its place
std::string read_event_name(std::string_view word, std::string const& named);

} // namespace node_program

#endif
