// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What a node announces about itself: name, addresses, roles, capabilities, labels and services.
#ifndef PEERKIT_CORE_DESCRIPTION_HPP
#define PEERKIT_CORE_DESCRIPTION_HPP

#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

namespace detail {

/// Whether names may contain a character, by its code.
inline constexpr std::array<bool, 256> name_characters = [] {
    std::array<bool, 256> made{};
    for (char const c : std::string_view{"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_./:"})
        made[static_cast<unsigned char>(c)] = true;
    return made;
}();
/// The same for free texts: all but control characters.
inline constexpr std::array<bool, 256> text_characters = [] {
    std::array<bool, 256> made{};
    for (std::size_t c = 0x20; c < made.size(); ++c) made[c] = c != 0x7f;
    return made;
}();

} // namespace detail

/// Checks a name of a node, role, capability, label or service. Names consist of letters, digits, '-', '_', '.', '/'
/// and ':', and are not empty.
/// @param limit the maximum length, as in `limits::name`
/// @param field names the text in the error
/// @par Errors
/// `empty`; `too_long` with the length; `bad_character` with its offset.
[[nodiscard]] constexpr result<void> check_name(std::string_view text, std::size_t limit, char const* field) noexcept {
    if (text.empty()) return fail(core_error::empty, 0, field);
    if (text.size() > limit) return fail_over_limit(core_error::too_long, text.size(), limit, field);
    for (std::size_t i = 0; i < text.size(); ++i) {
        if (!detail::name_characters[static_cast<unsigned char>(text[i])])
            return fail(core_error::bad_character, i, field);
    }
    return {};
}

/// Checks a free text, such as the value of a label. It may have any bytes except control characters, and may be empty.
/// @par Errors
/// `too_long` with the length; `bad_character` with its offset.
[[nodiscard]] constexpr result<void> check_text(std::string_view text, std::size_t limit, char const* field) noexcept {
    if (text.size() > limit) return fail_over_limit(core_error::too_long, text.size(), limit, field);
    for (std::size_t i = 0; i < text.size(); ++i) {
        if (!detail::text_characters[static_cast<unsigned char>(text[i])])
            return fail(core_error::bad_character, i, field);
    }
    return {};
}

/// A key and a value that a node announces, so that others can select nodes by it.
struct label {
    std::string key{};
    std::string value{};
    [[nodiscard]] friend bool operator==(label const&, label const&) noexcept = default;
};

/// The health of a service, as the node that offers it reports it.
enum class service_health : std::uint8_t {
    unknown = 0,  ///< not checked
    passing = 1,  ///< works
    warning = 2,  ///< works, but has a problem
    critical = 3, ///< does not work
};

/// Returns "unknown", "passing", "warning" or "critical".
[[nodiscard]] constexpr std::string_view to_string(service_health health) noexcept {
    switch (health) {
    case service_health::unknown: break;
    case service_health::passing: return "passing";
    case service_health::warning: return "warning";
    case service_health::critical: return "critical";
    }
    return "unknown";
}

/// A service that a node offers. `port` is 0 if it has none; `info` is free text.
struct service {
    std::string name{};
    std::uint16_t port = 0;
    std::string info{};
    service_health health = service_health::unknown;
    /// Grows with every change of the entry, also across restarts of the node. The node sets it and ignores the value
    /// that a host program writes.
    std::uint32_t version = 0;
    [[nodiscard]] friend bool operator==(service const&, service const&) noexcept = default;
};

/// For what an announced address can be used.
enum class address_kind : std::uint8_t {
    unspecified = 0, ///< not known
    local = 1,       ///< in a private network
    overlay = 2,     ///< in a VPN such as a tailnet
    global = 3,      ///< public
    observed = 4,    ///< behind address translation, as other members see it
};

/// An address at which a node can be reached. Port 0 means the gossip port of the node.
struct typed_address {
    ip_address address{};
    std::uint16_t port = 0;
    address_kind kind = address_kind::unspecified;
    [[nodiscard]] friend bool operator==(typed_address const&, typed_address const&) noexcept = default;
};

/// What a node announces about itself.
///
/// A node signs it and sends it to all members. The signed record must fit into `limits::record` bytes, which is
/// checked when the description is set. Functions such as `set_label` change a description (core/description_edit.hpp).
///
/// @par Example
/// @code
/// description me{.name = "db1", .roles = {"worker"}, .labels = {{"zone", "a"}}};
/// me.capabilities = {"gpu", "ssd"};
/// me.services.push_back({"sql", 5432, "PostgreSQL 16"});
/// @endcode
struct description {
    std::string name{}; ///< for people; need not be unique
    std::uint16_t gossip_port = default_gossip_port;
    std::uint16_t api_port = 0;              ///< port of the program's own API; 0: none
    std::string version{};                   ///< version of the program
    std::vector<typed_address> addresses{};  ///< the preferred one first
    std::vector<std::string> roles{};        ///< what the node is for
    std::vector<std::string> capabilities{}; ///< what the node can do
    std::vector<label> labels{};
    std::vector<service> services{};
    /// Whether the node accepts compressed packets. The node sets it and ignores the value that a host program writes.
    bool takes_compressed = false;

    [[nodiscard]] friend bool operator==(description const&, description const&) noexcept = default;

    /// Returns the value of a label, or nothing if there is no such label.
    [[nodiscard]] PEERKIT_DECL std::optional<std::string_view> label_value(std::string_view key) const noexcept;
    /// Returns whether the node has that role.
    [[nodiscard]] PEERKIT_DECL bool has_role(std::string_view role) const noexcept;
    /// Returns the service with that name, or null. The pointer is valid until `services` changes.
    [[nodiscard]] PEERKIT_DECL service const* find_service(std::string_view service_name) const noexcept;
};

/// Sorts roles, capabilities, labels and services by name, and checks every limit. Even after an error the lists are
/// sorted.
/// @par Errors
/// The first violation, and in its field the name of the part ("label key", ...). The position is that of `check_name`,
/// or the size of a list that is `too_long`. For `bad_address` and `duplicate_key` it is the index in the sorted list.
/// A gossip port of 0 is a `bad_port`.
[[nodiscard]] PEERKIT_DECL result<void> normalize(description& d);

PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/core/detail/description.ipp>
#endif

#endif
