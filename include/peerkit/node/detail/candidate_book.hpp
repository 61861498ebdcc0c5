// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The list of nodes that a node knows and may contact.
#ifndef PEERKIT_NODE_DETAIL_CANDIDATE_BOOK_HPP
#define PEERKIT_NODE_DETAIL_CANDIDATE_BOOK_HPP

#include <peerkit/core/bounded_text.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/bounded_list.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/node/candidate_gate.hpp>
#include <peerkit/node/detail/candidate_table.hpp>
#include <peerkit/node/detail/known_candidate.hpp>
#include <peerkit/node/provenance_set.hpp>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace node {

/// Limits of a `candidate_book`.
struct book_bounds {
    std::size_t candidates = 1024; ///< greatest number of candidates
    std::size_t strangers = 256;   ///< of these, how many may be known only from sources of `trust::stranger`
    /// How long a candidate stays when a strategy does not report it any more. Name servers, for example, often return
    /// only a part of all addresses, and each time another one. Does not count for sources of `trust::user`.
    duration linger = std::chrono::minutes{3};
};

/// An address that a strategy reported and a `candidate_book` did not keep.
struct dropped_address {
    bounded_text<limits::name> name{};
    bounded_text<31> strategy{};
    ip_endpoint where{};
    drop_reason why{};
};

/// The candidates of one node: other nodes that it may contact, each with its addresses, their sources and the result
/// of the last attempt. Programs read it through `net::node::candidates` or `node_core::for_each_candidate`; the node
/// itself calls the functions that change it.
///
/// Candidates come from discovery (`take_answer`), from the host (`keep`), from the last run (`recall`) and from
/// members that announce themselves (`learn`). Two reports are about the same candidate if they have the same identity,
/// or if they share an address and their identities do not differ.
///
/// If the book is full, a new candidate replaces a less trusted one, or an equally trusted one that has never answered.
/// Pointers to candidates are valid until the next call that adds or removes some. Not thread safe.
///
/// @par Example
/// @code
/// logic.candidates().for_each([](node::known_candidate const& c) {
///     log(c.display_name(), c.sources.to_string(), to_string(c.last.what)); // "db1" "static+dns" "answered"
/// });
/// @endcode
class candidate_book {
public:
    /// Number of failed attempts after which another candidate can replace one that has never answered.
    static constexpr std::uint32_t hopeless = 3;
    /// The longest time to live that a source can give a candidate.
    static constexpr duration longest_life = std::chrono::hours{24};

    /// @param bounds   the limits
    /// @param hash_key a secret random number
    PEERKIT_DECL candidate_book(book_bounds const& bounds, std::uint64_t hash_key);

    /// The effect of `take_answer`.
    struct taken {
        std::size_t named = 0; ///< candidates that the strategies report now
        bool news = false;     ///< a candidate should be contacted at once
    };
    /// Replaces what the discovery strategies found last time. Candidates whose time to live or `book_bounds::linger`
    /// is not over stay.
    PEERKIT_DECL taken take_answer(std::span<discovery::candidate const> found, candidate_gate const& gate,
                                   time_point now);
    /// Adds a candidate of the host, which stays for good. Returns null if `gate` refuses all its addresses, or the
    /// book is full.
    PEERKIT_DECL known_candidate* keep(discovery::candidate const& c, candidate_gate const& gate, time_point now);
    /// The result of `learn`.
    struct learnt {
        known_candidate* entry = nullptr; ///< null if the gate refuses all its addresses, or the book is full
        bool is_new = false;              ///< there was no such candidate before
    };
    /// Adds a peer of an earlier run, which stays until it announces itself or leaves. Such peers take at most half of
    /// the book. Returns null if `gate` refuses all its addresses, or there is no room.
    PEERKIT_DECL known_candidate* recall(discovery::candidate const& c, known_candidate::service_list const& services,
                                         candidate_gate const& gate, time_point now);
    /// Adds a member with the addresses that it announces.
    /// @param id    the member
    /// @param where its addresses
    /// @param from  `provenance::inbound` or `provenance::gossip`
    /// @param gate  which addresses may be contacted
    /// @param now   the present time
    PEERKIT_DECL learnt learn(node_id const& id, std::span<ip_endpoint const> where, discovery::provenance from,
                              candidate_gate const& gate, time_point now);
    /// Removes a member that has left, unless the host or a strategy named it as well.
    PEERKIT_DECL void said_goodbye(node_id const& id);
    /// Makes a member that has left or died due by `when`, if the host named it. Returns whether it did.
    PEERKIT_DECL bool expect_return(node_id const& id, time_point when) noexcept;

    /// Notes that the engine has forgotten a dead member, so that its candidate is contacted again.
    PEERKIT_DECL void forgotten(node_id const& id, time_point now) noexcept;

    // When to contact each candidate.

    /// Returns when to contact a candidate.
    [[nodiscard]] time_point due(known_candidate const& entry) const noexcept { return table_.due(entry); }
    /// Sets when to contact a candidate.
    void set_due(known_candidate const& entry, time_point when) noexcept { table_.set_due(entry, when); }
    /// Returns when to contact the next candidate; `never` if there is none.
    [[nodiscard]] time_point next_due() const noexcept { return table_.next_due(); }
    /// Calls `f(known_candidate&)` for all candidates that should be contacted by now.
    template <typename F>
    void for_each_due(time_point now, F&& f) {
        table_.for_each_due(now, f);
    }

    // Results of attempts.

    /// Notes that a candidate was contacted at `where`.
    PEERKIT_DECL void called(known_candidate& entry, ip_endpoint const& where, time_point now) noexcept;
    /// Notes that the member `by` answered from `where`. Returns its candidate; null if none was contacted there.
    PEERKIT_DECL known_candidate* answered(ip_endpoint const& where, short_id by, time_point now) noexcept;
    /// Notes that an attempt at `where` failed.
    PEERKIT_DECL void refused(ip_endpoint const& where, error why, time_point now) noexcept;
    /// Gives a name that reverse DNS found to all candidates at this address that have none. Calls
    /// `told(known_candidate const&)` for each, and returns their number.
    template <typename F>
    std::size_t name(ip_address const& address, std::string_view text, F&& told) {
        std::size_t given = 0;
        table_.for_each([&](known_candidate& entry) {
            if (!entry.name.empty() || entry.places.front().where.address != address) return;
            entry.name = text.substr(0, limits::name);
            ++given;
            told(std::as_const(entry));
        });
        return given;
    }

    // The candidates.

    /// Returns the number of candidates.
    [[nodiscard]] std::size_t size() const noexcept { return table_.size(); }
    /// Returns the number of candidates that are known only from sources of `trust::stranger`.
    [[nodiscard]] std::size_t strangers() const noexcept { return table_.strangers(); }
    /// Returns the limits.
    [[nodiscard]] book_bounds const& bounds() const noexcept { return bounds_; }
    /// Returns the shortest time to live in the last answer of the strategies; nothing if there was none.
    [[nodiscard]] std::optional<duration> shortest_life() const noexcept { return shortest_life_; }
    /// Returns how many addresses were refused for this reason. For `no_room` and `evicted`: how many candidates.
    [[nodiscard]] PEERKIT_DECL std::uint64_t dropped(drop_reason why) const noexcept;
    /// Returns the addresses in the last answer of the strategies that were not kept, up to `book_bounds::candidates`.
    [[nodiscard]] std::span<dropped_address const> last_dropped() const noexcept { return last_dropped_; }
    /// Returns true if `matches(known_candidate const&)` holds for a candidate with this address.
    template <typename Predicate>
    [[nodiscard]] bool any_at(ip_endpoint const& where, Predicate matches) const noexcept {
        return table_.find_at(where, matches) != nullptr;
    }
    /// Returns the candidate with this identity or address; null if there is none.
    /// @{
    [[nodiscard]] known_candidate* find(node_id const& id) noexcept { return table_.find(id); }
    [[nodiscard]] known_candidate const* find(node_id const& id) const noexcept { return table_.find(id); }
    [[nodiscard]] known_candidate* find(ip_endpoint const& where) noexcept { return table_.find_at(where, anybody); }
    [[nodiscard]] PEERKIT_DECL known_candidate const* find(ip_endpoint const& where) const noexcept;
    /// @}
    /// Calls `f(known_candidate&)` for all candidates, in no particular order. `f` must not add or remove any.
    /// @{
    template <typename F>
    void for_each(F&& f) const {
        table_.for_each(f);
    }
    template <typename F>
    void for_each(F&& f) {
        table_.for_each(f);
    }
    /// @}

    /// Checks the internal state, for tests. Returns 0 if all is well, and a number from 41 to 48 otherwise.
    [[nodiscard]] PEERKIT_DECL int check_invariants() const noexcept;

private:
    using address_list = discovery::bounded_list<ip_endpoint, limits::addresses>;
    struct put_result {
        known_candidate* entry = nullptr;
        bool news = false;
        bool is_new = false; ///< there was no such candidate before
    };

    static constexpr auto anybody = [](known_candidate const&) { return true; };

    /// The candidate with this identity, or else one at these addresses that may have it.
    [[nodiscard]] PEERKIT_DECL known_candidate* find_for(node_id const& id, address_list const& places) noexcept;
    /// A candidate that was contacted there and has not answered yet.
    [[nodiscard]] PEERKIT_DECL known_candidate* find_called(ip_endpoint const& where) noexcept;
    [[nodiscard]] PEERKIT_DECL static known_place* place_of(known_candidate& entry, ip_endpoint const& where) noexcept;

    /// `kept`: the source does not report again, so the candidate stays.
    PEERKIT_DECL put_result put(discovery::candidate const& c, candidate_gate const& gate, bool kept, time_point now);
    /// True if the address is new to the candidate.
    PEERKIT_DECL bool put_place(known_candidate& entry, ip_endpoint const& where, discovery::candidate const& c,
                                bool kept, time_point now);
    /// Drops the least trusted address if it is less so than this. False if it is not.
    PEERKIT_DECL bool drop_place(known_candidate& entry, trust than);
    /// Name and presence: those of the most trusted source, the latest among equals.
    /// True if the source reports that it is online again: it is then contacted at once.
    PEERKIT_DECL bool describe(known_candidate& entry, discovery::candidate const& c, trust standing, bool kept);
    /// Merges other candidates that turn out to be the same one: they share an address, and their identities do not
    /// differ.
    PEERKIT_DECL void absorb(known_candidate& into);
    PEERKIT_DECL void merge(known_candidate& from, known_candidate& into);
    /// Removes the addresses that are known from members or an earlier run, except `but`. May leave it without any.
    PEERKIT_DECL void forget_learnt(known_candidate& entry, address_list const& but);

    /// Removes `stored` from its sources now that it has announced itself, unless there would be too many from sources
    /// of `trust::stranger`.
    PEERKIT_DECL void forget_earlier_life(known_candidate& entry);

    /// Removes the addresses that the strategies do not report any more. True if they still report the candidate.
    PEERKIT_DECL bool retire(known_candidate& entry, time_point now);

    [[nodiscard]] PEERKIT_DECL bool make_room(trust standing, time_point now);
    [[nodiscard]] PEERKIT_DECL static bool gives_way(known_candidate const& entry, trust to) noexcept;
    PEERKIT_DECL void count(drop_reason why) noexcept;
    PEERKIT_DECL void note_dropped(discovery::candidate const& c, ip_endpoint const& where, drop_reason why);

    book_bounds bounds_;
    candidate_table table_;
    std::size_t recalled_ = 0; ///< candidates made by `recall`
    std::uint32_t answer_ = 0;
    std::optional<duration> shortest_life_;
    std::array<time_point, 3> look_again_{};
    std::array<std::uint64_t, drop_reason_count> drops_{};
    std::vector<dropped_address> last_dropped_;
};

} // namespace node
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/detail/candidate_book.ipp>
#endif

#endif
