// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The application of one run of a simulated node: it uses a shared map.
#ifndef PEERKIT_TESTS_SIM_MAP_APPLICATION_HPP
#define PEERKIT_TESTS_SIM_MAP_APPLICATION_HPP

#include <peerkit/node/detail/shared_values.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <support/default_world.hpp>
#include <support/sharing_history.hpp>

namespace scenario {

/// Its functions that change something must be called between `enter` and the end of that call into the node.
class map_application final : private peerkit::node::shared_values::host {
public:
    using node_type = peerkit::sim::default_node;
    using node_id = peerkit::node_id;
    using duration = peerkit::duration;

    /// @param clock_error of the machine's wall clock
    map_application(peerkit::sim::default_world const& world, std::uint32_t node, duration clock_error)
        : world_{world}, clock_error_{clock_error}, user_{.node = node} {}

    void note(peerkit::gossip::event const& e) { events_.push_back(e); }
    [[nodiscard]] bool has_work() const { return !events_.empty() || map_.may_have_orphans(); }

    /// Handles the events so far, and the orphans once a second.
    void enter(node_type& node, peerkit::time_point now) {
        node_ = &node;
        now_ = now;
        for (auto const& e : std::exchange(events_, {})) map_.on_event(e, now);
        if (map_.may_have_orphans() && now >= next_look_) {
            next_look_ = now + std::chrono::seconds{1};
            for (std::string const& key : map_.look_after_orphans(now)) user_.reported.insert(key);
        }
        for (std::string const& key : std::exchange(map_.unseen(), {})) see(key, map_.get(key));
    }
    /// Sets a key, or erases it.
    void write(std::string const& key, std::optional<std::string> const& value) {
        bool const writes_entry = value || map_.get(key);
        if (!(value ? map_.set(key, *value) : map_.erase(key)) || !writes_entry) return;
        see(key, value);
        written_[key] = stamp_of(id(), key).value();
    }

    /// What the node has now.
    [[nodiscard]] tests::map_user result() const {
        tests::map_user made = user_;
        made.values = map_.values();
        for (std::string const& key : map_.unkept()) made.unkept.insert(key);
        std::map<std::string, std::uint64_t> newest;
        node_->for_each_entry_with("m/", [&](auto const& owner, auto const& entry) {
            std::string const key{entry.key().substr(2)};
            if (owner.is_self()) made.entries.insert(key);
            newest[key] = std::max(newest[key], stamp_of(owner.id(), key).value());
        });
        for (auto const& [key, stamp] : written_)
            made.own_writes_stand[key] = newest[key] >= stamp || made.unkept.contains(key);
        return made;
    }

private:
    void see(std::string const& key, std::optional<std::string> const& value) {
        if (value)
            user_.seen[key] = *value;
        else
            user_.seen.erase(key);
    }
    [[nodiscard]] std::optional<std::uint64_t> stamp_of(node_id const& owner, std::string const& key) const {
        auto const bytes = get(owner, "m/" + key);
        return bytes ? std::optional{peerkit::load_big<std::uint64_t>(bytes->data())} : std::nullopt;
    }

    [[nodiscard]] node_id id() const override { return node_->id(); }
    [[nodiscard]] peerkit::result<void> put(std::string_view entry, peerkit::byte_view value) override {
        return node_->put(entry, value, now_);
    }
    void erase(std::string_view entry) override { (void)node_->erase(entry, now_); }
    [[nodiscard]] std::optional<std::vector<std::byte>> get(node_id const& owner,
                                                            std::string_view entry) const override {
        auto const held = node_->get(owner, entry);
        if (!held) return std::nullopt;
        return std::vector<std::byte>{held->value().begin(), held->value().end()};
    }
    [[nodiscard]] bool lives(node_id const& member) const override {
        auto const found = node_->find(member);
        return found && found->reachable();
    }
    [[nodiscard]] std::vector<node_id> owners_of(std::string_view entry) const override {
        std::vector<node_id> owners;
        node_->for_each_member([&](auto const& m) {
            if (m.reachable() && m.entry(entry)) owners.push_back(m.id());
        });
        return owners;
    }
    [[nodiscard]] peerkit::node::shared_values::usage usage_of(node_id const& member) const override {
        peerkit::node::shared_values::usage used;
        node_->for_each_entry(member, [&](auto const& e) { used.add(e.key(), e.value().size()); });
        return used;
    }
    [[nodiscard]] std::uint64_t wall_clock() const override {
        return static_cast<std::uint64_t>((world_.elapsed() + clock_error_ + std::chrono::hours{1}) /
                                          std::chrono::microseconds{1});
    }

    peerkit::sim::default_world const& world_;
    duration clock_error_;
    node_type* node_ = nullptr;
    peerkit::time_point now_{}, next_look_ = peerkit::time_point::min();
    peerkit::node::shared_values map_{*this, "m"};
    std::vector<peerkit::gossip::event> events_;
    tests::map_user user_;
    std::map<std::string, std::uint64_t> written_; ///< the stamp of this run's latest change of each key
};

} // namespace scenario

#endif
