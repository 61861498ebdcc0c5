// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Host names with numbers, such as node01.example.org to node99.example.org.
#ifndef PEERKIT_DISCOVERY_NAME_SEQUENCE_HPP
#define PEERKIT_DISCOVERY_NAME_SEQUENCE_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/rng.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/error.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {

/// The numbers of a `name_sequence`, and how they are written.
struct number_range {
    std::uint32_t first = 1;
    std::uint32_t last = 99; ///< at most 999,999,999
    std::uint32_t step = 1;
    unsigned width = 2; ///< number of digits; shorter numbers get leading zeros, longer ones are not cut
};

/// Memory for one name. The longest one fits.
using name_buffer = std::array<char, 256>;

/// Numbered host names, by default with the numbers 01 to 99. They end with a dot, so resolvers do not try search
/// domains. The object stores the pattern only: each name is written into a buffer of the caller, without allocation.
///
/// Labels consist of letters, digits, `-` and `_`, and have at most 63 characters. A name has at most 253.
///
/// @par Example
/// @code
/// auto nodes = discovery::name_sequence::parse("tw_node*.example.org").value();
/// discovery::name_buffer buffer;
/// for (std::size_t i = 0; i < nodes.size(); ++i) log(nodes.name(i, buffer)); // "tw_node01.example.org." and so on
/// @endcode
class name_sequence {
public:
    /// Makes the names from a pattern. Its first label contains the place of the number once: `*`, or `{n}` for numbers
    /// without leading zeros, or `{n:03}` for three digits. Names without a domain need a final dot: "node*."
    ///
    /// @par Errors
    /// `bad_pattern` with the offset in `pattern` and the wrong part: "star", "template", "label" or "domain"; with the
    /// length if a "label" or "name" is too long. `bad_range` if `first` is above `last`, or `last` too large.
    /// `bad_option` ("step") if the step is 0.
    [[nodiscard]] PEERKIT_DECL static result<name_sequence> parse(std::string_view pattern, number_range numbers = {});

    /// Makes the names from the text in front of the number, which may be empty, and the domain.
    ///
    /// @par Errors
    /// As `parse`, but offsets are those in the argument that the field names, "prefix" or "domain". `missing_option`
    /// ("domain") if the domain is empty.
    [[nodiscard]] PEERKIT_DECL static result<name_sequence> from(std::string_view prefix, std::string_view domain,
                                                                 number_range numbers = {});

    /// Returns the number of names, at least 1.
    [[nodiscard]] std::size_t size() const noexcept { return size_; }
    /// Returns the number in the name at `index`.
    [[nodiscard]] std::uint32_t number(std::size_t index) const noexcept {
        return static_cast<std::uint32_t>(numbers_.first + index * numbers_.step);
    }
    /// Returns the name at `index`, which is written to `into`. Empty if `index` is not below `size()`.
    [[nodiscard]] PEERKIT_DECL std::string_view name(std::size_t index, name_buffer& into) const noexcept;

    /// Returns a similar name that is not part of the sequence, to find out whether DNS answers for all names: up to 12
    /// letters, which depend on `word`, replace the number.
    [[nodiscard]] PEERKIT_DECL std::string_view strange_name(std::uint64_t word, name_buffer& into) const noexcept;
    /// Returns such a name with a number of ten digits, which is outside of every range. Empty if it would be too long.
    [[nodiscard]] PEERKIT_DECL std::string_view strange_number(std::uint64_t word, name_buffer& into) const noexcept;

    /// Returns the pattern with a star: "tw_node*.example.org".
    [[nodiscard]] PEERKIT_DECL std::string text() const;

private:
    static constexpr std::uint32_t most = 999'999'999;
    static constexpr std::size_t label_limit = 63;

    name_sequence() = default;

    /// Writes the name with this text in the place of the number.
    [[nodiscard]] PEERKIT_DECL std::string_view put(std::string_view middle, name_buffer& into) const noexcept;
    /// Writes the name with this number, which has at least `width` digits.
    [[nodiscard]] PEERKIT_DECL std::string_view put(std::uint64_t number, unsigned width,
                                                    name_buffer& into) const noexcept;
    /// Characters that fit in the place of the number.
    [[nodiscard]] std::size_t room() const noexcept {
        std::size_t const in_name = limits::host_name + 1 - head_.size() - tail_.size();
        return std::min(in_name, label_limit - head_.size() - tail_.find('.'));
    }

    /// "{n}" or "{n:0W}" -> the width.
    [[nodiscard]] PEERKIT_DECL static result<unsigned> width_of(std::string_view text) noexcept;
    [[nodiscard]] PEERKIT_DECL static result<void> check_label(std::string_view text, std::size_t offset,
                                                               char const* field) noexcept;
    /// The domain without its final dot. One that is only a dot is the root, and nothing is left of it.
    [[nodiscard]] PEERKIT_DECL static result<std::string_view> check_domain(std::string_view domain,
                                                                            std::size_t offset) noexcept;
    [[nodiscard]] PEERKIT_DECL static result<name_sequence> build(std::string_view head, std::string_view rest,
                                                                  std::string_view domain, number_range numbers);

    number_range numbers_;
    std::size_t size_ = 1;
    std::string head_; ///< the text before the number
    std::string tail_; ///< the rest of the first label, the domain and the final dot
};

} // namespace discovery

PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/discovery/detail/name_sequence.ipp>
#endif

#endif
