// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of discovery/make_strategy.hpp.
#ifndef PEERKIT_DISCOVERY_DETAIL_MAKE_STRATEGY_IPP
#define PEERKIT_DISCOVERY_DETAIL_MAKE_STRATEGY_IPP

#include <peerkit/discovery/kubernetes.hpp>
#include <peerkit/discovery/make_strategy.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace discovery {
namespace detail {

// ---- Keys ----------------------------------------------------------------------------------------------------------

[[nodiscard]] constexpr provider_key time_key(char const* name, char const* help, std::uint64_t max = 600'000) {
    return {.name = name, .kind = option_kind::time, .help = help, .min = 1, .max = max};
}
[[nodiscard]] constexpr provider_key number_key(char const* name, char const* help, std::uint64_t min,
                                                std::uint64_t max) {
    return {.name = name, .kind = option_kind::number, .help = help, .min = min, .max = max};
}
[[nodiscard]] constexpr provider_key choice_key(char const* name, char const* help, char const* choices) {
    return {.name = name, .kind = option_kind::choice, .help = help, .choices = choices};
}

inline constexpr provider_key port_key{"port", option_kind::port, "port for peers listed without one"};
inline constexpr auto resolve_timeout_key =
    time_key("resolve_timeout", "timeout for resolving a host name (default: 5s)");
inline constexpr auto format_key =
    choice_key("format", "format of the list (default: by the file's extension, or plain)", "plain|yaml|json");
inline constexpr auto family_key = choice_key("family", "address families to query (default: both)", "both|v4|v6");
inline constexpr auto query_timeout_key = time_key("query_timeout", "timeout per query (default: 1s)");
inline constexpr auto query_tries_key = number_key("query_tries", "attempts per query (default: 2)", 1, 100);
inline constexpr auto bound_key = time_key("bound", "overall timeout for all queries (default: 5s)");
inline constexpr auto concurrency_key = number_key("concurrency", "maximum queries in flight (default: 16)", 1, 1024);

/// Sets the options that all strategies with written lists have.
template <typename Options>
void take_list_options(Options& into, provider_values const& options, strategy_context const& context) {
    into.default_port = options.port("port", context.port);
    into.resolve_timeout = options.duration_of("resolve_timeout", into.resolve_timeout);
    into.self = context.self;
}
/// Sets the options of strategies whose lists may be YAML or JSON.
template <typename Options>
void take_format(Options& into, provider_values const& options, strategy_context const& context) {
    into.yaml = context.yaml;
    if (!options.has("format")) return;
    std::string const format = options.text("format");
    into.format = format == "yaml" ? peers_format::yaml : format == "json" ? peers_format::json : peers_format::plain;
}
/// Sets the options that all strategies with DNS lookups have.
template <typename Options>
void take_lookups(Options& into, provider_values const& options, strategy_context const& context) {
    std::string const family = options.text("family");
    into.families = family == "v4"   ? address_families::v4
                    : family == "v6" ? address_families::v6
                                     : address_families::both;
    into.timeout = options.duration_of("query_timeout", into.timeout);
    into.tries = options.number("query_tries", into.tries);
    into.self = context.self;
}

/// Converts the result of a strategy's `create`. The position of an error becomes the place of the option that it
/// names, or that of the strategy.
template <typename S>
[[nodiscard]] result<any_strategy> made_or(result<S> made, provider_values const& options) {
    if (made) return any_strategy{std::move(*made)};
    return fail(options.place(made.error(), made.error().field().data(), false));
}

// ---- Providers -----------------------------------------------------------------------------------------------------

[[nodiscard]] inline provider static_provider() {
    return {{.name = "static",
             .help = "a list of peers",
             .keys = {{.name = "peers", .help = "peer addresses", .required = true}, port_key, resolve_timeout_key}},
            [](provider_values const& options, strategy_context const& context) -> result<any_strategy> {
                static_list_options made;
                take_list_options(made, options, context);
                std::vector<refused_entry> refused;
                auto list = static_list::create(options.text("peers"), std::move(made), &refused);
                if (list) return any_strategy{std::move(*list)};
                if (refused.empty()) return fail(options.place(list.error(), "peers", false));
                refused_entry const& first = refused.front();
                bool const is_length = first.why == core_error::too_long;
                std::size_t const inside = is_length ? 0 : static_cast<std::size_t>(first.why.position());
                error const placed = options.place({discovery_error::bad_entry, first.offset + inside}, "peers");
                return fail(placed.at(placed.position(), first.why.field().data()));
            }};
}

[[nodiscard]] inline provider file_provider() {
    return {{.name = "file",
             .help = "peers in a file, watched for changes",
             .keys = {{.name = "path", .help = "path to the file", .required = true},
                      port_key,
                      resolve_timeout_key,
                      format_key}},
            [](provider_values const& options, strategy_context const& context) -> result<any_strategy> {
                peers_file_options made{.path = options.text("path")};
                take_list_options(made, options, context);
                take_format(made, options, context);
                return made_or(peers_file::create(std::move(made)), options);
            }};
}

[[nodiscard]] inline provider environment_provider() {
    return {{.name = "environment",
             .help = "peers in an environment variable",
             .keys = {{.name = "variable", .help = "variable name (default: PEERKIT_PEERS)"},
                      port_key,
                      resolve_timeout_key,
                      format_key}},
            [](provider_values const& options, strategy_context const& context) -> result<any_strategy> {
                peers_environment_options made;
                made.variable = options.text("variable", made.variable);
                take_list_options(made, options, context);
                take_format(made, options, context);
                return made_or(peers_environment::create(std::move(made)), options);
            }};
}

[[nodiscard]] inline provider command_provider() {
    return {{.name = "command",
             .help = "peers printed by a program",
             .keys = {{.name = "run",
                       .kind = option_kind::words,
                       .help = "the program and its arguments; no shell",
                       .required = true},
                      time_key("run_timeout", "kill the program after this long (default: 8s)"),
                      port_key,
                      resolve_timeout_key,
                      format_key}},
            [](provider_values const& options, strategy_context const& context) -> result<any_strategy> {
                peers_command_options made{.argv = options.words("run")};
                made.timeout = options.duration_of("run_timeout", made.timeout);
                take_list_options(made, options, context);
                take_format(made, options, context);
                return made_or(peers_command::create(std::move(made)), options);
            }};
}

[[nodiscard]] inline provider tailscale_provider() {
    return {
        {.name = "tailscale",
         .help = "machines on the local tailnet",
         .keys = {{.name = "prefix", .help = "machine name prefix, or a pattern with * and ?"},
                  {.name = "tag", .help = "only machines with this tag, or with one of several"},
                  port_key,
                  choice_key("family", "address families, in order of preference (default: v4_first)",
                             "v4_first|v6_first|v4|v6"),
                  choice_key("offline", "use offline machines as a last resort, always or never (default: fallback)",
                             "fallback|include|exclude"),
                  {"shared", option_kind::flag, "include machines shared from other tailnets"},
                  {"expired", option_kind::flag, "include machines with an expired key"},
                  {.name = "sockets", .kind = option_kind::words, .help = "paths to the tailscaled socket"},
                  {.name = "commands", .kind = option_kind::words, .help = "paths to the tailscale program"},
                  {.name = "file", .help = "file with the output of tailscale status --json"},
                  number_key("tries", "attempts while the tailnet is not connected (default: 30, or 1 in a list)", 1,
                             100'000),
                  time_key("interval", "delay between attempts (default: 2s)", 3'600'000)}},
        [](provider_values const& options, strategy_context const& context) -> result<any_strategy> {
            tailscale_options made;
            std::string prefix = options.text("prefix");
            if (!prefix.empty() && prefix.find_first_of("*?") == std::string::npos) prefix += '*';
            auto names = name_pattern::parse(prefix);
            if (!names) return fail(options.place(names.error(), "prefix"));
            made.filter.names = std::move(*names);
            made.filter.required_tag = options.text("tag");
            made.filter.port = options.port("port", context.port);
            std::string const family = options.text("family"), offline = options.text("offline");
            made.filter.family = family == "v6_first" ? address_preference::v6_first
                                 : family == "v4"     ? address_preference::v4_only
                                 : family == "v6"     ? address_preference::v6_only
                                                      : address_preference::v4_first;
            made.filter.offline = offline == "include"   ? offline_peers::include
                                  : offline == "exclude" ? offline_peers::exclude
                                                         : offline_peers::fallback;
            made.filter.include_shared = options.flag("shared", made.filter.include_shared);
            made.filter.include_expired = options.flag("expired", made.filter.include_expired);
            if (options.has("sockets") || options.has("commands") || options.has("file")) {
                made.sockets = options.words("sockets");
                made.commands = options.words("commands");
                made.file = options.text("file");
            } else if (!context.tailscale_sockets.empty()) {
                made.sockets = context.tailscale_sockets;
            }
            made.tries = options.number("tries", made.tries);
            made.interval = options.duration_of("interval", made.interval);
            made.self = context.self;
            auto strategy = tailscale::create(std::move(made));
            if (strategy && options.has("tries")) strategy->keep_tries();
            // The list does this too, but cannot reach through the wrapper that `context.around` may add.
            if (strategy && !context.patient) strategy->disable_waiting();
            return made_or(std::move(strategy), options);
        }};
}

[[nodiscard]] inline provider dns_pattern_provider() {
    constexpr std::uint64_t most = 999'999'999;
    return {
        {.name = "dns_pattern",
         .help = "numbered names: node01.example.org to node99.example.org",
         .keys = {{.name = "pattern", .help = "a pattern such as node*.example.org; replaces prefix and domain"},
                  {.name = "prefix", .help = "text before the number"},
                  {.name = "domain", .help = "domain after the number"},
                  number_key("first", "lowest number (default: 1)", 0, most),
                  number_key("last", "highest number (default: 99)", 0, most),
                  number_key("step", "increment (default: 1)", 1, most),
                  number_key("width", "number of digits, zero-padded (default: 2)", 0, 63),
                  port_key,
                  family_key,
                  concurrency_key,
                  query_timeout_key,
                  query_tries_key,
                  bound_key,
                  number_key("stop_after", "stop after finding this many names (default: 0, no limit)", 0, most),
                  {"detect_wildcard", option_kind::flag, "detect wildcard DNS records (default: yes)"}}},
        [](provider_values const& options, strategy_context const& context) -> result<any_strategy> {
            dns_pattern_options made{
                .pattern = options.text("pattern"), .prefix = options.text("prefix"), .domain = options.text("domain")};
            made.numbers.first = options.number("first", made.numbers.first);
            made.numbers.last = options.number("last", made.numbers.last);
            made.numbers.step = options.number("step", made.numbers.step);
            made.numbers.width = options.number("width", made.numbers.width);
            made.port = options.port("port", context.port);
            take_lookups(made, options, context);
            made.concurrency = options.number("concurrency", made.concurrency);
            made.bound = options.duration_of("bound", made.bound);
            made.stop_after = options.number("stop_after", made.stop_after);
            made.detect_wildcard = options.flag("detect_wildcard", made.detect_wildcard);
            made.seed = context.seed;
            auto names = dns_pattern::create(std::move(made));
            if (names) return any_strategy{std::move(*names)};
            error const& why = names.error();
            if (why == discovery_error::bad_range || why == discovery_error::too_large) {
                return fail(options.place(why, options.has("last") ? "last" : "first", false));
            }
            if (why == discovery_error::bad_pattern) {
                bool const in_prefix = why.field() == "prefix" && options.has("prefix");
                return fail(options.place(why, options.has("pattern") ? "pattern" : in_prefix ? "prefix" : "domain"));
            }
            return made_or(std::move(names), options);
        }};
}

[[nodiscard]] inline provider dns_name_provider() {
    return {{.name = "dns_name",
             .help = "all addresses of a host name: headless services, network aliases",
             .keys = {{.name = "names",
                       .kind = option_kind::list,
                       .help = "host names, with or without port",
                       .required = true},
                      port_key,
                      family_key,
                      query_timeout_key,
                      query_tries_key,
                      {"absolute", option_kind::flag, "ignore the system's search domains (default: yes)"}}},
            [](provider_values const& options, strategy_context const& context) -> result<any_strategy> {
                dns_name_options made{.names = options.list("names")};
                made.port = options.port("port", context.port);
                take_lookups(made, options, context);
                made.absolute = options.flag("absolute", made.absolute);
                auto names = dns_name::create(std::move(made));
                if (names) return any_strategy{std::move(*names)};
                error const placed = options.place(names.error(), "names", false);
                if (names.error() == discovery_error::bad_entry) {
                    return fail(placed.at(placed.position(), names.error().field().data()));
                }
                return made_or(std::move(names), options);
            }};
}

[[nodiscard]] inline provider dns_service_provider() {
    return {{.name = "dns_service",
             .help = "SRV records of a service",
             .keys = {{.name = "service", .help = "a name such as _peerkit._udp.example.org", .required = true},
                      {"text", option_kind::flag, "use TXT records as labels"},
                      family_key,
                      concurrency_key,
                      query_timeout_key,
                      query_tries_key,
                      bound_key}},
            [](provider_values const& options, strategy_context const& context) -> result<any_strategy> {
                dns_service_options made{.service = options.text("service")};
                made.text = options.flag("text", made.text);
                take_lookups(made, options, context);
                made.concurrency = options.number("concurrency", made.concurrency);
                made.bound = options.duration_of("bound", made.bound);
                made.seed = context.seed;
                return made_or(dns_service::create(std::move(made)), options);
            }};
}

[[nodiscard]] inline provider kubernetes_provider() {
    return {{.name = "kubernetes",
             .help = "pods of a service, from the API server",
             .keys = {{.name = "service",
                       .help = "unqualified service name: lower-case letters, digits and '-'",
                       .required = true},
                      {.name = "namespace", .help = "the service's namespace (default: this pod's)"},
                      {.name = "port_name",
                       .help = "name of the service's gossip port (default: gossip, unless port is set)"},
                      port_key,
                      {.name = "server", .help = "the API server, as https://host:port (default: in-cluster)"},
                      {.name = "account", .help = "directory with token, ca.crt and namespace (default: this pod's)"},
                      time_key("request_timeout", "timeout per request (default: 5s)", 3'600'000)}},
            [](provider_values const& options, strategy_context const& context) -> result<any_strategy> {
                kubernetes_options made{.service = options.text("service"), .name_space = options.text("namespace")};
                made.port_name = options.text("port_name", options.has("port") ? "" : made.port_name);
                made.port = options.port("port", context.port);
                made.server = options.text("server");
                made.account = options.text("account", made.account);
                made.request_timeout = options.duration_of("request_timeout", made.request_timeout);
                made.self = context.self;
                return made_or(kubernetes::create(std::move(made)), options);
            }};
}

[[nodiscard]] inline provider mdns_provider() {
    return {{.name = "mdns",
             .help = "nodes on the local link",
             .keys = {{.name = "service", .help = "DNS-SD service type (default: _peerkit._udp)"},
                      {.name = "network", .help = "only nodes with this network name"},
                      {.name = "share",
                       .kind = option_kind::list,
                       .help = "also publish these, unencrypted: name, version, api, or label keys (default: none)"},
                      time_key("listen", "how long to wait for answers (default: 2s)")}},
            [](provider_values const& options, strategy_context const& context) -> result<any_strategy> {
                mdns_options made;
                made.service = options.text("service", made.service);
                made.network = options.text("network");
                made.listen = options.duration_of("listen", made.listen);
                made.self = context.self;
                return made_or(mdns::create(std::move(made)), options);
            }};
}

} // namespace detail

PEERKIT_DECL provider_table standard_providers() {
    provider_table all;
    for (provider (*const make)() :
         {detail::static_provider, detail::file_provider, detail::environment_provider, detail::command_provider,
          detail::tailscale_provider, detail::dns_pattern_provider, detail::dns_name_provider,
          detail::dns_service_provider, detail::mdns_provider, detail::kubernetes_provider}) {
        static_cast<void>(all.add(make()));
    }
    return all;
}

PEERKIT_DECL result<any_strategy> make_strategy(std::string_view text, strategy_context const& context) {
    return standard_providers().make(text, context);
}

} // namespace discovery

PEERKIT_END_NAMESPACE

#endif
