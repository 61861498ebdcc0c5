// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A strategy around each provider's strategy, which writes down how that one fared.
#ifndef PEERKIT_DISCOVER_TRACED_HPP
#define PEERKIT_DISCOVER_TRACED_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/discovery/any_strategy.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/discovery/detail/nested.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/strategy.hpp>

#include <cstddef>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

namespace discover_program {

/// How one provider fared in one run.
struct provider_log {
    std::string text;   ///< as written
    unsigned begun = 0; ///< how often: more than once with retry, 0 if another one was enough
    peerkit::time_point since{};
    peerkit::duration took{};
    std::optional<peerkit::result<std::vector<peerkit::discovery::candidate>>> answer; ///< none: was cut off
    std::vector<peerkit::discovery::notice> notices;

    void forget() {
        begun = 0;
        answer.reset();
        notices.clear();
    }
};

/// Does what the strategy inside does; its notices go to the log instead of the host. If names are still being looked
/// up at the end of a run, it waits for them and runs the strategy once more, as a node does later.
class traced {
public:
    /// The log has to outlive it.
    traced(peerkit::discovery::any_strategy inner, provider_log& log) noexcept : inner_{std::move(inner)}, log_{&log} {}

    [[nodiscard]] std::string_view name() const noexcept { return inner_.name(); }
    [[nodiscard]] peerkit::discovery::step begin(peerkit::time_point now) {
        if (log_->begun++ == 0) log_->since = now;
        log_->answer.reset();
        runs_.clear();
        may_wait_ = true;
        return run_again(now);
    }
    [[nodiscard]] peerkit::discovery::step resume(peerkit::discovery::ticket which, peerkit::discovery::outcome got,
                                                  peerkit::time_point now) {
        if (runs_.leaving()) return runs_.resume_farewell(which, std::move(got), now, inner_);
        auto const whose = runs_.arrived(which);
        if (!whose) return runs_.unexpected();
        auto out = peerkit::discovery::step::wait();
        if (whose->run == strategy) {
            auto ended = runs_.resume(*whose, inner_, std::move(got), now, out);
            return write_down(std::move(ended), now, std::move(out));
        }
        if (runs_.under_way(late_names) != 0) return out;
        log_->notices.clear();
        return run_again(now);
    }
    [[nodiscard]] peerkit::discovery::step farewell(peerkit::time_point now) { return runs_.farewell(now, inner_); }

private:
    static constexpr std::size_t strategy = 0, late_names = 1;

    [[nodiscard]] peerkit::discovery::step run_again(peerkit::time_point now) {
        auto out = peerkit::discovery::step::wait();
        auto ended = runs_.begin(strategy, inner_, now, out);
        return write_down(std::move(ended), now, std::move(out));
    }
    [[nodiscard]] peerkit::discovery::step write_down(std::optional<peerkit::discovery::nested_end> ended,
                                                      peerkit::time_point now, peerkit::discovery::step out) {
        for (auto& told : out.notices()) log_->notices.push_back(std::move(told));
        out.notices().clear();
        if (!ended) return out;
        if (std::exchange(may_wait_, false)) {
            for (auto const& change : ended->watches) {
                if (std::holds_alternative<peerkit::discovery::resolve_name>(change))
                    runs_.ask(late_names, 0, change, out);
            }
            if (runs_.under_way(late_names) != 0) return out;
        }
        log_->answer = ended->answer;
        log_->took = now - log_->since;
        auto last = ended->answer ? peerkit::discovery::step::found(std::move(*ended->answer))
                                  : peerkit::discovery::step::failed(ended->answer.error());
        return runs_.end(std::move(last), std::move(out), std::move(ended->watches));
    }

    peerkit::discovery::any_strategy inner_;
    provider_log* log_;
    peerkit::discovery::nested_runs runs_;
    bool may_wait_ = false; ///< once in a run
};

/// All providers of a strategy, in the order written. Their places do not move.
using provider_logs = std::deque<provider_log>;

} // namespace discover_program

#endif
