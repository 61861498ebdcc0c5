// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Keeps signals that mean nothing to a program from ending it.
#ifndef PEERKIT_PROCESS_QUIET_SIGNALS_HPP
#define PEERKIT_PROCESS_QUIET_SIGNALS_HPP

#include <asio/io_context.hpp>
#include <asio/signal_set.hpp>

#include <csignal>
#include <functional>
#include <string>
#include <utility>

namespace process {

/// SIGHUP, SIGUSR1 and SIGUSR2; 0 on Windows, which does not have them.
#if defined(SIGHUP)
inline constexpr int hangup_signal = SIGHUP, first_user_signal = SIGUSR1, second_user_signal = SIGUSR2;
#else
inline constexpr int hangup_signal = 0, first_user_signal = 0, second_user_signal = 0;
#endif

/// Catches SIGHUP, SIGUSR1 and SIGUSR2, which end a process that does not: a server would leave without a word when its
/// terminal closes or a service manager asks it to reload. Programs that it starts get the usual handling back.
class quiet_signals {
public:
    /// @param log called in the loop's thread with a sentence about each signal received
    quiet_signals(asio::io_context& loop, std::function<void(std::string)> log) : signals_{loop}, log_{std::move(log)} {
        for (int const one : {hangup_signal, first_user_signal, second_user_signal}) {
            if (one != 0) signals_.add(one);
        }
        wait();
    }

    /// Leaves a signal to another set, if the system has that signal.
    void pass_on(int signal, asio::signal_set& to) {
        if (signal == 0) return;
        to.add(signal);
        asio::error_code ignored;
        signals_.remove(signal, ignored);
    }
    /// The loop may end. The signals are still caught.
    void stop() {
        stopped_ = true;
        asio::error_code ignored;
        signals_.cancel(ignored);
    }

private:
    void wait() {
        signals_.async_wait([this](asio::error_code ec, int signal) {
            if (ec) return;
            log_(signal == hangup_signal
                     ? "ignoring SIGHUP; restart this program to reload its settings"
                     : std::string{"ignoring "} + (signal == first_user_signal ? "SIGUSR1" : "SIGUSR2"));
            if (!stopped_) wait();
        });
    }

    asio::signal_set signals_;
    std::function<void(std::string)> log_;
    bool stopped_ = false;
};

} // namespace process

#endif
