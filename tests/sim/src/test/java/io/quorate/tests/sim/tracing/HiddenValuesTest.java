package io.quorate.tests.sim.tracing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Promise;
import io.quorate.tests.sim.schema.Scenario;
import io.quorate.tests.sim.schema.Scenario.Connection;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What the records and the history leave out of statements and keys.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class HiddenValuesTest {
    private static final String ALWAYS = "_history('-infinity', 'infinity')";

    private final Scenario scenario = new Scenario();
    private Connection operator;

    @BeforeAll
    void start() {
        operator = scenario.connect(1);
        for (var node : scenario.cluster().running()) {
            scenario.world.run(
                    node.env(), () -> scenario.engine(node.id().value()).startHistory(() -> false));
        }
    }

    @AfterAll
    void close() {
        scenario.close();
    }

    @Test
    void anOwnerSeesNoKeyThatForcedPoliciesHide() {
        operator.run(
                "CREATE ROLE app; CREATE TABLE t (k text PRIMARY KEY, n int); ALTER TABLE t OWNER TO app");
        operator.run("ALTER TABLE t ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY");
        operator.run("INSERT INTO t VALUES ('secret', 0)");
        operator.run("BEGIN; UPDATE t SET n = 1 WHERE k = 'secret'");
        Promise<String> waiting = scenario.connect(2).startBlocked("UPDATE t SET n = 2");
        operator.run("COMMIT");
        scenario.promptly(waiting);
        scenario.world.runFor(Duration.ofSeconds(2));
        Connection owner = scenario.connect(3);
        owner.run("SET ROLE app");

        for (String keys :
                new String[] {"key FROM quorate_contention", "first_key FROM quorate_key_range"}) {
            assertThat(operator.query("SELECT " + keys + ALWAYS)).contains("t/secret");
            assertThat(owner.query("SELECT " + keys + ALWAYS)).doesNotContain("secret", "ERROR");
        }
        assertThat(owner.query("SELECT max(inserts) FROM quorate_table" + ALWAYS)).isEqualTo("1");
    }

    @Test
    void aVeryWideKeyIsNotPadded() {
        operator.run("CREATE TABLE wide (k char(5000) PRIMARY KEY)");
        operator.run("INSERT INTO wide VALUES ('a')");
        scenario.world.runFor(Duration.ofSeconds(2));

        assertThat(
                        operator.query(
                                "SELECT max(last_key) FROM quorate_key_range"
                                        + ALWAYS
                                        + " WHERE table_name = 'wide'"))
                .isEqualTo("wide/a");
    }

    @Test
    void theBoundOfAScanGivesNoTextWithAZeroByte() {
        operator.run("CREATE TABLE words (k text PRIMARY KEY)");
        operator.run("SELECT * FROM words WHERE k > 'a'");
        scenario.world.runFor(Duration.ofSeconds(2));

        assertThat(operator.query("SELECT last_key FROM quorate_key_range" + ALWAYS))
                .contains("words/")
                .doesNotContain("\0");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "SELECT login('ann', secret') | SELECT login($1,",
                "SELECT 'ann, 'secret words' | SELECT $1",
                "SELECT 1;SELEC 2 | ``",
                "SELECT '😀😀😀', name FROM FROM | SELECT $1, name FROM"
            })
    void aMalformedStatementEndsAtItsMistake(String sql, String recorded) {
        assertThat(operator.query(sql)).contains("42601");

        assertThat(
                        operator.query(
                                "SELECT '<' || query || '>' FROM quorate_internal.slow_statements WHERE sqlstate = '42601' ORDER BY id DESC LIMIT 1"))
                .isEqualTo("<" + recorded + ">");
    }
}
