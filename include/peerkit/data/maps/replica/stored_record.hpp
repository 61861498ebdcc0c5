// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A record in memory: one allocation with its key and value.
#ifndef PEERKIT_DATA_MAPS_REPLICA_STORED_RECORD_HPP
#define PEERKIT_DATA_MAPS_REPLICA_STORED_RECORD_HPP

#include <peerkit/core/detail/prefetch.hpp>
#include <peerkit/data/maps/replica/record.hpp>
#include <peerkit/detail/config.hpp>

#include <algorithm>
#include <cstdint>
#include <memory>
#include <new>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// An immutable record whose key and value follow it in memory. Its address is stable, so indexes can point to it.
class stored_record {
public:
    struct deleter {
        void operator()(stored_record* stored) const noexcept { ::operator delete(stored); }
    };
    using pointer = std::unique_ptr<stored_record, deleter>;

    [[nodiscard]] static pointer copy_of(record const& source) {
        void* const memory = ::operator new(sizeof(stored_record) + source.key.text.size() + source.value.size());
        pointer copy{new (memory) stored_record{source}};
        char* const text = static_cast<char*>(memory) + sizeof(stored_record);
        std::ranges::copy(source.value, std::ranges::copy(source.key.text, text).out);
        return copy;
    }

    [[nodiscard]] record_key key() const noexcept { return {{text(), key_size_}, is_counter_}; }
    void prefetch_key() const noexcept {
        prefetch(&key_size_);
        prefetch(text());
    }
    /// The key and value remain valid as long as this object does.
    [[nodiscard]] record view() const noexcept {
        return {key(),         {text() + key_size_, value_size_},
                timestamp_,    writer_,
                sequence_,     deadline_,
                is_tombstone_, is_ephemeral_,
                is_expiry_};
    }

private:
    explicit stored_record(record const& source) noexcept
        : timestamp_{source.timestamp}, writer_{source.writer}, sequence_{source.sequence}, deadline_{source.deadline},
          key_size_{static_cast<std::uint16_t>(source.key.text.size())},
          value_size_{static_cast<std::uint16_t>(source.value.size())}, is_counter_{source.key.is_counter},
          is_tombstone_{source.is_tombstone}, is_ephemeral_{source.is_ephemeral}, is_expiry_{source.is_expiry} {}

    [[nodiscard]] char const* text() const noexcept { return reinterpret_cast<char const*>(this + 1); }

    std::uint64_t timestamp_, writer_, sequence_, deadline_;
    std::uint16_t key_size_, value_size_;
    bool is_counter_, is_tombstone_, is_ephemeral_, is_expiry_;
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
