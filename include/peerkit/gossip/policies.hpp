// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The set of policies that a node is compiled with.
#ifndef PEERKIT_GOSSIP_POLICIES_HPP
#define PEERKIT_GOSSIP_POLICIES_HPP

#include <peerkit/core/rng.hpp>
#include <peerkit/crypto/sealing.hpp>
#include <peerkit/crypto/signing.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/announcement_handler.hpp>
#include <peerkit/gossip/anti_entropy.hpp>
#include <peerkit/gossip/corroborated.hpp>
#include <peerkit/gossip/detector.hpp>
#include <peerkit/gossip/peer_selection.hpp>
#include <peerkit/wire/compression.hpp>

#include <type_traits>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {
namespace detail {

/// An invalid policy stops the build. `Previous` then stands in for it, so that no pages of further errors follow.
template <bool IsValid, typename Policy, typename Previous>
struct checked_policy {
    static_assert(IsValid, "peerkit: this policy is invalid; see the first error");
    using type = std::conditional_t<IsValid, Policy, Previous>;
};
template <bool IsValid, typename Policy, typename Previous>
using valid_or = typename checked_policy<IsValid, Policy, Previous>::type;

} // namespace detail

/// The policies of a node, as the template argument of `net::basic_node`, `node::node_logic` and `gossip::engine`. The
/// first three have no default. `net::node` and `net::open_node` are made with the usual policies.
///
/// @par Example
/// @code
/// using usual = gossip::policies<crypto::ed25519_identity, crypto::xchacha_sealing, crypto::secure_rng>;
/// using listed = usual::with_announcements<gossip::allow_list>; // only listed nodes may join
/// using memberlist_like = usual::with_detector<gossip::lifeguard>::with_anti_entropy<gossip::full_state>;
/// @endcode
///
/// @tparam Signing       identity and signatures of the node
/// @tparam Sealing       encryption of packets
/// @tparam Random        random numbers
/// @tparam Announcements which nodes may be members
/// @tparam Repair        how members compare and exchange what they know
/// @tparam Detector      how failed members are detected
/// @tparam Compression   compression of large packets
/// @tparam Selection     which members a node gossips with
template <crypto::Signing Signing, crypto::FrameSealing Sealing, Rng Random,
          AnnouncementHandler Announcements = accept_announcements, AntiEntropy Repair = digest_ranges,
          FailureDetector Detector = corroborated, wire::Compression Compression = wire::no_compression,
          PeerSelection Selection = uniform_peers>
struct policies {
    using signing = Signing;
    using sealing = Sealing;
    using rng = Random;
    using announcements = Announcements;
    using anti_entropy = Repair;
    using detector = Detector;
    using compression = Compression;
    using peer_selection = Selection;

    // The checkers stand in for the concepts, so that the compiler's first error names the missing member.

    /// The same policies with another announcement handler.
    template <typename Other>
        requires(check_announcement_handler<Other>())
    using with_announcements =
        policies<Signing, Sealing, Random, detail::valid_or<AnnouncementHandler<Other>, Other, Announcements>, Repair,
                 Detector, Compression, Selection>;
    /// The same policies with another way of repair.
    template <typename Other>
        requires(check_anti_entropy<Other>())
    using with_anti_entropy =
        policies<Signing, Sealing, Random, Announcements, detail::valid_or<AntiEntropy<Other>, Other, Repair>, Detector,
                 Compression, Selection>;
    /// The same policies with another failure detector.
    template <typename Other>
        requires(check_failure_detector<Other>())
    using with_detector = policies<Signing, Sealing, Random, Announcements, Repair,
                                   detail::valid_or<FailureDetector<Other>, Other, Detector>, Compression, Selection>;
    /// The same policies with another compression.
    template <typename Other>
        requires(wire::check_compression<Other>())
    using with_compression = policies<Signing, Sealing, Random, Announcements, Repair, Detector,
                                      detail::valid_or<wire::Compression<Other>, Other, Compression>, Selection>;
    /// The same policies with another peer selection.
    template <typename Other>
        requires(check_peer_selection<Other>())
    using with_peer_selection = policies<Signing, Sealing, Random, Announcements, Repair, Detector, Compression,
                                         detail::valid_or<PeerSelection<Other>, Other, Selection>>;
};

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
