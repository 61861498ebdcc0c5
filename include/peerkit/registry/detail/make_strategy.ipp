// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of registry/make_strategy.hpp.
#ifndef PEERKIT_REGISTRY_DETAIL_MAKE_STRATEGY_IPP
#define PEERKIT_REGISTRY_DETAIL_MAKE_STRATEGY_IPP

#include <peerkit/registry/make_strategy.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace registry {
namespace detail {

/// Makes a client of this protocol with the options of the text.
template <typename Protocol>
[[nodiscard]] result<discovery::any_strategy> make_client(discovery::provider_values const& options,
                                                          discovery::strategy_context const& context,
                                                          Protocol protocol) {
    client_options made;
    made.registries = options.list("servers");
    made.domain = options.text("domain");
    if (options.has("integrated")) made.integrated = options.flag("integrated", false);
    made.announced = options.flag("announced", made.announced);
    made.remembered = options.text("remembered");
    made.enroll = options.flag("enroll", made.enroll);
    made.time_to_live = options.duration_of("ttl", made.time_to_live);
    made.token = options.text("token");
    made.token_file = options.text("token_file");
    made.token_for_found = options.flag("token_for_found", made.token_for_found);
    made.tls = options.flag("tls", made.tls);
    made.ca_file = options.text("ca_file");
    made.cert_file = options.text("cert_file");
    made.key_file = options.text("key_file");
    made.request_timeout = options.duration_of("request_timeout", made.request_timeout);
    made.hedge_after = options.duration_of("hedge_after", made.hedge_after);
    made.found_by = context.found_by;
    made.self = context.self;
    made.seed = context.seed;
    auto one = client<Protocol>::create(std::move(made), std::move(protocol));
    if (one) return discovery::any_strategy{std::move(*one)};
    bool const servers = one.error().field() == "registries";
    return fail(options.place(one.error(), servers ? "servers" : one.error().field().data(), false));
}

/// Keys of every registry, in front of those of its protocol.
[[nodiscard]] inline std::vector<discovery::provider_key> client_keys(std::vector<discovery::provider_key> own = {}) {
    using discovery::option_kind;
    constexpr std::uint64_t hour = 3'600'000;
    std::vector<discovery::provider_key> all{
        {.name = "servers", .kind = option_kind::list, .help = "registries: host, host:port, https://host:port/path"},
        {.name = "domain", .help = "query the registries at tnr.DOMAIN for nodes in this domain"},
        {.name = "integrated",
         .kind = option_kind::flag,
         .help = "try a registry on this machine first (default: yes, unless servers is set)"},
        {.name = "announced",
         .kind = option_kind::flag,
         .help = "also try registries advertised by members (default: yes)"},
        {.name = "remembered", .help = "the last registry known to work"},
        {.name = "enroll", .kind = option_kind::flag, .help = "also register this node (default: yes)"},
        {.name = "ttl",
         .kind = option_kind::time,
         .help = "registration TTL; a node that fails to renew is removed (default: 45s)",
         .min = 3000,
         .max = 24 * hour},
        {.name = "token", .help = "access token; sent only to servers"},
        {.name = "token_file", .help = "file containing the token"},
        {.name = "token_for_found",
         .kind = option_kind::flag,
         .help = "also send the token to this machine and to tnr.DOMAIN (default: no)"},
        {.name = "tls", .kind = option_kind::flag, .help = "use HTTPS for servers given without a scheme"},
        {.name = "ca_file", .help = "PEM file of trusted CA certificates"},
        {.name = "cert_file", .help = "PEM file of the client certificate"},
        {.name = "key_file", .help = "PEM file of the client certificate's private key"},
        {.name = "request_timeout",
         .kind = option_kind::time,
         .help = "timeout per request (default: 5s)",
         .min = 1,
         .max = hour},
        {.name = "hedge_after",
         .kind = option_kind::time,
         .help = "also query a second registry after this delay (default: 500ms)",
         .min = 1,
         .max = hour},
    };
    all.insert(all.end(), own.begin(), own.end());
    return all;
}

[[nodiscard]] inline discovery::provider registry_provider() {
    return {{.name = "registry", .help = "nodes in peerkit's own registry", .keys = client_keys()},
            [](auto const& options, auto const& context) { return make_client(options, context, peerkit_http{}); }};
}

[[nodiscard]] inline discovery::provider etcd_provider() {
    return {{.name = "etcd",
             .help = "nodes in etcd 3.4 or later",
             .keys = client_keys({{.name = "prefix", .help = "key prefix (default: /peerkit/)"},
                                  {.name = "user", .help = "user name"},
                                  {.name = "password", .help = "the user's password (default: the token)"}})},
            [](auto const& options, auto const& context) {
                etcd_options own;
                own.prefix = options.text("prefix", own.prefix);
                own.user = options.text("user");
                own.password = options.text("password");
                return make_client(options, context, etcd{std::move(own)});
            }};
}

[[nodiscard]] inline discovery::provider consul_provider() {
    return {{.name = "consul",
             .help = "instances of a service in Consul",
             .keys = client_keys({{.name = "service", .help = "service name (default: peerkit)"}})},
            [](auto const& options, auto const& context) -> result<discovery::any_strategy> {
                consul_options own;
                own.service = options.text("service", own.service);
                if (own.service.find_first_not_of("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-") !=
                    std::string::npos) {
                    return fail(options.place(discovery::discovery_error::bad_option, "service", false));
                }
                return make_client(options, context, consul{std::move(own)});
            }};
}

} // namespace detail

PEERKIT_DECL discovery::provider_table standard_providers() {
    discovery::provider_table all = discovery::standard_providers();
    for (discovery::provider (*const make)() :
         {detail::registry_provider, detail::etcd_provider, detail::consul_provider})
        static_cast<void>(all.add(make()));
    return all;
}

PEERKIT_DECL result<discovery::any_strategy> make_strategy(std::string_view text,
                                                           discovery::strategy_context const& context) {
    return standard_providers().make(text, context);
}

} // namespace registry

PEERKIT_END_NAMESPACE

#endif
