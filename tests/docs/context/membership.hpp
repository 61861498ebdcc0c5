// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What examples in the headers of the membership layer use without declaring it.
#ifndef PEERKIT_TESTS_DOCS_CONTEXT_MEMBERSHIP_HPP
#define PEERKIT_TESTS_DOCS_CONTEXT_MEMBERSHIP_HPP

#include <context/basics.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/gossip/member_table.hpp>
#include <peerkit/gossip/suspicion.hpp>

namespace examples {

extern node_id const id;
extern membership::member_table table;
extern membership::suspicion_set suspicions;

} // namespace examples

#endif
