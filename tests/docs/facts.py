# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Reads from the code what tables of the manual say: flags, events, errors, tunables, strategies, metrics and routes.
"""Each function returns the lines of a table, without its head, or with the heads if there are several."""
import functools
import pathlib
import re
import subprocess
import textwrap
from collections.abc import Iterator
from typing import NamedTuple

ROOT = pathlib.Path(__file__).resolve().parents[2]
INCLUDE = ROOT / "include/peerkit"
# The error enums that applications receive, the most useful first, and their headers.
ERRORS = {
    "net": "io/error.hpp",
    "gossip": "gossip/error.hpp",
    "contact": "gossip/contact_error.hpp",
    "data": "data/error.hpp",
    "crypto": "crypto/error.hpp",
    "discovery": "discovery/error.hpp",
    "store": "store/error.hpp",
    "registry": "registry/error.hpp",
    "core": "core/error.hpp",
}
# Errors that the library handles itself or only counts. The manual leaves them to the headers.
INTERNAL_ERRORS = {
    "gossip": """source_over_budget replayed from_self verify_over_budget unproven unexpected_ack too_many_relays
        too_many_suspicions message_out_of_place implausible_address comparison_over_budget never_agrees
        exchange_over_budget contact_over_budget address_unproven not_relayed""",
    "data": "batch_missing",
    "registry": "challenge snapshot_needed unknown_node",
}
# Errors whose message says all there is to say. The manual only names them. Every other error needs a row with advice.
SELF_EXPLANATORY_ERRORS = {
    "net": """listen_failed interfaces_unknown socket_failed already_started not_started no_thread connection_closed
        connection_failed connection_idle write_queue_full http_bad_status http_bad_header http_bad_length http_bad_chunk
        http_unknown_encoding http_head_too_large http_body_too_large http_truncated http_bad_request keys_changed
        bad_check_url bad_check_options handler_failed send_failed""",
    "gossip": """bad_signature refused_by_handler short_id_taken stale too_many_streams stream_protocol stream_timed_out
        stream_refused stream_too_large stream_unproven other_node_answers not_running no_such_request member_revoked""",
    "contact": "not_connected is_this_node older_version newer_version speaks_http other_protocol",
    "data": "name_in_use key_too_long too_many_subscriptions other_run malformed busy write_is_late too_many_watchers stream_closed",
    "crypto": """unavailable bad_key_length bad_key_text key_id_collision no_key forged bad_signature key_file_missing
        key_file_exists key_file_not_regular key_file_malformed key_file_io""",
    "discovery": """unavailable timed_out command_failed bad_reply server_failed empty_document utf16_document invalid_utf8
        not_json not_an_object wrong_type trailing_bytes too_large too_deep left_out bad_entry bad_option bad_pattern
        bad_range missing_option unexpected_answer stalled nobody_found fewer_found filtered_out all_failed stale_answer
        other_document coroutine_threw certificate_missing certificate_refused not_tls tls_failed
        token_without_server not_shared_by_mdns no_yaml_reader too_many""",
    "store": """unusable not_directory not_regular not_json bad_field too_large too_many too_long bad_text bad_record
        incarnation_back damaged busy database_failed threw""",
    "registry": """malformed bad_query not_found method_not_allowed too_large timed_out bad_record bad_proof mismatch
        stale_record conflicting_record queue_full not_root busy not_durable shutting_down wrong_content root_unavailable
        unexpected_answer needs_promotion bad_option""",
    "core": """empty too_long bad_character bad_address bad_port bad_host_name unclosed_bracket bad_hex duplicate_key
        not_sorted out_of_range not_found unclosed_quote bad_base64""",
}
DECLARATION = re.compile(r"(?:[\w:<>*]+ )?(\w+(?:, \w+)*)(?:\s*=\s*([^;]*?)|\{\})?\s*[;,]?$")

# The manual names a flag's variable only if it is not the program's prefix followed by the flag's name.
VARIABLE_PREFIXES = {"peerkit-node": "PEERKIT_", "peerkit-registry": "PEERKIT_REGISTRY_", "peerkit-discover": "PEERKIT_DISCOVER_"}
FLAG = re.compile(  # in the output of --help
    r"  (?P<name>--[\w-]+)(?: (?P<kind>[^\s(]\S*))?"
    r"(?: \((?:default: (?P<default>[^;)]+))?(?:; )?(?:variable: (?P<variable>\w+))?\))?"
)


class NoFact(Exception):
    """The code does not look as expected."""


def read(name: str) -> str:
    return (INCLUDE / name).read_text()


def row(*cells: str) -> str:
    return "| " + " | ".join(cell.replace("|", "\\|") for cell in cells) + " |"


def head(*columns: str) -> "list[str]":
    return [row(*columns), "|" + "---|" * len(columns)]


def code(*words: str) -> str:
    return ", ".join(f"`{word}`" for word in words)


def body(text: str, begin: str) -> str:
    """What stands between the braces after `begin`."""
    found = re.search(re.escape(begin) + r"[^{;]*\{\n(.*?)\n\};?$", text, re.DOTALL | re.MULTILINE)
    if not found:
        raise NoFact(f"there is no '{begin}'")
    return found[1]


def members(text: str) -> "Iterator[tuple[str, str]]":
    """Name and default value of each member of a struct or enum."""
    for line in text.splitlines():
        if declaration := line.partition("//")[0].strip():
            member = DECLARATION.fullmatch(declaration.replace("{},", ","))
            if not member:
                raise NoFact(f"no member: {line}")
            yield member[1], member[2] or ""


def join_texts(literals: str) -> str:
    return "".join(re.findall(r'"((?:[^"\\]|\\.)*)"', literals)).replace('\\"', '"')


def sentences(text: str) -> "dict[str, str]":
    """What `case name: return "text"` gives for each name."""
    cases = re.findall(r'case (?:\w+::)*(\w+):\s*return ((?:\s*"(?:[^"\\]|\\.)*")+);', text)
    return {name: join_texts(said) for name, said in cases}


def events() -> "list[str]":
    text = read("gossip/event.hpp")
    printed = sentences(text)
    return [row(code(name), code(printed[name])) for name, _ in members(body(text, "enum class event_kind"))]


def error_sentences(text: str) -> "dict[str, str]":
    """What the rows of a table of errors say: `{name, "sentence"}`, in some with a status and a code before the sentence."""
    rows = re.findall(r'\{(\w+),(?: \d+,)?(?: "\w+",)?((?:\s*"(?:[^"\\]|\\.)*")+)(?:,\s+\w+)?\}', text)
    return {name: join_texts(said) for name, said in rows}


def errors() -> "list[str]":
    lines = []
    for domain, header in ERRORS.items():
        text = read(header)
        meaning = error_sentences(text)
        names = [name for name, _ in members(body(text, f"enum class {domain}_error"))]
        if missing := set(names) - set(meaning):
            raise NoFact(f"{header} has no sentence for {', '.join(sorted(missing))}")
        internal, plain = (set(group.get(domain, "").split()) for group in (INTERNAL_ERRORS, SELF_EXPLANATORY_ERRORS))
        if unknown := (internal | plain) - set(names):
            raise NoFact(f"facts.py classifies errors that are not in {header}: {', '.join(sorted(unknown))}")
        lines += ["", f"## {domain}_error"]
        # What follows a semicolon in a message is advice, which the last column gives.
        rows = [row(code(name), meaning[name].partition("; ")[0]) for name in names if name not in internal | plain]
        if rows:
            lines += ["", *head("Error", "Message", "What to do"), *rows]
        if plain:
            lines += ["", *textwrap.wrap(f"The message is enough for {code(*(name for name in names if name in plain))}.", 120)]
    return lines[1:]


def value(text: str) -> str:
    """A default value for people."""
    text = text.replace("'", "")
    if found := re.fullmatch(r"std::chrono::(\w+)\{(\d+)\}", text):
        number, unit = int(found[2]), {"milliseconds": "ms", "seconds": "s", "hours": "h"}[found[1]]
        return f"{number / 1000:g} s" if unit == "ms" and number >= 1000 else f"{number} {unit}"
    if found := re.fullmatch(r"std::size_t\{(\d+)\} << 20U", text):
        return f"{found[1]} MiB"
    if text in ("true", "false"):
        return "yes" if text == "true" else "no"
    return f"{int(text):,}"


def tunables() -> "list[str]":
    """One table of the tunables that depend on the profile, and one of the others."""
    text = read("gossip/tunables.hpp")
    profiles = [dict(re.findall(r"t\.(\w+) = (.*);", body(text, f"tunables {name}()"))) for name in ("wan", "local")]
    varying = head("Field", "`lan`", "`wan`", "`local`", "Description")
    fixed = head("Field", "Default", "Description")
    for name, default in members(body(text, "struct tunables")):
        values = [value(default), *(value(profile.get(name, default)) for profile in profiles)]
        if len(set(values)) > 1:
            varying.append(row(code(name), *values))
        else:
            fixed.append(row(code(name), values[0]))
    return [*varying, "", "The other tunables are the same in every profile:", "", *fixed]


def node_config() -> "list[str]":
    found = members(body(read("net/node_config.hpp"), "struct node_config"))
    return [row(code(*name.split(", "))) for name, _ in found]


def metrics() -> "list[str]":
    text = read("node/io/node_metrics.ipp") + read("http_api/detail/data_routes.ipp")
    of_process = re.search(r"^inline void write_process\(.*?^}", text, re.M | re.S)
    assert of_process
    total = {"counter": "_total"}
    return [row(code("peerkit_node_info"), "Always 1, labelled with the node's name, id and version")] + [
        row(code(f"{prefix}_{name}{total.get(kind, '')}"), "".join(re.findall(r'"([^"]*)"', said)).rstrip("."))
        for prefix, part in (("peerkit_node", text.replace(of_process[0], "")), ("process", of_process[0]))
        for kind, name, said in re.findall(r'out\.(counter|gauge|histogram)\("(\w+)",\s*((?:\s*"[^"]*")+)', part)
    ]


def registry_metrics() -> "set[str]":
    return set(re.findall(r'(?:counter|gauge|info)\("(\w+)"', read("registry_server/detail/metrics.hpp")))


def run(program: pathlib.Path, *words: str) -> str:
    return subprocess.run([program, *words], check=True, capture_output=True, text=True, timeout=60).stdout


def commands(help_text: str) -> "list[str]":
    """The commands that `peerkit-node --help` lists, and `run`, which is the default."""
    groups = re.findall(r"^  [A-Z][a-z]+ +([a-z][a-z, -]*)$", help_text, re.M)
    if not groups:
        raise NoFact("--help lists no commands")
    return ["run", *(name for group in groups for name in group.split(", "))]


@functools.cache
def help_pages(program: pathlib.Path) -> "dict[str, str]":
    """What --help prints for each command; a program without commands has one page."""
    first = run(program, "--help")
    return {name: run(program, name, "--help") for name in commands(first)} if "COMMAND" in first else {"": first}


class Flag(NamedTuple):
    name: str
    kind: str  # of its value, such as PORT
    default: str
    variable: str
    meaning: str

    def cells(self, prefix: str) -> "tuple[str, str]":
        """Names the variable unless it is `prefix` and the flag's name. Without a prefix, it is usual to have none."""
        usual = prefix and prefix + self.name[2:].upper().replace("-", "_")
        text = self.meaning + (f" (default: {self.default})" if self.default else "")
        if self.variable != usual:
            text += f". Variable: {code(self.variable) if self.variable else 'none'}"
        return code(f"{self.name} {self.kind}".strip()), text


def help_flags(page: str) -> "Iterator[tuple[str, Flag]]":
    """Each flag in the output of --help, with the heading of its group."""
    group = ""
    for part in re.split(r"\n(?=\S|  \S)", page):
        first, *meaning = part.splitlines() or [""]
        if heading := re.fullmatch(r"(\S.*):", first):
            group = heading[1]
        if flag := FLAG.fullmatch(first):
            yield group, Flag(**flag.groupdict(""), meaning=" ".join(line.strip() for line in meaning if line))


def program_flags(program: pathlib.Path) -> "list[tuple[str, str, str]]":
    """The group and cells of each flag of a program, or of its default command."""
    page = next(iter(help_pages(program).values()))
    return [(group, *flag.cells(VARIABLE_PREFIXES[program.name])) for group, flag in help_flags(page)]


def common_flags(programs: "list[pathlib.Path]") -> "list[str]":
    """The rule for variables, and the flags that are the same in all programs."""
    first, *others = ([row(*cells) for _, *cells in program_flags(program)] for program in programs)
    return [
        *head("Program", "Variable prefix"),
        *(row(code(program.name), code(VARIABLE_PREFIXES[program.name])) for program in programs),
        *("", "All three programs accept these flags:", ""),
        *head("Flag", "Description"),
        *(line for line in first if all(line in lines for lines in others)),
    ]


def flags(program: pathlib.Path, programs: "list[pathlib.Path]") -> "list[str]":
    """A program's flags by group, except for those that all `programs` have."""
    common = common_flags(programs)
    lines: "list[str]" = []
    for group, *cells in program_flags(program):
        if (line := row(*cells)) not in common:
            heading = row(f"**{group}**", "")
            lines += [heading, line] if group and heading not in lines else [line]
    return lines


def command_flags(program: pathlib.Path) -> "list[str]":
    """The flags that `run` lacks, each under the first command that has it."""
    pages = help_pages(program)
    listed = {flag for _, flag in help_flags(pages["run"])}
    lines = []
    for command, page in pages.items():
        new = [flag for _, flag in help_flags(page) if flag not in listed]
        listed.update(new)
        lines += [row("" if index else code(command), *flag.cells("")) for index, flag in enumerate(new)]
    return lines


def flag_names(programs: "list[pathlib.Path]") -> "set[str]":
    """Flags of these programs, and of the benchmarks and simulations that some pages describe."""
    texts = [page for program in programs for page in [run(program, "--help"), *help_pages(program).values()]]
    sources = [*(ROOT / "bench").rglob("*"), *(ROOT / "tests/sim/sweep").rglob("*")]
    texts += [path.read_text() for path in sources if path.suffix in (".cpp", ".py", ".sh")]
    return set(re.findall(r"--[a-z][a-z-]*", "\n".join(texts)))


def strategies(discover: pathlib.Path) -> "list[str]":
    """Strategies with their own keys, then the keys that several have."""
    own: "dict[str, list[str]]" = {}
    owners: "dict[tuple[str, str], list[str]]" = {}
    name = ""
    for line in run(discover, "--providers").splitlines():
        if line.startswith("all providers"):
            break
        left, _, meaning = line.strip().partition("  ")
        if line.startswith(" "):
            owners.setdefault((left, meaning.strip()), []).append(name)
        else:
            name = left.partition("(")[0]
            own[name] = [row(code(left.replace("(..., ...)", "(...)")), "", meaning.strip())]
    shared: "dict[str, list[str]]" = {}
    for (key, meaning), names in owners.items():
        where = own[names[0]] if len(names) == 1 else shared.setdefault(code(*names), [])
        first = "" if where or len(names) == 1 else code(*names)
        where.append(row(first, code(key), meaning))
    return [line for lines in [*own.values(), *shared.values()] for line in lines]


def routes() -> "list[str]":
    """What a node answers, as `GET /members`."""
    text = read("http_api/detail/node_api.ipp") + read("http_api/detail/data_routes.ipp")
    text += "".join((ROOT / "examples/programs/node/daemon" / name).read_text() for name in ("run.cpp", "service_routes.cpp"))
    text = text.replace("add_public(", 'add("GET", ')
    return [f"{method} {path}" for method, path in re.findall(r'(?:on|add)\(\s*"(\w+)",\s*"(/[^"]*)"', text)]


def registry_routes() -> "list[str]":
    text = (ROOT / "docs/registry_openapi.yaml").read_text()
    found = re.findall(r"^  (/\S+):\n(?:.*\n)*?    (get|post):\n(?:.*\n)*?      summary: (.*)", text, re.M)
    return [row(code(f"{method.upper()} {path}"), summary) for path, method, summary in found]
