package io.quorate.sql.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The partitions of cluster version 2, which share the storage of their table, work and are converted whole.
final class SharedPartitionsTest {
    private static final String TABLES =
            "SELECT oid::regclass FROM pg_class WHERE oid >= 16384 AND relkind IN ('r', 'p', 'v') ORDER BY oid";

    private static final List<String> CATALOG =
            List.of(
                    "SELECT oid, relname, relkind, relowner, relacl, pg_get_expr(relpartbound, oid), pg_get_partkeydef(oid), pg_get_viewdef(oid) FROM pg_class WHERE oid >= 16384 AND relkind IN ('r', 'p', 'v') ORDER BY oid",
                    "SELECT inhrelid::regclass::text, inhparent::regclass FROM pg_inherits ORDER BY 1",
                    "SELECT pg_get_indexdef(indexrelid), indisvalid FROM pg_index ORDER BY 1",
                    "SELECT conrelid, conname, conislocal, pg_get_constraintdef(oid) FROM pg_constraint ORDER BY 1, 2",
                    "SELECT table_name, column_name, data_type, is_nullable, column_default FROM information_schema.columns WHERE table_schema = 'public' ORDER BY 1, ordinal_position",
                    "SELECT objoid::regclass::text, objsubid, description FROM pg_description WHERE objoid >= 16384 AND classoid = 'pg_class'::regclass ORDER BY 1, 2");

    private final LoneNode node = new LoneNode();

    private void load(String name) {
        OldData.load(name, node.store(), node);
        // This keeps the conversion in the background from starting.
        node.setClusterVersion(3);
    }

    private Session open() {
        return node.engine().open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of());
    }

    @ParameterizedTest
    @ValueSource(strings = {"partitions", "attach-detach", "partition-indexes", "only"})
    void tablesSurviveTheUpgrade(String name) {
        load(name);
        List<String> before;
        try (Session session = open()) {
            before = everything(session);
            assertThat(Statements.answer(session, "ADMIN UPGRADE PARTITIONS"))
                    .hasSizeGreaterThan(1)
                    .last()
                    .asString()
                    .startsWith("ADMIN");
            assertThat(Statements.answer(session, "ADMIN UPGRADE PARTITIONS"))
                    .containsExactly("ADMIN UPGRADE PARTITIONS");
        }
        try (Session session = open()) {
            assertThat(everything(session)).isEqualTo(before);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CREATE TABLE t4 PARTITION OF t FOR VALUES IN (4)",
                "CREATE TABLE t3 PARTITION OF t FOR VALUES IN (3)",
                "CREATE TABLE high PARTITION OF t2 DEFAULT",
                "CREATE UNIQUE INDEX ON t1 (k)",
                "CREATE INDEX CONCURRENTLY ON t1 (k)",
                "CREATE INDEX CONCURRENTLY ON t2 (k)",
                "ALTER INDEX by_v ATTACH PARTITION t1_v_idx",
                "ALTER INDEX t2_v_idx ATTACH PARTITION low_v_idx",
                "ALTER TABLE t1 RENAME TO one",
                "ALTER TABLE t1 SET SCHEMA s",
                "ALTER TABLE ONLY t ALTER v SET DEFAULT 5",
                "ALTER TABLE ONLY t ADD x int",
                "ALTER TABLE t DETACH PARTITION t2",
                "TRUNCATE t, t1",
                "SET ROLE clerk; TRUNCATE t1",
                "DROP TABLE t1",
                "DROP TABLE t1, t2 CASCADE",
                "DROP SCHEMA s CASCADE",
                "DROP OWNED BY clerk"
            })
    void aChangeOfOnePartitionConvertsItsTableFirst(String sql) {
        assertThat(conversionsOf(sql)).isOne();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO t VALUES (2, 5), (NULL, 0)",
                "UPDATE t SET k = 1 WHERE k = 3",
                "DELETE FROM t2",
                "ALTER TABLE t ADD x int DEFAULT 1",
                "CREATE INDEX ON t (k)",
                "TRUNCATE t",
                "DROP TABLE t CASCADE",
                "SET ROLE clerk; DROP TABLE t1",
                "SET ROLE clerk; ALTER INDEX t2_v_idx ATTACH PARTITION low_v_idx"
            })
    void otherStatementsConvertNothing(String sql) {
        assertThat(conversionsOf(sql)).isZero();
    }

    /// Checks that a statement does the same to the old table as to one that was created now.
    private int conversionsOf(String sql) {
        load("tree");
        try (Session old = open();
                Session fresh =
                        new LoneNode()
                                .engine()
                                .open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of())) {
            OldData.statements("tree").stream()
                    .skip(1)
                    .forEach(each -> Statements.answer(fresh, each));
            List<String> answer = Statements.answer(old, sql);
            List<String> rest =
                    answer.stream().filter(line -> !line.contains("moving the rows")).toList();
            assertThat(rest).isEqualTo(Statements.answer(fresh, sql));
            for (String query :
                    List.of(
                            "RESET ROLE",
                            "SELECT tableoid::regclass, * FROM t ORDER BY k, v",
                            "SELECT oid::regclass::text, relkind, relowner::regrole, relacl FROM pg_class WHERE oid >= 16384 ORDER BY 1",
                            "SELECT pg_get_indexdef(indexrelid), indisvalid FROM pg_index ORDER BY 1",
                            "TABLE w",
                            "ADMIN CHECK TABLE t")) {
                assertThat(Statements.answer(old, query))
                        .as(query)
                        .isEqualTo(Statements.answer(fresh, query));
            }
            return answer.size() - rest.size();
        }
    }

    private static List<String> everything(Session session) {
        List<String> lines = new ArrayList<>();
        CATALOG.forEach(query -> lines.addAll(Statements.answer(session, query)));
        for (String table : Statements.answer(session, TABLES).stream().skip(1).toList()) {
            lines.addAll(
                    Statements.answer(session, "SELECT t::text FROM " + table + " t ORDER BY 1"));
        }
        for (String table :
                Statements.answer(session, TABLES.replace(", 'v'", "")).stream().skip(1).toList()) {
            lines.addAll(Statements.answer(session, "ADMIN CHECK TABLE " + table));
        }
        assertThat(lines).noneMatch(line -> line.startsWith("ERROR"));
        return lines;
    }

    @Test
    void anUpgradeThatIsRolledBackLeavesTheTable() {
        load("tree");
        try (Session session = open()) {
            assertThat(Statements.answer(session, "ALTER TABLE t1 ADD CHECK (v > 1)"))
                    .hasSize(2)
                    .last()
                    .asString()
                    .startsWith("ERROR 23514");
            Statements.answer(session, "UPDATE t SET v = 2");
            assertThat(Statements.answer(session, "ALTER TABLE t1 ADD CHECK (v > 1)"))
                    .hasSize(2)
                    .last()
                    .isEqualTo("ALTER TABLE");
            assertThat(Statements.answer(session, "SELECT * FROM t WHERE k = 1"))
                    .containsExactly("k|v", "1|2");
            assertThat(Statements.answer(session, "INSERT INTO t VALUES (1, 0)").getFirst())
                    .startsWith("ERROR 23514");
        }
    }
}
