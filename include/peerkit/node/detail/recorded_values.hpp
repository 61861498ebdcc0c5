// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Writes values into the recording of a node, and reads them from there as untrusted bytes.
#ifndef PEERKIT_NODE_DETAIL_RECORDED_VALUES_HPP
#define PEERKIT_NODE_DETAIL_RECORDED_VALUES_HPP

#include <peerkit/core/address_class.hpp>
#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/description.hpp>
#include <peerkit/core/detail/byte_sink.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/network_id.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/discovery/candidate_filter.hpp>
#include <peerkit/gossip/access_lists.hpp>
#include <peerkit/gossip/name_policy.hpp>
#include <peerkit/gossip/tunables.hpp>
#include <peerkit/node/discovery_schedule.hpp>
#include <peerkit/node/provenance_set.hpp>
#include <peerkit/node/remembered_peer.hpp>
#include <peerkit/wire/envelope.hpp>

#include <algorithm>
#include <chrono>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace node {

/// `T`, or `T const`.
template <typename V, typename T>
concept maybe_const = std::same_as<std::remove_const_t<V>, T>;

/// Calls `f` with all fields of a value, in the order in which a recording has them. Some name all members of a class,
/// so that the compiler reports a new one here.
/// @{
void fields(maybe_const<ip_endpoint> auto& v, auto&& f) { f(v.address, v.port); }
void fields(maybe_const<ip_prefix> auto& v, auto&& f) { f(v.address, v.length); }
void fields(maybe_const<typed_address> auto& v, auto&& f) { f(v.address, v.port, v.kind); }
void fields(maybe_const<label> auto& v, auto&& f) { f(v.key, v.value); }
void fields(maybe_const<service> auto& v, auto&& f) { f(v.name, v.port, v.info, v.health, v.version); }
void fields(maybe_const<discovery::own_identity> auto& v, auto&& f) {
    std::vector<std::string> host_names; // part of the format, but unused: written empty, and discarded when read
    f(v.addresses, v.port, host_names, v.id);
}
void fields(maybe_const<remembered_peer> auto& v, auto&& f) {
    auto& [record, sources, last_endpoint, last_heard_ms] = v;
    f(record, sources, last_endpoint, last_heard_ms);
}
void fields(maybe_const<description> auto& v, auto&& f) {
    auto& [name, gossip_port, api_port, version, addresses, roles, capabilities, labels, services, compressed] = v;
    f(name, gossip_port, api_port, version, addresses, roles, capabilities, labels, services, compressed);
}
/// @}

/// The last value of an enumeration: the reader refuses greater ones.
/// @{
constexpr auto last_value(address_kind) noexcept { return address_kind::observed; }
constexpr auto last_value(service_health) noexcept { return service_health::critical; }
constexpr auto last_value(discovery::provenance) noexcept { return discovery::provenance::command; }
constexpr auto last_value(discovery::presence) noexcept { return discovery::presence::offline; }
constexpr auto last_value(gossip::name_policy) noexcept { return gossip::name_policy::replace; }
/// @}

/// Calls `f` for every number of the engine, in the order in which a recording has them. The compiler reports a new
/// number that is missing here.
void for_each_number(maybe_const<gossip::tunables> auto& t, auto&& f) {
    auto& [probe_period, probe_retry, direct_tries, helpers_after, helpers_again, helpers, helper_retry,
           helper_patience, verdict_after, stream_fallback, suspicion_factor, suspicion_max_factor, confirmations,
           suspicion_min, looks_per_second, gossip_interval, eager_interval, fan_out, retransmit_factor, gossip_to_dead,
           exchange_period, exchange_least, contact_period, contacts, tombstone_time, stream_timeout, pause_gap,
           leave_patience, message_interval, message_keep, offer_interval, broadcasts_per_second, max_members,
           max_relays, max_suspicions, max_streams, max_message_bytes, max_origins, max_requests, max_served_requests,
           message_verifies_per_second, max_entry_bytes, entry_verifies_per_second, entry_changes_per_second,
           packets_per_source, comparison_packets, verifies_per_second, max_connections, max_flap_penalty,
           max_load_factor] = t;
    // These are newer, and so at the end of `recorded_birth`.
    static_cast<void>(max_connections);
    static_cast<void>(max_flap_penalty);
    static_cast<void>(max_load_factor);
    auto const all = [&f](auto&... each) { (f(each), ...); };
    all(probe_period, probe_retry, direct_tries, helpers_after, helpers_again, helpers, helper_retry, helper_patience,
        verdict_after, stream_fallback, suspicion_factor, suspicion_max_factor, confirmations, suspicion_min,
        looks_per_second, gossip_interval, eager_interval, fan_out, retransmit_factor, gossip_to_dead, exchange_period,
        exchange_least, contact_period, contacts, tombstone_time, stream_timeout, pause_gap, leave_patience,
        message_interval, message_keep, offer_interval, broadcasts_per_second, max_members, max_relays, max_suspicions,
        max_streams, max_message_bytes, max_origins, max_requests, max_served_requests, message_verifies_per_second,
        max_entry_bytes, entry_verifies_per_second, entry_changes_per_second, packets_per_source, comparison_packets,
        verifies_per_second);
}
/// The same for the numbers of discovery. `search_ports` is missing: it is newer, and at the end of `recorded_birth`.
void for_each_number(maybe_const<discovery_schedule> auto& s, auto&& f) {
    auto& [refresh, refresh_least, refresh_most, retry_first, retry_most, hint_gap, contact_period, contacts_per_period,
           contact_most, stagger, parallel_joins, calls_per_second, search_ports, max_candidates, max_strangers, linger,
           find_names] = s;
    static_cast<void>(search_ports);
    auto const all = [&f](auto&... each) { (f(each), ...); };
    all(refresh, refresh_least, refresh_most, retry_first, retry_most, hint_gap, contact_period, contacts_per_period,
        contact_most, stagger, parallel_joins, calls_per_second, max_candidates, max_strangers, linger, find_names);
}

/// The longest time in a recording: a hundred years, which a `duration` can add to any time of a node.
inline constexpr duration most_time = std::chrono::hours{24 * 365 * 100};

/// Writes values as a recording has them; see docs/internals/simulator.md. Integers of one, two and four bytes take as
/// many bytes, unsigned ones of eight bytes are a `varint`.
class value_writer {
public:
    explicit value_writer(byte_sink& to) noexcept : to_{to} {}

    template <typename... T>
    void put(T const&... values) {
        (write(values), ...);
    }
    /// Writes all numbers of `gossip::tunables` or `discovery_schedule`.
    void numbers(auto const& of) {
        for_each_number(of, [this]<typename T>(T const& one) {
            if constexpr (std::same_as<T, duration>)
                write(one);
            else
                to_.varint(static_cast<std::uint64_t>(one));
        });
    }

private:
    void write(duration value) { to_.u64(static_cast<std::uint64_t>(value.count())); }
    void write(std::int64_t value) { to_.u64(static_cast<std::uint64_t>(value)); }
    void write(node_id const& value) { to_.raw(value.bytes); }
    void write(network_id const& value) { to_.raw(value.bytes); }
    void write(provenance_set const& value) { to_.u32(value.bits()); }
    void write(ip_address const& value) {
        to_.u8(static_cast<std::uint8_t>(value.family()));
        to_.raw(value.bytes());
    }
    /// The size and the head of a frame. The rest is encrypted, and is recorded where it is opened.
    void write(byte_span frame) {
        put(std::uint64_t{frame.size()}, byte_view{frame.first(std::min(frame.size(), wire::envelope::head))});
    }
    void write(error const& value) { put(value.domain(), value.value(), value.position()); }
    void write(gossip::access_lists const& value) { put(value.is_restricted(), value.allowed(), value.banned()); }
    void write(discovery::candidate const& value) {
        auto const& [name, addresses, source, state, strategy, time_to_live, id, labels] = value;
        put(name.view(), addresses, source, state, strategy.view());
        put(std::clamp(time_to_live, duration::zero(), most_time), id, labels);
    }
    template <typename T>
    void write(T const& value) {
        if constexpr (std::convertible_to<T const&, std::string_view>) {
            to_.text(value);
        } else if constexpr (std::convertible_to<T const&, byte_view>) {
            to_.block(value);
        } else if constexpr (requires { value.has_value(); }) {
            write(value.has_value());
            if (value)
                write(*value);
            else if constexpr (requires { value.error(); })
                write(value.error());
        } else if constexpr (requires { value.begin(); }) { // since C++26 an optional is a range, too
            to_.varint(value.size());
            for (auto const& one : value) write(one);
        } else if constexpr (sizeof(T) == 1) {
            to_.u8(static_cast<std::uint8_t>(value));
        } else if constexpr (std::same_as<T, std::uint16_t>) {
            to_.u16(value);
        } else if constexpr (std::same_as<T, std::uint32_t>) {
            to_.u32(value);
        } else if constexpr (std::is_integral_v<T> || std::is_enum_v<T>) {
            to_.varint(static_cast<std::uint64_t>(value));
        } else {
            fields(value, [this](auto const&... each) { this->put(each...); });
        }
    }

    byte_sink& to_;
};

/// Reads what `value_writer` wrote. After the first value that is not possible the reader has failed for good, and
/// everything that it returns is meaningless; check once at the end.
class value_reader {
public:
    explicit value_reader(byte_view from) noexcept : from_{from} {}

    [[nodiscard]] explicit operator bool() const noexcept { return !failed_ && static_cast<bool>(from_); }
    [[nodiscard]] std::size_t position() const noexcept { return from_.position(); }
    [[nodiscard]] std::size_t remaining() const noexcept { return from_.remaining(); }
    /// Makes the reader fail: the caller knows that the last value is not possible.
    void refuse() noexcept { failed_ = true; }

    template <typename... T>
    void get(T&... into) {
        (read(into), ...);
    }
    template <typename T>
    [[nodiscard]] T get() {
        T made{};
        read(made);
        return made;
    }
    [[nodiscard]] std::uint64_t number() noexcept { return read_varint(from_); }
    [[nodiscard]] std::string_view text() noexcept { return read_text(from_); }
    [[nodiscard]] byte_view block() noexcept { return read_block(from_); }
    /// Returns a time from zero to `most`.
    [[nodiscard]] duration period(duration most = most_time) noexcept {
        std::uint64_t const value = from_.u64();
        if (value > static_cast<std::uint64_t>(most.count())) failed_ = true;
        return duration{failed_ ? 0 : static_cast<duration::rep>(value)};
    }
    /// Returns the length of a list. It is at most 65,536, and each element takes a byte at least.
    [[nodiscard]] std::size_t count() noexcept {
        std::uint64_t const size = number();
        if (size > from_.remaining() || size > 65536) failed_ = true;
        return failed_ ? 0 : static_cast<std::size_t>(size);
    }
    /// Reads all numbers of `gossip::tunables` or `discovery_schedule`. No node works with durations of more than a
    /// year, or with counts above 2^32.
    void numbers(auto& into) {
        for_each_number(into, [this]<typename T>(T& one) {
            if constexpr (std::same_as<T, duration>) {
                one = period(std::chrono::hours{24 * 365});
            } else {
                std::uint64_t const value = number();
                if (value > (std::uint64_t{1} << 32U) || static_cast<std::uint64_t>(static_cast<T>(value)) != value)
                    failed_ = true;
                one = static_cast<T>(value);
            }
        });
    }

private:
    void read(duration& into) noexcept { into = duration{static_cast<duration::rep>(from_.u64())}; }
    /// Unix time in milliseconds.
    void read(std::int64_t& into) noexcept {
        constexpr std::int64_t most = std::int64_t{1} << 53U;
        into = static_cast<std::int64_t>(from_.u64());
        if (into < -most || into > most) failed_ = true;
        if (failed_) into = 0;
    }
    void read(node_id& into) noexcept { into = node_id::from_bytes(from_.bytes(node_id::size)); }
    void read(network_id& into) noexcept {
        byte_view const bytes = from_.bytes(into.bytes.size());
        if (!bytes.empty()) copy_bytes(bytes, into.bytes);
    }
    void read(provenance_set& into) noexcept { into = provenance_set::from_bits(from_.u32()); }
    void read(ip_address& into) noexcept {
        std::uint8_t const family = from_.u8();
        if (family != 0 && family != 4 && family != 6) failed_ = true;
        into = family == 0 || failed_ ? ip_address{} : ip_address::from_bytes(from_.bytes(family == 4 ? 4 : 16));
    }
    void read(gossip::access_lists& into) {
        bool const restricted = get<bool>();
        auto allowed = get<std::vector<node_id>>();
        if (restricted) into.allow_only(std::move(allowed));
        into.set_banned(get<std::vector<node_id>>());
    }
    void read(discovery::candidate& into) {
        into.name = into.name.cut(text());
        for (auto left = get<std::uint8_t>(); left != 0 && *this; --left) {
            if (!into.addresses.push_back(get<ip_endpoint>())) failed_ = true;
        }
        get(into.source, into.state);
        into.strategy = into.strategy.cut(text());
        into.time_to_live = period();
        get(into.id, into.labels);
    }
    void read(std::string& into) { into = text(); }
    void read(std::string_view& into) noexcept { into = text(); }
    void read(byte_view& into) noexcept { into = block(); }
    void read(std::vector<std::byte>& into) {
        byte_view const bytes = block();
        into.assign(bytes.begin(), bytes.end());
    }
    template <typename T>
    void read(std::vector<T>& into) {
        into.resize(count());
        for (T& one : into) read(one);
    }
    template <typename T>
    void read(T& into) {
        if constexpr (std::same_as<T, bool>) {
            into = byte_up_to(1) == 1;
        } else if constexpr (std::is_enum_v<T> && sizeof(T) == 1) {
            into = static_cast<T>(byte_up_to(static_cast<std::uint8_t>(last_value(into))));
        } else if constexpr (std::same_as<T, std::uint8_t>) {
            into = from_.u8();
        } else if constexpr (std::same_as<T, std::uint16_t>) {
            into = from_.u16();
        } else if constexpr (std::same_as<T, std::uint32_t>) {
            into = from_.u32();
        } else if constexpr (std::is_integral_v<T> || std::is_enum_v<T>) {
            into = static_cast<T>(number());
        } else {
            fields(into, [this](auto&... each) { this->get(each...); });
        }
    }
    [[nodiscard]] std::uint8_t byte_up_to(std::uint8_t most) noexcept {
        std::uint8_t const value = from_.u8();
        if (value > most) failed_ = true;
        return value > most ? std::uint8_t{0} : value;
    }

    byte_reader from_;
    bool failed_ = false;
};

} // namespace node
PEERKIT_END_NAMESPACE

#endif
