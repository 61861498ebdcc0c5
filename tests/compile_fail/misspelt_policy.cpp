// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A class that is derived from a built-in policy has to replace one of its members.
// expect: this failure detector replaces no member of its base class
// expect: this anti-entropy policy replaces no function of its base class
#include <peerkit/gossip/anti_entropy.hpp>
#include <peerkit/gossip/corroborated.hpp>
#include <peerkit/gossip/heartbeat.hpp>

using namespace peerkit;

struct misspelt_detector : gossip::corroborated {
    [[nodiscard]] duration periode(gossip::tunables const&) const noexcept;
};
struct misspelt_anti_entropy : gossip::digest_ranges {
    [[nodiscard]] duration interval(duration, std::size_t) const noexcept;
};
struct longer_silence : gossip::heartbeat {
    static constexpr unsigned silence = 9;
};
struct open_accuser : gossip::corroborated {
    static constexpr gossip::detector_traits traits{};
};
struct named_open_accuser : open_accuser {};

#if PEERKIT_COMPILE_FAIL
static_assert(gossip::check_failure_detector<misspelt_detector>());
static_assert(gossip::check_anti_entropy<misspelt_anti_entropy>());
#else
static_assert(gossip::check_failure_detector<longer_silence>());
static_assert(gossip::check_failure_detector<named_open_accuser>());
#endif
