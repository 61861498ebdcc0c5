// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Every change of a node's services goes through `apply`, which makes one announcement of it.
#include "own_services.hpp"

#include <node/common/exit_codes.hpp>
#include <node/common/values.hpp>

#include <peerkit/core/description_edit.hpp>
#include <peerkit/net/health_checks.hpp>
#include <peerkit/node/detail/own_announcement.hpp>

#include <algorithm>
#include <utility>
#include <variant>

namespace node_program {

using namespace peerkit;

std::optional<check_setting> own_services::sources::check_of(std::string const& service) const {
    if (auto const added = changes.added.find(service); added != changes.added.end() && !added->second.check.empty())
        return read_added_check(service, added->second.check);
    auto const found = std::find_if(checks.services.begin(), checks.services.end(),
                                    [&](check_setting const& one) { return one.service == service; });
    return found == checks.services.end() ? std::nullopt : std::optional{*found};
}

std::vector<service> own_services::sources::services(description const& announced) const {
    std::vector<service> all = configured.services;
    std::erase_if(all, [&](service const& one) {
        return changes.removed.contains(one.name) || changes.added.contains(one.name);
    });
    for (auto const& [name, one] : changes.added) all.push_back(one.is);
    for (service& one : all) {
        service const* const had = announced.find_service(one.name);
        bool const has_result = had != nullptr && had->health != service_health::unknown;
        if (changes.maintenance_of(one.name) != nullptr)
            one.health = service_health::critical;
        else if (check_of(one.name))
            one.health = has_result ? had->health : service_health::critical;
    }
    return all;
}

std::vector<label> own_services::sources::labels() const {
    std::vector<label> all = configured.labels;
    std::erase_if(all, [&](label const& one) { return changes.labels.contains(one.key); });
    for (auto const& [key, one] : changes.labels) {
        if (one.value) all.push_back({key, *one.value});
    }
    return all;
}

own_services::own_services(asio::any_io_executor const& executor, run_settings const& settings, reporter const& log)
    : log_{log}, file_{settings.state_directory}, reports_{executor, settings.state_directory, log},
      now_{settings.self, settings.checks, file_.load()},
      overruled_at_start_{now_.changes.yield_to(now_.configured, now_.checks)} {
    description all = at_start();
    all.name = "node";
    if (auto const ok = normalize(all); !ok)
        refuse("--service and --label, together with the runtime changes in services.json", ok.error());
}

description own_services::at_start() const {
    description self = now_.configured;
    self.services = now_.services({});
    self.labels = now_.labels();
    return self;
}

void own_services::start(net::node_base& of) {
    node_ = &of;
    checks_.emplace(of, reports_, log_);
    // Other members give back the entries of an earlier run. Such a reason would keep a service out of use.
    of.on_entry(net::health_reason_prefix, [this](net::entry_change const& change) {
        if (change.owner == node_->id() && !change.erased)
            announce_reason(std::string{change.key.substr(net::health_reason_prefix.size())});
    });
    for (std::string const& what : overruled_at_start_)
        log_.log(log_level::warning, "the settings have changed, which reverted a runtime change to " + what);
    try {
        file_.save(now_.changes); // only now, because the node has locked its state directory
    } catch (refusal const& why) {
        log_.log(log_level::warning, why.what());
    }
    log_maintenance({});
    follow();
}

std::vector<std::string> own_services::reload(run_settings const& settings, bool keeps_strategy) {
    sources next{settings.self, settings.checks, now_.changes};
    std::vector<std::string> transient;
    std::erase_if(next.changes.added, [&](auto const& one) {
        if (!one.second.is_kept) transient.push_back("the service " + one.first);
        return !one.second.is_kept;
    });
    std::vector<std::string> ended = next.changes.yield_to(next.configured, next.checks);
    ended.insert(ended.end(), transient.begin(), transient.end());

    description self = node_->self();
    self.roles = settings.self.roles;
    self.capabilities = settings.self.capabilities;
    self.labels = now_.labels();
    auto const registry = node_->self().label_value(node::registry_label);
    bool const is_from_strategy = registry && registry != self.label_value(node::registry_label);
    self.labels = next.labels();
    // With too many labels, the others win.
    if (keeps_strategy && is_from_strategy) static_cast<void>(set_label(self, node::registry_label, *registry));
    apply(std::move(next), std::move(self));
    return ended;
}

void own_services::change(std::function<void(service_changes&)> const& edit) {
    sources next = now_;
    edit(next.changes);
    next.changes.yield_to(next.configured, next.checks);
    apply(std::move(next), node_->self());
}

void own_services::change_label(std::string const& key, std::optional<std::string> const& value) {
    description self = node_->self();
    if (auto const ok = value ? set_label(self, key, *value) : erase_label(self, key); !ok)
        refuse(ok.error().message());
    sources next = now_;
    next.changes.labels[key] = {value};
    next.changes.yield_to(next.configured, next.checks);
    apply(std::move(next), std::move(self));
}

void own_services::report(std::string const& service, service_health health, std::string_view reason) {
    auto const check = now_.check_of(service);
    if (!check || !std::holds_alternative<net::ttl_check>(check->how))
        refuse("the service " + service + " has no TTL check; give it one, such as ttl:30s");
    reports_.record(service, health, std::string{reason}, std::get<net::ttl_check>(check->how).time_to_live);
    if (now_.changes.maintenance_of(service) != nullptr) return;
    if (auto const ok = checks_->report(service, health, reason); !ok) refuse("the report", ok.error());
}

void own_services::apply(sources next, description self) {
    description const before = node_->self();
    self.services = next.services(before);
    // A kept maintenance waits for its service to come back.
    std::erase_if(next.changes.maintained,
                  [&](auto const& one) { return !one.second.is_kept && self.find_service(one.first) == nullptr; });
    std::erase_if(next.changes.exempt, [&](std::string const& name) { return self.find_service(name) == nullptr; });

    file_.save(next.changes);
    if (auto const ok = node_->update(std::move(self)); !ok) {
        file_.save(now_.changes);
        refuse(ok.error().message());
    }
    log_maintenance(std::exchange(now_, std::move(next)));
    follow();
    for (service const& one : before.services) announce_reason(one.name);
}

void own_services::log_maintenance(sources const& before) const {
    for (service const& one : node_->self().services) {
        bool const is = now_.changes.maintenance_of(one.name) != nullptr;
        bool const was = before.changes.maintenance_of(one.name) != nullptr;
        if (is && !was) log_.log(log_level::info, "service " + one.name + " is in maintenance");
        if (was && !is) log_.log(log_level::info, "service " + one.name + " is no longer in maintenance");
    }
}

void own_services::follow() {
    std::vector<service> const all = node_->self().services;
    check_settings wanted = now_.checks;
    wanted.services.clear();
    for (service const& one : all) {
        auto check = now_.check_of(one.name);
        if (check && now_.changes.maintenance_of(one.name) == nullptr) wanted.services.push_back(std::move(*check));
    }
    reports_.retain([&](std::string const& name) {
        auto const check = now_.check_of(name);
        return node_->self().find_service(name) != nullptr && check &&
               std::holds_alternative<net::ttl_check>(check->how);
    });
    checks_->run_only(std::move(wanted));
    for (service const& one : all) announce_reason(one.name);
}

void own_services::announce_reason(std::string const& service) {
    std::string const key = net::health_reason_key(service);
    auto const held = node_->get(node_->id(), key);
    bool const exists = node_->self().find_service(service) != nullptr;
    result<void> done;
    if (maintenance const* const in = now_.changes.maintenance_of(service); exists && in != nullptr) {
        std::string const reason = in->reason.empty() ? "maintenance" : "maintenance: " + in->reason;
        if (!held || as_text(*held) != reason) done = node_->put(key, reason);
    } else if (held && (!exists || !now_.check_of(service))) {
        done = node_->erase(key);
    }
    if (!done) log_.log(log_level::warning, "cannot update the entry " + key + ": " + done.error().message());
}

} // namespace node_program
