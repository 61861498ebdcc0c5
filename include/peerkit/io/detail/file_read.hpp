// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reads whole files and pipes in small turns, as discovery strategies ask for it.
#ifndef PEERKIT_IO_DETAIL_FILE_READ_HPP
#define PEERKIT_IO_DETAIL_FILE_READ_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/io/cancellation.hpp>
#include <peerkit/io/detail/system.hpp>
#include <peerkit/sys/async.hpp>
#include <peerkit/sys/file.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/awaitable.hpp>
#include <asio/buffer.hpp>
#include <asio/post.hpp>
#include <asio/redirect_error.hpp>
#include <asio/use_awaitable.hpp>

#include <algorithm>
#include <cerrno>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// Returns the state of a file from what the system reports.
[[nodiscard]] inline discovery::file_stamp stamp_of(sys::file_state const& about) noexcept {
    return {about.changed(), about.size(), about.id()};
}

namespace detail {

[[nodiscard]] inline tl::unexpected<error> file_failed(int code) noexcept {
    return fail(discovery::discovery_error::unavailable, static_cast<std::uint64_t>(code), "file");
}

/// Opens a regular file or a pipe for reading without blocking, and describes it in `about`.
/// @par Errors `unavailable` (errno; EINVAL: it is neither)
[[nodiscard]] inline result<void> open_file(std::string const& path, sys::file& file, sys::file_state& about) noexcept {
    int failed = file.open(path, sys::open_for::reading);
    if (failed == 0) failed = file.state(about);
    if (failed == 0 && !about.is_regular() && !about.is_pipe()) failed = EINVAL;
    if (failed != 0) return file_failed(failed);
    return {};
}

} // namespace detail

/// Adds what was read from a pipe to what this process read from it before, and returns all of it. A program reads its
/// files several times, but a pipe, such as that of `--peers-file <(list-peers)`, only once.
[[nodiscard]] inline std::string remember_pipe(sys::file_state const& about, std::string_view text) {
    static std::mutex mutex;
    static std::map<std::pair<std::uint64_t, std::uint64_t>, std::string> all;
    std::lock_guard const lock{mutex};
    return all[{about.device(), about.id()}].append(text);
}

/// Reads a pipe until its writer closes it.
/// @par Errors `unavailable` (errno; ECANCELED: stopped), `too_large`; `empty_document` if nothing ever came
[[nodiscard]] inline asio::awaitable<result<discovery::file_text>> read_pipe(asio::any_io_executor executor,
                                                                             std::shared_ptr<stop_state> stop,
                                                                             sys::file file, std::size_t max_bytes) {
    using discovery::discovery_error;
    sys::file_state about;
    (void)file.state(about);
    owned_fd opened{file.release()};
    sys::async_pipe<> pipe{executor};
    asio::error_code ec;
    pipe.assign(opened.get(), ec);
    if (ec) co_return fail(discovery_error::unavailable, system_code(ec), "pipe");
    (void)opened.release();
    stop_state::hook const ends{stop, [&pipe] { pipe.cancel(); }};
    std::string block(4096, '\0');
    for (;;) {
        asio::error_code ended;
        std::size_t const got =
            co_await pipe.async_read_some(asio::buffer(block), asio::redirect_error(asio::use_awaitable, ended));
        std::string all = remember_pipe(about, std::string_view{block}.substr(0, got));
        if (all.size() > max_bytes)
            co_return fail(discovery_error::too_large, peerkit::detail::bytes_over(max_bytes), "pipe");
        if (!ended) continue;
        if (!sys::is_end(ended))
            co_return fail(discovery_error::unavailable, stop->stopped() ? ECANCELED : system_code(ended), "pipe");
        if (all.empty()) co_return fail(discovery_error::empty_document, 0, "pipe");
        co_return discovery::file_text{std::move(all), stamp_of(about)};
    }
}

/// Carries out `discovery::read_file` for regular files and pipes. At most 64 KiB are read in one turn, then everything
/// else on `executor` has its turn. A file system that does not answer still blocks.
/// @par Errors `unavailable` (errno; EINVAL: neither; ECANCELED: stopped), `too_large`, `empty_document` (a
/// pipe from which nothing came)
template <std::convertible_to<asio::any_io_executor> Executor>
[[nodiscard]] asio::awaitable<result<discovery::file_text>> read_file(Executor executor,
                                                                      std::shared_ptr<stop_state> stop,
                                                                      discovery::read_file request) {
    using discovery::discovery_error;
    constexpr std::size_t turn = std::size_t{64} << 10U;
    constexpr std::size_t padding = 64; // spare room behind the text, which lets a JSON parser work in place

    sys::file file;
    sys::file_state about;
    if (auto const opened = detail::open_file(request.path, file, about); !opened) co_return fail(opened.error());
    if (about.is_pipe()) co_return co_await read_pipe(executor, std::move(stop), std::move(file), request.max_bytes);
    std::uint64_t const size = about.size();
    if (size > request.max_bytes)
        co_return fail(discovery_error::too_large, peerkit::detail::bytes_over(request.max_bytes, size), "file");

    discovery::file_text read;
    read.stamp = stamp_of(about);
    read.text.reserve(static_cast<std::size_t>(size) + padding);
    for (;;) {
        // One byte more than allowed, to notice a file that grows.
        std::size_t const before = read.text.size();
        std::size_t const wanted = std::min(turn, request.max_bytes - before + 1);
        read.text.resize(before + wanted);
        std::size_t got = 0;
        int const failed = file.read(std::as_writable_bytes(std::span{read.text}).subspan(before), got);
        if (failed != 0) co_return detail::file_failed(failed);
        read.text.resize(before + got);
        if (got == 0) co_return read;
        if (read.text.size() > request.max_bytes)
            co_return fail(discovery_error::too_large, peerkit::detail::bytes_over(request.max_bytes), "file");
        co_await asio::post(executor, asio::use_awaitable);
        if (stop->stopped()) co_return detail::file_failed(ECANCELED);
    }
}

/// Returns the present state of a file; none if the system does not report it.
[[nodiscard]] inline std::optional<discovery::file_stamp> stamp_of(std::string const& path) noexcept {
    sys::file_state about;
    if (sys::state_of(path, about) != 0) return std::nullopt;
    return stamp_of(about);
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
