// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of net/message.hpp.
#ifndef PEERKIT_NODE_IO_MESSAGE_IPP
#define PEERKIT_NODE_IO_MESSAGE_IPP

#include <peerkit/net/message.hpp>

#include <exception>

PEERKIT_BEGIN_NAMESPACE
namespace net {

PEERKIT_DECL message message::copy_of(gossip::incoming const& from) {
    return {from.what, {from.payload.begin(), from.payload.end()}};
}

namespace detail {

PEERKIT_DECL std::string caught_exception() {
    try {
        throw;
    } catch (std::exception const& e) {
        return e.what();
    } catch (...) {
        return "an exception of unknown type";
    }
}

} // namespace detail

} // namespace net
PEERKIT_END_NAMESPACE

#endif
