// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A discovery strategy for the machines of a Tailscale network.
#ifndef PEERKIT_DISCOVERY_TAILSCALE_HPP
#define PEERKIT_DISCOVERY_TAILSCALE_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/discovery/candidate_filter.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/discovery/strategy.hpp>
#include <peerkit/discovery/tailscale_types.hpp>

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {

class tailscale_status_parser;

/// Options of `tailscale`: where to read the status of the network, and how long to wait for it. The strategy tries the
/// sources in the order of the members and skips empty ones.
struct tailscale_options {
    static constexpr unsigned default_tries = 30; ///< about a minute

    tailscale_filter filter{}; ///< which machines become candidates

    /// Unix domain sockets or named pipes of the Tailscale daemon. The defaults are the usual places on Linux, BSD,
    /// macOS, Synology, QNAP, gokrazy, in the official container image and on Windows. Set this if the daemon uses
    /// another socket.
    std::vector<std::string> sockets{"/var/run/tailscale/tailscaled.sock",
                                     "/var/run/tailscaled.socket",
                                     "/var/packages/Tailscale/var/tailscaled.sock",
                                     "/var/packages/Tailscale/etc/tailscaled.sock",
                                     "/perm/tailscaled/tailscaled.sock",
                                     "/tmp/tailscale/tailscaled.sock",
                                     "/tmp/tailscaled.sock",
                                     R"(\\.\pipe\ProtectedPrefix\Administrators\Tailscale\tailscaled)"};
    /// Time limit for an answer of the daemon, which answers late while it is starting.
    duration socket_timeout = std::chrono::seconds{5};

    /// Names or paths of the `tailscale` command. The first one that can be started is run with `status --json`.
    std::vector<std::string> commands{"tailscale", "/Applications/Tailscale.app/Contents/MacOS/Tailscale",
                                      "/opt/homebrew/bin/tailscale", "/usr/local/bin/tailscale",
                                      "C:\\Program Files\\Tailscale\\tailscale.exe"};
    /// Time limit for the command. Allow at least 6 s: the command waits up to 5 s for a daemon that is starting.
    duration command_timeout = std::chrono::seconds{8};

    std::string file{}; ///< path of a status document
    std::string text{}; ///< a status document

    /// Number of tries in one run while the daemon is not connected, with `interval` between them. The default drops
    /// to 1 inside `all_of`, and inside `first_of` except in last place; see `tailscale::keep_tries`.
    unsigned tries = default_tries;
    duration interval = std::chrono::seconds{2};

    own_identity self{}; ///< left out by `drop_self`; a node needs none
};

/// Finds the machines of the local Tailscale network (tailnet) that may run a node. It reads the status of the network
/// from the Tailscale daemon, from the command `tailscale status --json`, or from a given document.
///
/// While the daemon is not connected, the strategy tries again and reports the state of the daemon as a notice. After
/// the last try the run fails with `not_running`, or with the error of the last source. Other notices report which
/// sources gave no answer and how many machines were left out for which reason.
///
/// @par Example
/// @code
/// config.discovery = discovery::tailscale::create({.filter = {.required_tag = "tag:peerkit"}});
/// @endcode
class tailscale {
public:
    /// Makes the strategy.
    ///
    /// @par Errors
    /// `bad_option` with the name of the option: there is no source, or a port, time or number of tries is 0.
    [[nodiscard]] PEERKIT_DECL static result<tailscale> create(tailscale_options options);
    /// Moves and destroys the strategy.
    /// @{
    PEERKIT_DECL tailscale(tailscale&&) noexcept;
    PEERKIT_DECL tailscale& operator=(tailscale&&) noexcept;
    PEERKIT_DECL ~tailscale();
    /// @}

    /// Implements `DiscoveryStrategy`.
    /// @{
    [[nodiscard]] std::string_view name() const noexcept { return "tailscale"; }
    void append_sources(std::vector<std::string>& out) const {
        tailscale_filter const& filter = options_.filter;
        out.push_back("tailscale " + std::string{filter.names.text()} + ' ' + filter.required_tag + ' ' +
                      std::to_string(filter.port));
    }

    [[nodiscard]] PEERKIT_DECL step begin(time_point now);

    [[nodiscard]] PEERKIT_DECL step resume(ticket which, outcome got, time_point now);
    /// @}

    /// Lowers the default number of tries to 1; see `disable_waiting_in`. Any other number stays.
    void disable_waiting() noexcept {
        if (!keeps_tries_ && options_.tries == tailscale_options::default_tries) options_.tries = 1;
    }
    /// Keeps the number of tries inside `first_of` and `all_of` even if it equals the default.
    void keep_tries() noexcept { keeps_tries_ = true; }

    /// Makes `offline_peers::fallback` return offline machines too, after the others: whether an online machine is a
    /// peer is for the node to find out. See `set_candidate_check_in`.
    void set_candidate_check(candidate_check const&) noexcept {
        if (options_.filter.offline == offline_peers::fallback) options_.filter.offline = offline_peers::include;
    }

    /// Returns the last valid status document, for diagnosis.
    [[nodiscard]] tailscale_status const& status() const noexcept { return status_; }

private:
    PEERKIT_DECL explicit tailscale(tailscale_options options);

    /// A place where a status document may be.
    struct source {
        std::string name;          ///< for notices
        std::optional<effect> ask; ///< gets the document; none: it is `tailscale_options::text`
    };
    /// Returns true if the present source is asked by this effect.
    template <typename Effect>
    [[nodiscard]] bool asks_by() const noexcept {
        return sources_[source_].ask && std::holds_alternative<Effect>(*sources_[source_].ask);
    }

    [[nodiscard]] PEERKIT_DECL step start_try(time_point now);
    /// Asks the next source after one has failed with `last_error_`.
    [[nodiscard]] PEERKIT_DECL step next_source(time_point now, std::string_view detail);
    [[nodiscard]] PEERKIT_DECL step ask(time_point now);

    /// A try is over without an answer.
    [[nodiscard]] PEERKIT_DECL step end_try(time_point now);

    [[nodiscard]] PEERKIT_DECL step judge(std::string_view document, time_point now);

    // ---- Notices -----------------------------------------------------------------------------------------------

    /// Moves the collected notices into the step.
    [[nodiscard]] PEERKIT_DECL step tell(step next);

    /// Only at the first try of a run. Missing sources are reported in one notice,
    /// so that a machine without Tailscale does not fill the log.
    PEERKIT_DECL void tell_why_not(std::string_view detail);
    /// @param is_failure no other source has answered
    PEERKIT_DECL void tell_missing(bool is_failure);
    /// `own` candidates turned out to be this node.
    PEERKIT_DECL void tell_about_peers(std::size_t own);

    /// Returns up to 120 printable characters without links: a login link in a log would let its readers log in.
    [[nodiscard]] PEERKIT_DECL static std::string one_line(std::string_view text);
    /// What stands where a document ought to begin, or after its end. Never text from inside, which may be secret.
    [[nodiscard]] PEERKIT_DECL static std::string excerpt(std::string_view document, error const& why);

    tailscale_options options_;
    std::unique_ptr<tailscale_status_parser> parser_; // so that this header does not need simdjson
    tailscale_status status_;
    tailscale_status read_; ///< swapped with `status_` once it is known to be good
    std::optional<error> last_error_;
    std::vector<notice> told_;      ///< with the next step
    std::optional<notice> refusal_; ///< the first explanation that a source has given in this try
    std::string missing_;           ///< sources that are not there
    std::string told_waiting_;      ///< why this run waits, as last reported
    std::array<std::uint32_t, peer_drop_count> told_dropped_{};
    std::vector<source> sources_; ///< in the order in which they are asked
    std::size_t source_ = 0;
    unsigned tried_ = 0;
    bool waiting_ = false;
    bool keeps_tries_ = false;
    bool warned_about_tun_ = false;
};

} // namespace discovery

PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/discovery/detail/tailscale.ipp>
#endif

#endif
