// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Asks the members whether they admit everyone who is about to get a new network key.
#ifndef PEERKIT_NODE_IO_RECIPIENT_CHECK_HPP
#define PEERKIT_NODE_IO_RECIPIENT_CHECK_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/wire/detail/key_message.hpp>

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <span>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Gives every live member a veto over the recipients of a key, because the key operator's own access lists may be
/// missing or stale. A key query ends with the ids of recipients, and the response with the first one that the member
/// does not admit. Invariant: while `is_clear()`, every live member that responds has accepted every recipient.
class recipient_check {
public:
    struct query {
        node_id to;
        std::vector<std::byte> payload;
    };
    struct objection {
        node_id member;
        node_id excluded;
    };

    /// Sets the other live members. Each is both a recipient and a witness.
    void see(std::span<node_id const> live) {
        for (auto& [id, state] : witnesses_) state.is_live = false;
        for (node_id const& id : live) {
            auto const [position, is_new] = witnesses_.try_emplace(id);
            if (is_new) recipients_.push_back(id);
            position->second.is_live = true;
        }
    }
    /// Returns the queries that are due. Pass the outcome of each to `on_response`.
    [[nodiscard]] std::vector<query> next() {
        std::vector<query> due;
        for (auto& [id, state] : witnesses_) {
            if (in_flight_ == max_in_flight) break;
            if (!is_awaited(state) || state.asked != 0) continue;
            state.asked = std::min(recipients_.size() - state.accepted, max_ids_per_query);
            std::vector<std::byte> payload(query_header_size);
            byte_writer writer{payload};
            wire::key_request{}.write(writer);
            for (node_id const& recipient : std::span{recipients_}.subspan(state.accepted, state.asked))
                payload.insert(payload.end(), recipient.bytes.begin(), recipient.bytes.end());
            due.push_back({id, std::move(payload)});
            ++in_flight_;
        }
        return due;
    }
    void on_response(node_id const& from, result<std::vector<std::byte>> const& response) {
        witness& state = witnesses_[from];
        std::size_t const asked = std::exchange(state.asked, 0);
        --in_flight_;
        state.failures = response ? 0 : state.failures + 1;
        if (!response) return;
        if (response->size() < wire::key_answer::size + node_id::size)
            state.accepted += asked;
        else
            objection_ = {from,
                          node_id::from_bytes(byte_view{*response}.subspan(wire::key_answer::size, node_id::size))};
    }
    /// A member that has answered another request gets its veto back, however often it has failed before.
    void on_sign_of_life(node_id const& from) noexcept {
        if (auto const found = witnesses_.find(from); found != witnesses_.end()) found->second.failures = 0;
    }

    [[nodiscard]] bool is_clear() const noexcept {
        return !objection_ &&
               std::ranges::none_of(witnesses_, [this](auto const& item) { return is_awaited(item.second); });
    }
    [[nodiscard]] std::optional<objection> const& first_objection() const noexcept { return objection_; }

    /// The member's side: completes the `response` to a key request. Only key operators learn anything.
    template <typename Admits>
    static void append_objection(byte_view request, std::vector<std::byte>& response, Admits const& admits) {
        auto const parsed = wire::key_request::parse(request);
        auto const answer = wire::key_answer::parse(response);
        if (!parsed || !parsed->keys.empty() || !answer || answer->status != wire::key_status::done) return;
        for (std::size_t at = query_header_size; at + node_id::size <= request.size(); at += node_id::size) {
            node_id const id = node_id::from_bytes(request.subspan(at, node_id::size));
            if (admits(id)) continue;
            response.insert(response.end(), id.bytes.begin(), id.bytes.end());
            return;
        }
    }

private:
    struct witness {
        std::size_t accepted = 0; ///< how many of `recipients_`, from the first
        std::size_t asked = 0;    ///< how many more the query in flight names
        unsigned failures = 0;    ///< in a row
        bool is_live = false;
    };

    static constexpr std::size_t query_header_size = 10; ///< a `wire::key_request` without keys
    static constexpr std::size_t max_ids_per_query = 1000;
    static constexpr std::size_t max_in_flight = 32;
    /// An unresponsive member must not block the rotation, which may be meant to lock it out.
    static constexpr unsigned max_failures = 2;

    [[nodiscard]] bool is_awaited(witness const& state) const noexcept {
        return state.is_live && state.failures < max_failures && state.accepted < recipients_.size();
    }

    std::vector<node_id> recipients_; ///< in order of appearance
    std::map<node_id, witness> witnesses_;
    std::size_t in_flight_ = 0;
    std::optional<objection> objection_;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
