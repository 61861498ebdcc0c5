// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Carries messages of many handshakes to and fro, changed, repeated and out of order: none of them proves too much.
#include <peerkit/gossip/connections/stream_session.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <vector>

#include <support/script.hpp>
#include <support/stream_end.hpp>

namespace {

using namespace tests;

constexpr std::size_t none = ~std::size_t{0};

struct message {
    bytes data;
    std::size_t writer;
    int number;
    std::size_t answers; ///< the message that its writer had read before
};

template <typename Sealing>
struct node : stream_end<Sealing> {
    explicit node(std::uint64_t number) : stream_end<Sealing>{peerkit::crypto::fake_identity{number}} {}

    void restart() {
        this->stream = {};
        messages = 0;
        last = none;
    }
    [[nodiscard]] bool writes_next() const { return messages == 0 || (messages < 3 && (messages % 2 == 0) == dials); }

    bool dials = false;
    int messages = 0;
    std::size_t last = none; ///< written or read
};

template <typename Sealing>
void play(script& in) {
    stream_end<Sealing>::made = 0; // the same input gives the same numbers
    std::array<node<Sealing>, 4> nodes{node<Sealing>{1}, node<Sealing>{2}, node<Sealing>{3}, node<Sealing>{4}};
    std::vector<message> said;
    for (int step = 0; step < 200 && !in.over(); ++step) {
        std::size_t const which = in.below(nodes.size());
        node<Sealing>& at = nodes[which];
        switch (in.below(8)) {
        case 0: at.restart(); break;
        case 1:
        case 2: {
            if (!at.writes_next()) break;
            if (at.messages == 0) at.dials = true;
            said.push_back({at.write(), which, at.messages++, at.last});
            require(!said.back().data.empty());
            at.last = said.size() - 1;
            break;
        }
        case 3: {
            // Bytes that no node has made.
            auto const raw = in.bytes(300);
            if (at.messages == 3 || (at.messages != 0 && at.writes_next())) break;
            require(!at.read({raw.begin(), raw.end()}));
            at.restart();
            break;
        }
        default: {
            if (said.empty() || at.messages == 3 || (at.messages != 0 && at.writes_next())) break;
            std::size_t const back = in.below(4); // mostly one of the latest
            std::size_t const chosen = back < said.size() ? said.size() - 1 - back : 0;
            message const& m = said[chosen];
            bytes data = m.data;
            bool const changed = in.below(8) == 0;
            if (changed) data[in.number() % data.size()] ^= static_cast<std::byte>(1U << in.below(8));
            auto const read = at.read(data);
            if (!read) {
                at.restart();
                break;
            }
            require(!changed && m.number == at.messages);
            if (at.messages == 0) at.dials = false;
            // A node that proves its identity answers the message that was written here.
            require(read->has_value() == (at.messages != 0));
            require(at.messages == 0 || (m.answers == at.last && (*read)->id == nodes[m.writer].id()));
            ++at.messages;
            at.last = chosen;
        }
        }
        require(at.stream.proven() == (at.messages == 3));
        if (!at.stream.proven()) continue;
        // The last message is known to both: only they understand each other.
        for (node<Sealing>& other : nodes) {
            if (&other == &at || !other.stream.proven()) continue;
            bool const opens = other.hear(at.say(7)) == 7;
            require(opens == (other.last == at.last));
            if (!opens) other.restart();
            if (!opens) at.restart();
            break;
        }
    }
}

} // namespace

extern "C" int LLVMFuzzerTestOneInput(std::uint8_t const* data, std::size_t size) {
    script in{data, size};
    // Real keys take fifty times as long, and the state machine is the same.
    if (in.byte() % 64 == 1)
        play<peerkit::crypto::xchacha_sealing>(in);
    else
        play<peerkit::crypto::fake_sealing>(in);
    return 0;
}
