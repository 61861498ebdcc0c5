// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The unsent updates of a shared state, and the batches in which they travel.
#ifndef PEERKIT_DATA_STATE_UPDATE_QUEUE_HPP
#define PEERKIT_DATA_STATE_UPDATE_QUEUE_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/data/error.hpp>
#include <peerkit/detail/config.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// A batch is this byte, followed by updates, each after its size in two bytes.
inline constexpr std::uint8_t update_batch_format = 1;
inline constexpr std::size_t max_update_size = limits::payload - 3;

/// Returns the updates in a batch, as views of it.
/// @par Errors
/// `data_error::malformed`
[[nodiscard]] inline result<std::vector<byte_view>> parse_update_batch(byte_view batch) {
    byte_reader in{batch};
    bool const is_known = in.u8() == update_batch_format;
    std::vector<byte_view> updates;
    while (is_known && in && in.remaining() != 0) updates.push_back(in.bytes(in.u16()));
    if (!is_known || !in) return fail(data_error::malformed);
    return updates;
}

/// A bounded FIFO queue in which an update replaces the waiting one with the same key, in its place. Updates are packed
/// into a batch only when that is about to be sent, and cannot be replaced afterwards.
///
/// Batches are numbered from 0. Those that were sent are retained until `release`, in as much memory again, so that
/// they can be sent directly to a replica that has to confirm them.
class update_queue {
public:
    explicit update_queue(std::size_t max_bytes) noexcept : max_bytes_{max_bytes} {}
    update_queue(update_queue const&) = delete;
    update_queue& operator=(update_queue const&) = delete;
    ~update_queue() = default;

    [[nodiscard]] bool has_unsent() const noexcept { return !updates_.empty() || sent_ != packed(); }
    /// Returns `data_error::value_too_large` or `queue_full` if `push` must not be called.
    [[nodiscard]] result<void> check_room(std::string_view key, std::size_t size) const {
        if (size > max_update_size) return fail_over_limit(data_error::value_too_large, size, max_update_size);
        auto const replaced = by_key_.find(key);
        std::size_t const freed = replaced == by_key_.end() ? 0 : cost_of(key, replaced->second->value.size());
        if (bytes_ - freed + cost_of(key, size) > max_bytes_) return fail(data_error::queue_full);
        return {};
    }
    /// An update with an empty key replaces none.
    void push(std::string_view key, byte_view value) {
        if (auto const replaced = by_key_.find(key); replaced != by_key_.end()) {
            bytes_ -= cost_of(key, replaced->second->value.size());
            replaced->second->value = std::string{as_text(value)};
        } else {
            update& added = updates_.emplace_back(update{std::string{key}, std::string{as_text(value)}});
            if (!key.empty()) by_key_.emplace(added.key, &added);
        }
        bytes_ += cost_of(key, value.size());
    }

    /// Returns the oldest unsent batch, which must exist.
    [[nodiscard]] std::string const& next_unsent() {
        if (sent_ == packed()) pack();
        return batch(sent_);
    }
    void mark_sent() noexcept {
        std::size_t const size = batch(sent_++).size();
        bytes_ -= size;
        retained_bytes_ += size;
        while (retained_bytes_ > max_bytes_) release(first_ + 1);
    }
    /// Drops the batches before `end` that were sent.
    void release(std::uint64_t end) noexcept {
        for (; first_ < std::min(end, sent_); ++first_) {
            retained_bytes_ -= batches_.front().size();
            batches_.pop_front();
        }
    }
    void pack_all() {
        while (!updates_.empty()) pack();
    }

    /// The numbers of the oldest batch that is still here, of the oldest unsent one, and of the next to be packed.
    /// @{
    [[nodiscard]] std::uint64_t first() const noexcept { return first_; }
    [[nodiscard]] std::uint64_t sent() const noexcept { return sent_; }
    [[nodiscard]] std::uint64_t packed() const noexcept { return first_ + batches_.size(); }
    /// @}
    [[nodiscard]] std::string const& batch(std::uint64_t number) const noexcept {
        return batches_[static_cast<std::size_t>(number - first_)];
    }

private:
    struct update {
        std::string key, value;
    };

    [[nodiscard]] static std::size_t cost_of(std::string_view key, std::size_t size) noexcept {
        return key.size() + size + 128;
    }
    void pack() {
        std::string encoded(1, static_cast<char>(update_batch_format));
        for (; !updates_.empty(); updates_.pop_front()) {
            update const& next = updates_.front();
            if (encoded.size() + 2 + next.value.size() > limits::payload) break;
            std::array<std::byte, 2> size{};
            store_big(size.data(), static_cast<std::uint16_t>(next.value.size()));
            encoded.append(as_text(size)).append(next.value);
            by_key_.erase(next.key);
            bytes_ -= cost_of(next.key, next.value.size());
        }
        bytes_ += encoded.size();
        batches_.push_back(std::move(encoded));
    }

    std::size_t max_bytes_;
    std::size_t bytes_ = 0; ///< of what is unsent
    std::size_t retained_bytes_ = 0;
    std::uint64_t first_ = 0, sent_ = 0;
    std::deque<std::string> batches_; ///< older than `updates_`
    std::deque<update> updates_;
    std::unordered_map<std::string_view, update*> by_key_;
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
