// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of data/detail/partition_server.hpp.
#ifndef PEERKIT_DATA_IMPL_PARTITION_SERVER_IPP
#define PEERKIT_DATA_IMPL_PARTITION_SERVER_IPP

#include <peerkit/data/detail/partition_server.hpp>

#include <algorithm>
#include <memory>
#include <set>
#include <span>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL bool partition_server::can_read(std::size_t partition) const noexcept {
    return handover_.is_complete(partition) && (placement_.all_confirm() || is_first(partition));
}

PEERKIT_DECL std::optional<std::string_view> partition_server::read(std::size_t partition, std::string_view key) const {
    replica const* const held = held_.find(partition);
    auto const found = held != nullptr ? held->find({key}) : std::nullopt;
    if (!found || found->is_erased || (found->deadline != 0 && found->has_expired(held_.clock().now())))
        return std::nullopt;
    return found->value;
}

PEERKIT_DECL void partition_server::on_read(group::request& request) {
    std::string_view const key = read_text(request.body);
    if (!request.body) return group_.refuse(request.id, data_error::malformed);
    std::size_t const partition = partition_of(key);
    if (can_read(partition)) return answer_read(request.id, partition, key);
    fetch_key(request.id, key,
              [this, id = request.id, partition, key = std::string{key}] { answer_read(id, partition, key); });
}

PEERKIT_DECL void partition_server::on_write(group::request& request) {
    byte_reader& in = request.body;
    std::uint64_t const expected_at = in.u64();
    unsigned const flags = in.u8();
    duration const time_to_live{static_cast<std::int64_t>(read_varint(in))};
    std::string_view const key = read_text(in);
    std::string_view const value = read_text(in);
    if (!in || !holdings::check(key, as_bytes(value), {time_to_live}))
        return group_.refuse(request.id, data_error::malformed);
    std::uint64_t const clock = group_.node().wall_clock();
    if (std::max(clock, expected_at) - std::min(clock, expected_at) > in_microseconds(most_lateness))
        return group_.refuse(request.id, {data_error::write_is_late, clock});
    std::size_t const partition = partition_of(key);
    auto const write_it = [this, id = request.id, partition, flags, time_to_live](std::string_view of,
                                                                                  std::string_view to) {
        write(id, partition,
              {of, (flags & 1U) != 0 ? std::nullopt : std::optional{to}, time_to_live, (flags & 2U) != 0});
    };
    if (is_first(partition) && handover_.is_complete(partition)) return write_it(key, value);
    fetch_key(request.id, key,
              [write_it, key = std::string{key}, value = std::string{value}] { write_it(key, value); });
}

PEERKIT_DECL void partition_server::on_copy(group::request& request) {
    auto const other = record::read(request.body);
    if (!other || other->key.is_counter || !held_.is_plausible(other->stamp))
        return group_.refuse(request.id, data_error::malformed);
    std::size_t const partition = partition_of(other->key.text);
    if (placement_.rank(partition, request.from) != 0 || !placement_.rank(partition, group_.node().id()))
        return group_.refuse(request.id, data_error::owners_changing);
    if (auto const merged = held_.take(partition).merge_in_order(*other); !merged)
        return group_.refuse(request.id, merged.error());
    when_stored([this, id = request.id] { group_.node().respond(id, group::answer().take()); });
}

PEERKIT_DECL void partition_server::on_look_up(group::request& request) {
    std::string_view const key = read_text(request.body);
    if (!request.body) return group_.refuse(request.id, data_error::malformed);
    replica const* const held = held_.find(partition_of(key));
    auto const found = held != nullptr ? held->find({key}) : std::nullopt;
    byte_sink made = group::answer();
    made.u8(found ? 1 : 0);
    if (found) found->write(made);
    // The rows say whether this holder has seen another holder's record replaced. Its own record may say that too.
    byte_sink rows;
    if (held != nullptr) seen_writes::write(held->seen().all(), rows);
    if (held != nullptr && made.size() + rows.size() <= limits::payload)
        made.raw(rows.bytes());
    else
        made.varint(0);
    group_.node().respond(request.id, made.take());
}

PEERKIT_DECL void partition_server::on_stored() {
    for (; !unstored_.empty() && held_.is_stored(unstored_.front().first); unstored_.pop_front())
        unstored_.front().second();
}

PEERKIT_DECL void partition_server::fetch_key(gossip::request_id id, std::string_view key, std::function<void()> then) {
    std::size_t const partition = partition_of(key);
    std::set<node_id> const& sources = handover_.sources(partition);
    if (!is_first(partition) || !handover_.knows_sources() || sources.empty())
        return group_.refuse(id, data_error::owners_changing);
    auto const open =
        std::make_shared<look_up>(look_up{id, std::string{key}, handover_.round(), sources.size(), std::move(then)});
    for (node_id const& source : sources) {
        byte_sink question = group::question(request_kind::look_up_record, group_.find(source)->token);
        question.text(key);
        group_.ask(source, std::move(question), timeout, [this, open](result<byte_view> const& outcome) {
            if (open->left == 0) return;
            if (!outcome || open->round != handover_.round()) {
                open->left = 0;
                return group_.refuse(open->id, data_error::owners_changing);
            }
            open->answers.emplace_back(outcome->begin(), outcome->end());
            if (--open->left != 0) return;
            if (auto const merged = merge(*open); !merged) return group_.refuse(open->id, merged.error());
            open->then();
        });
    }
}

PEERKIT_DECL result<void> partition_server::merge(look_up const& found) {
    struct answer {
        std::optional<record> held;
        seen_writes seen;
    };
    std::vector<answer> answers;
    for (bytes const& one : found.answers) {
        byte_reader in{one};
        bool const has_record = in.u8() != 0;
        answer& made = answers.emplace_back(answer{has_record ? record::read(in) : std::nullopt, {}});
        bool const is_for_key =
            made.held && made.held->key == record_key{found.key} && held_.is_plausible(made.held->stamp);
        if (has_record != is_for_key || !made.seen.read(in)) return fail(data_error::malformed);
    }
    auto const was_replaced = [&](record const& which) {
        return std::ranges::any_of(answers, [&](answer const& one) {
            return one.seen.covers(which) && (!one.held || one.held->id() != which.id());
        });
    };
    replica& own = held_.take(partition_of(found.key));
    if (auto const held = own.find({found.key}); held && was_replaced(*held)) own.drop({found.key});
    for (answer const& one : answers) {
        if (!one.held || was_replaced(*one.held)) continue;
        if (auto const merged = own.merge(*one.held); !merged) return merged;
    }
    return {};
}

PEERKIT_DECL void partition_server::answer_read(gossip::request_id id, std::size_t partition, std::string_view key) {
    auto const value = read(partition, key);
    byte_sink made = group::answer(value.value_or("").size() + 1);
    made.u8(value ? 1 : 0);
    if (value) made.raw(as_bytes(*value));
    group_.node().respond(id, made.take());
}

PEERKIT_DECL void partition_server::write(gossip::request_id id, std::size_t partition, write_order const& order) {
    std::vector<placement::holder> const& owners = placement_.owners(partition);
    if (owners.size() < placement_.confirmations() && !order.allows_fewer)
        return group_.refuse(id, {data_error::too_few_owners, owners.size()});
    if (held_.disk_error()) return group_.refuse(id, data_error::disk_behind);
    record const proposal = held_.proposal({order.key}, order.value, {order.time_to_live});
    auto const written = held_.take(partition).write(proposal, held_.clock().now());
    if (!written) return group_.refuse(id, written.error());

    std::size_t const needed = std::min(placement_.confirmations(), owners.size());
    auto const open = std::make_shared<open_write>(open_write{id, needed, owners.size() - needed});
    for (placement::holder const& owner : std::span{owners}.subspan(1)) {
        byte_sink question = group::question(request_kind::copy_record, owner.token, written->cost());
        written->write(question);
        group_.ask(owner.id, std::move(question), timeout,
                   [this, open](result<byte_view> const& outcome) { on_confirmed(*open, outcome); });
    }
    when_stored([this, open] { on_confirmed(*open, byte_view{}); });
}

PEERKIT_DECL void partition_server::on_confirmed(open_write& write, result<byte_view> const& outcome) {
    if (write.needed == 0) return;
    if (outcome) {
        if (--write.needed == 0) group_.node().respond(write.id, group::answer().take());
    } else if (write.may_fail-- == 0) {
        write.needed = 0;
        bool const has_no_room = outcome.error() == data_error::map_full || outcome.error() == data_error::disk_behind;
        group_.refuse(write.id, has_no_room ? outcome.error() : error{data_error::owners_changing});
    }
}

PEERKIT_DECL void partition_server::when_stored(std::function<void()> then) {
    if (held_.is_stored(held_.logged())) return then();
    unstored_.emplace_back(held_.logged(), std::move(then));
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
