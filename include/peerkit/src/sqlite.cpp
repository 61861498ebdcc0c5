// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Compiles the bodies of stores in SQLite.
#include <peerkit/registry_server/disk/registry_database.ipp>
#include <peerkit/registry_server/disk/registry_snapshot.ipp>
#include <peerkit/store/detail/sqlite_connection.ipp>
#include <peerkit/store/detail/sqlite_store.ipp>
