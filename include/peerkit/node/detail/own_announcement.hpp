// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Lets discovery strategies read this node's announcement, and announce which registry the node uses.
#ifndef PEERKIT_NODE_DETAIL_OWN_ANNOUNCEMENT_HPP
#define PEERKIT_NODE_DETAIL_OWN_ANNOUNCEMENT_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/description.hpp>
#include <peerkit/core/description_edit.hpp>
#include <peerkit/core/detail/ascii.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/network_id.hpp>
#include <peerkit/crypto/detail/challenge.hpp>
#include <peerkit/crypto/signing.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/gossip/member_view.hpp>
#include <peerkit/gossip/outbox.hpp>

#include <algorithm>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace node {

/// The label in which a node announces which registry it uses. Its value is "host:port" or "scheme://host:port".
inline constexpr std::string_view registry_label = "registry";
/// The greatest number of registries that `announced_registries` returns.
inline constexpr std::size_t most_registries = 8;

/// Returns true if a text can be the value of `registry_label`: a host and a port, and before them an optional scheme.
///
/// @par Example
/// @code
/// log(node::is_registry_text("etcd://db1:2379")); // true
/// log(node::is_registry_text("db1"));             // false
/// @endcode
[[nodiscard]] inline bool is_registry_text(std::string_view text) noexcept {
    if (text.size() > limits::label_value) return false;
    if (std::size_t const at = text.find("://"); at != std::string_view::npos) {
        std::string_view const scheme = text.substr(0, at);
        if (scheme.empty() || !peerkit::detail::is_letter(scheme.front())) return false;
        for (char const c : scheme) {
            if (!peerkit::detail::is_alphanumeric(c) && c != '+' && c != '-' && c != '.') return false;
        }
        text.remove_prefix(at + 3);
    }
    auto const where = endpoint::parse(text, 0);
    return where && *where;
}

/// A class that runs a node: `node_core`, or a `node_logic` with any policies.
template <typename Logic>
concept Announcing =
    requires(Logic const& logic, Logic& changing, byte_view bytes, description d, time_point now, gossip::outbox& out) {
        logic.find(logic.id());
        { logic.running() } -> std::convertible_to<bool>;
        { logic.engine().network() } -> std::convertible_to<network_id>;
        { logic.engine().sign_challenge(bytes, bytes) } -> std::same_as<result<crypto::signature>>;
        { logic.engine().plain_record() } -> std::same_as<result<std::vector<std::byte>>>;
        { logic.engine().self() } -> std::convertible_to<description>;
        { changing.update(d, now, out) } -> std::same_as<result<void>>;
    };

/// Returns the registries that other members announce, the most frequent first. Values that are no `is_registry_text`
/// are left out.
template <typename Logic>
[[nodiscard]] std::vector<std::string> announced_registries(Logic const& of) {
    std::vector<std::string_view> all;
    of.for_each_member([&](gossip::member_view const& m) {
        if (m.is_self() || !m.reachable()) return;
        auto const text = m.record().label_value(registry_label);
        if (text && is_registry_text(*text)) all.push_back(*text);
    });
    std::sort(all.begin(), all.end());
    std::vector<std::string> best;
    while (!all.empty() && best.size() < most_registries) {
        auto most = all.begin(), most_end = all.begin(); // the first of the longest runs of equal texts
        for (auto run = all.begin(), end = run; run != all.end(); run = end) {
            while (end != all.end() && *end == *run) ++end;
            if (end - run <= most_end - most) continue;
            most = run;
            most_end = end;
        }
        best.emplace_back(*most);
        all.erase(most, most_end);
    }
    return best;
}

/// Carries out the effect `discovery::read_announcement` of a strategy: returns the signed record of the node.
/// @par Errors
/// `unavailable` if the node does not run; `bad_option` if the challenge or its subject is too long
template <Announcing Logic>
[[nodiscard]] result<discovery::announcement> read_own_announcement(Logic const& of,
                                                                    discovery::read_announcement const& what) {
    using discovery::discovery_error;
    auto record = of.engine().plain_record();
    if (!of.running() || !record) return fail(discovery_error::unavailable, 0, "announcement");
    discovery::announcement made;
    made.record = std::move(*record);
    made.network = of.engine().network();
    if (!what.challenge.empty()) {
        auto const proof = of.engine().sign_challenge(what.challenge, what.subject);
        if (!proof) return fail(discovery_error::bad_option, proof.error().position(), "challenge");
        made.proof = *proof;
    }
    made.registries = announced_registries(of);
    return made;
}

/// Carries out the effect `discovery::use_registry` of a strategy: sets `registry_label` in the node's announcement, or
/// removes it if `text` is empty.
/// @par Errors
/// `unavailable` if the node does not run; `bad_option` if the text is no `is_registry_text`; those of
/// `gossip::engine_core::update`
template <Announcing Logic>
[[nodiscard]] result<void> announce_registry(Logic& of, std::string_view text, time_point now, gossip::outbox& out) {
    using discovery::discovery_error;
    if (!of.running() || of.engine().leaving()) return fail(discovery_error::unavailable, 0, "announcement");
    if (!text.empty() && !is_registry_text(text)) return fail(discovery_error::bad_option, 0, "registry");
    description changed = of.engine().self();
    if (changed.label_value(registry_label).value_or("") == text) return {};
    auto const edited = text.empty() ? erase_label(changed, registry_label) : set_label(changed, registry_label, text);
    if (!edited) return edited;
    return of.update(std::move(changed), now, out);
}

/// The node for which a `net::discovery_driver` runs its strategies. Without functions it runs them for no node.
struct announcing_node {
    std::function<result<discovery::announcement>(discovery::read_announcement const&)>
        read;                                                            ///< `read_own_announcement`
    std::function<result<void>(std::string_view registry)> use_registry; ///< `announce_registry`
    std::function<std::uint64_t()> incarnation;

    /// Returns true if there is a node.
    [[nodiscard]] explicit operator bool() const noexcept { return read && use_registry && incarnation; }
};

} // namespace node
PEERKIT_END_NAMESPACE

#endif
