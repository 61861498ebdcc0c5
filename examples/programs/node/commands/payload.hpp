// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The value or message that a command sends: an argument, a file or standard input.
#ifndef PEERKIT_NODE_PAYLOAD_HPP
#define PEERKIT_NODE_PAYLOAD_HPP

#include <settings/reader.hpp>

#include <string>

namespace node_program {

class payload_source {
public:
    /// Declares the argument and --file.
    void declare(program_settings::reader& all, std::string name, std::string help, bool is_required = false);
    /// Returns the exact bytes. @throws refusal
    [[nodiscard]] std::string read() const;

private:
    std::string text_, file_;
};

} // namespace node_program

#endif
