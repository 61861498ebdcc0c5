// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/io/map_backup.hpp.
#ifndef PEERKIT_DATA_MAPS_IO_MAP_BACKUP_IPP
#define PEERKIT_DATA_MAPS_IO_MAP_BACKUP_IPP

#include <peerkit/data/maps/disk/backup_file.hpp>
#include <peerkit/data/maps/io/map_backup.hpp>
#include <peerkit/io/cancellation.hpp>
#include <peerkit/io/detail/io_worker.hpp>
#include <peerkit/io/error.hpp>

#include <cstdint>
#include <optional>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Alternates between the map and the file. Only the handler of its current step keeps it alive, so closing the map
/// or cancelling the call ends it. Stopping the node does not wait for the file: the worker finishes the call in flight
/// in the background, and then deletes an uncommitted backup.
class map_backup::file_job : public std::enable_shared_from_this<file_job> {
    struct open_files {
        store::backup_writer writer;
        store::backup_reader reader;
    };

    // `step` precedes its callers because it has a deduced return type.

    /// Wraps a handler, which is then called only on success and while the caller is still waiting.
    template <typename Then>
    [[nodiscard]] auto step(Then then) {
        return [self = shared_from_this(), then = std::move(then)](auto outcome) {
            if (!outcome) return self->done_(fail(outcome.error()));
            if (self->done_.interest()()) then(std::move(outcome));
        };
    }

    /// Calls `work(files)` on the worker thread, and passes its result to the next step.
    template <typename Work, typename Then>
    void on_thread(Work work, Then then) {
        if (map_.link_->is_closed() || map_.link_->stopping()->stopped()) return;
        auto job = [files = files_, work = std::move(work)] { return work(*files); };
        auto next = step(std::move(then));
        // A simulation backs up to a real file, which has no simulated latency.
        if (asio::any_io_executor const& executor = map_.link_->executor(); virtual_host::of(executor) != nullptr)
            return post_task(executor, [next, outcome = job()]() mutable { next(std::move(outcome)); });
        if (int const failed = worker_.start())
            return done_(fail(net_error::no_thread, static_cast<std::uint64_t>(failed), "backup"));
        worker_.submit(std::move(job), std::move(next));
    }

public:
    file_job(map_backup map, completer<data::backup_summary> done) : map_{std::move(map)}, done_{std::move(done)} {}

    void back_up(std::string path) {
        on_thread([path = std::move(path)](open_files& files) { return files.writer.open(path); },
                  [this](auto const&) { copy_page({}); });
    }
    void restore(std::string path) {
        on_thread([path = std::move(path)](open_files& files) { return files.reader.open(path); },
                  [this](result<data::backup_summary> const& verified) {
                      summary_ = *verified;
                      restore_next_frame();
                  });
    }

private:
    void copy_page(std::string cursor) {
        map_.read_page(std::move(cursor), step([this](result<data::detail::backup_page> page) { append(*page); }));
    }
    void append(data::detail::backup_page& page) {
        on_thread([bytes = std::move(page.bytes)](open_files& files) { return files.writer.append(bytes); },
                  [this, next = std::move(page.next)](auto const&) {
                      if (next) return copy_page(*next);
                      on_thread([](open_files& files) { return files.writer.commit(); }, done_);
                  });
    }

    void restore_next_frame() {
        on_thread([](open_files& files) { return files.reader.next_frame(); },
                  [this](result<std::optional<std::string>> frame) {
                      if (!*frame) return verify();
                      map_.restore_frame(std::move(**frame), step([this](auto const&) { restore_next_frame(); }));
                  });
    }

    /// Later frames may have evicted earlier ones, so this is a second pass.
    void verify() {
        on_thread([](open_files& files) { return files.reader.rewind(); },
                  [this](auto const&) { verify_next_frame(); });
    }
    void verify_next_frame() {
        on_thread([](open_files& files) { return files.reader.next_frame(); },
                  [this](result<std::optional<std::string>> frame) {
                      if (!*frame) return done_(summary_);
                      map_.count_missing(**frame, step([this](result<std::uint64_t> const& missing) {
                          summary_.missing += *missing;
                          verify_next_frame();
                      }));
                  });
    }

    map_backup map_;
    completer<data::backup_summary> done_;
    std::shared_ptr<open_files> files_ = std::make_shared<open_files>();
    data::backup_summary summary_{};
    io_worker worker_{map_.link_->executor(), nullptr};
    stop_state::hook stop_hook_{map_.link_->stopping(), [this] { worker_.detach(); }};
};

/// Wraps a handler, so that it runs only after the machine has returned.
template <typename Handler>
[[nodiscard]] Handler deferred_by(data_link& link, Handler done) {
    return [&link, done = std::move(done)](auto outcome) {
        link.later([done, outcome = std::move(outcome)]() mutable { done(std::move(outcome)); });
    };
}

PEERKIT_DECL void map_backup::read_page(std::string cursor, page_handler done) const {
    link_->begin(done, [&] { machine_->read_backup_page(std::move(cursor), deferred_by(*link_, done)); });
}

PEERKIT_DECL void map_backup::restore_frame(std::string frame, completion done) const {
    link_->begin(done, [&] { machine_->restore_frame(std::move(frame), deferred_by(*link_, done)); });
}

PEERKIT_DECL void map_backup::count_missing(std::string const& frame, count_handler done) const {
    link_->begin(done, [&] { machine_->count_missing(frame, deferred_by(*link_, done)); });
}

PEERKIT_DECL void map_backup::to_file(std::string path, completer<data::backup_summary> done) const {
    link_->begin(done, [&] { std::make_shared<file_job>(*this, done)->back_up(std::move(path)); });
}

PEERKIT_DECL void map_backup::from_file(std::string path, completer<data::backup_summary> done) const {
    link_->begin(done, [&] { std::make_shared<file_job>(*this, done)->restore(std::move(path)); });
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
