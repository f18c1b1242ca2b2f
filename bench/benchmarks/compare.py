"""Compares two builds by counted work, CPU time and elapsed time. A second copy of the baseline is the control.

A build is a commit, which is built once into target/bench, or a folder with an installation or a built checkout.
docs/internals/measurements.md has the method, and explains the report. The nine nodes get QUORATE_HEAP=1g and
QUORATE_JAVA_OPTS=-XX:TieredStopAtLevel=1, unless those are set.

The exit status is 0 for a usable comparison, whichever build is faster, and 3 if the control differs in a group. Fails if
a statement does, or if the sides answer differently. Takes about eleven minutes, and needs 14 GB of memory, git and Maven.
"""

import os
import shutil
import subprocess
import sys
from argparse import ArgumentTypeError
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

from harness.options import Option, at_least, list_of, one_of, optional
from harness.processes import CHECKOUT, Failure, execute, free_ports, progress
from harness.proxy import forward
from harness.report import print_paragraph
from harness.run import Benchmark, Run
from harness.systems import Quorate
from harness.tools import cached, java_command, libraries, maven, properties

BENCH = CHECKOUT / "bench"
UNUSABLE = 3
GROUPS = ("short", "statements", "work", "wide", "spread")
NAMES = (*(f"{kind}_{mode}" for kind in ("reads", "writes") for mode in ("literals", "jdbc")),
         *(file.stem for pattern in ("compare/*/*.sql", "application/work/*.sql") for file in sorted(BENCH.glob(pattern))))


def build(text: str) -> Path | str:
    """Reads an installation's folder, or the hash of a commit."""
    for folder in (Path(text), Path(text, "server/target/quorate")):
        if (folder / "bin/quorate").exists() and (folder / "lib").is_dir():
            return folder.absolute()
    try:
        return execute(["git", "rev-parse", "--verify", "--end-of-options", f"{text}^{{commit}}"], folder=CHECKOUT).strip()
    except Failure:
        raise ArgumentTypeError(f"'{text}' is no installation, no built checkout, and no commit of this clone; "
                                "if that is shallow, `git fetch --unshallow` gets the history") from None


BASELINE = Option("baseline", build, "BASELINE", "the build to compare with")
CANDIDATE = Option("candidate", optional(build), "CANDIDATE", "the build to judge (default: that of --quorate)")
WORKLOADS = Option("--workloads", list_of(one_of(*GROUPS, *NAMES)), "A,B",
                   f"some of the groups {', '.join(GROUPS)}, or of {', '.join(NAMES)}")
SECONDS = Option("--seconds", optional(at_least(1)), "N",
                 "the length of the whole comparison (default: 30, and 90 for each workload, at most 570)")
ROUND_TRIP = Option("--round-trip", at_least(0), "MS", "added between the nodes; elapsed time then decides instead of CPU time")
SEED = Option("--seed", at_least(0), "N", "of the statements, and of the order of the sides")


def measure(run: Run) -> None:
    java = java_command(sorted([*BENCH.glob("application/*.java"), *BENCH.glob("compare/*.java")]), libraries())
    baseline, candidate = installation(run, run[BASELINE]), installation(run, run[CANDIDATE])
    with ThreadPoolExecutor() as threads:  # at once, so that the processes of all sides are equally old
        sides = list(threads.map(partial(start_side, run), ("baseline", "control", "candidate"), (baseline, baseline, candidate)))
    print_paragraph(f"# {run[CANDIDATE] or candidate} against {run[BASELINE]}")
    status = subprocess.run([*java, *properties(workloads=run[WORKLOADS], seconds=run[SECONDS] or 0, roundTripMillis=run[ROUND_TRIP],
                                                seed=run[SEED]), "Comparison", *sides], cwd=CHECKOUT, check=False).returncode
    if status == UNUSABLE:
        sys.exit(UNUSABLE)
    if status != 0:
        raise Failure("the comparison has failed")


def installation(run: Run, given: Path | str | None) -> Path:
    if given is None:
        execute([run.launcher, "--version"], environment={"QUORATE_AOT": "off"})  # builds a checkout
        folder = run.launcher.resolve().parent
        return folder.parent if folder.name == "bin" else folder / "server/target/quorate"
    if isinstance(given, Path):
        return given

    def build_commit(target: Path) -> None:
        sources, archive = run.folder / given, run.folder / f"{given}.tar"
        sources.mkdir()
        execute(["git", "archive", "-o", archive, given], folder=CHECKOUT)
        execute(["tar", "-xf", archive], folder=sources)
        maven(sources, "-DskipTests", "-Dassembly.skipAssembly", "-pl", "server", "-am", "package")
        for part in ("server/target/quorate", "server/src/dist"):
            shutil.copytree(sources / part, target, dirs_exist_ok=True)

    return cached(given, [], build_commit)


def start_side(run: Run, name: str, folder: Path) -> str:
    """Starts a cluster with a zone for each node, and returns its nodes as Side.java reads them."""
    progress(f"Starting the {name}")
    copy = shutil.copytree(folder, run.folder / f"{name}-installation")  # a build during the run must not replace its jars
    # Compiler threads must not end, because their CPU time is subtracted.
    java_options = os.environ.get("QUORATE_JAVA_OPTS", "-XX:TieredStopAtLevel=1") + " -XX:-UseDynamicNumberOfCompilerThreads"
    quorate = run.add(Quorate(copy / "bin/quorate", run.folder / name, 3, {
        "QUORATE_AOT": "off", "QUORATE_HEAP": os.environ.get("QUORATE_HEAP") or "1g", "QUORATE_JAVA_OPTS": java_options}))
    proxy_ports = free_ports(3) if run[ROUND_TRIP] else []
    for port, node in zip(proxy_ports, quorate.nodes):
        forward(port, node.peer_port, run[ROUND_TRIP] / 1000)
    quorate.start(["--zone=zone{id}"], proxy_ports)
    return ",".join(f"{node.sql_port}:{node.http_port}:{process.pid}" for node, process in zip(quorate.nodes, quorate.processes))


BENCHMARK = Benchmark("this build against another, such as `compare HEAD`", __doc__, [],
                      {BASELINE: None, CANDIDATE: "", WORKLOADS: "short,statements,work,wide", SECONDS: "", ROUND_TRIP: "0", SEED: "1"},
                      measure)
