// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A fake `data::detail::host` for testing topics and maps without a network. The test plays the other members.
#ifndef PEERKIT_TESTS_SUPPORT_LONE_HOST_HPP
#define PEERKIT_TESTS_SUPPORT_LONE_HOST_HPP

#include <peerkit/core/detail/byte_sink.hpp>
#include <peerkit/core/detail/word_hash.hpp>
#include <peerkit/core/rng.hpp>
#include <peerkit/data/detail/group.hpp>
#include <peerkit/data/detail/host.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace tests {

[[nodiscard]] inline peerkit::node_id numbered_id(std::uint64_t number) {
    peerkit::node_id id;
    peerkit::store_big(id.bytes.data(), peerkit::word_hash::mixed(number + 1));
    return id;
}

[[nodiscard]] inline peerkit::data::detail::digest weak_digest(peerkit::byte_view of) {
    peerkit::word_hash hash{0};
    hash.part(of);
    peerkit::data::detail::digest digest_bytes{};
    peerkit::store_big(digest_bytes.data(), hash.value());
    return digest_bytes;
}

struct lone_host final : peerkit::data::detail::host {
    using bytes = peerkit::data::detail::bytes;
    struct sent_request {
        peerkit::node_id to;
        bytes payload;
        response_handler then;
    };

    std::string name = "peerkit/test";
    peerkit::node_id self = numbered_id(0);
    peerkit::time_point time{std::chrono::hours{1}};
    std::uint64_t wall = 1'800'000'000'000'000;
    peerkit::seeded_rng dice{1};
    std::map<peerkit::node_id, member> members{{self, {peerkit::membership::member_state::alive, 1}}};
    std::map<std::pair<peerkit::node_id, std::string>, entry> all_entries;
    std::deque<sent_request> requests;
    std::size_t spare = 128;
    std::vector<bytes> answers;
    std::vector<peerkit::error> notices;
    peerkit::time_point next_wake = peerkit::never;
    std::deque<std::weak_ptr<continuation>> posted;

    void pass(peerkit::duration span) {
        time += span;
        wall += static_cast<std::uint64_t>(span / std::chrono::microseconds{1});
    }
    void run_posted() {
        for (; !posted.empty(); posted.pop_front()) {
            if (auto const resume = posted.front().lock()) (*resume)();
        }
    }
    /// Adds a live member that announces `part` in its entry, and returns the `member_up` event.
    peerkit::gossip::event add_member(peerkit::node_id const& id, std::uint64_t token, peerkit::byte_view part) {
        members[id] = {peerkit::membership::member_state::alive, 1};
        peerkit::byte_sink value;
        value.u64(1);
        value.u64(token);
        value.raw(part);
        all_entries[{id, name + "/0"}] = {id, name + "/0", value.take(), 1};
        return {.kind = peerkit::gossip::event_kind::member_up, .subject = id};
    }
    /// The error in the latest response, or nothing if it succeeded.
    [[nodiscard]] std::optional<peerkit::data::data_error> refusal() const {
        auto const status = std::to_integer<std::uint16_t>(answers.back().front());
        return status == 0 ? std::nullopt : std::optional{static_cast<peerkit::data::data_error>(status)};
    }

    [[nodiscard]] std::string const& topic() const override { return name; }
    [[nodiscard]] peerkit::node_id const& id() const override { return self; }
    [[nodiscard]] peerkit::time_point now() const override { return time; }
    [[nodiscard]] std::uint64_t wall_clock() const override { return wall; }
    [[nodiscard]] std::uint64_t random() override { return dice(); }
    [[nodiscard]] peerkit::data::detail::digest hash(peerkit::byte_view of) const override { return weak_digest(of); }
    [[nodiscard]] std::size_t cluster_size() const override { return members.size(); }
    [[nodiscard]] std::optional<member> find(peerkit::node_id const& id) const override {
        auto const found = members.find(id);
        return found == members.end() ? std::nullopt : std::optional{found->second};
    }
    [[nodiscard]] std::vector<entry> entries(std::string_view prefix,
                                             std::optional<peerkit::node_id> of) const override {
        std::vector<entry> found;
        for (auto const& [key, stored] : all_entries) {
            if (stored.owner == of.value_or(stored.owner) && stored.key.starts_with(prefix)) found.push_back(stored);
        }
        return found;
    }
    [[nodiscard]] peerkit::result<void> put(std::string_view key, peerkit::byte_view value) override {
        all_entries[{self, std::string{key}}] = {self, std::string{key}, {value.begin(), value.end()}, 1};
        return {};
    }
    void erase(std::string_view key) override { all_entries.erase({self, std::string{key}}); }
    void request(peerkit::node_id const& to, bytes payload, peerkit::data::detail::time_limit,
                 response_handler then) override {
        requests.push_back({to, std::move(payload), std::move(then)});
    }
    [[nodiscard]] std::size_t spare_requests(bool) const override { return spare; }
    void respond(peerkit::gossip::request_id, bytes answer) override { answers.push_back(std::move(answer)); }
    void wake_at(peerkit::time_point when) override { next_wake = std::min(next_wake, when); }
    void post(std::weak_ptr<continuation> resume) override { posted.push_back(std::move(resume)); }
    void notify(peerkit::error what, std::string) override { notices.push_back(what); }
};

} // namespace tests

#endif
