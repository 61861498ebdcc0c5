// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The settings of a program: each is a flag, a variable of the environment and a line of a file, read in one way.
#ifndef PEERKIT_SETTINGS_READER_HPP
#define PEERKIT_SETTINGS_READER_HPP

#include "file.hpp"
#include "list.hpp"
#include "text.hpp"

#include <peerkit/core/address_class.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/ip_address.hpp>

#include <chrono>
#include <concepts>
#include <cstdint>
#include <functional>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

namespace program_settings {

/// A value and where the user wrote it: "--port", "PEERKIT_PORT" or "node.conf:3: port".
struct value {
    std::string text;
    std::string where;

    /// "PEERKIT_PORT 'x'", for messages.
    [[nodiscard]] std::string named() const { return where + " " + shown(text); }
};

/// Reads a host or an address, with or without a port. @param text of the value, or of a part of it
/// @throws refusal with the right form
peerkit::endpoint read_endpoint(value const& v, std::string_view text, std::uint16_t default_port);
/// Reads a subnet such as 10.0.0.0/8. @param advice ends the sentence of a refusal @throws refusal
peerkit::ip_prefix read_subnet(value const& v, std::string const& advice = {});

/// What a number counts. --help shows it, and the value may have it behind the number: "30s", "5m", "64M", "5%".
enum class unit : std::uint8_t { number, port, seconds, mebibytes, percent };

/// One setting.
struct setting {
    enum class kind : std::uint8_t {
        text,        ///< UTF-8 in one line, all of it visible
        free,        ///< UTF-8, as it is written
        payload,     ///< any bytes, also none, exactly as they are given
        path,        ///< a file or directory; ~ and $HOME stand for the home directory
        secret_file, ///< a file with a secret. If the value is the secret itself, no message shows it.
        address,     ///< an IP address
        endpoint,    ///< HOST[:PORT]
        domain,      ///< of host names
        url,         ///< http:// or https://
        number,
        choice, ///< a word out of a few
        yes_no,
        list,
    };
    std::string name;    ///< "port": the flag without its dashes
    std::string type;    ///< "PORT"; empty for yes or no
    std::string accepts; ///< "a port from 0 to 65535"
    std::string help;
    std::string variable; ///< empty: none
    std::string group;    ///< heading in --help
    std::string standard; ///< the default, for --help
    kind what = kind::text;
    list_of items = list_of::words;
    bool is_flag = true;                          ///< false: a word without a flag, as FILE of `psk FILE`
    bool is_word = false;                         ///< may stand without its flag
    bool is_needed = false;                       ///< has no default
    bool in_files = true;                         ///< whether a settings file may have it
    bool is_usual = false;                        ///< most people need it, so that the first page of --help has it
    bool reloads = false;                         ///< a node that reads its settings again takes a new value over
    bool protects = false;                        ///< harm follows if it is unset by accident, so it must not be empty
    bool reads_dash = false;                      ///< for a file: "-" is standard input
    std::function<void(setting const&)> assign{}; ///< checks `values` and stores them
    /// Says why a well-formed value is a mistake, or returns an empty text. Values in quotes are exempt.
    std::function<std::string(std::string_view)> doubt{};
    std::vector<value> values{};
    bool is_cleared = false;    ///< its flag is empty, so that its variable and the file do not count
    std::string mentioned_at{}; ///< the last variable or line that named it, even without a value

    [[nodiscard]] bool is_given() const noexcept { return is_cleared || !values.empty(); }
    /// "--port"; "FILE" of a word.
    [[nodiscard]] std::string flag() const { return is_flag ? "--" + name : type; }
};

/// A documented setting of the previous release that is gone.
struct removed_setting {
    std::string_view flag;
    std::string_view variable;
    std::string_view advice; ///< names the replacement and the upgrade step
};

/// Declares settings and reads them. A flag wins over its variable, a variable over the file; an empty variable or line
/// counts as not given, and an empty flag clears a setting, unless the setting `protects`. Each member that declares
/// takes the flag, where to store the value, whose content is the default, and the words of --help; a name without
/// dashes makes a word without a flag. It returns the setting, to be changed until the next one is declared. Those that
/// read throw `refusal`.
class reader {
public:
    /// Settings declared from here on stand under this heading in --help.
    void group(std::string title) { group_ = std::move(title); }
    /// Flags declared from here on have a variable, as PEERKIT_API_PORT of --api-port and "PEERKIT_". Empty: they have
    /// none.
    void variables(std::string prefix) { prefix_ = std::move(prefix); }
    /// Whether a node that reads its settings again takes over new values of the flags declared from here on.
    void reloads(bool now) { reloads_ = now; }

    setting& text(std::string flag, std::string& into, std::string type, std::string help);
    setting& free_text(std::string flag, std::string& into, std::string type, std::string help);
    setting& payload(std::string flag, std::string& into, std::string type, std::string help);
    setting& path(std::string flag, std::string& into, std::string type, std::string help);
    /// @param made whether the program makes the file if it is missing
    setting& secret_file(std::string flag, std::string& into, std::string help, bool made = false);
    setting& address(std::string flag, peerkit::ip_address& into, std::string help);
    /// Also takes http://HOST:PORT/ and stores what is between.
    setting& endpoint(std::string flag, std::string& into, std::string help);
    setting& domain(std::string flag, std::string& into, std::string help);
    /// Stores it without a slash at the end.
    setting& url(std::string flag, std::string& into, std::string help);
    setting& yes_no(std::string flag, bool& into, std::string help);
    /// For a flag whose absence differs from both yes and no.
    setting& yes_no(std::string flag, std::optional<bool>& into, std::string help);
    setting& list(std::string flag, std::vector<std::string>& into, list_of items, std::string type, std::string help);
    /// Stores the values as one text, as strategies have it: "a,b"; paths as "\"/a\" \"/b\"".
    setting& list(std::string flag, std::string& into, list_of items, std::string type, std::string help);
    /// Stores what `read` makes of each value. It may use what settings declared before have stored.
    template <typename T>
    setting& list(std::string flag, std::vector<T>& into, list_of items, std::string type, std::string help,
                  std::type_identity_t<std::function<T(value const&)>> read) {
        return declare_list(std::move(flag), items, std::move(type), std::move(help),
                            [&into, read = std::move(read)](setting const& s) {
                                into.clear();
                                for (value const& v : s.values) into.push_back(read(v));
                            });
    }
    template <std::unsigned_integral T>
    setting& number(std::string flag, T& into, unit counted, std::string help, std::uint64_t least = 0,
                    std::uint64_t most = std::numeric_limits<T>::max()) {
        return declare_number(std::move(flag), counted, std::move(help), static_cast<double>(into),
                              static_cast<double>(least), static_cast<double>(most), true,
                              [&into](double found) { into = static_cast<T>(found); });
    }
    /// A time in seconds. @param whole whether these have to be whole seconds
    template <typename Rep, typename Period>
    setting& time(std::string flag, std::chrono::duration<Rep, Period>& into, std::string help, double least = 0,
                  double most = std::numeric_limits<std::uint32_t>::max(), bool whole = true) {
        using seconds = std::chrono::duration<double>;
        using target = std::chrono::duration<Rep, Period>;
        return declare_number(std::move(flag), unit::seconds, std::move(help), seconds{into}.count(), least, most,
                              whole,
                              [&into](double found) { into = std::chrono::duration_cast<target>(seconds{found}); });
    }
    /// One of a few words; upper and lower case are the same. The first is the default.
    template <typename T>
    setting& choice(std::string flag, T& into, std::vector<std::pair<std::string, T>> among, std::string help) {
        std::vector<std::string> names;
        for (auto const& one : among) names.push_back(one.first);
        return declare_choice(std::move(flag), std::move(names), std::move(help),
                              [&into, among](std::size_t which) { into = among[which].second; });
    }
    /// --config, which names a settings file, --check and --strict. @param check_only whether --check is given
    void config_and_check(bool& check_only);
    /// Declares --strict, which turns warnings about settings into errors.
    setting& strict();

    /// What the command line gives for a setting.
    void take_flag(setting& s, std::string_view text);
    /// Every variable of a setting that no flag gave. @param look_up as `std::getenv`
    void take_environment(std::function<char const*(char const*)> const& look_up);
    /// Looks for variables PEERKIT_... that no setting has. One that resembles a missing setting is a mistake.
    /// @param environment "NAME=VALUE"
    /// @param known       names of variables that something else reads
    void look_for_typos(std::vector<std::string> const& environment, std::vector<std::string> const& known);
    /// Every line of a setting that neither a flag nor a variable gave. @param path for messages
    void take_file(std::string_view text, std::string const& path);
    /// Checks and stores what was given. Refuses any `mistakes`, and with --strict any `warnings`.
    void finish();
    /// Whether --strict is on. Valid after `finish`.
    [[nodiscard]] bool is_strict() const;
    /// For warnings that a program finds after `finish`. @throws refusal that lists them, if --strict is on
    void refuse_if_strict(std::vector<std::string> const& found) const;

    /// Declared settings, in their order.
    [[nodiscard]] std::vector<setting> const& all() const noexcept { return all_; }
    [[nodiscard]] std::vector<setting>& all() noexcept { return all_; }
    /// Null if no setting has this flag.
    [[nodiscard]] setting const* find(std::string_view flag) const noexcept;
    [[nodiscard]] setting* find(std::string_view flag) noexcept;
    /// "PEERKIT_PEERS": where the user wrote a setting, for messages; the flag itself if it was not given. `text`
    /// chooses among the values of a list.
    [[nodiscard]] std::string where(std::string_view flag, std::string_view text = {}) const;
    /// "PEERKIT_LABELS 'zone'".
    [[nodiscard]] std::string named(std::string_view flag, std::string_view text) const {
        return where(flag, text) + " " + shown(text);
    }
    /// The sentence that refuses a flag, a name in a file or a variable as `removed`; empty if it is none of those.
    [[nodiscard]] std::string explain_removed(std::string const& name) const;
    /// These are refused with their advice, as flags and in files.
    std::vector<removed_setting> removed;
    /// Sentences for the user about harmless oddities.
    std::vector<std::string> warnings;
    /// Sentences about settings that could cause a wrong result, a loss or a leak.
    std::vector<std::string> mistakes;
    /// Checks how settings combine. The command line calls it before `finish`, which reports its findings.
    std::function<void(reader&)> cross_check;
    /// The command line, so that a node can read it again.
    std::vector<std::string> words;
    /// The variables of all commands of the program, for the same purpose.
    std::vector<std::string> known_variables;
    /// What was given, as lines of a settings file, each with its place as a comment.
    [[nodiscard]] std::string describe() const;

private:
    setting& declare(setting::kind what, std::string flag, std::string type, std::string help,
                     std::function<void(setting const&)> assign);
    setting& declare_list(std::string flag, list_of items, std::string type, std::string help,
                          std::function<void(setting const&)> assign);
    setting& declare_number(std::string flag, unit counted, std::string help, double standard, double least,
                            double most, bool whole, std::function<void(double)> store);
    setting& declare_choice(std::string flag, std::vector<std::string> names, std::string help,
                            std::function<void(std::size_t)> store);
    void take(setting& s, std::string_view text, std::string const& where);
    void take_empty_flag(setting& s);
    void take_line(line const& one, std::string const& path, std::vector<setting const*> const& elsewhere);
    /// The variables of the missing settings that `protect`, if they start with the same word as `name`, or if both
    /// name a token.
    [[nodiscard]] std::vector<std::string> related_variables(std::string const& name) const;
    [[nodiscard]] std::string explain_line(line const& one) const;

    std::vector<setting> all_;
    std::string group_;
    std::string prefix_;
    bool reloads_ = false;
};

} // namespace program_settings

#endif
