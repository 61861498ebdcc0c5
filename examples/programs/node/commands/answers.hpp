// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reads what a node answers to commands.
#ifndef PEERKIT_NODE_ANSWERS_HPP
#define PEERKIT_NODE_ANSWERS_HPP

#include "api_client.hpp"

#include <peerkit/core/description.hpp>

#include <simdjson.h>

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace node_program {

/// The value behind `key`, or `missing` if there is none of that type.
template <typename T>
T field_of(simdjson::dom::element const& object, std::string_view key, T missing = {}) {
    T found{};
    return object[key].get(found) == simdjson::SUCCESS ? found : missing;
}
inline std::string text_of(simdjson::dom::element const& object, std::string_view key) {
    return std::string{field_of<std::string_view>(object, key)};
}
inline std::uint64_t number_of(simdjson::dom::element const& object, std::string_view key) {
    return field_of<std::uint64_t>(object, key);
}

/// The elements of the list behind `key`; none if there is no such list.
std::vector<simdjson::dom::element> list_in(simdjson::dom::element const& object, std::string_view key);
/// The same for a list of texts.
std::vector<std::string> texts_in(simdjson::dom::element const& object, std::string_view key);

/// The time behind `key` of a member or service: "5 min", or "at least 5 min" if the node did not see it begin.
std::string age_of(simdjson::dom::element const& object, std::string_view key);

/// The labels of a member.
std::vector<peerkit::label> labels_in(simdjson::dom::element const& member);

/// What a node answers to a request.
class node_answer {
public:
    /// @throws refusal with the reason that the node gives; the status 503 is an answer
    node_answer(api_target const& api, std::string const& path, api_parameters const& parameters = {})
        : node_answer{api.where, ask(api, path, parameters)} {}
    node_answer(std::string const& api, api_reply reply);

    [[nodiscard]] bool ok() const { return reply_.status == 200; }
    [[nodiscard]] std::string const& document() const { return reply_.document; }
    [[nodiscard]] simdjson::dom::element const& root() const { return root_; }
    [[nodiscard]] std::vector<simdjson::dom::element> list(std::string_view key) const { return list_in(root_, key); }

private:
    api_reply reply_;
    simdjson::dom::parser parser_;
    simdjson::dom::element root_;
};

/// Returns the node's health, without its lists of members and candidates. @throws refusal
inline node_answer health_summary(api_target const& api) { return {api.where, ask_minimal(api, "/health")}; }

/// A member as another one reports it.
struct known_member {
    std::string id, name, state;
    std::string api;                            ///< ADDRESS:PORT; empty: it has none
    std::optional<std::uint64_t> round_trip_us; ///< of the node that was asked
    bool self = false;                          ///< the node that was asked
    bool revoked = false;
    bool replaced = false; ///< a later member has its name and address
};
known_member member_of(simdjson::dom::element const& member);

/// What the node at `api` advertises, without the health of its services. @throws refusal
peerkit::description own_description(api_target const& api);

/// The members that the node at `api` knows and that match the parameters of /members. @throws refusal
std::vector<known_member> known_members(api_target const& api, api_parameters const& filter);
/// The members in any state that have this name, or else those whose id begins so. @throws refusal
std::vector<known_member> members_called(api_target const& api, std::string const& text);
/// The one with this name, or whose id begins so. @throws refusal if there is none, or several
known_member find_member(std::vector<known_member> const& among, std::string const& text);

/// Ids of the network keys that the node at `api` has. @throws refusal
std::string keys_at(api_target const& api);

/// Queries members through the node at `api`, and returns the responses by member id. It is empty if the node does not
/// let this client send queries.
std::map<std::string, std::string> collect_responses(api_target const& api, std::string const& topic,
                                                     std::string const& payload = {},
                                                     api_parameters const& filter = {});

/// Counts the members that answer. The node that is asked asks itself as well, and counts apart.
class tally {
public:
    /// @param api of the node that is asked
    explicit tally(api_target const& api);

    void add(simdjson::dom::element const& line, bool has_answered);
    [[nodiscard]] bool is_self(simdjson::dom::element const& line) const { return text_of(line, "id") == own_id_; }
    [[nodiscard]] bool self_answered() const noexcept { return self_answered_; }
    [[nodiscard]] bool any() const noexcept { return self_answered_ || answered_ != 0; }
    [[nodiscard]] bool all() const noexcept { return answered_ == others_; }
    /// "2 of 3 other members"
    [[nodiscard]] std::string text() const;

private:
    std::string own_id_;
    bool self_answered_ = false;
    std::size_t others_ = 0, answered_ = 0;
};

} // namespace node_program

#endif
