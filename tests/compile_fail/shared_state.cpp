// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// check_mergeable_state names the functions that a type lacks.
// expect: peerkit: a shared state needs `std::string local_state\(\) const`
// expect: peerkit: a shared state needs `void merge\(byte_view update_or_state\)`
#include <peerkit/data/shared_state.hpp>

#include <string>

struct unshareable {};
struct shareable {
    [[nodiscard]] std::string local_state() const;
    void merge(peerkit::byte_view bytes);
};

#if PEERKIT_COMPILE_FAIL
static_assert(peerkit::data::check_mergeable_state<unshareable>());
#else
static_assert(peerkit::data::check_mergeable_state<shareable>());
#endif
