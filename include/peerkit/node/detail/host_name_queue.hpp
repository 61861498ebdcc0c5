// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Which addresses are to be looked up in reverse DNS, and when: bounded, slow, in the background.
#ifndef PEERKIT_NODE_DETAIL_HOST_NAME_QUEUE_HPP
#define PEERKIT_NODE_DETAIL_HOST_NAME_QUEUE_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/detail/config.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace node {

/// True for text that can be shown as the name of a host: what a name server says is anybody's word.
[[nodiscard]] constexpr bool is_host_name(std::string_view text) noexcept {
    auto const parsed = endpoint::parse(text, 1);
    return parsed && parsed->is_host_name() && parsed->host_name() == text;
}

/// Addresses that wait for a name. Each is asked for up to `most_tries` times, again only if the name service could not
/// tell; a few at a time and about one per second. An address that does not fit in is not looked up at all.
class host_name_queue {
public:
    static constexpr std::size_t most_waiting = 64;
    static constexpr std::size_t most_under_way = 4;
    static constexpr std::uint8_t most_tries = 3;
    static constexpr duration gap = std::chrono::seconds{1};
    static constexpr duration patience = std::chrono::seconds{30};  ///< an answer later than this is not waited for
    static constexpr duration try_again = std::chrono::minutes{10}; ///< after the name service could not tell

    /// False if the queue is full. Loopback addresses and those waiting already are passed over.
    PEERKIT_DECL bool add(ip_address const& address, time_point now);
    /// When `ask` may have something to ask for.
    [[nodiscard]] time_point next() const noexcept { return next_; }
    /// An address to look up now; none when nothing is due. Ask again after an answer, and when `next` has come.
    [[nodiscard]] PEERKIT_DECL std::optional<ip_address> ask(time_point now);
    /// An answer came. False if it was not asked for. `try_later`: the name service could not tell.
    PEERKIT_DECL bool answered(ip_address const& address, bool try_later, time_point now);
    [[nodiscard]] std::size_t waiting() const noexcept { return entries_.size(); }
    [[nodiscard]] PEERKIT_DECL std::size_t under_way() const noexcept;

private:
    struct entry {
        ip_address address;
        time_point at; ///< when it may be asked; while it is under way, when that is given up
        std::uint8_t tries;
        bool under_way;
    };

    PEERKIT_DECL void end(std::size_t i, bool try_later, time_point now);
    PEERKIT_DECL void schedule() noexcept;

    std::vector<entry> entries_;
    time_point not_before_{};
    time_point next_ = never;
};

} // namespace node
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/detail/host_name_queue.ipp>
#endif

#endif
