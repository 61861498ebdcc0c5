// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// SQLite connections, statements, transactions and schemas, with errors as `result`.
#ifndef PEERKIT_STORE_DETAIL_SQLITE_CONNECTION_HPP
#define PEERKIT_STORE_DETAIL_SQLITE_CONNECTION_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/store/error.hpp>
#include <peerkit/sys/file.hpp>

#include <sqlite3.h>

#include <cerrno>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace store {

/// Returns the error for a code of SQLite.
/// @param extended_code the extended result code
/// @param system_error the errno of the last system call that failed; 0 if none
/// @param doing what the program was doing; becomes the field of the error and must have static lifetime
[[nodiscard]] constexpr error sqlite_failure(int extended_code, int system_error, char const* doing) noexcept {
    using enum store_error;
    auto const code = static_cast<std::uint64_t>(extended_code);
    auto const system = static_cast<std::uint64_t>(system_error);
    bool const no_room = sys::means_no_room(system_error);
    bool const forbidden = system_error == EACCES || system_error == EPERM || system_error == EROFS;
    switch (extended_code & 0xff) {
    case SQLITE_BUSY:
    case SQLITE_LOCKED: return {busy, code, doing};
    case SQLITE_CORRUPT:
    case SQLITE_NOTADB: return {damaged, code, doing};
    case SQLITE_FULL: return {full, system != 0 ? system : ENOSPC, doing};
    case SQLITE_READONLY:
    case SQLITE_PERM: return {read_only, system != 0 ? system : EROFS, doing};
    case SQLITE_CANTOPEN:
    case SQLITE_IOERR:
        if (no_room) return {full, system, doing};
        if (forbidden) return {read_only, system, doing};
        if (system_error != 0) return {unusable, system, doing};
        break;
    default: break;
    }
    return {database_failed, code, doing};
}

/// A prepared statement. It must not outlive its connection. Parameters are counted from 1, columns from 0.
///
/// @par Example
/// @code
/// auto found = db.prepare("SELECT name FROM peers WHERE id = ?");
/// if (!found) return fail(found.error());
/// found->bind(1, std::int64_t{7});
/// for (auto row = found->step(); row && *row; row = found->step()) use(found->text(0));
/// @endcode
class sqlite_statement {
public:
    /// Sets the value of a parameter. Texts and bytes are copied. Errors are returned by the next `step` or `run`.
    /// @{
    PEERKIT_DECL void bind(int index, std::int64_t value) noexcept;
    PEERKIT_DECL void bind(int index, std::string_view text) noexcept;
    PEERKIT_DECL void bind(int index, byte_view blob) noexcept;
    /// @}

    /// Moves to the next row. Returns false if there is none; the statement can then be run again.
    /// @par Errors
    /// `busy`, `damaged`, `read_only`, `full`, `unusable`, `database_failed`
    [[nodiscard]] PEERKIT_DECL result<bool> step() noexcept;
    /// Runs a statement whose rows are not needed. It can be run again afterwards. The errors are those of `step`.
    [[nodiscard]] PEERKIT_DECL result<void> run() noexcept;
    /// Makes the statement ready to run again before its last row was read. Keeps the parameters.
    void reset() noexcept { ::sqlite3_reset(get()); }

    /// Returns whether a column of the current row is NULL.
    [[nodiscard]] PEERKIT_DECL bool is_null(int column) const noexcept;
    /// Returns a column of the current row as a number.
    [[nodiscard]] PEERKIT_DECL std::int64_t integer(int column) const noexcept;
    /// Returns a column of the current row. The view is valid until the next `step`.
    /// @{
    [[nodiscard]] PEERKIT_DECL std::string_view text(int column) const noexcept;
    [[nodiscard]] PEERKIT_DECL byte_view blob(int column) const noexcept;
    /// @}

private:
    friend class sqlite_connection;
    struct finalizing {
        void operator()(sqlite3_stmt* of) const noexcept { ::sqlite3_finalize(of); }
    };

    explicit sqlite_statement(sqlite3_stmt* made) noexcept : made_{made} {}
    [[nodiscard]] sqlite3_stmt* get() const noexcept { return made_.get(); }
    [[nodiscard]] PEERKIT_DECL std::size_t size(int column) const noexcept;
    PEERKIT_DECL void note(int code) noexcept;

    std::unique_ptr<sqlite3_stmt, finalizing> made_;
    int unbound_ = SQLITE_OK;
};

/// How to open a database.
struct sqlite_options {
    bool create = true;                        ///< create the database if it does not exist
    bool read_only = false;                    ///< change nothing
    std::chrono::milliseconds patience{2'000}; ///< how long to wait for another program that has locked the database
};

/// A connection to a SQLite database. Only one thread at a time may use it. The functions block on the disk.
///
/// `open` does not read the file. If it is not a database, the first statement fails with `damaged`.
///
/// @par Example
/// @code
/// auto db = store::sqlite_connection::open("/var/lib/example/orders.sqlite");
/// if (!db) return fail(db.error());
/// if (auto const done = db->execute("PRAGMA journal_mode = WAL"); !done) return fail(done.error());
/// @endcode
class sqlite_connection {
public:
    /// Opens a database.
    /// @param path a file, or ":memory:"
    /// @param how options
    /// @par Errors
    /// `unusable`, `read_only`, `full`, `damaged`, `database_failed`
    [[nodiscard]] PEERKIT_DECL static result<sqlite_connection> open(std::string const& path,
                                                                     sqlite_options const& how = {});

    /// Runs all statements of a text, and ignores their rows. `doing` becomes the field of an error and must have
    /// static lifetime.
    [[nodiscard]] PEERKIT_DECL result<void> execute(std::string const& sql, char const* doing = "execute");
    /// Prepares the first statement of a text.
    [[nodiscard]] PEERKIT_DECL result<sqlite_statement> prepare(std::string_view sql);
    /// Runs a statement with these values as its parameters. Integers of any type are stored with 64 bits. The
    /// statement is prepared once, so `sql` must be a literal.
    template <typename... Values>
    [[nodiscard]] result<void> run(std::string_view sql, Values const&... values) {
        auto at = prepared_.find(sql);
        if (at == prepared_.end()) {
            auto made = prepare(sql);
            if (!made) return fail(made.error());
            at = prepared_.emplace(sql, std::move(*made)).first;
        }
        int index = 0;
        auto const bind = [&]<typename T>(T const& value) {
            using stored = std::conditional_t<std::is_integral_v<T>, std::int64_t, T const&>;
            at->second.bind(++index, static_cast<stored>(value));
        };
        (bind(values), ...);
        return at->second.run();
    }
    /// Runs a statement and calls `use(row)` for each row, until it returns an error. The row is a `sqlite_statement`.
    template <typename Use>
    [[nodiscard]] result<void> each(std::string_view sql, Use use) {
        auto rows = prepare(sql);
        if (!rows) return fail(rows.error());
        for (;;) {
            auto const row = rows->step();
            if (!row) return fail(row.error());
            if (!*row) return {};
            if (result<void> const done = use(*rows); !done) return done;
        }
    }
    /// Runs a statement and returns the first column of its first row. If there is no row, the error is
    /// `database_failed`.
    [[nodiscard]] PEERKIT_DECL result<std::int64_t> integer(std::string_view sql);

    /// Returns the connection for functions of SQLite that are not wrapped here. This object still owns it.
    [[nodiscard]] sqlite3* get() const noexcept { return made_.get(); }

private:
    struct closing {
        void operator()(sqlite3* of) const noexcept { ::sqlite3_close_v2(of); }
    };
    explicit sqlite_connection(sqlite3* made) noexcept : made_{made} {}

    std::unique_ptr<sqlite3, closing> made_;
    std::map<std::string_view, sqlite_statement> prepared_; ///< by their text; after `made_`, which must outlive them
};

/// A transaction. It is rolled back when it is destroyed, unless `commit` was called.
///
/// @par Example
/// @code
/// auto change = store::sqlite_transaction::begin(db);
/// if (!change) return fail(change.error());
/// if (auto const done = db.execute("DELETE FROM orders"); !done) return fail(done.error()); // rolls back
/// return change->commit();
/// @endcode
class sqlite_transaction {
public:
    /// Begins a transaction, and locks the database for writing.
    /// @par Errors
    /// `busy` if another program has locked it; those of `sqlite_statement::step`.
    [[nodiscard]] PEERKIT_DECL static result<sqlite_transaction> begin(sqlite_connection& on);
    /// Takes the transaction of `from`.
    PEERKIT_DECL sqlite_transaction(sqlite_transaction&& from) noexcept;
    sqlite_transaction& operator=(sqlite_transaction&&) = delete;
    /// Rolls the transaction back, unless it was committed.
    PEERKIT_DECL ~sqlite_transaction();

    /// Writes all changes. If that fails, they are rolled back.
    [[nodiscard]] PEERKIT_DECL result<void> commit();

private:
    explicit sqlite_transaction(sqlite_connection& on) noexcept : on_{&on} {}

    sqlite_connection* on_;
};

/// The tables of one kind of database, and how they came about.
struct sqlite_schema {
    /// The kind, which is stored in `PRAGMA application_id`; never 0.
    std::int32_t application = 0;
    /// The statements that lead from each version to the next one. The first makes version 1 of an empty database. The
    /// version of a database is stored in `PRAGMA user_version`.
    std::span<std::string_view const> steps;
};

/// Versions below this one only add tables, and columns with a default. So a database of a later release can be used as
/// it is, and keeps what that release has added.
inline constexpr std::size_t first_incompatible_schema = 100;

/// Returns the version of a database; 0 if it is empty.
/// @par Errors
/// `not_ours` with the application id of the database; `newer_format` with its version; those of
/// `sqlite_connection::integer`.
[[nodiscard]] inline result<std::size_t> schema_version(sqlite_connection& db, sqlite_schema const& schema) {
    auto const application = db.integer("PRAGMA application_id");
    if (!application) return fail(application.error());
    auto const version = db.integer("PRAGMA user_version");
    if (!version) return fail(version.error());
    auto const tables = db.integer("SELECT count(*) FROM sqlite_master");
    if (!tables) return fail(tables.error());
    if (*application == 0 && *version == 0 && *tables == 0) return 0;
    if (*application != schema.application || *version <= 0) {
        return fail(store_error::not_ours, static_cast<std::uint64_t>(*application), "application id");
    }
    if (static_cast<std::uint64_t>(*version) >= first_incompatible_schema) {
        return fail(store_error::newer_format, static_cast<std::uint64_t>(*version), "schema");
    }
    return static_cast<std::size_t>(*version);
}

/// Creates the tables in an empty database, or updates those of an older version, in one transaction. Returns the
/// version that the database had.
/// @par Errors
/// Those of `schema_version`; `read_only`, `full`
[[nodiscard]] inline result<std::size_t> migrate(sqlite_connection& db, sqlite_schema const& schema) {
    auto const before = schema_version(db, schema);
    if (!before) return before;
    if (*before >= schema.steps.size()) return before;
    auto change = sqlite_transaction::begin(db);
    if (!change) return fail(change.error());
    auto const version = schema_version(db, schema); // another connection may have been faster
    if (!version) return version;
    for (std::size_t i = *version; i < schema.steps.size(); ++i) {
        if (auto const done = db.execute(std::string{schema.steps[i]}, "migrate"); !done) return fail(done.error());
    }
    std::string const marks = "PRAGMA application_id = " + std::to_string(schema.application) +
                              "; PRAGMA user_version = " + std::to_string(schema.steps.size());
    if (auto const done = db.execute(marks, "migrate"); !done) return fail(done.error());
    if (auto const done = change->commit(); !done) return fail(done.error());
    return version;
}

namespace detail {

/// Opens a database, runs `pragmas`, and updates its tables.
[[nodiscard]] PEERKIT_DECL result<sqlite_connection> open_database(std::string const& path, sqlite_schema const& schema,
                                                                   char const* pragmas);

/// Runs an integrity check, a query that yields 0 for a damaged database.
/// @par Errors `damaged`; `unusable` if the check failed because of a read error; those of `sqlite_connection::integer`
[[nodiscard]] PEERKIT_DECL result<void> check_integrity(sqlite_connection& db, std::string_view sql, char const* doing);

} // namespace detail
} // namespace store
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/store/detail/sqlite_connection.ipp>
#endif

#endif
