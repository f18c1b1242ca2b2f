package io.quorate.sql.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Before cluster version 3 is active, partitions share the storage of their table. The scripts of `shared-partitions/`
/// run there, in the form of [SessionScriptTest]; then their tables are upgraded.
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

    private Session open() {
        return node.engine().open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of());
    }

    @ParameterizedTest
    @ValueSource(strings = {"partitions", "attach-detach", "partition-indexes", "only"})
    void scriptAnswersAsWrittenAndItsTablesSurviveTheUpgrade(String name) throws IOException {
        node.setClusterVersion(2);
        try (Session session = open()) {
            for (String block :
                    Files.readString(Path.of("src/test/resources/shared-partitions", name + ".txt"))
                            .strip()
                            .split("\n\n+")) {
                if (!block.startsWith("#")) {
                    String[] parts = block.split("\n----\n?", 2);
                    assertThat(String.join("\n", SessionScriptTest.answer(session, parts[0])))
                            .as(parts[0])
                            .isEqualTo(parts[1]);
                }
            }
        }
        node.setClusterVersion(3);
        List<String> before;
        try (Session session = open()) {
            before = everything(session);
            assertThat(SessionScriptTest.answer(session, "ADMIN UPGRADE PARTITIONS"))
                    .hasSizeGreaterThan(1)
                    .last()
                    .asString()
                    .startsWith("ADMIN");
            assertThat(SessionScriptTest.answer(session, "ADMIN UPGRADE PARTITIONS"))
                    .containsExactly("ADMIN UPGRADE PARTITIONS");
        }
        try (Session session = open()) {
            assertThat(everything(session)).isEqualTo(before);
        }
    }

    private static List<String> everything(Session session) {
        List<String> lines = new ArrayList<>();
        CATALOG.forEach(query -> lines.addAll(SessionScriptTest.answer(session, query)));
        for (String table : SessionScriptTest.answer(session, TABLES).stream().skip(1).toList()) {
            lines.addAll(
                    SessionScriptTest.answer(
                            session, "SELECT t::text FROM " + table + " t ORDER BY 1"));
        }
        for (String table :
                SessionScriptTest.answer(session, TABLES.replace(", 'v'", "")).stream()
                        .skip(1)
                        .toList()) {
            lines.addAll(SessionScriptTest.answer(session, "ADMIN CHECK TABLE " + table));
        }
        assertThat(lines).noneMatch(line -> line.startsWith("ERROR"));
        return lines;
    }

    @Test
    void newFormsWaitForTheVersionAndAnUpgradeThatIsRolledBackLeavesTheTable() {
        node.setClusterVersion(2);
        try (Session session = open()) {
            SessionScriptTest.answer(
                    session,
                    "CREATE TABLE t (k int, v int) PARTITION BY LIST (k); CREATE TABLE t1 PARTITION OF t FOR VALUES IN (1); CREATE TABLE plain (k int); INSERT INTO t VALUES (1, 1)");
            for (String sql :
                    List.of(
                            "CREATE TABLE u () INHERITS (plain)",
                            "CREATE TABLE u (k int) PARTITION BY HASH (k)",
                            "ALTER TABLE plain ADD CHECK (k > 0) NO INHERIT",
                            "ALTER TABLE t1 ADD CHECK (v > 0)",
                            "ADMIN UPGRADE PARTITIONS")) {
                assertThat(SessionScriptTest.answer(session, sql).getFirst())
                        .as(sql)
                        .startsWith("ERROR 0A000");
            }
            node.setClusterVersion(3);
            assertThat(SessionScriptTest.answer(session, "ALTER TABLE t1 ADD CHECK (v > 1)"))
                    .hasSize(2)
                    .last()
                    .asString()
                    .startsWith("ERROR 23514");
            SessionScriptTest.answer(session, "UPDATE t SET v = 2");
            assertThat(SessionScriptTest.answer(session, "ALTER TABLE t1 ADD CHECK (v > 1)"))
                    .hasSize(2)
                    .last()
                    .isEqualTo("ALTER TABLE");
            assertThat(SessionScriptTest.answer(session, "SELECT * FROM t"))
                    .containsExactly("k|v", "1|2");
            assertThat(SessionScriptTest.answer(session, "INSERT INTO t VALUES (1, 0)").getFirst())
                    .startsWith("ERROR 23514");
        }
    }
}
