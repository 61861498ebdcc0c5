// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A type that can have any resolver.
#ifndef PEERKIT_IO_ANY_RESOLVER_HPP
#define PEERKIT_IO_ANY_RESOLVER_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/io/resolver.hpp>

#include <concepts>
#include <memory>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// A resolver of any type, chosen at run time, or none. Without a resolver every lookup fails with
/// `discovery_error::unsupported`. It is a `Resolver` itself. It may be moved while lookups run.
/// @par Example
/// @code
/// net::any_resolver names = net::system_resolver{executor};
/// if (!servers.empty()) names = net::cares_resolver{executor, {.servers = servers}};
/// config.resolver = std::move(names);
/// @endcode
class any_resolver {
public:
    /// Makes an object without a resolver.
    any_resolver() noexcept = default;
    /// Takes a resolver.
    // It is a resolver itself: that must be ruled out before the concept is asked.
    template <typename R>
        requires(!std::same_as<R, any_resolver> && Resolver<R>)
    any_resolver(R resolver) // NOLINT: every resolver is an any_resolver
        : held_{new model<R>{std::move(resolver)}} {}

    /// Returns false if there is no resolver.
    [[nodiscard]] explicit operator bool() const noexcept { return held_ != nullptr; }

    /// Looks up a name, SRV records, TXT records or an address with the resolver.
    /// @{
    template <std::convertible_to<discovery::resolve_name> Request = detail::braced<discovery::resolve_name>>
    [[nodiscard]] lookup_of<discovery::resolve_name> resolve(std::shared_ptr<stop_state> stop, Request request) {
        return ask<discovery::resolve_name>(std::move(stop), std::move(request));
    }
    /// @cond
    [[nodiscard]] lookup_of<discovery::resolve_name> resolve(std::shared_ptr<stop_state> stop,
                                                             detail::enclosed<discovery::resolve_name> request) {
        return resolve(std::move(stop), std::move(request.value));
    }
    /// @endcond
    [[nodiscard]] PEERKIT_DECL lookup_of<discovery::resolve_service> resolve(std::shared_ptr<stop_state> stop,
                                                                             discovery::resolve_service request);
    [[nodiscard]] PEERKIT_DECL lookup_of<discovery::resolve_text> resolve(std::shared_ptr<stop_state> stop,
                                                                          discovery::resolve_text request);
    [[nodiscard]] PEERKIT_DECL lookup_of<discovery::resolve_address> resolve(std::shared_ptr<stop_state> stop,
                                                                             discovery::resolve_address request);
    /// @}

private:
    struct base {
        virtual ~base() = default;
        [[nodiscard]] virtual lookup_of<discovery::resolve_name> resolve(std::shared_ptr<stop_state> stop,
                                                                         discovery::resolve_name request) = 0;
        [[nodiscard]] virtual lookup_of<discovery::resolve_service> resolve(std::shared_ptr<stop_state> stop,
                                                                            discovery::resolve_service request) = 0;
        [[nodiscard]] virtual lookup_of<discovery::resolve_text> resolve(std::shared_ptr<stop_state> stop,
                                                                         discovery::resolve_text request) = 0;
        [[nodiscard]] virtual lookup_of<discovery::resolve_address> resolve(std::shared_ptr<stop_state> stop,
                                                                            discovery::resolve_address request) = 0;
    };
    template <typename R>
    struct model final : base {
        explicit model(R&& from) noexcept : resolver{std::move(from)} {}
        [[nodiscard]] lookup_of<discovery::resolve_name> resolve(std::shared_ptr<stop_state> stop,
                                                                 discovery::resolve_name request) override {
            return resolver.resolve(std::move(stop), std::move(request));
        }
        [[nodiscard]] lookup_of<discovery::resolve_service> resolve(std::shared_ptr<stop_state> stop,
                                                                    discovery::resolve_service request) override {
            return resolver.resolve(std::move(stop), std::move(request));
        }
        [[nodiscard]] lookup_of<discovery::resolve_text> resolve(std::shared_ptr<stop_state> stop,
                                                                 discovery::resolve_text request) override {
            return resolver.resolve(std::move(stop), std::move(request));
        }
        [[nodiscard]] lookup_of<discovery::resolve_address> resolve(std::shared_ptr<stop_state> stop,
                                                                    discovery::resolve_address request) override {
            return resolver.resolve(std::move(stop), std::move(request));
        }
        R resolver;
    };

    template <typename Request>
    [[nodiscard]] lookup_of<Request> ask(std::shared_ptr<stop_state> stop, Request request) {
        if (!held_) return unsupported_lookup(std::move(request));
        return held_->resolve(std::move(stop), std::move(request));
    }

    std::unique_ptr<base> held_;
};

static_assert(check_resolver<any_resolver>());

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/io/detail/any_resolver.ipp>
#endif

#endif
