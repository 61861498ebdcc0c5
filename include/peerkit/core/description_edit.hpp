// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Functions that change one part of a description and check the new value.
#ifndef PEERKIT_CORE_DESCRIPTION_EDIT_HPP
#define PEERKIT_CORE_DESCRIPTION_EDIT_HPP

#include <peerkit/core/description.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

/// Sets the value of a label. Adds the label if the description does not have it.
/// @par Errors
/// Those of `check_name` and `check_text`; `too_long` if there are `limits::labels` labels already. An error changes
/// nothing.
///
/// @par Example
/// @code
/// description self = node.self();
/// if (auto const done = set_label(self, "zone", "b"); !done) return fail(done.error());
/// return node.update(std::move(self)); // announces the change
/// @endcode
[[nodiscard]] PEERKIT_DECL result<void> set_label(description& d, std::string_view key, std::string_view value);
/// Removes a label.
/// @par Errors
/// `not_found`
[[nodiscard]] PEERKIT_DECL result<void> erase_label(description& d, std::string_view key);

/// Adds a service, or replaces the one with the same name.
/// @par Errors
/// Those of `check_name` and `check_text`; `too_long` if there are `limits::services` services already. An error
/// changes nothing.
[[nodiscard]] PEERKIT_DECL result<void> upsert_service(description& d, service entry);
/// Sets the health of the service with that name.
/// @par Errors
/// `not_found`
[[nodiscard]] PEERKIT_DECL result<void> set_service_health(description& d, std::string_view name,
                                                           service_health health);

PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/core/detail/description_edit.ipp>
#endif

#endif
