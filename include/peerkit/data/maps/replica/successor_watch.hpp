// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Decides whether another replica has everything that this one has.
#ifndef PEERKIT_DATA_MAPS_REPLICA_SUCCESSOR_WATCH_HPP
#define PEERKIT_DATA_MAPS_REPLICA_SUCCESSOR_WATCH_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/data/detail/group.hpp>
#include <peerkit/data/detail/host.hpp>
#include <peerkit/data/maps/replica/anti_entropy_client.hpp>
#include <peerkit/data/maps/replica/replica.hpp>
#include <peerkit/data/maps/replica/version_vector.hpp>
#include <peerkit/data/maps/replica_messages.hpp>
#include <peerkit/detail/config.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// A *successor* is a live, ready peer that is not draining and covered the local version vector at the latest sync.
/// Under a steady write load every peer lags a little, so it is compared with a checkpoint that is a few seconds old,
/// except when this node is about to stop. If this node's copy ends with it, the peer must also have stored its own.
class successor_watch {
public:
    successor_watch(group& participants, replica const& local) noexcept
        : group_{participants}, node_{participants.node()}, local_{local} {}

    [[nodiscard]] bool has_successor() const noexcept { return successor_ && !required_; }
    [[nodiscard]] bool is_required() const noexcept { return required_.has_value(); }
    /// How many peers were themselves draining at their latest sync.
    [[nodiscard]] std::size_t draining_peers() const noexcept { return draining_.size(); }
    /// The most records that a peer has had since the participants last changed.
    [[nodiscard]] std::uint64_t best_record_count() const noexcept { return best_record_count_; }

    /// There is no successor until a peer covers all that the local replica has now.
    /// @param is_draining the peer's copy must also be durable
    void require_everything(bool is_draining) {
        needs_durable_ = is_draining;
        if (!successor_ || successor_versions_.lag_behind(local_.versions()) != 0) required_ = local_.versions();
    }
    /// The successor may have started to drain since the latest sync.
    void forget_successor() noexcept { successor_.reset(); }
    /// The local version vector may have been lowered.
    void restart() {
        checkpoint_ = next_checkpoint_ = local_.versions();
        if (required_) required_ = local_.versions();
    }
    void on_member_changed(node_id const& member) {
        draining_.erase(member);
        if (member == successor_) successor_.reset();
        if (successor_) return;
        checkpoint_ = next_checkpoint_ = local_.versions();
        best_record_count_ = 0;
    }
    /// Returns the current successor if it should be checked too, because this peer has fallen behind.
    [[nodiscard]] std::optional<node_id> on_peer_known(node_id const& peer, anti_entropy_client const& sync) {
        if (node_.now() >= advance_at_) {
            checkpoint_ = std::exchange(next_checkpoint_, local_.versions());
            advance_at_ = node_.now() + checkpoint_interval;
        }
        draining_.erase(peer);
        if (sync.is_peer_draining()) draining_.insert(peer);
        if (sync.peer_record_count() > best_record_count_) {
            best_record_count_ = sync.peer_record_count();
            if (required_) node_.postpone_leave();
        }
        if (sync.is_peer_ready() && !sync.is_peer_draining() &&
            sync.peer_versions().lag_behind(required_ ? *required_ : checkpoint_) == 0) {
            if (required_ && needs_durable_ && !sync.peer_versions().entries().empty())
                accept_once_durable(peer, sync.peer_versions());
            else
                accept(peer, sync.peer_versions());
            return std::nullopt;
        }
        if (peer == successor_) successor_.reset();
        return successor_;
    }

private:
    static constexpr duration checkpoint_interval = std::chrono::seconds{1}, ack_timeout = std::chrono::seconds{4};

    void accept(node_id const& peer, version_vector const& versions) {
        successor_ = peer;
        successor_versions_ = versions;
        required_.reset();
    }
    /// A peer acknowledges a write only once its whole log so far is durable, so any write will do.
    void accept_once_durable(node_id const& peer, version_vector const& versions) {
        if (!confirming_.insert(peer).second) return;
        auto const [writer, sequence] = *versions.entries().rbegin();
        msg::ack_writes_request const request{writer, sequence};
        std::uint64_t const token = group_.members().at(peer).token;
        group_.send(peer, token, request, ack_timeout, [this, peer, token, request, versions](auto const& body) {
            confirming_.erase(peer);
            auto const response = group::parse<msg::ack_writes_response>(body);
            group::participant const* const current = group_.find(peer);
            bool const is_eligible =
                current != nullptr && current->is_alive() && current->token == token && !draining_.contains(peer);
            if (!response || response->sequence != request.sequence || !is_eligible) return;
            if (required_ && versions.lag_behind(*required_) == 0) accept(peer, versions);
        });
    }

    group& group_;
    host& node_;
    replica const& local_;
    std::optional<node_id> successor_;
    std::set<node_id> draining_, confirming_;
    version_vector successor_versions_, checkpoint_, next_checkpoint_;
    std::optional<version_vector> required_;
    time_point advance_at_ = time_point::min();
    std::uint64_t best_record_count_ = 0;
    bool needs_durable_ = false;
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
