// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Questions to name servers with c-ares on Asio: a channel to each, asked one after the other.
#ifndef PEERKIT_NET_DETAIL_CARES_CHANNEL_HPP
#define PEERKIT_NET_DETAIL_CARES_CHANNEL_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/net/cares_options.hpp>
#include <peerkit/wire/dns_message.hpp>

#include <ares.h>
#include <asio/any_io_executor.hpp>
#include <asio/error_code.hpp>
#include <asio/posix/stream_descriptor.hpp>
#include <asio/steady_timer.hpp>

#include <net/if.h>
#include <sys/socket.h>
#include <sys/time.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <fstream>
#include <functional>
#include <iterator>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <system_error>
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

/// One channel of c-ares 1.18 or later, to one name server. Queries run beside each other, over UDP and, where a reply
/// was cut short, again over TCP; never with search domains or a hosts file. A failure of the server is reported as it
/// is. A silent server is asked five times, at growing intervals; an answer to any of these counts. The first one is
/// `cares_options::server_timeout` before c-ares 1.32, later versions make it five times the server's usual latency.
///
/// For `cares_group`, which asks several servers. Held by `std::shared_ptr`; used from `executor` only, and destroyed
/// before its context. While a query is under way the context has work.
class cares_channel : public std::enable_shared_from_this<cares_channel> {
public:
    /// Called once for each query, with the status of c-ares and, if this is ARES_SUCCESS, the reply, which lasts as
    /// long as the call. Possibly before `ask` returns. Must not throw, `cancel`, or destroy the channel; may `ask`
    /// again, unless the status is ARES_ECANCELLED or ARES_EDESTRUCTION.
    using done = std::function<void(int status, byte_view reply)>;

    /// @par Errors `unavailable` (ENOMEM, EIO: c-ares does not start, or does not take the server)
    [[nodiscard]] PEERKIT_DECL static result<std::shared_ptr<cares_channel>> open(asio::any_io_executor const& executor,
                                                                                  cares_options const& options,
                                                                                  detail::name_server const& server);

    /// Every query under way is answered with ARES_EDESTRUCTION.
    PEERKIT_DECL ~cares_channel();

    /// Asks for the records of an absolute name, written without the final dot.
    PEERKIT_DECL void ask(char const* name, wire::dns_type type, done then);
    /// Every query under way is answered with ARES_ECANCELLED, now.
    PEERKIT_DECL void cancel();
    [[nodiscard]] std::size_t under_way() const noexcept { return under_way_; }

private:
    struct query {
        cares_channel* of;
        done then;
    };
    /// A socket of c-ares, which opens and closes it; here it is only waited for.
    struct watched {
        watched(asio::any_io_executor const& executor, ares_socket_t socket) : descriptor{executor}, number{socket} {}
        ~watched() { give_back(); }
        PEERKIT_DECL void give_back() noexcept;

        asio::posix::stream_descriptor descriptor; ///< open as long as the socket is
        ares_socket_t number;
        bool read = false, write = false; ///< what c-ares wants to know
        bool waiting_to_read = false, waiting_to_write = false;
    };

    PEERKIT_DECL cares_channel(asio::any_io_executor const& executor, std::string zone);

    [[nodiscard]] PEERKIT_DECL static error why_not_open(int status) noexcept;

    [[nodiscard]] PEERKIT_DECL int init(cares_options const& options, detail::name_server const& server);
#if ARES_VERSION < 0x011800
    /// A socket that is bound to an interface reaches link-local addresses there. Needs no privilege since Linux 5.7.
    PEERKIT_DECL static int on_new_socket(ares_socket_t socket, int, void* self) noexcept;
#endif

    PEERKIT_DECL static void finish(void* argument, int status, byte_view reply) noexcept;
#if PEERKIT_CARES_RECORDS
    static void on_records(void* argument, ares_status_t status, std::size_t, ares_dns_record_t const* records) {
        unsigned char* bytes = nullptr;
        std::size_t size = 0;
        if (status == ARES_SUCCESS) status = ::ares_dns_write(records, &bytes, &size);
        finish(argument, static_cast<int>(status), std::as_bytes(std::span{bytes, size}));
        ::ares_free_string(bytes);
    }
#else
    PEERKIT_DECL static void on_reply(void* argument, int status, int, unsigned char* bytes, int size);
#endif

    /// c-ares wants to know when a socket can be read or written; neither: it is about to close it.
    PEERKIT_DECL static void on_socket(void* self, ares_socket_t socket, int read, int write) noexcept;
    PEERKIT_DECL void watch(ares_socket_t socket, bool read, bool write);
    PEERKIT_DECL void wait_for(std::shared_ptr<watched> const& one);
    PEERKIT_DECL static void ready(std::shared_ptr<cares_channel> const& self, std::shared_ptr<watched> const& one,
                                   asio::error_code const& failed, ares_socket_t to_read, ares_socket_t to_write);

    PEERKIT_DECL void process(ares_socket_t to_read, ares_socket_t to_write);
    /// Wakes when c-ares has a timeout to see to. A wait that ends too early is harmless and cheaper than a new one.
    PEERKIT_DECL void arm();

    asio::any_io_executor executor_;
    asio::steady_timer timer_;
    [[maybe_unused]] std::string zone_; ///< of the server
    std::vector<std::shared_ptr<watched>> sockets_;
    std::size_t under_way_ = 0;
    bool armed_ = false;
    ares_channel channel_ = nullptr;
};

/// The name servers of `cares_options`, a channel each. A question goes to the first; when that has been silent for
/// `server_timeout`, or has failed, also to the next, and so on. The first answer counts, from whichever server and
/// however late it comes. c-ares by itself drops the answer of a server as soon as it has asked another one.
///
/// For `cares_resolver`. Held by `std::shared_ptr`, used like `cares_channel`.
class cares_group : public std::enable_shared_from_this<cares_group> {
public:
    /// Called as `cares_channel::done` is. When no server has answered, the status is the first server's failure, or
    /// ARES_ETIMEOUT if all were silent.
    using done = cares_channel::done;

    /// @par Errors `bad_option` (servers), and those of `cares_channel::open`
    [[nodiscard]] PEERKIT_DECL static result<std::shared_ptr<cares_group>> open(asio::any_io_executor const& executor,
                                                                                cares_options const& options);

    /// Asks for the records of an absolute name, written without the final dot.
    PEERKIT_DECL void ask(std::string name, wire::dns_type type, done then);
    /// Every question under way is answered with ARES_ECANCELLED, now, and no server is waited for any more.
    PEERKIT_DECL void cancel();
    /// Questions without an answer.
    [[nodiscard]] std::size_t under_way() const noexcept { return under_way_; }

private:
    struct question {
        PEERKIT_DECL question(asio::any_io_executor const& executor, std::string what, wire::dns_type of, done to);
        std::string name;
        wire::dns_type type;
        done then; ///< empty: it has been answered
        asio::steady_timer silence;
        std::size_t asked = 0, open = 0; ///< servers; those that have not ended yet
        int failure = ARES_ETIMEOUT;     ///< of the first server that failed
    };

    PEERKIT_DECL cares_group(asio::any_io_executor const& executor, std::chrono::milliseconds timeout);

    [[nodiscard]] PEERKIT_DECL static std::string text_of(std::string const& path);

    PEERKIT_DECL void ask_next(std::shared_ptr<question> const& of);
    /// One server's part of a question is over. @param self null: the group is being destroyed
    PEERKIT_DECL static void on_end(std::shared_ptr<cares_group> const& self, std::shared_ptr<question> const& of,
                                    int status, byte_view reply);

    asio::any_io_executor executor_;
    std::chrono::milliseconds timeout_;
    std::vector<std::shared_ptr<cares_channel>> channels_; ///< in the order in which they are asked
    std::size_t under_way_ = 0;
};

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/net/impl/cares_channel.ipp>
#endif

#endif
