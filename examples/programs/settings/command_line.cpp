// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Cutting words, and writing --help.
#include "command_line.hpp"

#include <peerkit/core/detail/flag_text.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/explain.hpp>
#include <peerkit/detail/config.hpp>

#include <process/system.hpp>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <exception>
#include <utility>

namespace program_settings {
namespace {

using kind = setting::kind;

/// "-5" and "-" are values.
bool is_flag(std::string_view word) {
    return word.size() > 1 && word[0] == '-' && std::string_view{"0123456789."}.find(word[1]) == word.npos;
}

bool asks_for(std::string_view word, std::vector<std::string> const& words) {
    return std::find(words.begin(), std::find(words.begin(), words.end(), "--"), word) !=
           std::find(words.begin(), words.end(), "--");
}

/// The text with line ends in place of blanks where lines would become too long.
std::string wrapped(std::string_view text, std::size_t indent) {
    constexpr std::size_t width = 100;
    std::string all, line;
    auto const end = [&] {
        if (!line.empty()) all.append(indent, ' ').append(line).append("\n");
        line.clear();
    };
    while (!text.empty()) {
        std::string_view const next = text.substr(0, text.find(' '));
        if (!line.empty() && indent + line.size() + 1 + next.size() > width) end();
        line.append(line.empty() ? "" : " ").append(next);
        text.remove_prefix(std::min(next.size() + 1, text.size()));
    }
    end();
    return all;
}

/// What stands in front of the first semicolon, bracket or full stop.
std::string_view first_clause(std::string_view help) {
    std::size_t const end = std::min({help.find(';'), help.find(" ("), help.find(". "), help.find(':'), help.size()});
    return help.substr(0, end);
}

std::vector<std::string> flags_of(command const& one) {
    std::vector<std::string> flags;
    for (setting const& s : one.settings.all()) {
        if (s.is_flag) flags.push_back(s.flag());
    }
    return flags;
}

std::string in_backquotes(std::vector<std::string> names) {
    for (std::string& name : names) name = "`" + name + "`";
    return joined(names, ", ", " and ");
}

} // namespace

std::string versioned(std::string const& program) {
    return program + " " + std::to_string(PEERKIT_VERSION_MAJOR) + "." + std::to_string(PEERKIT_VERSION_MINOR) + "." +
           std::to_string(PEERKIT_VERSION_PATCH);
}

int print(std::string const& text) { return std::fputs(text.c_str(), stdout) < 0 ? exit_failed : exit_ok; }

void print_warnings(std::vector<std::string> const& warnings) {
    for (std::string const& warning : warnings) std::fprintf(stderr, "warning: %s\n", warning.c_str());
}

command_line::command_line(std::string program, std::string purpose)
    : program_{std::move(program)}, purpose_{std::move(purpose)} {}

command& command_line::add(command one) { return commands_.emplace_back(std::move(one)); }

command* command_line::find(std::string_view name) {
    auto const found =
        std::find_if(commands_.begin(), commands_.end(), [name](command const& one) { return one.name == name; });
    return found == commands_.end() ? nullptr : &*found;
}

int command_line::run(std::vector<std::string> const& words) {
    auto const explain = [this](std::exception const& why) {
        // A sentence about a strategy has lines of its own, which point at the wrong place.
        std::fprintf(stderr, "%s: %s\n", program_.c_str(), peerkit::printable(why.what(), "\n").c_str());
    };
    try {
        command const* const chosen = read(words);
        return chosen == nullptr ? print(text) : chosen->run(chosen->settings);
    } catch (refusal const& why) {
        explain(why);
        if (why.code == exit_bad_usage) std::fprintf(stderr, "%s\n", hint().c_str());
        return why.code;
    } catch (std::exception const& why) {
        explain(why);
        return exit_failed;
    }
}

// ---- Reading ----

command* command_line::read(std::vector<std::string> const& given) {
    std::vector<std::string> words = given;
    if (has_commands() && !words.empty() && words[0] == "help") {
        words.erase(words.begin());
        words.emplace_back("--help");
    }
    if (asks_for("--version", words)) {
        text = versioned(program_) + "\n";
        return nullptr;
    }
    bool const help = asks_for("--help", words) || asks_for("-h", words);
    if (help && has_commands() && words.size() == 1) {
        text = first_page();
        return nullptr;
    }
    chosen_ = choose(words);
    if (help) {
        text = page_of(*chosen_);
        return nullptr;
    }
    chosen_->settings.words = given;
    take(words);
    read_elsewhere();
    return chosen_;
}

/// Takes the name of the command away.
command* command_line::choose(std::vector<std::string>& words) {
    bool const dash = !words.empty() && (words[0].starts_with('-') || words[0].starts_with("\xe2"));
    if (!has_commands() || words.empty() || dash) return &commands_.front();
    command* const found = find(words[0]);
    if (found == nullptr) refuse_command(words[0]);
    words.erase(words.begin());
    return found;
}

std::vector<command_line::word> command_line::cut(std::vector<std::string> const& words) {
    std::vector<word> all;
    setting* last = nullptr; // whose value the word before was
    bool flags = true;
    for (std::size_t i = 0; i < words.size(); ++i) {
        std::string const& one = words[i];
        if (flags && one == "--") {
            flags = false;
            last = nullptr;
            continue;
        }
        if (!flags || !is_flag(one)) {
            if (flags) refuse_dash(one);
            all.push_back({one});
            continue;
        }
        std::size_t const equals = one.find('=');
        setting* const s = chosen_->settings.find(one.substr(0, equals));
        if (s == nullptr) refuse_flag(one, last);
        last = s;
        bool const next = i + 1 < words.size() && !is_flag(words[i + 1]);
        if (equals != one.npos) {
            all.push_back({one.substr(equals + 1), s});
        } else if (s->what == kind::yes_no) {
            bool const said = next && peerkit::parse_flag(words[i + 1]).has_value();
            all.push_back({said ? words[++i] : "yes", s});
            last = nullptr;
        } else if (next) {
            all.push_back({words[++i], s});
        } else {
            throw refusal{
                s->flag() + ": missing value; expected " + s->accepts +
                (i + 1 < words.size() ? ". Pass a value that begins with '-' as " + s->flag() + "=-..." : "")};
        }
    }
    return all;
}

/// For names behind a dash that a text program has put in place of two hyphens.
void command_line::refuse_dash(std::string const& one) const {
    for (std::string_view const dash : {"\xe2\x80\x93", "\xe2\x80\x94", "\xe2\x88\x92"}) {
        std::string_view const name = std::string_view{one}.substr(0, one.find('='));
        if (name.starts_with(dash) && !nearest(name.substr(dash.size()), flags_of(*chosen_)).empty())
            throw refusal{shown(name) + " begins with a typographic dash; flags begin with --"};
    }
}

void command_line::take(std::vector<std::string> const& words) {
    std::vector<word> const all = cut(words);
    std::vector<setting*> free; // words without a flag go there, in this order
    for (setting& s : chosen_->settings.all()) {
        if (s.is_word && std::none_of(all.begin(), all.end(), [&](word const& w) { return w.of == &s; }))
            free.push_back(&s);
    }
    for (std::size_t i = 0; i < all.size(); ++i) {
        word const& one = all[i];
        setting* into = one.of;
        if (into == nullptr) {
            if (free.empty()) refuse_word(all, i);
            into = free.front();
            if (into->what != kind::list) free.erase(free.begin());
        }
        chosen_->settings.take_flag(*into, one.text);
    }
}

void command_line::read_elsewhere() {
    reader& settings = chosen_->settings;
    settings.take_environment([](char const* name) -> char const* { return std::getenv(name); });
    std::vector<std::string>& known = settings.known_variables;
    known = other_variables;
    for (command const& other : commands_) {
        for (setting const& s : other.settings.all()) known.push_back(s.variable);
    }
    // A node gives its programs variables that say what has happened.
    if (std::getenv("PEERKIT_EVENT") == nullptr) settings.look_for_typos(process::all_variables(), known);
    if (setting const* const file = settings.find("--config"); file != nullptr && !file->values.empty()) {
        value const named = file->values.back();
        std::string const path = at_home(named.text);
        settings.take_file(read_file(path, named.where), path);
    }
    for (setting const& s : settings.all()) {
        if (s.is_needed && s.values.empty())
            throw refusal{s.flag() + ": is missing" + (s.is_flag ? "; expected " + s.accepts : "") +
                          ". Usage: " + usage(*chosen_)};
    }
    if (settings.cross_check) settings.cross_check(settings);
    settings.finish();
}

// ---- Refusals ----

void command_line::refuse_command(std::string const& name) const {
    for (foreign_word const& known : foreign_words) {
        if (known.command.empty() && known.word == name)
            throw refusal{"unknown command " + shown(name) + "; " + std::string{known.advice}};
    }
    std::vector<std::string> names;
    for (command const& one : commands_) names.push_back(one.name);
    auto const meant = nearest(name, names);
    throw refusal{"unknown command " + (meant.empty() ? guarded(name) : shown(name)) +
                  (meant.empty() ? "" : "; did you mean " + joined(meant) + "?")};
}

void command_line::refuse_flag(std::string const& one, setting const* before) const {
    std::string const name = one.substr(0, one.find('=')); // the value could be a secret
    std::string const here = chosen_->name.empty() ? "" : " for `" + chosen_->name + "`";
    for (foreign_word const& known : foreign_words) {
        bool const same = known.word == std::string_view{name}.substr(name.starts_with("--") ? 1 : 0);
        if (same && (known.command == "*" || known.command == chosen_->name))
            throw refusal{"unknown flag " + name + here + "; " + std::string{known.advice}};
    }
    if (std::string const why = chosen_->settings.explain_removed(name); !why.empty()) throw refusal{why};
    std::vector<std::string> elsewhere;
    for (command const& other : commands_) {
        if (other.settings.find(name) != nullptr) elsewhere.push_back(other.name);
    }
    if (elsewhere.size() > 3) {
        throw refusal{"unknown flag " + name + here + "; it belongs to commands such as " +
                      in_backquotes({elsewhere[0], elsewhere[1]}) + ", and goes after the command's name"};
    }
    if (!elsewhere.empty())
        throw refusal{"unknown flag " + name + here + "; it belongs to " + in_backquotes(elsewhere)};
    auto const meant = nearest(name, flags_of(*chosen_));
    std::string advice;
    if (!meant.empty()) advice = "; did you mean " + joined(meant) + "?";
    if (before != nullptr && before->what == kind::list && before->items == list_of::texts)
        advice += (meant.empty() ? "; if" : " If") + (" it is an argument of the " + before->flag()) +
                  " program, quote the program together with its arguments";
    throw refusal{"unknown flag " + (meant.empty() ? guarded(name) : name) + here + advice};
}

void command_line::refuse_word(std::vector<word> const& all, std::size_t at) const {
    word const& one = all[at];
    std::string const what = guarded(one.text);
    auto const is_named = [&one](command const& other) { return !other.name.empty() && other.name == one.text; };
    if (std::any_of(commands_.begin(), commands_.end(), is_named))
        throw refusal{what + " is a command and must come first: " + program_ + " " + one.text};
    // The health checks of Compose projects from release 0.4 have this form.
    auto const address = std::find_if(all.begin(), all.end(), [&one](word const& other) {
        if (other.of != nullptr || other.text.find(':') == std::string::npos) return false;
        auto const parsed = peerkit::endpoint::parse(other.text);
        return parsed && (&other == &one || !parsed->is_host_name()); // another argument may be a key such as user:42
    });
    if (chosen_->settings.find("--api") != nullptr && address != all.end()) {
        throw refusal{"unexpected argument " + guarded(address->text) +
                      "; name the node with --api; see upgrade step \"Old spellings\""};
    }
    word const* const before = at == 0 ? nullptr : &all[at - 1];
    if (before == nullptr || (before->of != nullptr && before->of->what == kind::yes_no))
        throw refusal{"unexpected argument " + what + "; flags begin with --. Usage: " + usage(*chosen_)};
    if (before->of != nullptr && before->of->flag() == "--service" && peerkit::parse_port(one.text)) {
        throw refusal{"unexpected argument " + what + "; the port follows '=', as in " +
                      shown(before->text + "=" + one.text) + "; see upgrade step \"Old spellings\""};
    }
    // "--name 'db 1'"
    std::string const together = shown(before->text), flag = before->of == nullptr ? "" : before->of->flag() + " ";
    std::string const form = flag.empty() ? ". Usage: " + usage(*chosen_) : "";
    throw refusal{"unexpected argument " + what + "; quote a value that contains spaces: " + flag +
                  together.substr(0, together.size() - 1) + " " + what.substr(1) + form};
}

// ---- Help ----

/// "See peerkit-node members --help.", for the end of a refusal.
std::string command_line::hint() const {
    bool const whole = chosen_ == nullptr || chosen_->name.empty();
    return "See " + program_ + (whole ? "" : " " + chosen_->name) + " --help.";
}

std::string command_line::usage(command const& of) const {
    std::string line = program_ + (of.name.empty() ? "" : " " + of.name);
    bool flags = false;
    for (setting const& s : of.settings.all()) {
        flags = flags || s.is_flag;
        if (!s.is_word) continue;
        std::string const type = s.type + (s.what == kind::list ? "..." : "");
        line += s.is_needed ? " " + type : " [" + type + "]";
    }
    return line + (flags ? " [FLAG...]" : "");
}

std::string command_line::first_page() const {
    constexpr std::size_t column = 34;
    auto const padded = [](std::string left, std::size_t to) {
        return left.append(left.size() < to ? to - left.size() : 1, ' ');
    };
    std::string page = program_ + " " + purpose_ + ".\n  ";
    page += padded(program_ + " [FLAG...]", column).append(first_clause(commands_.front().help)) + "\n  ";
    page += padded(program_ + " COMMAND [FLAG...]", column) + "Run a command, or --version\n\n";
    std::vector<std::string> groups;
    for (command const& one : commands_) {
        if (!one.group.empty() && std::find(groups.begin(), groups.end(), one.group) == groups.end())
            groups.push_back(one.group);
    }
    for (std::string const& group : groups) {
        std::vector<std::string> names;
        for (command const& one : commands_) {
            if (one.group == group) names.push_back(one.name);
        }
        page += "  " + padded(group, 12) + joined(names, ", ", ", ") + "\n";
    }
    page += "\n";
    for (setting const& s : commands_.front().settings.all()) {
        if (s.is_usual) page += "  " + padded(s.flag() + " " + s.type, column).append(first_clause(s.help)) + "\n";
    }
    return page + "\nAll flags: " + program_ + " " + commands_.front().name + " --help. Per command: " + program_ +
           " COMMAND --help.\n";
}

std::string command_line::page_of(command const& one) const {
    std::string page = usage(one) + (one.name.empty() ? "\n" + program_ + " --version" : "") + "\n\n" +
                       wrapped((one.name.empty() ? purpose_ : one.help) + ".", 0);
    std::string group;
    for (setting const& s : one.settings.all()) {
        if (s.group != group)
            page += "\n" + s.group + ":\n";
        else if (&s == &one.settings.all().front())
            page += "\n";
        group = s.group;
        std::string beside;
        if (!s.standard.empty()) beside = "default: " + s.standard;
        if (!s.variable.empty()) beside += (beside.empty() ? "" : "; ") + std::string{"variable: "} + s.variable;
        page += "  " + s.flag() + (s.is_flag && !s.type.empty() ? " " + s.type : "") +
                (beside.empty() ? "" : " (" + beside + ")") + "\n" + wrapped(s.help, 8);
    }
    return page + (one.notes.empty() ? "" : "\n" + one.notes + "\n");
}

} // namespace program_settings
