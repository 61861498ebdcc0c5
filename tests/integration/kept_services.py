#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Services and maintenance that commands set: when they get traffic, and what survives a reload and a restart.
"""Needs PEERKIT_EXAMPLES_DIR, the directory with peerkit-node in it; exits with 77 if it was not built."""
import json
import pathlib
import random
import shutil
import subprocess
import time

from harness.certificates import make_certificate
from harness.node_case import NodeCase
from replaced_nodes import BASE, PATIENCE, PROGRAM, main

FORMAT_1 = pathlib.Path(__file__).resolve().parents[1] / "data/services/format-1.json"


class KeptServices(NodeCase):
    def setUp(self):
        super().setUp()
        self.state = self.scratch / "state"
        self.file = self.state / "services.json"

    def done(self, *words, status=0):
        ended = self.call(*words)
        self.assertEqual(ended.returncode, status, ended.stderr)
        return ended.stdout + ended.stderr

    def services(self):
        """The reason of each service that gets no traffic, and "usable" for the others."""
        listed = json.loads(self.call("services", "--format", "json").stdout)["services"]
        return {one["name"]: "usable" if one["usable"] else one["reason"] for one in listed}

    def restart(self):
        self.nodes[0].kill()
        self.nodes[0].start()
        self.until(self.nodes[0].alive, "it runs again")

    def test_a_service_gets_no_traffic_before_its_first_check_has_ended(self):
        self.start(0, "--service", "web=80", "--check-service", "web=command:sleep 60", "--check-timeout", "60")
        self.assertEqual(self.services(), {"web": "no check has passed yet"})

    def test_a_service_that_comes_during_maintenance_is_in_maintenance(self):
        settings = self.scratch / "node.conf"
        settings.write_text("")
        self.start(0, "--config", settings)
        self.done("maintenance", "on")
        settings.write_text("service = sql=5432\n")
        self.done("reload")
        self.done("set-service", "web=80")
        self.assertEqual(self.services(), {"sql": "maintenance", "web": "maintenance"})
        self.done("maintenance", "off", "web")
        self.assertEqual(self.services(), {"sql": "maintenance", "web": "usable"})

    def test_a_program_reports_the_health_of_its_service_until_it_stops(self):
        self.start(0)
        self.done("set-service", "job", "--check", "ttl:1h")
        self.assertEqual(self.services(), {"job": "no check has passed yet"})
        self.done("set-health", "job", "critical", "--reason", "queue is full")
        self.assertEqual(self.services(), {"job": "queue is full"})
        self.done("set-health", "job")
        self.assertEqual(self.services(), {"job": "usable"})
        self.done("set-service", "job", "--check", "ttl:1s")
        self.until(lambda: self.services() == {"job": "no report in time"})

    def test_a_client_of_the_api_cannot_make_the_node_run_a_program(self):
        self.start(0)
        self.assertIn("command checks cannot be set through the API",
                      self.done("set-service", "web=80", "--check", "Command:true", status=1))  # fmt: skip
        self.assertEqual(self.services(), {})

    def labels(self):
        return json.loads(self.call("members", "--format", "json").stdout)["members"][0]["labels"]

    def ports(self):
        return {one["name"]: one["port"] for one in json.loads(self.call("services", "--format", "json").stdout)["services"]}

    def test_changes_survive_a_reload_and_with_a_state_directory_a_restart(self):
        for storage in (["--state-dir", self.state], []):
            self.nodes.clear()
            node = self.start(0, "--service", "sql=5432,mail=25", "--label", "zone=a,rack=1", *storage)
            for words in ("set-service web=80", "remove-service mail", "maintenance on sql", "set-label zone=b rack gpu="):
                self.done(*words.split())
            changed = {"sql": "maintenance", "web": "usable"}, {"zone": "b", "gpu": ""}
            self.assertNotIn("Reverted", self.done("reload"))
            self.assertEqual((self.services(), self.labels()), changed)
            self.restart()
            configured = {"sql": "usable", "mail": "usable"}, {"zone": "a", "rack": "1"}
            self.assertEqual((self.services(), self.labels()), changed if storage else configured)
            node.kill()

    def test_keep_no_ends_a_service_at_a_reload_and_a_maintenance_at_a_restart(self):
        self.start(0, "--state-dir", self.state)
        self.assertIn("until the node reloads", self.done("set-service", "web=80", "--keep=no"))
        self.done("set-service", "sql=5432")
        self.done("maintenance", "on", "--keep=no")
        self.assertIn("Reverted runtime changes to the service web", self.done("reload"))
        self.assertEqual(self.services(), {"sql": "maintenance"})
        self.restart()
        self.assertEqual(self.services(), {"sql": "usable"})

    def test_the_latest_edit_wins_whether_it_is_a_command_or_a_setting(self):
        settings, dice = self.scratch / "node.conf", random.Random(1)
        settings.write_text("")
        self.start(0, "--config", settings, "--state-dir", self.state)
        configured, expected = {"a": None, "b": None}, {"a": None, "b": None}
        for step in range(60):
            name, value = dice.choice("ab"), dice.choice([None, 1, 2, 3])
            if dice.random() < 0.5:
                if value != configured[name]:
                    configured[name] = expected[name] = value
                settings.write_text("".join(f"service = {n}={v}\nlabel = {n}={v}\n" for n, v in configured.items() if v))
                self.restart() if dice.random() < 0.5 else self.done("reload")
            elif value or expected[name]:
                self.done(*(["set-service", f"{name}={value}"] if value else ["remove-service", name]))
                self.done("set-label", f"{name}={value}" if value else name)
                expected[name] = value
            self.assertEqual(self.ports(), {n: v for n, v in expected.items() if v}, step)
            self.assertEqual(self.labels(), {n: str(v) for n, v in expected.items() if v}, step)

    def test_the_port_and_the_check_of_a_service_yield_to_the_settings_separately(self):
        settings = self.scratch / "node.conf"
        settings.write_text("service = job=1\n")
        self.start(0, "--config", settings)
        self.done("set-service", "job=2", "--check", "ttl:1h")
        settings.write_text("service = job=3\n")
        self.assertIn("Reverted runtime changes to the service job", self.done("reload"))
        self.assertEqual((self.ports(), self.services()), ({"job": 3}, {"job": "no check has passed yet"}))
        settings.write_text("service = job=3\ncheck-service = job=command:true\n")
        self.done("reload")
        self.until(lambda: self.services() == {"job": "usable"})

    def test_a_saved_name_and_port_yield_to_the_settings(self):
        node = self.start(0, "--state-dir", self.state)
        node.process.terminate()
        node.process.wait(timeout=PATIENCE)
        node.command[node.command.index("--name") + 1] = "renamed"
        node.command[node.command.index("--port") + 1] = BASE + 7
        self.restart()
        self.assertRegex(node.log.read_text(), f"node renamed .* listens on 127.0.0.1:{BASE + 7}")

    def test_what_is_kept_survives_a_crash_until_a_command_ends_it(self):
        self.start(0, "--state-dir", self.state)
        self.done("set-service", "web=80", "--keep=no")
        self.done("set-service", "job", "--check", "ttl:1h", "--keep")
        self.done("maintenance", "on", "--reason", 'new "disk"', "--keep")
        self.restart()
        self.assertEqual(self.services(), {"job": 'maintenance: new "disk"'})
        self.done("maintenance", "off")
        self.restart()
        self.assertEqual(self.services(), {"job": "no check has passed yet"})
        self.done("remove-service", "job")
        self.assertFalse(self.file.exists())

    def test_a_check_with_a_missing_file_affects_only_its_own_service(self):
        certificate, _ = make_certificate(self.scratch)
        script = pathlib.Path(shutil.copy("/bin/true", self.scratch))
        self.start(0, "--strict", "--state-dir", self.state, "--service", "sql=5432,job", "--check-service", f"job=command:{script}",
                   "--check-interval", "1", "--check-failures", "1")
        check = f"https://127.0.0.1:{self.nodes[0].api}/ ca_file={certificate}"
        self.done("set-service", "web=443", "--check", check, "--keep")
        certificate.unlink()
        script.unlink()
        for words in (["maintenance", "on", "sql"], ["set-service", "mail=25"], ["set-service", "web=8443"], ["reload"]):
            self.done(*words)
        self.assertIn("ca_file", self.done("set-service", "other", "--check", check, status=1))
        self.restart()
        self.until(lambda: self.services() == {"sql": "maintenance", "mail": "usable", "job": "No such file or directory", "web": "the check cannot use its ca_file"})
        shutil.copy("/bin/true", script)
        self.until(lambda: self.services()["job"] == "usable")

    def test_a_report_holds_across_a_crash_and_maintenance(self):
        self.start(0, "--state-dir", self.state, "--service", "job", "--check-service", "job=ttl:1h")
        self.done("set-health", "job", "passing")
        self.restart()
        self.assertEqual(self.services(), {"job": "usable"})
        self.done("maintenance", "on")
        self.done("set-health", "job", "critical", "--reason", "disk")
        self.done("maintenance", "off")
        self.assertEqual(self.services(), {"job": "disk"})
        (self.state / "health.json").write_text("{")
        self.restart()
        self.assertEqual(self.services(), {"job": "no check has passed yet"})

    def test_a_failure_to_save_the_last_reports_is_logged(self):
        node = self.start(0, "--state-dir", self.state, "--service", "job", "--check-service", "job=ttl:1h")
        for _ in range(2):  # the renewal is saved only at the exit
            self.done("set-health", "job", "passing")
            self.until((self.state / "health.json").exists)
        (self.state / "health.json").unlink()
        (self.state / "health.json").mkdir()
        node.process.terminate()
        node.process.wait(timeout=PATIENCE)
        self.assertIn("health reports will not survive a restart", node.log.read_text())

    def test_a_restart_does_not_extend_a_report(self):
        self.state.mkdir(mode=0o700)
        ages = {"expired": 3601, "expiring": 3597, "fresh": 60}
        reports = {name: {"health": "passing", "reason": "", "time_ms": int(time.time() - age) * 1000} for name, age in ages.items()}
        (self.state / "health.json").write_text(json.dumps({"format": 1, "reports": reports}))
        checks = [f"--check-service={name}=ttl:1h" for name in ages]
        self.start(0, "--state-dir", self.state, "--service", ",".join(ages), *checks)
        self.assertNotEqual(self.services()["expired"], "usable")
        self.until(lambda: self.services() == {"expired": "no report in time", "expiring": "no report in time", "fresh": "usable"})

    def test_a_critical_report_counts_whatever_its_reason_contains(self):
        self.start(0, "--service", "job", "--check-service", "job=ttl:1h")
        for reason, shown in (("no space\nleft\t!\n", "no space left !"), ("\u00e9" * 40_000, "\u00e9" * 48 + "..."),
                              (b"\x1b[1m\xff", "\\x1B[1m\\xFF"), ('"open', '"open')):
            self.done("set-health", "job", "passing")
            self.done("set-health", "job", "critical", "--reason", reason)
            self.assertEqual(self.services(), {"job": shown})

    def test_a_node_without_a_state_directory_refuses_to_keep_a_service(self):
        self.start(0)
        self.assertIn("no --state-dir", self.done("set-service", "web=80", "--keep", status=1))
        self.assertEqual(self.services(), {})

    def test_a_file_of_format_1_opens_whole(self):
        self.state.mkdir(mode=0o700)
        shutil.copy(FORMAT_1, self.file)
        self.start(0, "--state-dir", self.state, "--service", "mail=25,sql=5432")
        self.assertEqual(self.services(), {"job": "no check has passed yet", "mail": "maintenance: new disk",
                                           "sql": "maintenance: migration", "web": "usable"})  # fmt: skip
        self.nodes[0].command += ["--service", "web=443"]
        self.restart()
        self.assertEqual(self.ports()["web"], 443)

    def test_a_node_does_not_start_with_a_damaged_file_or_one_of_a_later_format(self):
        self.state.mkdir(mode=0o700)
        for text in (FORMAT_1.read_text()[:60], FORMAT_1.read_text().replace('"format":1', '"format":2'), ""):
            self.file.write_text(text)
            command = [PROGRAM, "--open-network", "--bind", "127.0.0.1", "--state-dir", self.state]
            ended = subprocess.run(command, capture_output=True, text=True, timeout=PATIENCE)
            self.assertEqual(ended.returncode, 1)
            self.assertIn("services.json cannot be used", ended.stderr)
            self.assertEqual(self.file.read_text(), text)


if __name__ == "__main__":
    main()
