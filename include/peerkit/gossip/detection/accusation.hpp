// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// An accusation that a node prepares, with the answers of its witnesses.
#ifndef PEERKIT_GOSSIP_DETECTION_ACCUSATION_HPP
#define PEERKIT_GOSSIP_DETECTION_ACCUSATION_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detection/witnesses.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// What a member says that was asked whether it reaches the subject.
enum class finding : std::uint8_t {
    unheard,
    heard,   ///< and the subject proves it
    unproven ///< it says so, and nothing shows it
};

/// One accusation this node has not published: whom it asks, what they answered.
class accusation {
public:
    /// Asked at once; as many again if not one of them says anything.
    static constexpr std::size_t bench = detail::witness_set::most / 2;

    PEERKIT_DECL accusation(short_id subject, std::uint64_t incarnation, std::uint64_t nonce,
                            detail::witness_set const& asked, time_point now) noexcept;

    [[nodiscard]] short_id subject() const noexcept { return subject_; }
    [[nodiscard]] std::uint64_t incarnation() const noexcept { return incarnation_; }
    [[nodiscard]] std::uint64_t nonce() const noexcept { return nonce_; }
    [[nodiscard]] time_point begun() const noexcept { return begun_; }
    /// Those who are asked and have not answered.
    template <typename F>
    void for_each_silent(F&& f) const {
        for (std::size_t i = open_ > bench ? bench : 0; i < open_; ++i) {
            if ((answered_ >> i & 1U) == 0) f(asked_[i]);
        }
    }
    /// Takes an answer. False if `by` was not asked, or has answered before.
    PEERKIT_DECL bool answer(short_id by, finding what) noexcept;
    /// A member proved that the subject lives.
    [[nodiscard]] bool refuted() const noexcept { return refuted_; }
    /// So many did not hear it that waiting for the others changes nothing.
    [[nodiscard]] PEERKIT_DECL bool proven(unsigned witnesses) const noexcept;
    /// Those who did not hear the subject either.
    [[nodiscard]] std::span<short_id const> witnesses() const noexcept { return {witnesses_.data(), unheard_}; }
    [[nodiscard]] bool answered() const noexcept { return answered_ != 0; }
    /// Asks the second half, once. False if there is none.
    PEERKIT_DECL bool widen(time_point now) noexcept;
    /// Waits for another round without asking again. False after a few.
    bool prolong(time_point now) noexcept {
        begun_ = now;
        return ++extra_rounds_ <= max_extra_rounds;
    }
    void postpone(duration gap) noexcept { begun_ = saturating_add(begun_, gap); }
    /// Everybody was told; what else members of the jury say goes to everybody as well.
    [[nodiscard]] bool is_published() const noexcept { return published_; }
    void published() noexcept { published_ = true; }
    /// The questions were repeated; once per half.
    [[nodiscard]] bool repeated() const noexcept { return repeated_; }
    void repeat() noexcept { repeated_ = true; }

private:
    static constexpr std::uint8_t max_extra_rounds = 4;

    [[nodiscard]] bool everybody() const noexcept { return answered_ == (1U << open_) - 1U && open_ != 0; }

    short_id subject_;
    std::uint64_t incarnation_;
    std::uint64_t nonce_;
    time_point begun_;
    std::array<short_id, detail::witness_set::most> asked_{};
    std::array<short_id, limits::accusers - 1> witnesses_{};
    std::uint16_t answered_ = 0;
    std::uint8_t members_;
    std::uint8_t open_ = 0;
    std::uint8_t unheard_ = 0;
    std::uint8_t extra_rounds_ = 0;
    bool refuted_ = false;
    bool repeated_ = false;
    bool published_ = false;
};

} // namespace gossip
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/detection/accusation.ipp>
#endif

#endif
