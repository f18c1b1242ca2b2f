"""How long do short statements and cancels take beside large queries? Some sessions ask them without a pause, one
reads a row by its key every 10 ms, and one has each of its large queries cancelled after 150 ms.

    beside.py PORT SESSIONS SECONDS
"""

import sys
import threading
import time

from cancel import CASES, Connection

LARGE = [CASES[name].statement for name in ("sort", "grouped by a million", "window", "join of three tables, grouped")]


class Crowd:
    def __init__(self, port):
        self.port = port
        self.is_over = threading.Event()
        self.done = 0
        self.cancels = []

    def ask(self, first):
        connection = Connection(self.port)
        turn = first
        while not self.is_over.is_set():
            connection.ask(LARGE[turn % len(LARGE)])
            self.done += 1
            turn += 1

    def cancel(self):
        connection = Connection(self.port)
        turn = 0
        while not self.is_over.is_set():
            taken = connection.cancel_after(LARGE[turn % len(LARGE)], 0.15)
            turn += 1
            if taken is not None:
                self.cancels.append(taken)


def row(name, taken):
    taken = sorted(taken)
    # None: all large queries were done before they could be cancelled.
    figures = " | ".join(f"{taken[int(share * (len(taken) - 1))]:.1f}" if taken else "" for share in (0.5, 0.95, 1))
    print(f"| {name} | {len(taken)} | {figures} |")


def main():
    port, sessions, seconds = int(sys.argv[1]), int(sys.argv[2]), float(sys.argv[3])
    crowd = Crowd(port)
    threads = [threading.Thread(target=crowd.ask, args=(n,)) for n in range(sessions)]
    threads.append(threading.Thread(target=crowd.cancel))
    for thread in threads:
        thread.start()
    connection = Connection(port)
    reads = []
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        start = time.perf_counter()
        connection.ask("select price from fact where id = 4711")
        reads.append(1000 * (time.perf_counter() - start))
        time.sleep(0.01)
    crowd.is_over.set()
    for thread in threads:
        thread.join()
    print(f"\nBeside {sessions} sessions, which were given {crowd.done} large answers:\n")
    print("| | Times | Median, ms | 95 %, ms | Longest, ms |")
    print("|---|---|---|---|---|")
    row("read by key", reads)
    row("cancel", crowd.cancels)


main()
