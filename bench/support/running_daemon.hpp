// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A peerkit-node process on loopback, with blocking clients for its API, commands and DNS server.
#ifndef PEERKIT_BENCH_SUPPORT_RUNNING_DAEMON_HPP
#define PEERKIT_BENCH_SUPPORT_RUNNING_DAEMON_HPP

#include <support/child_process.hpp>
#include <support/process.hpp>

#include <arpa/inet.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <spawn.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <chrono>
#include <csignal>
#include <cstddef>
#include <cstdint>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

namespace live {

/// Any failure ends the benchmark.
class running_daemon {
public:
    /// @param network_key in hexadecimal digits
    running_daemon(std::string program, std::string const& network_key, std::vector<std::string> flags)
        : program_{std::move(program)} {
        require(::mkdtemp(folder_.data()) != nullptr, "cannot create a temporary directory");
        std::ofstream{folder_ + "/key"} << network_key << '\n';
        std::filesystem::permissions(folder_ + "/key", std::filesystem::perms::owner_read);
        flags.insert(flags.begin(), {program_, "--bind", "127.0.0.1", "--strategy", "none", "--network-key-file",
                                     folder_ + "/key", "--port", std::to_string(gossip_port_), "--api-port",
                                     std::to_string(api_port_), "--dns-port", std::to_string(dns_port_)});
        auto& id = make_shared_with_children<std::atomic<pid_t>>();
        child_process const daemon{[&] {
            id = ::getpid();
            ::dup2(::creat((folder_ + "/output").c_str(), 0600), STDOUT_FILENO);
            ::execve(program_.c_str(), pointers_to(flags).data(), no_environment.data());
        }};
        for (int tries = 0; (api_ = connect_to(SOCK_STREAM, api_port_)) < 0; ++tries) {
            require(tries < 3000, program_ + " does not listen");
            std::this_thread::sleep_for(std::chrono::milliseconds{10});
        }
        id_ = id;
        dns_ = connect_to(SOCK_DGRAM, dns_port_);
        require(::clock_getcpuclockid(id_, &clock_) == 0, "cannot read the daemon's CPU time");
    }
    running_daemon(running_daemon const&) = delete;
    running_daemon& operator=(running_daemon const&) = delete;
    ~running_daemon() {
        ::kill(id_, SIGKILL);
        ::waitpid(id_, nullptr, 0);
        ::close(api_);
        ::close(dns_);
        std::error_code ignored;
        std::filesystem::remove_all(folder_, ignored);
    }

    [[nodiscard]] std::uint16_t gossip_port() const noexcept { return gossip_port_; }
    [[nodiscard]] std::uintmax_t output_bytes() const { return std::filesystem::file_size(folder_ + "/output"); }
    [[nodiscard]] double cpu_seconds() const noexcept {
        timespec used{};
        ::clock_gettime(clock_, &used);
        return static_cast<double>(used.tv_sec) + (1e-9 * static_cast<double>(used.tv_nsec));
    }

    /// Returns the whole response, which is valid until the next call.
    /// @param line such as "GET /ready"
    /// @param headers each with its line ending
    std::string const& request(std::string const& line, std::string const& body = {}, std::string const& headers = {}) {
        std::string const text = line + " HTTP/1.1\r\nHost: localhost\r\n" + headers +
                                 "Content-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body;
        if (!exchange(text)) { // the server closes idle connections, and those that have made many requests
            ::close(api_);
            api_ = connect_to(SOCK_STREAM, api_port_);
            require(exchange(text), line + ": no response");
        }
        return response_;
    }
    /// Runs a command against this daemon, and returns the command's CPU seconds.
    [[nodiscard]] double run(std::vector<std::string> words) const {
        words.insert(words.begin(), program_);
        words.insert(words.end(), {"--api", "127.0.0.1:" + std::to_string(api_port_)});
        // After a fork, the command would be charged for unmapping this process's memory.
        posix_spawn_file_actions_t quiet;
        ::posix_spawn_file_actions_init(&quiet);
        ::posix_spawn_file_actions_addopen(&quiet, STDOUT_FILENO, "/dev/null", O_WRONLY, 0);
        pid_t id = 0;
        int status =
            ::posix_spawn(&id, program_.c_str(), &quiet, nullptr, pointers_to(words).data(), no_environment.data());
        ::posix_spawn_file_actions_destroy(&quiet);
        rusage used{};
        require(status == 0 && ::wait4(id, &status, 0, &used) == id && status == 0, words[1] + " has failed");
        return static_cast<double>(used.ru_utime.tv_sec + used.ru_stime.tv_sec) +
               (1e-6 * static_cast<double>(used.ru_utime.tv_usec + used.ru_stime.tv_usec));
    }
    /// Asks for the A records of a name, which must exist.
    void resolve(std::vector<std::string> const& labels) const {
        using namespace std::string_literals;
        std::string query = "\0\1\1\0\0\1\0\0\0\0\0\0"s;
        for (std::string const& label : labels) query.append(1, static_cast<char>(label.size())).append(label);
        query += "\0\0\1\0\1"s;
        std::array<unsigned char, 4096> response{};
        ::send(dns_, query.data(), query.size(), 0);
        require(::recv(dns_, response.data(), response.size(), 0) > 12 && response[7] != 0, "no DNS answer");
    }

private:
    static constexpr std::array<char*, 1> no_environment{};

    [[nodiscard]] static std::vector<char*> pointers_to(std::vector<std::string>& words) {
        std::vector<char*> pointers(words.size() + 1);
        for (std::size_t i = 0; i < words.size(); ++i) pointers[i] = words[i].data();
        return pointers;
    }
    [[nodiscard]] static sockaddr_in loopback(std::uint16_t port) noexcept {
        return {.sin_family = AF_INET, .sin_port = htons(port), .sin_addr = {htonl(INADDR_LOOPBACK)}, .sin_zero = {}};
    }
    [[nodiscard]] static std::uint16_t free_port() {
        int const probe = ::socket(AF_INET, SOCK_STREAM, 0);
        sockaddr_in address = loopback(0);
        socklen_t size = sizeof address;
        auto* const generic = reinterpret_cast<sockaddr*>(&address);
        require(probe >= 0 && ::bind(probe, generic, size) == 0 && ::getsockname(probe, generic, &size) == 0,
                "no free port");
        ::close(probe);
        return ntohs(address.sin_port);
    }
    /// Returns -1 if nothing listens there.
    [[nodiscard]] static int connect_to(int type, std::uint16_t port) {
        int const client = ::socket(AF_INET, type | SOCK_CLOEXEC, 0);
        require(client >= 0, "cannot open a socket");
        timeval const timeout{.tv_sec = 60, .tv_usec = 0};
        ::setsockopt(client, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
        sockaddr_in const address = loopback(port);
        if (::connect(client, reinterpret_cast<sockaddr const*>(&address), sizeof address) == 0) return client;
        ::close(client);
        return -1;
    }
    /// Returns false if the connection has ended without a response.
    [[nodiscard]] bool exchange(std::string const& request) {
        ::send(api_, request.data(), request.size(), MSG_NOSIGNAL);
        response_.clear();
        constexpr std::string_view length_header = "Content-Length: ";
        for (std::size_t size = std::string::npos; response_.size() < size;) {
            auto const received = ::recv(api_, block_.data(), block_.size(), 0);
            if (received <= 0) break; // as after a streamed response
            response_.append(block_.data(), static_cast<std::size_t>(received));
            std::size_t const head = response_.find("\r\n\r\n");
            std::size_t const length = std::string_view{response_}.substr(0, head).find(length_header);
            if (head != std::string::npos && length != std::string::npos)
                size = head + 4 + std::stoul(response_.substr(length + length_header.size(), 20));
        }
        if (response_.empty()) return false;
        require(response_.starts_with("HTTP/1.1 200"),
                request.substr(0, request.find('\r')) + ": " + response_.substr(0, 500));
        return true;
    }

    std::string program_;
    std::string folder_ = (std::filesystem::temp_directory_path() / "peerkit-bench-XXXXXX").string();
    std::uint16_t gossip_port_ = free_port(), api_port_ = free_port(), dns_port_ = free_port();
    pid_t id_ = 0;
    clockid_t clock_{};
    int api_ = -1, dns_ = -1;
    std::vector<char> block_ = std::vector<char>(std::size_t{1} << 20U);
    std::string response_;
};

} // namespace live

#endif
