// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/state/io/state_exchange.hpp.
#ifndef PEERKIT_DATA_STATE_IO_STATE_EXCHANGE_IPP
#define PEERKIT_DATA_STATE_IO_STATE_EXCHANGE_IPP

#include <peerkit/crypto/detail/content_hash.hpp>
#include <peerkit/data/error.hpp>
#include <peerkit/data/state/io/state_exchange.hpp>

#include <asio/post.hpp>
#include <asio/use_awaitable.hpp>

#include <algorithm>
#include <span>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

PEERKIT_DECL state_exchange::state_exchange(stream connection, replica local)
    : stream_{std::move(connection)}, local_{std::move(local)},
      watchdog_{stream_.get_executor(), local_.stop, idle_timeout, [this] { stream_.close(); }} {}

PEERKIT_DECL asio::awaitable<result<bool>> state_exchange::initiate() {
    auto const differs = co_await compare();
    if (!differs) co_return fail(differs.error());
    if (*differs) {
        auto const merged = co_await receive_and_merge();
        if (!merged) co_return merged;
        if (!*merged && theirs_.size != 0) co_return fail(data::data_error::malformed);
        bool has_news = own_.size() <= slice; // cheaper to send than to check
        if (!has_news) {
            auto const joined = local_.snapshot();
            if (!joined) co_return fail(joined.error());
            digest const hash = co_await hash_of(*joined);
            has_news = hash != theirs_.hash;
        }
        if (auto const sent = co_await send(has_news ? as_bytes(own_) : byte_view{}); !sent)
            co_return fail(sent.error());
    }
    std::string{}.swap(own_);
    if (auto const finished = co_await stream_.finish(); !finished) co_return fail(finished.error());
    std::array<std::byte, 1> excess{};
    auto const has_excess = co_await receive(excess);
    if (!has_excess || *has_excess)
        co_return fail(has_excess ? error{data::data_error::malformed} : has_excess.error());
    co_return theirs_.is_ready;
}

PEERKIT_DECL asio::awaitable<result<void>> state_exchange::respond() {
    auto const differs = co_await compare();
    if (!differs) co_return fail(differs.error());
    if (*differs) {
        if (auto const sent = co_await send(as_bytes(own_)); !sent) co_return sent;
        std::string{}.swap(own_);
        if (auto const merged = co_await receive_and_merge(); !merged) co_return fail(merged.error());
    }
    auto const finished = co_await stream_.finish();
    if (!finished) co_return finished;
    // Closing before the initiator has finished would reset its half.
    std::array<std::byte, 1> excess{};
    auto const ended = co_await receive(excess);
    co_return ended ? finished : fail(ended.error());
}

PEERKIT_DECL asio::awaitable<result<bool>> state_exchange::compare() {
    auto snapshot = local_.snapshot();
    if (!snapshot) co_return fail(snapshot.error());
    own_ = std::move(*snapshot);
    digest const hash = co_await hash_of(own_);

    std::array<std::byte, summary::encoded_size> encoded{};
    byte_writer out{encoded};
    out.u8(summary::format);
    out.u8(local_.is_ready ? 1 : 0);
    out.u64(own_.size());
    out.bytes(hash);
    if (auto const sent = co_await send(encoded); !sent) co_return fail(sent.error());
    auto const received = co_await receive(encoded);
    if (!received) co_return fail(received.error());

    byte_reader in{encoded};
    if (!*received || in.u8() != summary::format) co_return fail(data::data_error::malformed);
    theirs_.is_ready = (in.u8() & 1U) != 0;
    theirs_.size = in.u64();
    copy_bytes(in.bytes(sizeof(digest)), theirs_.hash);
    if (theirs_.hash == hash) co_return false;
    if (auto const size = std::max<std::uint64_t>(theirs_.size, own_.size()); size > local_.max_bytes)
        co_return fail_over_limit(data::data_error::state_too_large, size, local_.max_bytes);
    co_return true;
}

/// A hash chain over slices, so that a large state does not stall the node's timers.
PEERKIT_DECL asio::awaitable<state_exchange::digest> state_exchange::hash_of(std::string const& state) {
    std::array<std::byte, 2 * sizeof(digest)> pair{};
    digest hash{};
    for (std::size_t at = 0; at < state.size(); at += slice) {
        if (at != 0) co_await asio::post(stream_.get_executor(), asio::use_awaitable);
        copy_bytes(hash, pair);
        copy_bytes(crypto::content_hash(as_bytes(std::string_view{state}.substr(at, slice))),
                   std::span{pair}.last(sizeof(digest)));
        hash = crypto::content_hash(pair);
    }
    co_return hash;
}

PEERKIT_DECL asio::awaitable<result<void>> state_exchange::send(byte_view bytes) {
    while (!bytes.empty()) {
        watchdog_.extend(idle_timeout);
        auto const size = co_await stream_.send_some(bytes);
        if (!size) co_return fail(size.error());
        bytes = bytes.subspan(*size);
    }
    co_return result<void>{};
}

PEERKIT_DECL asio::awaitable<result<bool>> state_exchange::receive(byte_span into) {
    for (byte_span rest = into; !rest.empty();) {
        watchdog_.extend(idle_timeout);
        auto const size = co_await stream_.receive_some(rest);
        if (!size) co_return fail(size.error());
        if (*size == 0 && rest.size() == into.size()) co_return false;
        if (*size == 0) co_return fail(data::data_error::malformed);
        rest = rest.subspan(*size);
    }
    co_return true;
}

PEERKIT_DECL asio::awaitable<result<bool>> state_exchange::receive_and_merge() {
    if (theirs_.size == 0) co_return false;
    auto const size = static_cast<std::size_t>(theirs_.size);
    auto const state = std::make_unique_for_overwrite<std::byte[]>(size);
    byte_span const bytes{state.get(), size};
    auto const received = co_await receive(bytes);
    if (!received || !*received) co_return received;
    if (auto const merged = local_.merge(bytes); !merged) co_return fail(merged.error());
    co_return true;
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
