// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A node of any release, for a program that runs nodes of two. No type of the library appears here.
#ifndef PEERKIT_TESTS_VERSIONS_NODE_HPP
#define PEERKIT_TESTS_VERSIONS_NODE_HPP

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace versions {

using id = std::array<std::byte, 32>;

/// An IPv4 address and a port.
struct place {
    std::array<std::byte, 4> address{};
    std::uint16_t port = 0;
};

/// What a node is made of.
struct birth {
    std::string name;
    place where;
    std::uint64_t identity_seed = 0; ///< the same in every run of the node
    std::uint64_t rng_seed = 0;
    std::uint64_t incarnation = 1;
    bool relay = false;
};

/// What a node wants done. Numbers stand for the enumerators that the releases have in common.
struct action {
    unsigned kind = 0; ///< `gossip::action_kind`
    place to{};
    std::uint32_t stream = 0;
    std::vector<std::byte> bytes{};
    /// Of `notify` and `deliver`.
    unsigned what = 0; ///< `gossip::event_kind`, `gossip::delivery_kind`
    unsigned why = 0;  ///< `gossip::cause`
    id subject{};
    std::uint64_t incarnation = 0; ///< of a broadcast: its session
    std::uint64_t sequence = 0;
};

struct member {
    id who{};
    unsigned state = 0; ///< `membership::member_state`
    std::uint64_t incarnation = 0;
    bool is_self = false;
};

/// `node::node_logic` of one release. Times are nanoseconds on the node's clock.
class node {
public:
    node() = default;
    node(node const&) = delete;
    node& operator=(node const&) = delete;
    virtual ~node() = default;

    virtual bool start(std::int64_t now) = 0;
    virtual void datagram(std::span<std::byte> bytes, place const& from, std::int64_t now) = 0;
    /// 0 if the node does not take the stream.
    virtual std::uint32_t stream_accepted(place const& from, std::int64_t now) = 0;
    virtual void stream_opened(std::uint32_t stream, std::int64_t now) = 0;
    virtual void stream_frame(std::uint32_t stream, std::span<std::byte> frame, std::int64_t now) = 0;
    virtual void stream_closed(std::uint32_t stream, std::int64_t now) = 0;
    virtual void candidates(std::span<place const> found, std::int64_t now) = 0;
    virtual void tick(std::int64_t now) = 0;
    virtual void leave(std::int64_t now) = 0;
    virtual bool broadcast(std::string_view topic, std::string_view payload, std::int64_t now) = 0;
    virtual bool put(std::string_view key, std::string_view value, std::int64_t now) = 0;
    /// What the calls since the last time led to.
    virtual std::vector<action> take_actions() = 0;

    [[nodiscard]] virtual std::int64_t next_deadline() const noexcept = 0;
    [[nodiscard]] virtual bool running() const noexcept = 0;
    [[nodiscard]] virtual id own_id() const = 0;
    [[nodiscard]] virtual std::uint64_t incarnation() const noexcept = 0;
    [[nodiscard]] virtual std::vector<member> members() const = 0;
    [[nodiscard]] virtual std::optional<std::string> entry(id const& owner, std::string_view key) const = 0;
};

/// Of the first release that may share a cluster with the present one, and of the present one.
std::unique_ptr<node> make_first(birth const& from);
std::unique_ptr<node> make_present(birth const& from);

} // namespace versions

#endif
