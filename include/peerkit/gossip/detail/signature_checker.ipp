// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of gossip/detail/signature_checker.hpp.
#ifndef PEERKIT_GOSSIP_DETAIL_SIGNATURE_CHECKER_IPP
#define PEERKIT_GOSSIP_DETAIL_SIGNATURE_CHECKER_IPP

#include <peerkit/crypto/detail/signed_record.hpp>
#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/detail/signature_checker.hpp>

#include <array>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// Calls `f(byte_view)` with whoever pays for a message: the authenticated sender, or else the source address.
template <typename F>
auto with_payer(origin const& from, F&& f) {
    if (!from.proven()) return f(from.source.address.bytes());
    std::array<std::byte, sizeof(std::uint64_t)> member{};
    store_big(member.data(), static_cast<std::uint64_t>(from.sender));
    return f(byte_view{member});
}

PEERKIT_DECL bool signature_checker::try_spend(origin const& from, shared_bucket& budget, time_point now) noexcept {
    return with_payer(from, [&](byte_view payer) { return budgets_.take(payer, now, budget); });
}

PEERKIT_DECL bool signature_checker::verify(context node, origin const& from, shared_bucket& budget,
                                            node_id const& signer, std::string_view domain, byte_view bytes,
                                            byte_view signature) {
    return may_verify(node, from, budget) &&
           count_outcome(node, from, is_valid(node, signer, domain, bytes, signature));
}

PEERKIT_DECL bool signature_checker::verify(context node, wire::record_view const& record, origin const& from,
                                            packet_notes& said) {
    // A member that answers this node gets one check beyond the limit, because it may be refuting its death.
    bool const asked = said.answered && from.sender == record.short_id() && !std::exchange(said.heard_out, true);
    return (asked || may_verify(node, from, budgets_.records())) && count_outcome(node, from, is_valid(node, record));
}

PEERKIT_DECL bool signature_checker::is_valid(const_context node, node_id const& signer, std::string_view domain,
                                              byte_view bytes, byte_view signature) {
    byte_view const text = crypto::detail::bytes_to_sign(domain, node.self().network(), bytes, buffer_);
    return node.policies().verify(signer, text, signature);
}

PEERKIT_DECL bool signature_checker::is_valid(const_context node, wire::record_view const& record) {
    byte_view const part = record.unsigned_part();
    return is_valid(node, record.id(), crypto::detail::announcement_domain_of(part), part, record.signature());
}

PEERKIT_DECL bool signature_checker::may_verify(context node, origin const& from, shared_bucket& budget) noexcept {
    if (try_spend(from, budget, node.now())) return true;
    node.refuse(gossip_error::verify_over_budget);
    return false;
}

PEERKIT_DECL bool signature_checker::count_outcome(context node, origin const& from, bool valid) noexcept {
    ++node.counters().signatures_checked;
    if (valid) return true;
    with_payer(from, [&](byte_view payer) { budgets_.forged(payer, node.now()); });
    node.refuse(gossip_error::bad_signature);
    return false;
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
