// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Stores a completion handler in memory from its associated allocator.
#ifndef PEERKIT_NODE_IO_STORED_HANDLER_HPP
#define PEERKIT_NODE_IO_STORED_HANDLER_HPP

#include <peerkit/detail/config.hpp>

#include <asio/associated_allocator.hpp>

#include <memory>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Owns a handler until `take`, which frees the memory first: Asio requires that before the handler is invoked.
template <typename Handler, typename Allocator = asio::associated_allocator_t<Handler>>
class stored_handler {
public:
    explicit stored_handler(Handler handler)
        : allocator_(asio::get_associated_allocator(handler)), handler_{traits::allocate(allocator_, 1)} {
        try {
            std::construct_at(handler_, std::move(handler));
        } catch (...) {
            traits::deallocate(allocator_, handler_, 1);
            throw;
        }
    }
    stored_handler(stored_handler const&) = delete;
    stored_handler& operator=(stored_handler const&) = delete;
    ~stored_handler() {
        if (handler_ != nullptr) static_cast<void>(take());
    }

    [[nodiscard]] Handler take() {
        Handler handler = std::move(*handler_); // it may own the memory
        std::destroy_at(handler_);
        traits::deallocate(allocator_, std::exchange(handler_, nullptr), 1);
        return handler;
    }

private:
    using traits = typename std::allocator_traits<Allocator>::template rebind_traits<Handler>;

    typename traits::allocator_type allocator_;
    Handler* handler_;
};

/// A handler with the default allocator needs no allocation of its own.
template <typename Handler>
class stored_handler<Handler, std::allocator<void>> {
public:
    explicit stored_handler(Handler handler) : handler_{std::move(handler)} {}

    [[nodiscard]] Handler take() { return std::move(handler_); }

private:
    Handler handler_;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
