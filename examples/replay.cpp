// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Prints what a recorded node received, and checks that a new node does the same with these inputs.
//
//   replay node.rec            # prints each step
//   replay --check node.rec    # prints only the result
#include <peerkit/core/explain.hpp>
#include <peerkit/crypto/identity.hpp>
#include <peerkit/crypto/key_ring.hpp>
#include <peerkit/crypto/open_network.hpp>
#include <peerkit/crypto/secure_rng.hpp>
#include <peerkit/crypto/sodium.hpp>
#include <peerkit/gossip/policies.hpp>
#include <peerkit/net/or_throw.hpp>
#include <peerkit/sim/recording.hpp>
#include <peerkit/sim/recording_text.hpp>
#include <peerkit/sim/replay.hpp>
#include <peerkit/sim/trace.hpp>
#include <peerkit/wire/envelope.hpp>
#ifdef EXAMPLE_HAS_LZ4
#    include <peerkit/wire/lz4.hpp>
#endif

#include <cstddef>
#include <cstdint>
#include <exception>
#include <fstream>
#include <iostream>
#include <iterator>
#include <stdexcept>
#include <string>
#include <string_view>

using namespace peerkit;

namespace {

enum exit_code : int { exit_same = 0, exit_different = 1, exit_bad_usage = 2, exit_log_only = 3 };

std::string read_file(std::string const& path) {
    std::ifstream file{path, std::ios::binary};
    std::string content{std::istreambuf_iterator<char>{file}, {}};
    if (!file) throw std::runtime_error{path + " cannot be read"};
    return content;
}

void print_input(sim::recorded_input const& input) {
    std::cout << sim::trace::seconds(input.at) << ' ' << sim::input_text(input) << '\n';
}

/// Prints a recording that lacks its beginning: each input, the number of packets sent, and the events.
int print_log(sim::recording_view const& recording) {
    recording.for_each([](sim::recorded_input const& input) {
        print_input(input);
        if (input.datagrams + input.frames != 0) {
            std::cout << "    sent " << input.datagrams << " datagrams, " << input.frames << " frames\n";
        }
        input.for_each_event([](sim::recorded_input::event const& event) {
            std::cout << "    tell: " << sim::event_text(event.kind, event.why, event.subject, event.by) << '\n';
        });
    });
    std::cout << "The first " << recording.dropped() << " inputs, up to "
              << sim::trace::seconds(recording.dropped_until())
              << " s, are missing: this is a log and cannot be replayed.\n";
    return exit_log_only;
}

/// Gives the recorded inputs to a new node with these policies, and compares its actions with the recorded ones.
template <typename Policies>
int replay_with(sim::recording_view const& recording, bool prints_steps) {
    auto replay = net::or_throw(sim::replay<Policies>::of(recording));
    while (replay.next()) {
        if (prints_steps || replay.difference()) print_input(replay.input());
        if (!prints_steps) continue;
        for (std::size_t i = 0; i < replay.outputs().size(); ++i) {
            std::cout << "    " << sim::action_text(replay.outputs()[i]) << '\n';
        }
    }

    if (auto const& difference = replay.difference()) {
        std::cout << "DIFFERENT at input " << difference->index << ": " << difference->to_string() << ".\n";
        if (!recording.same_version()) std::cout << "The recording is of another version of peerkit.\n";
        return exit_different;
    }
    std::cout << "The same: " << replay.inputs() << " inputs, alive at the end: " << replay.node().alive_count()
              << ".\n";
    return exit_same;
}

#ifdef EXAMPLE_HAS_LZ4
/// Returns how many inputs a node with these policies answers as the recorded node did.
template <typename Policies>
std::uint64_t count_same_inputs(sim::recording_view const& recording) {
    auto replay = sim::replay<Policies>::of(recording);
    if (!replay) return 0;
    while (replay->next()) {}
    return replay->difference() ? replay->difference()->index : replay->inputs();
}
#endif

/// A recording does not say whether its node compresses large packets, as peerkit-node does. So this tries both.
template <typename Sealing>
int replay_sealed(sim::recording_view const& recording, bool prints_steps) {
    using plain = gossip::policies<crypto::ed25519_identity, Sealing, crypto::secure_rng>;
#ifdef EXAMPLE_HAS_LZ4
    using compressing = typename plain::template with_compression<wire::lz4_compression>;
    if (count_same_inputs<compressing>(recording) > count_same_inputs<plain>(recording)) {
        return replay_with<compressing>(recording, prints_steps);
    }
#endif
    return replay_with<plain>(recording, prints_steps);
}

} // namespace

int main(int argc, char** argv) try {
    bool const only_checks = argc == 3 && std::string_view{argv[1]} == "--check";
    if (argc != 2 && !only_checks) {
        std::cerr << "usage: replay [--check] FILE\n";
        return exit_bad_usage;
    }
    net::or_throw(crypto::ensure_sodium());

    std::string const path = argv[argc - 1];
    std::string const content = read_file(path);
    auto const recording = sim::recording_view::parse(as_bytes(content));
    if (!recording) throw std::runtime_error{path + ": " + recording.error().message()};

    auto const birth = net::or_throw(sim::recorded_birth::parse(recording->birth()));
    auto const& version = recording->version();
    std::cout << "Node " << printable(birth.self.name) << ", " << birth.id.to_string() << ", recorded by peerkit ";
    std::cout << int{version[0]} << '.' << int{version[1]} << '.' << int{version[2]} << '\n';

    if (!recording->complete()) return print_log(*recording);
    if (birth.suite == wire::suites::open) return replay_sealed<crypto::open_sealing>(*recording, !only_checks);
    return replay_sealed<crypto::xchacha_sealing>(*recording, !only_checks);
} catch (std::exception const& problem) {
    std::cerr << "replay: " << problem.what() << '\n';
    return exit_bad_usage;
}
