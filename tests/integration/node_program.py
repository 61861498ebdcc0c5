#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Runs peerkit-node the way people do: flags, keys, ports, signals, and what it prints and serves.
"""Needs PEERKIT_EXAMPLES_DIR, the directory with peerkit-node in it; exits with 77 if it was not built."""
import http.server
import json
import os
import pathlib
import re
import resource
import signal
import socket
import stat
import subprocess
import tempfile
import threading
import time
import unittest
import urllib.error
import urllib.request

from harness import skipping
from harness.ports import unused_port
from harness.storage import with_storage

PROGRAM = pathlib.Path(os.environ.get("PEERKIT_EXAMPLES_DIR", "build/gcc-debug/examples")) / "peerkit-node"
DATA = pathlib.Path(__file__).resolve().parent.parent / "data"
PATIENCE = 60  # seconds, for the slowest of sanitizers


def environment(**more):
    clean = {name: value for name, value in os.environ.items() if not name.startswith(("PEERKIT_", "TS_"))}
    return {**clean, **more}


def call(*words, **variables):
    """Runs the program to its end."""
    return subprocess.run(
        [PROGRAM, *map(str, words)], capture_output=True, text=True, timeout=PATIENCE, env=environment(**variables)
    )


class Running:
    """A node that runs; `listen` and `api` are the ports it says it uses."""

    def __init__(self, *words, profile="local", stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, pass_fds=(), **variables):
        command = [PROGRAM, "--profile", profile, *with_storage(words)]
        usual = {"--bind": "127.0.0.1", "--port": 0, "--api-port": unused_port()}
        for flag in usual.keys() - set(words):
            command += [flag, str(usual[flag])]
        pipes = {"stdin": stdin, "stdout": stdout, "stderr": subprocess.PIPE}
        self.process = subprocess.Popen(command, env=environment(**variables), text=True, pass_fds=pass_fds, **pipes)
        self.lines, self.log = [], []
        self.threads = [threading.Thread(target=self._read, args=(self.process.stderr, self.log))]
        if stdout == subprocess.PIPE:
            self.threads.append(threading.Thread(target=self._read, args=(self.process.stdout, self.lines)))
        for thread in self.threads:
            thread.start()
        ready = re.compile(r"node (\S+) ([0-9a-f]{64}) listens on \S+:(\d+), .*?(?:API on port (\d+))?(?:\"})?$", re.M)
        until(lambda: ready.search("\n".join(self.log)) or self.process.poll() is not None, "it starts", self)
        said = ready.search("\n".join(self.log))
        if not said:
            raise AssertionError("the node does not start: " + "\n".join(self.log))
        self.name, self.id, self.listen = said[1], said[2], int(said[3])
        self.api = int(said[4]) if said[4] else 0

    @staticmethod
    def _read(stream, into):
        with stream:
            for line in stream:
                into.append(line.rstrip("\n"))

    def health(self):
        with urllib.request.urlopen(f"http://127.0.0.1:{self.api}/health", timeout=10) as got:
            return json.load(got)

    def states(self):
        return {m["name"]: m["state"] for m in self.health()["members"]}

    def ended(self):
        """Waits for the end; returns the exit status."""
        code = self.process.wait(timeout=PATIENCE)
        for thread in self.threads:
            thread.join()
        return code

    def events(self):
        return [json.loads(line) for line in list(self.lines)]

    def close(self):
        if self.process.poll() is None:
            self.process.kill()
        self.ended()


def until(condition, what, *nodes):
    deadline = time.monotonic() + PATIENCE
    while not condition():
        if time.monotonic() > deadline:
            printed = "\n".join(line for node in nodes for line in node.lines + node.log)
            raise AssertionError(f"not so in {PATIENCE} s: {what}\n{printed}")
        time.sleep(0.02)


class Case(unittest.TestCase):
    def setUp(self):
        self.scratch = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="pk-", dir="/tmp")))
        self.key = self.scratch / "net.psk"
        self.assertEqual(call("psk", self.key).returncode, 0)

    def node(self, *words, key=None, **more):
        """A node of the network of this test, ended with it."""
        if key is not False:
            words = ("--network-key-file", key or self.key, *words)
        node = Running(*words, **more)
        self.addCleanup(node.close)
        return node

    def assertRefused(self, run, code, *phrases):
        self.assertEqual(run.returncode, code, run.stderr)
        for phrase in phrases:
            self.assertIn(phrase, run.stderr)
        self.assertEqual(run.stdout, "")


class Flags(Case):
    def test_help_has_a_first_page_of_one_screen_and_one_for_each_command(self):
        first = call("--help").stdout
        self.assertLessEqual(len(first.splitlines()), 24)
        self.assertLessEqual(max(map(len, first.splitlines())), 80)
        names = ["run", *re.findall(r"[a-z][a-z-]+", " ".join(re.findall(r"^  [A-Z]\w+ +([a-z].*)$", first, re.M)))]
        self.assertGreater(len(names), 20)
        for name in names:
            with self.subTest(name):
                self.assertTrue(call(name, "--help").stdout.startswith(f"peerkit-node {name}"))
        text = call("run", "--help").stdout
        flags = re.findall(r"^  --[a-z-]+.*$", text, re.M)
        self.assertGreater(len(flags), 50)
        for line in flags:
            self.assertRegex(line, r"variable: PEERKIT_[A-Z_]+\)$")
        self.assertIn("PEERKIT_NETWORK_KEY", text)
        self.assertIn("Exit status: 0", text)

    def test_a_wrong_value_is_refused_with_a_sentence_that_names_the_flag(self):
        wrong = [
            (["--port", "70000"], "--port"),
            (["--port", "x"], "--port"),
            (["--api-port", "-1"], "--api-port"),
            (["--peer-port", "0"], "--peer-port"),
            (["--bind", "nowhere"], "--bind 'nowhere'"),
            (["--api-bind", "1.2.3"], "--api-bind '1.2.3'"),
            (["--name", "two words"], "--name"),
            (["--name", "n" * 64], "--name"),
            (["--role", "a*b"], "--role"),
            (["--label", "nokey"], "--label 'nokey'"),
            (["--label", "a=1", "--label", "a=2"], "--label"),
            (["--capability", "a*b"], "--capability"),
            (["--service", "sql=port"], "--service 'sql=port'"),
            (["--service", "sql=65536"], "--service 'sql=65536'"),
            (["--advertise", "host.example"], "--advertise 'host.example'"),
            (["--profile", "moon"], "--profile"),
            (["--gossip-interval", "20000"], "--gossip-interval"),
            (["--tombstone-time", "0"], "--tombstone-time", "at least 120 seconds"),
            (["--tombstone-time", "239", "--profile", "wan"], "--tombstone-time", "at least 240 seconds"),
            (["--max-flap-penalty", "2h"], "--max-flap-penalty"),
            (["--max-load-factor", "0"], "--max-load-factor"),
            (["--max-load-factor", "65"], "--max-load-factor"),
            (["--expect-loss", "61"], "--expect-loss"),
            (["--expect-members", "50", "--profile", "wan"], "--expect-members", "--profile lan"),
            (["--format", "xml"], "--format"),
            (["--log-level", "loud"], "--log-level"),
            (["--discover", "telepathy"], "--discover"),
            (["--discover", "static,static"], "--discover"),
            (["--discover", "none,static"], "--discover"),
            (["--peers", "good:9000,bad:port,1.2.3"], '"bad:port"', '"1.2.3"', "--peers"),
            (["--discover", "none", "--peers", "a"], "--peers"),
            (["--prefix", "tw"], "--prefix"),
            (["--domain", "a b"], "--domain"),
            (["--domain", "example.test", "--discover", "static"], "--domain"),
            (["--registry", "10.0.0.1:port"], "--registry"),
            (["--domain", "example.test", "--registry-protocol", "gopher"], "--registry-protocol"),
            (["--discover", "dns_pattern"], "--discover dns_pattern"),
            (["--discover", "dns_pattern", "--prefix", "tw_node"], "domain"),
            (["--discover", "dns_pattern", "--prefix", "a*b*.example.org"], "--prefix"),
            (["--discover", "file"], "--discover file", "--peers-file"),
            (["--peers-file", "peers"], "--peers-file", "--discover file"),
            (["--strategy", "static peers=a", "--discover", "static"], "--discover", "--strategy"),
            (["--strategy", "static peers=a", "--peers", "b"], "--peers"),
            (["--strategy", "first_of(mdns, telepathy)"], "--strategy", '"telepathy": write one of', "^"),
            (["--strategy", "mdns colour=red"], "--strategy", '"colour": write one of', "^"),
            (["--config", "/nonexistent/file"], "--config '/nonexistent/file'"),
            (["--discover", "tailscale", "--prefix", "a b"], "--prefix"),
            (["--translate", "100.64.0.1"], "--translate"),
            (["--translate", "a=127.0.0.1"], "--translate"),
            (["--translate", "100.64.0.1=host"], "--translate"),
            (["--state-dir", "/dev/null/x"], "--state-dir"),
            (["--record", "/dev/null/x"], "--record '/dev/null/x'"),
            (["--record-size", "0"], "--record-size"),
            (["--serve-registry", "king"], "--serve-registry 'king'"),
            (["--serve-registry", "integrated"], "--registry-root"),
            (["--serve-registry", "root", "--registry-root", "http://x"], "--registry-root"),
            (["--registry-root", "http://x"], "--serve-registry"),
            (["--registry-root-token-file", "/x"], "--serve-registry"),
            (["--nonsense"], "--nonsense"),
            (["stray"], "stray"),
        ]
        for words, *phrases in wrong:
            with self.subTest(" ".join(words)):
                self.assertRefused(call("run", "--open-network", *words), 2, *phrases)

    def test_the_token_that_any_registry_is_shown_is_not_taken_for_the_secret_of_the_registries(self):
        shown, secret = self.scratch / "shown", self.scratch / "secret"
        shown.write_text("0123456789abcdef\n")
        secret.write_text("0123456789abcdef")
        secret.chmod(0o600)
        serve = ("run", "--open-network", "--serve-registry", "integrated", "--registry-root", "http://x",
                 "--registry-token-file", shown)
        self.assertRefused(call(*serve), 2, "--registry-root-token-file")
        self.assertRefused(call(*serve, "--registry-root-token-file", secret), 2, "--registry-token-file", "the same")

    def test_an_unknown_command_is_refused(self):
        self.assertRefused(call("rnu"), 2, "unknown command 'rnu'; did you mean run?")

    def test_variables_stand_for_flags_and_flags_win(self):
        self.assertRefused(call("--open-network", PEERKIT_PORT="x"), 2, "--port")
        node = self.node("--name", "flag", PEERKIT_NAME="variable", PEERKIT_ROLES="web,db", PEERKIT_NETWORK="other")
        health = node.health()
        self.assertEqual((health["name"], health["network"]), ("flag", "other"))
        self.assertEqual(health["members"][0]["roles"], ["db", "web"])

    def test_a_file_says_what_neither_flag_nor_variable_does(self):
        file = self.scratch / "node.toml"
        file.write_text('# all in one place\nname = "file"\nrole = ["web", "db"]\nnetwork = "of-file"\nlabel = ["a=1"]\n')
        node = self.node("--config", file, "--name", "flag", PEERKIT_NETWORK="of-variable")
        health = node.health()
        self.assertEqual((health["name"], health["network"]), ("flag", "of-variable"))
        self.assertEqual(health["members"][0]["roles"], ["db", "web"])
        file.write_text("open-network = true\n")
        self.assertTrue(self.node("--config", file, key=False).health()["open"])

    def test_a_file_that_says_something_else_is_refused(self):
        file = self.scratch / "node.toml"
        for text, phrase in (("colour = 1\n", "'colour'"), ("[web]\nname = 'a'\n", "[web]"), ("port = x\n", "--port")):
            with self.subTest(text):
                file.write_text(text)
                self.assertRefused(call("--open-network", "--config", file), 2, phrase)

    def test_a_record_that_does_not_fit_is_refused_before_anything_is_sent(self):
        labels = [word for i in range(16) for word in ("--label", f"key{i}=" + "v" * 120)]
        run = call("--open-network", "--bind", "127.0.0.1", "--port", "0", "--api-port", "0", *labels)
        self.assertRefused(run, 2, "record")


class Keys(Case):
    def test_keygen_makes_an_identity_only_its_owner_can_read_and_overwrites_nothing(self):
        file = self.scratch / "id.key"
        made = call("keygen", file)
        self.assertEqual(made.returncode, 0, made.stderr)
        self.assertRegex(made.stdout, r"\A[0-9a-f]{64}\n\Z")
        self.assertEqual(stat.S_IMODE(file.stat().st_mode), 0o600)
        before = file.read_bytes()
        self.assertRefused(call("keygen", file), 1, str(file), "exists")
        self.assertEqual(file.read_bytes(), before)
        self.assertEqual(self.node("--identity-file", file).id, made.stdout.strip())

    def test_psk_prints_64_digits_or_writes_a_file_only_its_owner_can_read(self):
        one, other = call("psk").stdout, call("psk").stdout
        self.assertRegex(one, r"\A[0-9a-f]{64}\n\Z")
        self.assertNotEqual(one, other)
        self.assertEqual(stat.S_IMODE(self.key.stat().st_mode), 0o600)
        self.assertRefused(call("psk", self.key), 1, str(self.key), "exists")
        self.assertRefused(call("psk", self.scratch / "no" / "where"), 1, "where")

    def test_keys_others_can_read_are_refused(self):
        identity = self.scratch / "id.key"
        call("keygen", identity)
        cases = (("--network-key-file", self.key, []), ("--identity-file", identity, ["--open-network"]))
        for flag, file, more in cases:
            for mode in (0o644, 0o604):
                file.chmod(mode)
                self.assertRefused(call(*more, flag, file), 2, flag, str(file), "chmod 600")

    def test_secrets_that_more_users_can_read_than_have_to_are_reported_with_a_command(self):
        token = self.scratch / "token"
        token.write_text("0123456789abcdef\n")
        token.chmod(0o600)
        for flag, file, mode in (("--network-key-file", self.key, 0o640), ("--api-token-file", token, 0o644)):
            file.chmod(mode)
            found = call("--network-key-file", self.key, "--api-token-file", token, "--check")
            self.assertEqual(found.returncode, 2 if mode & stat.S_IROTH else 0, found.stderr)
            self.assertIn(f"{flag}: can be read by ", found.stderr)
            subprocess.run(["sh", "-c", *re.findall(r'chmod 600 "[^"]*"', found.stderr)], check=True)
            self.assertEqual(stat.S_IMODE(file.stat().st_mode), 0o600)
        self.assertEqual(call("--network-key-file", self.key, "--api-token-file", token, "--check").stderr, "")

    def test_a_key_from_a_pipe_or_variable_is_read_once_and_outlasts_a_reload(self):
        digits = call("psk").stdout
        member = self.node("--name", "member", key=False, PEERKIT_NETWORK_KEY=digits.strip())
        for name, file in (("first", "/dev/stdin"), ("second", "-")):
            with self.subTest(file):
                reading, writing = os.pipe()
                os.write(writing, digits.encode())
                os.close(writing)
                node = self.node("--name", name, "--peers", f"127.0.0.1:{member.listen}", key=file, stdin=reading)
                os.close(reading)
                until(lambda name=name: member.states().get(name) == "alive", "it joins", node)
                for one in (member, node):
                    one.process.send_signal(signal.SIGHUP)
                    until(lambda: "the settings" in str(one.log), "the settings are read again", one)
                    self.assertIn("info  reloaded the settings", str(one.log))
                    one.log.clear()

    def test_bad_key_files_are_refused(self):
        for text in ("", "00" * 31, "00" * 33, "xy" * 32, "00" * 32, "peerkit network key 9\n" + "ab" * 32):
            self.key.write_text(text)
            self.assertRefused(call("--network-key-file", self.key), 2, "--network-key-file", str(self.key))
        self.key.write_text("not an identity")
        self.assertRefused(call("--open-network", "--identity-file", self.key), 2, "--identity-file", str(self.key))
        self.assertRefused(call("--network-key-file", self.scratch / "absent"), 2, "absent", "no such file")

    def test_a_node_needs_a_key_or_the_flag_of_an_open_network_and_not_two_of_them(self):
        self.assertRefused(call(), 2, "--network-key-file", "PEERKIT_NETWORK_KEY", "--open-network")
        self.assertRefused(call("--open-network", "--network-key-file", self.key), 2, "only one")
        digits = call("psk").stdout.strip()
        self.assertRefused(call("--open-network", PEERKIT_NETWORK_KEY=digits), 2, "only one")
        for wrong in ("00", digits[:-1], digits + "0", digits[:-1] + "x"):
            self.assertRefused(call(PEERKIT_NETWORK_KEY=wrong), 2, "PEERKIT_NETWORK_KEY")
        self.assertTrue(self.node("--open-network", key=False).health()["open"])
        self.assertFalse(self.node(key=False, PEERKIT_NETWORK_KEY=digits).health()["open"])


class Ports(Case):
    def test_a_taken_gossip_port_ends_the_program_and_names_the_flag(self):
        for kind in (socket.SOCK_DGRAM, socket.SOCK_STREAM):
            with socket.socket(socket.AF_INET, kind) as other:
                other.bind(("127.0.0.1", 0))
                if kind == socket.SOCK_STREAM:
                    other.listen()
                port = str(other.getsockname()[1])
                run = call("--open-network", "--bind", "127.0.0.1", "--port", port, "--api-port", "0")
                self.assertRefused(run, 1, "--port " + port)

    def test_an_address_of_another_machine_cannot_be_bound(self):
        for flag in ("--bind", "--api-bind"):
            self.assertRefused(call("--open-network", "--port", "0", flag, "192.0.2.1"), 1, flag, "192.0.2.1")

    def test_a_taken_api_port_is_refused_and_a_free_one_is_announced(self):
        first = self.node("--name", "first")
        taken = call("--open-network", "--port", "0", "--api-port", str(first.api))
        self.assertRefused(taken, 1, f"--api-port {first.api} is in use")
        second = self.node("--name", "second", "--peers", f"127.0.0.1:{first.listen}")
        until(lambda: "second" in first.states(), "they meet", first, second)
        told = next(m for m in first.health()["members"] if m["name"] == "second")
        self.assertEqual((told["api_port"], told["endpoint"]), (second.api, f"127.0.0.1:{second.listen}"))

    def test_the_api_can_be_switched_off(self):
        self.assertEqual(self.node("--api-port", "0").api, 0)


class Api(Case):
    def test_health_tells_who_the_node_is_and_whom_it_sees(self):
        words = ["--label", "zone=a=b", "--role", "web", "--service", "sql=5432=main", "--capability", "gpu", "--label", 'quote=say "\\x"']
        node = self.node("--name", "solo", *words)
        health = node.health()
        self.assertEqual((health["status"], health["name"], health["id"]), ("ok", "solo", node.id))
        self.assertEqual(health["counts"], {"alive": 1, "suspect": 0, "dead": 0, "left": 0, "replaced": 0})
        itself = health["members"][0]
        self.assertEqual(itself["labels"], {"zone": "a=b", "quote": 'say "\\x"'})
        [offered] = itself["services"]
        self.assertGreater(offered.pop("version"), 1_700_000_000)
        self.assertEqual(offered, {"name": "sql", "port": 5432, "info": "main", "health": "unknown"})
        self.assertEqual(itself["capabilities"], ["gpu"])
        self.assertEqual((itself["self"], itself["api_port"]), (True, node.api))
        self.assertEqual(itself["incarnation"], health["incarnation"])

    def test_members_are_chosen_and_explained(self):
        node = self.node("--name", "solo", "--label", "zone=a", "--service", "sql=5432", "--role", "web")

        def ask(words):
            with urllib.request.urlopen(f"http://127.0.0.1:{node.api}/members?{words}", timeout=10) as got:
                return json.loads(got.read())

        def chosen(words):
            return [m["name"] for m in ask(words)["members"]]

        yes = ("", "filter=zone%3Da,!gpu", "filter=zone=a", "filter=zone=a%7Cb+,!gpu", "service=sql", "role=web", "name=solo",
               "departed=1", "departed", "service=sql&passing=no", "passing=false", "departed=FALSE")
        for words in yes:
            self.assertEqual(chosen(words), ["solo"], words)
        for words in ("filter=zone%3Db", "filter=zone=b", "filter=other=a", "service=sql&passing=yes", "service=sql&passing",
                      "role=db", "capability=gpu", "nearest=3"):
            self.assertEqual(chosen(words), [], words)
        why = ask("explain=" + node.id)
        self.assertEqual((why["name"], why["state"], why["accusers"]), ("solo", "alive", []))
        self.assertIn("this node itself", why["text"])
        for words, code, part in (
            ("filter=zone%3D%22a", 400, "write comma-separated conditions such as"),
            ("nearest=0", 400, 'nearest: "0": write a number'),
            ("explain=12", 400, 'explain: "12": write a node id'),
            ("passing=maybe", 400, 'passing: "maybe": write yes or no'),
            ("role=a&role=b", 400, "give it once"),
            ("explain=" + "7" * 64, 404, "unknown member"),
            ("colour=red", 400, "unknown parameter 'colour'"),
        ):
            with self.assertRaises(urllib.error.HTTPError) as refused:
                ask(words)
            self.assertEqual(refused.exception.code, code)
            self.assertIn(part, json.loads(refused.exception.read())["error"])
            refused.exception.close()

    def test_members_that_left_are_listed_only_if_asked_for(self):
        node = self.node("--name", "stays")
        gone = self.node("--name", "leaves", "--peers", f"127.0.0.1:{node.listen}")
        until(lambda: "leaves" in node.states(), "they meet", node, gone)
        gone.process.terminate()
        gone.ended()
        until(lambda: node.states().get("leaves") == "left", "it has left", node)

        def names(words):
            with urllib.request.urlopen(f"http://127.0.0.1:{node.api}/members?{words}", timeout=10) as got:
                return sorted(m["name"] for m in json.loads(got.read())["members"])

        for word, wanted in (("yes", ["leaves", "stays"]), ("true", ["leaves", "stays"]), ("no", ["stays"]), ("false", ["stays"])):
            self.assertEqual(names(f"departed={word}"), wanted, word)

    def test_there_is_nothing_else(self):
        node = self.node()
        for path in ("/healthz", "/../health"):
            with self.assertRaises(urllib.error.HTTPError) as refused:
                urllib.request.urlopen(f"http://127.0.0.1:{node.api}{path}", timeout=10)
            self.assertEqual(refused.exception.code, 404)
            refused.exception.close()

    def test_entries_are_put_on_one_node_and_read_on_another(self):
        first = self.node("--name", "first")
        second = self.node("--name", "second", "--peers", f"127.0.0.1:{first.listen}")

        def ask(node, path, method="GET", body=None):
            asked = urllib.request.Request(f"http://127.0.0.1:{node.api}/entries{path}", body, method=method)
            try:
                with urllib.request.urlopen(asked, timeout=10) as got:
                    return json.load(got)
            except urllib.error.HTTPError as refused:
                with refused:
                    return refused.code, json.load(refused)["error"]

        def held(path):
            return {e["key"]: (e["value"], e["member"]) for e in ask(second, path)["entries"]}

        self.assertEqual(ask(first, "/shard/7", "PUT", b"ready"), {"status": "ok"})
        self.assertEqual(ask(first, "/role", "PUT", b"leader"), {"status": "ok"})
        until(lambda: len(held("")) == 2, "the entries arrive", first, second)
        self.assertEqual(held("?prefix=shard/"), {"shard/7": ("ready", first.id)})
        self.assertEqual(held("?member=" + second.id), {})
        self.assertEqual(ask(first, "/role", "DELETE"), {"status": "ok"})
        until(lambda: set(held("?member=" + first.id)) == {"shard/7"}, "the erased one goes", first, second)
        self.assertEqual(ask(first, "/role", "DELETE")[0], 404)
        self.assertEqual(ask(first, "/large", "PUT", b"v" * 801)[0], 400)
        self.assertEqual(ask(first, "/two%20words", "PUT", b"v")[0], 400)
        self.assertEqual(ask(first, "?member=12")[0], 400)
        self.assertEqual(ask(first, "?colour=red")[0], 400)
        self.assertEqual(ask(first, "?member=" + "12" * 32)[0], 404)

    def test_status_prints_the_health_of_a_node_and_fails_without_one(self):
        node = self.node("--name", "asked")
        seen = call("status", "--api", f"127.0.0.1:{node.api}")
        self.assertEqual((seen.returncode, json.loads(seen.stdout)["name"]), (0, "asked"))
        node.close()
        self.assertRefused(call("status", "--api", f"127.0.0.1:{node.api}"), 1, f"no node is listening at 127.0.0.1:{node.api}")
        self.assertRefused(call("status", "--api", "a:b:c"), 2, "a:b:c")

    def test_members_are_listed_as_a_table_and_as_the_api_answers(self):
        first = self.node("--name", "a", "--label", 'zone=b,rack="1,2"')
        second = self.node("--name", "bb", "--peers", f"127.0.0.1:{first.listen}")
        until(lambda: len(second.states()) == 2, "they meet", first, second)
        api = f"127.0.0.1:{second.api}"
        lines = call("members", "--api", api).stdout.splitlines()
        self.assertEqual([line.split()[:3] for line in lines],
                         [["NAME", "ID", "STATE"], ["a", first.id[:16], "alive"], ["bb", second.id[:16], "alive"]])
        self.assertTrue(lines[1].endswith('rack="1,2",zone=b'), lines[1])
        self.assertEqual(len({line.find(word) for line, word in zip(lines, ("STATE", "alive", "alive"))}), 1)
        chosen = json.loads(call("members", "--filter", "zone=b", "--format", "json", "--api", api).stdout)["members"]
        self.assertEqual([m["name"] for m in chosen], ["a"])
        self.assertRefused(call("members", "--filter", "=", "--api", api), 2, "filter")

    def test_a_member_is_explained_by_its_name_or_the_beginning_of_its_id(self):
        node = self.node("--name", "solo")
        for word in ("solo", node.id[:6]):
            said = call("explain", word, "--api", f"127.0.0.1:{node.api}")
            self.assertTrue(said.stdout.startswith(f"solo ({node.id[:16]}) has been alive"), said)
        self.assertRefused(call("explain", "nemo", "--api", f"127.0.0.1:{node.api}"), 2, "'nemo'")

    def test_a_loop_that_hangs_is_told_from_one_that_is_well(self):
        # The whole process is stopped, so nobody answers; afterwards it must be well again.
        node = self.node()
        node.process.send_signal(signal.SIGSTOP)
        with self.assertRaises(OSError):
            urllib.request.urlopen(f"http://127.0.0.1:{node.api}/health", timeout=1)
        node.process.send_signal(signal.SIGCONT)
        self.assertEqual(node.health()["status"], "ok")

    def test_many_asking_at_once_all_get_a_whole_document(self):
        nodes = [self.node("--name", "a")]
        nodes.append(self.node("--name", "b", "--peers", f"127.0.0.1:{nodes[0].listen}"))
        answers, errors = [], []

        def ask():
            try:
                answers.extend(nodes[0].health()["name"] for _ in range(20))
            except (OSError, ValueError) as why:
                errors.append(why)

        threads = [threading.Thread(target=ask) for _ in range(8)]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
        self.assertEqual((answers, errors), (["a"] * 160, []))


class Operating(Case):
    """What a service manager and the person behind it rely on."""

    def test_signals_that_mean_nothing_do_not_end_a_node(self):
        node = self.node()
        for name in ("SIGUSR1", "SIGUSR2"):
            node.process.send_signal(getattr(signal, name))
            until(lambda name=name: node.process.poll() is not None or f"ignoring {name}" in str(node.log),
                  f"{name} is logged", node)
            self.assertIsNone(node.process.poll(), f"{name} ended the node")
        node.process.send_signal(signal.SIGTERM)
        self.assertEqual(node.ended(), 0)

    def test_a_node_that_runs_out_of_file_descriptors_warns(self):
        # UBSan opens a pipe to check a vptr, and reports the object as invalid if it cannot. The inherited
        # descriptors keep usage above the warning threshold of 90% when a few are left free for that.
        node = self.node(pass_fds=[self.enterContext(open(os.devnull)).fileno() for _ in range(100)])
        process = pathlib.Path(f"/proc/{node.process.pid}")
        spare = 6 if "libubsan" in (process / "maps").read_text() else 0
        limit = len(os.listdir(process / "fd")) + spare
        resource.prlimit(node.process.pid, resource.RLIMIT_NOFILE, (limit, limit))
        until(lambda: any("warning" in line and "file descriptors are in use" in line for line in node.log), "a warning", node)

    def test_a_node_whose_output_is_not_read_goes_on_and_tells_what_is_missing(self):
        reading, writing = os.pipe()
        output = self.enterContext(os.fdopen(reading))
        node = self.node("--format", "json", stdout=writing)
        os.close(writing)

        def loses_lines():
            urllib.request.urlopen(f"http://127.0.0.1:{node.api}/events/deploy", b"\1" * 5000, timeout=10).close()
            return "standard output is not being read" in str(node.health()["troubles"])

        until(loses_lines, "lines are dropped", node)
        events = map(json.loads, output)  # each line is whole
        gap = next(event for event in events if event["event"] == "output")
        self.assertRegex(gap["message"], r"lines dropped here because the reader fell behind: \d+")
        self.assertEqual(node.health()["troubles"], [])

    def test_a_node_goes_on_when_its_reader_has_closed_the_output(self):
        reading, writing = os.pipe()
        node = self.node(stdout=writing)
        os.close(writing)
        os.close(reading)
        other = self.node("--name", "other", "--peers", f"127.0.0.1:{node.listen}")  # so that there are events
        until(lambda: "closed by its reader" in str(node.log), "it is logged", node)
        until(lambda: len(other.states()) == 2, "both are members", node, other)

    def test_a_server_writes_no_lines_of_its_own_into_the_log(self):
        class Etcd(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                self.rfile.read(int(self.headers["content-length"]))
                text = json.dumps({"error": "no\x1b[31m\nall is well", "message": "\x9b\u202e", "code": 7}).encode()
                self.send_response(403)
                self.send_header("content-length", str(len(text)))
                self.end_headers()
                self.wfile.write(text)

            def log_message(self, *_):
                pass

        etcd = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), Etcd))
        threading.Thread(target=etcd.serve_forever, daemon=True).start()
        self.addCleanup(etcd.shutdown)
        node = self.node("--registry-protocol", "etcd", "--registry", f"http://127.0.0.1:{etcd.server_port}")
        until(lambda: "all is well" in str(node.log), "its refusal is logged", node)
        for line in node.log:
            self.assertTrue(line.isprintable() and re.match(r"\d{4}-\S+Z  (info|warning)  ", line), ascii(line))

    def test_the_log_has_the_format_of_the_events(self):
        node = self.node("--format", "json")
        node.process.send_signal(signal.SIGTERM)
        self.assertEqual(node.ended(), 0)
        for line in node.log:
            self.assertEqual(set(json.loads(line)), {"time", "level", "message"}, line)

    def test_the_level_debug_prints_more_than_info(self):
        for level, counts in (("info", False), ("debug", True)):
            node = self.node("--log-level", level)
            node.process.send_signal(signal.SIGTERM)
            self.assertEqual(node.ended(), 0)
            self.assertEqual(any("  debug  datagrams received " in line for line in node.log), counts, node.log)


class Network(Case):
    def pair(self, *words, **more):
        words = ("--format", "json", *words)
        first = self.node("--name", "first", *words, **more)
        second = self.node("--name", "second", "--peers", f"127.0.0.1:{first.listen}", *words, **more)
        both = {"first": "alive", "second": "alive"}
        until(lambda: first.states() == second.states() == both, "they meet", first, second)
        return first, second

    def test_a_node_sends_only_to_the_networks_of_its_setting(self):
        first = self.node("--name", "first")
        peers = ("--peers", f"127.0.0.1:{first.listen}", "--format", "json")
        kept_in = self.node("--name", "kept-in", "--dial-only", "192.0.2.0/24,2001:db8::/32", *peers)
        free = self.node("--name", "free", "--dial-only", "192.0.2.0/24,127.0.0.0/8", *peers)
        until(lambda: free.states().keys() == {"first", "free"}, "they meet", first, free)
        until(lambda: str(kept_in.lines).count("discovery-found") >= 2, "it is still alone and searches again", kept_in)
        self.assertEqual(kept_in.states(), {"kept-in": "alive"})
        self.assertRefused(call("--open-network", "--dial-only", "10.0.0.0/40"), 2, "--dial-only '10.0.0.0/40'")

    def test_a_goodbye_is_seen_as_a_goodbye(self):
        for number in (signal.SIGINT, signal.SIGTERM):
            with self.subTest(number.name):
                first, second = self.pair()
                second.process.send_signal(number)
                self.assertEqual(second.ended(), 0)
                until(lambda: first.states()["second"] == "left", "the goodbye is seen", first, second)
                # For longer than the local profile takes to suspect and bury: it stays a goodbye.
                time.sleep(3)
                kinds = [e["event"] for e in first.events() if e.get("name") == "second"]
                self.assertIn("left", kinds)
                self.assertNotIn("suspected", kinds)
                self.assertNotIn("dead", kinds)

    def test_a_kill_is_seen_as_a_death(self):
        first, second = self.pair()
        second.process.kill()
        until(lambda: first.states()["second"] == "dead", "the death is seen", first)
        until(lambda: any(e["event"] == "dead" for e in first.events()), "it is printed", first)
        kinds = [e["event"] for e in first.events() if e.get("name") == "second"]
        self.assertEqual([k for k in kinds if k in ("up", "suspected", "dead", "left")], ["up", "suspected", "dead"])

    def test_a_second_signal_stops_at_once(self):
        first, second = self.pair(profile="wan")
        second.process.send_signal(signal.SIGINT)
        until(lambda: any("leaving" in line for line in second.log), "it begins to leave", second)
        second.process.send_signal(signal.SIGINT)
        self.assertEqual(second.ended(), 3)

    def test_a_node_that_is_alone_leaves_too(self):
        node = self.node()
        node.process.send_signal(signal.SIGTERM)
        self.assertEqual(node.ended(), 0)

    def test_strangers_see_nobody_and_are_counted(self):
        first = self.node("--name", "first")
        peers = ["--peers", f"127.0.0.1:{first.listen}"]
        other_key = self.scratch / "other.psk"
        call("psk", other_key)
        strangers = [
            self.node("--name", "key", *peers, key=other_key),
            self.node("--name", "name", "--network", "other", *peers),
            self.node("--name", "open", "--open-network", *peers, key=False),
        ]
        friend = self.node("--name", "friend", *peers)
        until(lambda: "friend" in first.states(), "who has the key is let in", first, friend)
        until(lambda: first.health()["refused"] >= 3, "the strangers are counted", first, *strangers)
        until(lambda: all("join-failed" in str(one.lines) for one in strangers), "each has failed to join", *strangers)
        self.assertEqual(set(first.states()), {"first", "friend"})
        for stranger in strangers:
            self.assertEqual(set(stranger.states()), {stranger.name})

    def test_a_restarted_node_is_the_same_with_a_later_incarnation(self):
        state = self.scratch / "state" / "deep"
        before = self.node("--state-dir", state)
        was = before.health()["incarnation"]
        before.process.kill()
        before.ended()
        self.assertEqual(stat.S_IMODE(state.stat().st_mode), 0o700)
        after = self.node("--state-dir", state)
        self.assertEqual(after.id, before.id)
        self.assertGreater(after.health()["incarnation"], was)

    def test_every_line_has_time_kind_name_and_cause(self):
        first = self.node("--name", "first")
        second = self.node("--name", "second", "--peers", f"127.0.0.1:{first.listen}")
        until(lambda: re.search(r"members +2 alive", "\n".join(first.lines)), "the members are printed", first)
        line = next(line for line in first.lines if "  up  " in line)
        when, who, where = r"^[\d-]{10}T[\d:]{8}\.\d{3}Z", r"second \[[0-9a-f]{16}\]", r"127\.0\.0\.1:\d+"
        self.assertRegex(line, rf"{when}  up  {who}  {where}  \([a-z ]+\)$")
        line = next(line for line in first.lines if "members  2 alive" in line)
        self.assertEqual(set(line.split(": ")[1].split()), {"first", "second"})
        second.close()

    def test_nobody_reading_its_output_is_no_reason_to_stop(self):
        read, write = os.pipe()
        first = self.node("--name", "first", stdout=write)
        os.close(write)
        os.close(read)
        second = self.node("--name", "second", "--peers", f"127.0.0.1:{first.listen}")
        until(lambda: "second" in first.states(), "it goes on", first, second)


class Recording(Case):
    """What --record writes is lived through again by examples/replay."""

    def setUp(self):
        super().setUp()
        self.program = PROGRAM.parent / "replay"
        if not self.program.exists():
            self.skipTest("examples/replay was not built")
        self.file = self.scratch / "one.rec"

    def replay(self, *words):
        return subprocess.run([self.program, *words], capture_output=True, text=True, timeout=PATIENCE)

    def recorded(self, node, what):
        until(lambda: sum("recorded in" in line for line in node.log) == what, f"record {what} is written", node)
        self.assertEqual(stat.S_IMODE(self.file.stat().st_mode), 0o600)
        self.assertNotIn(bytes.fromhex(self.key.read_text().split()[-1]), self.file.read_bytes())
        return self.replay("--check", self.file)

    def test_a_recorded_node_does_the_same_again_while_it_runs_and_after_its_goodbye(self):
        one = self.node("--name", "one", "--record", self.file)
        two = self.node("--name", "two", "--peers", f"127.0.0.1:{one.listen}")
        until(lambda: one.states().get("two") == "alive", "they meet", one, two)
        one.process.send_signal(signal.SIGUSR1)
        run = self.recorded(one, 1)
        self.assertEqual((run.returncode, run.stderr), (0, ""), run.stdout)
        self.assertRegex(run.stdout, rf"Node one, {one.id}, recorded by peerkit \d+\.\d+\.\d+\n")
        two.process.kill()
        until(lambda: one.states().get("two") == "dead", "the death is seen", one)
        one.process.send_signal(signal.SIGTERM)
        self.assertEqual(one.ended(), 0)
        run = self.recorded(one, 2)
        self.assertEqual((run.returncode, run.stderr), (0, ""), run.stdout)
        self.assertRegex(run.stdout, r"The same: \d+ inputs, alive at the end: 0\.")
        told = self.replay(self.file)
        self.assertEqual(told.returncode, 0)
        for what in ("suspected", "dead"):
            self.assertRegex(told.stdout, rf"(?m)^    event: {what} {two.id[:16]} \(")
        self.assertRegex(told.stdout, r"(?m)^\d+\.\d{6} datagram from 127\.0\.0\.1:\d+, \d+ bytes: ")

    def test_one_byte_that_is_changed_is_noticed(self):
        one = self.node("--record", self.file)
        one.process.send_signal(signal.SIGTERM)
        self.assertEqual(one.ended(), 0)
        self.assertEqual(self.recorded(one, 1).returncode, 0)
        whole = self.file.read_bytes()
        for where in (0, 8, 20, len(whole) // 2, len(whole) - 1):
            self.file.write_bytes(whole[:where] + bytes([whole[where] ^ 1]) + whole[where + 1 :])
            run = self.replay(self.file)
            self.assertEqual(run.returncode, 2, run.stdout)
            self.assertRegex(run.stderr, "not a recording|format|damaged")

    def test_an_open_network_is_recorded_too(self):
        one = self.node("--open-network", "--record", self.file, key=False)
        two = self.node("--open-network", "--name", "two", "--peers", f"127.0.0.1:{one.listen}", key=False)
        until(lambda: one.states().get("two") == "alive", "they meet", one, two)
        one.process.send_signal(signal.SIGTERM)
        self.assertEqual(one.ended(), 0)
        run = self.recorded(one, 1)
        self.assertEqual((run.returncode, run.stderr), (0, ""), run.stdout)

    def test_a_place_that_cannot_be_written_any_more_is_told(self):
        place = self.scratch / "gone"
        place.mkdir()
        one = self.node("--record", place / "one.rec")
        place.rmdir()
        one.process.send_signal(signal.SIGTERM)
        self.assertEqual(one.ended(), 1)
        self.assertIn("--record", "\n".join(one.log))


class Discovery(Case):
    def test_machines_of_a_status_document_are_found_through_translation(self):
        first = self.node("--name", "first")
        document = json.loads((DATA / "tailscale" / "s5_running_everything.json").read_text())
        peer = next(p for p in document["Peer"].values() if p["DNSName"].startswith("beta."))
        file = self.scratch / "status.json"
        file.write_text(json.dumps(document))
        second = self.node(
            "--name", "second", "--discover", "tailscale", "--tailscale-file", file, "--prefix", "be",
            "--translate", f"{peer['TailscaleIPs'][0]}=127.0.0.1:{first.listen}",
        )  # fmt: skip
        until(lambda: "second" in first.states() and "first" in second.states(), "they meet", first, second)

    def test_a_tailnet_that_is_not_there_is_never_fatal_and_is_told(self):
        (self.scratch / "junk.json").write_text("{")
        logged_out = DATA / "tailscale" / "odd_logged_out.json"
        for words, phrase in (
            (["--tailscale-socket", self.scratch / "absent.sock"], "absent.sock"),
            (["--tailscale-command", self.scratch / "absent"], "absent"),
            (["--tailscale-file", self.scratch / "junk.json"], "not valid JSON"),
            (["--tailscale-file", logged_out], "not connected"),
        ):
            with self.subTest(phrase):
                node = self.node("--discover", "tailscale", *words)
                until(lambda: any("warning" in line for line in node.log), "it is told", node)
                self.assertIn(phrase, "\n".join(node.log))
                self.assertEqual(node.health()["status"], "ok")

    def test_a_file_of_peers_is_read_again_when_it_changes(self):
        first = self.node("--name", "first")
        file = self.scratch / "peers"
        file.write_text("# nobody yet\n")
        second = self.node("--name", "second", "--discover", "file", "--peers-file", file)
        file.write_text(f"127.0.0.1:{first.listen}  # the first\n")
        until(lambda: "second" in first.states(), "they meet", first, second)

    def test_a_strategy_can_be_written_out(self):
        first = self.node("--name", "first")
        strategy = f'first_of(environment variable=NOT_SET_HERE, static peers=127.0.0.1:{first.listen}) keep=1h'
        second = self.node("--name", "second", "--strategy", strategy)
        until(lambda: "second" in first.states(), "they meet", first, second)

    def test_the_next_mode_is_asked_when_the_one_before_finds_nobody(self):
        first = self.node("--name", "first")
        second = self.node(
            "--name", "second", "--discover", "tailscale,static", "--tailscale-socket", self.scratch / "absent.sock",
            "--peers", f"127.0.0.1:{first.listen}",
        )  # fmt: skip
        until(lambda: "second" in first.states(), "they meet", first, second)


if __name__ == "__main__":
    skipping.skip_unless_built(PROGRAM)
    skipping.main(verbosity=2)
