// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Runs a program and returns its output.
#ifndef PEERKIT_IO_DETAIL_COMMAND_HPP
#define PEERKIT_IO_DETAIL_COMMAND_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/discovery/strategy.hpp>
#include <peerkit/io/cancellation.hpp>
#include <peerkit/io/detail/child_process.hpp>
#include <peerkit/io/detail/system.hpp>
#include <peerkit/io/detail/tasks.hpp>
#include <peerkit/sys/async.hpp>
#include <peerkit/sys/descriptor.hpp>
#include <peerkit/sys/process.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/awaitable.hpp>
#include <asio/buffer.hpp>
#include <asio/redirect_error.hpp>
#include <asio/use_awaitable.hpp>
#include <asio/write.hpp>

#include <algorithm>
#include <array>
#include <cerrno>
#include <concepts>
#include <cstddef>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

namespace detail {

/// One pipe of a command, read while it runs.
template <typename Executor>
class pipe_reader {
public:
    /// Keeps at most `keep` bytes; what comes after is read and dropped, or ends the reading if `bounded`.
    pipe_reader(Executor const& executor, std::size_t keep, bool bounded)
        : pipe_{executor}, ended_{executor}, keep_{keep}, bounded_{bounded} {}

    [[nodiscard]] asio::error_code assign(owned_fd from) {
        asio::error_code ec;
        pipe_.assign(from.get(), ec);
        if (!ec) (void)from.release();
        return ec;
    }
    /// Reads until the end of the pipe, `cancel`, or too much, which kills the child. Opens the gate when done; the
    /// child is not touched afterwards.
    [[nodiscard]] static asio::awaitable<void> run(std::shared_ptr<pipe_reader> self, child_process& child) {
        detail::at_exit const opens{[&] { self->ended_.open(); }};
        asio::error_code ec;
        while (!ec && !self->overflowed_) {
            std::size_t const got = co_await self->pipe_.async_read_some(asio::buffer(self->block_),
                                                                         asio::redirect_error(asio::use_awaitable, ec));
            self->take({self->block_.data(), got});
        }
        if (self->overflowed_) child.kill();
    }
    [[nodiscard]] basic_gate<Executor>& ended() noexcept { return ended_; }
    void cancel() {
        asio::error_code ignored;
        pipe_.cancel(ignored);
    }
    /// What is in the pipe now: a descendant that outlives the command may hold it open for ever.
    void drain() {
        for (std::size_t turns = 0; turns < 64 && !overflowed_; ++turns) {
            std::size_t got = 0;
            (void)sys::read_some(pipe_.native_handle(), std::as_writable_bytes(std::span{block_}), got);
            if (got == 0) return;
            take({block_.data(), got});
        }
    }
    [[nodiscard]] bool overflowed() const noexcept { return overflowed_; }
    [[nodiscard]] std::string take_text() noexcept { return std::move(text_); }

private:
    /// Spare room behind the text, which lets a JSON parser work in place.
    static constexpr std::size_t padding = 64;

    void take(std::string_view bytes) {
        std::string_view const kept = bytes.substr(0, keep_ - text_.size());
        if (bounded_ && kept.size() < bytes.size()) overflowed_ = true;
        if (text_.capacity() < text_.size() + kept.size() + padding) {
            text_.reserve(std::max(text_.size() + kept.size() + padding, 2 * text_.size()));
        }
        text_.append(kept);
    }

    sys::async_pipe<Executor> pipe_;
    basic_gate<Executor> ended_;
    std::size_t keep_;
    bool bounded_;
    bool overflowed_ = false;
    std::string text_;
    std::array<char, std::size_t{16} << 10U> block_;
};

/// Writes the rest of a command's standard input while the command runs.
template <typename Executor>
class pipe_writer {
public:
    pipe_writer(Executor const& executor, unwritten_input input) : pipe_{executor}, input_{std::move(input)} {}

    /// Begins to write, if there is something, and closes the pipe afterwards.
    [[nodiscard]] static asio::error_code start(std::shared_ptr<pipe_writer> const& self) {
        asio::error_code ec;
        if (self->input_.text.empty()) return ec;
        self->pipe_.assign(self->input_.pipe.write_end.get(), ec);
        if (ec) return ec;
        (void)self->input_.pipe.write_end.release();
        asio::async_write(self->pipe_, asio::buffer(self->input_.text),
                          [self](asio::error_code, std::size_t) { self->close(); });
        return ec;
    }
    void close() {
        asio::error_code ignored;
        pipe_.close(ignored);
    }

private:
    sys::async_pipe<Executor> pipe_;
    unwritten_input input_;
};

/// Adds or replaces variables, each "NAME=value", in the environment of a child.
inline void set_variables(child_input& input, std::vector<std::string> const& variables) {
    if (variables.empty()) return;
    if (input.environment.empty()) input.environment = sys::inherited_environment();
    for (std::string const& variable : variables) {
        std::string const prefix = variable.substr(0, variable.find('=')) + '=';
        std::erase_if(input.environment, [&prefix](std::string const& old) { return old.starts_with(prefix); });
        input.environment.push_back(variable);
    }
}

} // namespace detail

/// Runs a program, waits until it has ended, and returns its exit status and output. The program is found through PATH
/// and runs without a shell. Of its standard error the first 4 KiB are returned.
///
/// On Windows the program has to be an `.exe` or `.com` file. Run a batch file as `cmd /c file`, and mind that `cmd`
/// interprets its arguments.
///
/// The program and all that it has started are killed after `request.timeout`, when it prints more than
/// `request.max_bytes`, and when `stop` is stopped. Run the coroutine on `executor`.
/// @param input the text for its standard input, and its environment
/// @par Example
/// @code
/// discovery::run_command request{.argv = {"hostname", "-I"}, .timeout = 2s};
/// auto done = co_await net::run_command(executor, stop, std::move(request));
/// if (done && done->status == 0) log(done->output);
/// @endcode
/// @par Errors
/// Of `discovery::discovery_error`: `unavailable` (position: errno; ENOENT: no such program; ECANCELED: stopped);
/// `timed_out`; `too_large`; `bad_option` if `argv` is empty
template <std::convertible_to<asio::any_io_executor> Executor>
[[nodiscard]] asio::awaitable<result<discovery::command_exit>> run_command(Executor executor,
                                                                           std::shared_ptr<stop_state> stop,
                                                                           discovery::run_command request,
                                                                           child_input input) {
    using discovery::discovery_error;
    constexpr std::size_t diagnostics_kept = std::size_t{4} << 10U;

    if (stop->stopped()) co_return fail(discovery_error::unavailable, ECANCELED, "command");
    detail::set_variables(input, request.variables);
    auto child = child_process::start(std::move(request.argv), std::move(input));
    if (!child) co_return fail(child.error());

    // Shared, because the reading coroutines may be destroyed later than this one when the executor's context goes.
    using reader_type = detail::pipe_reader<Executor>;
    auto const output = std::make_shared<reader_type>(executor, request.max_bytes, true);
    auto const diagnostics = std::make_shared<reader_type>(executor, diagnostics_kept, false);
    if (asio::error_code const ec = output->assign(child->take_output())) {
        co_return fail(discovery_error::unavailable, system_code(ec), "pipe");
    }
    if (asio::error_code const ec = diagnostics->assign(child->take_diagnostics())) {
        co_return fail(discovery_error::unavailable, system_code(ec), "pipe");
    }
    using writer_type = detail::pipe_writer<Executor>;
    auto const writer = std::make_shared<writer_type>(executor, child->take_input());
    if (asio::error_code const ec = writer_type::start(writer)) {
        co_return fail(discovery_error::unavailable, system_code(ec), "pipe");
    }
    basic_watchdog<Executor> guard{executor, stop, request.timeout, [&child] { child->kill(); }};

    detail::spawn_task(executor, reader_type::run(output, *child), detail::rethrow_in_run{});
    detail::spawn_task(executor, reader_type::run(diagnostics, *child), detail::rethrow_in_run{});
    auto const status = co_await child->wait(executor);
    bool const timed_out = guard.timed_out(), stopped = guard.stopped();
    writer->close();
    std::array const readers{output, diagnostics};
    for (auto const& reader : readers) {
        reader->cancel();
        co_await reader->ended().wait();
        reader->drain();
    }

    if (timed_out) {
        co_return fail(discovery_error::timed_out, detail::in_milliseconds(request.timeout), "command");
    }
    if (stopped) co_return fail(discovery_error::unavailable, ECANCELED, "command");
    if (output->overflowed())
        co_return fail(discovery_error::too_large, peerkit::detail::bytes_over(request.max_bytes), "standard output");
    if (!status) co_return fail(status.error());
    co_return discovery::command_exit{*status, output->take_text(), diagnostics->take_text()};
}
/// The same without text for the standard input, and with the environment of this process.
// Not a default argument: g++ 12 would destroy it twice in a `co_await` expression (see io/detail/braced.hpp).
template <std::convertible_to<asio::any_io_executor> Executor>
[[nodiscard]] asio::awaitable<result<discovery::command_exit>> run_command(Executor executor,
                                                                           std::shared_ptr<stop_state> stop,
                                                                           discovery::run_command request) {
    return run_command(std::move(executor), std::move(stop), std::move(request), child_input{});
}

/// Collects ended child processes that `run_command` has not started, and returns their number. Never blocks.
///
/// When a process ends, its children become children of the first process of the container, or of the nearest
/// `PR_SET_CHILD_SUBREAPER`. A program that runs there calls this now and then; otherwise they stay as zombies. Do not
/// call it in a program that starts processes by other means and waits for them: it would take their exit status.
inline std::size_t collect_orphans() noexcept { return awaited_children::all().collect_others(); }

} // namespace net
PEERKIT_END_NAMESPACE

#endif
