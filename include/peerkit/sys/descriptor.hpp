// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Descriptors of the system: who owns them, who inherits them, and pipes.
#ifndef PEERKIT_SYS_DESCRIPTOR_HPP
#define PEERKIT_SYS_DESCRIPTOR_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/detail/config.hpp>

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstddef>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace sys {

/// Owns a descriptor and closes it in the destructor. A negative one counts as none.
class owned_fd {
public:
    owned_fd() noexcept = default;
    explicit owned_fd(int descriptor) noexcept : descriptor_{descriptor} {}
    owned_fd(owned_fd&& from) noexcept : descriptor_{from.release()} {}
    owned_fd& operator=(owned_fd&& from) noexcept {
        if (this != &from) {
            reset();
            descriptor_ = from.release();
        }
        return *this;
    }
    ~owned_fd() { reset(); }

    [[nodiscard]] int get() const noexcept { return descriptor_; }
    [[nodiscard]] explicit operator bool() const noexcept { return descriptor_ >= 0; }
    [[nodiscard]] int release() noexcept { return std::exchange(descriptor_, -1); }
    void reset() noexcept {
        if (descriptor_ >= 0) ::close(release());
    }

private:
    int descriptor_ = -1;
};

/// Returns 0 if a call of the system has returned 0, and otherwise errno.
[[nodiscard]] inline int failure_of(int returned) noexcept { return returned == 0 ? 0 : errno; }

/// Programs that this process starts then do not inherit the descriptor.
inline void close_on_exec(int descriptor) noexcept {
    int const flags = ::fcntl(descriptor, F_GETFD);
    if (flags >= 0) ::fcntl(descriptor, F_SETFD, flags | FD_CLOEXEC);
}

/// Returns false, and sets errno, if the system refuses.
[[nodiscard]] inline bool set_non_blocking(int descriptor) noexcept {
    int const flags = ::fcntl(descriptor, F_GETFL);
    return flags >= 0 && ::fcntl(descriptor, F_SETFL, flags | O_NONBLOCK) == 0;
}

/// Reads what is there, and sets `got` to its size: 0 at the end. Returns 0 or errno, such as EAGAIN for an empty pipe.
[[nodiscard]] inline int read_some(int descriptor, byte_span into, std::size_t& got) noexcept {
    for (;;) {
        ssize_t const count = ::read(descriptor, into.data(), into.size());
        got = count < 0 ? 0 : static_cast<std::size_t>(count);
        if (count >= 0) return 0;
        if (errno != EINTR) return errno;
    }
}

/// Returns 0 or errno.
[[nodiscard]] inline int write_all(int descriptor, byte_view bytes) noexcept {
    while (!bytes.empty()) {
        ssize_t const put = ::write(descriptor, bytes.data(), bytes.size());
        if (put < 0 && errno != EINTR) return errno;
        if (put > 0) bytes = bytes.subspan(static_cast<std::size_t>(put));
    }
    return 0;
}

/// A pipe whose ends block, and are not inherited. They are above the standard descriptors, so that `dup2` in a child
/// always makes a copy.
struct pipe {
    /// Returns 0 or errno.
    [[nodiscard]] int open() noexcept {
        int ends[2] = {-1, -1};
#if defined(__APPLE__)
        if (::pipe(ends) != 0) return errno;
#else
        if (::pipe2(ends, O_CLOEXEC) != 0) return errno;
#endif
        owned_fd const first{ends[0]}, second{ends[1]};
        read_end = owned_fd{::fcntl(first.get(), F_DUPFD_CLOEXEC, 3)};
        write_end = owned_fd{::fcntl(second.get(), F_DUPFD_CLOEXEC, 3)};
        return read_end && write_end ? 0 : errno;
    }

    owned_fd read_end;
    owned_fd write_end;
};

} // namespace sys
PEERKIT_END_NAMESPACE

#endif
