// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Pauses comparisons with members whose digests always differ and bring no news.
#ifndef PEERKIT_GOSSIP_DISSEMINATION_EXCHANGE_PARTNERS_HPP
#define PEERKIT_GOSSIP_DISSEMINATION_EXCHANGE_PARTNERS_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>

#include <array>
#include <cstddef>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// The comparison under way, if any, and how those before it ended.
///
/// A partner whose digest differs again and again while nothing is learnt from it is broken or lies; comparing with it
/// for ever would cost for ever. It is left alone for a while after `patience` such comparisons in a row.
class exchange_partners {
public:
    static constexpr unsigned patience = 4;
    /// Partners remembered; with more, the oldest is forgotten, and its count with it.
    static constexpr std::size_t most = 8;

    /// An exchange with `partner` begins. `news` counts what this node has learnt so far.
    PEERKIT_DECL void begin(short_id partner, std::uint64_t news, bool asked) noexcept;
    /// Whom the latest exchange was with.
    [[nodiscard]] short_id last() const noexcept { return partner_; }
    /// Is this node waiting for what `who` has to say? Until `end`, also after an answer: a comparison takes several.
    [[nodiscard]] bool awaits(short_id who) const noexcept { return open_ && partner_ == who; }
    /// What was learnt since the exchange began.
    [[nodiscard]] std::uint64_t learnt(std::uint64_t news) const noexcept { return news - news_; }
    /// The partner answered that its digest is equal to this node's, or is not.
    PEERKIT_DECL void answered(bool equal) noexcept;

    /// Ends the comparison under way. True if this was one too many without result: the partner is left alone for
    /// `rest` from now on.
    PEERKIT_DECL bool end(std::uint64_t news, time_point now, duration rest) noexcept;
    /// The number of comparisons since the last one that was answered.
    [[nodiscard]] unsigned unanswered() const noexcept { return unanswered_; }
    [[nodiscard]] PEERKIT_DECL bool left_alone(short_id who, time_point now) const noexcept;

private:
    struct entry {
        short_id who{};
        unsigned differed = 0;
        time_point until{};
    };
    [[nodiscard]] PEERKIT_DECL entry* find(short_id who) noexcept;

    short_id partner_{};
    std::uint64_t news_ = 0;
    bool open_ = false;
    bool answered_ = false;
    bool equal_ = false;
    std::uint8_t unanswered_ = 0;
    std::array<entry, most> entries_{};
    std::size_t next_ = 0;
};

} // namespace gossip
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/dissemination/exchange_partners.ipp>
#endif

#endif
