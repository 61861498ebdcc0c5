// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of core/endpoint.hpp.
#ifndef PEERKIT_CORE_IMPL_ENDPOINT_IPP
#define PEERKIT_CORE_IMPL_ENDPOINT_IPP

#include <peerkit/core/endpoint.hpp>

PEERKIT_BEGIN_NAMESPACE

PEERKIT_DECL std::string ip_endpoint::to_string() const {
    std::string const text = address.to_string();
    return (address.family() == ip_family::v6 ? "[" + text + "]" : text) + ":" + std::to_string(port);
}

PEERKIT_DECL std::string endpoint::to_string() const {
    if (!is_host_name()) return ip().to_string();
    return std::string{host_.view()} + ":" + std::to_string(port_);
}

PEERKIT_END_NAMESPACE

#endif
