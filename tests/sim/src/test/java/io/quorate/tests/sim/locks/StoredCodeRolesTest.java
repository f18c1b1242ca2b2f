package io.quorate.tests.sim.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.sim.locks.SimulatedDatabase.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Runs each kind of stored computation under each statement that maintains its relation. The
/// function `f` in the computation reports its role and its search path in a notice.
class StoredCodeRolesTest {
    /// The comment gives each replacement another body.
    private static final String FUNCTION =
            """
            CREATE OR REPLACE FUNCTION f(x int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS $$BEGIN /* @ */
            RAISE NOTICE 'f runs as % in %', current_user, current_setting('search_path');RETURN x;END$$\
            """;

    private static final String SETUP =
            """
            CREATE ROLE author; CREATE ROLE keeper IN ROLE pg_maintain; CREATE EXTENSION amcheck;
            GRANT CREATE ON SCHEMA public TO author; SET ROLE author;
            %s;
            CREATE FUNCTION wrapper(x int) RETURNS int IMMUTABLE RETURN f(x);
            CREATE OPERATOR ### (RIGHTARG = int, FUNCTION = f);
            CREATE DOMAIN checked AS int CHECK (f(VALUE) > 0);
            CREATE TYPE holder AS (c checked);
            CREATE TYPE wrapped AS (b int);
            CREATE FUNCTION wrap(x int) RETURNS wrapped IMMUTABLE RETURN ROW(f(x))::wrapped;
            CREATE CAST (int AS wrapped) WITH FUNCTION wrap;
            RESET ROLE\
            """
                    .formatted(FUNCTION);

    private static final String COLUMNS =
            "id int CONSTRAINT t_pkey PRIMARY KEY, x int, n int, r regclass";
    private static final String TABLE = "CREATE TABLE t (" + COLUMNS + "); ";
    private static final String ROW = "INSERT INTO t (id, x, n, r) VALUES (1, 1, 1, 't'); ";
    private static final String VIEW = "CREATE MATERIALIZED VIEW t AS SELECT 1 AS id, 1 AS n, ";

    /// Each defines the relation `t`, with one row.
    private static final List<String> COMPUTATIONS =
            List.of(
                    onTable("CREATE INDEX i ON t (f(x))"),
                    onTable("CREATE INDEX i ON t (f(n), f(1))"),
                    onTable("CREATE INDEX i ON t (x) WHERE f(x) > 0"),
                    onTable("CREATE UNIQUE INDEX i ON t (wrapper(x))"),
                    onTable("CREATE INDEX i ON t ((### x))"),
                    onTable("CREATE INDEX i ON t (((x::wrapped).b))"),
                    onTable("CREATE INDEX i ON t ((x::checked))"),
                    onTable("CREATE INDEX i ON t ((ARRAY[x]::checked[]))"),
                    onTable("CREATE INDEX i ON t (((ROW(x)::holder).c))"),
                    onTable("CREATE INDEX i ON t USING gin ((ARRAY[f(x)]))"),
                    onTable("ALTER TABLE t ADD CONSTRAINT i EXCLUDE (f(x) WITH =)"),
                    onTable("ALTER TABLE t ADD g int GENERATED ALWAYS AS (f(x)) STORED"),
                    onTable("ALTER TABLE t ADD g checked GENERATED ALWAYS AS (x) STORED"),
                    onTable("ALTER TABLE t ADD CONSTRAINT c CHECK (f(n) > 0)"),
                    onTable("ALTER TABLE t ADD CONSTRAINT c CHECK (f(x) > 0) NOT VALID"),
                    onTable("ALTER TABLE t ADD d checked DEFAULT 1"),
                    "CREATE TABLE whole (id int NOT NULL, x int, n int, r regclass) PARTITION BY LIST (f(x)); "
                            + TABLE
                            + ROW
                            + "ALTER TABLE whole ATTACH PARTITION t DEFAULT",
                    VIEW + "f(1) AS x; CREATE UNIQUE INDEX i ON t (id)",
                    VIEW + "1 AS x; CREATE UNIQUE INDEX ON t (id); CREATE INDEX i ON t (f(x))");

    /// The statements of a role with MAINTAIN. A semicolon ends a transaction.
    private static final List<String> MAINTENANCE =
            List.of(
                    "REINDEX INDEX public.i",
                    "REINDEX INDEX public.t_pkey",
                    "REINDEX TABLE public.t",
                    "REINDEX INDEX CONCURRENTLY public.i",
                    "REINDEX TABLE CONCURRENTLY public.t",
                    "REFRESH MATERIALIZED VIEW public.t",
                    "REFRESH MATERIALIZED VIEW CONCURRENTLY public.t");

    /// The further statements of a superuser. `@` stands for a time at which `t` had its row.
    private static final List<String> CHANGES =
            List.of(
                    "REINDEX SCHEMA public",
                    "CREATE INDEX ON t (f(x), (x::checked))",
                    "CREATE INDEX CONCURRENTLY ON t ((x::checked))",
                    "ALTER TABLE t ALTER n TYPE smallint",
                    "ALTER TABLE t ALTER n TYPE int USING n + 1",
                    "ALTER TABLE t ADD v float8 DEFAULT random()",
                    "ALTER TABLE t ADD v int DEFAULT 1",
                    "ALTER TABLE t ADD v int GENERATED ALWAYS AS (id) STORED",
                    "ALTER TABLE t ADD v serial",
                    "ALTER TABLE t DROP CONSTRAINT t_pkey; ALTER TABLE t ADD PRIMARY KEY (n)",
                    "ALTER TABLE t VALIDATE CONSTRAINT c",
                    "ALTER INDEX t_pkey SET (hash_buckets = 4)",
                    "ALTER INDEX i SET (hash_buckets = 4)",
                    "CREATE TABLE part PARTITION OF whole FOR VALUES IN (2)",
                    "ALTER TABLE whole DETACH PARTITION t; ALTER TABLE whole ATTACH PARTITION t FOR VALUES IN (1)",
                    "ADMIN CHECK TABLE t",
                    "SELECT bt_index_check('i')",
                    "SELECT count(*) FROM verify_heapam('t')",
                    "FLASHBACK TABLE t AS OF SYSTEM TIME @",
                    FUNCTION + "; FLASHBACK TABLE t AS OF SYSTEM TIME @ RENAME TO copy",
                    "TRUNCATE t; FLASHBACK TABLE t TO BEFORE TRUNCATE",
                    "DROP TABLE t; " + FUNCTION + "; FLASHBACK TABLE t TO BEFORE DROP",
                    "ALTER DATABASE quorate POSTGRES_VALUES 16; ALTER DATABASE quorate POSTGRES_VALUES 15",
                    "CREATE DATABASE copy TEMPLATE quorate; DROP DATABASE copy");

    /// Each gives the partitioned table `whole` code, which its partitions inherit.
    private static final List<String> INHERITED =
            List.of(
                    "LIST (f(x))",
                    "LIST (x); CREATE INDEX ON whole (f(n))",
                    "LIST (x); CREATE INDEX ON whole (n) WHERE f(n) > 0",
                    "LIST (x); ALTER TABLE whole ADD CONSTRAINT c CHECK (f(n) > 0)",
                    "LIST (x); ALTER TABLE whole ADD g int GENERATED ALWAYS AS (f(n)) STORED",
                    "LIST (x); ALTER TABLE whole ADD d checked DEFAULT 1");

    /// Statements that reach `t`, a partition of `whole` with another owner. They begin as a
    /// superuser.
    private static final List<String> ON_PARTITION =
            List.of(
                    "REINDEX TABLE t",
                    "REINDEX TABLE CONCURRENTLY t",
                    "ADMIN CHECK TABLE t",
                    "ALTER TABLE whole ALTER id TYPE smallint",
                    "ALTER TABLE whole ADD v float8 DEFAULT random()",
                    "ALTER TABLE whole DETACH PARTITION t; ALTER TABLE whole ATTACH PARTITION t FOR VALUES IN (1)",
                    "CREATE TABLE part PARTITION OF whole FOR VALUES IN (2)",
                    "FLASHBACK TABLE whole AS OF SYSTEM TIME @",
                    "SET ROLE author; REINDEX TABLE whole",
                    "SET ROLE author; CREATE INDEX ON whole (f(id))",
                    "SET ROLE author; CREATE INDEX CONCURRENTLY ON whole (f(id))",
                    "SET ROLE author; CREATE TABLE part PARTITION OF whole FOR VALUES IN (2)",
                    "SET ROLE author; UPDATE kind SET n = 2");

    /// The owner of `whole` may not run these without owning `t`.
    private static final List<String> REFUSED_ON_PARTITION =
            List.of(
                    "ALTER TABLE whole ALTER id TYPE int USING f(id)",
                    "ALTER TABLE whole ADD v int DEFAULT f(1)",
                    "ALTER TABLE whole ADD v int GENERATED ALWAYS AS (f(id)) STORED",
                    "ALTER TABLE whole ADD v checked DEFAULT 1",
                    "ALTER TABLE whole ADD CHECK (f(id) > 0)",
                    "ALTER TABLE whole DETACH PARTITION t",
                    "ALTER TABLE whole DETACH PARTITION t CONCURRENTLY");

    /// These evaluate none of the user's code.
    private static final List<String> INERT =
            List.of("ANALYZE t", "VACUUM FULL t", "CLUSTER t USING t_pkey");

    /// The errors of a statement that does not apply to the kind of relation, or misses its object.
    private static final Set<String> INAPPLICABLE =
            Set.of("ERROR 42P01", "ERROR 42P16", "ERROR 42704", "ERROR 42809", "ERROR 0A000");

    private final SimulatedDatabase database = new SimulatedDatabase(1, true);
    private final Session admin = database.connect(0);
    private final List<String> wrong = new ArrayList<>();

    /// The computations and statements under which `f` has run.
    private final Set<String> reached = new TreeSet<>();

    StoredCodeRolesTest() {
        admin.run("ALTER SYSTEM SET history_retention = '1h'");
        admin.run(SETUP.replace(";\n", "; "));
    }

    @AfterEach
    void close() {
        database.close();
    }

    private static String onTable(String definition) {
        return TABLE + ROW + definition;
    }

    @Test
    void aSuperusersStatementsRunStoredCodeAsItsOwner() {
        for (String computation : COMPUTATIONS) {
            for (List<String> statements : List.of(MAINTENANCE, CHANGES, INERT)) {
                statements.forEach(each -> run(computation, "NONE", each, "public"));
            }
        }
        assertThat(wrong).isEmpty();
        assertThat(reached)
                .containsAll(COMPUTATIONS)
                .containsAll(MAINTENANCE)
                .containsAll(CHANGES)
                .doesNotContainAnyElementsOf(INERT);
    }

    @Test
    void aRoleWithMaintainDoesNotLendItsSearchPath() {
        for (String computation : COMPUTATIONS) {
            MAINTENANCE.forEach(each -> run(computation, "keeper", each, "pg_catalog, pg_temp"));
        }
        assertThat(wrong).isEmpty();
        assertThat(reached).containsAll(MAINTENANCE);
    }

    @Test
    void aPartitionDoesNotLendItsOwnerToTheCodeOfItsParent() {
        for (String inherited : INHERITED) {
            for (String statements : ON_PARTITION) {
                for (String owner : List.of("quorate", "keeper")) {
                    String time = createPartition(inherited, owner);
                    String answer = "";
                    for (String statement : statements.replace("@", time).split("; ", -1)) {
                        answer += admin.ask(statement);
                    }
                    if (answer.contains("ERROR") && !INAPPLICABLE.contains(answer)) {
                        wrong.add(inherited + " / " + statements + ": " + answer);
                    }
                    checkRoles(inherited, statements, owner);
                }
            }
        }
        assertThat(wrong).isEmpty();
        assertThat(reached).containsAll(INHERITED).containsAll(ON_PARTITION);
    }

    @Test
    void theOwnerOfAParentCannotChangeAnotherRolesPartition() {
        for (String inherited : INHERITED) {
            createPartition(inherited, "quorate");
            admin.run("SET ROLE author");
            for (String statement : REFUSED_ON_PARTITION) {
                assertThat(admin.ask(statement)).as(statement).isEqualTo("ERROR 42501");
            }
            assertThat(admin.notices()).isEmpty();
            admin.run("RESET ROLE; DROP TABLE whole, kind");
        }
    }

    /// Returns a time at which the partition had its row.
    private String createPartition(String inherited, String owner) {
        admin.run(
                """
                SET ROLE author; CREATE TABLE kind (n int PRIMARY KEY); INSERT INTO kind VALUES (1); \
                CREATE TABLE whole (id int, x int, n int REFERENCES kind ON UPDATE CASCADE) PARTITION BY %s; \
                RESET ROLE; CREATE TABLE t PARTITION OF whole DEFAULT; ALTER TABLE t OWNER TO %s; \
                INSERT INTO whole (id, x, n) VALUES (1, 1, 1)\
                """
                        .formatted(inherited, owner));
        admin.notices();
        return admin.ask("SELECT txid_current()");
    }

    /// Under two unrelated owners, the function may also run with only the privileges of PUBLIC.
    private void checkRoles(String inherited, String statements, String owner) {
        String allowed = owner.equals("quorate") ? "author" : "(author|public)";
        for (String notice : new TreeSet<>(admin.notices())) {
            if (notice.startsWith("f runs")) {
                reached.addAll(List.of(inherited, statements));
                if (!notice.matches("f runs as " + allowed + " in .*")) {
                    wrong.add("%s / %s / %s: %s".formatted(inherited, statements, owner, notice));
                }
            }
        }
        admin.run("RESET ROLE; DROP TABLE IF EXISTS t, whole, kind");
    }

    private void run(String computation, String caller, String statements, String searchPath) {
        admin.run("SET search_path = public; SET ROLE author; " + computation);
        String time = admin.ask("SELECT txid_current()");
        admin.run("SET ROLE " + caller);
        admin.notices();
        String pair = "%s / %s: ".formatted(computation.replace(TABLE + ROW, ""), statements);
        for (String statement : statements.replace("@", time).split("; ")) {
            String answer = admin.ask(statement);
            if (answer.startsWith("ERROR")) {
                if (!INAPPLICABLE.contains(answer)) {
                    wrong.add(pair + answer);
                }
                break;
            }
        }
        for (String notice : new TreeSet<>(admin.notices())) {
            if (notice.startsWith("f runs")) {
                reached.addAll(List.of(computation, statements));
                if (!notice.equals("f runs as author in " + searchPath)) {
                    wrong.add(pair + notice);
                }
            }
        }
        admin.run(
                computation.startsWith(VIEW)
                        ? "RESET ROLE; DROP MATERIALIZED VIEW IF EXISTS t, copy"
                        : "RESET ROLE; DROP TABLE IF EXISTS t, copy, whole");
    }
}
