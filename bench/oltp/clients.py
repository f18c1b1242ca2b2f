"""One timed run of each client program."""

import os
import random
import re
import subprocess
import tempfile
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

import settings
from processes import Failure
from servers import HOST, Meter, System, Usage, login, run


class Sample(NamedTuple):
    transactions: int
    per_second: float
    p99_ms: float | None
    retries: int
    usage: Usage


def sysbench_command(port: int, script: str, threads: int, *arguments: str) -> list[str]:
    return ["sysbench", f"oltp_{script}", "--db-driver=pgsql", f"--pgsql-host={HOST}", f"--pgsql-port={port}",
            "--pgsql-user=quorate", "--pgsql-db=quorate", f"--tables={settings.TABLES}",
            f"--table-size={settings.TABLE_ROWS}", f"--threads={threads}", *arguments]


def sysbench(script: str, system: System, seconds: int) -> Sample:
    """Its "ignored errors" are the retries: serialization failures, deadlocks and duplicate keys."""
    # The default seed is the current second, so all processes would ask for the same rows.
    commands = [sysbench_command(port, script, threads, f"--time={seconds}", "--histogram=on",
                                 f"--rand-seed={random.randrange(1, 2**31)}", "run")
                for port, threads in system.spread(settings.CLIENTS)]
    meter = Meter(system)
    outputs = run_together(commands)
    usage = meter.stop()
    latencies: Counter[float] = Counter()
    for output in outputs:
        for millis, count in re.findall(r"^ *([\d.]+) \|\** +(\d+)$", output, re.MULTILINE):
            latencies[float(millis)] += int(count)
    return Sample(int(total(outputs, r"transactions: +(\d+)")), total(outputs, r"transactions: +\d+ +\(([\d.]+)"),
                  _p99(latencies), int(total(outputs, r"ignored errors: +(\d+)")), usage)


def pgbench_command(port: int, clients: int, seconds: int, *arguments: str) -> list[str]:
    return ["pgbench", *login(port), "-n", "-M", "prepared", "--max-tries=1000", "-c", str(clients),
            "-T", str(seconds), *arguments, "quorate"]


def pgbench_totals(outputs: list[str]) -> tuple[int, float]:
    """The number of transactions and their rate."""
    # A transaction whose retry is cut off by the end of the run counts as failed; it is rolled back.
    if total(outputs, r"failed transactions: (\d+)") > total(outputs, r"number of clients: (\d+)"):
        raise Failure("\n".join(outputs))
    return int(total(outputs, r"actually processed: (\d+)")), total(outputs, r"tps = ([\d.]+)")


def tpcb(system: System, seconds: int) -> Sample:
    with tempfile.TemporaryDirectory() as logs:
        commands = [pgbench_command(port, clients, seconds, "-b", "tpcb-like", "--log", f"--log-prefix={logs}/log")
                    for port, clients in system.spread(settings.CLIENTS)]
        meter = Meter(system)
        outputs = run_together(commands)
        usage = meter.stop()
        micros = [line.split()[2] for log in Path(logs).iterdir() for line in log.read_text().splitlines()]
    latencies = Counter(int(value) / 1000 for value in micros if value != "failed")
    return Sample(*pgbench_totals(outputs), _p99(latencies), int(total(outputs, r"number of retries: (\d+)")), usage)


def tpcc(system: System, seconds: int) -> Sample:
    warm_up = min(2, settings.WARM_UP_SECONDS)  # for the client's JVM and its connections
    output, usage = _run_metered(
        system, "Measuring", "transaction", "tpcc", "run", f"--clients={settings.TPCC_CLIENTS}",
        f"--warm-up={warm_up}", f"--seconds={seconds}")
    _, count, per_second, retries, _, p99 = _find(output, r"(?m)^(all .*)").split()
    return Sample(int(count), float(per_second), float(p99), int(retries), usage)


def bank(system: System, seconds: int) -> Sample:
    """The demo checks its books itself, and measures no latencies. Its two auditors' reads are part of the cost."""
    mode = settings.BANK_MODE if system.is_quorate else "pessimistic"
    output, usage = _run_metered(
        system, "The bank opens", r"\d+ transfers,", "demo", "bank", f"--mode={mode}", f"--seconds={seconds}")
    transfers = int(_find(output, r"(\d+) transfers,"))
    return Sample(transfers, transfers / seconds, None, int(_find(output, r"; (\d+) retries")), usage)


def run_tool(system: System, *arguments: str) -> str:
    return run(_tool_command(system, arguments), env=_tool_environment())


def run_together(commands: list[list[str]]) -> list[str]:
    with ThreadPoolExecutor(len(commands)) as threads:
        return list(threads.map(run, commands))


def total(outputs: list[str], pattern: str) -> float:
    return sum(float(_find(output, pattern)) for output in outputs)


def _run_metered(system: System, first_line: str, last_line: str, *arguments: str) -> tuple[str, Usage]:
    """Runs a client of our own, and meters the system between the lines that start with these patterns."""
    command = _tool_command(system, arguments)
    output, meter, usage = "", None, None
    with subprocess.Popen(command, env=_tool_environment(), text=True, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT) as client:
        for line in client.stdout or []:
            output += line
            if meter is None and re.match(first_line, line):
                meter = Meter(system)
            elif meter is not None and usage is None and re.match(last_line, line):
                usage = meter.stop()
    if client.returncode != 0 or usage is None:
        raise Failure(f"{' '.join(command)}\n{output}")
    return output, usage


def _tool_command(system: System, arguments: tuple[str, ...]) -> list[str]:
    return [settings.CLIENT, *arguments, f"--url={system.url()}"]


def _tool_environment() -> dict[str, str]:
    """Not the servers' JVM options: a short-lived client would spend the servers' cores on its optimizing compiler."""
    return {**os.environ, "QUORATE_HEAP": "", "QUORATE_GC": "parallel", "QUORATE_JAVA_OPTS": "-XX:TieredStopAtLevel=1"}


def _find(output: str, pattern: str) -> str:
    found = re.search(pattern, output)
    if not found:
        raise Failure(f"nothing matches '{pattern}' in:\n{output}")
    return found[1]


def _p99(latencies: Counter[float]) -> float:
    above = latencies.total() // 100
    for millis in sorted(latencies, reverse=True):
        above -= latencies[millis]
        if above < 0:
            return millis
    raise Failure("no transaction ended")
