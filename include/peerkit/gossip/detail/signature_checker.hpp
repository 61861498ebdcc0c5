// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Signature verification, charged to the sender.
#ifndef PEERKIT_GOSSIP_DETAIL_SIGNATURE_CHECKER_HPP
#define PEERKIT_GOSSIP_DETAIL_SIGNATURE_CHECKER_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/crypto/detail/signed_bytes.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/budget.hpp>
#include <peerkit/gossip/detail/engine_view.hpp>
#include <peerkit/gossip/detail/local_node.hpp>
#include <peerkit/wire/record.hpp>

#include <cstdint>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// Verifies the signatures of records, entries and broadcasts under a rate limit.
///
/// Verification is the most expensive work that another node can cause. It is charged to the member that sent the
/// message, or to the source address if the sender is unauthenticated, so no sender can use up the others' share.
class signature_checker : component<policy_calls> {
public:
    signature_checker(tunables const& config, std::uint64_t seed) : budgets_{config.verifies_per_second, seed} {}

    /// Takes one token from the sender's own allowance and from `budget`. Returns false if it is over the limit.
    [[nodiscard]] PEERKIT_DECL bool try_spend(origin const& from, shared_bucket& budget, time_point now) noexcept;

    /// @name Rate-limited verification
    /// These count the reason for a failure, and penalise the sender of a forgery.
    /// @{
    [[nodiscard]] PEERKIT_DECL bool verify(context node, origin const& from, shared_bucket& budget,
                                           node_id const& signer, std::string_view domain, byte_view bytes,
                                           byte_view signature);
    [[nodiscard]] PEERKIT_DECL bool verify(context node, wire::record_view const& record, origin const& from,
                                           packet_notes& said);
    /// @}

    /// @name Verification without a limit
    /// A signature is valid for one network and for the purpose that `domain` names.
    /// @{
    [[nodiscard]] PEERKIT_DECL bool is_valid(const_context node, node_id const& signer, std::string_view domain,
                                             byte_view bytes, byte_view signature);
    [[nodiscard]] PEERKIT_DECL bool is_valid(const_context node, wire::record_view const& record);
    /// @}

    /// Scratch space for the bytes to sign or verify.
    [[nodiscard]] crypto::signing_room& buffer() noexcept { return buffer_; }

private:
    [[nodiscard]] PEERKIT_DECL bool may_verify(context node, origin const& from, shared_bucket& budget) noexcept;
    [[nodiscard]] PEERKIT_DECL bool count_outcome(context node, origin const& from, bool valid) noexcept;

    verify_budget budgets_;
    crypto::signing_room buffer_;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
