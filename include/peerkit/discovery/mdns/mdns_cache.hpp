// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The records that a multicast DNS browser has received, and which of them to ask for again.
#ifndef PEERKIT_DISCOVERY_MDNS_MDNS_CACHE_HPP
#define PEERKIT_DISCOVERY_MDNS_MDNS_CACHE_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/mdns/mdns_protocol.hpp>
#include <peerkit/wire/detail/dns_message.hpp>
#include <peerkit/wire/detail/dns_name.hpp>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {

/// Limits of an `mdns_cache`, because any node on the local network can send records.
struct mdns_cache_limits {
    std::size_t max_instances = 1024; ///< on all interfaces together
    std::size_t max_addresses = 8;    ///< of one instance on one interface
    std::size_t max_text = 1300;      ///< size in bytes of the text of one instance
};

/// The instances of one service, separately for each interface. `mdns_browser` uses it to store answers and to find out
/// what to ask for. Not thread-safe.
///
/// @par Example
/// @code
/// auto browser = discovery::mdns_browser<seeded_rng>::make({}, rng).value();
/// discovery::mdns_cache const& cache = browser.cache();
/// log(cache.size());
/// @endcode
class mdns_cache {
public:
    /// Longest time for which a record is kept, even if it asks for more.
    static constexpr std::chrono::seconds longest_life{4500};

    /// Makes an empty cache for the instances of `service`.
    mdns_cache(wire::dns_name const& service, mdns_cache_limits limits) : service_{service}, limits_{limits} {}

    /// Stores the records of a message that belong to the service. The caller has checked its origin.
    /// @param ask_at when to ask for what is missing about new instances
    /// @param later a random number. The greater it is, the later these records are asked for again, by up to 2 % of
    /// their time to live, so that nodes that received the same answer do not all ask at once (RFC 6762, 5.2).
    PEERKIT_DECL void take(wire::dns_message_view const& message, mdns_origin const& origin, time_point now,
                           time_point ask_at, std::uint16_t later = 0);
    /// Removes expired records.
    PEERKIT_DECL void expire(time_point now);
    /// Removes the records of all other interfaces.
    PEERKIT_DECL void keep_only(std::vector<std::uint32_t> const& interfaces);
    /// Returns when a record expires or a question is due.
    [[nodiscard]] PEERKIT_DECL time_point next_deadline() const noexcept;

    /// Calls `ask(name, type)` for each question about single instances that is due on an interface. Each is reported
    /// once.
    /// @returns true if a question for all instances is due
    template <typename Ask>
    [[nodiscard]] bool due_questions(std::uint32_t nic, time_point now, Ask ask) {
        bool all = false;
        for (key const& due : due_by(now)) {
            if (due.first != nic) continue;
            auto const at = found_.find(due);
            entry& one = at->second;
            all = asks_again(one.pointer, now) || all;
            bool service = asks_again(one.service, now), text = asks_again(one.texts, now), address = false;
            for (known_address& a : one.addresses) address = asks_again(a.good, now) || address;
            if (!is_complete(one) && now >= one.next_ask) {
                service = service || one.port == 0;
                text = text || one.texts.length == duration::zero();
                address = address || (one.port != 0 && one.addresses.empty());
                one.next_ask = saturating_add(now, one.ask_interval);
                one.ask_interval = std::min<duration>(one.ask_interval * 2, last_interval);
            }
            reschedule(at);
            if (service || text) {
                auto const name = wire::dns_name::join(one.label, service_);
                if (name && service) ask(*name, wire::dns_type::srv);
                if (name && text) ask(*name, wire::dns_type::txt);
            }
            if (address) {
                ask(one.host, wire::dns_type::a);
                ask(one.host, wire::dns_type::aaaa);
            }
        }
        return all;
    }
    /// Calls `tell(instance, seconds)` for each instance with more than half of its time to live left. A question for
    /// all instances lists them, so that nodes do not repeat them (RFC 6762, 7.1).
    template <typename Tell>
    void known_answers(std::uint32_t nic, time_point now, Tell tell) const {
        for (auto at = found_.lower_bound({nic, {}}); at != found_.end() && at->first.first == nic; ++at) {
            life const& pointer = at->second.pointer;
            duration const left = pointer.left(now);
            auto const name = wire::dns_name::join(at->second.label, service_);
            if (left * 2 <= pointer.length || !name) continue;
            tell(*name, static_cast<std::uint32_t>(std::chrono::duration_cast<std::chrono::seconds>(left).count()));
        }
    }

    /// Returns the instances whose address and port are known, sorted by name.
    /// @param most largest number of instances to return
    [[nodiscard]] PEERKIT_DECL std::vector<service_instance> instances(time_point now, std::size_t most = 1024) const;

    /// Returns true if address and port of all instances are known.
    [[nodiscard]] PEERKIT_DECL bool has_all_places() const noexcept;
    /// Returns when something new was received last.
    [[nodiscard]] time_point changed() const noexcept { return changed_; }
    /// Returns the number of instances on all interfaces, including those whose address is not yet known.
    [[nodiscard]] std::size_t size() const noexcept { return found_.size(); }

private:
    static constexpr duration first_interval = std::chrono::seconds{1};
    static constexpr duration last_interval = std::chrono::hours{1};
    static constexpr duration goodbye_delay = std::chrono::seconds{1};
    static constexpr std::array<int, 4> refresh_percent{80, 85, 90, 95};

    /// The time to live of a record, and how often it was asked for again.
    struct life {
        time_point since = time_point::min();
        duration length{}; ///< zero: not known
        unsigned asked = 0;
        std::uint16_t later = 0; ///< delays questions by this part of 2 % of `length`, in 1/65536

        [[nodiscard]] PEERKIT_DECL time_point end() const noexcept;
        [[nodiscard]] bool lives(time_point now) const noexcept { return now < end(); }
        [[nodiscard]] PEERKIT_DECL duration left(time_point now) const noexcept;
        /// When to ask for it again; `never` when nothing is left to try, or it is on its way out.
        [[nodiscard]] PEERKIT_DECL time_point refresh() const noexcept;
        /// Lets the record expire at `at`, unless it expires earlier.
        PEERKIT_DECL void end_by(time_point at) noexcept;
    };
    struct known_address {
        ip_address address;
        life good;
    };
    struct entry {
        std::string label; ///< as the instance writes it
        life pointer;
        life service;
        life texts;
        std::uint16_t port = 0;
        wire::dns_name host;
        std::vector<std::string> text;
        std::vector<known_address> addresses;
        time_point next_ask = never; ///< for what is missing
        duration ask_interval = first_interval;
        time_point scheduled = never; ///< its time in `schedule_`
    };
    /// Interface, and the label in lower case.
    using key = std::pair<std::uint32_t, std::string>;
    using position = std::map<key, entry>::iterator;

    [[nodiscard]] PEERKIT_DECL static key key_of(std::uint32_t nic, std::string_view label);
    [[nodiscard]] PEERKIT_DECL static key key_of(std::uint32_t nic, wire::dns_name const& host);
    /// Removes an instance, and returns the position of the next one.
    PEERKIT_DECL position erase(position at);
    template <typename Take>
    static void each(wire::dns_message_view const& message, Take take) {
        auto records = message.records();
        for (wire::dns_record r; records.next(r);) {
            if (r.record_class() == wire::dns_class_in && r.section != wire::dns_section::authority) take(r);
        }
    }

    // ---- Answers --------------------------------------------------------------------------------------------------

    /// Restarts the time to live of a record. A withdrawn record stays for one more second.
    PEERKIT_DECL void renew(life& one, std::uint32_t seconds, time_point now);
    [[nodiscard]] PEERKIT_DECL position find(wire::dns_name_view instance, std::uint32_t nic);

    PEERKIT_DECL void take_pointer(wire::dns_record const& r, mdns_origin const& origin, time_point now);
    /// Removes an instance without SRV record, so that a new one fits.
    PEERKIT_DECL bool evict_incomplete();
    PEERKIT_DECL void take_service(wire::dns_record const& r, mdns_origin const& origin, time_point now);
    PEERKIT_DECL void take_text(wire::dns_record const& r, mdns_origin const& origin, time_point now);
    /// Stores the address of a host for each instance on that host.
    PEERKIT_DECL void take_address(wire::dns_record const& r, mdns_origin const& origin, time_point now);
    PEERKIT_DECL void renew_address(entry& one, wire::dns_record const& r, time_point now);

    // ---- Time -----------------------------------------------------------------------------------------------------

    /// Updates `schedule_` after an instance has changed.
    PEERKIT_DECL void reschedule(position at);
    /// Returns the instances whose deadline has come, in the order of their keys.
    [[nodiscard]] PEERKIT_DECL std::vector<key> due_by(time_point now) const;
    /// Drops what has ended; true if nothing of the instance is left.
    [[nodiscard]] PEERKIT_DECL static bool has_ended(entry& one, time_point now);
    PEERKIT_DECL static void look_soon(entry& one, time_point now);
    [[nodiscard]] PEERKIT_DECL static bool is_complete(entry const& one) noexcept;
    [[nodiscard]] PEERKIT_DECL static time_point deadline(entry const& one) noexcept;

    /// True, and noted as done, if it is time to ask again for this record. Several steps that were slept through are
    /// one.
    [[nodiscard]] PEERKIT_DECL static bool asks_again(life& one, time_point now) noexcept;
    wire::dns_name service_;
    mdns_cache_limits limits_;
    std::map<key, entry> found_;
    // Two indexes of `found_`, so that a packet costs what it contains and not what the cache holds.
    std::set<std::pair<time_point, key>> schedule_; ///< by `deadline`
    std::set<std::pair<key, std::string>> by_host_; ///< the labels, by the key of their host
    time_point ask_at_ = never;
    std::uint16_t later_ = 0;
    time_point changed_ = time_point::min();
};

} // namespace discovery

PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/discovery/mdns/mdns_cache.ipp>
#endif

#endif
