// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A nats-server with TLS on loopback, one publisher and some subscribers of its C client.
#ifndef PEERKIT_BENCH_SUPPORT_NATS_FAN_OUT_HPP
#define PEERKIT_BENCH_SUPPORT_NATS_FAN_OUT_HPP

#include <asio/io_context.hpp>
#include <asio/ip/tcp.hpp>

#include <atomic>
#include <chrono>
#include <csignal>
#include <cstddef>
#include <filesystem>
#include <nats/nats.h>
#include <spawn.h>
#include <string>
#include <sys/wait.h>
#include <unistd.h>
#include <vector>

#include <support/process.hpp>

namespace live {

class nats_fan_out {
public:
    nats_fan_out(std::string const& server, std::size_t subscribers) {
        std::string folder = (std::filesystem::temp_directory_path() / "nats-XXXXXX").string();
        require(::mkdtemp(folder.data()) != nullptr, "no temporary folder");
        folder_ = folder;
        std::string const key = folder + "/key.pem", certificate = folder + "/certificate.pem";
        int status = 0;
        ::waitpid(spawn({"openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1",
                         "-nodes", "-subj", "/CN=localhost", "-addext", "subjectAltName=DNS:localhost", "-keyout", key,
                         "-out", certificate}),
                  &status, 0);
        require(status == 0, "openssl made no certificate");
        asio::io_context loop;
        std::string const port = std::to_string(
            asio::ip::tcp::acceptor{loop, {asio::ip::address_v4::loopback(), 0}}.local_endpoint().port());
        server_ = spawn({server, "--addr", "127.0.0.1", "--port", port, "--log", folder + "/log", "--tls", "--tlscert",
                         certificate, "--tlskey", key});

        for (std::size_t i = 0; i <= subscribers; ++i) connections_.push_back(connect(port, certificate));
        for (std::size_t i = 1; i <= subscribers; ++i) {
            check(
                natsConnection_Subscribe(&subscriptions_.emplace_back(), connections_[i], "ticks.*", on_message, this));
            check(natsSubscription_SetPendingLimits(subscriptions_.back(), -1, -1));
            check(natsConnection_Flush(connections_[i]));
        }
    }
    nats_fan_out(nats_fan_out const&) = delete;
    nats_fan_out& operator=(nats_fan_out const&) = delete;
    ~nats_fan_out() {
        for (natsSubscription* const one : subscriptions_) natsSubscription_Destroy(one);
        for (natsConnection* const one : connections_) natsConnection_Destroy(one);
        ::kill(server_, SIGKILL);
        ::waitpid(server_, nullptr, 0);
        std::filesystem::remove_all(folder_);
    }

    /// Returns the processor seconds of the clients and the server until all subscribers have so many messages.
    [[nodiscard]] double deliver(std::size_t count, std::string const& payload) {
        double const before = process_seconds() + server_seconds();
        std::size_t const expected = received_ + count * subscriptions_.size();
        for (std::size_t i = 0; i < count; ++i)
            check(natsConnection_Publish(connections_[0], "ticks.a", payload.data(), static_cast<int>(payload.size())));
        for (auto const end = clock::now() + std::chrono::minutes{1}; received_ < expected;) {
            require(clock::now() < end, "NATS has lost messages");
            std::this_thread::sleep_for(std::chrono::milliseconds{5});
        }
        return process_seconds() + server_seconds() - before;
    }

private:
    static void check(natsStatus status) {
        if (status != NATS_OK) require(false, std::string{"NATS: "} + natsStatus_GetText(status));
    }
    static void on_message(natsConnection*, natsSubscription*, natsMsg* message, void* self) {
        static_cast<nats_fan_out*>(self)->received_.fetch_add(1, std::memory_order_relaxed);
        natsMsg_Destroy(message);
    }
    [[nodiscard]] static pid_t spawn(std::vector<std::string> words) {
        std::vector<char*> arguments;
        for (std::string& word : words) arguments.push_back(word.data());
        arguments.push_back(nullptr);
        pid_t made = 0;
        require(::posix_spawnp(&made, arguments[0], nullptr, nullptr, arguments.data(), environ) == 0,
                words[0] + " did not start");
        return made;
    }
    [[nodiscard]] static natsConnection* connect(std::string const& port, std::string const& certificate) {
        natsOptions* options = nullptr;
        check(natsOptions_Create(&options));
        check(natsOptions_SetURL(options, ("tls://127.0.0.1:" + port).c_str()));
        check(natsOptions_LoadCATrustedCertificates(options, certificate.c_str()));
        check(natsOptions_SetExpectedHostname(options, "localhost"));
        natsConnection* made = nullptr;
        for (int attempt = 0; natsConnection_Connect(&made, options) != NATS_OK; ++attempt) {
            require(attempt < 100, "nats-server does not answer");
            std::this_thread::sleep_for(std::chrono::milliseconds{100});
        }
        natsOptions_Destroy(options);
        return made;
    }
    [[nodiscard]] double server_seconds() const {
        clockid_t of_server{};
        timespec used{};
        require(::clock_getcpuclockid(server_, &of_server) == 0 && ::clock_gettime(of_server, &used) == 0,
                "no clock of nats-server");
        return static_cast<double>(used.tv_sec) + 1e-9 * static_cast<double>(used.tv_nsec);
    }

    std::filesystem::path folder_;
    pid_t server_ = 0;
    std::vector<natsConnection*> connections_;
    std::vector<natsSubscription*> subscriptions_;
    std::atomic<std::size_t> received_ = 0;
};

} // namespace live

#endif
