// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// One replica of a grow-only set of lines. shared_state.py drives it, and memberlist/state.go is its twin.
#include <peerkit/node.hpp>
#include <peerkit/shared_state.hpp>

#include <cstddef>
#include <exception>
#include <fstream>
#include <functional>
#include <iostream>
#include <mutex>
#include <set>
#include <string>
#include <string_view>
#include <utility>

namespace net = peerkit::net;

namespace {

constexpr std::string_view public_test_key = "44e6ab39df8202ebfd86a2090e67c324ac1098e06f094cf1c23a266ca6aa85a5";

class line_set {
public:
    [[nodiscard]] std::string local_state() const {
        std::lock_guard const locked{mutex_};
        std::string text;
        text.reserve(bytes_);
        for (std::string const& line : lines_) text.append(line) += '\n';
        return text;
    }
    void merge(peerkit::byte_view bytes) {
        std::lock_guard const locked{mutex_};
        for (std::string_view rest = peerkit::as_text(bytes); !rest.empty();) {
            std::string_view const line = rest.substr(0, rest.find('\n'));
            rest.remove_prefix(line.size() == rest.size() ? rest.size() : line.size() + 1);
            if (auto const at = lines_.lower_bound(line); at == lines_.end() || *at != line) {
                lines_.emplace_hint(at, line);
                bytes_ += line.size() + 1;
            }
        }
    }
    [[nodiscard]] std::size_t size() const {
        std::lock_guard const locked{mutex_};
        return lines_.size();
    }

private:
    mutable std::mutex mutex_;
    std::set<std::string, std::less<>> lines_;
    std::size_t bytes_ = 0;
};

} // namespace

int main(int argc, char** argv) try {
    if (argc != 4) {
        std::cerr << "usage: bench_shared_state_node PORT SEED FILE_OF_LINES\n";
        return 2;
    }
    line_set state;
    std::ifstream initial{argv[3]};
    for (std::string line; std::getline(initial, line);) state.merge(peerkit::as_bytes(line));

    net::node_config config;
    config.key = net::or_throw(peerkit::crypto::network_key::parse(public_test_key));
    config.listen = {.address = peerkit::ip_address::v4(127, 0, 0, 1),
                     .port = net::or_throw(peerkit::parse_port(argv[1]))};
    config.discovery = peerkit::discovery::static_list::create(argv[2]);
    auto node = net::or_throw(net::node_thread::create(std::move(config)));
    auto shared = net::or_throw(net::thread_shared_state::open(node, "lines", state));
    net::or_throw(node.start());
    for (std::string line; std::getline(std::cin, line);) {
        if (line.empty())
            std::cout << state.size() << '\n' << std::flush;
        else
            net::or_throw(shared.publish("", line));
    }
} catch (std::exception const& problem) {
    std::cerr << problem.what() << '\n';
    return 1;
}
