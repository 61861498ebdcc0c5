// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of io/detail/child_process.hpp.
#ifndef PEERKIT_IO_DETAIL_CHILD_PROCESS_IPP
#define PEERKIT_IO_DETAIL_CHILD_PROCESS_IPP

#include <peerkit/io/detail/child_process.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net {

PEERKIT_DECL awaited_children& awaited_children::all() {
    static auto* const made = new awaited_children;
    return *made;
}

PEERKIT_DECL int awaited_children::start(sys::program& what, sys::process_id& made) {
    std::lock_guard const held{mutex_};
    ids_.reserve(ids_.size() + 1);
    int const failed = what.start(made);
    if (failed == 0) ids_.push_back(made);
    return failed;
}

PEERKIT_DECL void awaited_children::remove(sys::process_id id) noexcept {
    std::lock_guard const held{mutex_};
    std::erase(ids_, id);
}

PEERKIT_DECL std::size_t awaited_children::collect_others() noexcept {
    std::lock_guard const held{mutex_};
    for (std::size_t count = 0;; ++count) {
        // The system names one ended child. If it is awaited, others may stand behind it until the next call.
        sys::process_id const ended = sys::ended_child();
        if (ended == 0 || std::find(ids_.begin(), ids_.end(), ended) != ids_.end()) return count;
        if (int status = 0; sys::reap(ended, status) != 0) return count;
    }
}

PEERKIT_DECL result<child_process> child_process::start(std::vector<std::string> argv, child_input input) {
    using discovery::discovery_error;
    if (argv.empty() || argv.front().empty()) return fail(discovery_error::bad_option, 0, "argv");
    sys::pipe in, out, diagnostics;
    byte_view rest = as_bytes(input.text);
    if (out.open_to_read() != 0 || diagnostics.open_to_read() != 0 ||
        (!rest.empty() && in.open_to_write(rest.size()) != 0))
        return fail(discovery_error::unavailable, static_cast<std::uint64_t>(errno), "pipe");
    if (int const failed = sys::write_what_fits(in.write_end.get(), rest); failed != 0 && failed != EAGAIN)
        return fail(discovery_error::unavailable, static_cast<std::uint64_t>(failed), "standard input");
    input.text.erase(0, input.text.size() - rest.size());
    if (input.text.empty()) in.write_end.reset();

    sys::program what{std::move(argv), std::move(input.environment), in.read_end.get(), out.write_end.get(),
                      diagnostics.write_end.get()};
    sys::process_id id = -1;
    if (int const failed = awaited_children::all().start(what, id))
        return fail(discovery_error::unavailable, static_cast<std::uint64_t>(failed), "program");
    child_process made;
    made.pid_ = id;
    made.output_ = std::move(out.read_end);
    made.diagnostics_ = std::move(diagnostics.read_end);
    if (!input.text.empty()) made.input_ = {std::move(in), std::move(input.text)};
    return made;
}

PEERKIT_DECL child_process::child_process(child_process&& from) noexcept
    : pid_{std::exchange(from.pid_, -1)}, output_{std::move(from.output_)}, diagnostics_{std::move(from.diagnostics_)},
      input_{std::move(from.input_)} {}

PEERKIT_DECL void child_process::kill() noexcept {
    if (pid_ <= 0) return;
    sys::kill_group(pid_);
    killed_ = true;
    if (wake_) wake_();
}

PEERKIT_DECL void child_process::abandon() noexcept {
    if (pid_ <= 0) return;
    if (int status = 0; sys::reap(pid_, status) != EAGAIN) return forget();
    sys::process_id const left = std::exchange(pid_, -1);
    int const failed = run_detached([left] {
        sys::wait_and_reap(left);
        awaited_children::all().remove(left);
    });
    if (failed != 0) awaited_children::all().remove(left);
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
