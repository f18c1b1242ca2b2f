"""The load, the watcher and the profile of bench/monitoring.sh."""
import collections
import itertools
import re
import subprocess
import sys
import threading
import urllib.request

pgbench, jdk, pid, port, console, folder, warm_up_seconds, seconds, *workloads = sys.argv[1:]

PAGES = [["overview?seconds=3"], ["overview", "regions"], ["statements"], ["transactions"]]
WATCHING, STATISTICS, METRICS = PARTS = ["Console, scraper and HTTP", "Statement statistics", "Counters and histograms"]


def watch(done, pause, failures):
    direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    try:
        for page in itertools.cycle(PAGES):
            for path in ["metrics", *("api/" + call for call in page)]:
                direct.open(urllib.request.Request(f"{console}/{path}", headers={"Accept-Encoding": "gzip"})).read()
            if done.wait(pause):
                return
    except OSError as failure:
        failures.append(failure)


def run(workload, duration, pause):
    """Returns the transactions a second."""
    done, failures = threading.Event(), []
    watcher = threading.Thread(target=watch, args=(done, pause, failures))
    watcher.start()
    try:
        out = subprocess.check_output([pgbench, "-n", "-h", "127.0.0.1", "-p", port, "-U", "quorate", "-c", "8",
                                       "-T", duration, "-b", workload, "quorate"], text=True)
    finally:
        done.set()
        watcher.join()
    if failures:
        raise failures[0]
    return float(re.search(r"tps = ([\d.]+)", out)[1])


def jcmd(*command):
    subprocess.run([f"{jdk}/jcmd", pid, *command], check=True, stdout=subprocess.DEVNULL)


def part_of(sample):
    """The part that a printed sample belongs to, or None. Frames are listed innermost first."""
    if re.search(r'eventThread = "http|io\.quorate\.server\.(console|monitor|net\.http)\.', sample):
        return WATCHING
    innermost = next(iter(re.findall(r"io\.quorate\.(?!common\.env\.)\S*", sample)), "")
    # These two count load for placement and splits.
    is_counter = ".LongAdder." in sample and not re.search("GroupHandle|RegionLoad", innermost)
    if is_counter or "io.quorate.common.metrics." in sample:
        return METRICS
    # The whole statement runs inside the timed portal, so only its own work and its clock count.
    if re.search(r"io\.quorate\.sql\.monitor\.|StatementHandle\.queryId|lambda\$timedPortal", sample) or re.search(
            r"[tT]imedPortal|SqlSession\.nanos", innermost):
        return STATISTICS
    return None


def record(workload, duration, pause):
    """Returns the recording and the transactions a second."""
    recording = f"{folder}/{workload}.jfr"
    settings = [f"+jdk.CPUTimeSample#{setting}" for setting in ["enabled=true", "throttle=4ms", "stackTrace=true"]]
    jcmd("JFR.start", "name=cpu", "settings=none", *settings)
    rate = run(workload, duration, pause)
    jcmd("JFR.stop", "name=cpu", f"filename={recording}")
    return recording, rate


def profile(workload):
    record(workload, warm_up_seconds, 0.1)  # The JIT compiles the watcher's paths, too.
    return record(workload, seconds, 1)


def cpu_millis(recording):
    """By part."""
    text = subprocess.check_output(
        [f"{jdk}/jfr", "print", "--events", "jdk.CPUTimeSample", "--stack-depth", "512", recording], text=True)
    millis = collections.Counter()
    for sample in text.split("jdk.CPUTimeSample {")[1:]:
        millis[part_of(sample)] += float(re.search(r"samplingPeriod = ([\d.]+) ms", sample)[1])
    return millis


results = [(workload, *profile(workload)) for workload in workloads or ["select-only", "tpcb-like"]]
print(f"| Workload | Transactions a second | CPU time | {' | '.join(PARTS)} | Together |\n" + "|---" * 7 + "|")
for name, file, tps in results:
    millis = cpu_millis(file)
    shares = [100 * millis[part] / millis.total() for part in PARTS]
    cells = " | ".join(f"{share:.1f} %" for share in [*shares, sum(shares)])
    print(f"| {name} | {tps:,.0f} | {millis.total() / 1000:.0f} s | {cells} |")
