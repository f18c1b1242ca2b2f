package io.quorate.tests.sim.schedules;

/// The [Features] whose routines read or claim rows.
final class RoutineFeatures {
    private RoutineFeatures() {}

    /// Functions that find the least `n`, and lock its row. Only Quorate has the extension, and does that through a vector index.
    static void vectorSearch(Grammar g) {
        String table = g.anyTable();
        String function =
                "CREATE OR REPLACE FUNCTION least_n() RETURNS bigint STABLE LANGUAGE sql SET enable_seqscan = off AS 'SELECT n FROM "
                        + table
                        + " WHERE n >= 0 ORDER BY %1$s LIMIT 1';"
                        + " CREATE OR REPLACE FUNCTION lock_least() RETURNS int LANGUAGE sql SET enable_seqscan = off AS 'SELECT id FROM "
                        + table
                        + " WHERE n >= 0 ORDER BY %1$s, id LIMIT 1 FOR UPDATE'";
        g.define(function.formatted("n"));
        g.schema
                .placement()
                .add(
                        "CREATE EXTENSION IF NOT EXISTS vector; CREATE INDEX ON "
                                + table
                                + " USING hnsw ((ARRAY[coalesce(n, 0)::real]::vector(1)) vector_l2_ops); "
                                + function.formatted(
                                        "ARRAY[coalesce(n, 0)::real]::vector(1) <-> ''[0]''"));
        g.rule("query", "SELECT least_n()");
        g.rule("write", "SELECT lock_least()");
    }

    /// An index and a generated column on a function that a migration replaces. Queries search only
    /// the index's plain column, because PostgreSQL keeps the old results.
    static void replacedIndexFunction(Grammar g) {
        String function =
                "CREATE OR REPLACE FUNCTION shelf(n int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN %s;END'";
        g.define(function.formatted("n"));
        g.define(
                "CREATE TABLE filed (id int PRIMARY KEY, r int, u int, n int, note text DEFAULT 'long in some runs', "
                        + "kept int GENERATED ALWAYS AS (shelf(length(note))) STORED)");
        g.define("CREATE INDEX ON filed (r, shelf(n))" + g.oneOf("", " INCLUDE (u)"));
        g.define(
                "CREATE FUNCTION filed_under(k int) RETURNS bigint STABLE LANGUAGE sql SET enable_seqscan = off AS 'SELECT sum(id) FROM filed WHERE r = k'");
        g.schema.tables().add(Schema.OUTDATED_TABLE);
        g.schema.inserts().add("INSERT INTO filed VALUES (1, 1, 1, 100), (2, 2, 2, 200)");
        g.schema.probes().add("SELECT filed_under(1), filed_under(2)");
        if (g.chance(0.5)) {
            g.schema.placement().add("ALTER TABLE filed SPLIT AT (2); ALTER TABLE filed SCATTER");
        }
        g.change(function.formatted("n + {amount}"), function.formatted("n"));
        g.rule("query", "SELECT filed_under({old})", "SELECT sum(kept) FROM filed");
        g.rule(
                "refile",
                "INSERT INTO filed VALUES ({key}, {old}, 0, {amount})",
                "INSERT INTO filed AS x VALUES ({key}, 1, 0, 1) ON CONFLICT (id) DO UPDATE SET n = x.n + 1, note = x.note",
                "UPDATE filed SET r = 3 - r WHERE id > 0",
                "UPDATE filed SET {set} WHERE id = {old}",
                "UPDATE filed SET u = u + 1 WHERE id = {old}",
                "UPDATE filed SET note = note WHERE id = {old}",
                "DELETE FROM filed WHERE id = {old}");
        g.rule("write", "{refile}", "{refile}", "{refile}");
        g.rule("backfill", "{refile}");
    }

    /// Routines that lock the first row of a query and then change it, as the workers of a job queue do.
    static void claims(Grammar g) {
        g.rule("claimable", "n % 100 = 0", "n % 100 = 0", "{filter}", "id > 0");
        g.rule(
                "claimLock",
                "FOR UPDATE",
                "FOR NO KEY UPDATE",
                "FOR {strength}",
                "LIMIT 1 FOR UPDATE",
                "LIMIT 1 FOR UPDATE SKIP LOCKED");
        g.rule("candidates", "SELECT id FROM {Table} WHERE {claimable} ORDER BY id {claimLock}");
        g.rule(
                "pick",
                "{candidates} INTO k",
                "{candidates} INTO k",
                "EXECUTE $q${candidates}$q$ INTO k",
                "FOR k IN {candidates} LOOP EXIT;END LOOP",
                "OPEN c FOR {candidates};FETCH c INTO k;CLOSE c");
        g.rule(
                "take",
                "UPDATE {Table} SET n = n + {amount} WHERE id = k",
                "UPDATE {Table} SET {set} WHERE id = k",
                "DELETE FROM {Table} WHERE id = k");
        String body = "'DECLARE k int;c refcursor;BEGIN {pick};{take};%s;END'";
        g.define(
                g.expand(
                        "CREATE FUNCTION claim() RETURNS int LANGUAGE plpgsql AS "
                                + body.formatted("RETURN k")));
        g.define(g.expand("CREATE FUNCTION head() RETURNS int LANGUAGE sql AS '{candidates}'"));
        String anonymous = "DO " + body.formatted("INSERT INTO log VALUES (k)");
        // These move to the leader: the first after some reads, and the second at once, for its
        // notice.
        g.rule(
                "moving",
                "FOR i IN 1..9 LOOP PERFORM FROM {Table} WHERE id = i;END LOOP",
                "RAISE NOTICE $q$moves$q$");
        g.rule(
                "handled",
                "NULL",
                "BEGIN {take};RAISE $q$undo$q$;EXCEPTION WHEN raise_exception THEN NULL;END");
        String moved =
                "DO 'DECLARE k int;c refcursor;BEGIN {moving};{pick};{handled};{take};INSERT INTO log VALUES (k);END'";
        g.rule(
                "scan",
                anonymous,
                anonymous,
                moved,
                moved,
                "SELECT claim()",
                "SELECT head()",
                "INSERT INTO log VALUES (claim())",
                "UPDATE {Table} SET {set} WHERE id = (SELECT id FROM {Table} WHERE {claimable} ORDER BY id LIMIT 1 FOR UPDATE) RETURNING id");
        g.rule("write", "{scan}", "{scan}", "{scan}");
    }

    /// Functions that read a whole table, so that each commit may change the rows and values of their caller.
    static void readers(Grammar g) {
        g.rule(
                "choice",
                "SELECT min(id) FROM {table} WHERE n % 100 = 0",
                "SELECT id FROM {table} ORDER BY n DESC, id LIMIT 1");
        g.define(
                g.expand(
                        "CREATE FUNCTION chosen() RETURNS int STABLE LANGUAGE "
                                + g.oneOf(
                                        "sql AS '{choice}'",
                                        "plpgsql AS 'BEGIN RETURN ({choice});END'")));
        g.define(
                "CREATE FUNCTION total() RETURNS int LANGUAGE plpgsql AS 'BEGIN %sRETURN (SELECT sum(n) FROM %s);END'"
                        .formatted(g.oneOf("", "PERFORM pg_advisory_xact_lock(1);"), g.anyTable()));
        g.rule("query", "SELECT chosen()");
        g.rule("where", "id = chosen()", "id > 0 AND u = chosen()");
        g.rule("scan", "UPDATE {relation} SET {set} WHERE id > 0 AND u = chosen(){returning}");
        g.rule(
                "write",
                "{scan}",
                "UPDATE {relation} SET n = total() WHERE id = {key}{returning}",
                "INSERT INTO log VALUES (0, 0, 0, total())",
                "WITH gone AS (DELETE FROM {relation} WHERE id = {key} RETURNING id) INSERT INTO log SELECT id, 0, 0, total() FROM gone");
    }

    /// A default that numbers rows from a counter in another table.
    static void countingDefault(Grammar g) {
        g.define(
                "CREATE FUNCTION counted() RETURNS int LANGUAGE sql AS 'UPDATE %s SET n = n + 1 WHERE id = 1 RETURNING n'"
                        .formatted(g.anyTable()));
        g.define("CREATE TABLE invoice (id int, r int, u int, n int DEFAULT counted())");
        g.schema.tables().add("invoice");
        g.rule(
                "write",
                "INSERT INTO invoice VALUES ({key}){returning}",
                "COPY invoice (id) FROM STDIN < {old} {new}");
    }
}
