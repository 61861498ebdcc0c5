// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Times each feature through each interface at three sizes, and fails if its cost per item grows.
// usage: bench_interfaces [discovery|members|data|dns|daemon]...
#include <algorithm>
#include <array>
#include <cstdio>
#include <string_view>
#include <utility>
#include <vector>

#include "growth.hpp"

int main(int argc, char** argv) {
    using section = std::pair<std::string_view, void (*)(bench::growth&)>;
    constexpr std::array sections{section{"discovery", bench::measure_discovery},
                                  section{"members", bench::measure_members}, section{"data", bench::measure_data},
                                  section{"dns", bench::measure_dns}, section{"daemon", bench::measure_daemon}};
    std::vector<std::string_view> const chosen(argv + 1, argv + argc);
    for (std::string_view const name : chosen) {
        if (std::ranges::count(sections, name, &section::first) != 0) continue;
        std::fputs("usage: bench_interfaces [discovery|members|data|dns|daemon]...\n", stderr);
        return 2;
    }
    bench::stay_on_this_core();
    bench::growth table;
    for (auto const& [name, measure_section] : sections) {
        if (chosen.empty() || std::ranges::count(chosen, name) != 0) measure_section(table);
    }
    if (table.failures() == 0) return 0;
    std::fprintf(stderr, "the cost per item grows for %zu features; see the lines marked GROWS\n", table.failures());
    return 1;
}
