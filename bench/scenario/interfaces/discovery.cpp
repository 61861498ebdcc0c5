// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// How the cost of discovery grows with the number of peers.
// alone: it defines a function of the namespace bench
#include "discovery.hpp"

void bench::measure_discovery(growth& table) {
    measure_documents(table);
    measure_lists(table);
    measure_names(table);
    measure_registry(table);
}
