// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reads the parameters of HTTP requests, for nodes and for registries.
#ifndef PEERKIT_CORE_DETAIL_PARAMETER_READER_HPP
#define PEERKIT_CORE_DETAIL_PARAMETER_READER_HPP

#include <peerkit/core/label_filter.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/core/request_target.hpp>
#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

/// The first parameter that is wrong.
struct parameter_fault {
    char const* name = ""; ///< empty: no route of this path has such a parameter
    std::string why;       ///< a sentence with the value, and the right form
};

/// Reads parameters by name. Spaces and quotes around a value do not count. Each function returns an empty value for a
/// parameter that is missing or wrong; `finish` reports wrong ones, and those that were never asked for, so that a typo
/// never returns the full list.
class parameter_reader {
public:
    /// @param target must outlive the reader
    explicit parameter_reader(request_target const& target) noexcept : target_{&target} {}

    /// Names have static lifetime.
    [[nodiscard]] PEERKIT_DECL std::optional<std::string_view> text(char const* name);
    /// The exact value, including any surrounding spaces and quotes.
    [[nodiscard]] PEERKIT_DECL std::optional<std::string_view> verbatim(char const* name);
    /// A list for `in_name_list`. @param longest of a name
    [[nodiscard]] PEERKIT_DECL std::string names(char const* name, std::size_t longest);
    [[nodiscard]] PEERKIT_DECL label_filter labels(char const* name);
    /// On without a value, too.
    [[nodiscard]] PEERKIT_DECL bool flag(char const* name);
    [[nodiscard]] PEERKIT_DECL std::optional<std::uint64_t> number(char const* name, std::uint64_t least = 0,
                                                                   std::uint64_t most = UINT64_MAX);
    /// 16 hexadecimal digits.
    [[nodiscard]] PEERKIT_DECL std::optional<std::uint64_t> hex_number(char const* name);
    [[nodiscard]] PEERKIT_DECL std::optional<node_id> id(char const* name);

    /// Reports a value that the caller refuses. @param advice what to write, as an instruction
    PEERKIT_DECL void refuse(char const* name, std::string_view advice);
    /// To be called after everything was read.
    [[nodiscard]] PEERKIT_DECL std::optional<parameter_fault> finish();

private:
    request_target const* target_;
    std::vector<char const*> known_;
    std::optional<parameter_fault> fault_;
};

PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/core/detail/parameter_reader.ipp>
#endif

#endif
