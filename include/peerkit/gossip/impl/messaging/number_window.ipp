// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/detail/messaging/number_window.hpp.
#ifndef PEERKIT_GOSSIP_IMPL_MESSAGING_NUMBER_WINDOW_IPP
#define PEERKIT_GOSSIP_IMPL_MESSAGING_NUMBER_WINDOW_IPP

#include <peerkit/gossip/detail/messaging/number_window.hpp>

#include <bit>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL number_window::value number_window::operator[](std::uint64_t number) const noexcept {
    if (number >= low_) return number < end_ ? values_[place(number)] : value{0};
    left* const found = behind_.find_if([&](left const& l) { return l.number == number; });
    return found == nullptr ? value{0} : found->what;
}

PEERKIT_DECL void number_window::set(std::uint64_t number, value what) {
    if (number < low_) return set_behind(number, what);
    if (number - low_ >= values_.size()) grow(number - low_);
    values_[place(number)] = what;
    end_ = std::max(end_, number + 1);
}

PEERKIT_DECL std::size_t number_window::place(std::uint64_t number) const noexcept {
    return static_cast<std::size_t>(number) & (values_.size() - 1);
}

PEERKIT_DECL void number_window::set_behind(std::uint64_t number, value what) {
    left* const found = behind_.find_if([&](left const& l) { return l.number == number; });
    if (found == nullptr) {
        if (what != 0) behind_.push_back({number, what});
    } else if (what != 0) {
        found->what = what;
    } else {
        *found = behind_.back();
        behind_.pop_back();
    }
}

PEERKIT_DECL void number_window::grow(std::uint64_t distance) {
    std::vector<value> larger(std::bit_ceil(std::max<std::size_t>(static_cast<std::size_t>(distance) + 1, 64)));
    for (std::uint64_t number = low_; number < end_; ++number)
        larger[static_cast<std::size_t>(number) & (larger.size() - 1)] = values_[place(number)];
    values_.swap(larger);
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
