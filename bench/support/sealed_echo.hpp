// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The least an Asio program does for encrypted requests: one datagram each way, or frames on one TCP connection.
#ifndef PEERKIT_BENCH_SUPPORT_SEALED_ECHO_HPP
#define PEERKIT_BENCH_SUPPORT_SEALED_ECHO_HPP

#include <support/request_load.hpp>

#include <asio/buffer.hpp>
#include <asio/io_context.hpp>
#include <asio/ip/tcp.hpp>
#include <asio/ip/udp.hpp>
#include <asio/post.hpp>
#include <asio/write.hpp>

#include <sodium.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <functional>
#include <thread>
#include <utility>
#include <vector>

namespace requests {

/// Seals frames of the same form and size as peerkit's packets, with the same cipher.
class sealer {
public:
    static constexpr std::size_t head = 38; ///< bytes in front of the text: 14 and a nonce of 24
    static constexpr std::size_t tail = 16;
    /// What a packet says about a request and about an answer beside the payload.
    static constexpr std::size_t question_fields = 33, answer_fields = 12;

    /// Seals the text that starts at `frame + head`. Returns the size of the frame.
    std::size_t seal(unsigned char* frame, std::size_t text) {
        std::memset(frame, 2, head - sizeof nonce_);
        sodium_increment(nonce_.data(), nonce_.size());
        std::memcpy(frame + head - sizeof nonce_, nonce_.data(), sizeof nonce_);
        std::memcpy(about_.data(), frame, head - sizeof nonce_);
        crypto_aead_xchacha20poly1305_ietf_encrypt_detached(frame + head, frame + head + text, nullptr, frame + head,
                                                            text, about_.data(), about_.size(), nullptr, nonce_.data(),
                                                            key_.data());
        return head + text + tail;
    }
    /// Returns the size of the text, which then starts at `frame + head`.
    std::size_t open(unsigned char* frame, std::size_t size) {
        require(size >= head + tail, "a frame is too short");
        std::size_t const text = size - head - tail;
        std::memcpy(about_.data(), frame, head - sizeof nonce_);
        int const opened = crypto_aead_xchacha20poly1305_ietf_decrypt_detached(
            frame + head, nullptr, frame + head, text, frame + head + text, about_.data(), about_.size(),
            frame + head - sizeof nonce_, key_.data());
        require(opened == 0, "a frame does not open");
        return text;
    }

private:
    std::array<unsigned char, crypto_aead_xchacha20poly1305_ietf_KEYBYTES> key_{1, 2, 3};
    std::array<unsigned char, crypto_aead_xchacha20poly1305_ietf_NPUBBYTES> nonce_{};
    std::array<unsigned char, 62> about_{}; // both members' ids are authenticated, too
};

/// Two event loops that each run on a thread.
class two_loops {
public:
    void run() {
        threads_[0] = std::thread{[this] { server.run(); }};
        threads_[1] = std::thread{[this] { client.run(); }};
    }
    void end() {
        server.stop();
        client.stop();
        for (auto& t : threads_) t.join();
    }
    asio::io_context server{1}, client{1};

private:
    std::array<std::thread, 2> threads_;
};

/// One datagram for each request and one for each answer.
class udp_echo final : public pair_of_sides {
public:
    udp_echo(std::size_t question, std::size_t answer) : question_{question}, answer_{answer} {
        serve();
        await_answer();
        loops_.run();
    }
    ~udp_echo() override { loops_.end(); }
    void begin(load& from) override {
        asio::post(loops_.client, [this, &from] {
            from_ = &from;
            for (std::size_t i = 0; i < from.at_a_time(); ++i) ask();
        });
    }

private:
    using udp = asio::ip::udp;
    struct side {
        explicit side(asio::io_context& loop) : socket{loop, {asio::ip::address_v4::loopback(), 0}} {}
        udp::socket socket;
        udp::endpoint const where = socket.local_endpoint();
        udp::endpoint from;
        std::array<unsigned char, 2048> room{};
        sealer seal;

        void send(std::size_t text, udp::endpoint const& to) {
            std::memset(room.data() + sealer::head, 3, text);
            socket.send_to(asio::buffer(room, seal.seal(room.data(), text)), to);
        }
    };

    void serve() {
        server_.socket.async_receive_from(asio::buffer(server_.room), server_.from,
                                          [this](asio::error_code ec, std::size_t size) {
                                              if (ec) return;
                                              (void)server_.seal.open(server_.room.data(), size);
                                              server_.send(answer_ + sealer::answer_fields, server_.from);
                                              serve();
                                          });
    }
    void ask() { client_.send(question_ + sealer::question_fields, server_.where); }
    void await_answer() {
        client_.socket.async_receive_from(asio::buffer(client_.room), client_.from,
                                          [this](asio::error_code ec, std::size_t size) {
                                              if (ec) return;
                                              std::size_t const text = client_.seal.open(client_.room.data(), size);
                                              if (from_->ended(text == answer_ + sealer::answer_fields)) ask();
                                              await_answer();
                                          });
    }

    std::size_t const question_, answer_;
    two_loops loops_;
    side server_{loops_.server}, client_{loops_.client};
    load* from_ = nullptr;
};

/// Frames on a TCP connection that stays open. What is ready while a write is under way leaves with the next one.
class tcp_echo final : public pair_of_sides {
public:
    tcp_echo(std::size_t question, std::size_t answer) : question_{question}, answer_{answer} {
        tcp::acceptor door{loops_.server, {asio::ip::address_v4::loopback(), 0}};
        client_.socket.connect(door.local_endpoint());
        door.accept(server_.socket);
        server_.read([this](std::size_t) { server_.put(answer_ + sealer::answer_fields); });
        client_.read([this](std::size_t text) {
            if (from_->ended(text == answer_ + sealer::answer_fields)) ask();
        });
        loops_.run();
    }
    ~tcp_echo() override { loops_.end(); }
    void begin(load& from) override {
        asio::post(loops_.client, [this, &from] {
            from_ = &from;
            for (std::size_t i = 0; i < from.at_a_time(); ++i) ask();
            client_.flush();
        });
    }

private:
    using tcp = asio::ip::tcp;
    /// One end of the connection: frames behind their size.
    class side {
    public:
        explicit side(asio::io_context& loop) : socket{loop} {}
        tcp::socket socket;

        void read(std::function<void(std::size_t text)> told) {
            socket.set_option(tcp::no_delay{true});
            told_ = std::move(told);
            read();
        }
        void put(std::size_t text) {
            auto const size = static_cast<std::uint32_t>(sealer::head + text + sealer::tail);
            std::size_t const at = waiting_.size();
            waiting_.resize(at + sizeof size + size, 3);
            std::memcpy(&waiting_[at], &size, sizeof size);
            (void)seal_.seal(&waiting_[at + sizeof size], text);
        }
        void flush() {
            if (writing_ || waiting_.empty()) return;
            writing_ = true;
            leaving_.clear();
            std::swap(leaving_, waiting_);
            asio::async_write(socket, asio::buffer(leaving_), [this](asio::error_code ec, std::size_t) {
                writing_ = false;
                if (!ec) flush();
            });
        }

    private:
        void read() {
            socket.async_read_some(asio::buffer(room_.data() + held_, room_.size() - held_),
                                   [this](asio::error_code ec, std::size_t size) {
                                       if (ec) return;
                                       held_ += size;
                                       take_frames();
                                       flush();
                                       read();
                                   });
        }
        void take_frames() {
            std::size_t at = 0;
            for (std::uint32_t size = 0; held_ - at >= sizeof size; at += sizeof size + size) {
                std::memcpy(&size, &room_[at], sizeof size);
                if (held_ - at - sizeof size < size) break;
                told_(seal_.open(&room_[at + sizeof size], size));
            }
            std::memmove(room_.data(), room_.data() + at, held_ - at);
            held_ -= at;
        }

        std::function<void(std::size_t)> told_;
        sealer seal_;
        std::vector<unsigned char> room_ = std::vector<unsigned char>(std::size_t{256} << 10U), waiting_, leaving_;
        std::size_t held_ = 0;
        bool writing_ = false;
    };

    void ask() { client_.put(question_ + sealer::question_fields); }

    std::size_t const question_, answer_;
    two_loops loops_;
    side server_{loops_.server}, client_{loops_.client};
    load* from_ = nullptr;
};

} // namespace requests

#endif
