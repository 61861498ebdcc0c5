// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reads the checks of services, as people write them.
#include "exit_codes.hpp"
#include "values.hpp"

#include <process/system.hpp>
#include <settings/file.hpp>

#include <peerkit/core/detail/command_words.hpp>
#include <peerkit/http/detail/pem_file.hpp>

#include <algorithm>
#include <chrono>
#include <variant>

namespace node_program {

namespace {

using namespace peerkit;
using program_settings::trimmed;

/// "https://HOST/PATH ca_file=FILE cert_file=FILE key_file=FILE server_name=HOST"
net::https_check read_https_check(std::string const& text, std::string const& named, std::string& file_fault) {
    auto const words = command_words(text);
    if (!words) refuse(named + ": unterminated quote");
    net::https_check made{.url = words->front()};
    for (std::string const& word : std::span{*words}.subspan(1)) {
        std::string const key = word.substr(0, word.find('='));
        if (key == "server_name" && made.server_name.empty() && word.size() > key.size() + 1) {
            made.server_name = word.substr(key.size() + 1);
            continue;
        }
        std::string* const file = key == "ca_file"     ? &made.ca_file
                                  : key == "cert_file" ? &made.cert_file
                                  : key == "key_file"  ? &made.key_file
                                                       : nullptr;
        if (file == nullptr || !file->empty() || word.size() <= key.size() + 1)
            refuse(named + ": the URL may be followed only by ca_file=FILE, cert_file=FILE, key_file=FILE and "
                           "server_name=HOST, each once");
        *file = program_settings::at_home(word.substr(key.size() + 1));
        if (auto const why = net::pem_fault(*file, key == "key_file" ? "PRIVATE KEY" : "CERTIFICATE"))
            file_fault = std::string{named}.append(": ").append(key).append(": ").append(*why);
    }
    if (made.cert_file.empty() != made.key_file.empty())
        refuse(named + ": cert_file and key_file must be given together");
    return made;
}

/// Reads the time as every flag does.
net::ttl_check read_ttl_check(std::string const& text, std::string const& named) {
    std::chrono::seconds time_to_live{};
    program_settings::reader one;
    one.time("ttl", time_to_live, "", 1, 86400);
    if (!text.empty()) one.all().front().values.push_back({text, named + ": ttl"});
    one.finish();
    if (time_to_live.count() == 0) refuse(named + ": expected a TTL, as in ttl:30s");
    return {time_to_live};
}

check_setting::kind read_check(std::string const& text, std::string const& named, std::string& file_fault) {
    std::string const kind = program_settings::lower(text.substr(0, text.find(':')));
    std::string rest{trimmed(std::string_view{text}.substr(std::min(kind.size() + 1, text.size())))};
    if (kind == "tcp") { // also tcp://HOST:PORT/
        if (rest.starts_with("//")) rest.erase(0, 2);
        if (rest.ends_with('/')) rest.pop_back();
        if (auto const there = endpoint::parse(rest, 0); there && there->port() == 0)
            refuse(named + ": missing port; expected HOST:PORT");
        return net::tcp_check{std::move(rest)};
    }
    if (kind == "http") return net::http_check{kind + ":" + rest};
    if (kind == "https") return read_https_check(kind + ":" + rest, named, file_fault);
    if (kind == "command") return net::command_check{read_program(rest, named, &file_fault)};
    if (kind == "ttl") return read_ttl_check(rest, named);
    if (kind == "pid") {
        bool const is_quoted = program_settings::is_quoted(rest);
        return net::pid_file_check{
            program_settings::at_home(is_quoted ? program_settings::unquoted(rest, named) : rest)};
    }
    refuse(named +
           ": a check is tcp:HOST:PORT, http://HOST:PORT/PATH (or https), command:PROGRAM, pid:FILE or ttl:TIME");
}

check_setting read_valid_check(std::string service, std::string text, std::string const& named) {
    std::string file_fault;
    check_setting::kind how = read_check(text, named, file_fault);
    if (auto const valid = std::visit([](auto const& one) { return net::check(one); }, how); !valid)
        refuse(named, valid.error());
    return {std::move(service), std::move(text), std::move(how), std::move(file_fault)};
}

std::vector<std::string> files_of(check_setting::kind const& how) {
    if (auto const* const https = std::get_if<net::https_check>(&how))
        return {https->ca_file, https->cert_file, https->key_file};
    auto const* const pid = std::get_if<net::pid_file_check>(std::get_if<net::service_check>(&how));
    return {pid == nullptr ? "" : pid->path};
}

} // namespace

check_setting read_service_check(program_settings::value const& v) {
    std::size_t const equals = v.text.find('=');
    std::string_view const all = v.text, text = equals == all.npos || equals == 0 ? "" : all.substr(equals + 1);
    std::string const named = v.named();
    if (text.empty()) refuse(named + ": expected NAME=CHECK, such as NAME=tcp:HOST:PORT");
    return read_valid_check(std::string{trimmed(all.substr(0, equals))},
                            program_settings::unquoted(trimmed(text), named), named);
}

std::optional<check_setting> read_added_check(std::string const& service, std::string const& text) {
    if (text.empty() || text == "none") return std::nullopt;
    std::string const named = "the check " + program_settings::shown(text);
    if (program_settings::lower(text.substr(0, text.find(':'))) == "command")
        refuse(named +
               ": command checks cannot be set through the API, because any local user could then run a program "
               "as the node's user; use --check-service, or ttl:TIME with `peerkit-node set-health`");
    check_setting made = read_valid_check(service, text, named);
    for (std::string const& file : files_of(made.how)) {
        if (!file.empty() && process::path_of(file).is_relative())
            refuse(named + ": the node has a different working directory; use an absolute path for " + file);
    }
    return made;
}

} // namespace node_program
