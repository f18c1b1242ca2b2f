package io.quorate.tests.sim.locality;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.tests.sim.locks.SimulatedDatabase;
import io.quorate.tests.sim.locks.SimulatedDatabase.Session;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A transaction stays open while slices split and their leaders move. Rows have 100 KiB, and a trigger locks and writes
/// another tenant's row.
@Scaled
class LockedSlicesTest {
    private static final String SCHEMA =
            """
            CREATE TABLE tenants (id int PRIMARY KEY, changes int, body text)
            CREATE TABLE files (tenant int REFERENCES tenants, id int, body text, PRIMARY KEY (tenant, id))
            INSERT INTO tenants SELECT i, 0 FROM generate_series(1, 4) i
            INSERT INTO files SELECT 2, i, repeat(md5(i::text), 3200) FROM generate_series(1, 3) i
            CREATE FUNCTION mirror() RETURNS trigger LANGUAGE plpgsql AS 'DECLARE seen int;BEGIN \
            SELECT changes INTO seen FROM tenants WHERE id = 4 FOR UPDATE;\
            UPDATE tenants SET changes = seen + 1, body = new.body WHERE id = 4;RETURN new;END'
            CREATE TRIGGER mirror AFTER UPDATE ON files FOR EACH ROW EXECUTE FUNCTION mirror()
            """;
    private static final String APPEND =
            "UPDATE files SET body = body || '%s' WHERE tenant = 2 AND id = %d";
    private static final String STATE =
            "SELECT replace(f.body, repeat(md5(f.id::text), 3200), '-'), t.changes, t.body = f.body FROM files f, tenants t WHERE t.id = 4 ORDER BY f.id";

    private final SimulatedDatabase database = new SimulatedDatabase(Seeds.single(1));
    private final Session open = database.connect(0);
    private final Session rival = database.connect(1);
    private final Session operator = database.connect(2);

    @BeforeEach
    void create() {
        SCHEMA.lines().forEach(statement -> run(operator, statement));
    }

    @AfterEach
    void close() {
        assertThat(database.world().halts()).isEmpty();
        database.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"})
    void locksAndWritesFollowTheirSlices(String level) {
        run(open, "BEGIN ISOLATION LEVEL " + level + "; " + APPEND.formatted("a", 1));
        run(open, "SELECT FROM files WHERE tenant = 2 AND id = 3 FOR UPDATE");
        rival.send(APPEND.formatted("r", 2));
        assertThat(rival.isDone()).isFalse();

        run(operator, "ALTER TABLE tenants SPLIT AT (2), (3), (4)");
        lead(2, 2);
        lead(4, 3);
        run(open, APPEND.formatted("b", 3));
        run(operator, "ALTER TABLE files SPLIT AT (2, 3)");
        lead(2, 3);
        lead(4, 2);
        assertThat(rival.endsWithin(Duration.ofSeconds(4))).as("the rival got the lock").isFalse();
        run(open, APPEND.formatted("c", 1));
        assertThat(open.ask(STATE)).isEqualTo("-ac|3|t, -|3|f, -b|3|f");
        assertThat(operator.ask(STATE)).isEqualTo("-|0|NULL, -|0|NULL, -|0|NULL");

        run(open, "COMMIT");
        assertThat(rival.answer()).isEmpty();
        assertThat(operator.ask(STATE)).isEqualTo("-ac|4|f, -r|4|t, -b|4|f");
        assertThat(operator.ask("ADMIN CHECK TABLE files")).isEmpty();
    }

    private void lead(int tenant, int node) {
        run(operator, "ALTER TABLE tenants TRANSFER LEADER OF (%d) TO %d".formatted(tenant, node));
        run(operator, "ALTER TABLE files TRANSFER LEADER OF (%d) TO %d".formatted(tenant, node));
    }

    private static void run(Session session, String statements) {
        assertThat(session.ask(statements)).as(statements).doesNotStartWith("ERROR");
    }
}
