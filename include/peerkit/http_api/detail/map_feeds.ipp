// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of http_api/detail/map_feeds.hpp.
#ifndef PEERKIT_HTTP_API_DETAIL_MAP_FEEDS_IPP
#define PEERKIT_HTTP_API_DETAIL_MAP_FEEDS_IPP

#include <peerkit/http_api/detail/map_feeds.hpp>

#include <algorithm>
#include <chrono>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

[[nodiscard]] inline json_writer change_line(map_change const& change) {
    json_writer out;
    write_text_or_base64(out.open('{'), "key", change.key);
    if (change.value) write_text_or_base64(out, "value", *change.value);
    if (change.count) out.field("count", *change.count);
    if (!change.value && !change.count) out.field("erased", true);
    out.close('}');
    return out;
}

[[nodiscard]] inline json_writer marker_line() {
    return std::move(json_writer{}.open('{').field("synced", true).close('}'));
}

PEERKIT_DECL result<void> partitioned_feed::subscribe() {
    auto const on_change = [this](map_change const& change) { send(change_line(change)); };
    auto const on_listed = [this] {
        if (sends_marker_) send(marker_line());
    };
    return map_->add_watcher(prefix_, on_change, watcher_id_, on_listed).map([this](subscription added) {
        watcher_ = std::move(added);
    });
}

PEERKIT_DECL void partitioned_feed::send(json_writer line) {
    add_line(std::move(line));
    if (buffered() >= write_bytes && !pause_) pause_ = partitioned_map::pause_watcher(map_->state_, watcher_id_);
    flush();
}

PEERKIT_DECL replicated_feed::replicated_feed(std::shared_ptr<replicated_map> map, std::string_view prefix,
                                              bool sends_snapshot, std::shared_ptr<queue_budget> budget)
    : map_{std::move(map)}, prefix_{prefix}, phase_{sends_snapshot ? phase::values : phase::changes},
      budget_{std::move(budget)}, ready_timer_{map_->executor_} {
    budget_->feeds.insert(this);
}

PEERKIT_DECL replicated_feed::~replicated_feed() {
    budget_->feeds.erase(this);
    budget_->used_bytes -= queued_bytes_;
}

PEERKIT_DECL result<void> replicated_feed::subscribe() {
    watcher_ = map_->watch(prefix_, [this](map_change const& change) { on_change(change); });
    return {};
}

PEERKIT_DECL void replicated_feed::produce() {
    if (phase_ == phase::values && !map_->status().is_ready) {
        ready_timer_.expires_after(std::chrono::milliseconds{100});
        return ready_timer_.async_wait([this, weak = weak_from_this()](asio::error_code cancelled) {
            if (!cancelled && !weak.expired()) flush();
        });
    }
    while (buffered() < write_bytes && phase_ != phase::changes) scan_next();
    while (buffered() < write_bytes && !order_.empty()) send_oldest_change();
}

PEERKIT_DECL void replicated_feed::scan_next() {
    if (phase_ == phase::values) {
        if (auto next = map_->list(prefix_, 1, cursor_); !next.empty()) {
            auto& [key, value] = next.front();
            cursor_ = key;
            return add_line(change_line({std::move(key), std::move(value)}));
        }
        phase_ = phase::counters;
        cursor_.reset();
    }
    cursor_ = map_->next_counter(prefix_, cursor_);
    if (cursor_) return add_line(change_line({.key = *cursor_, .count = map_->count(*cursor_)}));
    phase_ = phase::changes;
    add_line(marker_line());
}

PEERKIT_DECL void replicated_feed::send_oldest_change() {
    auto const oldest = changed_.extract(order_.front());
    order_.pop_front();
    auto const& [key, is_counter] = oldest.value();
    queued_bytes_ -= cost_of(key);
    budget_->used_bytes -= cost_of(key);
    add_line(
        change_line(is_counter ? map_change{.key = key, .count = map_->count(key)} : map_change{key, map_->get(key)}));
}

PEERKIT_DECL void replicated_feed::on_change(map_change const& change) {
    bool const is_ahead_of_scan = phase_ == phase::values && (change.count || cursor_ < change.key);
    if (is_ahead_of_scan || !is_open()) return;
    auto const [position, is_new] = changed_.emplace(change.key, change.count.has_value());
    if (!is_new) return;
    order_.push_back(position);
    queued_bytes_ += cost_of(change.key);
    budget_->used_bytes += cost_of(change.key);
    if (budget_->used_bytes > budget_->max_bytes)
        std::ranges::max(budget_->feeds, {}, &replicated_feed::queued_bytes_)->evict();
    flush();
}

PEERKIT_DECL void replicated_feed::evict() {
    budget_->used_bytes -= std::exchange(queued_bytes_, 0);
    order_.clear();
    changed_.clear();
    disconnect();
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
