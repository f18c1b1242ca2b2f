package io.quorate.tests.sim.locality;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.sim.locality.Shop.Placement;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The round trips of routines that draw a sequence value for each row, through a gateway that does not lead.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RoutineSequencesTest {
    private final Shop shop = Shop.empty(Placement.FAR);
    private int tables;

    /// @param first of the first run. A loop then begins on the gateway, which becomes the owner of the sequence
    /// @param later of a run that is sent at once, and finds the sequence without an owner
    private record Costs(long first, long later) {}

    @AfterAll
    void close() {
        shop.close();
    }

    @ParameterizedTest
    @CsvSource({"serial, false", "bigint GENERATED ALWAYS AS IDENTITY, true"})
    void aLoopCostsNoMoreForManyRowsThanForFew(String key, boolean isInBlock) {
        String setup = "CREATE TABLE log# (id " + key + " PRIMARY KEY, item int)";
        String loop =
                "DO 'BEGIN FOR i IN 1..$n LOOP INSERT INTO log# (item) VALUES (i); END LOOP; END'";

        assertSameCosts(setup, isInBlock ? "BEGIN\n" + loop + "\nCOMMIT" : loop);
    }

    @Test
    void anAuditTriggerCostsNoMoreForManyRowsThanForFew() {
        assertSameCosts(
                """
                CREATE TABLE log# (id bigserial PRIMARY KEY, item int)
                CREATE TABLE item# (id int PRIMARY KEY, n int)
                INSERT INTO item# SELECT i, 0 FROM generate_series(1, $n) i
                CREATE FUNCTION audit#() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO log# (item) VALUES (NEW.id); RETURN NEW; END'
                CREATE TRIGGER audit AFTER UPDATE ON item# FOR EACH ROW EXECUTE FUNCTION audit#()
                """,
                "UPDATE item# SET n = n + 1");
    }

    @Test
    void routinesTakeASequenceOverOnlyIfNoOtherNodeDraws() {
        String draws = "DO 'BEGIN FOR i IN 1..10 LOOP PERFORM nextval(''shared''); END LOOP; END'";
        shop.runElsewhere("CREATE SEQUENCE shared");
        shop.runElsewhere(draws);
        shop.ask(draws);
        for (int turn = 0; turn < 4; turn++) {
            shop.runElsewhere(draws);
            assertThat(roundTripsOf(draws)).as("one for each value").isBetween(10L, 12L);
        }
        shop.ask(draws);

        assertThat(roundTripsOf(draws)).isLessThanOrEqualTo(2);
        assertThat(shop.ask("SELECT lastval()")).containsExactly("120");
    }

    private void assertSameCosts(String setup, String work) {
        Costs few = costsOf(setup, work, 30);
        Costs many = costsOf(setup, work, 3_000);

        assertThat(many.first()).isLessThanOrEqualTo(few.first()).isLessThan(50);
        assertThat(many.later()).isLessThanOrEqualTo(few.later()).isLessThan(8);
    }

    /// Both scripts have a statement on each line. `#` makes a name unique, and `$n` is the number of rows.
    private Costs costsOf(String setup, String work, int rows) {
        tables++;
        expand(setup, rows).lines().forEach(shop::runElsewhere);
        Costs costs =
                new Costs(afterIdleTime(expand(work, rows)), afterIdleTime(expand(work, rows)));
        assertThat(
                        shop.ask(
                                expand(
                                        "SELECT count(*) FROM log# WHERE id IN (item, item + $n)",
                                        rows)))
                .as("rows whose keys are in order and without gaps")
                .containsExactly("" + 2 * rows);
        return costs;
    }

    private String expand(String script, int rows) {
        return script.replace("#", "" + tables).replace("$n", "" + rows);
    }

    private long afterIdleTime(String script) {
        shop.place(List.of(), Placement.FAR);
        // The gateway learns the schema and the leader.
        shop.ask("DELETE FROM log" + tables + " WHERE id = 0");
        return roundTripsOf(script);
    }

    private long roundTripsOf(String script) {
        long before = shop.roundTrips();
        script.lines().forEach(shop::ask);
        return shop.roundTrips() - before;
    }
}
