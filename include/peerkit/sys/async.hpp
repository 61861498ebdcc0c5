// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Asio's classes for what is not a socket of the internet.
#ifndef PEERKIT_SYS_ASYNC_HPP
#define PEERKIT_SYS_ASYNC_HPP

#include <peerkit/detail/config.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/local/stream_protocol.hpp>
#include <asio/posix/basic_stream_descriptor.hpp>
#include <asio/posix/descriptor_base.hpp>
#include <asio/posix/stream_descriptor.hpp>

#include <sys/un.h>

#include <cstddef>

PEERKIT_BEGIN_NAMESPACE
namespace sys {

/// Reads a pipe, or waits for a descriptor that Asio has not made.
template <typename Executor = asio::any_io_executor>
using async_descriptor = asio::posix::basic_stream_descriptor<Executor>;

/// Connections to a service of this machine, whose address is a path.
using local_protocol = asio::local::stream_protocol;
inline constexpr std::size_t longest_local_path = sizeof(sockaddr_un{}.sun_path) - 1;

} // namespace sys
PEERKIT_END_NAMESPACE

#endif
