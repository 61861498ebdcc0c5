// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Queries that select members by name, role, capability, service, labels, entries or a function.
#ifndef PEERKIT_GOSSIP_MEMBER_QUERY_HPP
#define PEERKIT_GOSSIP_MEMBER_QUERY_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/description.hpp>
#include <peerkit/core/detail/name_list.hpp>
#include <peerkit/core/label_filter.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_table.hpp>
#include <peerkit/gossip/member_view.hpp>
#include <peerkit/wire/record.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <type_traits>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// The type of a function that selects members. It must not change the node.
using member_predicate = std::function<bool(member_view const&)>;

namespace detail {

struct no_such_field;
template <typename Value>
struct refuse_field {
    static_assert(std::is_same_v<Value, no_such_field>,
                  "peerkit: a member_query has no such field; it has, in this order: name, role, "
                  "capability, service, passing, labels, others, departed, unsuspected, stable, entry, where");
    using type = void;
};

/// The type of fields that users write by mistake. g++ would only say that it cannot convert the braces.
struct no_such_field {
    no_such_field() = default;
    template <typename Value>
    no_such_field(Value const&, typename refuse_field<Value>::type* = nullptr); // NOLINT: converts on purpose
};

/// Refers to a value from which a `T` can be made.
template <typename T>
class source_of {
public:
    source_of() = default;
    template <typename Value>
        requires(std::is_object_v<Value> && std::is_convertible_v<Value const&, T>)
    source_of(Value const& value) noexcept // NOLINT: converts on purpose
        : value_{std::addressof(value)}, make_{[](void const* from) -> T { return *static_cast<Value const*>(from); }} {
    }

    [[nodiscard]] T copy() const { return make_ == nullptr ? T{} : make_(value_); }

private:
    void const* value_ = nullptr;
    T (*make_)(void const*) = nullptr;
};

} // namespace detail

struct query_argument;

/// Selects members. A member matches if it fits every field that is not empty. A default `member_query` matches all
/// members that are alive or suspected, this node included. Queries can be kept and used again.
///
/// `name`, `role`, `capability` and `service` are lists as `in_name_list` reads them: `db1`, `db1,db2` or `db*`.
///
/// @par Example
/// @code
/// gossip::member_query databases{.service = "sql", .passing = true, .others = true};
/// databases.labels = label_filter::parse("zone=a").value();
/// for (net::member_info const& m : node.members(databases)) log(m.about.name);
/// auto const ready = node.ids({.entry = "shard/7=ready"});
/// auto const close = node.ids({.where = [](gossip::member_view const& m) {
///     return m.round_trip() && m.round_trip()->smoothed < 5ms;
/// }});
/// @endcode
struct member_query {
    std::string name{}; ///< several members may have one name
    std::string role{};
    std::string capability{};
    std::string service{}; ///< the member offers a service of this name
    bool passing = false;  ///< the health of this service is `passing`; without `service`, that of any service
    label_filter labels{};
    bool others = false;      ///< leave out this node
    bool departed = false;    ///< include members that died or left and are still remembered
    bool unsuspected = false; ///< leave out suspected members
    bool stable = false;      ///< leave out members that stall, flap or lose most packets; see `impairment`
    std::string entry{};      ///< `KEY`: the member has an entry with this key; `KEY=VALUE`: and with this value
    member_predicate where{}; ///< called for the members that fit all other fields

    /// @cond
    detail::no_such_field names{}, roles{}, capabilities{}, services{}, entries{}, label{}, tag{}, tags{}, state{};
    /// @endcond

    /// Returns true if the member matches.
    [[nodiscard]] PEERKIT_DECL bool matches(member_view const& m) const;

    /// Passes this query to a function that the caller awaits.
    [[nodiscard]] PEERKIT_DECL operator query_argument() const& noexcept; // NOLINT: converts on purpose
#if defined(__GNUC__) && !defined(__clang__) && __GNUC__ < 13
    /// @cond
    [[deprecated("g++ 12 destroys a temporary member_query twice within co_await; write only the braces, or keep the "
                 "query in a variable")]] operator query_argument() const&& noexcept;
    /// @endcond
#endif

private:
    [[nodiscard]] PEERKIT_DECL bool offers(wire::record_view const& record) const noexcept;
    [[nodiscard]] PEERKIT_DECL bool has_entry(member_view const& m) const noexcept;
};

/// The query parameter of functions that the caller awaits. Pass a `member_query`, or write its fields in braces. It
/// only refers to its values, so do not keep it in a variable.
///
/// It exists because g++ 12 destroys an aggregate twice if it is made within a `co_await` expression. This one owns
/// nothing, so that does no harm.
/// @par Example
/// @code
/// auto const answers = co_await node.request_all({.role = "worker", .others = true}, "load", "", 1s);
/// @endcode
struct query_argument {
    /// The fields of `member_query`.
    /// @{
    std::string_view name{};
    std::string_view role{};
    std::string_view capability{};
    std::string_view service{};
    bool passing = false;
    detail::source_of<label_filter> labels{};
    bool others = false;
    bool departed = false;
    bool unsuspected = false;
    bool stable = false;
    std::string_view entry{};
    detail::source_of<member_predicate> where{};
    /// @}

    /// @cond
    detail::no_such_field names{}, roles{}, capabilities{}, services{}, entries{}, label{}, tag{}, tags{}, state{};
    /// @endcond

    /// Returns a query that owns its values.
    [[nodiscard]] PEERKIT_DECL member_query copy() const;
};

#if defined(__GNUC__) && !defined(__clang__) && __GNUC__ < 13
/// @cond
inline member_query::operator query_argument() const&& noexcept { return *this; }
/// @endcond
#endif

/// Finds the nearest of many members. Programs call `engine_core::for_each_nearest` or `net::node::nearest` instead.
///
/// Members that are alive come first, because a suspected member may not answer. Each group is sorted by round trip
/// time; members without a measured one follow, sorted by short id. Allocates no memory.
///
/// @par Example
/// @code
/// gossip::nearest_members three{3};
/// for (membership::slot at = 0; at < rows.size(); ++at) three.show(at, rows[at]);
/// three.for_each([](membership::slot at) { log(at); });
/// @endcode
class nearest_members {
public:
    static constexpr std::size_t most = 64;

    /// @param count how many members to keep; more than `most` counts as `most`
    PEERKIT_DECL explicit nearest_members(std::size_t count) noexcept;

    /// Takes the member in row `at` if it is one of the nearest so far.
    PEERKIT_DECL void show(membership::slot at, member_view const& m) noexcept;
    /// Calls `f(membership::slot)` for each of them, nearest first.
    template <typename F>
    void for_each(F&& f) const {
        for (std::size_t i = 0; i < size_; ++i) f(kept_[i].at);
    }

private:
    struct entry {
        bool doubtful = false; ///< suspected, dead or gone
        duration trip{};
        short_id key{};
        membership::slot at = membership::no_slot;
        [[nodiscard]] friend bool operator<(entry const& left, entry const& right) noexcept {
            if (left.doubtful != right.doubtful) return right.doubtful;
            return left.trip != right.trip ? left.trip < right.trip : left.key < right.key;
        }
    };

    std::array<entry, most> kept_{};
    std::size_t size_ = 0;
    std::size_t room_;
};

} // namespace gossip
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/detail/member_query.ipp>
#endif

#endif
