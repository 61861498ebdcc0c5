// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of store/detail/sqlite_connection.hpp.
#ifndef PEERKIT_STORE_DETAIL_SQLITE_CONNECTION_IPP
#define PEERKIT_STORE_DETAIL_SQLITE_CONNECTION_IPP

#include <peerkit/store/detail/sqlite_connection.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace store {
namespace detail {

/// Returns the last I/O error on the database file or its log, or else `damage`. SQLite reports a read that fails with
/// EIO as corruption, and an intact database must not be quarantined for that.
[[nodiscard]] inline error io_error_or(sqlite3* db, error const& damage) noexcept {
    for (int const request : {SQLITE_FCNTL_FILE_POINTER, SQLITE_FCNTL_JOURNAL_POINTER}) {
        sqlite3_file* file = nullptr;
        ::sqlite3_file_control(db, "main", request, static_cast<void*>(&file));
        if (file == nullptr || file->pMethods == nullptr || file->pMethods->xFileControl == nullptr) continue;
        int code = 0;
        file->pMethods->xFileControl(file, SQLITE_FCNTL_LAST_ERRNO, &code);
        if (code != 0) return sqlite_failure(SQLITE_IOERR, sys::errno_of(code), "read");
    }
    return damage;
}

[[nodiscard]] inline error last_failure(sqlite3* db, char const* doing) noexcept {
    error const reported =
        sqlite_failure(::sqlite3_extended_errcode(db), sys::errno_of(::sqlite3_system_errno(db)), doing);
    return reported == store_error::damaged ? io_error_or(db, reported) : reported;
}

PEERKIT_DECL result<void> check_integrity(sqlite_connection& db, std::string_view sql, char const* doing) {
    auto const is_intact = db.integer(sql);
    if (!is_intact) return fail(is_intact.error());
    if (*is_intact == 0) return fail(io_error_or(db.get(), {store_error::damaged, 0, doing}));
    return {};
}

} // namespace detail

PEERKIT_DECL void sqlite_statement::bind(int index, std::int64_t value) noexcept {
    note(::sqlite3_bind_int64(get(), index, value));
}

PEERKIT_DECL void sqlite_statement::bind(int index, std::string_view text) noexcept {
    note(::sqlite3_bind_text64(get(), index, text.empty() ? "" : text.data(), text.size(), SQLITE_TRANSIENT,
                               SQLITE_UTF8));
}

PEERKIT_DECL void sqlite_statement::bind(int index, byte_view blob) noexcept {
    note(::sqlite3_bind_blob64(get(), index, blob.empty() ? "" : static_cast<void const*>(blob.data()), blob.size(),
                               SQLITE_TRANSIENT));
}

PEERKIT_DECL result<bool> sqlite_statement::step() noexcept {
    if (int const failed = std::exchange(unbound_, SQLITE_OK); failed != SQLITE_OK) {
        reset();
        return tl::unexpected{sqlite_failure(failed, 0, "bind")};
    }
    int const code = ::sqlite3_step(get());
    if (code == SQLITE_ROW) return true;
    sqlite3* const of = ::sqlite3_db_handle(get());
    std::optional<error> why;
    if (code != SQLITE_DONE) why = detail::last_failure(of, "step");
    ::sqlite3_reset(get());
    if (why) return tl::unexpected{*why};
    return false;
}

PEERKIT_DECL result<void> sqlite_statement::run() noexcept {
    auto const row = step();
    reset();
    if (!row) return tl::unexpected{row.error()};
    return {};
}

PEERKIT_DECL bool sqlite_statement::is_null(int column) const noexcept {
    return ::sqlite3_column_type(get(), column) == SQLITE_NULL;
}

PEERKIT_DECL std::int64_t sqlite_statement::integer(int column) const noexcept {
    return ::sqlite3_column_int64(get(), column);
}

PEERKIT_DECL std::string_view sqlite_statement::text(int column) const noexcept {
    auto const* const data = reinterpret_cast<char const*>(::sqlite3_column_text(get(), column));
    return data == nullptr ? std::string_view{} : std::string_view{data, size(column)};
}

PEERKIT_DECL byte_view sqlite_statement::blob(int column) const noexcept {
    auto const* const data = static_cast<std::byte const*>(::sqlite3_column_blob(get(), column));
    return data == nullptr ? byte_view{} : byte_view{data, size(column)};
}

PEERKIT_DECL std::size_t sqlite_statement::size(int column) const noexcept {
    return static_cast<std::size_t>(::sqlite3_column_bytes(get(), column));
}

PEERKIT_DECL void sqlite_statement::note(int code) noexcept {
    if (code != SQLITE_OK && unbound_ == SQLITE_OK) unbound_ = code;
}

PEERKIT_DECL result<sqlite_connection> sqlite_connection::open(std::string const& path, sqlite_options const& how) {
    int flags = SQLITE_OPEN_NOMUTEX | SQLITE_OPEN_EXRESCODE;
    if (how.read_only)
        flags |= SQLITE_OPEN_READONLY;
    else
        flags |= SQLITE_OPEN_READWRITE | (how.create ? SQLITE_OPEN_CREATE : 0);
    if (path.find('\0') != std::string::npos) return fail(store_error::unusable, EINVAL, "open");
    sqlite3* made = nullptr;
    int const code = ::sqlite3_open_v2(path.c_str(), &made, flags, nullptr);
    sqlite_connection opened{made}; // also where opening failed, unless there was no memory for it
    if (code != SQLITE_OK) {
        return fail(
            sqlite_failure(code, made == nullptr ? ENOMEM : sys::errno_of(::sqlite3_system_errno(made)), "open"));
    }
    auto const wait = how.patience.count();
    ::sqlite3_busy_timeout(made, wait > std::numeric_limits<int>::max() ? std::numeric_limits<int>::max()
                                                                        : static_cast<int>(wait));
    return opened;
}

PEERKIT_DECL result<void> sqlite_connection::execute(std::string const& sql, char const* doing) {
    int const code = ::sqlite3_exec(get(), sql.c_str(), nullptr, nullptr, nullptr);
    return code == SQLITE_OK ? result<void>{} : fail(detail::last_failure(get(), doing));
}

PEERKIT_DECL result<sqlite_statement> sqlite_connection::prepare(std::string_view sql) {
    sqlite3_stmt* made = nullptr;
    if (sql.size() > std::numeric_limits<int>::max()) return fail(store_error::too_large, sql.size(), "prepare");
    int const code = ::sqlite3_prepare_v3(get(), sql.data(), static_cast<int>(sql.size()), SQLITE_PREPARE_PERSISTENT,
                                          &made, nullptr);
    if (code != SQLITE_OK) return fail(detail::last_failure(get(), "prepare"));
    if (made == nullptr) return fail(store_error::database_failed, SQLITE_MISUSE, "prepare");
    return sqlite_statement{made};
}

PEERKIT_DECL result<std::int64_t> sqlite_connection::integer(std::string_view sql) {
    auto asked = prepare(sql);
    if (!asked) return fail(asked.error());
    auto const row = asked->step();
    if (!row) return fail(row.error());
    if (!*row) return fail(store_error::database_failed, SQLITE_DONE, "no row");
    return asked->integer(0);
}

PEERKIT_DECL result<sqlite_transaction> sqlite_transaction::begin(sqlite_connection& on) {
    if (auto ok = on.execute("BEGIN IMMEDIATE", "begin"); !ok) return fail(ok.error());
    return sqlite_transaction{on};
}

PEERKIT_DECL sqlite_transaction::sqlite_transaction(sqlite_transaction&& from) noexcept
    : on_{std::exchange(from.on_, nullptr)} {}

PEERKIT_DECL sqlite_transaction::~sqlite_transaction() {
    if (on_ != nullptr) ::sqlite3_exec(on_->get(), "ROLLBACK", nullptr, nullptr, nullptr);
}

PEERKIT_DECL result<void> sqlite_transaction::commit() {
    auto const done = on_->execute("COMMIT", "commit");
    if (done) on_ = nullptr;
    return done;
}

PEERKIT_DECL result<sqlite_connection> detail::open_database(std::string const& path, sqlite_schema const& schema,
                                                             char const* pragmas) {
    auto db = sqlite_connection::open(path);
    if (!db) return db;
    // Before anything is written: what is not ours, or of a later version, stays as it is.
    if (auto const known = schema_version(*db, schema); !known) return fail(known.error());
    if (auto const ready = db->execute(pragmas, "open"); !ready) return fail(ready.error());
    if (auto const done = migrate(*db, schema); !done) return fail(done.error());
    return db;
}

} // namespace store

PEERKIT_END_NAMESPACE

#endif
