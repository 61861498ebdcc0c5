// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Stores the records of members once for several member tables.
#ifndef PEERKIT_GOSSIP_MEMBERS_SHARED_RECORDS_HPP
#define PEERKIT_GOSSIP_MEMBERS_SHARED_RECORDS_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/members/hash_index.hpp>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <new>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace membership {

/// Stores each different record once and counts its users. For processes with many nodes, such as simulations, in which
/// all tables have the same records.
///
/// Only one thread at a time may use the object and the tables. A sender who chooses the bytes of records can make the
/// search slow, so do not use it for nodes that others can reach.
///
/// @par Example
/// @code
/// membership::shared_records records; // must outlive the tables
/// membership::member_table one{4096, 0x5eed, &records};
/// membership::member_table two{4096, 0xfeed, &records};
/// @endcode
class shared_records {
public:
    /// Creates an empty set.
    shared_records() = default;
    shared_records(shared_records const&) = delete;
    shared_records& operator=(shared_records const&) = delete;

    /// Returns the stored copy of `bytes`, and stores one if needed. It stays at its address until `give_back` was
    /// called for it as often as `take`.
    [[nodiscard]] std::byte const* take(byte_view bytes) {
        std::uint64_t const hash = hash_of(bytes);
        std::byte const* kept = nullptr;
        records_.find(hash, [&](record const& held) {
            if (equal(bytes, {held.bytes(), head_of(held.bytes()).size})) kept = held.bytes();
            return kept != nullptr;
        });
        if (kept == nullptr) {
            record made{bytes};
            kept = made.bytes();
            records_.insert(hash, std::move(made));
        }
        ++head_of(kept).users;
        return kept;
    }
    /// Ends one use of a pointer that `take` has returned.
    void give_back(std::byte const* taken) noexcept {
        head& of = head_of(taken);
        if (--of.users == 0) records_.erase(hash_of({taken, of.size}), taken);
    }

    /// Returns the number of different records.
    [[nodiscard]] std::size_t size() const noexcept { return records_.size(); }

private:
    struct head {
        std::uint32_t users;
        std::uint32_t size;
    };
    /// Memory with the head, then the bytes.
    struct record {
        record() noexcept = default;
        explicit record(byte_view from) : memory{new std::byte[sizeof(head) + from.size()]} {
            ::new (memory.get()) head{0, static_cast<std::uint32_t>(from.size())};
            copy_bytes(from, {memory.get() + sizeof(head), from.size()});
        }
        [[nodiscard]] std::byte const* bytes() const noexcept { return memory.get() + sizeof(head); }
        friend bool operator==(record const& one, std::byte const* bytes) noexcept { return one.bytes() == bytes; }

        std::unique_ptr<std::byte[]> memory;
    };

    [[nodiscard]] static head& head_of(std::byte const* bytes) noexcept {
        return *reinterpret_cast<head*>(const_cast<std::byte*>(bytes) - sizeof(head));
    }
    // The end of a record is a signature: as good as random, and different for different records.
    [[nodiscard]] static std::uint64_t hash_of(byte_view bytes) noexcept {
        std::uint64_t word = bytes.size();
        for (std::size_t i = bytes.size() < 16 ? 0 : bytes.size() - 16; i < bytes.size(); ++i) {
            word = (word ^ std::to_integer<std::uint64_t>(bytes[i])) * 0x9e3779b97f4a7c15ULL;
            word ^= word >> 29U;
        }
        return word;
    }

    detail::hash_index<record> records_;
};

} // namespace membership
PEERKIT_END_NAMESPACE

#endif
