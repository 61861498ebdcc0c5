// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Archetype and example of AnnouncementHandler; docs/policies.md describes it.
#include <peerkit/gossip/announcement_handler.hpp>

#include <doctest/doctest.h>

#include <peerkit/gossip/engine.hpp>
#include <support/compiled_stage.hpp>

#include <string>
#include <utility>
#include <vector>

using namespace peerkit;

namespace {

/// The archetype: what the concept asks for and nothing besides.
class least_handler {
public:
    explicit least_handler(int) noexcept {}
    least_handler(least_handler&&) noexcept = default;
    least_handler& operator=(least_handler&&) = delete;

    gossip::verdict on_announcement(wire::record_view const&, gossip::announcement_context const&) noexcept {
        return gossip::verdict::accept;
    }
};
static_assert(gossip::AnnouncementHandler<least_handler>);
static_assert(gossip::check_announcement_handler<least_handler>());

/// Takes announcements of one site only, by the label "site".
class one_site {
public:
    explicit one_site(std::string site) : site_{std::move(site)} {}

    [[nodiscard]] peerkit::gossip::verdict on_announcement(peerkit::wire::record_view const& record,
                                                           peerkit::gossip::announcement_context const&) noexcept {
        auto const site = record.label_value("site");
        return site && *site == site_ ? peerkit::gossip::verdict::accept : peerkit::gossip::verdict::refuse;
    }

private:
    std::string site_;
};
static_assert(peerkit::gossip::check_announcement_handler<one_site>());

static_assert(gossip::check_announcement_handler<gossip::accept_announcements>());
static_assert(gossip::check_announcement_handler<gossip::allow_list>());
static_assert(gossip::check_announcement_handler<gossip::require_announced_source>());

// Each requirement is missing from a type of its own, and from that one alone.
struct pinned {
    pinned() = default;
    pinned(pinned&&) = delete;
    bool admits(node_id const&) const noexcept { return true; }
    gossip::verdict on_announcement(wire::record_view const&, gossip::announcement_context const&) noexcept {
        return gossip::verdict::accept;
    }
};
struct admits_nothing_said {
    gossip::verdict on_announcement(wire::record_view const&, gossip::announcement_context const&) noexcept {
        return gossip::verdict::accept;
    }
};
struct admits_may_throw : admits_nothing_said {
    bool admits(node_id const&) const { return true; }
};
struct no_verdict {
    bool admits(node_id const&) const noexcept { return true; }
};
struct verdict_is_bool : no_verdict {
    bool on_announcement(wire::record_view const&, gossip::announcement_context const&) noexcept { return true; }
};
static_assert(!gossip::AnnouncementHandler<pinned> && gossip::HasAdmits<pinned> && gossip::HasOnAnnouncement<pinned>);
static_assert(!gossip::HasAdmits<admits_nothing_said> && gossip::HasOnAnnouncement<admits_nothing_said>);
static_assert(!gossip::HasAdmits<admits_may_throw> && gossip::HasOnAnnouncement<admits_may_throw>);
static_assert(!gossip::HasOnAnnouncement<no_verdict> && gossip::HasAdmits<no_verdict>);
static_assert(!gossip::HasOnAnnouncement<verdict_is_bool> && !gossip::AnnouncementHandler<verdict_is_bool>);

// `admits` may be omitted, but one that the engine cannot call is never ignored.
struct admits_not_const : admits_nothing_said {
    bool admits(node_id const&) noexcept;
};
struct admits_short_id : admits_nothing_said {
    bool admits(short_id) const noexcept;
};
struct admits_returns_verdict : admits_nothing_said {
    gossip::verdict admits(node_id const&) const noexcept;
};
struct admits_overloaded : admits_nothing_said {
    bool admits(int) const noexcept;
    bool admits(node_id const&, int) const noexcept;
};
struct admits_template : admits_nothing_said {
    template <typename Id>
    bool admits(Id const&) const;
};
class admits_private : public admits_nothing_said {
    bool admits(node_id const&) const noexcept;
};
class admits_private_and_final final : public admits_nothing_said {
    bool admits(node_id const&) const noexcept;
};
struct admits_in_private_base : admits_nothing_said, private no_verdict {};
struct admits_in_two_bases : gossip::accept_announcements, no_verdict {};
struct admits_hides_the_default : gossip::accept_announcements {
    bool admits(node_id const&) const;
};
struct admits_is_a_flag : admits_nothing_said {
    bool admits = false;
};
template <typename... Handlers>
constexpr bool all_rejected = (!gossip::AnnouncementHandler<Handlers> && ...);
static_assert(all_rejected<admits_may_throw, admits_not_const, admits_short_id, admits_returns_verdict,
                           admits_overloaded, admits_template, admits_private, admits_private_and_final,
                           admits_in_private_base, admits_in_two_bases, admits_hides_the_default, admits_is_a_flag>);
static_assert(gossip::AnnouncementHandler<admits_nothing_said>);

template <typename Base>
struct refuses_everyone : Base {
    [[nodiscard]] bool admits(node_id const&) const noexcept { return false; }
};
struct declares_admits_all : admits_nothing_said {
    static constexpr bool admits_all = true;
    [[nodiscard]] bool admits(node_id const&) const noexcept { return true; }
};
struct refuses_statically final : gossip::accept_announcements {
    [[nodiscard]] static bool admits(node_id const&) noexcept { return false; }
};
struct clears_admits_all : gossip::accept_announcements {
    static constexpr bool admits_all = false;
};
struct inherits_admits : gossip::accept_announcements {};
static_assert(gossip::admits_every_node<gossip::accept_announcements>());
static_assert(gossip::admits_every_node<gossip::require_announced_source>());
static_assert(gossip::admits_every_node<inherits_admits>());
static_assert(declares_admits_all::admits_all && !gossip::admits_every_node<declares_admits_all>());
static_assert(!gossip::admits_every_node<clears_admits_all>());
static_assert(!gossip::admits_every_node<admits_nothing_said>());
static_assert(gossip::detail::accepts_every_record<gossip::accept_announcements> &&
              gossip::detail::accepts_every_record<gossip::allow_list> &&
              gossip::detail::accepts_every_record<refuses_statically>);
static_assert(!gossip::detail::accepts_every_record<gossip::require_announced_source> &&
              !gossip::detail::accepts_every_record<admits_nothing_said>);

template <typename Handler>
using stage_of = tests::basic_stage<gossip::engine<tests::fake_policies<Handler>>>;

template <typename Handler>
typename stage_of<Handler>::options quiet_options() {
    typename stage_of<Handler>::options o;
    o.tunables = tests::quiet();
    return o;
}

} // namespace

TEST_CASE("the engine runs on the archetype of an announcement handler") {
    stage_of<least_handler> s{quiet_options<least_handler>(), least_handler{1}};
    REQUIRE(s.start());
    tests::puppet& p = s.add_member(1);
    CHECK(s.state_of(p) == membership::member_state::alive);
}

TEST_CASE("a handler that asks for a label has members with that label only") {
    stage_of<one_site> s{quiet_options<one_site>(), one_site{"east"}};
    REQUIRE(s.start());
    tests::puppet& east = s.add(1);
    tests::puppet& west = s.add(2);
    tests::puppet& nowhere = s.add(3);
    east.self.labels = {{"site", "east"}};
    west.self.labels = {{"site", "west"}};
    for (tests::puppet* p : {&east, &west, &nowhere}) s.announce(*p);
    CHECK(s.state_of(east) == membership::member_state::alive);
    CHECK_FALSE(s.state_of(west).has_value());
    CHECK_FALSE(s.state_of(nowhere).has_value());
    CHECK(s.refused(gossip::gossip_error::refused_by_handler) == 2);
}

TEST_CASE_TEMPLATE("a derived handler's admits is called, whatever its base class says", Handler,
                   refuses_everyone<gossip::accept_announcements>, refuses_everyone<gossip::require_announced_source>,
                   refuses_everyone<declares_admits_all>, refuses_statically) {
    stage_of<Handler> s{quiet_options<Handler>(), Handler{}};
    REQUIRE(s.start());
    tests::puppet& stranger = s.add(1);
    s.announce(stranger);
    CHECK_FALSE(s.state_of(stranger).has_value());
    CHECK(s.refused(gossip::gossip_error::not_admitted) == 1);
}
