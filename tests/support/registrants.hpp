// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Nodes that register, for the tests of the registry floor: numbered identities, their announcements, rows of them.
#ifndef PEERKIT_TESTS_SUPPORT_REGISTRANTS_HPP
#define PEERKIT_TESTS_SUPPORT_REGISTRANTS_HPP

#include <peerkit/core/description.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/crypto/detail/signed_record.hpp>
#include <peerkit/crypto/fake.hpp>
#include <peerkit/registry/node_row.hpp>
#include <peerkit/registry/request.hpp>
#include <peerkit/registry_server/detail/admission.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace tests {

/// What nodes call a registry that has no address.
inline constexpr peerkit::endpoint registry_name{peerkit::ip_address::v4(192, 0, 2, 80), 8000};

/// Signs a challenge for the node that registers.
/// @par Errors
/// Those of `crypto::sign_challenge`.
template <peerkit::crypto::SigningSigns Signer>
[[nodiscard]] peerkit::result<void> answer_challenge(peerkit::registry::registration& asked,
                                                     peerkit::registry::challenge_bytes const& challenge,
                                                     Signer const& who, peerkit::network_id const& network) {
    auto const proof = peerkit::crypto::sign_challenge(who, network, challenge, subject_of(asked));
    if (!proof) return peerkit::fail(proof.error());
    asked.challenge = challenge;
    asked.proof.assign(proof->begin(), proof->end());
    return {};
}

/// Node number `n`: its key follows from the number, its name is "node<n>" unless said otherwise.
struct registrant {
    explicit registrant(std::uint64_t n)
        : identity{n}, me{.name = "node" + std::to_string(n), .gossip_port = 9000, .roles = {"worker"}} {
        me.addresses = {{peerkit::ip_address::v4(10, 0, static_cast<std::uint8_t>(n >> 8U & 0xffU),
                                                 static_cast<std::uint8_t>(n & 0xffU)),
                         0, peerkit::address_kind::local}};
    }
    registrant named(std::string name) const {
        registrant other = *this;
        other.me.name = std::move(name);
        return other;
    }
    registrant at_incarnation(std::uint64_t number) const {
        registrant other = *this;
        other.incarnation = number;
        return other;
    }

    [[nodiscard]] peerkit::node_id id() const { return identity.id(); }
    [[nodiscard]] std::vector<std::byte> record(bool left = false) const {
        std::array<std::byte, peerkit::limits::record> room{};
        auto const made = peerkit::crypto::sign_record(identity, network, me, incarnation, left, room);
        if (!made) return {};
        return {made->bytes().begin(), made->bytes().end()};
    }
    /// Without a proof. The registry is called `registry_name`.
    [[nodiscard]] peerkit::registry::registration asks(std::string domain = "example.test") const {
        peerkit::registry::registration asked;
        asked.record = record();
        asked.registry = registry_name.to_string();
        asked.domain = std::move(domain);
        return asked;
    }
    void prove(peerkit::registry::registration& asked, peerkit::registry::challenge_bytes const& challenge) const {
        if (!answer_challenge(asked, challenge, identity, network)) asked.proof.clear();
    }
    [[nodiscard]] peerkit::registry::node_row row(std::uint64_t version = 0,
                                                  std::string domain = "example.test") const {
        peerkit::registry::node_row made{
            .id = id(), .record = record(), .domain = std::move(domain), .version = version};
        made.lease.bytes[0] = std::byte{1};
        return made;
    }

    peerkit::crypto::fake_identity identity;
    peerkit::description me;
    std::uint64_t incarnation = 1;
    peerkit::network_id network{};
};

/// A lease for those that need one.
[[nodiscard]] inline peerkit::registry::lease_id lease_number(unsigned char n) {
    peerkit::registry::lease_id made;
    made.bytes.fill(std::byte{n});
    return made;
}

/// What node 1 sends, with every field that is stored.
[[nodiscard]] inline peerkit::registry::registration full_registration() {
    peerkit::registry::registration asked = registrant{1}.asks();
    asked.registry = "[2001:db8::1]:8000";
    asked.found_by = "dns+mdns";
    asked.lease = lease_number(7);
    return asked;
}

} // namespace tests

#endif
