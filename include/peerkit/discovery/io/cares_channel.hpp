// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Queries a list of name servers, with c-ares on Asio.
#ifndef PEERKIT_DISCOVERY_IO_CARES_CHANNEL_HPP
#define PEERKIT_DISCOVERY_IO_CARES_CHANNEL_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/net/cares_options.hpp>
#include <peerkit/sys/async.hpp>
#include <peerkit/sys/socket.hpp>
#include <peerkit/wire/detail/dns_message.hpp>

#include <ares.h>
#include <asio/any_io_executor.hpp>
#include <asio/error_code.hpp>
#include <asio/steady_timer.hpp>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <iterator>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

// 1.28 brought records of its own and took leave of queries answered with bytes.
#if ARES_VERSION >= 0x011c00
#    define PEERKIT_CARES_RECORDS 1
#else
#    define PEERKIT_CARES_RECORDS 0
#endif

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// One channel of c-ares 1.18 or later. Queries run concurrently, over UDP or over TCP, and never use search domains or
/// a hosts file. A truncated reply is passed on as it is.
///
/// c-ares fails over to the next server after a timeout, a network error, SERVFAIL or REFUSED. It goes through the list
/// five times over UDP, doubling the timeout each time, and once over TCP. The first timeout is
/// `cares_options::server_timeout`; from 1.32, it becomes five times the server's average latency once that is known,
/// and is at least 250 ms. A reply that arrives after the query has moved on to another server is dropped.
///
/// For `cares_resolver`. Held by `std::shared_ptr`; used from `executor` only, and destroyed before its context. While
/// a query is under way the context has work.
class cares_channel : public std::enable_shared_from_this<cares_channel> {
public:
    /// Called once for each query, with the status of c-ares and, if there is one, the reply, which lasts as
    /// long as the call. Possibly before `ask` returns. Must not throw or destroy the channel; may `ask` again,
    /// unless the status is ARES_EDESTRUCTION.
    using done = std::function<void(int status, byte_view reply)>;

    /// @par Errors `unavailable` (ENOMEM, EIO: c-ares does not start, or does not take the servers)
    [[nodiscard]] PEERKIT_DECL static result<std::shared_ptr<cares_channel>> open(
        asio::any_io_executor const& executor, cares_options const& options,
        std::span<detail::name_server const> servers, bool over_tcp = false);

    /// Every query under way is answered with ARES_EDESTRUCTION.
    ~cares_channel() {
        if (channel_ != nullptr) ::ares_destroy(channel_);
    }

    /// Asks for the records of an absolute name, written without the final dot.
    PEERKIT_DECL void ask(char const* name, wire::dns_type type, done then);
    [[nodiscard]] std::size_t under_way() const noexcept { return under_way_; }

private:
    struct query {
        cares_channel* of;
        done then;
    };
    /// A socket of c-ares, which opens and closes it; here it is only waited for.
    struct watched {
        watched(asio::any_io_executor const& executor, ares_socket_t socket) : watch{executor}, number{socket} {}

        sys::socket_watch watch; ///< active as long as the socket is open
        ares_socket_t number;
        bool read = false, write = false; ///< what c-ares wants to know
        bool waiting_to_read = false, waiting_to_write = false;
    };

    explicit cares_channel(asio::any_io_executor const& executor) : executor_{executor}, timer_{executor} {}

    [[nodiscard]] static error why_not_open(int status) noexcept {
        auto const code = static_cast<std::uint64_t>(status == ARES_ENOMEM ? ENOMEM : EIO);
        return {discovery::discovery_error::unavailable, code, "c-ares"};
    }

    [[nodiscard]] PEERKIT_DECL int init(cares_options const& options, std::span<detail::name_server const> servers,
                                        bool over_tcp);
#if ARES_VERSION < 0x011800
    static int on_new_socket(ares_socket_t socket, int, void* self) noexcept {
        // If this fails, c-ares finds the link-local server unreachable and still uses the others.
        static_cast<void>(sys::bind_to_interface(socket, static_cast<cares_channel*>(self)->zone_));
        return 0;
    }
#endif

    static void finish(void* argument, int status, byte_view reply) noexcept {
        std::unique_ptr<query> const asked{static_cast<query*>(argument)};
        --asked->of->under_way_;
        asked->then(status, reply);
    }
#if PEERKIT_CARES_RECORDS
    static void on_records(void* argument, ares_status_t status, std::size_t, ares_dns_record_t const* records) {
        unsigned char* bytes = nullptr;
        std::size_t size = 0;
        if (status == ARES_SUCCESS) status = ::ares_dns_write(records, &bytes, &size);
        if (status == ARES_ENODATA && records != nullptr) (void)::ares_dns_write(records, &bytes, &size);
        finish(argument, static_cast<int>(status), std::as_bytes(std::span{bytes, size}));
        ::ares_free_string(bytes);
    }
#else
    static void on_reply(void* argument, int status, int, unsigned char* bytes, int size) {
        bool const whole = (status == ARES_SUCCESS || status == ARES_ENODATA) && bytes != nullptr && size > 0;
        finish(argument, status, whole ? std::as_bytes(std::span{bytes, static_cast<std::size_t>(size)}) : byte_view{});
    }
#endif

    /// c-ares wants to know when a socket can be read or written; neither: it is about to close it.
    PEERKIT_DECL static void on_socket(void* self, ares_socket_t socket, int read, int write) noexcept;
    PEERKIT_DECL void watch(ares_socket_t socket, bool read, bool write);
    PEERKIT_DECL void wait_for(std::shared_ptr<watched> const& one);
    PEERKIT_DECL static void ready(std::shared_ptr<cares_channel> const& self, std::shared_ptr<watched> const& one,
                                   asio::error_code const& failed, ares_socket_t to_read, ares_socket_t to_write);

    void process(ares_socket_t to_read, ares_socket_t to_write) {
        ::ares_process_fd(channel_, to_read, to_write);
        arm();
    }
    /// Wakes when c-ares has a timeout to see to. A wait that ends too early is harmless and cheaper than a new one.
    PEERKIT_DECL void arm();

    asio::any_io_executor executor_;
    asio::steady_timer timer_;
    std::string zone_; ///< of the first IPv6 server; only before c-ares 1.24
    std::vector<std::shared_ptr<watched>> sockets_;
    std::size_t under_way_ = 0;
    bool armed_ = false;
    ares_channel channel_ = nullptr;
};

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/discovery/io/cares_channel.ipp>
#endif

#endif
