#!/usr/bin/env python3
# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# A cluster of current daemons and those of release 0.4 settles after isolation, flapping, churn and mass failure.
"""Needs what namespaces.py does, and nft(8). Builds the old daemon in release_0_4/ of PEERKIT_BUILD_DIR if
PEERKIT_FULL=1."""
import shutil
import signal
import time

from address_translation import inside
from harness import skipping
from harness.discovery_lab import DiscoveryCase
from namespaces import PORT, PROGRAM, LabTest, Machine, missing, until
from two_releases import OLD, build_release

QUIET_S = 12  # longer than the interval at which nodes retry dead members


class MixedFaults(LabTest):
    def setUp(self):
        super().setUp()
        self.machines = [Machine(self.lab, number, "site1") for number in range(1, 11)]
        self.new, self.old = self.machines[0::2], self.machines[1::2]
        for machine in self.machines:
            self.addCleanup(machine.close)
            self.start(machine, OLD if machine in self.old else PROGRAM)
        self.meet(self.machines)

    def start(self, machine, program, *flags):
        seeds = ",".join(f"{seed.address('site1')}:{PORT}" for seed in self.machines[:2])
        machine.start(self.key, "--peers", seeds, *flags, program=program)

    def meet(self, machines):
        names = sorted(machine.name for machine in machines)

        def agrees(machine):
            return sorted(name for name, m in machine.members().items() if m["state"] in ("alive", "suspect")) == names

        until(lambda: all(map(agrees, machines)), "each lists exactly these as live", *machines)

    def assert_settles(self, machines):
        self.meet(machines)
        time.sleep(3)
        printed = {machine: len(machine.lines) for machine in machines}
        time.sleep(QUIET_S)
        late = [f"{machine.name}: {line}" for machine in machines for line in machine.lines[printed[machine] :]]
        self.assertFalse([line for line in late if '"event":"discovery-' not in line])  # discovery never stops

    def assert_no_false_deaths(self, healthy):
        names = {machine.name for machine in healthy}
        self.assertEqual([e for machine in healthy for e in machine.events("dead") if e["name"] in names], [])

    def isolate(self, victim, *hooks):
        """Drops the victim's packets until it and the others have given each other up. Returns the others."""
        others = [machine for machine in self.machines if machine is not victim]
        inside(victim.space, "nft", "add table inet fault")
        for hook in hooks:
            inside(victim.space, "nft", f"add chain inet fault {hook} {{ type filter hook {hook} priority 0 ; }}")
            inside(victim.space, "nft", f"add rule inet fault {hook} ip daddr != 127.0.0.1 drop")
        self.meet([victim])
        self.meet(others)
        inside(victim.space, "nft", "delete table inet fault")
        return others

    def test_a_new_node_that_was_cut_off_or_deaf_makes_no_other_refute(self):
        for victim, hooks in (self.new[-1], ("input", "output")), (self.new[-2], ("input",)):
            before = {machine: machine.members()[machine.name]["incarnation"] for machine in self.machines}
            others = self.isolate(victim, *hooks)
            self.assert_settles(self.machines)
            self.assertEqual([m.name for m in others if m.members()[m.name]["incarnation"] != before[m]], [], hooks)

    def test_an_old_node_that_was_cut_off_or_deaf_rejoins(self):
        for victim, hooks in (self.old[-1], ("input", "output")), (self.old[-2], ("input",)):
            self.isolate(victim, *hooks)
            self.assert_settles(self.machines)
        self.assert_no_false_deaths(self.machines[:6])

    def test_flapping_and_stalling_members_harm_no_other(self):
        *healthy, new_stalling, old_stalling, new_flapping, old_flapping = self.machines
        for seconds in 1, 4, 2, 7, 3:
            for state, sent, wait in ("down", signal.SIGSTOP, seconds), ("up", signal.SIGCONT, 3):
                for machine in new_flapping, old_flapping:
                    machine.cable("site1", state)
                for machine in new_stalling, old_stalling:
                    machine.process.send_signal(sent)
                time.sleep(wait)
        self.assert_settles(self.machines)
        self.assert_no_false_deaths(healthy)

    def test_the_survivors_of_a_mass_failure_find_the_rest_dead(self):
        for machine in self.machines[2:]:
            machine.cable("site1", "down")
        self.assert_settles(self.machines[:2])
        self.assert_no_false_deaths(self.machines[:2])

    def test_nodes_of_both_releases_join_after_churn(self):
        visitor = Machine(self.lab, 99, "site1")
        self.addCleanup(visitor.close)
        for number in range(100):  # each has a new identity
            visitor.name, visitor.log = f"visitor{number}", []
            self.start(visitor, OLD if number % 2 else PROGRAM)
            until(lambda: len(visitor.members()) > len(self.machines), "it joins", visitor)
            visitor.close()
        for joiner, program in (Machine(self.lab, 11, "site1"), PROGRAM), (Machine(self.lab, 12, "site1"), OLD):
            self.addCleanup(joiner.close)
            self.start(joiner, program)
            self.machines.append(joiner)
        self.assert_settles(self.machines)
        self.assert_no_false_deaths(self.machines)

    def test_old_nodes_do_not_bring_back_a_pruned_member(self):
        victim = self.machines.pop()
        victim.close()
        self.meet(self.machines)
        self.assertEqual(self.new[0].members()[victim.name]["state"], "dead")
        inside(self.new[0].space, PROGRAM, "force-leave", "--prune", victim.name)
        until(lambda: all(victim.name not in m.members() for m in self.new), "the new nodes forget it", *self.new)
        self.assert_settles(self.machines)
        self.assertEqual([m.name for m in self.new if victim.name in m.members()], [])


class ReservedAddresses(DiscoveryCase):
    def test_every_node_reaches_the_upgraded_ones_during_an_upgrade_and_a_rollback(self):
        """Nodes of 0.4 advertise only 127.0.0.1 here, and suspect each other even without an upgrade."""
        hosts = [self.renumbered(number, f"240.4.0.{number}/24") for number in (1, 2, 3)]
        programs = {}

        def start(host, program):
            programs[host], host.log = program, []
            state = self.key.with_name(host.name)
            host.start(self.key, "--peers", "240.4.0.1,240.4.0.2", "--state-dir", state, program=program)

        def upgraded_nodes_are_reached():
            upgraded = [host for host in hosts if programs[host] == PROGRAM]
            return all(host.uses(other) == f"240.4.0.{other.number}" for host in hosts for other in upgraded)

        for host in hosts:
            start(host, OLD)
        self.join(*hosts)
        for program in PROGRAM, OLD:
            for host in hosts:
                host.close()
                start(host, program)
                until(upgraded_nodes_are_reached, "all reach the upgraded nodes at their addresses", *hosts)
                time.sleep(3)  # several probe periods
                self.assertTrue(upgraded_nodes_are_reached())


if __name__ == "__main__":
    if why := missing() or (None if shutil.which("nft") else "there is no nft(8)"):
        skipping.skip(why)
    build_release()
    skipping.main(verbosity=2)
