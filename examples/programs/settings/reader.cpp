// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reading values from flags, variables and files.
#include "reader.hpp"

#include <peerkit/core/detail/endpoint_hint.hpp>
#include <peerkit/core/detail/flag_text.hpp>
#include <peerkit/core/detail/utf8.hpp>
#include <peerkit/core/explain.hpp>

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>
#include <cmath>
#include <cstdlib>
#include <optional>
#include <system_error>

namespace program_settings {
namespace {

using kind = setting::kind;

constexpr std::string_view of_all = "PEERKIT_";
/// How the variables begin that only one of the programs reads.
constexpr std::array<std::string_view, 2> of_programs{"PEERKIT_REGISTRY_", "PEERKIT_DISCOVER_"};

/// "PEERKIT_PORT 'x': --port takes a port from 0 to 65535".
refusal wrong(setting const& s) {
    value const& v = s.values.back();
    // Where a number or one of a few words is expected, a long word is perhaps a secret at the wrong place.
    return refusal{v.where + " " + guarded(v.text) + ": " + (v.where == s.flag() ? "" : s.flag() + " ") + "takes " +
                   s.accepts};
}

bool read_yes_no(setting const& s) {
    auto const found = peerkit::parse_flag(s.values.back().text);
    if (!found) throw wrong(s);
    return *found;
}

// ---- Numbers ----

struct suffix {
    std::string_view name;
    double factor;
};

constexpr std::array<suffix, 18> of_time{{{"s", 1},
                                          {"sec", 1},
                                          {"secs", 1},
                                          {"second", 1},
                                          {"seconds", 1},
                                          {"ms", 0.001},
                                          {"m", 60},
                                          {"min", 60},
                                          {"mins", 60},
                                          {"minute", 60},
                                          {"minutes", 60},
                                          {"h", 3600},
                                          {"hr", 3600},
                                          {"hour", 3600},
                                          {"hours", 3600},
                                          {"d", 86'400},
                                          {"day", 86'400},
                                          {"days", 86'400}}};
constexpr std::array<suffix, 9> of_memory{{{"m", 1},
                                           {"mb", 1},
                                           {"mib", 1},
                                           {"g", 1024},
                                           {"gb", 1024},
                                           {"gib", 1024},
                                           {"k", 1. / 1024},
                                           {"kb", 1. / 1024},
                                           {"kib", 1. / 1024}}};

/// How much one of these is; 0 if the number cannot have it.
double factor_of(std::string_view name, unit counted) {
    auto const look = [name](auto const& all) {
        auto const found = std::find_if(all.begin(), all.end(), [name](suffix const& one) { return one.name == name; });
        return found == all.end() ? 0 : found->factor;
    };
    if (name.empty()) return 1;
    if (counted == unit::seconds) return look(of_time);
    if (counted == unit::mebibytes) return look(of_memory);
    return counted == unit::percent && name == "%" ? 1 : 0;
}

/// "2.5" and "1e3"; none if the text has anything else. macOS 15 has no `from_chars` for `double`. The programs never
/// leave the "C" locale, so `strtod` differs only in accepting leading space, a plus sign and hexadecimal.
std::optional<double> plain_number(std::string_view text) {
    if (text.empty() || text.front() <= ' ' || text.front() == '+' || text.find_first_of("xX") != text.npos)
        return std::nullopt;
    std::string const terminated{text};
    char* end = nullptr;
    errno = 0;
    double const number = std::strtod(terminated.c_str(), &end);
    return errno == 0 && end == terminated.c_str() + terminated.size() ? std::optional{number} : std::nullopt;
}

/// "1h 30m" in seconds, "1G" in MiB; none if it is no such number.
std::optional<double> amount(std::string_view text, unit counted) {
    constexpr std::string_view of_number = "0123456789.-";
    double all = 0;
    for (bool first = true; !text.empty(); first = false) {
        std::string_view const digits = text.substr(0, text.find_first_not_of(of_number));
        auto const part = plain_number(digits);
        if (!part) return std::nullopt;
        text = trimmed(text.substr(digits.size()));
        std::size_t const letters = std::min(text.find_first_of("0123456789.- "), text.size());
        double const factor = factor_of(lower(text.substr(0, letters)), counted);
        text = trimmed(text.substr(letters));
        if (factor == 0 || (letters == 0 && !(first && text.empty()))) return std::nullopt;
        all += *part * factor;
    }
    return all;
}

std::string written(double number) {
    std::array<char, 64> room{};
    return {room.data(), std::to_chars(room.data(), room.data() + room.size(), number, std::chars_format::fixed).ptr};
}

std::string type_of(unit counted) {
    switch (counted) {
    case unit::number: return "NUMBER";
    case unit::port: return "PORT";
    case unit::seconds: return "SECONDS";
    case unit::mebibytes: return "MIB";
    case unit::percent: return "PERCENT";
    }
    return {};
}

/// "a number of seconds from 1 to 60, such as 30, 30s or 5m"
std::string describe_number(unit counted, double least, double most) {
    constexpr double any = std::numeric_limits<std::uint32_t>::max();
    std::string const range = most < any   ? " from " + written(least) + " to " + written(most)
                              : least != 0 ? " of at least " + written(least)
                                           : "";
    switch (counted) {
    case unit::number: return "a number" + range;
    case unit::port: return "a port" + range;
    case unit::seconds: return "a number of seconds" + range + ", or a duration such as 30s or 5m";
    case unit::mebibytes: return "a number of MiB" + range + ", or a size such as 64M or 1G";
    case unit::percent: return "a percentage" + range;
    }
    return {};
}

// ---- Files and places ----

/// Whether a text that names no file is perhaps the secret that should be in one.
bool may_be_secret(std::string const& text) {
    constexpr std::size_t least = 16, too_long = 40;
    bool const like_path = std::string_view{"/.~$"}.find(text.front()) != std::string_view::npos;
    return text.size() >= least && !like_path && text.find(' ') == text.npos &&
           (text.size() >= too_long || text.find_first_of("/.") == text.npos);
}

/// Whether the setting is a place on the network, or several.
bool names_hosts(setting const& s) {
    return s.what == kind::address || s.what == kind::endpoint || s.what == kind::domain || s.what == kind::url ||
           (s.what == kind::list && (s.items == list_of::words || s.items == list_of::peers));
}

bool names_files(setting const& s) {
    return s.what == kind::path || s.what == kind::secret_file || (s.what == kind::list && s.items == list_of::paths);
}

// ---- Likely mistakes ----

/// Whether a ';' ends the text, follows a space, or stands before another KEY=VALUE.
bool has_separating_semicolon(std::string_view text) {
    std::size_t const first = text.find(';');
    return text.ends_with(';') || text.find(" ;") != text.npos || text.find('=', first) != text.npos;
}

/// Why a well-formed value cannot be what the user meant; empty if it can.
/// @param quoted whether the user has written quotes
std::string mistake_in(setting const& s, std::string const& text, bool quoted) {
    if (names_files(s) && looks_unexpanded(at_home(text)))
        return "would be used literally, without expanding ~ or variables; give the full path";
    if (names_files(s) && text == "-" && !s.reads_dash)
        return "does not stand for standard input or output here; for a file of that name, write ./-";
    if (quoted) return {};
    bool const own_syntax = s.what == kind::free || s.items == list_of::texts || s.items == list_of::peers;
    if (!own_syntax && has_separating_semicolon(text))
        return "is the ';' part of the value? If so, quote the value; a comma separates two values, and '#' begins a "
               "comment";
    return s.doubt ? s.doubt(text) : std::string{};
}

/// A warning for an IPv6 address that seems to end in a port. It is no mistake, because real addresses look like that.
std::string doubt_about_address(setting const& s, std::string_view text) {
    bool const takes_port = s.type.find("[:PORT]") != s.type.npos || s.type.starts_with("SERVER");
    return takes_port ? peerkit::detail::doubt_about_port(text.substr(text.find('=') + 1)) : "";
}

/// Whether " # " could be part of a value, so that dropping it as a comment could change what the user meant.
bool may_contain_hash(setting const& s) {
    if (s.what == kind::list) return !names_hosts(s);
    return names_files(s) || s.what == kind::free || (s.what == kind::text && s.protects);
}

// ---- Variables ----

/// What orchestrators set for a service of that name: "tcp://10.0.0.1:9000".
bool is_service_link(std::string_view text) {
    return text.starts_with("tcp://") || text.starts_with("udp://") || text.starts_with("sctp://");
}

/// The others that they set: PEERKIT_SERVICE_HOST, PEERKIT_API_PORT_8000_TCP_ADDR.
bool is_of_service(std::string_view name) {
    std::size_t const port = name.find("_PORT_");
    return name.ends_with("_SERVICE_HOST") || name.find("_SERVICE_PORT") != name.npos ||
           (port != name.npos && port + 6 < name.size() && name[port + 6] >= '0' && name[port + 6] <= '9');
}

/// "peerkit-api" of PEERKIT_API_PORT.
std::string service_of(std::string_view variable) {
    std::string name = lower(variable.substr(0, variable.rfind('_')));
    std::replace(name.begin(), name.end(), '_', '-');
    return name;
}

/// The text without the comments that files of variables leave in it, and the first of them.
std::pair<std::string, std::string> without_comments(std::string_view text) {
    std::string plain, comment;
    while (!text.empty()) {
        std::size_t const end = std::min(text.find_first_of("\r\n"), text.size());
        std::string_view const line = trimmed(text.substr(0, end)), kept = without_comment(line, true);
        if (comment.empty()) comment = trimmed(line.substr(kept.size()));
        plain.append(kept).append(text.substr(end, 1));
        text.remove_prefix(std::min(end + 1, text.size()));
    }
    return {plain, comment};
}

} // namespace

peerkit::endpoint read_endpoint(value const& v, std::string_view text, std::uint16_t default_port) {
    auto const there = peerkit::endpoint::parse(text, default_port);
    if (!there) throw refusal{v.named() + ": " + peerkit::advice_for(text, there.error())};
    return *there;
}

peerkit::ip_prefix read_subnet(value const& v, std::string const& advice) {
    auto const found = peerkit::ip_prefix::parse(v.text);
    if (!found) throw refusal{v.named() + ": " + plain_text(found.error()) + advice};
    return *found;
}

// ---- Declaring ----

setting& reader::declare(kind what, std::string flag, std::string type, std::string help,
                         std::function<void(setting const&)> assign) {
    setting made;
    made.is_flag = flag.starts_with("--");
    made.is_word = !made.is_flag;
    made.name = flag.substr(made.is_flag ? 2 : 0);
    made.accepts = type;
    made.type = std::move(type);
    made.help = std::move(help);
    made.group = group_;
    made.what = what;
    made.reloads = reloads_;
    made.assign = std::move(assign);
    if (made.is_flag && !prefix_.empty()) {
        made.variable = prefix_;
        for (char const c : made.name) made.variable += c == '-' ? '_' : c >= 'a' && c <= 'z' ? char(c - 'a' + 'A') : c;
    }
    return all_.emplace_back(std::move(made));
}

setting& reader::text(std::string flag, std::string& into, std::string type, std::string help) {
    setting& made = declare(kind::text, std::move(flag), std::move(type), std::move(help), [&into](setting const& s) {
        value const& v = s.values.back();
        if (peerkit::needs_escapes(v.text))
            throw refusal{v.named() + ": contains an invisible character, shown here as a backslash escape; remove it"};
        into = v.text;
    });
    made.standard = into;
    return made;
}

setting& reader::free_text(std::string flag, std::string& into, std::string type, std::string help) {
    return declare(kind::free, std::move(flag), std::move(type), std::move(help),
                   [&into](setting const& s) { into = s.values.back().text; });
}

setting& reader::payload(std::string flag, std::string& into, std::string type, std::string help) {
    return declare(kind::payload, std::move(flag), std::move(type), std::move(help),
                   [&into](setting const& s) { into = s.values.back().text; });
}

setting& reader::path(std::string flag, std::string& into, std::string type, std::string help) {
    return declare(kind::path, std::move(flag), std::move(type), std::move(help),
                   [&into](setting const& s) { into = at_home(s.values.back().text); });
}

setting& reader::secret_file(std::string flag, std::string& into, std::string help, bool made) {
    return declare(kind::secret_file, std::move(flag), "FILE", std::move(help), [&into, made](setting const& s) {
        value const& v = s.values.back();
        into = at_home(v.text);
        if (is_there(into)) return;
        if (holds_key(into) && into.find_first_of("/\\") == into.npos)
            throw refusal{v.where + ": this looks like a key; put it in a file and give the file's name"};
        if (!made && may_be_secret(v.text))
            throw refusal{v.where + ": no such file; if this is the secret itself, put it in a file and "
                                    "give the file's name"};
    });
}

setting& reader::address(std::string flag, peerkit::ip_address& into, std::string help) {
    setting& made = declare(kind::address, std::move(flag), "ADDRESS", std::move(help), [&into](setting const& s) {
        value const& v = s.values.back();
        auto const found = peerkit::ip_address::parse(v.text);
        if (!found) throw refusal{v.named() + ": takes " + s.accepts};
        into = *found;
    });
    made.accepts = "an IP address such as 192.0.2.7, without a port";
    return made;
}

setting& reader::endpoint(std::string flag, std::string& into, std::string help) {
    setting& made = declare(kind::endpoint, std::move(flag), "HOST[:PORT]", std::move(help), [&into](setting const& s) {
        value const& v = s.values.back();
        std::string_view text = v.text;
        if (text.starts_with("http://")) text.remove_prefix(7);
        while (text.ends_with('/')) text.remove_suffix(1);
        static_cast<void>(read_endpoint(v, text, peerkit::default_gossip_port));
        into = text;
    });
    made.standard = into;
    return made;
}

setting& reader::domain(std::string flag, std::string& into, std::string help) {
    setting& made = declare(kind::domain, std::move(flag), "DOMAIN", std::move(help), [&into](setting const& s) {
        value const& v = s.values.back();
        auto const host = peerkit::endpoint::parse("a." + v.text);
        if (!host || !host->is_host_name() || v.text.find(':') != v.text.npos)
            throw refusal{v.named() + ": takes " + s.accepts};
        into = v.text;
    });
    made.accepts = "a domain such as example.org";
    return made;
}

setting& reader::url(std::string flag, std::string& into, std::string help) {
    setting& made = declare(kind::url, std::move(flag), "URL", std::move(help), [&into](setting const& s) {
        std::string_view text = s.values.back().text;
        while (text.ends_with('/')) text.remove_suffix(1);
        std::size_t const host = text.starts_with("http://") ? 7 : text.starts_with("https://") ? 8 : text.size();
        if (host >= text.size()) throw refusal{s.values.back().named() + ": takes " + s.accepts};
        into = text;
    });
    made.accepts = "a URL that begins with http:// or https://";
    return made;
}

setting& reader::yes_no(std::string flag, bool& into, std::string help) {
    setting& made = declare(kind::yes_no, std::move(flag), {}, std::move(help),
                            [&into](setting const& s) { into = read_yes_no(s); });
    made.accepts = "yes or no";
    return made;
}

setting& reader::yes_no(std::string flag, std::optional<bool>& into, std::string help) {
    setting& made = declare(kind::yes_no, std::move(flag), {}, std::move(help),
                            [&into](setting const& s) { into = read_yes_no(s); });
    made.accepts = "yes or no";
    return made;
}

setting& reader::declare_list(std::string flag, list_of items, std::string type, std::string help,
                              std::function<void(setting const&)> assign) {
    setting& made = declare(kind::list, std::move(flag), std::move(type), std::move(help), std::move(assign));
    made.items = items;
    return made;
}

setting& reader::list(std::string flag, std::vector<std::string>& into, list_of items, std::string type,
                      std::string help) {
    return list<std::string>(std::move(flag), into, items, std::move(type), std::move(help),
                             [items](value const& v) { return items == list_of::paths ? at_home(v.text) : v.text; });
}

setting& reader::list(std::string flag, std::string& into, list_of items, std::string type, std::string help) {
    return declare_list(std::move(flag), items, std::move(type), std::move(help), [&into](setting const& s) {
        std::vector<std::string> texts;
        bool const paths = s.items == list_of::paths;
        for (value const& v : s.values) texts.push_back(paths ? '"' + at_home(v.text) + '"' : v.text);
        into = paths ? joined(texts, " ", " ") : joined(texts, ",", ",");
    });
}

setting& reader::declare_number(std::string flag, unit counted, std::string help, double standard, double least,
                                double most, bool whole, std::function<void(double)> store) {
    setting& made = declare(kind::number, std::move(flag), type_of(counted), std::move(help),
                            [store = std::move(store), counted, least, most, whole](setting const& s) {
                                auto found = amount(s.values.back().text, counted);
                                if (!found && !whole) found = plain_number(s.values.back().text);
                                bool const fits = found && *found >= least && *found <= most;
                                if (!fits || (whole && *found != std::floor(*found))) throw wrong(s);
                                store(*found);
                            });
    made.accepts = describe_number(counted, least, most);
    if (standard != 0) made.standard = written(standard);
    return made;
}

setting& reader::declare_choice(std::string flag, std::vector<std::string> names, std::string help,
                                std::function<void(std::size_t)> store) {
    std::string const type = joined(names, "|", "|");
    std::string const usual = names.front();
    setting& made = declare(kind::choice, std::move(flag), type, std::move(help),
                            [store = std::move(store), names = std::move(names)](setting const& s) {
                                auto const found = std::find(names.begin(), names.end(), lower(s.values.back().text));
                                if (found == names.end()) throw wrong(s);
                                store(static_cast<std::size_t>(found - names.begin()));
                            });
    made.accepts = "one of " + type;
    made.standard = usual;
    return made;
}

void reader::config_and_check(bool& check_only) {
    declare(kind::path, "--config", "FILE", "Settings file, one setting per line", [](setting const&) {}).protects =
        true;
    yes_no("--check", check_only, "Check and print all settings, and exit");
    for (char const* const flag : {"--config", "--check"}) {
        find(flag)->in_files = false;
        find(flag)->is_usual = true;
    }
    strict().reloads = true;
}

setting& reader::strict() {
    setting& flag =
        declare(kind::yes_no, "--strict", {}, "Treat even harmless warnings about settings as errors", read_yes_no);
    flag.accepts = "yes or no";
    return flag;
}

// ---- Reading ----

setting const* reader::find(std::string_view flag) const noexcept {
    auto const found = std::find_if(all_.begin(), all_.end(), [&](setting const& s) { return s.flag() == flag; });
    return found == all_.end() ? nullptr : &*found;
}
setting* reader::find(std::string_view flag) noexcept { return const_cast<setting*>(std::as_const(*this).find(flag)); }

std::string reader::where(std::string_view flag, std::string_view text) const {
    setting const* const s = find(flag);
    if (s == nullptr || s->values.empty()) return std::string{flag};
    auto const which = std::find_if(s->values.begin(), s->values.end(), [&](value const& v) { return v.text == text; });
    return which != s->values.end() ? which->where : s->values.front().where;
}

void reader::take(setting& s, std::string_view text, std::string const& where) {
    text = trimmed(text);
    bool const any_bytes = s.what == kind::path || s.what == kind::secret_file;
    if (auto const bad = any_bytes ? std::nullopt : peerkit::find_invalid_utf8(text))
        throw refusal{where + " " + shown(text.substr(0, *bad)) + "...: what follows is not UTF-8"};
    if (names_hosts(s) && text.find('@') != text.npos && masked(std::string{text}) != text)
        throw refusal{where + " " + shown(text) + ": a user name and password are not allowed here"};
    auto const keep = [&](std::string one) {
        value const& v = s.values.emplace_back(value{std::move(one), where});
        std::string const mistake = mistake_in(s, v.text, text.find_first_of("\"'") != text.npos);
        if (!mistake.empty()) mistakes.push_back(v.named() + ": " + mistake);
        if (std::string const doubt = doubt_about_address(s, v.text); !doubt.empty())
            warnings.push_back(v.named() + ": " + doubt);
    };
    if (s.what != kind::list) {
        if (std::string plain = unquoted(text, where, s.what == kind::free); !plain.empty()) keep(std::move(plain));
        return;
    }
    for (std::string& one : read_list(text, s.items, where)) {
        if (one.empty()) continue;
        if (s.items == list_of::services && peerkit::parse_port(one))
            mistakes.push_back(where + " " + shown(one) + ": is a port without a name; use NAME=" + one);
        keep(std::move(one));
    }
}

void reader::take_flag(setting& s, std::string_view text) {
    if (!s.values.empty() && s.what != kind::list && s.what != kind::yes_no)
        throw refusal{s.flag() + ": is given twice; it takes one value"};
    if (s.what == kind::payload) return void(s.values.push_back({std::string{text}, s.flag()}));
    if (auto const [plain, comment] = without_comments(text); !comment.empty()) {
        if (names_hosts(s))
            throw refusal{s.flag() + " " + shown(text) + ": is " + shown(comment) +
                          " a comment? Flags cannot contain comments"};
        // The words of a command, such as --reason 'ticket # 5', are not copied from a file with comments.
        if (s.variable.empty())
            warnings.push_back(s.flag() + ": " + shown(comment) +
                               " is read as part of the value; flags cannot contain comments");
        else
            mistakes.push_back(s.flag() + ": is " + shown(comment) +
                               " part of the value? If so, put quotes into the value; flags cannot contain comments");
    }
    std::size_t const before = s.values.size();
    take(s, text, s.flag());
    if (s.values.size() == before && (s.what != kind::list || before == 0)) take_empty_flag(s);
}

void reader::take_empty_flag(setting& s) {
    bool const always_has_value =
        s.what == kind::number || s.what == kind::yes_no || (s.what == kind::choice && !s.standard.empty());
    if (!s.is_flag || s.is_needed || always_has_value)
        throw refusal{s.flag() + (s.is_flag ? ": missing value; expected " + s.accepts : ": is empty")};
    s.is_cleared = true;
    if (s.what == kind::text) s.values.push_back({{}, s.flag()});
    if (s.protects)
        mistakes.push_back(s.flag() + ": is empty; expected " + s.accepts + ", or leave the flag out");
    else
        warnings.push_back(s.flag() + ": is empty, so the setting has no value; expected " + s.accepts);
}

void reader::take_environment(std::function<char const*(char const*)> const& look_up) {
    for (setting& s : all_) {
        if (s.variable.empty() || s.is_given()) continue;
        char const* const found = look_up(s.variable.c_str());
        if (found != nullptr) s.mentioned_at = s.variable;
        std::string_view const whole = trimmed(found == nullptr ? "" : found);
        auto const [plain, comment] = without_comments(whole);
        // An earlier release has kept its state under the whole name.
        bool const whole_name = !comment.empty() && names_files(s) && is_there(std::string{whole}) &&
                                !is_there(at_home(std::string{trimmed(plain)}));
        std::string_view const text = whole_name ? whole : trimmed(plain);
        bool const is_ambiguous = may_contain_hash(s) && !text.empty() && !is_quoted(text);
        if (!comment.empty() && !whole_name && is_ambiguous)
            mistakes.push_back(s.variable + ": is " + shown(comment) +
                               " part of the value? If so, quote the value; if it is a comment, remove it");
        else if (!comment.empty() && !whole_name)
            warnings.push_back(s.variable + ": " + shown(comment) +
                               " is read as a comment; if it is part of the value, quote the value");
        if (s.what == kind::number && is_service_link(text)) {
            warnings.push_back(s.variable + "=" + std::string{text} +
                               " is ignored: Kubernetes sets it for a Service '" + service_of(s.variable) +
                               "'. To choose the port, set " + s.variable + " to a number or use " + s.flag());
            continue;
        }
        if (s.what == kind::list && s.items == list_of::labels && text.find(',') != text.npos && is_quoted(text)) {
            throw refusal{
                s.variable + " " + shown(text) +
                ": the quotes are part of the value, because `docker run --env-file` does not strip them; remove "
                "them, and write a value that contains a comma as KEY=\"a,b\""};
        }
        if (!text.empty()) take(s, text, s.variable);
    }
}

std::vector<std::string> reader::related_variables(std::string const& name) const {
    std::vector<std::string> related;
    for (setting const& s : all_) {
        if (!s.protects || s.is_given() || !s.variable.starts_with(prefix_)) continue;
        bool const starts_alike = name.starts_with(s.variable.substr(0, s.variable.find('_', prefix_.size())));
        if (starts_alike || (name.ends_with("_TOKEN") && s.variable.ends_with("_TOKEN_FILE")))
            related.push_back(s.variable);
    }
    return related;
}

void reader::look_for_typos(std::vector<std::string> const& environment, std::vector<std::string> const& known) {
    for (std::string const& variable : environment) {
        std::size_t const equals = std::min(variable.find('='), variable.size());
        std::string const name = variable.substr(0, equals);
        auto const own = std::find_if(all_.begin(), all_.end(), [&](setting const& s) { return s.variable == name; });
        if (!name.starts_with(of_all) || own != all_.end() || is_of_service(name) ||
            is_service_link(std::string_view{variable}.substr(std::min(equals + 1, variable.size()))) ||
            std::find(known.begin(), known.end(), name) != known.end())
            continue;
        // Of those that another program may have, only one that differs in a character from ours is a mistake.
        bool const ours = !prefix_.empty() && name.starts_with(prefix_) &&
                          std::none_of(of_programs.begin(), of_programs.end(), [&](std::string_view other) {
                              return other != prefix_ && name.starts_with(other);
                          });
        std::vector<std::string> names;
        for (setting const& s : all_) {
            if (s.is_flag && ours) names.push_back(s.name);
            if (!s.variable.empty() && (ours || edit_distance(name, s.variable) == 1))
                names.push_back(s.variable.substr(of_all.size()));
        }
        std::vector<std::string> const meant = nearest(std::string_view{name}.substr(of_all.size()), names);
        if (auto const related = related_variables(name); ours && meant.empty() && !related.empty()) {
            mistakes.push_back("the variable " + name + " is unknown; did you mean " + joined(related, ", ", " or ") +
                               "?");
            continue;
        }
        if (meant.empty()) {
            // A command that soon ends keeps quiet about what resembles nothing.
            if (ours && find("--config") != nullptr)
                warnings.push_back("the variable " + name + " is ignored: it matches no setting");
            continue;
        }
        setting const& s = *std::find_if(all_.begin(), all_.end(), [&](setting const& one) {
            return one.name == meant.front() || one.variable == std::string{of_all} + meant.front();
        });
        std::vector<std::string>& findings = s.is_given() ? warnings : mistakes;
        findings.push_back("the variable " + name + " is unknown; " +
                           (s.variable.empty() ? s.flag() + " has no variable, so use the flag"
                                               : "the variable for " + s.flag() + " is " + s.variable));
    }
}

std::string reader::explain_removed(std::string const& name) const {
    for (removed_setting const& old : removed) {
        if (name == old.flag || name == old.flag.substr(2) || name == old.variable)
            return name + " is no longer a setting of this program; " + std::string{old.advice};
    }
    return {};
}

std::string reader::explain_line(line const& one) const {
    if (std::string why = explain_removed(one.name); !why.empty()) return why;
    std::vector<std::string> names;
    for (setting const& s : all_) {
        if (s.in_files && s.is_flag) names.push_back(s.name);
    }
    std::string_view const name = one.name;
    if (name.starts_with('[')) return "unknown setting " + guarded(name) + "; there are no sections, so remove it";
    auto const meant = nearest(name.starts_with(of_all) ? name.substr(of_all.size()) : name, names);
    return "unknown setting " + (meant.empty() ? guarded(name) : shown(name)) +
           (one.has_value ? "" : "; expected `name = value`") +
           (meant.empty() ? "" : "; did you mean '" + joined(meant, "', '", "' or '") + "'?");
}

void reader::take_file(std::string_view text, std::string const& path) {
    std::vector<setting const*> elsewhere; // flags and variables win over the whole file
    for (setting const& s : all_) {
        if (s.is_given()) elsewhere.push_back(&s);
    }
    for (line const& one : read_lines(text, path)) take_line(one, path, elsewhere);
}

void reader::take_line(line const& one, std::string const& path, std::vector<setting const*> const& elsewhere) {
    std::string const here = path + ":" + std::to_string(one.number) + ": ";
    // A file of variables has their names.
    auto const found = std::find_if(all_.begin(), all_.end(), [&](setting const& s) {
        return s.is_flag && (s.name == one.name || (!s.variable.empty() && s.variable == one.name));
    });
    if (found == all_.end()) throw refusal{here + explain_line(one)};
    if (!found->in_files) throw refusal{here + shown(one.name) + " is not allowed in a settings file; use the flag"};
    std::string const where = here + one.name;
    found->mentioned_at = where;
    if (!one.has_value && found->what != kind::yes_no)
        throw refusal{where + ": missing value; expected `" + one.name + " = value`"};
    std::string_view const written = one.has_value ? std::string_view{one.value} : "yes";
    if (written.empty() || std::find(elsewhere.begin(), elsewhere.end(), &*found) != elsewhere.end()) return;
    if (found->what != kind::list && past_quotes(written, 0) == 0 && written.find(" ;") != written.npos)
        throw refusal{where + " " + shown(written) +
                      ": is the ';' part of the value? If so, quote the value; a comment begins with '#'"};
    std::size_t const before = found->values.size();
    take(*found, written, where);
    if (found->what == kind::list || before == 0 || found->values.size() == before) return;
    if (found->values.back().text != found->values.front().text)
        throw refusal{where + " " + shown(written) + ": " + found->values.front().where + " is " +
                      shown(found->values.front().text) + "; remove one of the two lines"};
    found->values.pop_back();
}

void reader::finish() {
    for (setting const& s : all_) {
        if (!s.values.empty()) s.assign(s);
        if (s.protects && !s.is_given() && !s.mentioned_at.empty())
            mistakes.push_back(s.mentioned_at + ": is empty; give it a value or remove it");
    }
    if (!mistakes.empty()) refuse_mistake(joined(mistakes, "\n  ", "\n  "));
    refuse_if_strict(warnings);
}

bool reader::is_strict() const {
    setting const* const flag = find("--strict");
    return flag != nullptr && !flag->values.empty() && read_yes_no(*flag);
}

void reader::refuse_if_strict(std::vector<std::string> const& found) const {
    if (!found.empty() && is_strict())
        throw refusal{where("--strict") + " is on, so these warnings are errors:\n  " + joined(found, "\n  ", "\n  ")};
}

std::string reader::describe() const {
    std::string text = "# The settings are valid. All other settings have their defaults.\n";
    for (setting const& s : all_) {
        if (!s.in_files) continue;
        for (value const& v : s.values) {
            std::string quoted;
            for (char const c : masked(v.text)) quoted.append(c == '"' || c == '\\' ? "\\" : "").append(1, c);
            text += s.name + " = \"" + quoted + "\"  # " + v.where + "\n";
        }
    }
    return text;
}

} // namespace program_settings
