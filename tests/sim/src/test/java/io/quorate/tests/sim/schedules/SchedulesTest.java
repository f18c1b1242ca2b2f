package io.quorate.tests.sim.schedules;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.compare.PostgresServer;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.tests.sim.LostNotices;
import io.quorate.tests.sim.locks.PostgresDatabase;
import io.quorate.tests.sim.slices.SliceChanges;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Generated schedules of concurrent sessions have an outcome that PostgreSQL can have.
/// `docs/internals/testing.md` has the options.
@Scaled
class SchedulesTest {
    /// Consecutive seeds share a schema and a cluster.
    private static final int SEEDS_PER_SCHEMA = 50;

    private static final int SEEDS_PER_PROGRESS_LINE = 1000;

    private final boolean keepsGoing = Boolean.getBoolean("quorate.keepGoing");
    private final Pattern schemas =
            Pattern.compile(System.getProperty("quorate.schemas", ""), Pattern.DOTALL);
    private final Map<String, Integer> counts = new TreeMap<>();
    private final List<Long> failedSeeds = new ArrayList<>();
    private final LostNotices.Total lostNotices = new LostNotices.Total();
    private int withWaits;
    private int withReferenceTables;
    private SliceChanges slices = SliceChanges.NONE;

    @Test
    void outcomesAreThoseOfPostgres() throws IOException, InterruptedException {
        Seeds seeds = Seeds.of(200, 20_000);
        long first = seeds.draw().orElseThrow();
        try (PostgresServer server = PostgresServer.start()) {
            Runner postgres = new Runner(new PostgresDatabase(server));
            for (OptionalLong next = OptionalLong.of(first); next.isPresent(); ) {
                next = runOnOneSchema(postgres, next.getAsLong(), seeds);
            }
        }
        int total = counts.values().stream().mapToInt(Integer::intValue).sum();
        assertThat(total).as("schedules run").isPositive();
        System.out.printf("%d schedules, %d with waits: %s%n", total, withWaits, counts);
        assertThat(failedSeeds).as("failed seeds").isEmpty();
        if (schemas.pattern().isEmpty() && total >= 4 * SEEDS_PER_SCHEMA) {
            assertThat(withReferenceTables).as("schedules with reference tables").isPositive();
        }
        lostNotices.judge(first == 0 && schemas.pattern().isEmpty() ? 4 : 40);
        slices.judge(first == 0 && total >= 4 * SEEDS_PER_SCHEMA ? 1 : SliceChanges.FAULT_RUNS_MIN);
    }

    /// Runs `first` and the following seeds of its schema, and returns the next seed.
    private OptionalLong runOnOneSchema(Runner postgres, long first, Seeds seeds) {
        long schemaSeed = first / SEEDS_PER_SCHEMA;
        Grammar grammar = Features.draw(schemaSeed);
        if (!schemas.matcher(grammar.schema.script()).find()) {
            return seeds.draw();
        }
        OptionalLong next = OptionalLong.of(first);
        try (Comparison comparison = new Comparison(postgres, grammar.schema, schemaSeed)) {
            for (;
                    next.isPresent() && next.getAsLong() / SEEDS_PER_SCHEMA == schemaSeed;
                    next = seeds.draw()) {
                long seed = next.getAsLong();
                if (seed % SEEDS_PER_PROGRESS_LINE == 0) {
                    System.out.printf("before seed %d: %s%n", seed, counts);
                }
                Schedule schedule = comparison.choose(Schedules.candidates(grammar, seed));
                Comparison.Verdict verdict = comparison.judge(schedule);
                counts.merge(verdict.passes() ? verdict.reason() : "failed", 1, Integer::sum);
                withWaits += verdict.waited() ? 1 : 0;
                withReferenceTables += grammar.schema.hasReferenceTables() ? 1 : 0;
                if (!verdict.passes()) {
                    String report =
                            "# -Dquorate.seed=%d: %s%n%s"
                                    .formatted(
                                            seed,
                                            verdict.reason(),
                                            comparison
                                                    .shrink(schedule, verdict, !keepsGoing)
                                                    .script());
                    if (!keepsGoing) {
                        throw new AssertionError(report);
                    }
                    System.out.println(report);
                    failedSeeds.add(seed);
                }
            }
            slices = slices.plus(comparison.sliceChanges());
            lostNotices.add(comparison.lostNotices());
        }
        return next;
    }
}
