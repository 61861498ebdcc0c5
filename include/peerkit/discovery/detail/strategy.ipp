// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of discovery/strategy.hpp.
#ifndef PEERKIT_DISCOVERY_DETAIL_STRATEGY_IPP
#define PEERKIT_DISCOVERY_DETAIL_STRATEGY_IPP

#include <peerkit/discovery/strategy.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace discovery {

PEERKIT_DECL std::string to_string(notice const& told) {
    if (told.whole) return told.text;
    return told.text.empty() ? told.what.message() : told.text + ": " + told.what.message();
}

PEERKIT_DECL step::step() noexcept = default;
PEERKIT_DECL step::step(step const&) = default;
PEERKIT_DECL step::step(step&&) noexcept = default;
PEERKIT_DECL step& step::operator=(step const& other) { return *this = step{other}; }
PEERKIT_DECL step& step::operator=(step&&) noexcept = default;
PEERKIT_DECL step::~step() = default;

PEERKIT_DECL step step::wait() noexcept { return {}; }

PEERKIT_DECL step step::ask(effect one, ticket id) {
    step made;
    made.ask_also(id, std::move(one));
    return made;
}

PEERKIT_DECL step step::ask(std::vector<effect> effects) {
    step made;
    made.requests_.reserve(effects.size());
    for (effect& one : effects) made.ask_also(static_cast<ticket>(made.requests_.size()), std::move(one));
    return made;
}

PEERKIT_DECL step step::found(std::vector<candidate> candidates) noexcept {
    step made;
    made.answer_.emplace(std::move(candidates));
    return made;
}

PEERKIT_DECL step step::failed(error why) noexcept {
    step made;
    made.answer_.emplace(fail(why));
    return made;
}

PEERKIT_DECL void step::ask_also(ticket id, effect one) { requests_.push_back({id, std::move(one)}); }

PEERKIT_DECL void step::cancel(ticket id) { cancelled_.push_back(id); }

PEERKIT_DECL step step::with(notice told) && {
    notices_.push_back(std::move(told));
    return std::move(*this);
}

PEERKIT_DECL step step::with(std::vector<notice> told) && {
    for (notice& n : told) notices_.push_back(std::move(n));
    return std::move(*this);
}

PEERKIT_DECL step step::watching(effect change) && {
    watches_.push_back(std::move(change));
    return std::move(*this);
}

} // namespace discovery

PEERKIT_END_NAMESPACE

#endif
