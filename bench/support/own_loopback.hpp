// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A network of its own for a benchmark, which may lose packets or be slow.
#ifndef PEERKIT_BENCH_SUPPORT_OWN_LOOPBACK_HPP
#define PEERKIT_BENCH_SUPPORT_OWN_LOOPBACK_HPP

#include <support/process.hpp>

#include <cstdlib>
#include <string>

#if defined(__linux__)
#    include <fcntl.h>
#    include <sched.h>
#    include <unistd.h>
#endif

namespace live {

/// While it lives, this thread and those that it starts are in a network namespace with nothing but a loopback.
class own_loopback {
public:
    own_loopback() {
#if defined(__linux__)
        home_ = ::open("/proc/thread-self/ns/net", O_RDONLY | O_CLOEXEC);
        inside_ = home_ >= 0 && ::unshare(CLONE_NEWNET) == 0;
        made_ = inside_ && run("ip link set lo up && nft add table ip loss && "
                               "nft 'add chain ip loss in { type filter hook input priority 0; }'");
#endif
    }
    own_loopback(own_loopback const&) = delete;
    own_loopback& operator=(own_loopback const&) = delete;
    ~own_loopback() {
#if defined(__linux__)
        if (inside_) require(::setns(home_, CLONE_NEWNET) == 0, "cannot return to the network of before");
        if (home_ >= 0) ::close(home_);
#endif
    }

    /// Returns false if this system does not permit it; it needs root, ip(8) and nft(8).
    [[nodiscard]] bool made() const noexcept { return made_; }
    /// Runs shell commands in this network. Returns false if they fail.
    [[nodiscard]] bool run(std::string const& commands) const {
        return inside_ && std::system(("(" + commands + ") >/dev/null 2>&1").c_str()) == 0;
    }
    /// Drops the packets that match an expression of nft(8), datagrams and segments of TCP alike.
    void drop(std::string const& matching) const {
        require(run("nft 'add rule ip loss in " + matching + " drop'"), "nft refuses the rule " + matching);
    }

private:
    int home_ = -1;
    bool inside_ = false, made_ = false;
};

} // namespace live

#endif
