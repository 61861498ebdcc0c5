// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A discovery strategy that repeats its last good answer when another one fails.
#ifndef PEERKIT_DISCOVERY_KEEP_LAST_GOOD_HPP
#define PEERKIT_DISCOVERY_KEEP_LAST_GOOD_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/discovery/candidate_filter.hpp>
#include <peerkit/discovery/detail/nested.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/discovery/strategy.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {

/// Options of `keep_last_good`.
struct keep_options {
    duration max_age = std::chrono::hours{24}; ///< after this time the last good answer is no longer used
    /// Number of failures in a row for which the last good answer is used.
    std::size_t max_times = std::numeric_limits<std::size_t>::max();
    /// An answer that lost more than this percentage of the candidates is used only if the next run confirms it; until
    /// then the lost candidates stay. Useful for sources that forget their peers when they restart. 100: all answers
    /// are used at once.
    unsigned doubt_losses_above = 100;
};

/// Runs a strategy; if it fails, answers with the candidates of its last good run and reports the failure as a notice.
/// An empty answer is no failure. The last good answer is kept in memory only.
///
/// @par Example
/// @code
/// config.discovery = discovery::keep_last_good{discovery::tailscale::create({}), {.max_age = 1h}};
/// @endcode
template <typename Strategy>
class keep_last_good : public detail::wrapper<keep_last_good<Strategy>, Strategy> {
public:
    /// Takes over the strategy.
    explicit keep_last_good(Strategy inner, keep_options options = {}) noexcept
        : base{std::move(inner)}, options_{options} {
        options_.doubt_losses_above = std::min(options_.doubt_losses_above, 100U);
    }

    /// Starts a run.
    [[nodiscard]] step begin(time_point now) {
        offers_kept_ = usable(now);
        return base::begin(now);
    }
    /// Returns the inner strategy's partial answer, or at first the last good one, so that a `first_of` does not fall
    /// back while this source is merely slow. See `partial_answer_of`.
    [[nodiscard]] std::vector<candidate> take_partial_answer() {
        std::vector<candidate> found = base::take_partial_answer();
        if (std::exchange(offers_kept_, false) && found.empty()) return kept_;
        return found;
    }

    /// Returns how many runs have failed since the last good one and were answered with its candidates.
    [[nodiscard]] std::size_t times_kept() const noexcept { return times_; }

private:
    using base = detail::wrapper<keep_last_good, Strategy>;
    friend base;

    [[nodiscard]] step go_on(std::optional<nested_end> ended, time_point now, step out) {
        if (!ended) return out;
        offers_kept_ = false;
        result<std::vector<candidate>>& answer = ended->answer;
        if (!answer) {
            if (!usable(now)) return this->end(std::move(*ended), std::move(out));
            ++times_;
            out.notices().push_back(
                {notice::severity::warning, answer.error(), told("failed; keeping the last good result")});
            answer = kept_;
        } else if (doubtful(answer->size(), now)) {
            doubted_ = true;
            out.notices().push_back({notice::severity::warning, error{discovery_error::fewer_found, answer->size()},
                                     told("found fewer peers; keeping the last good result for now")});
            answer->insert(answer->end(), kept_.begin(), kept_.end());
            static_cast<void>(merge_duplicates(*answer));
        } else {
            kept_ = *answer;
            since_ = now;
            times_ = 0;
            doubted_ = false;
        }
        return this->end(std::move(*ended), std::move(out));
    }
    [[nodiscard]] bool usable(time_point now) const noexcept {
        return !kept_.empty() && now - since_ <= options_.max_age && times_ < options_.max_times;
    }
    [[nodiscard]] bool doubtful(std::size_t now_found, time_point now) const noexcept {
        if (doubted_ || now_found >= kept_.size() || now - since_ > options_.max_age) return false;
        std::size_t const lost = kept_.size() - now_found;
        return lost > kept_.size() / 100 * options_.doubt_losses_above +
                          kept_.size() % 100 * options_.doubt_losses_above / 100;
    }
    [[nodiscard]] std::string told(std::string_view what) const {
        return std::string{this->name()}.append(" ").append(what) + ": " + std::to_string(kept_.size()) + " candidates";
    }

    keep_options options_;
    std::vector<candidate> kept_; ///< empty: nothing to fall back on
    time_point since_{};          ///< when it was found
    std::size_t times_ = 0;
    bool offers_kept_ = false;
    bool doubted_ = false; ///< the last answer was, so the next one like it is believed
};

/// Accepts the result of `create` in place of a strategy; see `checked`.
template <typename Strategy>
keep_last_good(Strategy, keep_options = {}) -> keep_last_good<detail::strategy_for<Strategy>>;

} // namespace discovery

PEERKIT_END_NAMESPACE

#endif
