// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Emulates a link with a delay, a rate limit and a drop-tail queue, without needing netem.
//
// Creates the TUN device "near" in the caller's network namespace, and "far" in a new one.
// Commands: `shape RTT_MS KBIT QUEUE_MS`, where 0 kbit/s is unlimited.
#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <poll.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <deque>

#include <links/driver.hpp>

namespace {

using namespace links;
using std::chrono::nanoseconds;

constexpr std::size_t max_mtu = 9000;
constexpr int max_burst = 64;
std::atomic<std::size_t> rtt_ms, kbit, queue_ms;

struct packet {
    steady_clock::time_point due;
    std::string bytes;
};

int open_tun(std::string_view name) {
    ifreq request{};
    request.ifr_flags = IFF_TUN | IFF_NO_PI;
    name.copy(request.ifr_name, IFNAMSIZ - 1);
    int const device = open("/dev/net/tun", O_RDWR | O_NONBLOCK);
    check(ioctl(device, TUNSETIFF, &request) == 0, "cannot create a TUN device");
    return device;
}

void wait_readable(int device, nanoseconds timeout) {
    auto const [seconds, fraction] = std::lldiv(std::max(timeout, nanoseconds{0}).count(), 1'000'000'000);
    timespec const limit{seconds, fraction};
    pollfd readable{device, POLLIN, 0};
    ppoll(&readable, 1, &limit, nullptr);
}

/// Forwards one direction of the link.
[[noreturn]] void forward_packets(int source, int destination) {
    std::deque<packet> in_flight;
    steady_clock::time_point idle_at; // when the bottleneck will have sent its queue
    std::array<char, max_mtu> buffer;
    for (;;) {
        wait_readable(source, in_flight.empty() ? std::chrono::hours{1} : in_flight.front().due - steady_clock::now());
        for (int i = 0; i < max_burst; ++i) {
            ssize_t const size = read(source, buffer.data(), buffer.size());
            if (size <= 0) break;
            auto const now = steady_clock::now();
            if (idle_at - now > std::chrono::milliseconds{queue_ms.load()}) continue;
            std::string bytes{buffer.data(), buffer.data() + size};
            std::size_t const rate = kbit;
            idle_at = std::max(idle_at, now) + nanoseconds{rate == 0 ? 0 : bytes.size() * 8'000'000 / rate};
            in_flight.push_back({idle_at + std::chrono::microseconds{rtt_ms * 500}, std::move(bytes)});
        }
        for (auto const now = steady_clock::now(); !in_flight.empty() && in_flight.front().due <= now;
             in_flight.pop_front()) {
            std::string const& bytes = in_flight.front().bytes;
            // EIO means that the device is not up yet.
            check(write(destination, bytes.data(), bytes.size()) > 0 || errno == EIO, "cannot forward a packet");
        }
    }
}

} // namespace

int main() {
    int const near = open_tun("near");
    check(unshare(CLONE_NEWNET) == 0, "cannot create a network namespace");
    int const far = open_tun("far");
    std::jthread const outbound{forward_packets, near, far};
    std::jthread const inbound{forward_packets, far, near};
    commands handlers;
    handlers["shape"] = [](arguments const& args) {
        rtt_ms = args.at(0);
        kbit = args.at(1);
        queue_ms = args.at(2);
    };
    serve(handlers);
}
