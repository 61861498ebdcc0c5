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
    net/detail/registry/* net/registry_server.hpp net/registry_thread.hpp)

# Applications in the simulator.
peerkit_assign_headers(simnet testing.hpp simnet/*)

# SQLite, LZ4, libyaml, OpenSSL and c-ares.
peerkit_assign_headers(sqlite store/registry_database.hpp store/registry_snapshot.hpp store/sqlite_*)
peerkit_assign_headers(lz4 wire/lz4.hpp)
peerkit_assign_headers(yaml discovery/peers_yaml.hpp discovery/detail/yaml_document.hpp)
peerkit_assign_headers(http net/http_client.hpp net/detail/http/http_client_* net/impl/http/tls_stream.hpp)
peerkit_assign_headers(dns net/cares_resolver.hpp net/detail/discovery/cares_*)

# The HTTP API of a node.
peerkit_assign_headers(api
    http_api.hpp net/detail/api/* net/impl/api/*
    net/event_writer.hpp net/node_api.hpp net/node_health.hpp net/node_json.hpp net/node_page.hpp)

# Asio.
peerkit_assign_headers(net maps.hpp node.hpp pubsub.hpp streams.hpp net/* sys/async.hpp sys/datagrams.hpp)

# simdjson.
peerkit_assign_headers(json
    discovery/detail/endpoint_slices.hpp discovery/detail/json_values.hpp discovery/kubernetes.hpp
    discovery/make_strategy.hpp discovery/tailscale.hpp discovery/tailscale_status.hpp
    registry/api.hpp registry/consul.hpp registry/detail/answer_reader.hpp registry/detail/json_reply.hpp
    registry/detail/root_exchange.hpp registry/etcd.hpp registry/make_strategy.hpp registry/peerkit_http.hpp
    registry/request_reader.hpp store/file_store.hpp store/snapshot.hpp)

# libsodium.
peerkit_assign_headers(crypto
    crypto/detail/content_hash.hpp crypto/detail/noise.hpp crypto/identity.hpp crypto/key_file.hpp crypto/key_ring.hpp
    crypto/network_key.hpp crypto/network_keys.hpp crypto/network_name.hpp crypto/open_network.hpp
    crypto/sealed_keys.hpp crypto/secret_bytes.hpp crypto/secure_rng.hpp crypto/sodium.hpp)

# Only the standard library and tl::expected.
peerkit_assign_headers(core *)
