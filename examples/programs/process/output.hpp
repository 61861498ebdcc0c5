// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Prints lines without waiting for their reader.
#ifndef PEERKIT_PROCESS_OUTPUT_HPP
#define PEERKIT_PROCESS_OUTPUT_HPP

#include <peerkit/core/explain.hpp>
#include <peerkit/io/detail/system.hpp>

#if defined(_WIN32)
#    include <io.h>
#else
#    include <fcntl.h>
#    include <poll.h>
#    include <sys/ioctl.h>
#    include <sys/stat.h>
#    include <unistd.h>
#endif

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <climits>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <system_error>
#include <thread>
#include <utility>
#include <vector>

namespace process {

/// Standard output or standard error.
enum class stream : std::uint8_t { out, error };

/// Each lane has its own share of the buffer, so the lines of one never displace those of the other.
enum class lane : std::uint8_t { ordinary, membership };

namespace detail {

#if defined(_WIN32)

[[nodiscard]] inline HANDLE descriptor_of(stream which) noexcept {
    return reinterpret_cast<HANDLE>(::_get_osfhandle(which == stream::out ? 1 : 2));
}

[[nodiscard]] inline int write_line(HANDLE to, std::string_view line) noexcept {
    return peerkit::sys::write_all(to, peerkit::as_bytes(line));
}

/// Windows does not tell it, but two of the same kind may.
[[nodiscard]] inline bool lead_to_one_place() noexcept {
    return ::GetFileType(descriptor_of(stream::out)) == ::GetFileType(descriptor_of(stream::error));
}

#else

[[nodiscard]] inline int descriptor_of(stream which) noexcept {
    return which == stream::out ? STDOUT_FILENO : STDERR_FILENO;
}

/// Whether a pipe takes so much at once. A longer line is written in parts.
[[nodiscard]] inline bool has_room([[maybe_unused]] int pipe, [[maybe_unused]] std::size_t size) noexcept {
#    if defined(F_GETPIPE_SZ) && defined(FIONREAD)
    int const capacity = size <= PIPE_BUF ? 0 : ::fcntl(pipe, F_GETPIPE_SZ);
    int unread = 0;
    if (capacity <= 0 || ::ioctl(pipe, FIONREAD, &unread) != 0 || unread == 0) return true;
    // A pipe consists of pages, and two neighbours together hold more than one.
    constexpr std::size_t page = 4096;
    std::size_t const pages = static_cast<std::size_t>(capacity) / page, needed = size / page + 2;
    return needed > pages || needed + 2 * static_cast<std::size_t>(unread) / page + 2 <= pages;
#    else
    return true;
#    endif
}

/// @returns 0 or errno
[[nodiscard]] inline int write_line(int to, std::string_view rest) noexcept {
    // A program that ends while its output is not read must not leave a part of a line behind.
    for (std::chrono::milliseconds nap{1}; !has_room(to, rest.size());
         nap = std::min(nap * 2, std::chrono::milliseconds{50}))
        std::this_thread::sleep_for(nap);
    while (!rest.empty()) {
        ssize_t const put = ::write(to, rest.data(), rest.size());
        if (put >= 0) {
            rest.remove_prefix(static_cast<std::size_t>(put));
        } else if (errno == EAGAIN) { // another program has made it non-blocking
            ::pollfd ready{to, POLLOUT, 0};
            ::poll(&ready, 1, -1);
        } else if (errno != EINTR) {
            return errno;
        }
    }
    return 0;
}

/// Lines of both streams must not be mixed then.
[[nodiscard]] inline bool lead_to_one_place() noexcept {
    struct stat out{}, error{};
    return ::fstat(STDOUT_FILENO, &out) == 0 && ::fstat(STDERR_FILENO, &error) == 0 && out.st_dev == error.st_dev &&
           out.st_ino == error.st_ino;
}

#endif

/// Lines that wait for one pipe, terminal or file. The thread that writes them may be blocked when the program ends,
/// so it shares this object.
class line_queue {
public:
    using note_maker = std::function<std::string(stream, std::string const& sentence)>;

    /// @param most the bytes that may wait, by `lane`
    line_queue(std::array<std::size_t, 2> most, note_maker note) : most_{most}, note_{std::move(note)} {}

    void put(stream to, std::string text, lane in = lane::ordinary) {
        std::lock_guard const held{mutex_};
        place& there = places_[static_cast<std::size_t>(to)];
        if (there.closed) return;
        // Once lines are dropped, half of the room has to be free again: one gap instead of many.
        auto const index = static_cast<std::size_t>(in);
        std::size_t const room = there.is_dropping[index] ? most_[index] / 2 : most_[index];
        there.is_dropping[index] = bytes_[index] != 0 && bytes_[index] + text.size() > room;
        if (there.is_dropping[index]) {
            ++there.dropped;
            return;
        }
        if (there.dropped != 0) push_note(to, in);
        push({to, std::move(text), 1, in});
        changed_.notify_all();
    }
    /// Waits until all is written, or until this time.
    void finish(std::chrono::steady_clock::time_point until) {
        std::unique_lock held{mutex_};
        ending_ = true;
        changed_.notify_all();
        changed_.wait_until(held, until, [this] { return waiting_.empty(); });
    }
    /// Lines that were dropped and are not reported yet.
    [[nodiscard]] std::uint64_t dropped(stream of) {
        std::lock_guard const held{mutex_};
        return places_[static_cast<std::size_t>(of)].dropped;
    }
    /// Whether its reader has gone.
    [[nodiscard]] bool closed(stream which) {
        std::lock_guard const held{mutex_};
        return places_[static_cast<std::size_t>(which)].closed;
    }

    /// The work of the thread.
    void write_all() {
        std::unique_lock held{mutex_};
        for (;;) {
            changed_.wait(held, [this] { return ending_ || !waiting_.empty(); });
            if (waiting_.empty()) return;
            line const& next = waiting_.front(); // stays there: others only append
            held.unlock();
            int const failed = write_line(detail::descriptor_of(next.to), next.text);
            held.lock();
            place& there = places_[static_cast<std::size_t>(next.to)];
            if (failed == EPIPE)
                there.closed = true;
            else if (failed != 0)
                there.dropped += next.stands_for;
            bytes_[static_cast<std::size_t>(next.in)] -= next.text.size();
            waiting_.pop_front();
            if (failed == 0 && waiting_.empty()) {
                for (stream const one : {stream::out, stream::error})
                    if (places_[static_cast<std::size_t>(one)].dropped != 0) push_note(one, lane::ordinary);
            }
            changed_.notify_all();
        }
    }

private:
    struct line {
        stream to;
        std::string text;
        std::uint64_t stands_for; ///< lines that are lost with it
        lane in;
    };
    struct place {
        std::uint64_t dropped = 0;
        std::array<bool, 2> is_dropping{}; ///< by `lane`
        bool closed = false;
    };

    void push(line one) {
        bytes_[static_cast<std::size_t>(one.in)] += one.text.size();
        waiting_.push_back(std::move(one));
    }
    void push_note(stream to, lane in) {
        std::uint64_t const count = std::exchange(places_[static_cast<std::size_t>(to)].dropped, 0);
        push({to, note_(to, "lines dropped here because the reader fell behind: " + std::to_string(count)), count, in});
    }

    std::array<std::size_t, 2> most_;
    note_maker note_;
    std::mutex mutex_;
    std::condition_variable changed_;
    std::deque<line> waiting_;
    std::array<std::size_t, 2> bytes_{};
    std::array<place, 2> places_{};
    bool ending_ = false;
};

} // namespace detail

/// Prints lines without waiting for their reader. While a pipe is full or a terminal is stopped, up to `most_waiting`
/// bytes wait; further lines are dropped and counted. As soon as the output is read again, the count is printed in
/// their place. When a reader has closed its end, as `head` does, the program goes on without it.
///
/// Thread-safe.
class output {
public:
    /// Makes a line, without its end, that says a sentence in the format of a stream.
    using note_maker = detail::line_queue::note_maker;

    static constexpr std::size_t most_waiting = std::size_t{1} << 20U;
    /// The same for `lane::membership`: several lines for each member of the largest cluster.
    static constexpr std::size_t max_membership_bytes = std::size_t{16} << 20U;
    /// How long the destructor waits until everything is written.
    static constexpr std::chrono::seconds patience{2};

    /// @param note called on any thread
    /// @throws std::system_error if the system starts no thread
    explicit output(note_maker note) {
        auto const ended = [note](stream to, std::string const& sentence) { return note(to, sentence) + "\n"; };
        queues_[0] = start(ended);
        queues_[1] = detail::lead_to_one_place() ? queues_[0] : start(ended);
        note_ = std::move(note);
    }
    output(output const&) = delete;
    output& operator=(output const&) = delete;
    ~output() {
        auto const until = std::chrono::steady_clock::now() + patience;
        for (auto const& one : queues_) one->finish(until);
    }

    /// Prints a line. Parts of it may be text of others.
    void put(stream to, std::string_view text, lane in = lane::ordinary) const {
        queue(to).put(to, peerkit::printable(text) + "\n", in);
        stream const other = to == stream::out ? stream::error : stream::out;
        if (&queue(to) == &queue(other) || !queue(to).closed(to)) return;
        std::call_once(told_[static_cast<std::size_t>(to)], [&] {
            queue(other).put(other,
                             note_(other, name_of(to) + " was closed by its reader; continuing without it") + "\n");
        });
    }
    /// A sentence for each stream that loses lines now.
    [[nodiscard]] std::vector<std::string> troubles() const {
        std::vector<std::string> all;
        for (stream const one : {stream::out, stream::error}) {
            if (auto const count = queue(one).dropped(one); count != 0)
                all.push_back(name_of(one) + " is not being read; lines dropped so far: " + std::to_string(count));
        }
        return all;
    }

private:
    using queue_pointer = std::shared_ptr<detail::line_queue>;

    static queue_pointer start(note_maker note) {
        auto made =
            std::make_shared<detail::line_queue>(std::array{most_waiting, max_membership_bytes}, std::move(note));
        if (int const failed = peerkit::net::run_detached([made] { made->write_all(); }); failed != 0)
            throw std::system_error{failed, std::generic_category(), "cannot start a thread"};
        return made;
    }
    static std::string name_of(stream which) { return which == stream::out ? "standard output" : "standard error"; }
    [[nodiscard]] detail::line_queue& queue(stream of) const noexcept { return *queues_[static_cast<std::size_t>(of)]; }

    std::array<queue_pointer, 2> queues_;
    note_maker note_;
    mutable std::array<std::once_flag, 2> told_;
};

} // namespace process

#endif
