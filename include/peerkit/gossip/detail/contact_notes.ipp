// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of gossip/detail/contact_notes.hpp.
#ifndef PEERKIT_GOSSIP_DETAIL_CONTACT_NOTES_IPP
#define PEERKIT_GOSSIP_DETAIL_CONTACT_NOTES_IPP

#include <peerkit/gossip/detail/contact_notes.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

PEERKIT_DECL void contact_notes::erase(ip_endpoint const& where) noexcept {
    for (note& n : notes_) {
        if (n.why && n.where == where) n = {};
    }
}

PEERKIT_DECL contact_notes::note const* contact_notes::find(ip_endpoint const& where, time_point now) const noexcept {
    for (note const& n : notes_) {
        if (n.where == where && is_fresh(n, now)) return &n;
    }
    return nullptr;
}

PEERKIT_DECL void contact_notes::add(ip_endpoint const& where, error const& why, time_point now,
                                     std::uint32_t min_occurrences) noexcept {
    note& n = find_or_evict(where, why);
    if (n.where.port == 0) {
        n.where = where;
        if (where.port != 0) n.reported = {}; // log it again, now that the port identifies the program
    }
    if (!n.why || !(*n.why == why) || now - n.last >= memory) {
        n.times = 0;
        n.reported = {};
    }
    n.why = why;
    n.last = now;
    ++n.times;
    if (n.times < min_occurrences || (n.reported != time_point{} && now - n.reported < repeat)) return;
    // A token bucket in its virtual scheduling form (GCRA).
    if (next_report_ > now + (burst - 1) * gap) return;
    next_report_ = std::max(next_report_, now) + gap;
    n.reported = last_report_ = now;
}

PEERKIT_DECL contact_notes::note& contact_notes::find_or_evict(ip_endpoint const& where, error const& why) noexcept {
    note *oldest = notes_.data(), *same_port = nullptr, *same_error = nullptr;
    for (note& n : notes_) {
        if (!n.why ? oldest->why.has_value() : oldest->why && n.last < oldest->last) oldest = &n;
        if (!n.why || n.where.address != where.address) continue;
        // An incoming TCP connection has an ephemeral port, recorded as 0. A host may run several nodes, so only the
        // error can tell which of them it came from.
        if (where.port != 0 && n.where.port == where.port)
            same_port = &n;
        else if ((where.port == 0 || n.where.port == 0) && *n.why == why)
            same_error = &n;
    }
    if (same_port != nullptr && same_error != nullptr) *same_error = {}; // one node, which now has another problem
    if (same_port != nullptr) return *same_port;
    if (same_error != nullptr) return *same_error;
    *oldest = {};
    return *oldest;
}

PEERKIT_DECL std::uint8_t foreign_version(byte_view frame) noexcept {
    if (frame.size() < wire::envelope::min_frame || frame.size() > limits::stream_frame) return 0;
    auto const version = std::to_integer<std::uint8_t>(frame[0]);
    // Arbitrary traffic can arrive at a port, so only small numbers are treated as versions.
    constexpr std::uint8_t implausible = 16;
    bool const foreign = version < implausible && version != wire::envelope::format_version;
    return foreign && (frame[1] & std::byte{0x0f}) <= std::byte{wire::suites::xchacha20poly1305} ? version
                                                                                                 : std::uint8_t{0};
}

PEERKIT_DECL std::optional<error> cause_of_unopened(std::uint8_t suite, error const& why, byte_view frame) noexcept {
    auto const head = wire::envelope::decode(frame);
    if (!head) {
        std::uint8_t const version = foreign_version(frame);
        // Just after this node was downgraded, members still send it paired frames of the later version.
        constexpr std::byte paired{0x40};
        if (version == 0 || (frame[1] & paired) != std::byte{0}) return std::nullopt;
        if (version < wire::spoken_versions.lowest) return contact_error::older_version;
        return error{contact_error::newer_version, version};
    }
    if (head->suite != suite)
        return head->suite == wire::suites::open ? contact_error::other_is_open : contact_error::other_is_closed;
    if (why == crypto::crypto_error::no_key) return contact_error::other_network_key;
    if (why == crypto::crypto_error::forged && !head->addressed) return contact_error::other_network_name;
    return std::nullopt;
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
