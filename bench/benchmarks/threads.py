"""Checks that no single thread limits a large node. Three nodes each see 16 processors, and lead 64 scattered regions.

Clients on all nodes update and read random rows. Event loops, Raft loops and appliers move between the system's
threads, so their CPU time comes from the metrics. The JIT counts neither as a thread nor in the total.

Fails if a thread or a loop has over 15 % of its node's CPU time.
"""

import os
import re
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor

from harness.clients import pgbench
from harness.options import CLIENTS, SECONDS, WARM_UP
from harness.processes import Failure, compiler_seconds, cpu_seconds, thread_seconds
from harness.report import print_table
from harness.run import Benchmark, Run
from harness.systems import Node, request

SHARE_MAX = 0.15
SHOWN = 4
ROWS = 64_000
ROWS_PER_REGION = 1000
LOOP = re.compile(r'^quorate_server_loop_cpu_seconds_total\{[^}]*loop="([^"]+)"[^}]*\} (\S+)', re.MULTILINE)
# A compiler thread that ended would leave its time in the total.
JAVA_OPTIONS = "-XX:ActiveProcessorCount=16 -XX:-UseDynamicNumberOfCompilerThreads"


def measure(run: Run) -> None:
    quorate = run.start_quorate(environment={"QUORATE_JAVA_OPTS": f"{os.environ.get('QUORATE_JAVA_OPTS', '')} {JAVA_OPTIONS}"})
    quorate.sql(f"""create table account (id int primary key, balance int not null, note text);
                    insert into account select i, 0, md5(i::text) from generate_series(0, {ROWS - 1}) i;
                    alter table account split at {", ".join(f"({n})" for n in range(ROWS_PER_REGION, ROWS, ROWS_PER_REGION))};
                    alter table account scatter""")
    script = run.write("load.sql", f"""\\set written random(0, {ROWS - 1})
        \\set read random(0, {ROWS - 1})
        update account set balance = balance + 1 where id = :written;
        select balance from account where id = :read""")
    for node in quorate.nodes:
        clocks(node)  # the first scrape loads many classes, which takes seconds under load
    with ThreadPoolExecutor(1) as thread:
        load = thread.submit(pgbench, quorate.spread(run[CLIENTS]), run[WARM_UP] + run[SECONDS] + 1, f"--file={script}")
        time.sleep(run[WARM_UP])
        before = [clocks(node) for node in quorate.nodes]
        time.sleep(run[SECONDS])
        after = [clocks(node) for node in quorate.nodes]
        load.result()
    busiest = [[(name, seconds / (total - earlier_total)) for name, seconds in (parts - earlier_parts).most_common(SHOWN)]
               for (earlier_total, earlier_parts), (total, parts) in zip(before, after)]
    print_table(["Node", "Its busiest threads and loops"],
                ([str(number), ", ".join(f"{name} {share:.1%}" for name, share in shares)] for number, shares in enumerate(busiest, 1)))
    if max(shares[0][1] for shares in busiest) > SHARE_MAX:
        raise Failure(f"a thread or a loop has over {SHARE_MAX:.0%} of its node's CPU time")


def clocks(node: Node) -> tuple[float, Counter[str]]:
    """Returns the CPU seconds of a node, and those of each thread and loop."""
    assert node.process
    pids = {node.process.pid}
    loops = {f"loop {name}": float(seconds) for name, seconds in LOOP.findall(request(node.http_port, "/metrics")[1])}
    if not loops:
        raise Failure(f"{node.data.name} does not measure its loops")
    threads = {name: seconds for name, seconds in thread_seconds(pids).items() if "CompilerThre" not in name}
    return cpu_seconds(pids) - compiler_seconds(pids), Counter(loops | threads)


BENCHMARK = Benchmark("the busiest thread's share of a node's CPU time", __doc__, [],
                      {WARM_UP: "60", SECONDS: "30", CLIENTS: "72"}, measure)
