// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of registry/peerkit_http.hpp.
#ifndef PEERKIT_REGISTRY_DETAIL_PEERKIT_HTTP_IPP
#define PEERKIT_REGISTRY_DETAIL_PEERKIT_HTTP_IPP

#include <peerkit/discovery/detail/http_headers.hpp>
#include <peerkit/registry/detail/answer_reader.hpp>
#include <peerkit/registry/peerkit_http.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

namespace detail {

[[nodiscard]] inline std::optional<discovery::candidate> candidate_of_row(node_view const& row) {
    auto one = registry::candidate_of(row.record);
    if (!one || one->id != row.id) return std::nullopt;
    one->state = row.status == node_status::online ? discovery::presence::online : discovery::presence::offline;
    return one;
}

[[nodiscard]] inline std::vector<discovery::candidate> candidates_in(registry::answer const& said) {
    std::vector<discovery::candidate> all;
    all.reserve(said.nodes.size());
    for (node_view const& row : said.nodes) {
        if (auto one = candidate_of_row(row)) all.push_back(std::move(*one));
    }
    return all;
}

} // namespace detail

struct peerkit_http::decoder {
    answer_reader reader{};
    registry::answer said{};
};

PEERKIT_DECL peerkit_http::peerkit_http() : state_{std::make_unique<decoder>()} {}
PEERKIT_DECL peerkit_http::peerkit_http(peerkit_http&&) noexcept = default;
PEERKIT_DECL peerkit_http& peerkit_http::operator=(peerkit_http&&) noexcept = default;
PEERKIT_DECL peerkit_http::~peerkit_http() = default;

PEERKIT_DECL std::optional<discovery::http_request> peerkit_http::request(client_task task, registrant const& who) {
    discovery::http_request made;
    auto const post = [&made](char const* target, std::string body) {
        made.method = discovery::http_method::post;
        made.target = target;
        made.headers.insert(made.headers.begin(), discovery::http_header{"Content-Type", "application/json"});
        made.body = std::move(body);
        made.max_bytes = std::size_t{1} << 20U;
        return std::move(made);
    };
    auto const page = [&who](std::size_t rows) { // the domain is a host name, and needs no escapes
        std::string target = "/api/nodes?form=compact&status=online&limit=" + std::to_string(rows);
        if (!who.domain.empty()) target.append("&domain=").append(who.domain);
        return target;
    };
    if (!who.token.empty()) made.headers.push_back({"Authorization", "Bearer " + std::string{who.token}});
    switch (task) {
    case client_task::enroll: return post("/api/register", to_json(registration_of(who)));
    case client_task::renew: return post("/api/heartbeat", to_json(heartbeat{id_, lease_}));
    case client_task::leave:
        if (!lease_) return std::nullopt;
        return post("/api/deregister", to_json(deregistration{id_, lease_}));
    case client_task::list:
        if (who.begins) {
            if (who.anew) tag_.clear();
            follows_ = whole_ && !who.anew && domain_ == who.domain;
            changed_ = false;
            if (!follows_) begin_list();
        }
        made.target = follows_ ? "/api/changes?" + place("since") : page(rows_per_page);
        if (follows_) return made;
        if (!cursor_.empty())
            made.target += "&cursor=" + cursor_;
        else if (!tag_.empty() && domain_ == who.domain)
            made.headers.push_back({"If-None-Match", tag_});
        return made;
    case client_task::watch:
        if (!whole_ && tag_.empty()) return std::nullopt;
        // Only that something has changed counts.
        made.target = page(1) + "&wait=55";
        if (whole_)
            made.target += '&' + place("version");
        else
            made.headers.push_back({"If-None-Match", tag_});
        made.timeout = std::chrono::seconds{70};
        made.max_bytes = std::size_t{1} << 20U;
        return made;
    }
    return std::nullopt;
}

PEERKIT_DECL client_answer peerkit_http::answer(client_task task, discovery::http_reply const& reply,
                                                registrant const& who) {
    if (reply.status == 304 && task == client_task::list && who.begins) return unchanged{};
    registry::answer& said = state_->said;
    bool const is_success = reply.status == 200 || reply.status == 202;
    auto const not_a_registry = [&] { // such as a proxy in front of one
        using enum discovery::discovery_error;
        return refused{is_success ? error{bad_reply} : error{http_refused, reply.status},
                       is_success ? "" : first_words(reply.body), discovery::detail::retry_after(reply)};
    };
    if (!state_->reader.read(reply.body, said)) return not_a_registry();
    if (said.error && error_of(said.error->code) == registry_error::challenge && said.challenge) {
        challenge_ = *said.challenge;
        return challenged{{challenge_.begin(), challenge_.end()}, subject_of(registration_of(who))};
    }
    bool const follows = task == client_task::list && follows_;
    if (follows && said.error && error_of(said.error->code) == registry_error::snapshot_needed) return list_anew();
    if (said.error) return refusal(*said.error, reply);
    if (!is_success) return not_a_registry();
    std::chrono::seconds const interval{said.heartbeat_interval_s};
    switch (task) {
    case client_task::enroll: {
        auto const record = wire::record_view::parse(who.record);
        if (!record || said.id != record->id() || !said.lease) return refused{};
        id_ = said.id;
        lease_ = said.lease;
        return known{interval * 3, interval, detail::candidates_in(said)};
    }
    case client_task::renew:
        if (said.status.empty()) return refused{};
        return known{interval * 3, interval, {}};
    case client_task::leave: return gone{};
    case client_task::list: return follows ? take_changes(said) : take_page(said, reply, who);
    case client_task::watch: break;
    }
    return refused{};
}

PEERKIT_DECL registration peerkit_http::registration_of(registrant const& who) const {
    registration made;
    made.record.assign(who.record.begin(), who.record.end());
    if (who.proof) {
        made.challenge = challenge_;
        made.proof.assign(who.proof->begin(), who.proof->end());
    }
    made.domain = who.domain;
    made.registry = who.registry;
    made.found_by = who.found_by;
    made.network = who.network;
    if (auto const record = wire::record_view::parse(who.record)) {
        if (!record->name().empty()) made.name = std::string{record->name()};
        for (typed_address const& a : record->addresses()) {
            made.address = a.address;
            break;
        }
        made.port = record->gossip_port();
    }
    return made;
}

PEERKIT_DECL void peerkit_http::begin_list() noexcept {
    cursor_.clear();
    first_tag_.clear();
    found_.clear();
    whole_ = false;
}

PEERKIT_DECL client_answer peerkit_http::list_anew() noexcept {
    follows_ = false;
    tag_.clear();
    begin_list();
    return more{};
}

PEERKIT_DECL std::string peerkit_http::place(char const* version) const {
    return "epoch=" + to_hex(detail::bytes_of(epoch_)) + '&' + version + '=' + std::to_string(version_);
}

PEERKIT_DECL client_answer peerkit_http::take_changes(registry::answer const& said) {
    if (said.mark.stale || said.mark.epoch != epoch_ || said.since != version_) return list_anew();
    version_ = said.to;
    for (node_view const& row : said.nodes) {
        bool const here = row.status == node_status::online && (domain_.empty() || row.domain == domain_);
        put(row.id, here ? detail::candidate_of_row(row) : std::nullopt);
    }
    for (tombstone const& gone : said.removed) put(gone.id, std::nullopt);
    if (said.more) return more{};
    if (!changed_) return unchanged{};
    return listed{found_, {}};
}

PEERKIT_DECL void peerkit_http::put(node_id const& id, std::optional<discovery::candidate> now) {
    auto const at = std::lower_bound(found_.begin(), found_.end(), id,
                                     [](discovery::candidate const& c, node_id const& key) { return c.id < key; });
    bool const known = at != found_.end() && at->id == id;
    if (!known && (!now || found_.size() >= most_rows)) return;
    changed_ = true;
    if (!now)
        found_.erase(at);
    else if (known)
        *at = std::move(*now);
    else
        found_.insert(at, std::move(*now));
}

PEERKIT_DECL client_answer peerkit_http::take_page(registry::answer const& said, discovery::http_reply const& reply,
                                                   registrant const& who) {
    // Tag and cursor become part of later requests.
    std::string_view tag = reply.header("etag");
    if (tag.size() > longest_tag || !detail::is_one_word(tag)) tag = {};
    if (cursor_.empty()) {
        first_tag_ = tag;
        // What changes from page to page is in the changes since the first.
        epoch_ = said.mark.epoch;
        version_ = said.mark.version;
    } else if (first_tag_ != tag) {
        first_tag_.clear();
    }
    if (tag.empty()) epoch_ = 0; // a registry that cannot store: the version may come to mean something else
    std::vector<discovery::candidate> page = detail::candidates_in(said);
    std::move(page.begin(), page.end(), std::back_inserter(found_));
    std::string_view const next = said.next;
    bool const fine = next.size() <= longest_cursor && next.find_first_not_of("0123456789abcdefABCDEF") == next.npos;
    if (fine && !next.empty() && next != cursor_ && found_.size() < most_rows) {
        cursor_ = next;
        return more{};
    }
    tag_ = first_tag_;
    domain_ = who.domain;
    cursor_.clear();
    whole_ = !said.mark.stale && epoch_ != 0;
    listed all{found_, {}};
    if (said.mark.stale) {
        constexpr std::uint64_t year = std::uint64_t{365} * 86'400;
        all.behind = std::chrono::seconds{std::clamp<std::uint64_t>(said.mark.behind_s, 1, year)};
    }
    return all;
}

PEERKIT_DECL client_answer peerkit_http::refusal(error_answer const& said, discovery::http_reply const& reply) {
    auto const known_as = error_of(said.code);
    if (known_as == registry_error::unknown_node) return lost{};
    bool const foreign = known_as == registry_error::wrong_network;
    duration const wait =
        said.retry_after_s != 0 ? std::chrono::seconds{said.retry_after_s} : discovery::detail::retry_after(reply);
    return refused{said.to_error(), said.message.substr(0, refused::most_words), foreign ? foreign_rests : wait};
}

} // namespace registry

PEERKIT_END_NAMESPACE

#endif
