// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A socket for one multicast group on one interface, which tells where each datagram has arrived.
#ifndef PEERKIT_SYS_MULTICAST_HPP
#define PEERKIT_SYS_MULTICAST_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/sys/descriptor.hpp>
#include <peerkit/sys/socket.hpp>

#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/uio.h>
#if defined(__FreeBSD__)
#    include <net/if_dl.h>
#endif

#include <array>
#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <optional>
#include <span>

PEERKIT_BEGIN_NAMESPACE
namespace sys {

/// A group, and where to join it.
struct multicast_group {
    ip_endpoint group{};
    std::uint32_t nic = 0; ///< the system's number of the interface
    ip_address own{};      ///< for IPv4, an address of the interface; on the loopback the system would choose another
    int hop_limit = 1;     ///< of all datagrams that the socket sends
};

/// What the system tells about a datagram that a `multicast_socket` has received.
struct arrival {
    ip_endpoint from{};
    std::size_t size = 0;
    bool cut_off = false;
    std::uint32_t nic = 0;
    bool to_group = false;
    std::optional<int> hop_limit{};
};

/// The socket does not block. Other programs of the machine can use the same port.
class multicast_socket {
public:
    /// Returns null, or the name of the step that has failed, with errno: "port" if the socket could not be bound.
    [[nodiscard]] char const* open(multicast_group const& at) noexcept {
        at_ = at;
        fd_ = owned_fd{::socket(family(), SOCK_DGRAM, 0)};
        if (!fd_) return "socket";
        close_on_exec(fd_.get());
        if (!set_non_blocking(fd_.get())) return "non-blocking";
        if (!set(SOL_SOCKET, SO_REUSEADDR, 1)) return "SO_REUSEADDR";
        if (!set(SOL_SOCKET, SO_REUSEPORT, 1)) return "SO_REUSEPORT";
        if (char const* const failed = is_v6() ? prepare_v6() : prepare_v4()) return failed;
        sockaddr_storage name{};
        ip_address const any =
            is_v6() ? ip_address::from_bytes(std::array<std::byte, 16>{}) : ip_address::v4(0, 0, 0, 0);
        socklen_t const size = to_system({any, at.group.port}, family(), name);
        if (::bind(fd_.get(), reinterpret_cast<sockaddr const*>(&name), size) != 0) return "port";
        return is_v6() ? join_v6() : join_v4();
    }

    [[nodiscard]] socket_handle handle() const noexcept { return fd_.get(); }
    [[nodiscard]] multicast_group const& where() const noexcept { return at_; }

    /// Returns 0 or errno: EAGAIN if there is no datagram.
    [[nodiscard]] int receive(byte_span into, arrival& got) const noexcept {
        sockaddr_storage name{};
        iovec part{into.data(), into.size()};
        alignas(cmsghdr) std::array<std::byte, 256> control{};
        msghdr header{};
        header.msg_name = &name;
        header.msg_namelen = sizeof name;
        header.msg_iov = &part;
        header.msg_iovlen = 1;
        header.msg_control = control.data();
        header.msg_controllen = control.size();
        ssize_t const size = ::recvmsg(fd_.get(), &header, MSG_DONTWAIT);
        if (size < 0) return errno;
        got = {from_system(reinterpret_cast<sockaddr const*>(&name), header.msg_namelen),
               static_cast<std::size_t>(size), (header.msg_flags & MSG_TRUNC) != 0};
        for (cmsghdr* c = CMSG_FIRSTHDR(&header); c != nullptr; c = CMSG_NXTHDR(&header, c)) {
            if (c->cmsg_level == IPPROTO_IP) read_v4(c, got);
            if (c->cmsg_level == IPPROTO_IPV6) read_v6(c, got);
        }
        return 0;
    }

    /// Sends to the group, or to `to` if it is not empty. Returns false if the system refuses.
    [[nodiscard]] bool send(ip_endpoint const& to, byte_view bytes) const noexcept {
        sockaddr_storage name{};
        bool const has_zone = !to || to.address.is_link_local();
        socklen_t const size = to_system(to ? to : at_.group, family(), name, has_zone ? at_.nic : 0);
        return size != 0 &&
               ::sendto(fd_.get(), bytes.data(), bytes.size(), send_flags, reinterpret_cast<sockaddr const*>(&name),
                        size) == static_cast<ssize_t>(bytes.size());
    }

private:
#if defined(__APPLE__)
    // macOS names the options of RFC 3542 only if a macro was defined before the first header of the program.
    static constexpr int v6_want_destination = 61, v6_destination = 46, v6_want_hop_limit = 37, v6_hop_limit = 47;
#else
    static constexpr int v6_want_destination = IPV6_RECVPKTINFO, v6_destination = IPV6_PKTINFO;
    static constexpr int v6_want_hop_limit = IPV6_RECVHOPLIMIT, v6_hop_limit = IPV6_HOPLIMIT;
#endif

    [[nodiscard]] bool is_v6() const noexcept { return at_.group.address.family() == ip_family::v6; }
    [[nodiscard]] int family() const noexcept { return is_v6() ? AF_INET6 : AF_INET; }
    template <typename T>
    [[nodiscard]] bool set(int level, int option, T const& value) const noexcept {
        return set_option(fd_.get(), level, option, value);
    }
    template <typename T>
    [[nodiscard]] static T data_of(cmsghdr* c) noexcept {
        T made{};
        std::memcpy(&made, CMSG_DATA(c), sizeof made);
        return made;
    }
    template <typename Address>
    [[nodiscard]] static bool is_group(Address const& to) noexcept {
        return ip_address::from_bytes(std::as_bytes(std::span{&to, 1})).is_multicast();
    }

    /// Linux finds the interface by its number, macOS by its address.
    [[nodiscard]] ip_mreqn v4_interface() const noexcept {
        ip_mreqn made{};
        made.imr_ifindex = static_cast<int>(at_.nic);
        copy_bytes(at_.own.bytes(), std::as_writable_bytes(std::span{&made.imr_address, 1}));
        return made;
    }
    [[nodiscard]] char const* prepare_v4() const noexcept {
        auto const hops = static_cast<unsigned char>(at_.hop_limit);
        unsigned char const loop = 1;
        if (!set(IPPROTO_IP, IP_MULTICAST_IF, v4_interface())) return "IP_MULTICAST_IF";
        if (!set(IPPROTO_IP, IP_MULTICAST_TTL, hops)) return "IP_MULTICAST_TTL";
        if (!set(IPPROTO_IP, IP_MULTICAST_LOOP, loop)) return "IP_MULTICAST_LOOP";
        if (!set(IPPROTO_IP, IP_TTL, at_.hop_limit)) return "IP_TTL";
#if defined(__FreeBSD__)
        if (!set(IPPROTO_IP, IP_RECVDSTADDR, 1) || !set(IPPROTO_IP, IP_RECVIF, 1)) return "IP_RECVIF";
#else
        if (!set(IPPROTO_IP, IP_PKTINFO, 1)) return "IP_PKTINFO";
#endif
        (void)set(IPPROTO_IP, IP_RECVTTL, 1);
#if defined(IP_MULTICAST_ALL)
        (void)set(IPPROTO_IP, IP_MULTICAST_ALL, 0);
#endif
        return nullptr;
    }
    [[nodiscard]] char const* join_v4() const noexcept {
        ip_mreqn group = v4_interface();
        copy_bytes(at_.group.address.bytes(), std::as_writable_bytes(std::span{&group.imr_multiaddr, 1}));
        return set(IPPROTO_IP, IP_ADD_MEMBERSHIP, group) ? nullptr : "IP_ADD_MEMBERSHIP";
    }
    static void read_v4(cmsghdr* c, arrival& got) noexcept {
#if defined(__FreeBSD__)
        if (c->cmsg_type == IP_RECVDSTADDR) got.to_group = is_group(data_of<in_addr>(c));
        if (c->cmsg_type == IP_RECVIF) got.nic = data_of<sockaddr_dl>(c).sdl_index;
#else
        if (c->cmsg_type == IP_PKTINFO) {
            auto const info = data_of<in_pktinfo>(c);
            got.nic = static_cast<std::uint32_t>(info.ipi_ifindex);
            got.to_group = is_group(info.ipi_addr);
        }
#endif
        if (c->cmsg_type != IP_TTL && c->cmsg_type != IP_RECVTTL) return;
        bool const whole = c->cmsg_len >= CMSG_LEN(sizeof(int)); // an int on Linux, one byte elsewhere
        got.hop_limit = whole ? data_of<int>(c) : data_of<unsigned char>(c);
    }

    [[nodiscard]] char const* prepare_v6() const noexcept {
        if (!set(IPPROTO_IPV6, IPV6_V6ONLY, 1)) return "IPV6_V6ONLY";
        if (!set(IPPROTO_IPV6, IPV6_MULTICAST_IF, at_.nic)) return "IPV6_MULTICAST_IF";
        if (!set(IPPROTO_IPV6, IPV6_MULTICAST_HOPS, at_.hop_limit)) return "IPV6_MULTICAST_HOPS";
        if (!set(IPPROTO_IPV6, IPV6_MULTICAST_LOOP, 1)) return "IPV6_MULTICAST_LOOP";
        if (!set(IPPROTO_IPV6, IPV6_UNICAST_HOPS, at_.hop_limit)) return "IPV6_UNICAST_HOPS";
        if (!set(IPPROTO_IPV6, v6_want_destination, 1)) return "IPV6_RECVPKTINFO";
        (void)set(IPPROTO_IPV6, v6_want_hop_limit, 1);
        return nullptr;
    }
    [[nodiscard]] char const* join_v6() const noexcept {
        ipv6_mreq group{};
        copy_bytes(at_.group.address.bytes(), std::as_writable_bytes(std::span{&group.ipv6mr_multiaddr, 1}));
        group.ipv6mr_interface = at_.nic;
        return set(IPPROTO_IPV6, IPV6_JOIN_GROUP, group) ? nullptr : "IPV6_JOIN_GROUP";
    }
    static void read_v6(cmsghdr* c, arrival& got) noexcept {
        if (c->cmsg_type == v6_destination) {
            auto const info = data_of<in6_pktinfo>(c);
            got.nic = static_cast<std::uint32_t>(info.ipi6_ifindex);
            got.to_group = is_group(info.ipi6_addr);
        }
        if (c->cmsg_type == v6_hop_limit) got.hop_limit = data_of<int>(c);
    }

    owned_fd fd_;
    multicast_group at_;
};

} // namespace sys
PEERKIT_END_NAMESPACE

#endif
