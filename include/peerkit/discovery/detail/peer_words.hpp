// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reads the peers on one line of a list, word by word: for all forms of lists.
#ifndef PEERKIT_DISCOVERY_DETAIL_PEER_WORDS_HPP
#define PEERKIT_DISCOVERY_DETAIL_PEER_WORDS_HPP

#include <peerkit/core/description.hpp>
#include <peerkit/core/detail/endpoint_hint.hpp>
#include <peerkit/core/detail/utf8.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/explain.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate_filter.hpp>
#include <peerkit/discovery/detail/peers_found.hpp>
#include <peerkit/discovery/peer_entry.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {

namespace detail {

/// What to say of an entry that was refused for `why`, which is about `word`.
[[nodiscard]] PEERKIT_DECL std::string peer_advice(std::string_view word, error const& why);

/// Reads where a peer is.
/// @par Errors those of `endpoint::parse`, and `bad_address` for an address that no host can have
[[nodiscard]] PEERKIT_DECL result<endpoint> read_place(std::string_view text, std::uint16_t default_port) noexcept;

/// Adds a label to a peer, unless the node could not announce it.
/// @par Errors `too_long` (the value, or one label too many), `bad_character` (position: in the value), `duplicate_key`
[[nodiscard]] PEERKIT_DECL result<void> add_label(peer_entry& to, label one);

/// Reads entries word by word. Linear in the text, whatever it holds.
class peer_words {
public:
    /// @param text the whole list
    peer_words(std::string_view text, std::uint16_t default_port, peers_found& into) noexcept
        : whole_{text}, default_port_{default_port}, found_{into} {}

    /// Reads the entries from `begin` to `end`, which are on line `line`.
    PEERKIT_DECL void read(std::size_t begin, std::size_t end, std::size_t line);

private:
    /// A peer that was read on this line, as long as a number behind it could be its port.
    struct portless {
        std::size_t begin = std::string_view::npos;
        std::size_t host_end = 0;
    };

    [[nodiscard]] static constexpr bool is_blank(char c) noexcept {
        return c == ' ' || c == '\t' || c == '\r' || c == ';';
    }
    [[nodiscard]] constexpr bool ends_word(std::size_t at) const noexcept {
        char const c = text_[at];
        return is_blank(c) || c == ',' || at == closing_;
    }
    [[nodiscard]] constexpr bool ends_value(std::size_t at) const noexcept {
        char const c = text_[at];
        return c == ' ' || c == '\t' || c == '\r' || c == ',' || at == closing_;
    }
    /// Of a word that is an endpoint.
    [[nodiscard]] static constexpr bool has_port(std::string_view word) noexcept {
        if (word.front() == '[') return word.back() != ']';
        std::size_t const colon = word.find(':');
        return colon != std::string_view::npos && word.find(':', colon + 1) == std::string_view::npos;
    }
    /// Quotes around one entry, or around several, as `docker run --env-file` leaves them.
    PEERKIT_DECL void open_quote();

    /// A word with '=' is a label of the entry it follows; any other word begins an entry.
    PEERKIT_DECL void read_word();
    /// "192.0.2.7 9100" and "192.0.2.7,9100": the number would be lost, or be taken for a host.
    PEERKIT_DECL void refuse_port(std::string_view port);

    PEERKIT_DECL void read_label(std::size_t begin, std::string_view word);
    /// "192.0.2.7 port=9100" means the port, unless there is one already or the value is no number.
    PEERKIT_DECL void take_port(std::string const& value);
    /// Goes to the end of the word in any case.
    [[nodiscard]] PEERKIT_DECL result<void> read_value(std::string& value);
    /// A ';' after the value separates, as a space does. Within the value it is refused, because
    /// "a;role=db" may be one value or two labels.
    [[nodiscard]] PEERKIT_DECL result<void> read_plain_value(std::string& value);
    /// The position of a check of one word, said of the entry.
    [[nodiscard]] error inside(error const& what, std::size_t begin) const noexcept {
        if (what == core_error::too_long) return what;
        return what.at(begin - begin_ + what.position(), what.field().data());
    }

    void refuse(error const& why, std::string advice = {}, std::string_view word = {}) {
        why_ = why;
        advice_ = advice.empty() ? peer_advice(word, why) : std::move(advice);
    }
    PEERKIT_DECL void open(std::size_t begin);
    PEERKIT_DECL void close();

    std::string_view whole_;
    std::uint16_t default_port_;
    peers_found& found_;
    std::string_view text_; ///< `whole_`, up to the end of what is read
    std::size_t at_ = 0;
    std::size_t line_ = 1;
    std::size_t closing_ = std::string_view::npos; // the quote that closes the one around these entries
    bool open_ = false; // an entry has begun: begin_, end_, entry_, why_, advice_ and doubt_ are about it
    std::size_t begin_ = 0;
    std::size_t end_ = 0;
    peer_entry entry_;
    portless last_;
    std::optional<error> why_;
    std::string advice_;
    std::string doubt_;
};

} // namespace detail

} // namespace discovery

PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/discovery/detail/peer_words.ipp>
#endif

#endif
