// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The request with which one member reads or changes the network keys of another one, and the answer.
#ifndef PEERKIT_WIRE_DETAIL_KEY_MESSAGE_HPP
#define PEERKIT_WIRE_DETAIL_KEY_MESSAGE_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/wire/error.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace wire {

/// The topic of these requests. Nodes answer them themselves, so message handlers of the host program never get them.
inline constexpr std::string_view keys_topic = "peerkit/keys";

/// The ids of the one or two network keys of a node. If it has one key, both are the same.
struct key_ids {
    std::uint32_t seals = 0; ///< the node seals with this key, and opens with it
    std::uint32_t opens = 0; ///< the node only opens with this key

    /// Returns true if the node has the key with that id.
    [[nodiscard]] constexpr bool has(std::uint32_t id) const noexcept { return id == seals || id == opens; }
    [[nodiscard]] friend constexpr bool operator==(key_ids const&, key_ids const&) noexcept = default;
};

/// A public key of one run of a node. Network keys that are sent to this node are encrypted with it.
using key_address = std::array<std::byte, 32>;

/// The content of the request.
///
/// @par Example
/// @code
/// auto const asked = wire::key_request::parse(payload);
/// if (asked && asked->keys.empty()) log("a member asks which keys this node has");
/// @endcode
struct key_request {
    static constexpr std::uint8_t version = 1;
    static constexpr std::size_t most = 265; ///< largest size in bytes

    byte_view keys{}; ///< the new keys, encrypted for the receiver; empty to ask only which keys it has
    key_ids held{};   ///< the keys that the sender expects the receiver to have; if it has others, it changes nothing

    /// Reads a request. Bytes that a later version added at the end are ignored.
    /// @par Errors
    /// `truncated`, `bad_version`
    [[nodiscard]] static result<key_request> parse(byte_view payload) noexcept {
        byte_reader in{payload};
        std::uint8_t const spoken = in.u8();
        key_request made;
        made.keys = in.short_bytes();
        made.held.seals = in.u32();
        made.held.opens = in.u32();
        if (!in) return fail(wire_error::truncated, in.position(), "key request");
        if (spoken == 0) return fail(wire_error::bad_version, 0, "key request");
        return made;
    }
    /// Writes the request.
    void write(byte_writer& to) const noexcept {
        to.u8(version);
        to.short_bytes(keys);
        to.u32(held.seals);
        to.u32(held.opens);
    }
};

/// The result of a request.
enum class key_status : std::uint8_t {
    done = 0,          ///< the node has the keys that were sent, or nothing had to be changed
    not_an_operator,   ///< the sender may not see or change the keys of this node
    changed_since,     ///< the node has other keys than the sender expected; see `key_answer::held`
    nothing_in_common, ///< the node has none of the new keys, so the change would cut it off
    unreadable,        ///< the new keys are invalid, or encrypted for another run
    busy,              ///< an earlier change is still being stored
};

/// The content of the answer.
///
/// @par Example
/// @code
/// auto const answer = wire::key_answer::parse(payload);
/// if (answer && answer->status == wire::key_status::done) log(answer->held.seals);
/// @endcode
struct key_answer {
    static constexpr std::uint8_t version = 1;
    static constexpr std::size_t size = 43;

    key_status status{};
    bool stored = false;   ///< the node will have the same keys after a restart
    key_ids held{};        ///< the keys that it has now
    key_address address{}; ///< for its present run

    /// Reads an answer. Bytes that a later version added at the end are ignored.
    /// @par Errors
    /// `truncated`, `bad_version`
    [[nodiscard]] static result<key_answer> parse(byte_view payload) noexcept {
        byte_reader in{payload};
        std::uint8_t const spoken = in.u8();
        key_answer made;
        made.status = static_cast<key_status>(in.u8());
        made.stored = (in.u8() & 1U) != 0;
        made.held.seals = in.u32();
        made.held.opens = in.u32();
        byte_view const address = in.bytes(made.address.size());
        if (!in) return fail(wire_error::truncated, in.position(), "key answer");
        if (spoken == 0) return fail(wire_error::bad_version, 0, "key answer");
        copy_bytes(address, made.address);
        return made;
    }
    /// Returns the bytes of the answer.
    [[nodiscard]] std::array<std::byte, size> encode() const noexcept {
        std::array<std::byte, size> made{};
        byte_writer to{made};
        to.u8(version);
        to.u8(static_cast<std::uint8_t>(status));
        to.u8(stored ? 1 : 0);
        to.u32(held.seals);
        to.u32(held.opens);
        to.bytes(address);
        return made;
    }
};

/// Decides whether a node with the keys `held` accepts the keys `wanted` of a request.
[[nodiscard]] inline key_status judge(key_ids held, key_request const& asked, key_ids wanted) noexcept {
    if (wanted == held) return key_status::done;
    // A request that was delayed must not undo a later one.
    if (asked.held != held) return key_status::changed_since;
    if (!wanted.has(held.seals) && !wanted.has(held.opens)) return key_status::nothing_in_common;
    return key_status::done;
}

} // namespace wire
PEERKIT_END_NAMESPACE

#endif
