// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What peerkit needs of Linux's netlink: flags of IPv6 addresses, kinds of interfaces, and reports of changes.
#ifndef PEERKIT_SYS_NETLINK_HPP
#define PEERKIT_SYS_NETLINK_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/sys/descriptor.hpp>

#if defined(__linux__)
#    include <linux/if_addr.h>
#    include <linux/if_link.h>
#    include <linux/netlink.h>
#    include <linux/rtnetlink.h>
#    include <sys/socket.h>
#    include <sys/types.h>
#endif

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace sys {

/// What the system reports about an address.
struct address_flags {
    bool deprecated = false; ///< not for new connections, or not usable (yet): duplicate detection failed or goes on
    bool temporary = false;  ///< a privacy address (RFC 8981) that is replaced by another within days
};

/// What the system reports about an interface.
struct link_facts {
    std::uint32_t index = 0;
    std::uint32_t master = 0; ///< the bridge or bond that has this interface as a port; 0: none
    std::string kind{};       ///< "veth", "bridge", "vlan" and so on; empty: hardware, or what looks like it
    std::string port_of{};    ///< the kind of `master`
    [[nodiscard]] friend bool operator==(link_facts const&, link_facts const&) = default;
};

#if defined(__linux__)

/// Opens a netlink socket: for reports of changed interfaces and addresses, or for questions.
[[nodiscard]] inline owned_fd open_netlink(bool reports) noexcept {
    owned_fd made{::socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, NETLINK_ROUTE)};
    sockaddr_nl name{};
    name.nl_family = AF_NETLINK;
    name.nl_groups = reports ? RTMGRP_LINK | RTMGRP_IPV4_IFADDR | RTMGRP_IPV6_IFADDR : 0U;
    if (!made || ::bind(made.get(), reinterpret_cast<sockaddr const*>(&name), sizeof name) != 0) return {};
    return made;
}

/// Reads all reports that wait in a socket of `open_netlink(true)`. Returns true if there were any, or if some were
/// lost. Sets `broken` if the socket cannot be used any more.
[[nodiscard]] inline bool drain_netlink(int socket, bool& broken) noexcept {
    std::array<std::byte, 8192> buffer;
    bool changed = false;
    for (int rounds = 0; rounds < 1024; ++rounds) {
        ssize_t const got = ::recv(socket, buffer.data(), buffer.size(), MSG_DONTWAIT);
        if (got > 0 || (got < 0 && errno == ENOBUFS)) {
            changed = true;
        } else if (got == 0 || errno != EINTR) {
            broken = got == 0 || (errno != EAGAIN && errno != EWOULDBLOCK);
            return changed;
        }
    }
    return changed;
}

namespace detail {

constexpr std::size_t netlink_aligned(std::size_t size) noexcept { return (size + 3) & ~std::size_t{3}; }

/// Calls `f(body)` for the messages of one type in what the kernel sent. False if the last one was among them.
template <typename F>
bool each_message(byte_view bytes, std::uint16_t type, F f) {
    while (bytes.size() >= sizeof(nlmsghdr)) {
        nlmsghdr head{};
        std::memcpy(&head, bytes.data(), sizeof head);
        if (head.nlmsg_len < sizeof head || head.nlmsg_len > bytes.size()) return false;
        if (head.nlmsg_type == NLMSG_DONE || head.nlmsg_type == NLMSG_ERROR) return false;
        byte_view const body = bytes.subspan(sizeof head, head.nlmsg_len - sizeof head);
        bytes = bytes.subspan(std::min<std::size_t>(netlink_aligned(head.nlmsg_len), bytes.size()));
        if (head.nlmsg_type == type) f(body);
    }
    return true;
}
/// Calls `f(type, value)` for each attribute.
template <typename F>
void each_attribute(byte_view body, F f) {
    while (body.size() >= sizeof(rtattr)) {
        rtattr attribute{};
        std::memcpy(&attribute, body.data(), sizeof attribute);
        if (attribute.rta_len < sizeof attribute || attribute.rta_len > body.size()) break;
        f(attribute.rta_type & NLA_TYPE_MASK, body.subspan(sizeof attribute, attribute.rta_len - sizeof attribute));
        body = body.subspan(std::min<std::size_t>(netlink_aligned(attribute.rta_len), body.size()));
    }
}

/// Calls `f(ip_address, address_flags)` for the IPv6 addresses in what the kernel sent. False for the end of the list.
template <typename F>
bool read_v6_addresses(byte_view bytes, F& f) {
    return each_message(bytes, RTM_NEWADDR, [&f](byte_view body) {
        ifaddrmsg about{};
        if (body.size() < sizeof about) return;
        std::memcpy(&about, body.data(), sizeof about);
        std::uint32_t flags = about.ifa_flags;
        ip_address address, local;
        each_attribute(body.subspan(sizeof about), [&](int type, byte_view value) {
            if (type == IFA_ADDRESS) address = ip_address::from_bytes(value);
            if (type == IFA_LOCAL) local = ip_address::from_bytes(value);
            if (type == IFA_FLAGS && value.size() == sizeof flags) std::memcpy(&flags, value.data(), sizeof flags);
        });
        if (about.ifa_family != AF_INET6) return;
        bool const unusable = (flags & (IFA_F_DEPRECATED | IFA_F_TENTATIVE | IFA_F_DADFAILED)) != 0;
        f(local ? local : address, address_flags{unusable, (flags & IFA_F_TEMPORARY) != 0});
    });
}

/// Adds the interfaces in what the kernel sent. False for the end of the list.
[[nodiscard]] inline bool read_links(byte_view bytes, std::vector<link_facts>& to) {
    return each_message(bytes, RTM_NEWLINK, [&to](byte_view body) {
        ifinfomsg about{};
        if (body.size() < sizeof about) return;
        std::memcpy(&about, body.data(), sizeof about);
        link_facts one{.index = static_cast<std::uint32_t>(about.ifi_index)};
        auto const word = [](byte_view value) {
            std::string_view const text = as_text(value);
            return std::string{text.substr(0, text.find('\0'))};
        };
        each_attribute(body.subspan(sizeof about), [&](int type, byte_view value) {
            if (type == IFLA_MASTER && value.size() == sizeof one.master)
                std::memcpy(&one.master, value.data(), sizeof one.master);
            if (type != IFLA_LINKINFO) return;
            each_attribute(value, [&](int inner, byte_view text) {
                if (inner == IFLA_INFO_KIND) one.kind = word(text);
                if (inner == IFLA_INFO_SLAVE_KIND) one.port_of = word(text);
            });
        });
        to.push_back(std::move(one));
    });
}

/// Asks for a list. `read(bytes)` gets it in parts, until it returns false.
template <typename About, typename Read>
void ask_netlink(std::uint16_t type, About const& about, Read read) {
    owned_fd const socket = open_netlink(false);
    struct {
        nlmsghdr head;
        About about;
    } question{{}, about};
    question.head.nlmsg_len = sizeof question;
    question.head.nlmsg_type = type;
    question.head.nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP;
    if (!socket || ::send(socket.get(), &question, sizeof question, 0) != static_cast<ssize_t>(sizeof question)) return;
    // The kernel has written the answer when send returns, a piece at a time as it is read.
    std::array<std::byte, 32768> buffer;
    for (int pieces = 0; pieces < 4096; ++pieces) {
        ssize_t const got = ::recv(socket.get(), buffer.data(), buffer.size(), MSG_DONTWAIT);
        if (got < 0 && errno == EINTR) continue;
        if (got <= 0 || !read(byte_view{buffer}.first(static_cast<std::size_t>(got)))) return;
    }
}

} // namespace detail

/// Calls `f(ip_address, address_flags)` for every IPv6 address of this machine; for none if the system does not report
/// them.
template <typename F>
void for_each_v6_address(F&& f) {
    ifaddrmsg about{};
    about.ifa_family = AF_INET6;
    detail::ask_netlink(RTM_GETADDR, about, [&f](byte_view part) { return detail::read_v6_addresses(part, f); });
}

/// Returns what the system reports about all interfaces; nothing if it does not report them.
[[nodiscard]] inline std::vector<link_facts> list_links() {
    std::vector<link_facts> all;
    detail::ask_netlink(RTM_GETLINK, ifinfomsg{}, [&all](byte_view part) { return detail::read_links(part, all); });
    return all;
}

#else

// Other systems do not report any of this.
[[nodiscard]] inline owned_socket open_netlink(bool) noexcept { return {}; }
[[nodiscard]] inline bool drain_netlink(socket_handle, bool& broken) noexcept {
    broken = true;
    return false;
}
template <typename F>
void for_each_v6_address(F&&) noexcept {}
[[nodiscard]] inline std::vector<link_facts> list_links() { return {}; }

#endif

} // namespace sys
PEERKIT_END_NAMESPACE

#endif
