// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What examples in the headers of the store layer use without declaring it.
#ifndef PEERKIT_TESTS_DOCS_CONTEXT_STORE_HPP
#define PEERKIT_TESTS_DOCS_CONTEXT_STORE_HPP

#include <context/basics.hpp>
#include <peerkit/crypto/detail/signed_record.hpp>
#include <peerkit/crypto/identity.hpp>
#include <peerkit/registry/change.hpp>
#include <peerkit/store/any_store.hpp>
#include <peerkit/store/detail/sqlite_connection.hpp>
#include <peerkit/store/file_store.hpp>
#include <peerkit/store/memory_store.hpp>

#include <string>
#include <vector>

namespace examples {

/// The settings of a node, as far as these examples use them.
struct some_config {
    store::any_store store;
};
extern some_config config, first_config, second_config;

extern store::file_store place;
extern store::sqlite_connection db;
extern store::stored_state const state;

extern network_id const network;
extern std::string const directory;
extern std::vector<registry::durable_change> const changes;

} // namespace examples

#endif
