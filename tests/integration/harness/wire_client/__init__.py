# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# A peerkit client that follows docs/internals/wire.md and nothing else.
"""If you need a fact from the C++ sources to change this package, add it to that page first.

This is a test peer: it uses IPv4 loopback only, has no replay window or limits, and keeps all it receives.
In an open network it supports datagrams but not streams."""
