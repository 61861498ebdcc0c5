// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A registry in the process of the node: --serve-registry.
#ifndef PEERKIT_NODE_HOSTED_REGISTRY_HPP
#define PEERKIT_NODE_HOSTED_REGISTRY_HPP

#include <node/common/settings.hpp>

#include <peerkit/core/endpoint.hpp>
#include <peerkit/discovery/strategy.hpp>

#include <functional>
#include <memory>
#include <string>

namespace node_program {

/// Runs until it is destroyed, on a thread of its own.
class hosted_registry {
public:
    /// @param tell called on the registry's thread. @throws refusal
    hosted_registry(run_settings const& settings, std::function<void(peerkit::discovery::notice const&)> tell);
    ~hosted_registry();
    hosted_registry(hosted_registry const&) = delete;
    hosted_registry& operator=(hosted_registry const&) = delete;

    /// How this machine reaches it.
    [[nodiscard]] peerkit::ip_endpoint const& where() const noexcept { return where_; }
    /// "integrated registry on 127.0.0.1:8000"
    [[nodiscard]] std::string describe() const;

private:
    struct state;
    std::unique_ptr<state> state_;
    peerkit::ip_endpoint where_;
};

/// Makes the embedded registry the first server of every registry strategy. As a named server, it gets the token.
void look_first_at(peerkit::ip_endpoint const& where, discovery_settings& settings);

} // namespace node_program

#endif
