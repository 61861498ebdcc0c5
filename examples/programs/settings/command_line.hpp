// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The command line of a program: which command is meant, its words and flags, and --help.
#ifndef PEERKIT_SETTINGS_COMMAND_LINE_HPP
#define PEERKIT_SETTINGS_COMMAND_LINE_HPP

#include "reader.hpp"

#include <deque>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace program_settings {

/// A command of a program, or all that a program without commands does.
struct command {
    std::string name{};  ///< "members"; empty: the program has no commands
    std::string group{}; ///< heading on the first page of --help
    std::string help{};  ///< what it does, as a sentence without its full stop
    std::string notes{}; ///< below its flags
    reader settings{};
    std::function<int(reader const& given)> run{}; ///< carries it out with the settings read, and returns the exit code
};

/// A command or flag that users know from another program.
struct foreign_word {
    std::string_view command; ///< of this program, where they type the flag; "*": any. Empty: the word is a command.
    std::string_view word;    ///< a flag has one dash here, and stands for two as well
    std::string_view advice;  ///< such as "write --peers"
};

/// "peerkit-node 0.5.0"
std::string versioned(std::string const& program);

/// Prints on standard output. @returns the exit code
int print(std::string const& text);
/// Prints on standard error what was ignored.
void print_warnings(std::vector<std::string> const& warnings);

class command_line {
public:
    /// @param program "peerkit-node"
    /// @param purpose what it does, as a sentence without its full stop
    command_line(std::string program, std::string purpose);

    /// Adds a command. The first one is meant if the words name none.
    command& add(command one);
    /// Variables that the program reads in another way.
    std::vector<std::string> other_variables{};
    /// Each is refused with its advice. The first one that fits counts.
    std::vector<foreign_word> foreign_words{};

    /// Does what the words say: prints --help, or reads the settings of a command and carries it out. Explains on
    /// standard error what has failed. @returns the exit code
    int run(std::vector<std::string> const& words);

    /// Chooses a command and reads its settings: the words, the variables, and the file that --config names.
    /// @returns null if `text` is to be printed instead
    /// @throws refusal
    command* read(std::vector<std::string> const& words);
    /// What --help and --version print.
    std::string text{};

    [[nodiscard]] std::deque<command>& commands() noexcept { return commands_; }

private:
    /// A word of the command line.
    struct word {
        std::string text;
        setting* of = nullptr; ///< whose value it is; null: it has no flag
    };

    [[nodiscard]] bool has_commands() const { return !commands_.front().name.empty(); }
    [[nodiscard]] command* find(std::string_view name);
    command* choose(std::vector<std::string>& words);
    void take(std::vector<std::string> const& words);
    [[nodiscard]] std::vector<word> cut(std::vector<std::string> const& words);
    void read_elsewhere();
    void refuse_dash(std::string const& word) const;
    [[noreturn]] void refuse_command(std::string const& name) const;
    [[noreturn]] void refuse_flag(std::string const& word, setting const* before) const;
    [[noreturn]] void refuse_word(std::vector<word> const& all, std::size_t at) const;
    [[nodiscard]] std::string hint() const;
    [[nodiscard]] std::string usage(command const& of) const;
    [[nodiscard]] std::string first_page() const;
    [[nodiscard]] std::string page_of(command const& one) const;

    std::string program_, purpose_;
    std::deque<command> commands_;
    command* chosen_ = nullptr;
};

} // namespace program_settings

#endif
