// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The base of test machinery that takes part in the run of a `world`: CPU limits, snapshots and the intruder.
#ifndef PEERKIT_TESTS_SUPPORT_SIM_WORLD_EXTENSION_HPP
#define PEERKIT_TESTS_SUPPORT_SIM_WORLD_EXTENSION_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/sim/detail/world_hooks.hpp>
#include <peerkit/sim/world.hpp>

#include <cstdint>
#include <memory>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

namespace detail {

/// A world owns at most one extension of each type. Friendship is not inherited, so this class passes on the private
/// members of the world that extensions need.
template <typename Node>
class world_extension : public world_hooks<Node> {
public:
    /// Returns the world's extension of that type; null if it has none.
    template <typename Extension>
    [[nodiscard]] static Extension* find(world<Node> const& owner) noexcept {
        for (auto const& hooks : owner.hooks_) {
            auto* const extension = static_cast<world_extension*>(hooks.get());
            if (extension->type_ == &type_tag<Extension>) return static_cast<Extension*>(extension);
        }
        return nullptr;
    }
    /// Returns the world's extension of that type. If it has none yet, creates it from the world and `arguments`.
    template <typename Extension, typename... Arguments>
    static Extension& attach(world<Node>& owner, Arguments const&... arguments) {
        if (auto* const found = find<Extension>(owner)) return *found;
        auto created = std::make_unique<Extension>(owner, arguments...);
        Extension& extension = *created;
        extension.type_ = &type_tag<Extension>;
        owner.hooks_.push_front(std::move(created));
        return extension;
    }

protected:
    explicit world_extension(world<Node>& extended) noexcept : owner_{extended} {}

    [[nodiscard]] world<Node>& owner() const noexcept { return owner_; }
    [[nodiscard]] time_point now() const noexcept { return owner_.now_; }
    [[nodiscard]] std::uint64_t extension_seed() const noexcept { return owner_.extension_seed_; }
    [[nodiscard]] resident<Node>& resident_of(node_index i) const noexcept { return owner_.residents_[i]; }
    [[nodiscard]] audit<Node>& world_audit() const noexcept { return owner_.audit_; }
    [[nodiscard]] stream_layer<world<Node>>& streams() const noexcept { return owner_.streams_; }
    [[nodiscard]] gossip::outbox& actions() const noexcept { return owner_.out_; }
    [[nodiscard]] bool is_deaf(node_index i) const noexcept { return owner_.is_deaf(i); }
    [[nodiscard]] bool busy() { return owner_.busy(); }
    [[nodiscard]] std::unique_ptr<Node> make_node(node_index i) const { return owner_.make_(resident_of(i).self); }

    void mark_intruded() noexcept { owner_.is_intruded_ = true; }
    void arm(node_index i) { owner_.arm(i); }
    void disarm(node_index i) noexcept {
        resident_of(i).armed_for = never;
        owner_.timers_.set(i, never);
    }
    void catch_up(node_index i) { owner_.catch_up(i); }
    void settle(node_index i) { owner_.settle(i, call_reason::other); }
    void begin_discovery(node_index i) { owner_.begin_discovery(i); }
    void deliver_unauthentic(node_index to, ip_endpoint const& from, byte_span bytes, std::string_view what,
                             bool genuine) {
        owner_.deliver_unauthentic(to, from, bytes, what, genuine);
    }
    /// Ends the run of a node as a power cut does, and begins another one with an object that has started already.
    void replace_node(node_index i, std::unique_ptr<Node> running) {
        owner_.take_down(i, true);
        --owner_.stats_.crashes;
        resident<Node>& r = resident_of(i);
        ++r.self.life;
        r.machine_down = false;
        r.looked = now();
        r.node = std::move(running);
        ++owner_.running_;
    }

private:
    /// Its address identifies the type, because some tests are built without RTTI. Linkers may merge constants.
    template <typename Extension>
    static inline char type_tag = 0;

    world<Node>& owner_;
    char const* type_ = nullptr;
};

} // namespace detail

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
