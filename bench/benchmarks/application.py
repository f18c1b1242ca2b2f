"""Measures one client's statements in the style of ORMs, on the leading node, which is Quorate's best case.

bench/application/shop.sql and helpdesk.sql hold the workloads: 33 kinds of statement, ten of which write to the tables
that the others read. Scale 1, the most, has 111,200 rows of 200 bytes to 4 KiB. A pass runs each kind in random order,
with literals by the simple protocol, and with parameters through pgjdbc at its defaults. A ratio divides PostgreSQL's
median latency by Quorate's.

1. Quorate is restarted after the load, and runs passes alone until the warm-up ends. From the second --early-from on, a
   third of --seconds gives the early figures.
2. PostgreSQL repeats those statements, all other writes and a tenth of the other reads.
3. The two alternate for --seconds, three passes at a time, while the other is paused. This gives the warm figures.

Fails if the two answer a statement differently. Needs Maven.
"""

import re
import subprocess
from contextlib import ExitStack

from harness.options import EARLY_FROM, SCALE, SECONDS, WARM_UP
from harness.processes import CHECKOUT, Failure, execute
from harness.run import Benchmark, Run
from harness.tools import java_command, libraries, properties

FOLDER = CHECKOUT / "bench/application"
KINDS = [kind for file in sorted(FOLDER.glob("*.sql")) for kind in re.findall(r"(?m)^-- (?:read|write) (\w+)", file.read_text())]


def measure(run: Run) -> None:
    java = java_command(sorted(FOLDER.glob("*.java")), libraries())
    postgres, quorate = run.start_postgres(), run.start_quorate()
    command = [*java, *properties(workloads=run.workloads, shrink=max(1, round(1 / run[SCALE])), earlySeconds=run[EARLY_FROM],
                                  warmSeconds=run[WARM_UP], seconds=run[SECONDS], nodePorts=quorate.ports,
                                  postgresPort=postgres.ports), "Application", str(FOLDER)]
    execute([*command, "load"])
    quorate.restart()
    systems = {system.name: system for system in (quorate, postgres)}
    with subprocess.Popen([*command, "measure"], text=True, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as client, ExitStack() as pause:
        for line in client.stdout or []:
            if line.startswith("@"):  # a request of Alone.java
                pause.close()
                if name := line[1:].strip():
                    pause.enter_context(run.alone(systems[name]))
                print(file=client.stdin, flush=True)
            else:
                print(line, end="", flush=True)
    if client.returncode != 0:
        raise Failure("the client has failed")


BENCHMARK = Benchmark("one client's statements in the style of ORMs", __doc__, KINDS,
                      {WARM_UP: "200", EARLY_FROM: "45", SECONDS: "30", SCALE: "1"}, measure)
