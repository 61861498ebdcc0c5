// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Finds out why an address accepts connections and closes them without an answer.
#ifndef PEERKIT_IO_DETAIL_UNANSWERED_DIALS_HPP
#define PEERKIT_IO_DETAIL_UNANSWERED_DIALS_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/contact_error.hpp>
#include <peerkit/io/cancellation.hpp>
#include <peerkit/io/detail/framed_stream.hpp>

#include <asio/awaitable.hpp>
#include <asio/redirect_error.hpp>
#include <asio/socket_base.hpp>
#include <asio/use_awaitable.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// Addresses at which connections ended without an answer. A node of another network closes the connection because of
/// the first frame. But port forwarders and service meshes also accept a connection before they know whether a server
/// runs behind them, and close it if there is none. So at the next attempt the first frame is sent after `quiet`: if
/// the connection lasts that long and ends right after the frame, the frame is the cause.
class unanswered_dials {
public:
    static constexpr std::size_t most = 32; ///< the oldest are replaced
    static constexpr duration quiet = std::chrono::milliseconds{300};
    static constexpr duration prompt = std::chrono::seconds{2};

    [[nodiscard]] bool contains(ip_endpoint const& to) const noexcept {
        return std::find(places_.begin(), places_.end(), to) != places_.end();
    }
    void answered(ip_endpoint const& to) noexcept { std::erase(places_, to); }
    /// Call this when the other side has closed the connection without an answer, `after` the first frame was sent.
    /// Returns the cause if it is certain.
    [[nodiscard]] std::optional<error> closed(ip_endpoint const& to, duration after) {
        if (contains(to))
            return after < prompt ? std::optional{error{gossip::contact_error::closed_unanswered}} : std::nullopt;
        if (places_.size() == most) places_.erase(places_.begin());
        places_.push_back(to);
        return std::nullopt;
    }

private:
    std::vector<ip_endpoint> places_;
};

/// Waits for `unanswered_dials::quiet`. Returns true if the other side closes the connection or sends something in that
/// time.
template <typename Socket>
[[nodiscard]] asio::awaitable<bool> ends_unasked(std::shared_ptr<stop_state> stop, std::shared_ptr<Socket> socket) {
    asio::error_code ec;
    watchdog const guard{socket->get_executor(), std::move(stop), unanswered_dials::quiet, [socket] {
                             asio::error_code ignored;
                             socket->cancel(ignored);
                         }};
    co_await socket->async_wait(asio::socket_base::wait_read, asio::redirect_error(asio::use_awaitable, ec));
    co_return !ec;
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
