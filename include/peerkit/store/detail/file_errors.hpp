// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Converts the errno of a file operation to a store error.
#ifndef PEERKIT_STORE_DETAIL_FILE_ERRORS_HPP
#define PEERKIT_STORE_DETAIL_FILE_ERRORS_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/store/error.hpp>
#include <peerkit/sys/file.hpp>

#include <cerrno>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace store::detail {

[[nodiscard]] inline tl::unexpected<error> fail_reading(char const* doing, int code) noexcept {
    auto const what = code == ELOOP ? store_error::not_regular : store_error::unusable;
    return fail(what, static_cast<std::uint64_t>(code), doing);
}

[[nodiscard]] inline tl::unexpected<error> fail_writing(char const* doing, int code) noexcept {
    if (sys::means_no_room(code)) return fail(store_error::full, static_cast<std::uint64_t>(code), doing);
    switch (code) {
    case EACCES:
    case EPERM:
    case EROFS: return fail(store_error::read_only, static_cast<std::uint64_t>(code), doing);
    default: return fail_reading(doing, code);
    }
}

/// Makes a result of what a function of `sys` has returned that changes something.
[[nodiscard]] inline result<void> written(char const* doing, int failed) noexcept {
    if (failed != 0) return fail_writing(doing, failed);
    return {};
}

} // namespace store::detail
PEERKIT_END_NAMESPACE

#endif
