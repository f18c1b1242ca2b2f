package io.quorate.sql.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The partitions of cluster version 2, which share the storage of their table, are converted whole.
///
/// `old-data/NAME.out` has the answers of a build that read those partitions without converting them.
final class SharedPartitionsTest {
    private static final String TABLES =
            "SELECT oid::regclass::text FROM pg_class WHERE oid >= 16384 AND relkind IN ('r', 'p', 'v') ORDER BY 1";

    private static final List<String> CATALOG =
            List.of(
                    "SELECT oid::regclass::text, relkind, relowner::regrole, relacl, pg_get_expr(relpartbound, oid), pg_get_partkeydef(oid), pg_get_viewdef(oid) FROM pg_class WHERE oid >= 16384 AND relkind IN ('r', 'p', 'v') ORDER BY 1",
                    "SELECT inhrelid::regclass::text, inhparent::regclass FROM pg_inherits ORDER BY 1",
                    "SELECT pg_get_indexdef(indexrelid), indisvalid FROM pg_index ORDER BY 1",
                    "SELECT conrelid::regclass::text, conname, conislocal, pg_get_constraintdef(oid) FROM pg_constraint ORDER BY 1, 2",
                    "SELECT table_name, column_name, data_type, is_nullable, column_default FROM information_schema.columns WHERE table_schema = 'public' ORDER BY 1, ordinal_position",
                    "SELECT objoid::regclass::text, objsubid, description FROM pg_description WHERE objoid >= 16384 AND classoid = 'pg_class'::regclass ORDER BY 1, 2");

    @ParameterizedTest
    @ValueSource(strings = {"partitions", "attach-detach", "partition-indexes", "only", "tree"})
    void tablesSurviveTheUpgrade(String name) {
        LoneNode node = new LoneNode();
        OldData.load(name, node.store(), node);
        try (Session session = openUpgraded(node)) {
            assertThat(String.join("\n", everything(session)) + "\n")
                    .isEqualTo(OldData.resource(name + ".out"));
        }
    }

    /// On a busy machine, the upgrade outlasts the wait of one login.
    private static Session openUpgraded(LoneNode node) {
        while (true) {
            try {
                return node.engine().open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of());
            } catch (QuorateException refused) {
                if (!refused.message().contains("is being upgraded")) {
                    throw refused;
                }
            }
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
}
