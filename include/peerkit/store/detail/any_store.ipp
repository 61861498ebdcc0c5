// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of store/any_store.hpp.
#ifndef PEERKIT_STORE_DETAIL_ANY_STORE_IPP
#define PEERKIT_STORE_DETAIL_ANY_STORE_IPP

#include <peerkit/store/any_store.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace store {

PEERKIT_DECL result<void> any_store::claim() noexcept {
    if (!held_) return {};
    return guarded<result<void>>([&] { return held_->claim(); });
}

PEERKIT_DECL result<loaded_state> any_store::load() noexcept {
    if (!held_) return loaded_state{};
    return guarded<result<loaded_state>>([&] { return held_->load(); });
}

PEERKIT_DECL result<void> any_store::save(stored_state const& state) noexcept {
    if (!held_) return {};
    return guarded<result<void>>([&] { return held_->save(state); });
}

} // namespace store
PEERKIT_END_NAMESPACE

#endif
