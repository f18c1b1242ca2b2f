package io.quorate.tests.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.internal.PartialRestore.Selection;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Large objects come back with their database, with their owners, privileges and comments.
class LargeObjectRestoreTest {
    private static final String FIRST = QuorateSql.DATABASE;

    @TempDir private Path directory = Path.of("");

    @Test
    void fromBackupsTemplatesAndThePast() {
        try (BackupCluster source = new BackupCluster(1, 0)) {
            source.client(() -> {
                source.sql(
                        "CREATE ROLE ann; CREATE ROLE bob; SET ROLE ann; SELECT lo_from_bytea(1, 'one'), lo_create(2)");
                source.backup(directory, false, Duration.ofHours(1));
                source.sql(
                        "SELECT lo_put(1, 3, ' more'), lo_unlink(2); GRANT SELECT ON LARGE OBJECT 1 TO bob; COMMENT ON LARGE OBJECT 1 IS 'note'");
                source.sql("CREATE DATABASE made TEMPLATE quorate");
                source.backup(directory, true, Duration.ZERO);
                source.sql("DROP DATABASE made; FLASHBACK DATABASE made TO BEFORE DROP");
                source.sql("FLASHBACK DATABASE quorate AS OF SYSTEM TIME '-1ms' RENAME TO past");
                expectObjects(source, "made", "past");
                assertThatThrownBy(() -> source.sql("DROP OWNED BY bob; DROP ROLE bob"))
                        .hasMessageContaining("some objects depend on it");
                return true;
            });
        }
        try (BackupCluster target = new BackupCluster(2, 1)) {
            target.client(() -> {
                target.restore(directory, null);
                expectObjects(target, FIRST, "made");
                target.sql("ALTER ROLE ann RENAME TO eve");
                Selection made = new Selection("made", null, "copy", null);
                assertThatThrownBy(() -> target.restorePart(directory, null, made))
                        .hasMessageContaining("role \"ann\" does not exist");
                target.sql("CREATE ROLE ann");
                target.restorePart(directory, null, made);
                expectObjects(target, "copy");
                return true;
            });
        }
    }

    private static void expectObjects(BackupCluster cluster, String... databases) {
        for (String database : databases) {
            assertThat(
                            cluster.sql(
                                    0,
                                    database,
                                    "SELECT concat_ws(' ', lomowner::regrole, lomacl, encode(lo_get(oid), 'escape'), obj_description(oid, 'pg_largeobject')) FROM pg_largeobject_metadata"))
                    .as(database)
                    .containsExactly("ann {ann=rw/ann,bob=r/ann} one more note");
        }
    }
}
