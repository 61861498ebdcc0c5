// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A store that keeps the state of a node in a JSON file.
#ifndef PEERKIT_STORE_FILE_STORE_HPP
#define PEERKIT_STORE_FILE_STORE_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/store/detail/snapshot.hpp>
#include <peerkit/store/detail/state_directory.hpp>
#include <peerkit/store/error.hpp>
#include <peerkit/store/store.hpp>
#include <peerkit/store/stored_state.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace store {

/// Keeps the state in `gossip_state.json` in a directory. Creates the directory if it does not exist, with access for
/// this user only. Models `Store`.
///
/// Each `save` writes a new file and then renames it, so that a crash leaves a complete file. The file before it stays
/// as `gossip_state.previous.json`. Damaged files are renamed to `*.quarantined-1` and reported in `loaded_state`; the
/// last four are kept. docs/reference/storage.md describes the format.
///
/// The functions block on the disk. Only one thread at a time may use an object.
///
/// @par Example
/// @code
/// store::file_store place{"/var/lib/example"};
/// auto found = place.load();
/// if (!found) return fail(found.error()); // "store: the directory is in use by ..."
/// found->state.settings["greeting"] = "hello";
/// if (auto const done = place.save(found->state); !done) return fail(done.error());
/// @endcode
class file_store {
public:
    /// The name of the newest file.
    static constexpr char const* file_name = "gossip_state.json";
    /// The name of the file before it.
    static constexpr char const* previous_name = "gossip_state.previous.json";

    /// Sets the directory. Does not access it yet.
    explicit file_store(std::string directory) noexcept : path_{std::move(directory)} {}

    /// Returns "file".
    [[nodiscard]] std::string_view name() const noexcept { return "file"; }
    /// Returns the directory.
    [[nodiscard]] std::string const& directory() const noexcept { return path_; }

    /// Creates the directory if needed, and locks it for this object.
    /// @par Errors
    /// `in_use`, `not_private`, `wrong_owner`, `not_directory`, `not_regular`, `unusable`, `read_only`, `full`
    [[nodiscard]] result<void> claim() {
        if (place_) return {};
        auto opened = state_directory::open(path_);
        if (!opened) return fail(opened.error());
        place_ = std::move(*opened);
        return {};
    }

    /// Returns the state from the newest file that is not damaged.
    /// @par Errors
    /// Those of `claim`; `newer_format`, which changes no file, so that the later version of peerkit can still read it.
    [[nodiscard]] result<loaded_state> load() {
        if (auto const mine = claim(); !mine) return fail(mine.error());
        loaded_state found;
        std::uint32_t quarantined = 0;
        std::optional<error> damage;
        for (char const* const name : {file_name, previous_name}) {
            auto const text = place_->read(name, max_snapshot);
            if (text && !*text) continue;
            auto got = text ? decode_snapshot(**text) : result<loaded_state>{fail(text.error())};
            if (got) {
                found = std::move(*got);
                break;
            }
            error const why = got.error();
            bool const damaged = why == store_error::too_large || why == store_error::not_ours ||
                                 why == store_error::bad_checksum || why == store_error::not_json ||
                                 why == store_error::bad_field;
            if (!damaged) return fail(why);
            if (auto const aside = place_->quarantine(name); !aside) return fail(aside.error());
            ++quarantined;
            if (!damage) damage = why;
        }
        found.quarantined = quarantined;
        found.damage = damage;
        held_ = head_of(found.state);
        generation_ = found.generation;
        added_ = found.added;
        return found;
    }

    /// Replaces the stored state. It is on disk when the function returns. After an error, the store holds either
    /// the old state or the new one.
    /// @par Errors
    /// Those of `check_bounds` and `check_successor`; `unusable`, `read_only`, `full`. If nothing was loaded before,
    /// also those of `load`.
    [[nodiscard]] result<void> save(stored_state const& state) {
        if (!held_) {
            if (auto const found = load(); !found) return fail(found.error());
        }
        if (auto const later = check_successor(*held_, state); !later) return later;
        bool const same = state.owner == held_->owner && state.network == held_->network;
        auto const text = encode_snapshot(state, generation_ + 1, same ? added_ : std::string_view{});
        if (!text) return fail(text.error());
        if (auto const done = place_->replace(file_name, previous_name, *text); !done) return done;
        if (!same) added_.clear();
        held_ = head_of(state);
        ++generation_;
        return {};
    }

private:
    std::string path_;
    std::optional<state_directory> place_;
    std::optional<stored_state> held_; // whose memory the newest file is, and its incarnation
    std::uint64_t generation_ = 0;
    std::string added_; // by a later version; goes with that memory
};

static_assert(check_store<file_store>());

} // namespace store
PEERKIT_END_NAMESPACE

#endif
