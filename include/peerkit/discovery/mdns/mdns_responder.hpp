// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Publishes a node by multicast DNS, without doing I/O.
#ifndef PEERKIT_DISCOVERY_MDNS_MDNS_RESPONDER_HPP
#define PEERKIT_DISCOVERY_MDNS_MDNS_RESPONDER_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/rng.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/mdns/mdns_protocol.hpp>
#include <peerkit/discovery/mdns/mdns_records.hpp>
#include <peerkit/wire/detail/dns_message.hpp>
#include <peerkit/wire/detail/dns_writer.hpp>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {

/// Publishes one instance of a service on the local network (RFC 6762, 6763). It does no I/O: pass it each packet that
/// arrives, call `tick` when `next_deadline` has come, and `goodbye` at the end. `net::mdns_link` does that with
/// sockets. Not thread-safe.
///
/// On each interface, the responder first checks for about one second that its names are free. Then it announces them
/// and answers questions. If a name is already in use, it chooses another one: at random, or "name-2" if the program
/// chose "name".
///
/// @par Example
/// @code
/// auto responder = discovery::mdns_responder<seeded_rng>::make({.port = 9000, .text = {"v=1"}}, rng).value();
/// responder.set_interfaces(interfaces, now);
/// responder.tick(now, send);
/// log(responder.next_deadline() - now);
/// @endcode
template <Rng R>
class mdns_responder {
public:
    /// Number of interfaces that are used; the others are ignored.
    static constexpr std::size_t max_interfaces = mdns_interface_limit;
    /// Limit for answers to single nodes.
    static constexpr unsigned unicasts_per_second = 32;

    /// Makes a responder.
    /// @param random must outlive the responder
    /// @param port UDP port of multicast DNS; change it only in tests
    ///
    /// @par Errors
    /// Those of `mdns_records::make`.
    [[nodiscard]] static result<mdns_responder> make(mdns_publication const& what, R& random,
                                                     std::uint16_t port = mdns_port) {
        std::string const fresh = random_label(random);
        std::string const& instance = what.instance.empty() ? fresh : what.instance;
        std::string const& host = what.host.empty() ? fresh : what.host;
        auto records = mdns_records::make(what, instance, host);
        if (!records) return fail(records.error());
        return mdns_responder{std::move(*records), {what.instance, instance}, {what.host, host}, random, port};
    }

    /// Sets the interfaces to publish on. New ones are announced; so are changed addresses. Interfaces without an
    /// address are ignored.
    void set_interfaces(std::span<mdns_interface const> interfaces, time_point now) {
        if (gone_) return;
        std::vector<link> kept;
        for (mdns_interface const& one : interfaces) {
            std::vector<ip_address> addresses = published(one.addresses);
            if (addresses.empty() || kept.size() == max_interfaces) continue;
            link* const known = find(one.index);
            if (known == nullptr) {
                kept.push_back({.index = one.index, .addresses = std::move(addresses)});
                probe_again(kept.back(), saturating_add(now, uniform(*random_, probe_interval)));
                continue;
            }
            bool const changed = known->addresses != addresses;
            known->addresses = std::move(addresses);
            if (changed && known->doing != phase::probing) announce_again(*known, now);
            kept.push_back(std::move(*known));
        }
        links_ = std::move(kept);
    }

    /// Replaces the published text and announces it. If that fails, nothing changes.
    ///
    /// @par Errors
    /// Those of `mdns_records::set_text`.
    [[nodiscard]] result<void> set_text(std::span<std::string const> text, time_point now) {
        if (auto const done = records_.set_text(text); !done) return done;
        for (link& on : links_) {
            if (on.doing != phase::probing) announce_again(on, now);
        }
        return {};
    }

    /// Reads a packet that has arrived. Calls `send(destination, bytes)` for each packet to send; some answers follow
    /// at a later `tick`.
    template <MdnsSend Send>
    void receive(byte_view packet, mdns_origin const& origin, time_point now, Send&& send) {
        link* const on = find(origin.nic);
        if (on == nullptr) return;
        auto const message = wire::dns_message_view::parse(packet);
        if (!message) return;
        if (message->header().opcode() != 0 || message->header().code() != 0) return;
        bool const is_response = message->header().is_response();
        if (!(is_response ? may_be_believed(origin, port_) : may_be_answered(origin))) return;
        is_response ? answered(*on, *message, now, send) : asked(*on, *message, origin, now, send);
        tick(now, send);
    }

    /// Sends what is due. Calls `send(destination, bytes)` for each packet.
    template <MdnsSend Send>
    void tick(time_point now, Send&& send) {
        for (link& on : links_) {
            if (on.doing == phase::probing && now >= on.next) {
                if (on.sent < probe_count) {
                    probe(on, send);
                    ++on.sent;
                    on.next = saturating_add(now, probe_interval);
                } else {
                    announce_again(on, now);
                }
            }
            if (on.doing == phase::announcing && now >= on.next) {
                multicast(on, mdns_records::all(on.addresses), now, send);
                ++on.sent;
                on.next = saturating_add(now, announce_interval);
                if (on.sent == announce_count) {
                    on.doing = phase::settled;
                    on.next = never;
                }
            }
            mdns_record_mask due = 0;
            for (std::size_t i = 0; i < mdns_record_sets; ++i) {
                if (on.pending[i].at <= now) due |= mask_of(static_cast<mdns_record_set>(i));
            }
            if (due != 0) multicast(on, due, now, send);
        }
    }

    /// Returns when to call `tick` next, or `never`.
    [[nodiscard]] time_point next_deadline() const noexcept {
        time_point first = never;
        for (link const& on : links_) {
            first = std::min(first, on.next);
            for (waiting const& w : on.pending) first = std::min(first, w.at);
        }
        return first;
    }

    /// Withdraws the records on all interfaces. Nothing is sent afterwards.
    template <MdnsSend Send>
    void goodbye(Send&& send) {
        for (link& on : links_) {
            if (on.doing != phase::probing) withdraw(on, mdns_records::all(on.addresses), send);
        }
        links_.clear();
        gone_ = true;
    }

    /// Returns true if the names are confirmed as free on all interfaces, and there is at least one.
    [[nodiscard]] bool is_established() const noexcept {
        return !links_.empty() &&
               std::all_of(links_.begin(), links_.end(), [](link const& l) { return l.doing != phase::probing; });
    }
    /// Returns the name of the instance. It changes after a conflict.
    [[nodiscard]] std::string_view instance() const noexcept { return instance_.now; }
    /// Returns the published records.
    [[nodiscard]] mdns_records const& records() const noexcept { return records_; }

private:
    static constexpr duration probe_interval = std::chrono::milliseconds{250};
    static constexpr unsigned probe_count = 3;
    static constexpr duration announce_interval = std::chrono::seconds{1};
    static constexpr unsigned announce_count = 2;
    static constexpr duration tie_lost_pause = std::chrono::seconds{1};
    static constexpr duration same_record_interval = std::chrono::seconds{1};
    static constexpr duration same_record_interval_for_probes = std::chrono::milliseconds{250};
    /// Fifteen conflicts within ten seconds, and every further attempt waits five (RFC 6762, 8.1).
    static constexpr unsigned conflict_limit = 15;
    static constexpr duration conflict_window = std::chrono::seconds{10};
    static constexpr duration conflict_pause = std::chrono::seconds{5};

    enum class phase : std::uint8_t { probing, announcing, settled };

    struct waiting {
        time_point at = never;
        ip_address asker; ///< the only one that waits for it; none: several do
    };
    struct link {
        std::uint32_t index = 0;
        std::vector<ip_address> addresses;
        phase doing = phase::probing;
        unsigned sent = 0;       ///< probes or announcements
        time_point next = never; ///< of those
        std::array<waiting, mdns_record_sets> pending{};
        std::array<time_point, mdns_record_sets> last = never_before(); ///< sent to the group
    };
    struct label {
        std::string chosen; ///< by the host; empty: random
        std::string now;
        unsigned attempt = 1;
    };

    [[nodiscard]] static constexpr std::array<time_point, mdns_record_sets> never_before() noexcept {
        std::array<time_point, mdns_record_sets> made{};
        for (time_point& t : made) t = time_point::min();
        return made;
    }

    mdns_responder(mdns_records records, label instance, label host, R& random, std::uint16_t port)
        : records_{std::move(records)}, instance_{std::move(instance)}, host_{std::move(host)}, random_{&random},
          port_{port}, room_(mdns_send_limit) {}

    [[nodiscard]] static std::string random_label(R& random) {
        std::array<std::byte, 8> word{};
        store_big(word.data(), random());
        return "peerkit-" + to_hex(word);
    }
    /// What is published of a link's addresses: all that fit (RFC 6762, 6.2), and link-local ones last.
    [[nodiscard]] static std::vector<ip_address> published(std::span<ip_address const> from) {
        std::vector<ip_address> chosen;
        for (bool const link_local : {false, true}) {
            for (ip_address const& a : from) {
                if (!a || a.is_unspecified() || a.is_multicast() || a.is_link_local() != link_local) continue;
                auto const family = std::count_if(chosen.begin(), chosen.end(),
                                                  [&a](ip_address const& c) { return c.family() == a.family(); });
                bool const seen = std::find(chosen.begin(), chosen.end(), a) != chosen.end();
                if (!seen && static_cast<std::size_t>(family) < mdns_records::max_addresses) chosen.push_back(a);
            }
        }
        std::sort(chosen.begin(), chosen.end());
        return chosen;
    }

    [[nodiscard]] link* find(std::uint32_t nic) noexcept {
        auto const found = std::find_if(links_.begin(), links_.end(), [=](link const& l) { return l.index == nic; });
        return found == links_.end() ? nullptr : &*found;
    }
    static void probe_again(link& on, time_point at) noexcept {
        on.doing = phase::probing;
        on.sent = 0;
        on.next = at;
        on.pending.fill({});
    }
    static void announce_again(link& on, time_point at) noexcept {
        on.doing = phase::announcing;
        on.sent = 0;
        on.next = at;
    }

    // ---- Sending ---------------------------------------------------------------------------------------------------

    template <MdnsSend Send>
    void probe(link const& on, Send& send) {
        wire::dns_writer out{room_, {}};
        // RFC 6762 recommends to ask for unicast answers (8.1), but not where several programs share the port (15.1):
        // such an answer reaches one of them alone, and here that may be Avahi.
        // All of it fits: the size was checked when the responder was made.
        if (!out.question(records_.instance(), wire::dns_type::any)) return;
        if (!out.question(records_.host(), wire::dns_type::any)) return;
        mdns_record_mask const proposed = mdns_records::all(on.addresses) & mdns_records::unique;
        if (records_.write(out, proposed, wire::dns_section::authority, on.addresses, mdns_records::style::probe) == 0)
            send(mdns_destination{on.index, {}}, out.written());
    }
    /// Sends answers and useful additional records to all nodes.
    template <MdnsSend Send>
    void multicast(link& on, mdns_record_mask answers, time_point now, Send& send) {
        constexpr auto how = mdns_records::style::normal;
        wire::dns_writer out{room_, response};
        mdns_record_mask sent = answers;
        (void)records_.write(out, answers, wire::dns_section::answer, on.addresses, how);
        mdns_record_mask const more = mdns_records::additional(answers, on.addresses);
        for (std::size_t i = 0; i < mdns_record_sets; ++i) {
            auto const set = static_cast<mdns_record_set>(i);
            if (!contains(more, set) || saturating_add(on.last[i], same_record_interval) > now) continue;
            if (records_.write(out, mask_of(set), wire::dns_section::additional, on.addresses, how) == 0) {
                sent |= mask_of(set);
            }
        }
        for (std::size_t i = 0; i < mdns_record_sets; ++i) {
            if (!contains(sent, static_cast<mdns_record_set>(i))) continue;
            on.last[i] = now;
            on.pending[i] = {};
        }
        send(mdns_destination{on.index, {}}, out.written());
    }
    template <MdnsSend Send>
    void withdraw(link const& on, mdns_record_mask sets, Send& send) {
        wire::dns_writer out{room_, response};
        (void)records_.write(out, sets, wire::dns_section::answer, on.addresses, mdns_records::style::goodbye);
        send(mdns_destination{on.index, {}}, out.written());
    }
    /// Answers one node. The answer repeats the questions if the node is a unicast resolver.
    template <MdnsSend Send>
    void unicast(link const& on, mdns_record_mask answers, wire::dns_message_view const& query, ip_endpoint const& to,
                 bool legacy, time_point now, Send& send) {
        if (now >= unicast_window_) {
            unicast_window_ = saturating_add(now, std::chrono::seconds{1});
            unicasts_left_ = unicasts_per_second;
        }
        if (unicasts_left_ == 0) return;
        wire::dns_header header = response;
        if (legacy) header.id = query.header().id;
        wire::dns_writer out{room_, header, legacy ? wire::dns_srv_targets::whole : wire::dns_srv_targets::compressed};
        if (legacy) {
            auto questions = query.questions();
            for (wire::dns_question q; questions.next(q);) {
                if (records_.answer(q, on.addresses) != 0 && !out.question(q.name, q.type, q.class_bits)) return;
            }
        }
        auto const how = legacy ? mdns_records::style::legacy : mdns_records::style::normal;
        if (records_.write(out, answers, wire::dns_section::answer, on.addresses, how) != 0) return;
        mdns_record_mask more = mdns_records::additional(answers, on.addresses);
        if (legacy) more &= mdns_records::unique;
        (void)records_.write(out, more, wire::dns_section::additional, on.addresses, how);
        --unicasts_left_;
        send(mdns_destination{on.index, to}, out.written());
    }

    // ---- Questions -------------------------------------------------------------------------------------------------

    template <MdnsSend Send>
    void asked(link& on, wire::dns_message_view const& query, mdns_origin const& origin, time_point now, Send& send) {
        bool const probes = query.count(wire::dns_section::authority) != 0;
        if (on.doing == phase::probing) {
            if (probes) compare_probes(on, query, now);
            return;
        }
        mdns_record_mask for_all = 0, for_one = 0;
        auto questions = query.questions();
        for (wire::dns_question q; questions.next(q);) {
            // A unicast answer to another subnet could leave the link, towards a forged source address.
            (q.wants_unicast() && origin.on_link ? for_one : for_all) |= records_.answer(q, on.addresses);
        }
        mdns_record_mask const known = known_answers(on, query);
        if (query.question_count() == 0) return take_back(on, known, origin.from.address);
        if ((for_all | for_one) == 0) return;

        if (origin.from.port != port_) {
            mdns_record_mask const answers = (for_all | for_one) & ~nsec & 0xffU;
            if (answers != 0 && origin.on_link) unicast(on, answers, query, origin.from, true, now, send);
            return;
        }
        for_all = static_cast<mdns_record_mask>(for_all & ~known);
        for_one = static_cast<mdns_record_mask>(for_one & ~known & ~for_all);
        // Records not multicast for a quarter of their time to live go to all nodes. So do answers to probes for a name
        // in use: on a machine with several responders a unicast answer might miss the one that probes.
        for (std::size_t i = 0; i < mdns_record_sets; ++i) {
            auto const set = static_cast<mdns_record_set>(i);
            auto const quarter = std::chrono::seconds{mdns_records::time_to_live(set)} / 4;
            if (!contains(for_one, set) || (!probes && saturating_add(on.last[i], quarter) > now)) continue;
            for_one = static_cast<mdns_record_mask>(for_one & ~mask_of(set));
            for_all |= mask_of(set);
        }
        if (for_one != 0) unicast(on, for_one, query, origin.from, false, now, send);
        if (for_all != 0) schedule(on, for_all, query.header().is_truncated(), probes, origin.from.address, now);
    }
    void schedule(link& on, mdns_record_mask answers, bool more_known_answers_follow, bool probes,
                  ip_address const& asker, time_point now) {
        time_point at = now;
        if (more_known_answers_follow || ((answers & mdns_records::shared) != 0 && !probes)) {
            duration const least = std::chrono::milliseconds{more_known_answers_follow ? 400 : 20};
            at = saturating_add(now, least + uniform(*random_, duration{std::chrono::milliseconds{100}}));
        }
        duration const apart = probes ? same_record_interval_for_probes : same_record_interval;
        for (std::size_t i = 0; i < mdns_record_sets; ++i) {
            if (!contains(answers, static_cast<mdns_record_set>(i))) continue;
            waiting& one = on.pending[i];
            one.asker = one.at == never || one.asker == asker ? asker : ip_address{};
            one.at = std::min(one.at, std::max(at, saturating_add(on.last[i], apart)));
        }
    }
    /// The records that the other node has with at least half of their time to live left.
    [[nodiscard]] mdns_record_mask known_answers(link const& on, wire::dns_message_view const& query) const {
        mdns_record_mask known = 0;
        std::array<std::size_t, mdns_record_sets> seen{};
        auto records = query.records();
        for (wire::dns_record r; records.next(r) && r.section == wire::dns_section::answer;) {
            mdns_record_set set{};
            if (!records_.is_ours(r, on.addresses, set)) continue;
            if (r.time_to_live < mdns_records::time_to_live(set) / 2) continue;
            std::size_t needed = 1;
            if (contains(mdns_records::address_sets, set)) {
                needed = static_cast<std::size_t>(
                    std::count_if(on.addresses.begin(), on.addresses.end(),
                                  [set](ip_address const& a) { return mdns_records::set_of(a) == set; }));
            }
            if (++seen[static_cast<std::size_t>(set)] == needed) known |= mask_of(set);
        }
        return known;
    }
    /// Known answers in a packet after the question: cancels answers for which only that node waits.
    void take_back(link& on, mdns_record_mask known, ip_address const& asker) {
        for (std::size_t i = 0; i < mdns_record_sets; ++i) {
            waiting& one = on.pending[i];
            if (!contains(known, static_cast<mdns_record_set>(i)) || one.at == never || one.asker != asker) continue;
            one = {};
        }
    }

    // ---- Conflicts -------------------------------------------------------------------------------------------------

    /// Another node probes for the same name: the greater data wins (RFC 6762, 8.2).
    void compare_probes(link& on, wire::dns_message_view const& query, time_point now) {
        for (wire::dns_name const* const name : {&records_.instance(), &records_.host()}) {
            std::vector<std::string> theirs;
            auto records = query.records();
            for (wire::dns_record r; records.next(r) && theirs.size() < 32;) {
                if (r.section != wire::dns_section::authority || r.record_class() != wire::dns_class_in) continue;
                if (r.name == *name) theirs.push_back(mdns_records::comparable(r));
            }
            if (theirs.empty()) continue;
            std::sort(theirs.begin(), theirs.end());
            if (records_.ordered(*name, on.addresses) >= theirs) continue;
            return probe_again(on, saturating_add(now, tie_lost_pause));
        }
    }

    template <MdnsSend Send>
    void answered(link& on, wire::dns_message_view const& message, time_point now, Send& send) {
        // What arrives before the first probe may be left over from an earlier owner of the name (RFC 6762, 8.1).
        if (on.doing == phase::probing && on.sent == 0) return;
        bool instance_taken = false, host_taken = false, contested = false;
        auto records = message.records();
        for (wire::dns_record r; records.next(r);) {
            bool const instance = r.name == records_.instance(), host = r.name == records_.host();
            if ((!instance && !host) || r.record_class() != wire::dns_class_in || r.time_to_live == 0) continue;
            if (r.type == wire::dns_type::nsec || is_mine(r)) continue;
            bool const rival = instance ? r.type == wire::dns_type::srv || r.type == wire::dns_type::txt
                                        : r.type == wire::dns_type::a || r.type == wire::dns_type::aaaa;
            if (on.doing == phase::probing) {
                instance_taken = instance_taken || instance;
                host_taken = host_taken || host;
            } else {
                contested = contested || rival;
            }
        }
        if (!instance_taken && !host_taken && !contested) return;
        time_point const at = after_conflict(now);
        if (contested) return probe_again(on, at);

        // The names are the same on every link, so each begins again; what was shared under the old ones is taken back.
        for (link const& other : links_) {
            if (other.doing != phase::probing) withdraw(other, mask_of(mdns_record_set::pointer), send);
        }
        if (instance_taken) rename(instance_);
        if (host_taken) rename(host_);
        (void)records_.name_as(instance_.now, host_.now);
        for (link& other : links_) probe_again(other, saturating_add(at, uniform(*random_, probe_interval)));
    }
    /// Also on another link: two interfaces may lead to the same one.
    [[nodiscard]] bool is_mine(wire::dns_record const& r) const {
        return std::any_of(links_.begin(), links_.end(), [&](link const& l) {
            mdns_record_set set{};
            return records_.is_ours(r, l.addresses, set);
        });
    }
    void rename(label& one) {
        if (one.chosen.empty()) {
            one.now = random_label(*random_);
            return;
        }
        std::string const tail = "-" + std::to_string(++one.attempt);
        std::size_t keep = std::min(one.chosen.size(), wire::dns_label_limit - tail.size());
        // Not within a character of UTF-8.
        while (keep > 0 && keep < one.chosen.size() && (static_cast<unsigned char>(one.chosen[keep]) & 0xc0U) == 0x80)
            --keep;
        one.now = one.chosen.substr(0, keep) + tail;
    }
    /// When to probe after one more conflict.
    [[nodiscard]] time_point after_conflict(time_point now) noexcept {
        if (saturating_add(conflicts_since_, conflict_window) <= now) {
            conflicts_since_ = now;
            recent_conflicts_ = 0;
        }
        return ++recent_conflicts_ >= conflict_limit ? saturating_add(now, conflict_pause) : now;
    }

    static constexpr wire::dns_header response{0, wire::dns_header::response_bit | wire::dns_header::authoritative_bit};
    static constexpr mdns_record_mask nsec =
        mask_of(mdns_record_set::only_service) | mask_of(mdns_record_set::only_host);

    mdns_records records_;
    label instance_;
    label host_;
    R* random_;
    std::uint16_t port_;
    std::vector<std::byte> room_;
    std::vector<link> links_;
    time_point unicast_window_ = time_point::min();
    unsigned unicasts_left_ = unicasts_per_second;
    time_point conflicts_since_ = time_point::min();
    unsigned recent_conflicts_ = 0;
    bool gone_ = false;
};

} // namespace discovery

PEERKIT_END_NAMESPACE

#endif
