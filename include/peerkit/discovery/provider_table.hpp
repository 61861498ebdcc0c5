// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Makes discovery strategies from text, with providers that a program can add to.
#ifndef PEERKIT_DISCOVERY_PROVIDER_TABLE_HPP
#define PEERKIT_DISCOVERY_PROVIDER_TABLE_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/explain.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/rng.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/all_of.hpp>
#include <peerkit/discovery/any_strategy.hpp>
#include <peerkit/discovery/candidate_filter.hpp>
#include <peerkit/discovery/detail/nested.hpp>
#include <peerkit/discovery/detail/peers_text.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/discovery/filtered.hpp>
#include <peerkit/discovery/first_of.hpp>
#include <peerkit/discovery/keep_last_good.hpp>
#include <peerkit/discovery/name_pattern.hpp>
#include <peerkit/discovery/provider.hpp>
#include <peerkit/discovery/provider_schema.hpp>
#include <peerkit/discovery/with_retry.hpp>
#include <peerkit/discovery/with_timeout.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {

/// What a strategy made from text needs besides the text.
struct strategy_context {
    own_identity self{};                      ///< left out by `drop_self`; a node needs none
    std::uint16_t port = default_gossip_port; ///< gossip port of peers without one; not 0
    std::uint64_t seed = 0;                   ///< for random orders and delays; use a different one on each node
    /// Sockets of the Tailscale daemon if the text names none; empty: the usual places.
    std::vector<std::string> tailscale_sockets{};
    std::string found_by{}; ///< how this node finds peers, as registries show it; empty: `names_of` the text
    /// Strategies may wait until their source is ready. In lists this applies only to the last strategy of a
    /// `first_of`.
    bool patient = true;
    /// Called with each strategy that a provider makes; returns that strategy or a replacement, for example one that
    /// measures it. Empty: not used.
    std::function<any_strategy(any_strategy made, provider_text const& as_written)> around{};
    yaml_reader yaml = nullptr; ///< `discovery::libyaml`; required for peer lists in YAML and JSON
};

/// A kind of strategy that texts can name.
struct provider {
    provider_schema schema{}; ///< its name and options
    /// Makes the strategy. The options have been checked against the schema. Use `provider_values::place` for errors.
    std::function<result<any_strategy>(provider_values const& options, strategy_context const& context)> make{};
};

/// The kinds of strategies that texts can name. A new table has `none`, which finds no peers, `first_of` and `all_of`;
/// `standard_providers` returns one with all strategies of peerkit. Making strategies does not change the table.
///
/// @par Example
/// @code
/// auto providers = discovery::standard_providers();
/// auto added = providers.add({{.name = "office", .keys = {{.name = "hosts", .required = true}}},
///                             [](auto const& options, auto const&) -> result<discovery::any_strategy> {
///                                 auto list = discovery::static_list::create(options.text("hosts"));
///                                 if (!list) return fail(options.place(list.error(), "hosts"));
///                                 return std::move(*list);
///                             }});
/// auto peers = providers.make("first_of(office hosts=\"10.0.0.7 10.0.0.8\", mdns) keep=1h", {.port = 9000});
/// @endcode
class provider_table {
public:
    /// Makes a table with `none`, `first_of` and `all_of`.
    PEERKIT_DECL provider_table();

    /// Adds a provider.
    ///
    /// @par Errors
    /// `duplicate_key` if the name exists, or a key occurs twice or is an option of all strategies, such as `timeout`;
    /// `bad_option` if `make` is missing.
    [[nodiscard]] PEERKIT_DECL result<void> add(provider one);

    /// Returns the provider with this name, or null.
    [[nodiscard]] PEERKIT_DECL provider const* find(std::string_view name) const noexcept;
    /// Returns all providers in the order in which they were added.
    [[nodiscard]] std::vector<provider> const& providers() const noexcept { return providers_; }

    /// Checks the names and options of a strategy and of those in its parentheses, without making them.
    ///
    /// @par Errors
    /// `unknown_provider`, `unknown_option`, `missing_option`, `duplicate_key`, `bad_option`, `unsupported`. Their
    /// position is an offset in the text.
    [[nodiscard]] PEERKIT_DECL result<void> check(provider_text const& strategy) const;

    /// Makes a strategy from text.
    ///
    /// @par Errors
    /// Those of `parse_provider`, of `check` and of the strategy itself. Their position is an offset in the text and
    /// their field is the key, unless `error::detail()` says that a limit was exceeded.
    /// @{
    [[nodiscard]] PEERKIT_DECL result<any_strategy> make(std::string_view text, strategy_context const& context) const;
    [[nodiscard]] PEERKIT_DECL result<any_strategy> make(provider_text const& strategy,
                                                         strategy_context const& context) const;
    /// @}

    /// Returns a message for the user about a text that `make` or `check` refused: the wrong value, what to write
    /// instead, and a mark below it.
    ///
    /// @par Example
    /// @code
    /// auto peers = providers.make("mdns timeout=5", {});
    /// if (!peers) log(providers.explain("mdns timeout=5", peers.error()));
    /// // timeout: "5": write 5s; a duration needs a unit: ms, s, m or h
    /// //   mdns timeout=5
    /// //                ^
    /// @endcode
    [[nodiscard]] PEERKIT_DECL std::string explain(std::string_view text, error const& why) const;

private:
    /// Returns an empty text if the error is not in this strategy, or needs no further advice.
    [[nodiscard]] PEERKIT_DECL std::string advise(provider_text const& strategy, error const& why) const;
    /// The same for a text that cannot be split into its parts.
    /// @param at is set to the first character that is wrong
    [[nodiscard]] PEERKIT_DECL std::string advise_syntax(std::string_view text, error const& why,
                                                         std::size_t& at) const;
    [[nodiscard]] PEERKIT_DECL std::string names() const;
    [[nodiscard]] PEERKIT_DECL static std::string keys_of(provider_schema const& schema);

    [[nodiscard]] PEERKIT_DECL result<any_strategy> make_checked(provider_text const& strategy,
                                                                 strategy_context context, seeded_rng& rng) const;
    [[nodiscard]] PEERKIT_DECL result<any_strategy> make_list(provider_text const& strategy,
                                                              strategy_context const& context, seeded_rng& rng) const;
    [[nodiscard]] PEERKIT_DECL static result<any_strategy> wrap(any_strategy made, provider_values const& options,
                                                                seeded_rng& rng);

    std::vector<provider> providers_;
};

} // namespace discovery

PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/discovery/detail/provider_table.ipp>
#endif

#endif
