# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Assigns each header to the component that owns it.
#
# A header belongs to the first component below with a matching pattern. Patterns are relative to include/peerkit/, and
# `*` also matches slashes. tests/lint/headers.py rejects a header whose third-party includes do not fit its component.

file(GLOB_RECURSE peerkit_unassigned_headers RELATIVE "${PROJECT_SOURCE_DIR}/include" CONFIGURE_DEPENDS
    "${PROJECT_SOURCE_DIR}/include/peerkit/*.hpp")

# Moves the headers that match one of the patterns to peerkit_<component>_headers.
function(peerkit_assign_headers component)
    string(REPLACE "." "\\." regex "${ARGN}")
    string(REPLACE "*" ".*" regex "${regex}")
    string(REPLACE ";" "|" regex "^peerkit/(${regex})$")
    set(matching ${peerkit_unassigned_headers})
    list(FILTER matching INCLUDE REGEX "${regex}")
    list(FILTER peerkit_unassigned_headers EXCLUDE REGEX "${regex}")
    set(peerkit_${component}_headers ${matching} PARENT_SCOPE)
    set(peerkit_unassigned_headers ${peerkit_unassigned_headers} PARENT_SCOPE)
endfunction()

# What needs several of the components below.
peerkit_assign_headers(peerkit
    discovery.hpp registry_server.hpp src.hpp
    registry_server/io/* net/registry_server.hpp net/registry_thread.hpp)

# Applications in the simulator.
peerkit_assign_headers(simnet testing.hpp simnet/*)

# SQLite, LZ4, libyaml, OpenSSL and c-ares.
peerkit_assign_headers(sqlite registry_server/disk/* store/*sqlite_*)
peerkit_assign_headers(lz4 wire/lz4.hpp)
peerkit_assign_headers(yaml discovery/peers_yaml.hpp discovery/detail/yaml_document.hpp)
peerkit_assign_headers(http net/http_client.hpp http/detail/http_client_*)
peerkit_assign_headers(dns net/cares_resolver.hpp discovery/io/cares_*)

# The HTTP API of a node.
peerkit_assign_headers(api http_api.hpp http_api/*)

# Asio.
peerkit_assign_headers(net maps.hpp node.hpp pubsub.hpp shared_state.hpp streams.hpp net/* io/* */io/* http/*
    sys/async.hpp sys/datagrams.hpp)

# simdjson.
peerkit_assign_headers(json
    discovery/detail/endpoint_slices.hpp discovery/detail/json_values.hpp discovery/kubernetes.hpp
    discovery/make_strategy.hpp discovery/tailscale.hpp discovery/tailscale_status.hpp
    registry_server/api.hpp registry/consul.hpp registry/detail/answer_reader.hpp registry/detail/json_reply.hpp
    registry_server/detail/root_exchange.hpp registry/etcd.hpp registry/make_strategy.hpp registry/peerkit_http.hpp
    registry_server/detail/request_reader.hpp store/file_store.hpp store/detail/snapshot.hpp)

# libsodium.
peerkit_assign_headers(crypto
    crypto/detail/content_hash.hpp crypto/detail/noise.hpp crypto/identity.hpp crypto/key_file.hpp crypto/key_ring.hpp
    crypto/network_key.hpp crypto/network_keys.hpp crypto/network_name.hpp crypto/open_network.hpp
    crypto/detail/sealed_keys.hpp crypto/detail/secret_bytes.hpp crypto/secure_rng.hpp crypto/sodium.hpp)

# Only the standard library and tl::expected.
peerkit_assign_headers(core *)
