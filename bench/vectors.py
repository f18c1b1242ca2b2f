"""The steps of vectors.sh, which sets their variables. Usage: vectors.py FOLDER STEP [SIDE PORT]."""

import collections
import math
import os
import statistics
import struct
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import numpy
import psycopg
from psycopg.adapt import Dumper

ROWS, DIMENSIONS, QUERIES, CLIENTS, ROUNDS = (
    int(os.environ[name]) for name in ("ROWS", "DIMENSIONS", "QUERIES", "CLIENTS", "ROUNDS")
)
RECALL, SECONDS, WARM_UP = (float(os.environ[name]) for name in ("RECALL", "SECONDS_PER_RUN", "WARM_UP_SECONDS"))
WORK = Path(sys.argv[1])
STEADY_RATE = float(os.environ["INSERTS_PER_SECOND"])
# The vectors after the first ROWS: for the inserts beside searches, and for the steps that only write.
STEADY = math.ceil(STEADY_RATE * WARM_UP) + ROUNDS * math.ceil(STEADY_RATE * SECONDS)
SPARE = 0 if os.environ["MEASURE"] == "searches" else ROWS // 2
NEAREST = 10
CLUSTERS, LATENT_DIMENSIONS, NOISE = 200, 32, 0.3
EF_SEARCH = (10, 12, 15, 20, 25, 30, 40, 50, 60, 80, 100, 125, 150, 200, 250, 300, 400, 500, 700, 1000)
PLAIN, THRESHOLD = "searches", "searches with a threshold"
SEARCHES = {
    PLAIN: f"select id from item order by embedding <=> %(query)b limit {NEAREST}",
    THRESHOLD: "select id from item where embedding <=> %(query)b < %(distance)s"
    f" order by embedding <=> %(query)b limit {NEAREST}",
}
PASSING = 3  # half of the queries have at least this many rows within the threshold
INDEX = "create index nearest on item using hnsw (embedding vector_cosine_ops)"


def generate():
    count = QUERIES + ROWS + STEADY + SPARE
    random = numpy.random.default_rng(1)
    if os.environ.get("EMBEDDINGS"):
        vectors = random.permutation(numpy.load(os.environ["EMBEDDINGS"]))[:count].astype("f4")
        if len(vectors) < count:
            sys.exit(f"EMBEDDINGS has {len(vectors)} rows, and {count} are needed")
    else:
        # Like embeddings, they lie near a subspace. Each cluster is as wide as the spread of the centres.
        def normal(*shape):
            return random.standard_normal(shape, dtype="f4")

        latent = normal(CLUSTERS, LATENT_DIMENSIONS)[random.integers(CLUSTERS, size=count)]
        vectors = (latent + normal(count, LATENT_DIMENSIONS)) @ normal(LATENT_DIMENSIONS, DIMENSIONS)
        vectors += NOISE * vectors.std() * normal(count, DIMENSIONS)
    vectors /= numpy.linalg.norm(vectors, axis=1, keepdims=True)
    numpy.save(WORK / "vectors.npy", vectors)
    similarities = vectors[:QUERIES] @ vectors[QUERIES : QUERIES + ROWS].T
    threshold = 1 - numpy.median(numpy.partition(similarities, -PASSING)[:, -PASSING])
    (WORK / "threshold").write_text(str(threshold))


def report():
    figures = collections.defaultdict(lambda: collections.defaultdict(list))
    for line in (WORK / "results").read_text().splitlines():
        measure, side, figure = line.split("\t")
        figures[measure][side].append(float(figure))
    print("| Measure | Quorate | PostgreSQL | Times as fast as PostgreSQL |\n|---|---|---|---|")
    for measure, sides in figures.items():
        if "PostgreSQL" not in sides:
            print(f"| {measure} | {sides['Quorate'][0]:.5g} | | |")
            continue
        ours, theirs = (statistics.median(sides[side]) for side in ("Quorate", "PostgreSQL"))
        ratio = f"{ours / theirs:.2f}" if "per second" in measure else ""
        print(f"| {measure} | {ours:.5g} | {theirs:.5g} | {ratio} |")


class VectorDumper(Dumper):
    format = psycopg.pq.Format.BINARY

    def dump(self, vector):
        return struct.pack(">HH", len(vector), 0) + vector.astype(">f4").tobytes()


class Side:
    """The steps that run on each server. The row with id n holds `vectors[n]`."""

    def __init__(self, name, port):
        self.name, self.port = name, port
        self.queries, self.vectors = numpy.split(numpy.load(WORK / "vectors.npy"), [QUERIES])
        self.threshold = float((WORK / "threshold").read_text())
        self.session = self.connect()

    def load(self):
        self.session.execute("create extension vector")
        with self.session.transaction():
            self.create_table()
            self.copy(range(ROWS))
        self.session.execute("vacuum analyze item")

    def exact(self):
        recall = self.recall(self.truth(0))
        if recall < 0.995:  # rounding may swap the tenth and the eleventh
            sys.exit(f"exact searches on {self.name} have a recall of {recall}")
        self.note("Exact searches per second", self.search_rate(SECONDS))

    def build(self):
        if self.name == "PostgreSQL":  # it builds far more slowly once the graph outgrows this
            self.session.execute("set maintenance_work_mem = '1GB'")
        began = time.monotonic()
        self.session.execute(INDEX)
        self.note("Build, rows per second", ROWS / (time.monotonic() - began))
        self.note("Default recall after the build", self.index_recall(self.truth(0)))

    def tune(self):
        for kind in SEARCHES:
            truth = self.truth(0, kind)
            for ef_search in EF_SEARCH:
                self.session.execute(f"set hnsw.ef_search = {ef_search}")
                recall = self.index_recall(truth, kind)
                if recall >= RECALL:
                    break
            else:
                sys.exit(f"the {kind} of {self.name} reach a recall of only {recall}")
            (WORK / f"{self.name} {kind}.ef_search").write_text(str(ef_search))
            self.note(f"hnsw.ef_search of the {kind}", ef_search)
            self.note(f"Recall of the {kind}", recall)
            self.search_rate(WARM_UP / len(SEARCHES), kind)

    def search(self):
        for kind in SEARCHES:
            self.use_tuned(kind)
            self.note(f"{kind.capitalize()} per second, 1 client", self.search_rate(SECONDS, kind))

    def warm_beside_inserts(self):
        self.rates_beside_inserts(WARM_UP)

    def search_beside_inserts(self):
        searches, inserts = self.rates_beside_inserts(SECONDS)
        self.note("Searches beside steady inserts per second, 1 client", searches)
        self.note(f"Rate of the steady inserts, of {STEADY_RATE:g} wanted", inserts)

    def warm_inserts(self):
        self.insert_rate(WARM_UP)

    def insert(self):
        self.note(f"Inserts per second, {CLIENTS} clients", self.insert_rate(SECONDS))

    def grow(self):
        self.session.execute("drop table item")
        self.create_table()
        self.session.execute(INDEX)
        self.note("Growth from empty, rows per second", self.insert_all(range(ROWS)))
        self.note("Default recall after growth from empty", self.index_recall(self.truth(0)))

    def replace(self):
        for first in range(0, SPARE, 1000):
            end = min(first + 1000, SPARE)
            self.session.execute("delete from item where id >= %s and id < %s", (first, end))
            self.copy(range(ROWS + first, ROWS + end))
        self.session.execute("vacuum item")  # Quorate ranks queued rows exactly, which would raise its recall
        self.note("Default recall after replacing half", self.index_recall(self.truth(SPARE)))

    def connect(self):
        session = psycopg.connect(
            host="127.0.0.1", port=self.port, user="quorate", dbname="quorate", autocommit=True, prepare_threshold=0
        )
        session.adapters.register_dumper(numpy.ndarray, VectorDumper)
        return session

    def create_table(self):
        self.session.execute(f"create table item (id int primary key, embedding vector({self.vectors.shape[1]}))")

    def copy(self, ids):
        with self.session.cursor().copy("copy item from stdin (format binary)") as copy:
            copy.set_types(["int4", "bytea"])
            for n in ids:
                copy.write_row((n, VectorDumper(numpy.ndarray).dump(self.vectors[n])))

    def note(self, measure, figure):
        with open(WORK / "results", "a") as results:
            for out in results, sys.stderr:
                print(measure, self.name, figure, sep="\t", file=out)

    def truth(self, first, kind=PLAIN):
        """Returns the ids that each query should find, among the ROWS that begin with `first`."""
        least = 1 - self.threshold if kind == THRESHOLD else -math.inf
        return [
            {first + n for n in numpy.argpartition(each, -NEAREST)[-NEAREST:] if each[n] > least}
            for each in self.queries @ self.vectors[first : first + ROWS].T
        ]

    def run_search(self, query, kind, prefix=""):
        return self.session.execute(prefix + SEARCHES[kind], {"query": query, "distance": self.threshold})

    def nearest(self, query, kind):
        return {n for (n,) in self.run_search(query, kind)}

    def recall(self, truth, kind=PLAIN):
        found = sum(len(self.nearest(query, kind) & ids) for query, ids in zip(self.queries, truth))
        return found / sum(map(len, truth))

    def index_recall(self, truth, kind=PLAIN):
        self.require_index(kind)
        return self.recall(truth, kind)

    def require_index(self, kind):
        self.session.execute("set enable_seqscan = off")
        plan = self.run_search(self.queries[0], kind, "explain ").fetchall()
        if "using nearest" not in str(plan):
            sys.exit(f"{self.name} does not use the index: {plan}")

    def use_tuned(self, kind):
        self.session.execute("set hnsw.ef_search = " + (WORK / f"{self.name} {kind}.ef_search").read_text())
        self.require_index(kind)

    def search_rate(self, seconds, kind=PLAIN):
        began, count = time.monotonic(), 0
        while time.monotonic() < began + seconds:
            self.nearest(self.queries[count % QUERIES], kind)
            count += 1
        return count / (time.monotonic() - began)

    def rates_beside_inserts(self, seconds):
        """Returns the searches and the inserts per second, while the inserts keep to STEADY_RATE if they can."""
        self.use_tuned(PLAIN)
        first = self.next_id()
        ids = range(first, first + math.ceil(STEADY_RATE * seconds))
        with ThreadPoolExecutor(1) as thread:
            sessions = [self.connect() for _ in range(CLIENTS)]
            inserts = thread.submit(self.insert_with, sessions, ids, seconds, 1 / STEADY_RATE)
            return self.search_rate(seconds), inserts.result()

    def next_id(self):
        (last,) = self.session.execute("select max(id) from item").fetchone()
        return last + 1

    def insert_rate(self, seconds):
        """Inserts until the time or this round's share of the spare vectors is used up."""
        first = self.next_id()
        return self.insert_all(range(first, first + SPARE // (ROUNDS + 1)), seconds)

    def insert_all(self, ids, seconds=float("inf")):
        return self.insert_with([self.connect() for _ in range(CLIENTS)], ids, seconds, 0)

    def insert_with(self, sessions, ids, seconds, interval):
        """Inserts each row in its own transaction, one per `interval` at most, and returns the rows per second."""
        began = time.monotonic()

        def client(number):
            count = 0
            with sessions[number] as session:
                for n in ids[number::CLIENTS]:
                    if interval:
                        time.sleep(max(0, began + (n - ids[0]) * interval - time.monotonic()))
                    if time.monotonic() >= began + seconds:
                        break
                    session.execute("insert into item values (%s::int, %b)", (n, self.vectors[n]))
                    count += 1
            return count

        with ThreadPoolExecutor(CLIENTS) as threads:
            return sum(threads.map(client, range(CLIENTS))) / (time.monotonic() - began)


if len(sys.argv) > 3:
    getattr(Side(*sys.argv[3:]), sys.argv[2])()
else:
    {"generate": generate, "report": report}[sys.argv[2]]()
