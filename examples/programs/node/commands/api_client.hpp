// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Sends requests to the API of a running node.
#ifndef PEERKIT_NODE_API_CLIENT_HPP
#define PEERKIT_NODE_API_CLIENT_HPP

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace node_program {

struct api_reply {
    int status = 0;
    std::string document;
};

struct api_page {
    std::string body;
    std::string cursor; ///< of the next page; empty after the last
};

/// The API of one node.
struct api_target {
    static constexpr char const* default_address = "127.0.0.1:8000";

    std::string where{default_address}; ///< HOST[:PORT]
    std::string token_file{};           ///< empty: none. Never set it for an address that a member announced.
};

/// A member, and the node to ask about it.
struct member_choice {
    api_target api{};
    std::string member{}; ///< its name, or how its id begins
};

using api_parameters = std::vector<std::pair<std::string_view, std::string>>;

/// "zone%20a": as a part of a URL.
std::string escaped(std::string_view text);
/// "/path?name=value&other=2"
std::string with_parameters(std::string path, api_parameters const& parameters);

/// GET `path` with these parameters. @throws refusal if that is no address, or does not answer
api_reply ask(api_target const& api, std::string const& path, api_parameters const& parameters = {});
/// The same with `Prefer: return=minimal`, which leaves the member list out of /health, and healthy instances out of
/// /services. The node may ignore that.
api_reply ask_minimal(api_target const& api, std::string const& path);

/// Sends what changes the node. @returns the answer @throws refusal as `ask`, and with the reason that the node gives
std::string change(api_target const& api, std::string const& method, std::string const& path,
                   std::string const& body = {}, std::chrono::seconds patience = std::chrono::seconds{5});

/// Returns nullopt if the map has no such key. @throws refusal as `change`
std::optional<std::string> fetch_value(api_target const& api, std::string const& path, std::chrono::seconds patience);
/// Downloads one page of a backup. @throws refusal as `change`
api_page fetch_page(api_target const& api, std::string const& path, std::chrono::seconds patience);

/// Calls `take` with each line of an answer as it comes, until the node ends it. @throws refusal as `change`
void follow(api_target const& api, std::string const& method, std::string const& path, std::string const& body,
            api_parameters const& parameters, std::function<void(std::string_view line)> const& take);

/// If `reason` says that the node lacks a route or a parameter, throws a refusal that names the likely cause.
void refuse_unsupported(std::string const& api, std::string_view reason);

/// The reason in an answer of a node: its field "error". Empty if there is none.
std::string reason_in(std::string const& document);

} // namespace node_program

#endif
