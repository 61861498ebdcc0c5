// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// `versions::node` over `node::node_logic`. Compiled once with the headers of each release; `PEERKIT_TEST_MAKE` is the
// name of the function that makes a node of it.
#include "node.hpp"

#include <peerkit/core/rng.hpp>
#include <peerkit/crypto/identity.hpp>
#include <peerkit/crypto/key_ring.hpp>
#include <peerkit/crypto/network_key.hpp>
#include <peerkit/gossip/policies.hpp>
#include <peerkit/node/node_logic.hpp>

#include <cstdio>
#include <cstdlib>
#include <utility>

namespace {

using namespace peerkit;

using policies = gossip::policies<crypto::ed25519_identity, crypto::xchacha_sealing, seeded_rng>;
using logic = node::node_logic<policies>;

template <typename T>
T taken(result<T> made) {
    if (made) return std::move(*made);
    std::fprintf(stderr, "%s\n", made.error().message().c_str());
    std::abort();
}

ip_endpoint endpoint_of(versions::place const& at) { return {ip_address::from_bytes(at.address), at.port}; }
versions::place place_of(ip_endpoint const& at) {
    versions::place made;
    if (at.address.bytes().size() == made.address.size()) copy_bytes(at.address.bytes(), made.address);
    made.port = at.port;
    return made;
}
versions::id id_of(node_id const& from) {
    versions::id made;
    copy_bytes(from.bytes, made);
    return made;
}

logic make_logic(versions::birth const& from) {
    std::array<std::byte, crypto::ed25519_identity::seed_size> seed;
    seeded_rng words{from.identity_seed};
    for (std::size_t i = 0; i < seed.size(); i += 8) store_big(seed.data() + i, words());
    std::array<std::byte, crypto::network_key::size> key;
    for (std::size_t i = 0; i < key.size(); ++i) key[i] = static_cast<std::byte>(i);
    logic::options chosen;
    chosen.incarnation = from.incarnation;
    chosen.self.name = from.name;
    if (from.relay) chosen.self.capabilities = {"peerkit/relay"};
    chosen.self.gossip_port = from.where.port;
    chosen.self.addresses.push_back({endpoint_of(from.where).address, 0, address_kind::local});
    return {taken(crypto::ed25519_identity::from_seed(seed)),
            crypto::xchacha_sealing{taken(crypto::network_key::from_bytes(key))}, seeded_rng{from.rng_seed},
            std::move(chosen)};
}

class node_of_release final : public versions::node {
public:
    explicit node_of_release(versions::birth const& from) : logic_{make_logic(from)} {}

    bool start(std::int64_t now) override { return logic_.start(at(now), out_).has_value(); }
    void datagram(std::span<std::byte> bytes, versions::place const& from, std::int64_t now) override {
        logic_.on_datagram(bytes, endpoint_of(from), at(now), out_);
    }
    std::uint32_t stream_accepted(versions::place const& from, std::int64_t now) override {
        auto const made = logic_.on_stream_accepted(endpoint_of(from), at(now), out_);
        return made ? static_cast<std::uint32_t>(*made) : 0;
    }
    void stream_opened(std::uint32_t stream, std::int64_t now) override {
        logic_.on_stream_opened(gossip::stream_id{stream}, at(now), out_);
    }
    void stream_frame(std::uint32_t stream, std::span<std::byte> frame, std::int64_t now) override {
        logic_.on_stream_frame(gossip::stream_id{stream}, frame, at(now), out_);
    }
    void stream_closed(std::uint32_t stream, std::int64_t now) override {
        logic_.on_stream_closed(gossip::stream_id{stream}, std::nullopt, at(now), out_);
    }
    void candidates(std::span<versions::place const> found, std::int64_t now) override {
        std::vector<discovery::candidate> all(found.size());
        for (std::size_t i = 0; i < found.size(); ++i) (void)all[i].addresses.push_back(endpoint_of(found[i]));
        logic_.on_candidates(all, at(now), out_);
    }
    void tick(std::int64_t now) override { logic_.on_tick(at(now), out_); }
    void leave(std::int64_t now) override { logic_.leave(at(now), out_); }
    bool broadcast(std::string_view topic, std::string_view payload, std::int64_t now) override {
        return logic_.broadcast(topic, as_bytes(payload), at(now)).has_value();
    }
    bool put(std::string_view key, std::string_view value, std::int64_t now) override {
        return logic_.put(key, as_bytes(value), at(now)).has_value();
    }

    std::vector<versions::action> take_actions() override {
        std::vector<versions::action> all(out_.size());
        for (std::size_t i = 0; i < all.size(); ++i) {
            gossip::action const a = out_[i];
            versions::action& made = all[i];
            made.kind = static_cast<unsigned>(a.kind);
            made.to = place_of(a.to);
            made.stream = static_cast<std::uint32_t>(a.stream);
            made.bytes.assign(a.bytes.begin(), a.bytes.end());
            if (a.what != nullptr) {
                made.what = static_cast<unsigned>(a.what->kind);
                made.why = static_cast<unsigned>(a.what->why);
                made.subject = id_of(a.what->subject);
                made.incarnation = a.what->incarnation;
            }
            if (a.message != nullptr) {
                made.what = static_cast<unsigned>(a.message->kind);
                made.subject = id_of(a.message->from);
                made.incarnation = a.message->session;
                made.sequence = a.message->sequence;
            }
        }
        out_.clear();
        return all;
    }

    std::int64_t next_deadline() const noexcept override { return logic_.next_deadline().time_since_epoch().count(); }
    bool running() const noexcept override { return logic_.running(); }
    versions::id own_id() const override { return id_of(logic_.id()); }
    std::uint64_t incarnation() const noexcept override { return logic_.incarnation(); }
    std::vector<versions::member> members() const override {
        std::vector<versions::member> all;
        logic_.for_each_member([&](gossip::member_view const& m) {
            all.push_back({id_of(m.id()), static_cast<unsigned>(m.state()), m.incarnation(), m.is_self()});
        });
        return all;
    }
    std::optional<std::string> entry(versions::id const& owner, std::string_view key) const override {
        auto const held = logic_.get(node_id::from_bytes(owner), key);
        return held ? std::optional{std::string{as_text(held->value())}} : std::nullopt;
    }

private:
    static time_point at(std::int64_t now) { return time_point{duration{now}}; }

    logic logic_;
    gossip::outbox out_;
};

} // namespace

std::unique_ptr<versions::node> versions::PEERKIT_TEST_MAKE(birth const& from) {
    return std::make_unique<node_of_release>(from);
}
