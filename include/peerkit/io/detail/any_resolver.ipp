// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of io/any_resolver.hpp.
#ifndef PEERKIT_IO_DETAIL_ANY_RESOLVER_IPP
#define PEERKIT_IO_DETAIL_ANY_RESOLVER_IPP

#include <peerkit/io/any_resolver.hpp>
#include <peerkit/io/cancellation.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net {

PEERKIT_DECL lookup_of<discovery::resolve_service> any_resolver::resolve(std::shared_ptr<stop_state> stop,
                                                                         discovery::resolve_service request) {
    return ask(std::move(stop), std::move(request));
}

PEERKIT_DECL lookup_of<discovery::resolve_text> any_resolver::resolve(std::shared_ptr<stop_state> stop,
                                                                      discovery::resolve_text request) {
    return ask(std::move(stop), std::move(request));
}

PEERKIT_DECL lookup_of<discovery::resolve_address> any_resolver::resolve(std::shared_ptr<stop_state> stop,
                                                                         discovery::resolve_address request) {
    return ask(std::move(stop), std::move(request));
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
