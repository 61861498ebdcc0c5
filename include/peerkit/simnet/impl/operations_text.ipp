// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Prints an operations plan as C++.
#ifndef PEERKIT_SIMNET_IMPL_OPERATIONS_TEXT_IPP
#define PEERKIT_SIMNET_IMPL_OPERATIONS_TEXT_IPP

#include <peerkit/simnet/operations.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

PEERKIT_DECL std::string operations_plan::code() const {
    std::string text = "sim::operations_plan{\n    .seed = ";
    text.append(std::to_string(seed)).append("U,\n    .setup = {.nodes = ").append(std::to_string(setup.nodes));
    text += ", .links = sim::link_profile::";
    switch (setup.links) {
    case link_profile::unlimited: text += "unlimited"; break;
    case link_profile::lan: text += "lan"; break;
    case link_profile::regional: text += "regional"; break;
    case link_profile::intercontinental: text += "intercontinental"; break;
    case link_profile::home: text += "home"; break;
    }
    if (setup.stored_identities) text += ", .stored_identities = true";
    if (setup.disks) text += ", .disks = true";
    if (setup.single_seed) text += ", .single_seed = true";
    if (!setup.default_options) text += ", .default_options = false";
    text += "},\n    .operations = {\n";
    for (operation const& step : operations) text.append("        ").append(step.code()).append(",\n");
    return text + "    }}";
}

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
