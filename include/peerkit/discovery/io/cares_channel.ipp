// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of discovery/io/cares_channel.hpp.
#ifndef PEERKIT_DISCOVERY_IO_CARES_CHANNEL_IPP
#define PEERKIT_DISCOVERY_IO_CARES_CHANNEL_IPP

#include <peerkit/discovery/io/cares_channel.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net {

PEERKIT_DECL result<std::shared_ptr<cares_channel>> cares_channel::open(asio::any_io_executor const& executor,
                                                                        cares_options const& options,
                                                                        std::span<detail::name_server const> servers,
                                                                        bool over_tcp) {
    static int const library = ::ares_library_init(ARES_LIB_INIT_ALL);
    if (library != ARES_SUCCESS) return fail(discovery::discovery_error::unavailable, EIO, "c-ares");
    std::shared_ptr<cares_channel> made{new cares_channel{executor}};
    if (int const failed = made->init(options, servers, over_tcp)) return fail(why_not_open(failed));
    return made;
}

PEERKIT_DECL void cares_channel::ask(char const* name, wire::dns_type type, done then) {
    auto* const asked = new query{this, std::move(then)};
    ++under_way_;
#if PEERKIT_CARES_RECORDS
    ::ares_query_dnsrec(channel_, name, ARES_CLASS_IN, static_cast<ares_dns_rec_type_t>(type), &on_records, asked,
                        nullptr);
#else
    ::ares_query(channel_, name, wire::dns_class_in, static_cast<int>(type), &on_reply, asked);
#endif
    arm();
}

PEERKIT_DECL int cares_channel::init(cares_options const& options, std::span<detail::name_server const> servers,
                                     bool over_tcp) {
    ares_options given{};
    int mask = ARES_OPT_FLAGS | ARES_OPT_TIMEOUTMS | ARES_OPT_TRIES | ARES_OPT_EDNSPSZ | ARES_OPT_SOCK_STATE_CB |
               ARES_OPT_RESOLVCONF | ARES_OPT_NOROTATE;
    given.flags =
        ARES_FLAG_NOSEARCH | ARES_FLAG_NOALIASES | ARES_FLAG_EDNS | (over_tcp ? ARES_FLAG_USEVC : ARES_FLAG_IGNTC);
    // With nothing to fail over to, report SERVFAIL and REFUSED at once instead of repeating the query.
    if (servers.size() == 1) given.flags |= ARES_FLAG_NOCHECKRESP;
    given.timeout =
        static_cast<int>(std::clamp<std::chrono::milliseconds::rep>(options.server_timeout.count(), 1, 3'600'000));
    given.tries = over_tcp ? 1 : 5;
    given.ednspsz = 1232; // fits every path
    given.sock_state_cb = &on_socket;
    given.sock_state_cb_data = this;
    std::string nothing = "/dev/null"; // the system's settings are not c-ares's business
    given.resolvconf_path = nothing.data();
#ifdef ARES_OPT_UDP_MAX_QUERIES
    mask |= ARES_OPT_UDP_MAX_QUERIES; // then the next port: harder to guess
    given.udp_max_queries = 32;
#endif
#ifdef ARES_OPT_QUERY_CACHE
    mask |= ARES_OPT_QUERY_CACHE; // strategies decide how long an answer is good
    given.qcache_max_ttl = 0;
#endif
    if (int const status = ::ares_init_options(&channel_, &given, mask); status != ARES_SUCCESS) {
        channel_ = nullptr;
        return status;
    }
    std::string list;
    for (detail::name_server const& server : servers) {
        list.append(list.empty() ? "" : ",").append(server.where.to_string());
#if ARES_VERSION >= 0x011800 // takes the interface behind the port
        if (!server.zone.empty()) list += '%' + server.zone;
#endif
    }
#if ARES_VERSION < 0x011800
    // It knows no interfaces and does not say which server a socket is for, so all IPv6 sockets get the same one.
    auto const first_v6 = std::find_if(servers.begin(), servers.end(), [](detail::name_server const& server) {
        return server.where.address.family() == ip_family::v6;
    });
    if (first_v6 != servers.end()) zone_ = first_v6->zone;
    if (!zone_.empty()) ::ares_set_socket_configure_callback(channel_, &on_new_socket, this);
#endif
    return ::ares_set_servers_ports_csv(channel_, list.c_str());
}

PEERKIT_DECL void cares_channel::on_socket(void* self, ares_socket_t socket, int read, int write) noexcept {
    try {
        static_cast<cares_channel*>(self)->watch(socket, read != 0, write != 0);
    } catch (...) { // out of memory: the socket is not watched, so its queries end with a timeout
    }
}

PEERKIT_DECL void cares_channel::watch(ares_socket_t socket, bool read, bool write) {
    auto const found =
        std::find_if(sockets_.begin(), sockets_.end(), [socket](auto const& one) { return one->number == socket; });
    if (!read && !write) {
        if (found == sockets_.end()) return;
        // Completion handlers that have not run yet see that the socket is closed.
        (*found)->watch.end();
        sockets_.erase(found);
        return;
    }
    std::shared_ptr<watched> one;
    if (found != sockets_.end()) {
        one = *found;
    } else {
        one = std::make_shared<watched>(executor_, socket);
        if (one->watch.begin(socket) != 0) return;
        sockets_.push_back(one);
    }
    one->read = read;
    one->write = write;
    wait_for(one);
}

PEERKIT_DECL void cares_channel::wait_for(std::shared_ptr<watched> const& one) {
    if (!one->watch.is_active()) return;
    if (one->read && !one->waiting_to_read) {
        one->waiting_to_read = true;
        one->watch.async_wait_to_read([weak = this->weak_from_this(), one](asio::error_code const& failed) {
            one->waiting_to_read = false;
            ready(weak.lock(), one, failed, one->number, ARES_SOCKET_BAD);
        });
    }
    if (one->write && !one->waiting_to_write) {
        one->waiting_to_write = true;
        one->watch.when_writable([weak = this->weak_from_this(), one](asio::error_code const& failed) {
            one->waiting_to_write = false;
            ready(weak.lock(), one, failed, ARES_SOCKET_BAD, one->number);
        });
    }
}

PEERKIT_DECL void cares_channel::ready(std::shared_ptr<cares_channel> const& self, std::shared_ptr<watched> const& one,
                                       asio::error_code const& failed, ares_socket_t to_read, ares_socket_t to_write) {
    // The number may be another socket's by now: only an open one is still that of c-ares.
    if (!self || failed || !one->watch.is_active()) return;
    self->process(to_read, to_write);
    self->wait_for(one);
}

PEERKIT_DECL void cares_channel::arm() {
    timeval room{};
    timeval const* const next = ::ares_timeout(channel_, nullptr, &room);
    if (next == nullptr) {
        if (std::exchange(armed_, false)) timer_.cancel();
        return;
    }
    // c-ares rounds down.
    auto const at = std::chrono::steady_clock::now() + std::chrono::seconds{next->tv_sec} +
                    std::chrono::microseconds{next->tv_usec} + std::chrono::milliseconds{1};
    if (armed_ && timer_.expiry() <= at) return;
    armed_ = true;
    timer_.expires_at(at);
    timer_.async_wait([weak = this->weak_from_this()](asio::error_code const& failed) {
        auto const self = weak.lock();
        if (!self || failed) return;
        self->armed_ = false;
        self->process(ARES_SOCKET_BAD, ARES_SOCKET_BAD);
    });
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
