// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Whom to call when: everybody while alone, a few at a time in company, the silent ones ever more rarely.
#ifndef PEERKIT_NODE_DETAIL_CALL_DECIDER_HPP
#define PEERKIT_NODE_DETAIL_CALL_DECIDER_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/rng.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/gossip/detail/budget.hpp>
#include <peerkit/node/detail/candidate_book.hpp>
#include <peerkit/node/detail/fallback_order.hpp>
#include <peerkit/node/detail/known_candidate.hpp>
#include <peerkit/node/discovery_schedule.hpp>
#include <peerkit/node/provenance_set.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace node {

/// Whether a candidate needs a call.
enum class candidate_standing : std::uint8_t {
    stranger,    ///< nobody alive is known there: call it
    member,      ///< somebody alive is there
    others_call, ///< it is not alive, and the engine calls it
};

/// Decides whom to call. Nobody founds a cluster: a node alone is a cluster of one, and clusters that hear of each
/// other become one, because in each of them somebody goes on calling those who are not in it.
///
/// Alone, everybody is called whose time has come, those said to be online first: one address of each at once, the
/// next ones `stagger` apart, all of them again later and later. In company `contacts_per_period` are called every
/// `contact_period`, by turns one that the user named and one of the others. Nobody is given up.
class call_decider {
public:
    /// A candidate that is a member is looked at again after this; one that nobody but members told of only once the
    /// engine has forgotten it (`candidate_book::forgotten`).
    static constexpr duration recheck = std::chrono::seconds{60};

    explicit call_decider(discovery_schedule const& numbers) noexcept
        : budget_{numbers.calls_per_second, numbers.calls_per_second / 2}, numbers_{numbers} {}

    /// When `call_all` or `call_some` is to be called.
    [[nodiscard]] time_point next() const noexcept { return next_; }
    /// There is somebody new, or one that was found before has come back.
    void hurry(time_point now) noexcept { next_ = std::min(next_, std::max(now, not_before_)); }
    /// Nobody else is alive: everybody is called, whatever the past.
    PEERKIT_DECL void on_isolated(candidate_book& book, time_point now) noexcept;

    /// Calls all whose turn it is: for a node that is alone, or has just begun to listen. `call(ip_endpoint)` does it.
    /// `standing_of(known_candidate&)` gives a `candidate_standing`; it is not asked while alone.
    template <typename StandingOf, typename Call>
    void call_all(candidate_book& book, bool alone, time_point now, seeded_rng& rng, StandingOf&& standing_of,
                  Call&& call) {
        collect(book, false, now, rng);
        not_before_ = now;
        for (waiting const& w : due_) {
            if (!alone && standing_of(*w.entry) != candidate_standing::stranger) {
                rest(book, *w.entry, now, rng);
                continue;
            }
            if (!budget_.take(now)) break;
            call(next_address(book, *w.entry, numbers_.retry_first, max_backoff_alone(book, *w.entry), now, rng));
        }
        next_ = book.next_due();
        if (next_ <= now) next_ = now + numbers_.stagger; // the budget is used up
    }
    /// The same for a node in company: calls a few of them. A candidate that is a member may have addresses at which
    /// another node is by now; `call_unclaimed(known_candidate&)` calls those, and returns whether there were any.
    template <typename StandingOf, typename Call, typename CallUnclaimed>
    void call_some(candidate_book& book, time_point now, seeded_rng& rng, StandingOf&& standing_of, Call&& call,
                   CallUnclaimed call_unclaimed) {
        not_before_ = now + jitter(rng, numbers_.contact_period, 20);
        collect(book, true, now, rng);
        auto middle = due_.begin();
        while (middle != due_.end() && !middle->second_rank) ++middle;
        auto users = due_.begin(), others = middle;
        std::size_t called = 0;
        for (std::size_t looks = 0; looks < most_looks && called < numbers_.contacts_per_period; ++looks) {
            if (users == middle && others == due_.end()) break;
            bool const user = others == due_.end() || (users_turn_ && users != middle);
            known_candidate& entry = *(user ? users++ : others++)->entry;
            if (standing_of(entry) != candidate_standing::stranger) {
                rest(book, entry, now, rng);
                if (call_unclaimed(entry)) {
                    ++called;
                    users_turn_ = !user;
                }
                continue;
            }
            ++called;
            users_turn_ = !user;
            // A seed that restarts may know nobody, so it is called without backoff.
            bool const was_seed = entry.standing == trust::user && entry.member != short_id{};
            duration const most = was_seed ? numbers_.contact_period : numbers_.contact_most;
            call(next_address(book, entry, numbers_.contact_period, most, now, rng));
        }
        next_ = std::max(not_before_, book.next_due());
    }

private:
    /// Candidates looked at per period in company; asking whether one is a member may mean walking through all.
    static constexpr std::size_t most_looks = 64;

    struct waiting {
        known_candidate* entry;
        bool second_rank; ///< comes after all that are not
        time_point since;
        std::size_t place = 0;
    };

    /// Grows with the number of candidates, so that a lone node on a large tailnet calls about eight per second. Those
    /// that the user listed are not slowed down.
    [[nodiscard]] PEERKIT_DECL duration max_backoff_alone(candidate_book const& book,
                                                          known_candidate const& entry) const noexcept;
    /// Somebody alive is there.
    PEERKIT_DECL static void rest(candidate_book& book, known_candidate& entry, time_point now, seeded_rng& rng);
    /// Returns the next address of a candidate in the order of `fallback_order`, and notes that it is called. After the
    /// last one the candidate rests, the longer the more often in vain.
    [[nodiscard]] PEERKIT_DECL ip_endpoint next_address(candidate_book& book, known_candidate& entry, duration first,
                                                        duration most, time_point now, seeded_rng& rng) const;
    /// Puts those whose time has come into `due_`: the longest overdue first, equal ones in any order. With `by_turns`,
    /// those that the user named come before the others; without, each has its `handicap`.
    PEERKIT_DECL void collect(candidate_book& book, bool by_turns, time_point now, seeded_rng& rng);
    /// Those said to be online come first, and what is found now before what is only remembered; the others do not wait
    /// for ever, however many there are.
    [[nodiscard]] PEERKIT_DECL static duration handicap(known_candidate const& entry) noexcept;

    time_point next_ = never;
    gossip::token_bucket budget_;
    time_point not_before_{}; ///< in company, when the next period begins
    bool users_turn_ = true;
    std::vector<waiting> due_; ///< empty between runs, but for its memory
    discovery_schedule numbers_;
};

} // namespace node
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/detail/call_decider.ipp>
#endif

#endif
