"""Measures what the clients of the surviving nodes see when the leading node is killed, or drained and stopped.

Two clients for each node place orders, with 10 ms between them: a read, an update and an insert. The figures are those
of the four clients on the surviving nodes, for the ten seconds before the fault and --seconds after it. The pause is the
longest that one took for an order, with retries. A failed transaction is an error, and a refused connection is not.

The peer is PostgreSQL under Patroni, with its default timeouts, strict synchronous mode, and one etcd that never fails.
Its clients find the primary with target_session_attrs, and its drain is a switchover. A killed process closes its
sockets, which a lost machine does not.

Fails if an acknowledged commit is lost. The peer needs patroni and etcd on the PATH.
"""

from harness.options import ROUNDS, SECONDS, WARM_UP, Option, one_of
from harness.run import Benchmark, Run

PEER = Option("--peer", one_of("patroni", "none"), "NAME", "patroni, or none for Quorate alone")


def measure(run: Run) -> None:
    from .faults import compare  # needs psycopg

    compare(run, has_peer=run[PEER] == "patroni")


BENCHMARK = Benchmark("the pause and the errors when the leading node fails", __doc__, ["kill", "drain"],
                      {WARM_UP: "30", SECONDS: "60", ROUNDS: "2", PEER: "patroni"}, measure, needs_psycopg=True)
