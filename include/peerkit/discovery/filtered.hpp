// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A discovery strategy that filters or changes the candidates of another one.
#ifndef PEERKIT_DISCOVERY_FILTERED_HPP
#define PEERKIT_DISCOVERY_FILTERED_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/detail/moves_safely.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/label_filter.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/discovery/checked.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/discovery/name_pattern.hpp>
#include <peerkit/discovery/strategy.hpp>

#include <algorithm>
#include <concepts>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {

/// A function `bool(candidate&)` that returns whether to keep a candidate, and may change it. It is called once for
/// each candidate of an answer, partial or final, in order, and must be movable without throwing.
template <typename F>
concept CandidateFilter =
    std::move_constructible<F> && peerkit::detail::moves_safely<F> && requires(F& keep, candidate& one) {
        { keep(one) } -> std::convertible_to<bool>;
    };

/// Keeps candidates whose name matches. Of a host name only the first label counts.
struct by_name {
    name_pattern pattern;
    /// Returns true if the candidate is kept.
    [[nodiscard]] bool operator()(candidate const& one) const noexcept { return pattern.matches_host(one.name.view()); }
};

/// Keeps candidates whose labels, as reported by the source, match a filter.
struct by_labels {
    label_filter labels;
    /// Returns true if the candidate is kept.
    [[nodiscard]] bool operator()(candidate const& one) const noexcept { return labels.matches(one.labels); }
};

/// Runs a strategy and keeps only the candidates that a filter accepts. A notice reports the number of dropped
/// candidates when it changes. It is a warning if no candidate is left and some came from multicast DNS, which
/// publishes names and labels only on request.
///
/// @par Example
/// @code
/// discovery::filtered databases{discovery::mdns::create(), discovery::by_labels{*label_filter::parse("role=db")}};
/// discovery::filtered other_port{discovery::tailscale::create({}), [](discovery::candidate& peer) {
///                                    peer.addresses = {{peer.addresses.front().address, 9100}};
///                                    return true;
///                                }};
/// @endcode
template <typename Strategy, typename Keep>
class filtered {
    static_assert(check_strategy<Strategy>());
    static_assert(CandidateFilter<Keep>, "peerkit: filtered needs a function `bool(discovery::candidate&)`, movable "
                                         "without throwing; see docs/internals/extend.md");

public:
    /// Takes over the strategy and the filter.
    filtered(Strategy inner, Keep keep) noexcept : inner_{std::move(inner)}, keep_{std::move(keep)} {}

    /// Implements `DiscoveryStrategy`. The name is that of the inner strategy.
    /// @{
    [[nodiscard]] std::string_view name() const noexcept { return inner_.name(); }
    [[nodiscard]] step begin(time_point now) { return filter(inner_.begin(now)); }
    [[nodiscard]] step resume(ticket which, outcome got, time_point now) {
        return filter(inner_.resume(which, std::move(got), now));
    }
    [[nodiscard]] step farewell(time_point now) { return say_farewell(inner_, now); }
    [[nodiscard]] std::vector<candidate> take_partial_answer() {
        std::vector<candidate> found = discovery::partial_answer_of(inner_);
        drop_rejected(found);
        return found;
    }
    void disable_waiting() { discovery::disable_waiting_in(inner_); }
    void set_candidate_check(candidate_check const& check) { discovery::set_candidate_check_in(inner_, check); }
    void append_attempts(std::vector<attempt>& out) { discovery::append_attempts_of(inner_, out); }
    void append_sources(std::vector<std::string>& out) const { discovery::append_sources_of(inner_, out); }
    [[nodiscard]] std::optional<error> configuration_error() const { return discovery::configuration_error_of(inner_); }
    /// @}

    /// Returns the inner strategy.
    [[nodiscard]] Strategy& inner() noexcept { return inner_; }

private:
    /// Returns the number of candidates dropped.
    std::size_t drop_rejected(std::vector<candidate>& found) {
        // Once for each, in order: std::erase_if promises neither.
        std::size_t kept = 0;
        for (std::size_t i = 0; i < found.size(); ++i) {
            if (!keep_(found[i])) continue;
            if (kept != i) found[kept] = std::move(found[i]);
            ++kept;
        }
        std::size_t const dropped = found.size() - kept;
        found.erase(found.begin() + static_cast<std::ptrdiff_t>(kept), found.end());
        return dropped;
    }
    [[nodiscard]] step filter(step next) {
        if (!next.ended() || !next.answer()) return next;
        bool const has_mdns = std::ranges::count(*next.answer(), provenance::mdns, &candidate::source) != 0;
        std::size_t const dropped = drop_rejected(*next.answer());
        std::size_t const kept = next.answer()->size();
        if (dropped != std::exchange(dropped_, dropped) && dropped != 0) {
            notice report{notice::severity::info, error{discovery_error::filtered_out, dropped},
                          std::string{name()} + ": " + std::to_string(kept) + " of " + std::to_string(kept + dropped) +
                              " candidates kept"};
            if (has_mdns && kept == 0) {
                report.level = notice::severity::warning;
                report.text.append("; ").append(error{discovery_error::not_shared_by_mdns}.sentence());
            }
            next.notices().push_back(std::move(report));
        }
        return next;
    }

    Strategy inner_;
    Keep keep_;
    std::size_t dropped_ = 0; ///< from the last answer
};

/// Accepts the result of `create` in place of a strategy; see `checked`.
template <typename Strategy, typename Keep>
filtered(Strategy, Keep) -> filtered<detail::strategy_for<Strategy>, Keep>;

} // namespace discovery

PEERKIT_END_NAMESPACE

#endif
