"""Measures the recall of a vector index at default settings, on one node and on embeddings that you supply.

The first lines of the file are the queries, and the others the rows. Recall is the share of the ten nearest rows, by
an exact search, that the index finds.
"""

from harness.options import Option, at_least, existing_path
from harness.processes import Failure
from harness.report import print_table
from harness.run import Benchmark, Run

EMBEDDINGS = Option("--embeddings", existing_path, "FILE", "a vector on each line, such as [0.1,0.2,0.3]")
QUERIES = Option("--queries", at_least(1), "N", "the lines that are queries")
DISTANCES = {"cosine": ("<=>", "vector_cosine_ops"), "euclidean": ("<->", "vector_l2_ops"), "inner-product": ("<#>", "vector_ip_ops")}


def measure(run: Run) -> None:
    vectors = [line for line in run[EMBEDDINGS].read_text(encoding="utf-8-sig").splitlines() if line.strip()]
    queries, rows = vectors[: run[QUERIES]], vectors[run[QUERIES] :]
    if not rows:
        raise Failure(f"{run[EMBEDDINGS]} has only {len(vectors)} vectors, so none is left for the rows")
    quorate = run.start_quorate(1)
    quorate.sql(f"create extension vector; create table item (id int primary key, embedding vector({rows[0].count(',') + 1}));\n"
                "copy item from stdin;\n" + "".join(f"{number}\t{row}\n" for number, row in enumerate(rows)) + "\\.\nanalyze item")

    def recall(operator: str, operator_class: str) -> float:
        literals = ("'" + query.replace("'", "''") + "'" for query in queries)
        searches = [f"select {number}, id from item order by embedding {operator} {literal} limit 10;\n"
                    for number, literal in enumerate(literals)]
        exact = set(quorate.sql("".join(searches)).split())
        quorate.sql(f"create index nearest on item using hnsw (embedding {operator_class}); vacuum item")
        if "using nearest" not in quorate.sql(f"set enable_seqscan = off; explain {searches[0]}"):
            raise Failure(f"a search by {operator} does not use the index")
        found = set(quorate.sql(f"set enable_seqscan = off; {''.join(searches)} drop index nearest").split())
        return len(found & exact) / len(exact)

    print_table([f"{len(rows):,} rows", "Recall"], [[name, f"{recall(*DISTANCES[name]):.2f}"] for name in run.workloads])


BENCHMARK = Benchmark("the recall of a vector index on your embeddings", __doc__, list(DISTANCES),
                      {EMBEDDINGS: None, QUERIES: "300"}, measure)
