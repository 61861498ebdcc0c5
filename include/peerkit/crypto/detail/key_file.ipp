// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of crypto/key_file.hpp.
#ifndef PEERKIT_CRYPTO_DETAIL_KEY_FILE_IPP
#define PEERKIT_CRYPTO_DETAIL_KEY_FILE_IPP

#include <peerkit/core/detail/utf8.hpp>
#include <peerkit/crypto/key_file.hpp>
#include <peerkit/sys/directory.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace crypto {
namespace detail {

/// Longer than any key file.
using key_text = secret_bytes<512>;

[[nodiscard]] inline tl::unexpected<error> fail_io(char const* doing, int code) noexcept {
    return fail(crypto_error::key_file_io, static_cast<std::uint64_t>(code), doing);
}

PEERKIT_DECL result<void> check_key_file(sys::file_state const& file, file_user const& mine) noexcept {
    if (!file.is_regular() && !file.is_pipe()) return fail(crypto_error::key_file_not_regular, 0, "key file");
    if (!file.has_trusted_owner(mine)) return fail(crypto_error::key_file_owner, 0, "key file");
    if (file.others_have_access(mine)) return fail(crypto_error::key_file_permissions, 0, "key file");
    return {};
}

PEERKIT_DECL std::string_view narrow_key_text(byte_span text) noexcept {
    std::string_view const read = as_text(text);
    bool const little = read.starts_with("\xff\xfe"), big = read.starts_with("\xfe\xff");
    if ((!little && !big) || read.size() % 2 != 0) return read;
    for (std::size_t i = 2; i < text.size(); i += 2) {
        if (text[little ? i + 1 : i] != std::byte{0}) return read;
    }
    for (std::size_t i = 2; i < text.size(); i += 2) text[i / 2 - 1] = text[little ? i : i + 1];
    return read.substr(0, text.size() / 2 - 1);
}

/// Reads a whole key file, or a pipe up to its end, into `text`.
[[nodiscard]] inline result<std::string_view> read_key_file(std::string const& path, key_text& text) noexcept {
    sys::file file;
    if (int const failed = file.open(path, sys::open_for::reading))
        return failed == ENOENT ? fail(crypto_error::key_file_missing, ENOENT, "open") : fail_io("open", failed);
    sys::file_state state;
    if (int const failed = file.state(state)) return fail_io("stat", failed);
    if (auto const ok = check_key_file(state, file_user::current()); !ok) return fail(ok.error());

    byte_span const room = text.span();
    bool silent = false; // the pipe has no writer, and none has come for a while
    for (std::size_t size = 0, got = 0; size < room.size(); size += got) {
        int const failed = file.read(room.subspan(size), got);
        if (got != 0) continue;
        if (failed != 0 && failed != EAGAIN) return fail_io("read", failed);
        bool const ended = failed == 0;
        if (ended && (!state.is_pipe() || size != 0)) return narrow_key_text(room.first(size));
        if (ended && silent) return fail(crypto_error::key_file_not_regular, 0, "key file");
        // The writer may come later than this reader, and may ask its user for a password first.
        sys::writer const writer = file.wait_for_writer(ended ? time_for_writer : -1);
        if (ended && writer == sys::writer::closed) return std::string_view{};
        silent = writer == sys::writer::silent;
    }
    return fail(crypto_error::key_file_malformed, 0, "size");
}

/// Puts a finished file at `path`, or nothing. A link instead of a rename makes "does not exist yet" and "is
/// complete" one step, so of two processes that create the same file one succeeds. With `before`, what is at `path` is
/// replaced by a file with the same mode and owner.
[[nodiscard]] inline result<void> create_key_file(std::string const& path, std::string_view text,
                                                  sys::file_state const* before = nullptr) {
    std::array<std::byte, 8> random{};
    randombytes_buf(random.data(), random.size());
    std::string const draft = path + ".new-" + to_hex(random);
    sys::file file;
    if (int const failed = file.open(draft, sys::open_for::creating)) return fail_io("create", failed);

    auto const finish = [&]() -> result<void> {
        if (int const failed = before != nullptr ? file.set_owner(*before) : 0) return fail_io("chown", failed);
        if (int const failed = file.set_rights(before)) return fail_io("chmod", failed);
        if (int const failed = file.write(as_bytes(text))) return fail_io("write", failed);
        if (int const failed = file.sync()) return fail_io("sync", failed);
        if (int const failed = file.close()) return fail_io("close", failed);
        if (before != nullptr) {
            if (int const failed = sys::rename_file(draft, path)) return fail_io("rename", failed);
        } else if (int const failed = sys::link_file(draft, path)) {
            return failed == EEXIST ? fail(crypto_error::key_file_exists, EEXIST, "link") : fail_io("link", failed);
        }
        return {};
    };
    result<void> const done = finish();
    (void)sys::remove_file(draft);
    if (!done) return done;

    std::string const parent = path.substr(0, path.find_last_of(sys::path_separators) + 1) + ".";
    if (int const failed = sys::sync_directory(parent)) return fail_io("sync directory", failed);
    return {};
}

/// Builds a text in a buffer that is wiped.
class key_text_writer {
public:
    void add(std::string_view part) noexcept {
        copy_bytes(as_bytes(part), text_.span().subspan(size_));
        size_ += part.size();
    }
    void add_hex(byte_view bytes) noexcept {
        byte_span const room = text_.span().subspan(size_);
        sodium_bin2hex(reinterpret_cast<char*>(room.data()), room.size(), raw(bytes.data()), bytes.size());
        size_ += 2 * bytes.size();
    }
    [[nodiscard]] std::string_view text() const noexcept { return as_text(text_.view().first(size_)); }

private:
    key_text text_;
    std::size_t size_ = 0;
};

/// Takes the next line that is not blank off `rest`, without the spaces around it. Lines end with LF, CRLF or CR; the
/// last one may lack its end.
[[nodiscard]] inline std::string_view take_line(std::string_view& rest) noexcept {
    rest = rest.substr(std::min(rest.find_first_not_of(" \t\r\n"), rest.size()));
    std::string_view line = rest.substr(0, rest.find_first_of("\r\n"));
    rest.remove_prefix(line.size());
    return line.substr(0, line.find_last_not_of(" \t") + 1);
}

/// Takes a line "<word> <hexadecimal digits>" off `rest`.
[[nodiscard]] inline result<void> take_hex_line(std::string_view& rest, std::size_t number, std::string_view word,
                                                char const* field, byte_span out) noexcept {
    std::string_view const line = take_line(rest);
    std::size_t const start = word.size() + 1, digits = 2 * out.size();
    if (line.size() != start + digits || !line.starts_with(word) || line[word.size()] != ' ' ||
        sodium_hex2bin(raw(out.data()), out.size(), &line[start], digits, nullptr, nullptr, nullptr) != 0) {
        return fail(crypto_error::key_file_malformed, number, field);
    }
    return {};
}

} // namespace detail

PEERKIT_DECL result<ed25519_identity> load_identity(std::string const& path) noexcept {
    detail::key_text buffer;
    auto text = detail::read_key_file(path, buffer);
    if (!text) return fail(text.error());
    text->remove_prefix(byte_order_mark(*text));
    if (detail::take_line(*text) != detail::identity_header) return fail(crypto_error::key_file_malformed, 1, "header");
    secret_bytes<ed25519_identity::seed_size> seed;
    node_id id;
    if (auto const ok = detail::take_hex_line(*text, 2, "secret", "secret", seed.span()); !ok) return fail(ok.error());
    if (auto const ok = detail::take_hex_line(*text, 3, "public", "public", id.bytes); !ok) return fail(ok.error());
    if (!detail::take_line(*text).empty()) return fail(crypto_error::key_file_malformed, 4, "end");
    auto identity = ed25519_identity::from_seed(std::span<std::byte const, ed25519_identity::seed_size>{seed.view()});
    if (identity && identity->id() != id) return fail(crypto_error::key_file_mismatch, 0, "public");
    return identity;
}

PEERKIT_DECL result<void> save_identity(std::string const& path, ed25519_identity const& identity) {
    detail::key_text_writer out;
    out.add(detail::identity_header);
    out.add("\nsecret ");
    out.add_hex(identity.seed().view());
    out.add("\npublic ");
    out.add_hex(identity.id().bytes);
    out.add("\n");
    return detail::create_key_file(path, out.text());
}

PEERKIT_DECL result<ed25519_identity> load_or_create_identity(std::string const& path) {
    auto found = load_identity(path);
    if (found || !(found.error() == crypto_error::key_file_missing)) return found;
    auto made = ed25519_identity::generate();
    if (!made) return made;
    if (auto const saved = save_identity(path, *made); !saved) {
        if (saved.error() == crypto_error::key_file_exists) return load_identity(path);
        return fail(saved.error());
    }
    return made;
}

PEERKIT_DECL result<network_key> load_network_key(std::string const& path) noexcept {
    detail::key_text buffer;
    auto text = detail::read_key_file(path, buffer);
    if (!text) return fail(text.error());
    return network_key::parse(*text);
}

PEERKIT_DECL result<network_keys> load_network_keys(std::string const& path) noexcept {
    detail::key_text buffer;
    auto text = detail::read_key_file(path, buffer);
    if (!text) return fail(text.error());
    return network_keys::parse(*text);
}

PEERKIT_DECL result<void> save_network_key(std::string const& path, network_key const& key) {
    std::array<char, 2 * network_key::size> digits;
    key.to_hex(digits);
    detail::key_text_writer out;
    out.add(detail::network_key_header);
    out.add("\n");
    out.add({digits.data(), digits.size()});
    out.add("\n");
    sodium_memzero(digits.data(), digits.size());
    return detail::create_key_file(path, out.text());
}

PEERKIT_DECL result<void> replace_network_keys(std::string const& path, network_keys const& keys) {
    sys::file_state state;
    if (sys::state_of(path, state) == 0 && state.is_pipe())
        return fail(crypto_error::key_file_not_regular, 0, "key file");
    detail::key_text before;
    auto const text = detail::read_key_file(path, before);
    if (!text) return fail(text.error());
    std::string real = path; // a rename would put the file in the place of a link to it
    if (int const failed = sys::resolve_links(real)) return detail::fail_io("stat", failed);
    if (int const failed = sys::state_of(real, state)) return detail::fail_io("stat", failed);
    detail::key_text_writer out;
    if (text->starts_with(detail::network_key_header)) {
        out.add(detail::network_key_header);
        out.add("\n");
    }
    network_keys::text digits;
    out.add(network_keys::write(keys.first, keys.other ? &*keys.other : nullptr, digits));
    out.add("\n");
    return detail::create_key_file(real, out.text(), &state);
}

PEERKIT_DECL std::string key_file_advice(std::string const& path, error const& why) {
    sys::file_state state;
    bool const is_access = why == crypto_error::key_file_owner || why == crypto_error::key_file_permissions;
    if (is_access && sys::state_of(path, state) == 0)
        return state.advice_for_key_file(path, why == crypto_error::key_file_owner);
    if (why == crypto_error::key_file_missing) return "there is no such file";
    if (why == crypto_error::key_file_io) return std::generic_category().message(static_cast<int>(why.position()));
    if (why == crypto_error::key_file_malformed && why.field() != "header")
        return "this is not a key file, or it is damaged (line " + std::to_string(why.position()) + ")";
    bool const of_network =
        why == crypto_error::bad_key_length || why == crypto_error::bad_key_text || why == crypto_error::key_ring_full;
    return of_network ? network_key_advice(why) : advice_for({}, why);
}

PEERKIT_DECL std::string explain_key_file(std::string const& path, error const& why) {
    return explain({}, path, key_file_advice(path, why));
}

} // namespace crypto

PEERKIT_END_NAMESPACE

#endif
