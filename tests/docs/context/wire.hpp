// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What examples in the headers of the wire layer use without declaring it.
#ifndef PEERKIT_TESTS_DOCS_CONTEXT_WIRE_HPP
#define PEERKIT_TESTS_DOCS_CONTEXT_WIRE_HPP

#include <context/basics.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/network_id.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/crypto/detail/frame.hpp>
#include <peerkit/crypto/detail/signed_record.hpp>
#include <peerkit/crypto/fake.hpp>
#include <peerkit/crypto/identity.hpp>
#include <peerkit/crypto/key_ring.hpp>
#include <peerkit/crypto/secure_rng.hpp>
#include <peerkit/gossip/policies.hpp>
#include <peerkit/wire/detail/dns_message.hpp>
#include <peerkit/wire/detail/dns_name.hpp>
#include <peerkit/wire/detail/message.hpp>
#include <peerkit/wire/envelope.hpp>
#include <peerkit/wire/lz4.hpp>
#include <peerkit/wire/record.hpp>
#include <peerkit/wire/stream.hpp>

#include <array>
#include <cstddef>
#include <cstdint>

namespace examples {

extern byte_view const body, chunk, frame, payload, plain;
extern byte_span const buffer, room;

extern crypto::fake_sealing const sealing;
extern network_id const network;
extern node_id const peer;
extern wire::envelope const head;
extern std::size_t const size;
extern std::array<std::byte, 32> const run_key;

extern result<wire::packet_view> const packet;
extern wire::frame_splitter splitter;
extern wire::record_view const record;
extern std::uint64_t const nonce, incarnation;

extern wire::dns_name const name;
extern wire::dns_record const answer;

using my_compression = wire::lz4_compression;
extern my_compression const compression;

} // namespace examples

#endif
