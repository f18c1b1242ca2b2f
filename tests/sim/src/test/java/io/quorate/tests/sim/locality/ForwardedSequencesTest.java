package io.quorate.tests.sim.locality;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.sim.locality.Shop.Placement;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The values of `currval` and `lastval` on their way to a delegate and back.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ForwardedSequencesTest {
    /// More than a request has values of `currval`.
    private static final int SEQUENCES = 33;

    private final Shop shop = Shop.empty(Placement.FAR);

    ForwardedSequencesTest() {
        shop.runElsewhere(
                IntStream.range(0, SEQUENCES)
                        .mapToObj(i -> "c" + i + " serial")
                        .collect(joining(", ", "CREATE TABLE wide (", ")")));
        shop.runElsewhere("CREATE TABLE narrow (id serial PRIMARY KEY)");
        shop.runElsewhere("CREATE SEQUENCE ticket START 700");
        shop.runElsewhere("INSERT INTO wide DEFAULT VALUES");
        shop.ask("SELECT * FROM wide, narrow");
        shop.place(List.of(), Placement.FAR);
    }

    @AfterEach
    void resetSession() {
        shop.ask("ROLLBACK");
        shop.ask("DISCARD ALL");
    }

    @AfterAll
    void close() {
        shop.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyValueThatAStatementDrawsComesBack(boolean isInBlock) {
        shop.ask("SELECT nextval('wide_c0_seq')");
        shop.ask(isInBlock ? "BEGIN" : "ROLLBACK");

        String drawn = askForwarded("INSERT INTO wide DEFAULT VALUES RETURNING c0");

        assertThat(shop.ask("SELECT currval('wide_c0_seq')")).containsExactly(drawn);
        assertThat(shop.ask("SELECT max(currval('wide_c0_seq')) FROM wide")).containsExactly(drawn);
    }

    @Test
    void aDelegateSeesTheSessionsValuesForOneRequest() {
        String query = "SELECT max(currval('ticket')), max(lastval()) FROM wide";
        shop.ask("SELECT nextval('narrow_id_seq'), nextval('ticket')");
        assertThat(askForwarded(query)).isEqualTo("700|700");
        assertThat(shop.ask("SELECT lastval()")).containsExactly("700");

        String drawn = askForwarded("INSERT INTO narrow DEFAULT VALUES RETURNING lastval()");
        assertThat(shop.ask("SELECT max(id) FROM narrow")).containsExactly(drawn);
        assertThat(askForwarded(query)).isEqualTo("700|" + drawn);

        shop.ask("DISCARD SEQUENCES");
        assertThat(shop.failureOf("SELECT max(currval('ticket')) FROM wide")).isEqualTo("55000");
    }

    /// Repeats a statement until it is forwarded, and returns the row of that run.
    private String askForwarded(String statement) {
        long before = shop.counter("quorate_sql_forwarded_total");
        for (int run = 0; run < 20; run++) {
            String row = shop.ask(statement).getFirst();
            if (shop.counter("quorate_sql_forwarded_total") > before) {
                return row;
            }
        }
        throw new AssertionError("never forwarded: " + statement);
    }
}
