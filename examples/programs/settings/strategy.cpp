// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reading discovery strategies.
#include "strategy.hpp"

#include "file.hpp"
#include "text.hpp"

#include <peerkit/http/detail/pem_file.hpp>
#include <peerkit/registry/make_strategy.hpp>
#ifdef PEERKIT_SETTINGS_HAS_YAML
#    include <peerkit/discovery/peers_yaml.hpp>
#endif

#include <string_view>

namespace program_settings {
namespace {

using peerkit::discovery::provider_text;

void find_home(provider_text& strategy) {
    for (provider_text& part : strategy.parts) find_home(part);
    for (auto& option : strategy.options) {
        for (std::string_view const key : {"path", "file", "token_file", "ca_file", "cert_file", "key_file"}) {
            if (option.key == key) option.value = at_home(option.value);
        }
    }
}

void check_secret_files(provider_text const& strategy, std::string const& where) {
    for (provider_text const& part : strategy.parts) check_secret_files(part, where);
    if (strategy.name == "kubernetes") return; // the kubelet chooses the mode of its token
    for (auto const& option : strategy.options) {
        if (option.key == "token_file" || option.key == "key_file")
            static_cast<void>(check_readers(option.value, where + ": " + option.key));
    }
}

} // namespace

peerkit::discovery::yaml_reader yaml_reader() {
#ifdef PEERKIT_SETTINGS_HAS_YAML
    return peerkit::discovery::libyaml;
#else
    return nullptr;
#endif
}

provider_text read_strategy(std::string const& text, std::string const& where) {
    auto const providers = peerkit::registry::standard_providers();
    auto parsed = peerkit::discovery::parse_provider(text);
    if (parsed) find_home(*parsed);
    auto const made = parsed ? providers.make(*parsed, {.yaml = yaml_reader()}) : peerkit::fail(parsed.error());
    if (!made) throw refusal{where + ": " + providers.explain(masked(text), made.error())};
    if (auto const why = peerkit::net::pem_fault(*parsed)) throw refusal{where + ": " + *why};
    check_secret_files(*parsed, where);
    return std::move(*parsed);
}

} // namespace program_settings
