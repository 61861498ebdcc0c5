// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Compiles the reader of YAML and JSON peer lists.
#include <peerkit/discovery/detail/peers_yaml.ipp>
