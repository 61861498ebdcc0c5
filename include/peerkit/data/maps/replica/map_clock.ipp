// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/replica/map_clock.hpp.
#ifndef PEERKIT_DATA_MAPS_REPLICA_MAP_CLOCK_IPP
#define PEERKIT_DATA_MAPS_REPLICA_MAP_CLOCK_IPP

#include <peerkit/data/maps/replica/map_clock.hpp>

#include <algorithm>
#include <array>
#include <span>
#include <string>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL void map_clock::add_sample(node_id const& peer, std::uint64_t wall_clock) {
    // Ignore clocks beyond about the year 11,000, which could overflow the vote's arithmetic.
    constexpr std::uint64_t max_time = std::uint64_t{1} << 58U;
    if (wall_clock > max_time) return;
    forget(peer);
    if (samples_.size() == max_samples) samples_.erase(samples_.begin());
    samples_.push_back({peer, wall_clock - steady()});

    std::uint64_t const wall = node_.wall_clock();
    vote_result const verdict = vote(wall);
    if (verdict.has_majority) agreed_offset_ = wall + static_cast<std::uint64_t>(verdict.correction) - steady();
    if ((verdict.has_majority && verdict.correction == 0) || node_.now() < next_warning_) return;
    next_warning_ = node_.now() + std::chrono::hours{1};
    std::string const problem = "the system clock differs from the other participants in " + node_.topic();
    node_.notify(data_error::clock_differs,
                 verdict.has_majority
                     ? problem + " by " + std::to_string(-verdict.correction / 1'000'000) +
                           " s; the map uses their time until you correct it"
                     : problem + "; expired values stay in memory until a majority agrees, so synchronise the clocks");
}

PEERKIT_DECL void map_clock::forget(node_id const& peer) {
    std::erase_if(samples_, [&](sample const& candidate) { return candidate.peer == peer; });
}

PEERKIT_DECL map_clock::vote_result map_clock::vote(std::uint64_t wall) const {
    if (samples_.empty()) return {};
    constexpr std::int64_t leeway = tolerance / std::chrono::microseconds{1};
    std::array<std::int64_t, max_samples + 1> storage{};
    // Offsets from the local clock. The last stays 0 and is this node's own vote.
    std::span const offsets{storage.data(), samples_.size() + 1};
    std::uint64_t const local_offset = wall - steady();
    for (std::size_t i = 0; i < samples_.size(); ++i)
        offsets[i] = static_cast<std::int64_t>(samples_[i].steady_offset - local_offset);
    auto const wins_vote = [&](std::int64_t candidate) {
        auto const is_near = [&](std::int64_t other) {
            return other >= candidate - leeway && other <= candidate + leeway;
        };
        return 2 * static_cast<std::size_t>(std::ranges::count_if(offsets, is_near)) > offsets.size();
    };
    if (wins_vote(0)) return {};
    auto const found = std::ranges::find_if(offsets, wins_vote);
    if (found != offsets.end()) return {*found, true};
    if (!agreed_offset_) return {0, false};
    auto const continues_majority =
        [agreed = static_cast<std::int64_t>(*agreed_offset_ - local_offset)](std::int64_t offset) {
            return offset >= agreed - leeway && offset <= agreed + leeway;
        };
    if (continues_majority(0)) return {};
    auto const heir = std::ranges::find_if(offsets, continues_majority);
    return heir == offsets.end() ? vote_result{0, false} : vote_result{*heir, true};
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
