// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Finds the instances for one DNS response in the member index.
#ifndef PEERKIT_SERVICES_DETAIL_DNS_SEARCH_HPP
#define PEERKIT_SERVICES_DETAIL_DNS_SEARCH_HPP

#include <peerkit/core/detail/prefetch.hpp>
#include <peerkit/core/detail/word_hash.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/rng.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/members/member_index.hpp>
#include <peerkit/services/detail/dns_addresses.hpp>
#include <peerkit/services/detail/dns_filter.hpp>

#include <algorithm>
#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace node::detail {

/// The subject of one record in a response.
struct dns_instance {
    membership::snapshot_row const* member = nullptr;
    ip_address address{};   ///< for an A or AAAA record
    std::uint16_t port = 0; ///< for an SRV record
    std::uint32_t rank = 0; ///< the position in the result of `dns_search::first`
};
using dns_instances = std::vector<dns_instance>;

/// What a query asks for.
struct dns_request {
    wire::dns_name_view name; ///< determines `filter`
    dns_filter const& filter;
    ip_family family = ip_family::none; ///< of an A or AAAA query; none for SRV and PTR
    ip_address client{};
};

/// Reads the healthiest members that a filter selects from its shortest posting list, and stops once it has enough.
/// Of several members with one address, the one with the lowest id represents it.
class dns_search {
public:
    /// All arguments must outlive the search.
    dns_search(membership::member_index const& members, dns_addresses const& addresses, dns_request const& request)
        : members_{members}, addresses_{addresses}, request_{request} {
        using enum membership::fitness;
        for (membership::fitness const level : {stable, impaired, suspected, suspected_and_impaired}) {
            postings const listed = request.filter.candidates(members, level);
            if (!find_first(listed, [](auto const&) { return true; })) continue;
            level_ = level;
            candidates_ = listed;
            // Resolvers ask for both families, and most clusters have only one.
            if (request.family == ip_family::none || listed.size() <= few) return;
            postings const in_family = members.find(membership::term::family(request.family), level, level);
            if (in_family.size() < listed.size()) candidates_ = in_family;
            return;
        }
    }

    /// Returns up to `limit` instances with the lowest ids.
    [[nodiscard]] dns_instances first(std::size_t limit) {
        dns_instances found;
        if (!candidates_) return found;
        found.reserve(std::min(limit, candidates_->size()));
        address_set seen{request_.family != ip_family::none ? std::min(limit, candidates_->size()) : 0};
        auto const add_instances = [&](membership::snapshot_row const& member) {
            for_each_port(member, [&](std::uint16_t port) {
                if (found.size() == limit) return;
                ip_address const address = address_of(member, request_.family);
                if (request_.family != ip_family::none ? address && seen.insert(address) : has_record(member, port))
                    found.push_back({&member, address, port, static_cast<std::uint32_t>(found.size())});
            });
        };
        for (std::size_t next = 0; next < candidates_->size() && found.size() < limit;)
            read_batch(
                std::min(limit - found.size(), candidates_->size() - next), [&] { return next++; }, add_instances);
        return found;
    }

    /// Draws `count` distinct addresses uniformly, by rejection sampling. Gives up and returns none if the candidates
    /// are few, or too few of them qualify.
    [[nodiscard]] dns_instances sample(std::size_t count, seeded_rng& rng) {
        if (!candidates_ || candidates_->size() / 2 <= count || is_wasteful(count)) return {};
        dns_instances found;
        found.reserve(count);
        address_set seen{count};
        auto const draw = [&] { return static_cast<std::size_t>(uniform(rng, candidates_->size())); };
        auto const add_address = [&](membership::snapshot_row const& member) {
            ip_address const address = is_selected(member) ? address_of(member, request_.family) : ip_address{};
            if (address && represents(member, address) && seen.insert(address)) found.push_back({&member, address});
        };
        for (std::size_t draws = 0; draws < 8 * count + few && found.size() < count;)
            draws += read_batch(count - found.size(), draw, add_address);
        if (found.size() < count) found.clear();
        return found;
    }

    /// Returns whether the search has read many more members than a response with `count` records needs.
    [[nodiscard]] bool is_wasteful(std::size_t count) const noexcept { return visited_ > 2 * count + few; }

private:
    using postings = membership::member_index::postings;
    /// Reading this many members takes about as long as the rest of a query.
    static constexpr std::size_t few = 16;

    /// A hash set with linear probing, for a known maximum number of addresses.
    class address_set {
    public:
        explicit address_set(std::size_t max_size) : cells_(max_size == 0 ? 0 : std::bit_ceil(2 * max_size)) {}

        /// Returns false if the address is already in the set.
        [[nodiscard]] bool insert(ip_address const& address) noexcept {
            std::uint64_t hash = 0;
            for (std::size_t at = 0; at < address.bytes().size(); at += 4)
                hash = word_hash::mixed(hash ^ load_big<std::uint32_t>(address.bytes().data() + at));
            for (;; ++hash) {
                ip_address& cell = cells_[static_cast<std::size_t>(hash & (cells_.size() - 1))];
                if (cell == address) return false;
                if (cell) continue;
                cell = address;
                return true;
            }
        }

    private:
        std::vector<ip_address> cells_;
    };

    /// Calls `f(member)` for up to `count` candidates, and returns how many. Ids say nothing about the place in memory,
    /// so the batch is prefetched, which lets its cache misses overlap.
    template <typename NextPosition, typename F>
    std::size_t read_batch(std::size_t count, NextPosition const& next_position, F const& f) {
        std::array<membership::snapshot_row const*, few> rows{};
        auto const batch = std::span{rows}.first(std::min(count, few));
        for (auto& row : batch) prefetch(row = &members_[(*candidates_)[next_position()]]);
        for (auto const* const row : batch) {
            std::byte const* const record = row->record_bytes.data();
            prefetch(record, record + wire::record_layout::min_size);
        }
        for (auto const* const row : batch) f(*row);
        visited_ += batch.size();
        return batch.size();
    }
    [[nodiscard]] ip_address address_of(membership::snapshot_row const& member, ip_family family) const noexcept {
        return family == ip_family::none ? ip_address{} : addresses_.select(member, family, request_.client);
    }
    template <typename F>
    void for_each_port(membership::snapshot_row const& member, F const& f) const {
        ip_address const& wanted = request_.filter.address;
        if (!wanted || address_of(member, wanted.family()) == wanted) request_.filter.for_each_port(member, f);
    }
    [[nodiscard]] bool is_selected(membership::snapshot_row const& member) const {
        bool has_instance = false;
        for_each_port(member, [&](std::uint16_t) { has_instance = true; });
        return has_instance;
    }
    /// Returns the first selected member for which `accepts` holds, or null.
    template <typename F>
    [[nodiscard]] membership::snapshot_row const* find_first(postings const& listed, F const& accepts) {
        for (std::size_t i = 0; i < listed.size(); ++i) {
            ++visited_;
            if (auto const& member = members_[listed[i]]; is_selected(member) && accepts(member)) return &member;
        }
        return nullptr;
    }
    /// An SRV record needs a port, and a target that resolves for this client.
    [[nodiscard]] bool has_record(membership::snapshot_row const& member, std::uint16_t port) const noexcept {
        return request_.filter.subject == dns_subject::address ||
               (port != 0 && (address_of(member, ip_family::v4) || address_of(member, ip_family::v6)));
    }
    /// Without this check, an address would be drawn more often the more members share it.
    [[nodiscard]] bool represents(membership::snapshot_row const& member, ip_address const& address) {
        postings const sharing = members_.find(membership::term::address(address), level_, level_);
        auto const is_there = [&](auto const& other) { return address_of(other, request_.family) == address; };
        return sharing.size() == 1 || find_first(sharing, is_there) == &member;
    }

    membership::member_index const& members_;
    dns_addresses const& addresses_;
    dns_request const& request_;
    membership::fitness level_{};
    std::optional<postings> candidates_; ///< none if no live member is selected
    std::size_t visited_ = 0;
};

} // namespace node::detail
PEERKIT_END_NAMESPACE

#endif
