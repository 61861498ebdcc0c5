// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The HTTP interface of a registry: what the parameters of its routes mean, and how it writes answers.
#ifndef PEERKIT_REGISTRY_SERVER_DETAIL_API_FORMAT_HPP
#define PEERKIT_REGISTRY_SERVER_DETAIL_API_FORMAT_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/detail/json_writer.hpp>
#include <peerkit/core/detail/parameter_reader.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/request_target.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/registry/change.hpp>
#include <peerkit/registry/detail/payload.hpp>
#include <peerkit/registry/error.hpp>
#include <peerkit/registry/node_query.hpp>
#include <peerkit/registry/node_row.hpp>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tl/expected.hpp>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

/// The fields of a row. `full` is easy to read. `compact` leaves out what the record contains and what has the usual
/// value, and has exact figures. `replica` is `compact` with the lease, only for other registries.
enum class row_form : std::uint8_t { full, compact, replica };

/// Writes a number as 16 hexadecimal digits, because not every reader of JSON holds numbers of 64 bits.
PEERKIT_DECL json_writer& write_number_text(json_writer& out, std::string_view name, std::uint64_t number);

/// Writes the fields of a mark into an object, without those that have the usual value.
PEERKIT_DECL json_writer& write_mark(json_writer& out, state_mark const& mark);

/// Values that most rows of a page have. A compact row leaves them out.
struct usual_texts {
    std::string_view domain{};
    std::string_view registry{};
    std::string_view found_by{};
};
PEERKIT_DECL json_writer& write_usual(json_writer& out, usual_texts const& usual);

/// @param usual the values that `write_usual` has written into the same document; not for full rows
PEERKIT_DECL json_writer& write_row(json_writer& out, node_row const& row, row_form form,
                                    usual_texts const& usual = {});
PEERKIT_DECL json_writer& write_removal(json_writer& out, tombstone const& gone);

/// Returns `{"error":{...}}`, with a challenge if there is one.
[[nodiscard]] PEERKIT_DECL std::string error_json(error const& what, state_mark const& mark, byte_view challenge = {},
                                                  std::string_view message = {});

/// The parameters of `GET /api/nodes`.
struct list_request {
    node_query nodes{};
    row_form form = row_form::full;
    duration wait{}; ///< for a change, if `version` or the ETag is still the present one
    std::optional<std::uint64_t> version{};
    std::optional<std::uint64_t> epoch{};
};
/// The parameters of `GET /api/changes` and `GET /api/snapshot`.
struct change_request {
    change_cursor cursor{};
    duration wait{};
};

[[nodiscard]] PEERKIT_DECL tl::expected<list_request, parameter_fault> read_list_query(request_target const& target);

/// @param everything for a snapshot, which needs no parameters; otherwise `since` and `epoch` are needed
[[nodiscard]] PEERKIT_DECL tl::expected<change_request, parameter_fault> read_change_query(request_target const& target,
                                                                                           bool everything);

} // namespace registry
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/registry_server/detail/api_format.ipp>
#endif

#endif
