// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Asks several name servers, one after the other.
#ifndef PEERKIT_NET_DETAIL_DISCOVERY_CARES_GROUP_HPP
#define PEERKIT_NET_DETAIL_DISCOVERY_CARES_GROUP_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/utf8.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/net/cares_options.hpp>
#include <peerkit/net/detail/discovery/cares_channel.hpp>
#include <peerkit/sys/interfaces.hpp>
#include <peerkit/wire/dns_message.hpp>

#include <ares.h>
#include <asio/any_io_executor.hpp>
#include <asio/error_code.hpp>
#include <asio/steady_timer.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <filesystem>
#include <memory>
#include <string>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// The name servers of `cares_options`, a channel each. A question goes to the first; when that has been silent for
/// `server_timeout`, or has failed, also to the next, and so on. The first answer counts, from whichever server and
/// however late it comes. c-ares by itself drops the answer of a server as soon as it has asked another one.
///
/// After a truncated answer, the question goes to the same server over TCP. If that fails or is silent for
/// `server_timeout`, the truncated answer counts.
///
/// For `cares_resolver`. Held by `std::shared_ptr`, used like `cares_channel`.
class cares_group : public std::enable_shared_from_this<cares_group> {
public:
    /// Called as `cares_channel::done` is. When no server has answered, the status is the first server's failure, or
    /// ARES_ETIMEOUT if all were silent.
    using done = cares_channel::done;
    /// The status after a truncated answer without records, if TCP fails.
    static constexpr int needs_tcp = -1;

    /// @par Errors `bad_option` (servers), and those of `cares_channel::open`
    [[nodiscard]] PEERKIT_DECL static result<std::shared_ptr<cares_group>> open(asio::any_io_executor const& executor,
                                                                                cares_options const& options);

    /// Asks for the records of an absolute name, written without the final dot.
    void ask(std::string name, wire::dns_type type, done then) {
        auto const asked = std::make_shared<question>(executor_, std::move(name), type, std::move(then));
        ++under_way_;
        ask_next(asked);
    }
    /// Every question under way is answered with ARES_ECANCELLED, now, and no server is waited for any more.
    void cancel() {
        for (server const& one : servers_) {
            if (one.udp->under_way() != 0) one.udp->cancel();
            if (one.tcp->under_way() != 0) one.tcp->cancel();
        }
    }
    /// Questions without an answer.
    [[nodiscard]] std::size_t under_way() const noexcept { return under_way_; }

private:
    struct server {
        std::shared_ptr<cares_channel> udp, tcp;
    };

    struct question {
        question(asio::any_io_executor const& executor, std::string what, wire::dns_type of, done to)
            : name{std::move(what)}, type{of}, then{std::move(to)}, silence{executor} {}
        std::string name;
        wire::dns_type type;
        done then; ///< empty: it has been answered
        asio::steady_timer silence;
        std::size_t asked = 0, open = 0; ///< servers; those that have not ended yet
        int failure = ARES_ETIMEOUT;     ///< of the first server that failed
        std::vector<std::byte> part;     ///< a truncated answer with records; empty: none
    };

    cares_group(asio::any_io_executor const& executor, std::chrono::milliseconds timeout)
        : executor_{executor}, timeout_{std::max(timeout, std::chrono::milliseconds{1})} {}

    [[nodiscard]] PEERKIT_DECL static std::string text_of(std::string const& path);

    PEERKIT_DECL void ask_next(std::shared_ptr<question> const& of);
    PEERKIT_DECL void ask_over_tcp(std::shared_ptr<question> const& of, std::size_t index, int status, byte_view part);
    /// Uses the truncated answer, or else asks the next server, unless an answer comes in time.
    PEERKIT_DECL void wait_for_answer(std::shared_ptr<question> const& of);
    PEERKIT_DECL static void answer(cares_group* self, question& of, int status, byte_view reply);
    /// One server's part of a question is over. @param self null: the group is being destroyed
    PEERKIT_DECL static void on_end(std::shared_ptr<cares_group> const& self, std::shared_ptr<question> const& of,
                                    int status, byte_view reply);

    asio::any_io_executor executor_;
    std::chrono::milliseconds timeout_;
    std::vector<server> servers_; ///< in the order in which they are asked
    std::size_t under_way_ = 0;
};

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/net/impl/discovery/cares_group.ipp>
#endif

#endif
