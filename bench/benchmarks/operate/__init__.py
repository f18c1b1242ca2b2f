"""Operates three loaded nodes with their default memory, beside 400 reads and updates a second. There is no peer.

Scale 1 is 1 GB of rows on each node, and needs 6 GB of free disk. The rows have 1.5 kB, a random key and two indexes.
Four fifths are in the table `item`, and the rest in `draft`. A latency counts from the moment at which its statement was
due. Clients leave a node before it is stopped, and one that has started gets them one by one over a minute.
The idle CPU time and the quiet p99 are each measured for --seconds.

    step          what it does                                  what it requires
    idle          measures CPU time without clients
    kill          kills the leading node for ten seconds        commits resume in 5 s, and the node is ready in 30 s
    away          stops a follower                              it receives no snapshot
    rebuild       erases a follower                             SHOW HEALTH shows progress and the remaining time
    join          adds a fourth node                            the same
    decommission  removes a follower, after join                the same
    index         CREATE INDEX CONCURRENTLY on an updated column
    analyze       ANALYZE
    backup        takes a full backup
    incremental   changes 1 % and backs that up, after backup
    restore       restores into a further node, after backup    its rows are right
    delete        drops `draft`, and deletes half of `item`
    space         waits, after delete                           three quarters of the space return in 40 minutes
    check         checks all rows, indexes and replicas         they are right

In every step, no statement may fail, the p99 must stay below five times its quiet value, and a node below 3 GiB. The five
seconds after the kill are exempt from the first two. With --smaller, a step's time and bytes may grow at most 1.5 times
as fast as the data. report.py names the known misses of these aims, and any other fails the run.
"""

from harness.options import SCALE, SECONDS, WARM_UP
from harness.run import Benchmark, Run

from .options import AWAY, REGIONS, RESULTS, SMALLER, STEPS


def measure(run: Run) -> None:
    from .operation import operate  # needs psycopg

    operate(run)


BENCHMARK = Benchmark("kills, rebuilds, backups and more on a large node, beside statements", __doc__, STEPS,
                      {WARM_UP: "90", SECONDS: "60", SCALE: "10", REGIONS: "1", AWAY: "1200", RESULTS: "", SMALLER: ""},
                      measure, needs_psycopg=True)
