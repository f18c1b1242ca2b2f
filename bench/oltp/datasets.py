"""The tables of the standard workloads: how they are loaded, and what must hold in them after any run."""

from collections.abc import Callable
from typing import NamedTuple

import clients
import settings
from servers import System, login, run

SYSBENCH_TABLES = [f"sbtest{n}" for n in range(1, settings.TABLES + 1)]


class Dataset(NamedTuple):
    name: str
    size: str
    table_prefix: str
    load: Callable[[System], None]
    check: Callable[[System], None]

    def is_loaded(self, system: System) -> bool:
        """`bench_loaded` has a row for each dataset whose load has finished."""
        system.sql("create table if not exists bench_loaded (name text primary key, size text not null)")
        return system.sql(f"select size from bench_loaded where name = '{self.name}'") == self.size

    def tables(self, system: System) -> list[str]:
        names = system.sql("select tablename from pg_tables where schemaname = 'public' order by 1").split()
        return [name for name in names if name.startswith(self.table_prefix)]

    def replace(self, system: System) -> None:
        system.sql(f"delete from bench_loaded where name = '{self.name}'")
        self.load(system)
        system.sql(f"insert into bench_loaded values ('{self.name}', '{self.size}')")


def _load_sysbench(system: System) -> None:
    system.sql(f"drop table if exists {', '.join(SYSBENCH_TABLES)}")
    run(clients.sysbench_command(system.ports[0], "read_write", 1, "prepare"))
    system.sql(f"vacuum analyze {', '.join(SYSBENCH_TABLES)}")


def _check_sysbench(system: System) -> None:
    """A transaction that deletes a row inserts it again."""
    for table in SYSBENCH_TABLES:
        system.expect(f"select count(*) from {table} where id <= {settings.TABLE_ROWS}", settings.TABLE_ROWS)


def _load_pgbench(system: System) -> None:
    run(["pgbench", *login(system.ports[0]), "-i", "-q", "-s", str(settings.SCALE), "quorate"])


def _check_pgbench(system: System) -> None:
    moved = system.sql("select coalesce(sum(delta), 0) from pgbench_history")
    for table in ("accounts", "tellers", "branches"):
        system.expect(f"select sum({table[0]}balance) from pgbench_{table}", moved)


def _load_tpcc(system: System) -> None:
    clients.run_tool(system, "tpcc", "load", f"--warehouses={settings.WAREHOUSES}", f"--shrink={settings.TPCC_SHRINK}")


def _check_tpcc(system: System) -> None:
    clients.run_tool(system, "tpcc", "check")


SYSBENCH = Dataset("sysbench", f"{settings.TABLES} tables of {settings.TABLE_ROWS:,} rows", "sbtest",
                   _load_sysbench, _check_sysbench)
PGBENCH = Dataset("pgbench", f"scale {settings.SCALE}", "pgbench_", _load_pgbench, _check_pgbench)
TPCC = Dataset("tpcc-like", f"{settings.WAREHOUSES} warehouses"
               + (f" at 1/{settings.TPCC_SHRINK} of their size" if settings.TPCC_SHRINK > 1 else ""),
               "tpcc_", _load_tpcc, _check_tpcc)

OF_WORKLOAD = dict.fromkeys(settings.STANDARD, SYSBENCH) | {"tpcb-like": PGBENCH, "tpcc-like": TPCC}
NEEDED = list(dict.fromkeys(OF_WORKLOAD[name] for name in settings.WORKLOADS if name in OF_WORKLOAD))
