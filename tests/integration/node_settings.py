#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Settings of the three programs in the forms in which editors, shells and orchestrators hand them over.
"""Needs PEERKIT_EXAMPLES_DIR with peerkit-node, peerkit-registry and peerkit-discover; exits with 77 if they were not
built. Runs in a network of its own where that is allowed."""
import http.client
import http.server
import os
import pathlib
import re
import shutil
import socket
import subprocess
import sys
import tempfile
import threading
import unittest

from harness import skipping

EXAMPLES = pathlib.Path(os.environ.get("PEERKIT_EXAMPLES_DIR", "build/gcc-debug/examples"))
NODE, REGISTRY, DISCOVER = (EXAMPLES / f"peerkit-{name}" for name in ("node", "registry", "discover"))
PATIENCE = 60  # seconds, for the slowest of sanitizers

SAMPLES = {
    NODE: (
        "# of db1\n"
        "name = db1\n"
        'network = "lab #1"  # the first\n'
        "open-network = yes\n"
        "port = 9100\n"
        "label = zone=a\n"
        "peers = [2001:db8::7]:9100\n"
        'role = ["web",\n'
        '  "db"]\n'
        "label = color=#ff0000\n"
    ),
    REGISTRY: 'network = "lab #1"\nport = 8100\npublic-name = registry.example.org, 192.0.2.7\nquiet = true\n',
    DISCOVER: 'strategy = static peers="192.0.2.7 zone=a, [2001:db8::7]:9100"\nport = 9100\ntimeout = 2.5\n',
}


def as_saved(text):
    """The text as programs save it, with the phrase that names the cause where it cannot be read."""
    plain = text.encode()
    return {
        "as it is": (plain, None),
        "byte-order mark": (b"\xef\xbb\xbf" + plain, None),
        "Windows line ends": (plain.replace(b"\n", b"\r\n"), None),
        "old Macintosh line ends": (plain.replace(b"\n", b"\r"), None),
        "no line end at the end": (plain.rstrip(), None),
        "tabs": (plain.replace(b" = ", b"\t=\t"), None),
        "trailing blanks": (plain.replace(b"\n", b" \t \n"), None),
        "non-breaking spaces": (text.replace(" = ", "\u00a0=\u00a0").encode(), None),
        "UTF-16 little endian": (b"\xff\xfe" + text.encode("utf-16-le"), "is not UTF-8"),
        "UTF-16 big endian": (b"\xfe\xff" + text.encode("utf-16-be"), "is not UTF-8"),
        "UTF-16 without a mark": (text.encode("utf-16-le"), "is not UTF-8"),
        "Windows-1252": ((text + "# f\u00fcr db1\n").encode("cp1252"), "is not UTF-8"),
        "typographic quotes": (text.replace(' "', " \u201c").replace('"', "\u201d").encode(), "typographic quotes"),
    }


class Case(unittest.TestCase):
    def setUp(self):
        directory = tempfile.TemporaryDirectory(prefix="pk-", dir="/tmp")
        self.addCleanup(directory.cleanup)
        self.scratch = pathlib.Path(directory.name)

    def write(self, name, content):
        path = self.scratch / name
        path.write_bytes(content if isinstance(content, bytes) else content.encode())
        path.chmod(0o600)
        return path

    def check(self, program, *words, **variables):
        """What the program has read, one line a value, without the places; or the message, if it refuses."""
        ended = self.run_program(program, "--check", *words, **variables)
        if ended.returncode:
            self.assertEqual((ended.returncode, ended.stdout), (2, ""))
            return ended.stderr
        return {line.split('"  # ')[0] + '"' for line in ended.stdout.splitlines() if not line.startswith("#")}

    @staticmethod
    def run_program(program, *words, **variables):
        clean = {k: v for k, v in os.environ.items() if not k.startswith(("PEERKIT_", "TS_"))}
        return subprocess.run(
            [program, *map(str, words)], capture_output=True, text=True, timeout=PATIENCE, env={**clean, **variables}
        )

    def assertRead(self, read, *lines):
        self.assertIsInstance(read, set, read)
        self.assertLessEqual(set(lines), read)

    def assertRefused(self, read, *phrases):
        self.assertIsInstance(read, str)
        for phrase in phrases:
            self.assertIn(phrase, read)


class Files(Case):
    def test_a_file_gives_the_same_however_it_was_saved_or_the_refusal_names_the_cause(self):
        for program, text in SAMPLES.items():
            usual = self.check(program, "--config", self.write("usual.conf", text))
            self.assertIsInstance(usual, set, usual)
            for how, (content, cause) in as_saved(text).items():
                with self.subTest(program=program.name, saved=how):
                    file = self.write("saved.conf", content)
                    read = self.check(program, "--config", file)
                    self.assertRefused(read, str(file), cause) if cause else self.assertEqual(read, usual)

    def test_the_values_are_those_that_were_written(self):
        read = self.check(NODE, "--config", self.write("node.conf", SAMPLES[NODE]))
        self.assertEqual(
            read,
            {'name = "db1"', 'network = "lab #1"', 'open-network = "yes"', 'port = "9100"', 'label = "zone=a"',
             'label = "color=#ff0000"', 'peers = "[2001:db8::7]:9100"', 'role = "web"', 'role = "db"'},
        )  # fmt: skip

    def test_an_empty_line_of_a_template_never_opens_the_network(self):
        self.assertRefused(self.check(NODE, "--config", self.write("a", "open-network =\n")), "the network key is missing")

    def test_a_directory_is_no_settings_file(self):
        for program in SAMPLES:
            self.assertRefused(self.check(program, "--config", self.scratch), f"--config '{self.scratch}'", "directory")


class Variables(Case):
    def test_a_file_of_variables_gives_the_same_whatever_reads_it(self):
        # Shells keep the CR of Windows, `docker run --env-file` the quotes, too.
        for form in ("{}", "{}\r", '"{}"', "'{}'", '"{}"\r', "{} "):
            with self.subTest(form):
                values = {"NETWORK": "lab", "PROFILE": "wan", "PORT": "9100", "ROLES": "web,db", "OPEN_NETWORK": "true"}
                read = self.check(NODE, **{"PEERKIT_" + k: form.format(v) for k, v in values.items()})
                self.assertRead(read, 'network = "lab"', 'profile = "wan"', 'port = "9100"', 'role = "web"', 'role = "db"')
                read = self.check(REGISTRY, PEERKIT_REGISTRY_NAME=form.format("site-b"))
                self.assertEqual(read, {'name = "site-b"'})

    def test_labels_are_read_as_people_separate_them_or_refused_with_the_form(self):
        for text in ("zone=a, rack=3", "zone=a rack=3", "zone = a,rack= '3'"):
            read = self.check(NODE, "--open-network", PEERKIT_LABELS=text)
            self.assertRead(read, 'label = "zone=a"', 'label = "rack=3"')
        read = self.check(NODE, "--open-network", PEERKIT_LABELS="zone=a; rack=3")
        self.assertRefused(read, "PEERKIT_LABELS", "comma")
        read = self.check(NODE, "--open-network", PEERKIT_LABELS="zone=a,rack=3 # first")
        self.assertRefused(read, "PEERKIT_LABELS", "if it is a comment, remove it")

    def test_a_variable_is_read_only_by_commands_that_have_it_and_a_mistyped_one_is_refused(self):
        for words in (["--open-network", "--check"], ["psk"]):
            ended = self.run_program(NODE, *words, PEERKIT_COMPOSE_MODE="prod", PEERKIT_REGISTRY_EXPIRE="x")
            self.assertEqual((ended.returncode, ended.stderr), (0, ""))
        for program, words, wrong, right in (
            (NODE, ["--open-network"], "PEERKIT_DISCOVER", "PEERKIT_DISCOVERY_MODE"),
            (NODE, ["--open-network"], "PEERKIT_ALLOWED_FILE", "PEERKIT_ALLOW_FILE"),
            (REGISTRY, ["--bind", "127.0.0.1"], "PEERKIT_REGISTRY_HEARTBET", "PEERKIT_REGISTRY_HEARTBEAT"),
            (DISCOVER, ["none"], "PEERKIT_DISCOVER_TIMOUT", "PEERKIT_DISCOVER_TIMEOUT"),
        ):
            self.assertRefused(self.check(program, *words, **{wrong: "1"}), f"the variable {wrong} is unknown", right)

    def test_each_program_keeps_quiet_about_the_variables_of_the_others(self):
        names = {program: set(re.findall(r"variable: (\w+)", self.run_program(program, *words, "--help").stdout))
                 for program, words in ((NODE, ["run"]), (REGISTRY, []), (DISCOVER, []))}  # fmt: skip
        self.assertTrue(all(names.values()), names)
        # Without a secret, a registry takes the variable of a node's token for the former name of its secret.
        registry = ["--bind", "127.0.0.1", "--secret-file", self.write("secret", "0123456789abcdef")]
        for program, words in ((NODE, ["--open-network"]), (REGISTRY, registry), (DISCOVER, ["none"])):
            others = set.union(*names.values()) - names[program]
            ended = self.run_program(program, "--check", *words, **dict.fromkeys(others, "x"))
            self.assertEqual((ended.returncode, ended.stderr), (0, ""), program)

    def test_programs_start_beside_their_own_service_in_kubernetes(self):
        link = "tcp://10.0.0.1:9000"
        for program, variable, words in (
            (NODE, "PEERKIT_PORT", ["--open-network"]),
            (NODE, "PEERKIT_API_PORT", ["--open-network"]),
            (REGISTRY, "PEERKIT_REGISTRY_PORT", []),
        ):
            ended = self.run_program(program, "--check", *words, **{variable: link})
            self.assertEqual(ended.returncode, 0, ended.stderr)
            self.assertIn(f"{variable}={link} is ignored", ended.stderr)

    def test_the_variable_of_peers_goes_with_the_modes_that_read_it(self):
        peer = {"PEERKIT_PEERS": "192.0.2.7"}
        for words in (["--discover", "environment"], ["--strategy", "first_of(environment, mdns)"], []):
            self.assertRead(self.check(NODE, "--open-network", *words, **peer), 'peers = "192.0.2.7"')
        read = self.check(NODE, "--open-network", "--discover", "mdns", **peer)
        self.assertRefused(read, "peerkit-node: PEERKIT_PEERS: applies only to --discover static")


class NumberedNodes(Case):
    prefix = {"PEERKIT_HOSTNAME_PREFIX": "lab"}

    def name(self, *words, **variables):
        """What a node calls itself that starts with these settings."""
        clean = {k: v for k, v in os.environ.items() if not k.startswith(("PEERKIT_", "TS_"))}
        command = [NODE, "--open-network", "--bind", "127.0.0.1", "--port", "0", "--api-port", "0", *words]
        with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True,
                              env={**clean, **variables}) as node:  # fmt: skip
            line = next(line for line in node.stderr if "listens on" in line)
            node.kill()
        return line.split(" node ")[1].split()[0]

    def test_a_node_is_named_by_its_prefix_and_number_unless_it_has_a_name(self):
        self.assertEqual(self.name(PEERKIT_NODE_ID="3", **self.prefix), "lab03")
        self.assertEqual(self.name("--node-id", "99", "--prefix", "lab"), "lab99")
        self.assertEqual(self.name("--name", "db1", PEERKIT_NODE_ID="3", **self.prefix), "db1")

    def test_a_number_that_makes_no_name_is_refused(self):
        for number in ("0", "100", "three", "-1", "3.5"):
            read = self.check(NODE, "--open-network", PEERKIT_NODE_ID=number, **self.prefix)
            self.assertRefused(read, f"PEERKIT_NODE_ID '{number}'", "a number from 1 to 99")
        self.assertRefused(self.check(NODE, "--open-network", PEERKIT_NODE_ID="3"), "PEERKIT_NODE_ID", "--prefix")
        pattern = {"PEERKIT_HOSTNAME_PREFIX": "lab*.example.org"}
        read = self.check(NODE, "--open-network", "--discover", "dns_pattern", PEERKIT_NODE_ID="3", **pattern)
        self.assertRefused(read, "PEERKIT_NODE_ID", "PEERKIT_HOSTNAME_PREFIX 'lab*.example.org' is a pattern", "--name")


class Flags(Case):
    def test_lists_are_read_as_people_type_them(self):
        for words, lines in (
            (["--role", "worker, backup"], ['role = "worker"', 'role = "backup"']),
            (["--role", "worker backup"], ['role = "worker"', 'role = "backup"']),
            (["--discover", "Static, mdns"], ['discover = "Static"', 'discover = "mdns"']),
            (["--advertise", "192.0.2.7, 192.0.2.8"], ['advertise = "192.0.2.7"', 'advertise = "192.0.2.8"']),
            (["--peers", "[2001:db8::7]:9100,[2001:db8::8]"], ['peers = "[2001:db8::7]:9100"', 'peers = "[2001:db8::8]"']),
            (["--label", 'note="a,b=c"'], ['label = "note=a,b=c"']),
            (["--service", "sql=5432 web=80"], ['service = "sql=5432"', 'service = "web=80"']),
        ):
            with self.subTest(words):
                self.assertRead(self.check(NODE, "--open-network", *words), *lines)

    def test_a_refusal_names_the_value_and_what_is_accepted(self):
        for words, phrases in (
            (["--discover", "telepathy"], ["'telepathy' is not one of", "static"]),
            (["--open-network="], ["--open-network: missing value; expected yes or no"]),
            (["--prot", "1"], ["--port"]),
            (["\u2013port", "1"], ["begins with a typographic dash"]),
            (["--network-key-file", "ab" * 32], ["--network-key-file: this looks like a key"]),
            (["--network-key", "ab" * 32], ["--network-key-file"]),
            (["--network", "ab" * 32], ["--network-key-file"]),
            (["--api-token=" + "ab" * 9], ["--api-token-file"]),
            (["--registry", "http://me:abab@db1:x"], ["--registry 'http://me:****@db1:x'"]),
            (["--peers", "db2,me:abab@db1"], ["--peers 'db2,me:****@db1'"]),
            (["--port", ""], ["--port: missing value"]),
            (["--service", "sql:5432"], ["'sql=5432'", 'upgrade step "Old spellings"']),
            (["--service", "sql", "5432"], ["unexpected argument '5432'", "'sql=5432'"]),
            (["--on-event", "true", "false"], ["--on-event 'true false'"]),
            (["--on-event", "message=/bin/sh", "./x.sh"], ["--on-event 'message=/bin/sh ./x.sh'"]),
        ):
            with self.subTest(words):
                read = self.check(NODE, *words)
                self.assertRefused(read, *phrases)
                self.assertNotIn("abab", read)

    def test_an_address_at_which_no_node_can_be_reached_is_not_announced(self):
        for address in ("0.0.0.0", "::", "224.0.0.1", "ff02::1", "255.255.255.255"):
            read = self.check(NODE, "--open-network", "--advertise", address)
            self.assertRefused(read, f"--advertise '{address}'", "cannot reach")
        read = self.check(NODE, "--open-network", PEERKIT_ADVERTISE="192.0.2.7,0.0.0.0")
        self.assertRefused(read, "PEERKIT_ADVERTISE '0.0.0.0'")


class Check(Case):
    """--check accepts exactly what starts."""

    def starts(self, *words):
        """Whether a node runs with these settings."""
        command = [NODE, "--open-network", "--port", "0", "--api-port", "0", *map(str, words)]
        with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True) as node:
            found = any("listens on" in line for line in node.stderr)
            node.kill()
        return found

    def test_a_node_that_is_checked_starts_and_one_that_is_refused_does_not(self):
        state = self.scratch / "new" / "state"
        file = self.write("file", "no certificate")
        for words in (
            ["--strategy", "static peers=192.0.2.7/24"],
            ["--strategy", "dns_pattern pattern=node*"],
            ["--strategy", f"registry servers=192.0.2.7 ca_file={file}"],
            ["--registry", "192.0.2.7", "--registry-ca-file", file],
            ["--bind", "192.0.2.7"],
            ["--state-dir", file],
            ["--state-dir", file / "state"],
            ["--identity-file", file],
            ["--identity-file", state / "id"],
            ["--store", "file"],
            ["--dns-server", "nonsense!"],
            [word for i in range(16) for word in ("--label", f"key{i}={'v' * 120}")],
            ["--state-dir", state],
            ["--bind", "127.0.0.1", "--record", self.scratch / "record"],
        ):
            with self.subTest(words):
                checked = self.run_program(NODE, "--open-network", "--check", *words)
                self.assertFalse(state.exists(), "a check makes nothing")
                self.assertEqual(checked.returncode == 0, self.starts(*words), checked.stderr)
                self.assertEqual(bool(checked.stdout), checked.returncode == 0)
                shutil.rmtree(state.parent, ignore_errors=True)

    def test_a_state_of_another_network_is_refused_by_a_check_as_by_a_start(self):
        for store in ("file", "sqlite"):
            with self.subTest(store):
                state = self.scratch / store
                words = ["--store", store, "--bind", "127.0.0.1", "--state-dir", state]
                command = [NODE, "--open-network", "--network", "lab", "--port", "0", "--api-port", "0", *words]
                with subprocess.Popen([*map(str, command)], stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True) as node:
                    self.assertTrue(any("listens on" in line for line in node.stderr))
                    node.terminate()
                    node.stderr.read()
                before = {file.name: file.read_bytes() for file in state.iterdir()}
                for network, fits in (("lab", True), ("other", False)):
                    checked = self.run_program(NODE, "--open-network", "--check", "--network", network, *words)
                    self.assertEqual(checked.returncode == 0, fits, checked.stderr)
                    self.assertEqual("belongs to another" in checked.stderr, not fits)
                self.assertEqual(before, {file.name: file.read_bytes() for file in state.iterdir()})
                self.assertFalse(self.starts("--network", "other", *words))

    def test_a_registry_and_a_search_are_checked_as_well(self):
        file = self.write("file", "no certificate")
        replica = ["--role", "secondary", "--root", "http://192.0.2.7", "--secret-file", self.write("s", "0123456789abcdef")]
        for program, words, phrase in (
            (REGISTRY, ["--bind", "192.0.2.7"], "--bind '192.0.2.7'"),
            (REGISTRY, ["--db", self.scratch], "--db"),
            (REGISTRY, ["--db", file / "db"], "--db"),
            (REGISTRY, [*replica, "--ca-file", file], "--ca-file"),
            (DISCOVER, ["none", "--server", "nonsense!"], "--server"),
        ):
            ended = self.run_program(program, "--check", *words)
            self.assertNotEqual(ended.returncode, 0, words)
            self.assertIn(phrase, ended.stderr)
        ended = self.run_program(REGISTRY, "--check", "--db", self.scratch / "new" / "db", "--snapshots", self.scratch / "copies")
        self.assertEqual(ended.returncode, 0, "a registry makes the directory of its database: " + ended.stderr)


class Api(Case):
    def test_a_node_whose_key_is_in_a_variable_reads_its_settings_again(self):
        file = self.write("node.conf", "log-level = info")
        command = [NODE, "--config", file, "--bind", "127.0.0.1", "--port", "0"]
        clean = {k: v for k, v in os.environ.items() if not k.startswith(("PEERKIT_", "TS_"))}
        with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True,
                              env={**clean, "PEERKIT_NETWORK_KEY": "ab" * 31 + "cd"}) as node:  # fmt: skip
            port = re.search(r"API on port (\d+)", next(line for line in node.stderr if "listens on" in line))[1]
            ended = self.run_program(NODE, "reload", "--api", f"127.0.0.1:{port}")
            node.kill()
        self.assertEqual((ended.returncode, ended.stderr), (0, ""))

    def test_settings_and_secrets_from_pipes_outlast_a_reload(self):
        pipes = []
        for text in (b"label = zone=a\n", b"0123456789abcdef\n"):
            reading, writing = os.pipe()
            os.write(writing, text)
            os.close(writing)
            self.addCleanup(os.close, reading)
            pipes.append(reading)
        config, token = (f"/dev/fd/{pipe}" for pipe in pipes)
        command = [NODE, "--open-network", "--config", config, "--api-token-file", token, "--bind", "127.0.0.1", "--port", "0"]
        secret = self.write("token", "0123456789abcdef\n")
        with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True, pass_fds=pipes) as node:
            port = re.search(r"API on port (\d+)", next(line for line in node.stderr if "listens on" in line))[1]
            reloads = [
                self.run_program(NODE, "reload", "--api", f"127.0.0.1:{port}", "--token-file", secret) for _ in range(2)
            ]
            members = self.run_program(NODE, "members", "--api", f"127.0.0.1:{port}", "--format", "json", "--token-file", secret)
            node.kill()
        for ended in reloads:
            self.assertEqual((ended.returncode, ended.stderr), (0, ""))
        self.assertIn('"zone":"a"', members.stdout.replace(" ", ""))

    def reading_entries(self, *words: str, **headers: str) -> int:
        """The status of GET /entries from this machine, at a node with these flags."""
        clean = {k: v for k, v in os.environ.items() if not k.startswith(("PEERKIT_", "TS_"))}
        command = [NODE, "--open-network", "--bind", "127.0.0.1", "--port", "0", *words]
        with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True, env=clean) as node:
            port = re.search(r"API on port (\d+)", next(line for line in node.stderr if "listens on" in line))[1]
            connection = http.client.HTTPConnection(f"127.0.0.1:{port}", timeout=PATIENCE)
            connection.request("GET", "/entries", headers=headers)
            status = connection.getresponse().status
            connection.close()
            node.kill()
        return status

    def test_other_machines_read_entries_if_the_user_says_so(self):
        elsewhere = {"X-Forwarded-For": "192.0.2.7"}
        self.assertEqual(self.reading_entries(**elsewhere), 403)
        self.assertEqual(self.reading_entries("--api-read", "all", **elsewhere), 200)

    def test_clients_of_a_named_proxy_count_as_other_machines(self):
        self.assertEqual(self.reading_entries(), 200)
        self.assertEqual(self.reading_entries("--api-proxies", "127.0.0.1"), 403)

    def test_a_command_says_that_no_node_answers_or_that_a_registry_does(self):
        with socket.socket() as free:
            free.bind(("127.0.0.1", 0))
            api = f"127.0.0.1:{free.getsockname()[1]}"
        ended = self.run_program(NODE, "leave", "--api", api, PEERKIT_API="127.0.0.1:1")
        self.assertEqual(ended.returncode, 1)
        self.assertIn(f"no node is listening at {api}; start one with `peerkit-node", ended.stderr)
        port = api.rpartition(":")[2]
        registry = subprocess.Popen([REGISTRY, "--bind", "127.0.0.1", "--port", port], stderr=subprocess.PIPE, text=True)
        self.addCleanup(registry.stderr.close)
        self.addCleanup(registry.wait)
        self.addCleanup(registry.kill)
        self.assertIn("listens on", registry.stderr.readline())
        for command in ("status", "members", "leave", "monitor"):
            ended = self.run_program(NODE, command, "--api", api)
            self.assertEqual((ended.returncode, ended.stdout), (1, ""))
            self.assertIn(f"{api} is a registry, not a node", ended.stderr)


class Secrets(Case):
    def test_the_token_of_a_node_is_shown_only_to_registries_that_the_user_named(self):
        token = self.write("token", "0123456789abcdef\n")
        asked = {}

        class Mock(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                port = self.server.server_address[1]
                asked.setdefault(port, self.headers.get("Authorization"))
                if len(asked) == 2:
                    done.set()
                self.send_error(500)

            do_POST = do_GET

            def log_message(self, *_):
                pass

        done = threading.Event()
        try:
            mocks = [http.server.ThreadingHTTPServer(("127.0.0.1", port), Mock) for port in (8000, 8050)]
        except OSError as why:
            self.skipTest(f"port 8000 is taken: {why}")
        for mock in mocks:
            threading.Thread(target=mock.serve_forever, daemon=True).start()
            self.addCleanup(mock.server_close)
            self.addCleanup(mock.shutdown)
        clean = {k: v for k, v in os.environ.items() if not k.startswith("PEERKIT_")}
        for words in (["--strategy", f"registry servers=127.0.0.1:8050 integrated=yes token_file={token}"],):
            node = subprocess.Popen(
                [NODE, "--open-network", "--bind", "127.0.0.1", "--port", "0", "--api-port", "0", *words],
                env=clean, stdout=subprocess.DEVNULL,
                stderr=subprocess.DEVNULL,
            )  # fmt: skip
            self.addCleanup(node.wait)
            self.addCleanup(node.kill)
        self.assertTrue(done.wait(PATIENCE), asked)
        self.assertEqual(asked, {8000: None, 8050: "Bearer 0123456789abcdef"})

    def test_the_former_names_of_the_secret_of_registries_are_refused(self):
        secret = self.write("secret", "0123456789abcdef\r\n")
        replica = ("--check", "--role", "secondary", "--root", "http://192.0.2.7:8000")
        for words, variables, refused in (
            (["--secret-file", secret], {}, False),
            (["--token-file", secret], {}, True),
            (["--config", self.write("registry.conf", f"token-file = {secret}\n")], {}, True),
            ([], {"PEERKIT_REGISTRY_SECRET_FILE": str(secret)}, False),
            ([], {"PEERKIT_REGISTRY_SECRET_FILE": str(secret), "PEERKIT_REGISTRY_TOKEN_FILE": "/of/a/node"}, False),
            ([], {"PEERKIT_REGISTRY_TOKEN_FILE": str(secret)}, True),
        ):
            with self.subTest(words=words, variables=variables):
                ended = self.run_program(REGISTRY, *replica, *words, **variables)
                self.assertEqual(ended.returncode, 2 if refused else 0, ended.stderr)
                self.assertEqual('upgrade step "Registry secret"' in ended.stderr, refused, ended.stderr)
                self.assertNotIn("0123456789abcdef", ended.stdout + ended.stderr)

    def test_a_strategy_is_printed_without_its_token_and_password(self):
        ended = self.run_program(DISCOVER, "--timeout", "0.1", "etcd servers=127.0.0.1:1 password=geheim user=me")
        self.assertIn("user=me", ended.stdout)
        self.assertNotIn("geheim", ended.stdout + ended.stderr)
        ended = self.run_program(DISCOVER, "registry token=geheim colour=red")
        self.assertEqual(ended.returncode, 2)
        self.assertNotIn("geheim", ended.stderr)


class Disk(Case):
    def test_a_full_disk_is_not_a_wrong_flag(self):
        disk = self.scratch / "disk"
        disk.mkdir()
        mounted = subprocess.run(["mount", "-t", "tmpfs", "-o", "size=4k", "tmpfs", disk], capture_output=True)
        if mounted.returncode:
            self.skipTest("no file system can be mounted here")
        self.addCleanup(subprocess.run, ["umount", disk], check=True)
        (disk / "all").write_bytes(bytes(4096))
        ended = self.run_program(NODE, "--open-network", "--port", "0", "--state-dir", disk / "state")
        self.assertEqual(ended.returncode, 1, ended.stderr)
        self.assertIn("--state-dir", ended.stderr)


def enter_own_network():
    """Goes on in a network and with mounts of its own, if that is allowed."""
    own = ["unshare", "--net", "--mount"]
    if "OWN_NETWORK" in os.environ or not shutil.which("unshare") or not shutil.which("ip"):
        return
    if subprocess.run([*own, "true"], capture_output=True).returncode == 0:
        os.environ["OWN_NETWORK"] = "1"
        os.execvp("unshare", [*own, "sh", "-c", 'ip link set lo up; exec "$@"', "sh", sys.executable, *sys.argv])


if __name__ == "__main__":
    skipping.skip_unless_built(*SAMPLES)
    enter_own_network()
    skipping.main(verbosity=2)
