// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The baseline: a bare TCP copy, either plain or encrypted with libsodium's ChaCha20-Poly1305.
//
// Commands: `listen`, `accept BYTES COUNT`, `send BYTES COUNT` and those of `receiver`. Each of the COUNT transfers
// uses a new connection and a thread.
#include <arpa/inet.h>
#include <sodium.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>

#include <links/driver.hpp>

namespace {

using namespace links;

constexpr std::size_t tag_size = crypto_aead_chacha20poly1305_IETF_ABYTES;
constexpr std::array<unsigned char, crypto_aead_chacha20poly1305_IETF_KEYBYTES> key{}; // only the cost matters
using nonce_bytes = std::array<unsigned char, crypto_aead_chacha20poly1305_IETF_NPUBBYTES>;

void send_all(int connection, std::size_t total, bool encrypted) {
    std::vector<unsigned char> frame(chunk_size + tag_size);
    nonce_bytes nonce{};
    for (std::size_t offset = 0; offset < total; offset += chunk_size) {
        std::size_t size = std::min(chunk_size, total - offset);
        auto const* data = reinterpret_cast<unsigned char const*>(payload_at(offset, size).data());
        if (encrypted) {
            sodium_increment(nonce.data(), nonce.size());
            crypto_aead_chacha20poly1305_ietf_encrypt(frame.data(), nullptr, data, size, nullptr, 0, nullptr,
                                                      nonce.data(), key.data());
            data = frame.data();
            size += tag_size;
        }
        check(send(connection, data, size, MSG_NOSIGNAL) == static_cast<ssize_t>(size), "cannot send over TCP");
    }
    close(connection);
}

void receive_all(int connection, std::size_t total, bool encrypted, receiver& incoming) {
    std::vector<unsigned char> frame(chunk_size + tag_size);
    nonce_bytes nonce{};
    for (std::size_t offset = 0; offset < total;) {
        std::size_t const wanted = std::min(chunk_size, total - offset) + (encrypted ? tag_size : 0);
        ssize_t const received = recv(connection, frame.data(), wanted, encrypted ? MSG_WAITALL : 0);
        check(received > 0, "the TCP connection ended early");
        auto size = static_cast<std::size_t>(received);
        if (encrypted) {
            sodium_increment(nonce.data(), nonce.size());
            int const status = crypto_aead_chacha20poly1305_ietf_decrypt(frame.data(), nullptr, nullptr, frame.data(),
                                                                         size, nullptr, 0, nonce.data(), key.data());
            check(status == 0, "cannot decrypt a frame");
            size -= tag_size;
        }
        incoming.receive_at(offset, {reinterpret_cast<char const*>(frame.data()), size});
        offset += size;
    }
    close(connection);
}

} // namespace

int main(int argc, char** argv) {
    check(argc == 4, "usage: link_tcp plain|encrypted RECEIVER_IP PORT");
    check(sodium_init() >= 0, "cannot initialise libsodium");
    bool const encrypted = std::string_view{argv[1]} == "encrypted";
    sockaddr_in const endpoint{
        AF_INET, htons(static_cast<std::uint16_t>(std::stoi(argv[3]))), {inet_addr(argv[2])}, {}};
    auto const* const address = reinterpret_cast<sockaddr const*>(&endpoint);
    int const listener = socket(AF_INET, SOCK_STREAM, 0);

    receiver incoming;
    std::vector<std::jthread> readers;
    commands handlers = incoming.handlers();
    handlers["listen"] = [&](arguments const&) {
        check(bind(listener, address, sizeof endpoint) == 0 && listen(listener, SOMAXCONN) == 0,
              "cannot listen for TCP");
    };
    handlers["accept"] = [&](arguments const& args) {
        readers.clear();
        for (std::size_t i = 0; i < args.at(1); ++i) {
            readers.emplace_back([&, total = args.at(0)] {
                receive_all(accept(listener, nullptr, nullptr), total, encrypted, incoming);
            });
        }
    };
    handlers["send"] = [&](arguments const& args) {
        std::vector<std::jthread> writers(args.at(1));
        for (std::jthread& writer : writers) {
            writer = std::jthread{[&] {
                int const connection = socket(AF_INET, SOCK_STREAM, 0);
                check(connect(connection, address, sizeof endpoint) == 0, "cannot connect over TCP");
                send_all(connection, args.at(0), encrypted);
            }};
        }
    };
    serve(handlers);
}
