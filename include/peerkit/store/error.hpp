// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The errors of stores and databases.
#ifndef PEERKIT_STORE_ERROR_HPP
#define PEERKIT_STORE_ERROR_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>

#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace store {

/// Errors of the store layer. After an error, what was stored before is still there.
enum class store_error : std::uint16_t {
    // The place. Field says what was being done.
    unusable = 1,  ///< The directory or file cannot be used; position is the errno.
    read_only,     ///< This user cannot write there; position is the errno (EACCES, EPERM or EROFS).
    full,          ///< There is no space left; position is the errno (ENOSPC, EDQUOT or EFBIG).
    in_use,        ///< Another store uses it; position is the id of that process, 0 if unknown.
    wrong_owner,   ///< It belongs to another user; position is the id of that user.
    not_private,   ///< Other users can write to it; position is its mode.
    not_directory, ///< The path is not a directory.
    not_regular,   ///< The path is not a regular file.

    // A stored document; position is an offset unless said otherwise.
    not_json,     ///< The document is not one JSON object.
    bad_checksum, ///< The checksum does not match: the document was changed or damaged.
    newer_format, ///< A later version of peerkit wrote it; position is the number of its format.
    not_ours,  ///< It is valid, but of another kind or network; position is the number of that kind, 0 if it has none.
    bad_field, ///< A field is missing, or has a wrong type or value; the field of the error names it.
    too_large, ///< It is larger than the maximum; position is its size.

    // A state to be saved; position is the index of what was refused.
    too_many,         ///< There are more entries than the maximum; position is their number.
    too_long,         ///< A text or record is longer than its limit.
    bad_text,         ///< A text is empty or is not UTF-8.
    bad_record,       ///< A record of a member is malformed.
    incarnation_back, ///< The incarnation is lower than the stored one; position is the stored one.

    // Databases.
    damaged,         ///< The file is not a database, or is damaged; position is the extended code of SQLite.
    busy,            ///< Another program has locked the database for too long; position is the extended code of SQLite.
    database_failed, ///< SQLite reported an error; position is its extended code.

    threw, ///< The store of the program has thrown an exception.
};

} // namespace store

template <>
struct domain_of<store::store_error> {
    using enum store::store_error;
    using enum error_detail;
    static constexpr detail::error_row<store::store_error> rows[]{
        {{}, "unknown store error"},
        {unusable, "the directory or file cannot be used", system_code},
        {read_only, "this user has no write permission", system_code},
        {full, "the disk is full", system_code},
        {in_use, "the directory is in use by another process", process},
        {wrong_owner, "the directory or file belongs to another user", user},
        {not_private, "other users may write to the directory or file", mode},
        {not_directory, "the path is not a directory", system_code},
        {not_regular, "the path is not a regular file"},
        {not_json, "the file is not a JSON object"},
        {bad_checksum, "the file has been modified or damaged"},
        {newer_format, "the data was written by a later version of peerkit", version},
        {not_ours, "the data belongs to another node, network or program", version},
        {bad_field, "a field is missing, of the wrong type or out of range"},
        {too_large, "the file is larger than any that peerkit writes", bytes},
        {too_many, "there are more entries than the limit", count},
        {too_long, "a string or record is too long", index},
        {bad_text, "a string is empty or not UTF-8", index},
        {bad_record, "a record is malformed", index},
        {incarnation_back, "the incarnation is lower than the stored one", version},
        {damaged, "the file is not a database, or is damaged", sqlite},
        {busy, "another process held the database lock for too long", sqlite},
        {database_failed, "SQLite reported an error", sqlite},
        {threw, "the store threw an exception"},
    };
    static constexpr error_domain domain = detail::domain_of_rows<rows>("store");
    static constexpr error_domain const& get() noexcept { return domain; }
};

PEERKIT_END_NAMESPACE

#endif
