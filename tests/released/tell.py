#!/usr/bin/env python3
"""Tells what a release finds in the state saved here by peerkit 0.1.0 (commit 2489ad5, 2026-12-20).

  ./tell.py DIRECTORY_OF_PROGRAMS            prints it
  ./tell.py DIRECTORY_OF_PROGRAMS --check    compares the data with expected.txt, not what is logged; exit status 1 and a
                                             diff if it differs

Needs peerkit-node and peerkit-registry with SQLite, Python 3, and no other tool. Only copies are opened. Everything runs on
addresses of the loopback, in a network namespace of its own where the system allows one.
"""
import atexit, difflib, http.client, json, os, pathlib, shutil, socket, sqlite3, subprocess, sys, tempfile, time
HERE = pathlib.Path(__file__).resolve().parent
PORT = 19177
LOGGED = "  said: "

def own_namespace():
    if os.environ.get("TELL_INSIDE"): return
    os.environ["TELL_INSIDE"] = "1"
    for how in (["unshare", "-n"], ["unshare", "-rn"]):
        try: works = subprocess.run([*how, "true"], capture_output=True).returncode == 0
        except FileNotFoundError: break
        if works: os.execvp(how[0], [*how, "sh", "-c", 'ip link set lo up; exec "$@"', "_", sys.executable, *sys.argv])
    print("no network namespace: on this machine's loopback", file=sys.stderr)

def get(ip, port, path):
    c = http.client.HTTPConnection(ip, port, timeout=5); c.request("GET", path); b = c.getresponse().read(); c.close()
    return json.loads(b)

def running(command, ip, port, log):
    p = subprocess.Popen([str(c) for c in command], stdout=subprocess.DEVNULL, stderr=open(log, "w"))
    atexit.register(lambda: p.poll() is None and (p.kill(), p.wait()))
    for _ in range(200):
        if p.poll() is not None: return None, p.returncode
        try: return p, get(ip, port, "/health")
        except OSError: time.sleep(.05)
    p.kill(); p.wait(); return None, "does not answer"

def end(p):
    p.terminate()
    try: return p.wait(20)
    except subprocess.TimeoutExpired: p.kill(); p.wait(); return "had to be killed"

def stored_incarnation(d):
    """as the files say, read without peerkit; None where that format is no more"""
    try:
        f = d / "gossip_state.json"
        if f.exists(): return json.loads(f.read_text())["incarnation"]
        db = sqlite3.connect(d / "peerkit.sqlite"); r = db.execute("SELECT incarnation FROM own").fetchone()[0]; db.close(); return r
    except Exception: return None

def complaints(log, d):
    """what was said on standard error, without its time, and what was set aside as damaged: a state of which only an older
    generation could be read looks well in /health"""
    said = [l.split("  ", 1)[-1] for l in log.read_text().splitlines() if "warning" in l and "the root" not in l]
    return [f"  said: {l}" for l in said] + [f"  set aside: {f.name}" for f in sorted(d.glob("*quarantined*"))]

def tell_node(bin, d, name, ip, out, tmp):
    was = stored_incarnation(d); kind = "sqlite" if "sqlite" in name else "file"; log = tmp / (name + ".log")
    # Upgrade step "API address": --api-bind.
    p, h = running([bin/"peerkit-node", "--bind", ip, "--api-bind", ip, "--port", PORT, "--api-port", PORT + 1, "--network", "saved", "--peer-port", PORT,
                    "--network-key-file", tmp/"s"/"net.key", "--state-dir", d, "--store", kind], ip, PORT + 1, log)
    out.append(f"== {name}")
    if p is None: out.append(f"  does not start: {h}"); out += ["  " + l for l in log.read_text().splitlines()]; return
    m = h["memory"]
    out.append(f"  name {h['name']}, id {h['id'][:16]}, incarnation above the stored one: {was is not None and h['incarnation'] > was}")
    out.append(f"  memory: {m['store']}, {m['recalled']} peers recalled, {m['left_out']} left out, trouble: {m.get('trouble', 'none')}")
    for c in sorted(h["candidates"], key=lambda c: (c["name"], c.get("id", ""))):
        out.append(f"  peer {c['name']} {c.get('id', '')[:16]} {' '.join(sorted(c['addresses']))} ({c['sources']})")
    out.append(f"  said goodbye: exit status {end(p)}")
    out += complaints(log, d)

def tell_registry(bin, d, name, ip, out, tmp, *more):
    log = tmp / (name + ".log")
    # Upgrade step "Registry secret": --secret-file.
    p, h = running([bin/"peerkit-registry", "--bind", ip, "--port", PORT, "--db", d/"registry.sqlite", "--network", "saved", "--name", "x",
                    "--secret-file", tmp/"s"/"token", *more], ip, PORT, log)
    out.append(f"== {name}")
    if p is None: out.append(f"  does not start: {h}"); out += ["  " + l for l in log.read_text().splitlines()]; return
    out.append(f"  {h['role']}, {h['nodes_known']} nodes, {h['queued']} writes queued, epoch {'new' if 'restored' in name else h['epoch']}, version {h['version']}")
    for n in sorted(get(ip, PORT, "/api/nodes")["nodes"], key=lambda n: n["name"]):
        out.append(f"  node {n['name']} {n['id'][:16]} {n['address']}:{n['port']} domain {n['domain']} {n['status']}, found by {n['found_by']}")
    c = http.client.HTTPConnection(ip, PORT, timeout=5); c.request("GET", "/metrics"); m = c.getresponse().read().decode(); c.close()
    out.append("  damaged rows left out: " + next((l.split()[-1] for l in m.splitlines() if 'kind="left_out"' in l), "not told"))
    out.append(f"  exit status {end(p)}")
    out += complaints(log, d)

def main():
    if len(sys.argv) < 2 or sys.argv[1].startswith("-"): sys.exit(__doc__)
    own_namespace()
    bin = pathlib.Path(sys.argv[1]).resolve(); out = []
    with tempfile.TemporaryDirectory() as t:
        tmp = pathlib.Path(t); shutil.copytree(HERE, tmp/"s")
        for f in [tmp/"s", *(tmp/"s").rglob("*")]: f.chmod(0o700 if f.is_dir() else 0o600)  # git keeps no modes
        for i, name in enumerate(("node-file-clean", "node-file-killed", "node-sqlite-clean", "node-sqlite-killed")):
            tell_node(bin, tmp/"s"/name, name, f"127.77.1.{i + 1}", out, tmp)
        for i, name in enumerate(("registry-root-clean", "registry-root-killed")):
            tell_registry(bin, tmp/"s"/name, name, f"127.77.2.{i + 1}", out, tmp)
        tell_registry(bin, tmp/"s"/"registry-secondary", "registry-secondary", "127.77.2.3", out, tmp, "--role", "secondary", "--root", "http://127.77.2.99:1")
        copy = tmp/"s"/"restored"; copy.mkdir(mode=0o700); newest = sorted((tmp/"s"/"registry-snapshots").glob("registry-*.sqlite"))[-1]
        tell_registry(bin, copy, "restored from " + newest.name, "127.77.2.4", out, tmp, "--restore", newest)
    text = "\n".join(out) + "\n"
    if "--check" not in sys.argv: print(text, end=""); return
    want = (HERE/"expected.txt").read_text()
    # Later releases may warn of more, and in other words.
    print("".join(l + "\n" for l in out if l.startswith(LOGGED)), end="")
    text = "".join(l + "\n" for l in out if not l.startswith(LOGGED))
    if text == want: print("as expected"); return
    sys.stdout.writelines(difflib.unified_diff(want.splitlines(True), text.splitlines(True), "expected", "this release")); sys.exit(1)
main()
