// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The commands of peerkit-node for tests that read their settings: none does anything.
#include <node/commands/announce.hpp>
#include <node/commands/backup.hpp>
#include <node/commands/change.hpp>
#include <node/commands/data.hpp>
#include <node/commands/lists.hpp>
#include <node/commands/make_key.hpp>
#include <node/commands/replicas.hpp>
#include <node/commands/revoke.hpp>
#include <node/commands/rotate_key.hpp>
#include <node/commands/status.hpp>
#include <node/commands/watch.hpp>
#include <node/compose/compose.hpp>
#include <node/daemon/run.hpp>

namespace node_program {
int run(run_settings&, program_settings::reader const&) { return 0; }
int make_network_key(std::string const&) { return 0; }
int make_identity(std::string const&) { return 0; }
int rotate_key(rotation_settings&, program_settings::reader const&) { return 0; }
int revoke(revocation_settings&, program_settings::reader const&) { return 0; }
int print_status(status_request const&) { return 0; }
int print_info(api_target const&) { return 0; }
int print_members(member_request const&) { return 0; }
int print_services(member_request const&) { return 0; }
int print_explanation(member_choice const&) { return 0; }
int monitor_events(monitor_request const&) { return 0; }
int print_round_trips(trip_request const&) { return 0; }
int print_keys(api_target const&) { return 0; }
int check_reachability(api_target const&) { return 0; }
int set_labels(change_request const&) { return 0; }
int set_health(health_request const&) { return 0; }
int set_services(service_request const&) { return 0; }
int remove_services(change_request const&) { return 0; }
int maintain(maintenance_request const&) { return 0; }
int join(change_request const&) { return 0; }
int send_event(event_request const&) { return 0; }
int query_members(query_request const&) { return 0; }
int force_leave(force_leave_request const&) { return 0; }
int leave(api_target const&) { return 0; }
int reload(api_target const&) { return 0; }
int publish(data_request const&) { return 0; }
int subscribe(data_request const&) { return 0; }
int drain(drain_request const&) { return 0; }
int forget_replica(member_choice const&) { return 0; }
int accept_loss(data_request const&) { return 0; }
int back_up_map(backup_request const&) { return 0; }
int restore_map(backup_request const&) { return 0; }
int print_value(data_request const&) { return 0; }
int set_value(data_request const&) { return 0; }
int erase_value(data_request const&) { return 0; }
int list_keys(data_request const&) { return 0; }
int add_to_counter(data_request const&) { return 0; }
int print_count(data_request const&) { return 0; }
int watch_map(data_request const&) { return 0; }
int make_network(compose_settings const&, program_settings::reader const&) { return 0; }
} // namespace node_program
