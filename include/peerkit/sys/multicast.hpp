// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A socket for one multicast group on one interface, which tells where each datagram has arrived.
#ifndef PEERKIT_SYS_MULTICAST_HPP
#define PEERKIT_SYS_MULTICAST_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/sys/descriptor.hpp>
#include <peerkit/sys/packet_info.hpp>
#include <peerkit/sys/socket.hpp>

#if !defined(_WIN32)
#    include <sys/uio.h>
#endif

#include <array>
#include <cerrno>
#include <cstddef>
#include <cstdint>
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
        fd_ = open_datagram_socket(family());
        if (!fd_) return "socket";
        if (!set_non_blocking(fd_.get())) return "non-blocking";
        if (!set(SOL_SOCKET, SO_REUSEADDR, 1)) return "SO_REUSEADDR";
#if !defined(_WIN32)
        if (!set(SOL_SOCKET, SO_REUSEPORT, 1)) return "SO_REUSEPORT";
#endif
        if (!want_packet_info(fd_.get(), family())) return is_v6() ? "IPV6_RECVPKTINFO" : "IP_PKTINFO";
        if (char const* const failed = is_v6() ? prepare_v6() : prepare_v4()) return failed;
        sockaddr_storage name{};
        ip_address const any =
            is_v6() ? ip_address::from_bytes(std::array<std::byte, 16>{}) : ip_address::v4(0, 0, 0, 0);
        socklen_t const size = to_system({any, at.group.port}, family(), name);
        if (with_errno(::bind(fd_.get(), reinterpret_cast<sockaddr const*>(&name), size)) != 0) return "port";
        return is_v6() ? join_v6() : join_v4();
    }

    [[nodiscard]] socket_handle handle() const noexcept { return fd_.get(); }
    [[nodiscard]] multicast_group const& where() const noexcept { return at_; }

    /// Returns 0 or errno: EAGAIN if there is no datagram.
    [[nodiscard]] int receive(byte_span into, arrival& got) const noexcept {
        sockaddr_storage name{};
        alignas(control_part) std::array<char, 256> control{};
#if defined(_WIN32)
        WSABUF part{static_cast<ULONG>(into.size()), reinterpret_cast<char*>(into.data())};
        WSAMSG header{reinterpret_cast<sockaddr*>(&name), sizeof name, &part, 1, {sizeof control, control.data()}, 0};
        int const size = receive_with_control(fd_.get(), header);
        if (size < 0 && errno != EMSGSIZE) return errno;
        got = {from_system(name, header.namelen), size < 0 ? into.size() : static_cast<std::size_t>(size), size < 0};
        if (got.cut_off) return 0;
#else
        iovec part{into.data(), into.size()};
        msghdr header{};
        header.msg_name = &name;
        header.msg_namelen = sizeof name;
        header.msg_iov = &part;
        header.msg_iovlen = 1;
        header.msg_control = control.data();
        header.msg_controllen = control.size();
        ssize_t const size = ::recvmsg(fd_.get(), &header, MSG_DONTWAIT);
        if (size < 0) return errno;
        got = {from_system(name, header.msg_namelen), static_cast<std::size_t>(size),
               (header.msg_flags & MSG_TRUNC) != 0};
#endif
        packet_info info;
        for_each_control_part(header, [&](control_part* c) {
            read_packet_info(c, info);
            read_hop_limit(c, got);
        });
        got.nic = info.nic;
        got.to_group = info.local == at_.group.address; // other groups may be routed
        return 0;
    }

    /// Sends to the group, or to `to` if it is not empty. Returns false if the system refuses.
    [[nodiscard]] bool send(ip_endpoint const& to, byte_view bytes) const noexcept {
        sockaddr_storage name{};
        bool const has_zone = !to || to.address.is_link_local();
        socklen_t const size = to_system(to ? to : at_.group, family(), name, has_zone ? at_.nic : 0);
        return size != 0 && ::sendto(fd_.get(), as_text(bytes).data(), static_cast<socket_size>(bytes.size()),
                                     send_flags, reinterpret_cast<sockaddr const*>(&name), size) >= 0;
    }

private:
#if defined(__APPLE__)
    // macOS names the options of RFC 3542 only if a macro was defined before the first header of the program.
    static constexpr int v6_want_hop_limit = 37, v6_hop_limit = 47;
#elif defined(_WIN32)
    static constexpr int v6_want_hop_limit = IPV6_HOPLIMIT, v6_hop_limit = IPV6_HOPLIMIT;
#else
    static constexpr int v6_want_hop_limit = IPV6_RECVHOPLIMIT, v6_hop_limit = IPV6_HOPLIMIT;
#endif
#if defined(_WIN32)
    static constexpr int v4_want_hop_limit = 21; // IP_RECVTTL, which not all headers name
    using v4_number = int;
#else
    static constexpr int v4_want_hop_limit = IP_RECVTTL;
    using v4_number = unsigned char; ///< of the options for multicast
#endif

    [[nodiscard]] bool is_v6() const noexcept { return at_.group.address.family() == ip_family::v6; }
    [[nodiscard]] int family() const noexcept { return is_v6() ? AF_INET6 : AF_INET; }
    template <typename T>
    [[nodiscard]] bool set(int level, int option, T const& value) const noexcept {
        return set_option(fd_.get(), level, option, value);
    }

    static void read_hop_limit(control_part* c, arrival& got) noexcept {
        if (c->cmsg_level == IPPROTO_IPV6 && c->cmsg_type == v6_hop_limit) got.hop_limit = control_value<int>(c);
        if (c->cmsg_level != IPPROTO_IP || (c->cmsg_type != IP_TTL && c->cmsg_type != v4_want_hop_limit)) return;
#if defined(__linux__) || defined(_WIN32)
        got.hop_limit = control_value<int>(c);
#else
        got.hop_limit = control_value<unsigned char>(c);
#endif
    }

    /// Linux finds the interface by its number, macOS and Windows by its address.
    [[nodiscard]] auto v4_interface() const noexcept {
#if defined(_WIN32)
        in_addr made{};
        copy_bytes(at_.own.bytes(), std::as_writable_bytes(std::span{&made, 1}));
#else
        ip_mreqn made{};
        made.imr_ifindex = static_cast<int>(at_.nic);
        copy_bytes(at_.own.bytes(), std::as_writable_bytes(std::span{&made.imr_address, 1}));
#endif
        return made;
    }
    [[nodiscard]] char const* prepare_v4() const noexcept {
        auto const hops = static_cast<v4_number>(at_.hop_limit);
        v4_number const loop = 1;
        if (!set(IPPROTO_IP, IP_MULTICAST_IF, v4_interface())) return "IP_MULTICAST_IF";
        if (!set(IPPROTO_IP, IP_MULTICAST_TTL, hops)) return "IP_MULTICAST_TTL";
        if (!set(IPPROTO_IP, IP_MULTICAST_LOOP, loop)) return "IP_MULTICAST_LOOP";
        if (!set(IPPROTO_IP, IP_TTL, at_.hop_limit)) return "IP_TTL";
        (void)set(IPPROTO_IP, v4_want_hop_limit, 1);
#if defined(IP_MULTICAST_ALL)
        (void)set(IPPROTO_IP, IP_MULTICAST_ALL, 0);
#endif
        return nullptr;
    }
    [[nodiscard]] char const* join_v4() const noexcept {
#if defined(_WIN32)
        ip_mreq group{{}, v4_interface()};
#else
        ip_mreqn group = v4_interface();
#endif
        copy_bytes(at_.group.address.bytes(), std::as_writable_bytes(std::span{&group.imr_multiaddr, 1}));
        return set(IPPROTO_IP, IP_ADD_MEMBERSHIP, group) ? nullptr : "IP_ADD_MEMBERSHIP";
    }

    [[nodiscard]] char const* prepare_v6() const noexcept {
        if (!set(IPPROTO_IPV6, IPV6_V6ONLY, 1)) return "IPV6_V6ONLY";
        if (!set(IPPROTO_IPV6, IPV6_MULTICAST_IF, at_.nic)) return "IPV6_MULTICAST_IF";
        if (!set(IPPROTO_IPV6, IPV6_MULTICAST_HOPS, at_.hop_limit)) return "IPV6_MULTICAST_HOPS";
        if (!set(IPPROTO_IPV6, IPV6_MULTICAST_LOOP, 1)) return "IPV6_MULTICAST_LOOP";
        if (!set(IPPROTO_IPV6, IPV6_UNICAST_HOPS, at_.hop_limit)) return "IPV6_UNICAST_HOPS";
        (void)set(IPPROTO_IPV6, v6_want_hop_limit, 1);
        return nullptr;
    }
    [[nodiscard]] char const* join_v6() const noexcept {
        ipv6_mreq group{};
        copy_bytes(at_.group.address.bytes(), std::as_writable_bytes(std::span{&group.ipv6mr_multiaddr, 1}));
        group.ipv6mr_interface = at_.nic;
        return set(IPPROTO_IPV6, IPV6_JOIN_GROUP, group) ? nullptr : "IPV6_JOIN_GROUP";
    }

    owned_socket fd_;
    multicast_group at_;
};

} // namespace sys
PEERKIT_END_NAMESPACE

#endif
