// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Compiles the strategies that read JSON (Tailscale, Kubernetes, registry clients), and strategies given as text.
#include <peerkit/discovery/detail/endpoint_slices.ipp>
#include <peerkit/discovery/detail/kubernetes.ipp>
#include <peerkit/discovery/detail/make_strategy.ipp>
#include <peerkit/discovery/detail/tailscale.ipp>
#include <peerkit/discovery/detail/tailscale_status.ipp>
#include <peerkit/registry/detail/consul.ipp>
#include <peerkit/registry/detail/etcd.ipp>
#include <peerkit/registry/detail/json_reply.ipp>
#include <peerkit/registry/detail/make_strategy.ipp>
#include <peerkit/registry/detail/peerkit_http.ipp>
