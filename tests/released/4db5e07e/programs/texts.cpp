// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Filters, commands and strategies with characters that mean something in other languages.
#include "check.hpp"

#include <peerkit/core/command_words.hpp>
#include <peerkit/core/description.hpp>
#include <peerkit/core/label_filter.hpp>
#include <peerkit/discovery/make_strategy.hpp>

#include <string>
#include <vector>

using namespace peerkit;
using words = std::vector<std::string>;

int main() {
    for (std::string const value : {"a;b", "a;", "a=1;b=2", "-x y=1", "R and D", "a && b", "a !b", "~ann", "opts=1",
                                    "http://a/?b=c&d=e", "it's"}) {
        auto const filter = label_filter::parse("opts=" + value);
        need(filter && filter->matches(description{.labels = {{"opts", value}}}), ("filter opts=" + value).c_str());
    }
    auto const both = label_filter::parse("zone=a,zone=b");
    need(both && !both->matches(description{.labels = {{"zone", "a"}}}), "two values of one label match no node");

    need(command_words("notify it's down") == words{"notify", "it's", "down"}, "a command has an apostrophe");
    need(command_words("notify \"on call\" 'tis") == words{"notify", "on call", "'tis"}, "and double quotes");

    for (std::string const rest :
         {R"(where="note=a, b c")", R"(where="note=5\" disk")", "where=note=a;", R"(where="note=a,")"}) {
        need(discovery::make_strategy("static peers=192.0.2.7 " + rest, {}).has_value(), rest.c_str());
    }
    need(discovery::make_strategy(R"(command run="list it's")", {}).has_value(), "run= has an apostrophe");
    return checked();
}
