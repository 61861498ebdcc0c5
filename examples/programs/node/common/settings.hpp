// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What a node runs with. settings.cpp has a row for each setting; check_settings.cpp says what has to fit together.
#ifndef PEERKIT_NODE_SETTINGS_HPP
#define PEERKIT_NODE_SETTINGS_HPP

#include "exit_codes.hpp"

#include <peerkit/core/address_class.hpp>
#include <peerkit/core/description.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/crypto/identity.hpp>
#include <peerkit/crypto/network_keys.hpp>
#include <peerkit/discovery/provider.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/gossip/path.hpp>
#include <peerkit/gossip/tunables.hpp>
#include <peerkit/http_api/node_api.hpp>
#include <peerkit/net/service_check.hpp>
#include <peerkit/registry/registry_options.hpp>

#include <settings/reader.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

namespace node_program {

enum class log_level : std::uint8_t { error, warning, info, debug };
/// Where what has to survive a restart is kept; `usual`: in files, if there is a directory for them.
enum class store_kind : std::uint8_t { usual, file, sqlite, memory, none };
enum class output_format : std::uint8_t { text, json };
/// Which lines a node prints; `usual`: `changes` for people, `all` as JSON.
enum class output_detail : std::uint8_t { usual, changes, all };

/// A flag that gives an option to strategies, as --peers-file gives `path` to the mode file.
struct source_flag {
    std::string flag;
    std::string option;
    std::vector<std::string_view> modes; ///< of --discover that have the option
    std::string value{};                 ///< as the text of a strategy has it; empty: not given
};

/// How peers are found.
struct discovery_settings {
    std::vector<std::string> modes{};  ///< of --discover
    std::string text{};                ///< of --strategy
    std::deque<source_flag> sources{}; ///< stay at their places when others are added
    std::string registry_protocol{"registry"};
    std::uint16_t port = peerkit::default_gossip_port; ///< of peers whose entry or source names none
    bool has_port = false;                             ///< --peer-port was given
    std::vector<std::pair<peerkit::ip_address, peerkit::ip_endpoint>> translations{};
    std::string name_servers{};                   ///< empty: the system's resolver
    peerkit::discovery::provider_text strategy{}; ///< made of the above; known to fit the providers there are

    /// The value of one of the `sources`.
    [[nodiscard]] std::string const& value_of(std::string_view flag) const;
};

/// A registry beside the node.
struct registry_settings {
    std::optional<peerkit::registry::registry_role> role{}; ///< none: no registry
    std::string root{};                                     ///< of a replica
    std::string token_file{};
    std::string token{};    ///< read from that file
    std::uint16_t port = 0; ///< 0: the usual one, or that of the last run
    peerkit::ip_address bind{};
    std::string client_token{};       ///< required of every client; empty: none
    bool is_local_by_default = false; ///< it has a public role, but no --registry-bind

    static constexpr char const* loopback_note = "without --registry-bind, the registry serves only this machine; "
                                                 "see upgrade step \"Registry address\"";
};

/// The check of one service.
struct check_setting {
    using kind = std::variant<peerkit::net::service_check, peerkit::net::https_check, peerkit::net::ttl_check>;

    std::string service{};
    std::string text{}; ///< as the user wrote it
    kind how{};
    std::string file_fault{}; ///< why a file or program that it needs could not be used when it was read
};

/// Which services the node checks, and how.
struct check_settings {
    std::vector<check_setting> services{};
    std::chrono::seconds interval{30};
    std::chrono::seconds timeout{5};
    std::uint32_t failures = 3; ///< in a row
};

/// The DNS server of the node.
struct dns_settings {
    std::uint16_t port = 0; ///< 0: no server
    peerkit::ip_address bind = peerkit::ip_address::v4(127, 0, 0, 1);
    std::string suffix{"peerkit"};
    std::chrono::seconds time_to_live{5};
    bool nearest_first = false;
};

/// A program that runs for events.
struct event_program {
    std::vector<peerkit::gossip::event_kind> kinds{};
    bool messages = false; ///< also for messages of other members; without kinds either: for everything
    std::vector<std::string> argv{};
};
/// A program that answers queries.
struct query_program {
    std::string topic{};
    std::vector<std::string> argv{};
};
struct event_settings {
    std::vector<event_program> programs{};
    std::vector<query_program> queries{};
    std::chrono::seconds timeout{30};
};

/// A map that the node holds.
struct held_map {
    std::string name{};
    std::size_t copies = 0; ///< of each key; 0: each holder has all keys
};

/// Timing of the protocol.
struct timing_settings {
    peerkit::gossip::tunables (*profile)() noexcept = &peerkit::gossip::lan;
    std::chrono::seconds gossip_interval{}; ///< 0: by the profile
    std::chrono::seconds tombstone_time = std::chrono::floor<std::chrono::seconds>(profile().tombstone_time);
    std::chrono::seconds max_flap_penalty{}; ///< applies only if given, because 0 turns damping off
    std::uint8_t max_load_factor = profile().max_load_factor;
    std::uint32_t entry_memory = static_cast<std::uint32_t>(profile().max_entry_bytes >> 20U); ///< in MiB
    std::uint32_t expect_members = 0, expect_loss = 0;                                         ///< 0: not given
    peerkit::gossip::tunables tunables = peerkit::gossip::lan();                               ///< made of the above
};

/// Everything that a node runs with.
struct run_settings {
    std::string network = "peerkit";
    bool open_network = false;
    std::string key_file{}; ///< empty: the keys are in a variable, or the network is open
    std::string identity_file{};
    std::vector<peerkit::node_id> key_operators{};
    std::string allow_file{}, deny_file{};       ///< of node ids; empty: none
    std::vector<peerkit::ip_prefix> dial_only{}; ///< where the node may send; empty: everywhere
    bool search_ports = false;                   ///< see `node::discovery_schedule`
    timing_settings timing{};

    peerkit::description self{};     ///< without a name: as in the run before, or else the host's
    std::uint32_t number = 0;        ///< of --node-id; 0: not given
    bool advertise_observed = false; ///< see `net::node_config`
    bool relay = false;              ///< `check` adds it to the capabilities of `self`
    std::uint32_t relay_rate = peerkit::gossip::relay_limits{}.bytes_per_second >> 20U; ///< MiB per second
    peerkit::ip_address bind{}; ///< none: every address of this machine
    std::uint16_t port = peerkit::default_gossip_port;
    check_settings checks{};

    peerkit::ip_address api_bind{}; ///< none: loopback
    std::uint16_t api_port = peerkit::default_api_port;
    bool has_api_port = false;    ///< --api-port was given, so the API must not move
    std::string api_token_file{}; ///< empty: none
    peerkit::net::api_readers api_read = peerkit::net::api_readers::local;
    std::vector<peerkit::ip_prefix> api_proxies{};
    std::uint16_t metrics_port = 0; ///< 0: only the API has the metrics
    dns_settings dns{};

    discovery_settings discovery{};
    registry_settings registry{};

    std::vector<held_map> maps{};
    std::uint32_t map_size = 512; ///< memory of each map in MiB
    bool map_evict = false;
    std::optional<bool> map_fail_on_loss{}; ///< none: unless `map_evict`
    bool new_cluster = false;
    bool map_keep_on_stop = false;
    std::chrono::seconds map_wait_for_return{60};

    std::string state_directory{};
    store_kind store = store_kind::usual;
    std::string record_file{};      ///< empty: nothing is recorded
    std::uint32_t record_size = 64; ///< memory of the recorder in MiB
    log_level level = log_level::info;
    output_format format = output_format::text;
    output_detail detail = output_detail::usual;
    event_settings events{};

    bool check_only = false; ///< make the node, but do not run it
    bool running = false;    ///< read again for a node that runs: it has its keys, and no file is made

    // What `check` reads from files.
    std::optional<peerkit::crypto::network_keys> keys{}; ///< none: an open network
    std::optional<peerkit::crypto::ed25519_identity> identity{};
    std::string api_token{};
    std::vector<std::string> warnings{}; ///< what was ignored; to be printed
};

/// Declares the settings of `run`. @param s has to outlive the reader
void add_run(program_settings::reader& all, run_settings& s);
/// Declares those of a node that joins for one command.
void add_visitor(program_settings::reader& all, run_settings& s);

/// Refuses settings that do not fit together, loads the keys, and makes directory and identity where they are missing.
/// @param given what has read the settings @throws refusal
void check(run_settings& s, program_settings::reader const& given);

} // namespace node_program

#endif
