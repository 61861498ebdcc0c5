// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// From settings to a discovery strategy: the modes become providers, several of them a first_of.
#include "find_peers.hpp"

#include "translated.hpp"

#include <peerkit/core/explain.hpp>
#include <peerkit/discovery/filtered.hpp>
#include <peerkit/discovery/static_list.hpp>
#include <peerkit/http/detail/pem_file.hpp>
#include <peerkit/net/http_client.hpp>
#include <peerkit/net/mdns_local_link.hpp>
#include <peerkit/registry/make_strategy.hpp>
#ifdef PEERKIT_NODE_HAS_DNS
#    include <peerkit/net/cares_resolver.hpp>
#endif

#include <settings/file.hpp>
#include <settings/strategy.hpp>
#include <settings/text.hpp>

#include <algorithm>
#include <cstdlib>
#include <iterator>
#include <random>
#include <string_view>
#include <utility>
#include <vector>

namespace node_program {
namespace {

using namespace peerkit;
using program_settings::reader;

template <typename Words>
bool one_of(std::string_view word, Words const& words) {
    return std::find(words.begin(), words.end(), word) != words.end();
}

/// Every entry that is refused is named, not only the first.
void check_peers(discovery_settings const& d, reader const& given) {
    discovery::static_list_options options;
    options.default_port = d.port;
    std::vector<discovery::refused_entry> refused;
    auto const list = discovery::static_list::create(d.value_of("--peers"), std::move(options), &refused);
    if (list) return;
    if (refused.empty()) refuse(given.where("--peers"), list.error());
    std::string sentence = given.where("--peers", refused.front().text) + ":";
    for (auto const& entry : refused)
        sentence += (&entry == &refused.front() ? " " : "; ") + explain({}, entry.text, entry.advice);
    refuse(sentence);
}

/// Whether the strategy, or one in it, is from this provider.
bool uses(discovery::provider_text const& strategy, std::string_view provider) {
    return strategy.name == provider || std::any_of(strategy.parts.begin(), strategy.parts.end(),
                                                    [&](auto const& part) { return uses(part, provider); });
}

/// Calls `visit` with the options of every strategy from this provider.
template <typename Visit>
void visit_options(discovery::provider_text const& strategy, std::string_view provider, Visit const& visit) {
    for (discovery::provider_text const& part : strategy.parts) visit_options(part, provider, visit);
    if (strategy.name != provider) return;
    discovery::provider_table const providers = registry::standard_providers();
    visit(discovery::provider_values{strategy, providers.find(provider)->schema});
}

void check_modes(std::vector<std::string> const& modes, discovery::provider_table const& providers,
                 std::string const& where) {
    for (std::string const& mode : modes) {
        auto const* const known = providers.find(mode);
        if (known == nullptr || known->schema.is_list) {
            std::string names;
            for (auto const& one : providers.providers()) {
                if (!one.schema.is_list) names += (names.empty() ? "" : ", ") + std::string{one.schema.name};
            }
            refuse(where + ": '" + mode + "' is not one of " + names);
        }
        if (std::count(modes.begin(), modes.end(), mode) > 1) refuse(where + ": '" + mode + "' is listed twice");
        if (mode == "none" && modes.size() > 1) refuse(where + ": 'none' cannot be combined with other modes");
    }
}

/// A setting without any effect is a mistake that the user wants to know of.
/// @param written the strategy of --strategy, if there is one
void check_effects(run_settings const& s, std::vector<std::string> const& modes,
                   discovery::provider_text const& written, reader const& given) {
    bool const reads_variable = one_of("environment", modes) || uses(written, "environment");
    bool const by_variable = reads_variable && given.where("--peers") == "PEERKIT_PEERS";
    bool const guards_own_registry = s.registry.role && !uses(written, "registry");
    for (source_flag const& one : s.discovery.sources) {
        if (one.value.empty() || (one.flag == "--peers" && by_variable) ||
            (one.flag == "--prefix" && s.number != 0) /* names this node */ ||
            (one.flag == "--registry-token-file" && guards_own_registry) ||
            std::any_of(modes.begin(), modes.end(), [&](auto const& mode) { return one_of(mode, one.modes); }))
            continue;
        refuse(given.where(one.flag) + ": applies only to --discover " + std::string{one.modes.front()});
    }
}

/// Names the flag that is wrong or missing.
[[noreturn]] void refuse_mode(discovery_settings const& d, discovery::provider_text const& part, error const& why,
                              reader const& given) {
    auto const find = [&](auto const& fits) {
        return std::find_if(d.sources.begin(), d.sources.end(),
                            [&](source_flag const& one) { return one_of(part.name, one.modes) && fits(one); });
    };
    if (why == discovery::discovery_error::token_without_server)
        refuse(given.where("--registry-token-file") + ": needs --registry, because " + std::string{why.sentence()});
    std::string const where = given.where("--discover") + " " + part.name;
    std::string_view const field = why.field() == "pattern" ? "prefix" : why.field(); // --prefix is both
    auto const named = find([&](source_flag const& one) { return one.option == field; });
    if (why == discovery::discovery_error::missing_option && named != d.sources.end() && named->value.empty())
        refuse(where + ": needs " + named->flag);
    if (why == discovery::discovery_error::missing_option && named == d.sources.end())
        refuse(where + ": needs more options; use --strategy '" + part.name + " " + std::string{field} +
               "=...' instead");
    for (program_settings::value const& server : given.find("--registry")->values) {
        std::string_view const text = server.text;
        std::string_view host = text.substr(text.find("://") == text.npos ? 0 : text.find("://") + 3);
        if (host.size() != text.size()) host = host.substr(0, host.find('/'));
        if (auto const there = endpoint::parse(host); !there && field == "servers")
            refuse(server.named() + ": " + advice_for(host, there.error()));
    }
    auto const about = find([&](source_flag const& one) {
        return !one.value.empty() && (one.option == field || part.options.size() == 1);
    });
    if (about == d.sources.end()) refuse(where, why);
    refuse(given.named(about->flag, about->value) + ": " + advice_for(about->value, why));
}

/// The provider of a mode, with the options that flags give.
discovery::provider_text describe_mode(run_settings const& s, std::string const& mode) {
    discovery_settings const& d = s.discovery;
    discovery::provider_text made;
    made.name = mode;
    for (source_flag const& one : d.sources) {
        if (!one.value.empty() && one_of(mode, one.modes)) made.options.push_back({one.option, one.value});
    }
    if (mode == "static" && d.value_of("--peers").empty()) made.name = "none";
    // The only recipient of the token is the embedded registry. `look_first_at` adds both once its port is known.
    if (mode == "registry" && s.registry.role && d.value_of("--registry").empty())
        std::erase_if(made.options,
                      [](discovery::provider_option const& option) { return option.key == "token_file"; });
    // "node*.example.org" is a whole pattern.
    if (mode == "dns_pattern" && d.value_of("--dns-domain").empty() &&
        d.value_of("--prefix").find('*') != std::string::npos) {
        for (auto& option : made.options) {
            if (option.key == "prefix") option.key = "pattern";
        }
    }
    return made;
}

void check_certificates(discovery_settings const& d, reader const& given) {
    for (char const* const flag : {"--registry-ca-file", "--registry-cert-file", "--registry-key-file"}) {
        std::string const& file = d.value_of(flag);
        if (file.empty()) continue;
        bool const key = std::string_view{flag} == "--registry-key-file";
        if (auto const why = net::pem_fault(file, key ? "PRIVATE KEY" : "CERTIFICATE"))
            refuse(given.where(flag) + ": " + *why);
    }
}

} // namespace

discovery::provider_text describe_strategy(run_settings const& s, reader const& given) {
    discovery_settings const& d = s.discovery;
    if (!d.text.empty()) {
        if (!d.modes.empty())
            refuse(given.where("--discover") + ": cannot be combined with " + given.where("--strategy"));
        discovery::provider_text written = program_settings::read_strategy(d.text, given.where("--strategy"));
        check_effects(s, {}, written, given);
        return written;
    }
    std::vector<std::string> modes = d.modes;
    if (modes.empty()) {
        bool const meets = !d.value_of("--domain").empty() || !d.value_of("--registry").empty() || s.registry.role;
        modes = {meets ? "registry" : "static"};
    }
    // What registries speak is one flag, whatever else is said of them.
    std::replace(modes.begin(), modes.end(), std::string{"registry"}, d.registry_protocol);
    auto const providers = registry::standard_providers();
    check_modes(modes, providers, given.where("--discover"));
    check_effects(s, modes, {}, given);

    discovery::provider_text made;
    for (std::string const& mode : modes) {
        discovery::provider_text part = describe_mode(s, mode);
        if (mode == "static") check_peers(d, given);
        if (auto const ready = providers.make(part, {.port = d.port, .yaml = program_settings::yaml_reader()}); !ready)
            refuse_mode(d, part, ready.error(), given);
        made.parts.push_back(std::move(part));
    }
    check_certificates(d, given);
    if (made.parts.size() == 1) return std::move(made.parts.front());
    made.name = "first_of";
    return made;
}

std::string embedded_registry_token(run_settings const& s, reader const& given) {
    discovery_settings const& d = s.discovery;
    if (std::string const& file = d.value_of("--registry-token-file"); !file.empty()) {
        bool const is_foreign = d.text.empty() && (uses(d.strategy, "etcd") || uses(d.strategy, "consul"));
        return is_foreign ? "" : program_settings::read_secret(file, given.where("--registry-token-file"));
    }
    std::string token;
    visit_options(d.strategy, "registry", [&](discovery::provider_values const& options) {
        if (token.empty()) token = options.text("token");
        if (token.empty() && options.has("token_file"))
            token =
                program_settings::read_secret(options.text("token_file"), given.where("--strategy") + " token_file");
    });
    return token;
}

discovery::any_strategy make_strategy(run_settings const& settings) {
    discovery_settings const& d = settings.discovery;
    discovery::strategy_context context;
    context.port = d.port;
    context.yaml = program_settings::yaml_reader();
    context.seed = std::random_device{}();
    if (char const* const place = std::getenv("TS_SOCKET"); place != nullptr && *place != '\0') {
        context.tailscale_sockets = {place};
    }
    auto made = registry::standard_providers().make(d.strategy, context);
    if (!made) refuse("--strategy", made.error());
    if (d.translations.empty()) return std::move(*made);
    return discovery::filtered{std::move(*made), translated{d.translations}};
}

net::local_link_maker make_link(run_settings const& settings) {
    if (!uses(settings.discovery.strategy, "mdns")) return {};
    net::mdns_presence presence;
    visit_options(settings.discovery.strategy, "mdns", [&presence](discovery::provider_values const& options) {
        std::ranges::move(options.list("share"), std::back_inserter(presence.share));
    });
    return net::mdns_on_link(std::move(presence));
}

bool is_same_strategy(discovery_settings const& left, discovery_settings const& right) {
    return to_string(left.strategy) == to_string(right.strategy) && left.port == right.port &&
           left.translations == right.translations;
}

net::any_http_client make_http(asio::any_io_executor const& executor, run_settings const& settings) {
    return net::http_client{executor, {}, make_resolver(executor, settings)};
}

net::any_resolver make_resolver(asio::any_io_executor const& executor, run_settings const& settings) {
    std::string const& servers = settings.discovery.name_servers;
    if (servers.empty()) return {};
#ifdef PEERKIT_NODE_HAS_DNS
    return net::cares_resolver{executor, {.servers = servers}};
#else
    static_cast<void>(executor);
    refuse("--dns-server: this program was built without c-ares");
#endif
}

} // namespace node_program
