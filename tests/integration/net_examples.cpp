// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The example programs as separate processes: two find each other, one leaves, one is killed and comes back.
#include <peerkit/io/detail/child_process.hpp>
#include <peerkit/io/detail/port_pair.hpp>

#include "support/scratch_directory.hpp"
#include "support/skip_program.hpp"

#include <asio/io_context.hpp>

#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <memory>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

namespace {

using namespace std::chrono_literals;
using peerkit::net::child_process;

/// A started program and what it has printed so far.
class program {
public:
    explicit program(std::vector<std::string> argv) : child_{start(std::move(argv))}, output_{child_.take_output()} {}

    /// Reads until the output holds `text` behind what was waited for before; false when it does not come.
    bool says(std::string_view text) {
        auto const end = std::chrono::steady_clock::now() + 60s;
        for (;;) {
            std::size_t const found = text_.find(text, seen_);
            if (found != std::string::npos) {
                seen_ = found + text.size();
                return true;
            }
            if (std::chrono::steady_clock::now() > end) break;
            pollfd ready{output_.get(), POLLIN, 0};
            (void)::poll(&ready, 1, 100);
            std::array<char, 4096> block{};
            ssize_t const got = ::read(output_.get(), block.data(), block.size());
            if (got > 0) text_.append(block.data(), static_cast<std::size_t>(got));
            if (got == 0) break;
        }
        std::fprintf(stderr, "waited for '%.*s', which did not follow:\n%s\n", static_cast<int>(text.size()),
                     text.data(), text_.c_str());
        return false;
    }
    void signal(int number) const { (void)::kill(child_.pid(), number); }
    /// True if it ended by itself with status 0 within some seconds.
    bool ended_well() {
        for (int i = 0; i < 3000; ++i) {
            int status = 0;
            if (::waitpid(child_.pid(), &status, WNOHANG) == child_.pid())
                return WIFEXITED(status) && WEXITSTATUS(status) == 0;
            std::this_thread::sleep_for(10ms);
        }
        return false;
    }

private:
    static child_process start(std::vector<std::string> argv) {
        auto child = child_process::start(std::move(argv));
        if (child) return std::move(*child);
        std::fprintf(stderr, "%s\n", child.error().message().c_str());
        std::exit(1);
    }

    child_process child_;
    peerkit::net::owned_fd output_;
    std::string text_;
    std::size_t seen_ = 0;
};

/// The standard input of a program. The program leaves when this is closed.
class keyboard {
public:
    keyboard() {
        if (::mkfifo(path_.c_str(), 0600) == 0)
            pipe_ = peerkit::net::owned_fd{::open(path_.c_str(), O_RDWR | O_CLOEXEC)};
    }
    /// The command that runs `argv` with this input.
    [[nodiscard]] std::vector<std::string> attached_to(std::vector<std::string> argv) const {
        argv.insert(argv.begin(), {"/bin/sh", "-c", R"(exec "$@" < "$0")", path_});
        return argv;
    }
    [[nodiscard]] bool type(std::string_view text) const {
        return ::write(pipe_.get(), text.data(), text.size()) == std::ssize(text);
    }
    void close() { pipe_ = {}; }

private:
    tests::scratch_directory folder_;
    std::string path_ = folder_.path("input");
    peerkit::net::owned_fd pipe_;
};

std::string free_port() {
    asio::io_context loop;
    peerkit::net::listen_options options;
    options.address = peerkit::ip_address::v4(127, 0, 0, 1);
    options.port = 0;
    auto const pair = peerkit::net::port_pair::open(loop.get_executor(), options);
    if (pair) return std::to_string(pair->local().port);
    std::fprintf(stderr, "%s\n", pair.error().message().c_str());
    std::exit(1);
}

/// `command(port, peer's port or "")` gives the arguments of one node.
template <typename Command>
bool find_leave_die_and_return(char const* name, Command command) {
    std::printf("%s\n", name);
    std::string const here = free_port(), there = free_port();
    program first{command(here, "")};
    if (!first.says("discovery-started")) return false;
    {
        program second{command(there, here)};
        if (!second.says("2 alive") || !first.says("2 alive")) return false;
        second.signal(SIGINT);
        if (!first.says("left ") || !second.says("self-left") || !second.ended_well()) return false;
    }
    auto second = std::make_unique<program>(command(there, here));
    if (!second->says("2 alive") || !first.says("2 alive")) return false;
    second->signal(SIGKILL);
    if (!first.says("suspected ") || !first.says("dead ")) return false;
    second = std::make_unique<program>(command(there, here));
    if (!second->says("2 alive") || !first.says("2 alive")) return false;
    first.signal(SIGTERM);
    return first.says("self-left") && first.ended_well() && second->says("left ");
}

/// Two chat: what one says the other hears, and each member answers who it is.
bool talks(std::string const& chat, std::string const& key_file) {
    std::printf("chat\n");
    std::string const here = free_port(), there = free_port();
    keyboard of_ann, of_bob;
    program ann{of_ann.attached_to({chat, key_file, here, "", "ann"})};
    program bob{of_bob.attached_to({chat, key_file, there, "127.0.0.1:" + here, "bob"})};
    if (!bob.says("came: ann") || !ann.says("came: bob")) return false;
    if (!of_bob.type("good morning\n") || !ann.says("bob: good morning")) return false;
    if (!of_ann.type("/who\n") || !ann.says("bob: I am bob, ann")) return false;
    for (keyboard* input : {&of_ann, &of_bob}) input->close();
    return bob.ended_well() && ann.ended_well();
}

/// Two share their settings: one sets and erases, the other is told, and a third that comes later is told what is left.
bool shares(std::string const& settings, std::string const& key_file) {
    std::printf("shared_settings\n");
    std::string const here = free_port(), there = free_port(), later = free_port();
    keyboard of_ann, of_bob, of_eve;
    program ann{of_ann.attached_to({settings, key_file, here, "", "ann"})};
    program bob{of_bob.attached_to({settings, key_file, there, "127.0.0.1:" + here, "bob"})};
    if (!of_ann.type("color=red\n") || !bob.says("ann: color = red")) return false;
    if (!of_ann.type("size=7\n") || !bob.says("ann: size = 7")) return false;
    if (!of_ann.type("size\n") || !bob.says("ann: size is gone")) return false;
    if (!of_ann.type("no such key\n") || !ann.says("no such key: ")) return false;
    program eve{of_eve.attached_to({settings, key_file, later, "127.0.0.1:" + here, "eve"})};
    if (!eve.says("ann: color = red")) return false;
    for (keyboard* input : {&of_ann, &of_bob, &of_eve}) input->close();
    return bob.ended_well() && ann.ended_well() && eve.ended_well();
}

} // namespace

int main() {
    char const* const directory = std::getenv("PEERKIT_EXAMPLES_DIR");
    std::string const examples = directory != nullptr ? directory : ".";
    std::string const sans_io = examples + "/sans_io", hello = examples + "/hello";
    if (::access(sans_io.c_str(), X_OK) != 0 || ::access(hello.c_str(), X_OK) != 0) {
        return tests::skip_program("no examples in " + examples);
    }
    bool const plain = find_leave_die_and_return("sans_io", [&](std::string const& port, std::string const& peer) {
        std::vector<std::string> argv{sans_io, port};
        if (!peer.empty()) argv.push_back(peer);
        return argv;
    });
    std::string const key = "00112233445566778899aabbccddeeff0123456789abcdef0123456789abcdef";
    tests::scratch_directory const folder;
    std::string const key_file = folder.path("net.key");
    std::ofstream{key_file} << key << '\n';
    std::filesystem::permissions(key_file, std::filesystem::perms::owner_read | std::filesystem::perms::owner_write);
    bool const friendly = find_leave_die_and_return("hello", [&](std::string const& port, std::string const& peer) {
        return std::vector<std::string>{hello, key_file, port, peer.empty() ? peer : "127.0.0.1:" + peer};
    });
    if (!plain || !friendly) return 1;
    return talks(examples + "/chat", key_file) && shares(examples + "/shared_settings", key_file) ? 0 : 1;
}
