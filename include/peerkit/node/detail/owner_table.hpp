// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Derives the rendezvous rankings of `key_owners` from member snapshots.
#ifndef PEERKIT_NODE_DETAIL_OWNER_TABLE_HPP
#define PEERKIT_NODE_DETAIL_OWNER_TABLE_HPP

#include <peerkit/core/detail/ascii.hpp>
#include <peerkit/core/detail/rendezvous.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_query.hpp>
#include <peerkit/gossip/member_snapshot.hpp>
#include <peerkit/gossip/member_view.hpp>
#include <peerkit/node/owner_options.hpp>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// The members that match a query, arranged for rendezvous hashing. It follows the differences between snapshots, so a
/// change that moves no key costs nothing here.
class owner_table {
public:
    /// Returns whether `placement` may have changed. Pass the same query and options every time.
    bool follow(gossip::member_snapshot const& members, gossip::member_query const& query,
                owner_options const& options) {
        if (members == seen_) return false;
        std::vector<seat> vacated, taken;
        auto const compare = [&](member const& before, member const& after) {
            std::optional<seat> const had = seat_of(before, options), has = seat_of(after, options);
            if (had == has) return;
            if (had) vacated.push_back(*had);
            if (has) taken.push_back(*has);
        };
        auto const if_matching = [&](member const& m) { return m && query.matches(*m) ? m : std::nullopt; };
        std::vector<std::string_view> names;
        members.for_each_change(seen_, [&](member const& before, member const& after) {
            if (!options.by_name) return compare(if_matching(before), if_matching(after));
            if (before) names.push_back(before->record().name());
            if (after) names.push_back(after->record().name());
        });
        std::ranges::sort(names);
        names.erase(std::unique(names.begin(), names.end()), names.end());
        for (std::string_view const name : names)
            compare(latest_named(name, seen_, query), latest_named(name, members, query));
        bool const has_moved = apply(vacated, taken);
        seen_ = members;
        return has_moved;
    }

    /// Ignores suspicion, which moves no keys.
    [[nodiscard]] rendezvous const& placement() const noexcept { return placement_; }
    /// Has suspected members last.
    [[nodiscard]] rendezvous const& ranked() const noexcept { return ranked_; }

private:
    using member = std::optional<gossip::member_view>;

    /// All that decides which keys a member gets. The texts belong to a snapshot.
    struct seat {
        node_id id;
        std::uint32_t weight;
        std::string_view zone, name;
        bool is_suspected;

        [[nodiscard]] friend bool operator==(seat const&, seat const&) noexcept = default;
    };

    [[nodiscard]] static std::optional<seat> seat_of(member const& m, owner_options const& options) noexcept {
        if (!m) return std::nullopt;
        wire::record_view const record = m->record();
        auto const weight = peerkit::detail::parse_decimal(record.label_value(options.weight_label).value_or(""));
        return seat{m->id(), weight && *weight <= 100 ? static_cast<std::uint32_t>(*weight) : 1,
                    record.label_value(options.zone_label).value_or(""),
                    options.by_name ? record.name() : std::string_view{},
                    m->state() == membership::member_state::suspect};
    }
    /// A node that restarts with a new identity overlaps with its former self, until that is declared dead.
    [[nodiscard]] static member latest_named(std::string_view name, gossip::member_snapshot const& members,
                                             gossip::member_query const& query) {
        auto const age = [](gossip::member_view const& m) { return std::pair{m.incarnation(), m.id()}; };
        member latest;
        members.for_each({.name = std::string{name}}, [&](gossip::member_view const& m) {
            if (m.record().name() == name && query.matches(m) && (!latest || age(*latest) < age(m))) latest = m;
        });
        return latest;
    }

    bool apply(std::vector<seat> const& vacated, std::vector<seat>& taken) {
        for (seat const& old : vacated) {
            placement_.remove(old.id, old.zone);
            ranked_.remove(old.id, old.zone);
        }
        std::ranges::sort(taken, {}, &seat::id); // so that a first, large batch is appended
        for (seat const& next : taken) {
            placement_.add(next.id, next.weight, next.zone, false, next.name);
            ranked_.add(next.id, next.weight, next.zone, next.is_suspected, next.name);
        }
        return !vacated.empty() || !taken.empty();
    }

    gossip::member_snapshot seen_;
    rendezvous placement_, ranked_;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
