// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// check_announcement_handler names the requirement a type does not meet, and the page that explains it.
// expect: handler must be nothrow move constructible; see docs/policies\.md
// expect: handler's `admits` must be public and declared as `bool admits\(node_id const&\) const noexcept`; see docs
// expect: a final announcement handler needs a public `bool admits\(node_id const&\) const noexcept`
// expect: handler needs `verdict on_announcement\(wire::record_view const&, announcement_context const&\) noexcept`
// expect: handler replaces neither `admits` nor `on_announcement` of its base class
// expect: a node never calls `admit` or `on_announce`
#include <peerkit/gossip/announcement_handler.hpp>

using namespace peerkit;

struct pinned : gossip::accept_announcements {
    pinned() = default;
    pinned(pinned&&) = delete;
};
struct without_gate {
    gossip::verdict on_announcement(wire::record_view const&, gossip::announcement_context const&) noexcept;
};
struct throwing_gate : without_gate {
    bool admits(node_id const&) const;
};
struct final_without_gate final : without_gate {};
struct without_verdict {
    bool admits(node_id const&) const noexcept;
};
struct misspelt_only_function : gossip::accept_announcements {
    bool allows(node_id const&) const noexcept;
};
struct misspelt_second_function : without_gate {
    bool admit(node_id const&) const noexcept;
};

#if PEERKIT_COMPILE_FAIL
static_assert(gossip::check_announcement_handler<pinned>());
static_assert(gossip::check_announcement_handler<throwing_gate>());
static_assert(gossip::check_announcement_handler<final_without_gate>());
static_assert(gossip::check_announcement_handler<without_verdict>());
static_assert(gossip::check_announcement_handler<misspelt_only_function>());
static_assert(gossip::check_announcement_handler<misspelt_second_function>());
#else
static_assert(gossip::check_announcement_handler<without_gate>());
static_assert(gossip::check_announcement_handler<gossip::allow_list>());
static_assert(!gossip::AnnouncementHandler<pinned>);
#endif
