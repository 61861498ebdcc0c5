// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of http_api/detail/event_writer.hpp.
#ifndef PEERKIT_HTTP_API_DETAIL_EVENT_WRITER_IPP
#define PEERKIT_HTTP_API_DETAIL_EVENT_WRITER_IPP

#include <peerkit/core/explain.hpp>
#include <peerkit/http_api/detail/event_writer.hpp>
#include <peerkit/io/detail/system.hpp>
#include <peerkit/net/health_checks.hpp>
#include <peerkit/sys/host.hpp>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdio>
#include <ctime>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net {
namespace detail {

inline bool names_other(gossip::event const& what) noexcept {
    return what.by != short_id{} && what.by != what.subject.short_id();
}

/// The cause for people, and the words in front of the other member; none if that member only passed the news on.
inline std::pair<std::string_view, std::string_view> cause_words(gossip::cause why) noexcept {
    using enum gossip::cause;
    switch (why) {
    case announced:
    case refuted:
    case revoked: return {to_string(why), {}};
    case said_goodbye: return {"left gracefully", {}};
    case withdrawn: return {"verdict withdrawn: this node was cut off", {}};
    case state_exchange: return {to_string(why), " with "};
    case suspicion_expired: return {to_string(why), ", accused by "};
    case probe_failed: return {to_string(why), ", reported by "};
    case declared_by_other: return {"declared dead", " by "};
    case accused:
    case name_taken:
    case address_taken:
    case not_admitted: return {to_string(why), " by "};
    default: return {to_string(why), " via "};
    }
}

inline void add_service_changes(node_base const& by, node_id const& id, description const& before,
                                description const& member, std::vector<std::string>& to) {
    for (service const& now : member.services) {
        service const* const was = before.find_service(now.name);
        std::string line = now.name + " on " + member.name;
        if (was == nullptr) to.push_back(line + " was added");
        if (was != nullptr && was->port != now.port)
            to.push_back(line + " has port " + std::to_string(now.port) + ", had " + std::to_string(was->port));
        if (was != nullptr && was->info != now.info) to.push_back(line + " has the info " + in_quotes(now.info));
        service_health const earlier = was == nullptr ? service_health::unknown : was->health;
        if (earlier == now.health) continue;
        line.append(" is ").append(now.health == service_health::unknown ? "unchecked" : to_string(now.health));
        if (earlier != service_health::unknown) line.append(", was ").append(to_string(earlier));
        std::string const reason = health_reason(by, id, now);
        to.push_back(reason.empty() ? line : line.append(": ").append(reason));
    }
    for (service const& was : before.services) {
        if (member.find_service(was.name) == nullptr) to.push_back(was.name + " on " + member.name + " was removed");
    }
}

inline void add_name_changes(std::string const& kind, std::vector<std::string> const& before,
                             std::vector<std::string> const& now, std::vector<std::string>& to) {
    auto const add_missing = [&](auto const& names, auto const& among, char const* words) {
        for (std::string const& name : names) {
            if (std::find(among.begin(), among.end(), name) == among.end())
                to.push_back(std::string{kind}.append(" ").append(name).append(words));
        }
    };
    add_missing(now, before, " was added");
    add_missing(before, now, " was removed");
}

/// One sentence for each difference between what a member announced before and what it announces now.
inline std::vector<std::string> changes_of(node_base const& by, node_id const& id, description const& before,
                                           description const& now) {
    std::vector<std::string> all;
    add_service_changes(by, id, before, now, all);
    for (label const& one : now.labels) {
        auto const was = before.label_value(one.key);
        if (was == one.value) continue;
        all.push_back("label " + one.key + " is " + in_quotes(one.value) + (was ? ", was " + in_quotes(*was) : ""));
    }
    for (label const& one : before.labels) {
        if (!now.label_value(one.key)) all.push_back("label " + one.key + " was removed");
    }
    add_name_changes("role", before.roles, now.roles, all);
    add_name_changes("capability", before.capabilities, now.capabilities, all);
    if (before.name != now.name) all.push_back("its name was " + before.name);
    if (before.version != now.version)
        all.push_back("version is " + in_quotes(now.version) + ", was " + in_quotes(before.version));
    if (before.addresses != now.addresses || before.gossip_port != now.gossip_port || before.api_port != now.api_port)
        all.emplace_back("its addresses or ports have changed");
    return all;
}

} // namespace detail

PEERKIT_DECL std::string wall_time() {
    std::int64_t const millis = detail::wall_clock_ms();
    std::tm const parts = sys::utc(static_cast<std::time_t>(millis / 1000));
    std::array<char, 64> text{};
    std::size_t size = std::strftime(text.data(), text.size(), "%Y-%m-%dT%H:%M:%S", &parts);
    size += static_cast<std::size_t>(
        std::snprintf(text.data() + size, text.size() - size, ".%03dZ", static_cast<int>(millis % 1000)));
    return {text.data(), size};
}

PEERKIT_DECL void event_writer::follow(node_base const& of, gossip::event const& what) {
    using gossip::event_kind;
    changes_.clear();
    if (removed_ != short_id{}) names_.erase(std::exchange(removed_, short_id{}));
    if (!what.subject) return;
    short_id const subject = what.subject.short_id();
    if (what.kind == event_kind::member_removed) forget(removed_ = subject);
    gossip::member_snapshot const latest = of.current_snapshot(gossip::snapshot_scope::members);
    auto const member = latest.find(what.subject);
    if (!member) return;
    std::string const name{member->record().name()};
    auto const known = names_.find(subject);
    if (member->incarnation() != limits::last_incarnation || known == names_.end()) {
        remember(what.subject, name);
    } else if (naming& was = known->second;
               !was.former.empty() && system_steady_clock{}.now() - was.changed < std::chrono::minutes{1}) {
        // A revocation has no name that people know. Nor has the program that joins with the identity to send it.
        was.name = std::exchange(was.former, {});
    }
    if (what.kind == event_kind::member_up) forget(subject);
    keep_ages(*member);
    if (what.kind != event_kind::member_up && what.kind != event_kind::member_updated) return;
    if (auto const before = members_.find(subject); before != members_.end()) {
        changes_ = detail::changes_of(of, what.subject,
                                      wire::record_view::trusted(before->second.record.bytes()).to_description(),
                                      member->record().to_description());
        if (gossip::impairment const was = before->second.impairment; member->impairment() != was) {
            bool const has_recovered = member->impairment() == gossip::impairment::none;
            changes_.push_back(name + (has_recovered ? " is no longer " : " is ") +
                               std::string{to_string(has_recovered ? was : member->impairment())});
        }
    }
    observe(*member, of.now());
}

PEERKIT_DECL void event_writer::forget(short_id member) noexcept {
    members_.erase(member);
    health_.erase(member);
}

PEERKIT_DECL void event_writer::keep_ages(gossip::member_view const& member) {
    auto const known = members_.find(member.short_id());
    if (known != members_.end() && known->second.first_since != member.since())
        health_.try_emplace(member.short_id(), health_times{known->second.first_since});
}

PEERKIT_DECL void event_writer::observe(gossip::member_view const& member, time_point now) {
    keep_ages(member);
    observed& known = members_[member.short_id()];
    known.impairment = member.impairment();
    membership::shared_bytes const before = std::exchange(known.record, member.snapshot_row()->record_bytes);
    if (!before) known.first_since = member.since();
    if (!before || before == known.record) return;
    auto const had = wire::record_view::trusted(before.bytes()).services();
    health_times times{known.first_since};
    for (wire::service_view const& service : member.record().services()) {
        auto const had_health = [&](service_health health) {
            return std::any_of(had.begin(), had.end(), [&](wire::service_view const& was) {
                return was.name == service.name && was.health == health;
            });
        };
        bool const is_same = had_health(service.health);
        time_point const since = is_same ? health_since(member, service.name) : now;
        if (since == times.unchanged_since) continue;
        times.changes.push_back(
            {std::string{service.name}, since,
             is_same ? !saw_health_change(member, service.name) : had_health(service_health::unknown)});
    }
    if (!times.changes.empty()) health_[member.short_id()] = std::move(times);
}

PEERKIT_DECL time_point event_writer::health_since(gossip::member_view const& member, std::string_view service) const {
    auto const known = health_.find(member.short_id());
    if (known == health_.end()) return member.since();
    for (health_change const& change : known->second.changes) {
        if (change.service == service) return change.since;
    }
    return known->second.unchanged_since;
}

PEERKIT_DECL bool event_writer::saw_health_change(gossip::member_view const& member, std::string_view service) const {
    auto const known = health_.find(member.short_id());
    return known != health_.end() && std::ranges::any_of(known->second.changes, [&](health_change const& change) {
               return change.service == service && !change.is_first_result;
           });
}

PEERKIT_DECL bool event_writer::saw_state_change(gossip::member_view const& member) const {
    if (member.is_self()) return true;
    auto const known = health_.find(member.short_id()); // `keep_ages` adds each member whose state has changed
    return known != health_.end() && known->second.unchanged_since != member.since();
}

PEERKIT_DECL void event_writer::remember(node_id const& id, std::string name) {
    naming& known = names_[id.short_id()];
    if (known.name != name) known = {std::move(name), std::move(known.name), system_steady_clock{}.now()};
}

PEERKIT_DECL std::string event_writer::name_of(short_id member) const {
    auto const found = names_.find(member);
    return found == names_.end() ? peerkit::to_string(member) : found->second.name;
}

PEERKIT_DECL std::string event_writer::text(gossip::event const& what) const {
    std::string line{gossip::to_string(what.kind)};
    if (what.subject) {
        short_id const subject = what.subject.short_id();
        line.append("  ").append(name_of(subject)).append(" [").append(peerkit::to_string(subject)).append("]");
    }
    if (!what.key.empty()) line.append("  ").append(what.key.view());
    // `joined` often has the ephemeral port of an inbound connection; the member's `up` line has its real address.
    if (what.where && what.kind != gossip::event_kind::joined) line.append("  ").append(what.where.to_string());
    if (what.why != gossip::cause::none) {
        auto const [cause, before_other] = detail::cause_words(what.why);
        line.append("  (").append(cause);
        if (detail::names_other(what) && !before_other.empty()) line.append(before_other).append(name_of(what.by));
        line.append(")");
    }
    if (what.what) line.append("  ").append(what.what->message());
    if (what.count != 0) line.append("  count ").append(std::to_string(what.count));
    for (std::string const& change : changes_) line.append(&change == changes_.data() ? "  " : "; ").append(change);
    return line;
}

PEERKIT_DECL void event_writer::fields(json_writer& out, gossip::event const& what) const {
    out.field("event", gossip::to_string(what.kind));
    if (what.subject) out.field("name", name_of(what.subject.short_id())).field("id", what.subject.to_string());
    if (what.incarnation != 0) out.field("incarnation", what.incarnation);
    if (!what.key.empty()) out.field("key", what.key.view()).field("version", what.version);
    if (what.where) out.field("endpoint", what.where.to_string());
    if (what.why != gossip::cause::none) out.field("cause", gossip::to_string(what.why));
    if (detail::names_other(what)) out.field("by", name_of(what.by));
    if (what.what) out.field("error", what.what->message());
    if (what.count != 0) out.field("count", what.count);
    if (changes_.empty()) return;
    out.key("changes").open('[');
    for (std::string const& change : changes_) out.value(change);
    out.close(']');
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
