// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Finds the instances of a service by multicast DNS, without doing I/O.
#ifndef PEERKIT_DISCOVERY_MDNS_MDNS_BROWSER_HPP
#define PEERKIT_DISCOVERY_MDNS_MDNS_BROWSER_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/rng.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/mdns/mdns_cache.hpp>
#include <peerkit/discovery/mdns/mdns_protocol.hpp>
#include <peerkit/wire/detail/dns_message.hpp>
#include <peerkit/wire/detail/dns_writer.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {

/// Options of `mdns_browser`.
struct mdns_browser_options {
    std::string service{mdns_default_service}; ///< such as "_peerkit._udp"
    std::uint16_t port = mdns_port;            ///< UDP port of multicast DNS; change it only in tests
    mdns_cache_limits limits{};
};

/// Finds the instances of one service on the local network (RFC 6762, 6763). It does no I/O: pass it each packet that
/// arrives, and call `tick` when `next_deadline` has come. `net::mdns_link` does that with sockets. Not thread-safe.
///
/// The browser asks 20 to 120 ms after the start, then after 1, 2, 4 seconds and so on, up to once an hour. It also
/// asks again before a record expires: after 80 to 82 % of its time to live, at random, and three times more.
///
/// @par Example
/// @code
/// auto browser = discovery::mdns_browser<seeded_rng>::make({}, rng).value();
/// browser.set_interfaces(interfaces, now);
/// browser.tick(now, send);
/// for (discovery::service_instance const& one : browser.instances(now)) log(one.host, one.port);
/// @endcode
template <Rng R>
class mdns_browser {
public:
    /// Number of interfaces that are used; the others are ignored.
    static constexpr std::size_t max_interfaces = mdns_interface_limit;

    /// Makes a browser.
    /// @param random must outlive the browser
    ///
    /// @par Errors
    /// `bad_option` (field "service").
    [[nodiscard]] static result<mdns_browser> make(mdns_browser_options const& options, R& random) {
        auto const service = mdns_service_name(options.service);
        if (!service) return fail(service.error());
        return mdns_browser{options, *service, random};
    }

    /// Sets the interfaces to search on. Forgets what was found on interfaces that are no longer in the list.
    void set_interfaces(std::span<mdns_interface const> interfaces, time_point now) {
        std::vector<std::uint32_t> indexes;
        bool grew = false;
        for (mdns_interface const& one : interfaces) {
            if (indexes.size() == max_interfaces || contains(indexes, one.index)) continue;
            indexes.push_back(one.index);
            grew = grew || !contains(interfaces_, one.index);
        }
        interfaces_ = std::move(indexes);
        cache_.keep_only(interfaces_);
        if (grew) ask_again(now);
    }

    /// Asks again soon, for example after the machine was suspended. Does nothing within one second of the last
    /// question.
    void ask_again(time_point now) {
        if (saturating_add(asked_, std::chrono::seconds{1}) > now) return;
        interval_ = first_interval;
        next_query_ = std::min(next_query_, soon(now));
    }

    /// Reads a packet that has arrived. Calls `send(destination, bytes)` for each packet to send.
    template <MdnsSend Send>
    void receive(byte_view packet, mdns_origin const& origin, time_point now, Send&& send) {
        if (!contains(interfaces_, origin.nic)) return;
        auto const message = wire::dns_message_view::parse(packet);
        if (!message) return;
        if (!message->header().is_response() || message->header().opcode() != 0 || message->header().code() != 0)
            return;
        if (!may_be_believed(origin, port_)) return;
        auto const later = static_cast<std::uint16_t>(uniform(*random_, std::uint64_t{0x10000}));
        cache_.take(*message, origin, now, soon(now), later);
        tick(now, send);
    }

    /// Sends the questions that are due and forgets expired records. Calls `send(destination, bytes)` for each packet.
    template <MdnsSend Send>
    void tick(time_point now, Send&& send) {
        cache_.expire(now);
        bool const asks = !interfaces_.empty() && now >= next_query_;
        if (asks) {
            asked_ = now;
            next_query_ = saturating_add(now, interval_);
            interval_ = std::min(interval_ * 2, last_interval);
        }
        for (std::uint32_t const nic : interfaces_) {
            query(nic, asks, now, send);
            if (asks) ask_with_known(nic, now, send);
        }
    }

    /// Returns when to call `tick` next, or `never`.
    [[nodiscard]] time_point next_deadline() const noexcept {
        return interfaces_.empty() ? never : std::min(next_query_, cache_.next_deadline());
    }

    /// Returns the instances whose address and port are known, sorted by name.
    /// @param most largest number of instances to return
    [[nodiscard]] std::vector<service_instance> instances(time_point now, std::size_t most = 1024) const {
        return cache_.instances(now, most);
    }

    /// Returns true if the answers are probably complete: for the time `quiet` there was no question and nothing new,
    /// and the addresses of all instances are known.
    [[nodiscard]] bool is_settled(time_point now, duration quiet) const noexcept {
        return asked_ != time_point::min() && saturating_add(std::max(asked_, cache_.changed()), quiet) <= now &&
               cache_.has_all_places();
    }
    /// Returns the number of instances on all interfaces, including those whose address is not yet known.
    [[nodiscard]] std::size_t size() const noexcept { return cache_.size(); }
    /// Returns the records that the browser has received.
    [[nodiscard]] mdns_cache const& cache() const noexcept { return cache_; }

private:
    static constexpr duration first_interval = std::chrono::seconds{1};
    static constexpr duration last_interval = std::chrono::hours{1};

    mdns_browser(mdns_browser_options const& options, wire::dns_name const& service, R& random)
        : service_{service}, port_{options.port}, random_{&random}, room_(mdns_send_limit),
          cache_{service, options.limits} {}

    [[nodiscard]] static bool contains(std::vector<std::uint32_t> const& list, std::uint32_t one) noexcept {
        return std::find(list.begin(), list.end(), one) != list.end();
    }
    [[nodiscard]] time_point soon(time_point now) {
        return saturating_add(now, std::chrono::milliseconds{20} +
                                       uniform(*random_, duration{std::chrono::milliseconds{100}}));
    }

    // ---- Questions ------------------------------------------------------------------------------------------------

    /// Asks the questions that are due on an interface, in as many packets as they need.
    template <MdnsSend Send>
    void query(std::uint32_t nic, bool asks_for_all, time_point now, Send& send) {
        wire::dns_writer out{room_, {}};
        auto const ask = [&](wire::dns_name const& name, wire::dns_type type) {
            if (out.question(name, type)) return;
            flush(nic, out, send);
            (void)out.question(name, type); // one fits always
        };
        if (cache_.due_questions(nic, now, ask) && !asks_for_all) ask(service_, wire::dns_type::ptr);
        if (out.count() != 0) flush(nic, out, send);
    }
    /// Asks for all instances and lists the known ones, in several packets if needed (RFC 6762, 7.2).
    template <MdnsSend Send>
    void ask_with_known(std::uint32_t nic, time_point now, Send& send) {
        wire::dns_writer out{room_, {}};
        (void)out.question(service_, wire::dns_type::ptr);
        cache_.known_answers(nic, now, [&](wire::dns_name const& name, std::uint32_t seconds) {
            wire::dns_record_head const head{service_, seconds};
            if (out.pointer(head, wire::dns_type::ptr, name)) return;
            out.set_truncated();
            flush(nic, out, send);
            (void)out.pointer(head, wire::dns_type::ptr, name);
        });
        flush(nic, out, send);
    }
    /// Sends the packet and begins the next one.
    template <MdnsSend Send>
    void flush(std::uint32_t nic, wire::dns_writer& out, Send& send) {
        send(mdns_destination{nic, {}}, out.written());
        out = wire::dns_writer{room_, {}};
    }

    wire::dns_name service_;
    std::uint16_t port_;
    R* random_;
    std::vector<std::byte> room_;
    mdns_cache cache_;
    std::vector<std::uint32_t> interfaces_;
    duration interval_ = first_interval;
    time_point next_query_ = never;
    time_point asked_ = time_point::min();
};

} // namespace discovery

PEERKIT_END_NAMESPACE

#endif
