// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Virtual time: what is due when, the timers of nodes, and the clock that each node sees.
#ifndef PEERKIT_SIM_DETAIL_VIRTUAL_TIME_HPP
#define PEERKIT_SIM_DETAIL_VIRTUAL_TIME_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <type_traits>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

namespace sim {

/// What happens, with the meaning of `a` and `b` in an `occurrence`.
enum class occurrence_kind : std::uint8_t {
    datagram,  ///< a datagram arrives; a: its parcel
    dial,      ///< a dial goes on; a: connection, b: its generation
    pump,      ///< a stream delivers; a: connection, b: generation * 2 + sending half
    broken,    ///< a broken stream is noticed; a: connection, b: generation * 2 + half
    discovery, ///< a discovery goes on; a: node, b: number of the run
    script,    ///< a function given to `at` or `after` is called; a: its slot
    report,    ///< a machine reports that no node received a datagram; a: its parcel
    uplink,    ///< an uplink has room for more stream data; a: node
};

/// Something that will happen, for an `event_queue`.
struct occurrence {
    occurrence_kind kind{};
    std::uint32_t a = 0;
    std::uint32_t b = 0;
};

namespace detail {

/// A heap keeps the earliest entry in front. Here the entry at `i` has four children, at `4 * i + 1` to `4 * i + 4`,
/// and none of them comes before it.
inline constexpr std::size_t heap_children = 4;

/// Puts an entry into the hole of a heap that is in order otherwise. Calls `moved(entry, place)` for each entry that
/// gets a new place.
template <typename Entry, typename Moved>
void put_into_heap(std::vector<Entry>& heap, std::size_t hole, Entry const what, Moved moved) noexcept {
    auto const put = [&heap, &moved](std::size_t at, Entry const& one) {
        heap[at] = one;
        moved(one, at);
    };
    bool rises = false;
    while (hole != 0 && what.before(heap[(hole - 1) / heap_children])) {
        std::size_t const parent = (hole - 1) / heap_children;
        put(hole, heap[parent]);
        hole = parent;
        rises = true;
    }
    // An entry that has risen comes before all that are below it now.
    std::size_t const count = rises ? 0 : heap.size();
    for (std::size_t first = hole * heap_children + 1; first < count; first = hole * heap_children + 1) {
        std::size_t best = first;
        std::size_t const end = std::min(first + heap_children, count);
        for (std::size_t child = first + 1; child < end; ++child) {
            if (heap[child].before(heap[best])) best = child;
        }
        if (!heap[best].before(what)) break;
        put(hole, heap[best]);
        hole = best;
    }
    put(hole, what);
}

} // namespace detail

/// A queue of small values, each with the time when it is due. Values for the same time come out in the order in which
/// they were added. Allocates only when it is larger than ever before. Not thread safe.
template <typename Payload>
class event_queue {
    static_assert(std::is_trivially_copyable_v<Payload>);

public:
    [[nodiscard]] bool empty() const noexcept { return heap_.empty(); }
    [[nodiscard]] std::size_t size() const noexcept { return heap_.size(); }
    /// When the next one is due; `never` if there is none.
    [[nodiscard]] time_point next_time() const noexcept { return heap_.empty() ? never : heap_.front().when; }

    void push(time_point when, Payload const& what) {
        entry const made{when, order_++, what};
        heap_.push_back(made);
        put(heap_.size() - 1, made);
    }

    /// Takes the next one out. There must be one.
    Payload pop() {
        Payload const taken = heap_.front().what;
        entry const last = heap_.back();
        heap_.pop_back();
        if (!heap_.empty()) put(0, last);
        return taken;
    }

private:
    struct entry {
        time_point when;
        std::uint64_t order;
        Payload what;
        [[nodiscard]] bool before(entry const& other) const noexcept {
            return when < other.when || (when == other.when && order < other.order);
        }
    };

    void put(std::size_t hole, entry const& one) noexcept {
        detail::put_into_heap(heap_, hole, one, [](entry const&, std::size_t) {});
    }

    std::vector<entry> heap_;
    std::uint64_t order_ = 0;
};

/// One timer for each node. Timers have numbers from 0, and each is set to a time or to `never`. Timers for the same
/// time fire in the order of their numbers. Setting a timer costs O(log n) and allocates nothing. Not thread safe.
class timer_queue {
public:
    [[nodiscard]] std::size_t size() const noexcept { return heap_.size(); }
    /// When the next one is due; `never` if none is armed.
    [[nodiscard]] time_point next_time() const noexcept { return heap_.empty() ? never : heap_.front().when; }
    /// Which one that is. There must be one.
    [[nodiscard]] std::uint32_t next() const noexcept { return heap_.front().index; }
    [[nodiscard]] time_point at(std::uint32_t index) const noexcept { return heap_[place_[index]].when; }

    /// Adds a timer, not armed, and returns its number.
    std::uint32_t add() {
        auto const index = static_cast<std::uint32_t>(heap_.size());
        place_.push_back(index);
        heap_.push_back({never, index});
        return index;
    }

    void set(std::uint32_t index, time_point when) noexcept {
        if (at(index) == when) return;
        detail::put_into_heap(heap_, place_[index], entry{when, index}, [this](entry const& one, std::size_t place) {
            place_[one.index] = static_cast<std::uint32_t>(place);
        });
    }

private:
    struct entry {
        time_point when;
        std::uint32_t index;
        [[nodiscard]] bool before(entry const& other) const noexcept {
            return when < other.when || (when == other.when && index < other.index);
        }
    };

    std::vector<entry> heap_;
    std::vector<std::uint32_t> place_; ///< where in the heap each timer is
};

/// Converts between virtual time and the steady clock of one node, which shows `zero + elapsed + elapsed * drift`. Each
/// node has another zero, so code that compares times of different nodes fails here as it does on real machines.
class node_clock {
public:
    constexpr node_clock() noexcept = default;
    /// `drift` in millionths, faster if positive; |drift| < 1,000,000.
    constexpr node_clock(duration zero, std::int32_t drift = 0) noexcept : zero_{zero}, drift_{drift} {}

    [[nodiscard]] constexpr time_point to_node(time_point world) const noexcept {
        return world + zero_ + gained(world.time_since_epoch());
    }
    /// The first virtual time at which the clock of the node shows `local` or later; `never` stays `never`.
    [[nodiscard]] constexpr time_point to_world(time_point local) const noexcept {
        if (local == never) return never;
        if (drift_ == 0) return local - zero_;
        duration const shown = local - zero_ - time_point{};
        // shown = t + t * d / 1e6, so t is near shown - shown * d / (1e6 + d); the steps mend the rounding.
        duration::rep const rate = 1'000'000 + drift_;
        duration::rep const parts = shown.count() / rate, rest = shown.count() % rate;
        time_point guess{duration{parts * 1'000'000 + rest * 1'000'000 / rate}};
        while (to_node(guess) < local) guess += duration{1};
        while (guess > time_point{} && to_node(guess - duration{1}) >= local) guess -= duration{1};
        return guess;
    }

    /// Makes the clock jump ahead, as after the suspension of a machine.
    constexpr void leap(duration ahead) noexcept { zero_ += ahead; }
    /// Changes the rate at `now` without a step.
    constexpr void set_drift(std::int32_t drift, time_point now) noexcept {
        time_point const shown = to_node(now);
        drift_ = drift;
        zero_ += shown - to_node(now);
    }

private:
    [[nodiscard]] constexpr duration gained(duration elapsed) const noexcept {
        duration::rep const million = elapsed.count() / 1'000'000, rest = elapsed.count() % 1'000'000;
        return duration{million * drift_ + rest * drift_ / 1'000'000};
    }

    duration zero_{};
    std::int32_t drift_ = 0;
};

} // namespace sim

PEERKIT_END_NAMESPACE

#endif
