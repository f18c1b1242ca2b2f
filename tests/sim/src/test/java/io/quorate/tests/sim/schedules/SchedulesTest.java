package io.quorate.tests.sim.schedules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.quorate.sql.compare.PostgresServer;
import io.quorate.tests.sim.locks.PostgresDatabase;
import io.quorate.tests.sim.slices.SliceChanges;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Generated schedules of concurrent sessions have an outcome that PostgreSQL can have.
/// `docs/internals/testing.md` has the options.
class SchedulesTest {
    /// Consecutive seeds share a schema and a cluster.
    private static final int SEEDS_PER_SCHEMA = 50;

    private static final int SEEDS_PER_PROGRESS_LINE = 1000;

    private final boolean keepsGoing = Boolean.getBoolean("quorate.keepGoing");
    private final Pattern schemas =
            Pattern.compile(System.getProperty("quorate.schemas", ""), Pattern.DOTALL);
    private final Map<String, Integer> counts = new TreeMap<>();
    private final List<Long> failedSeeds = new ArrayList<>();
    private int withWaits;
    private SliceChanges slices = SliceChanges.NONE;

    @Test
    void outcomesAreThoseOfPostgres() throws IOException, InterruptedException {
        Long only = Long.getLong("quorate.seed");
        long first = only != null ? only : Long.getLong("quorate.first", 0);
        long count =
                only != null
                        ? 1
                        : Long.getLong(
                                "quorate.seeds", Boolean.getBoolean("quorate.full") ? 20_000 : 200);
        try (PostgresServer server =
                PostgresServer.start().orElseGet(() -> abort("PostgreSQL 15 is not installed"))) {
            Runner postgres = new Runner(new PostgresDatabase(server));
            for (long seed = first; seed < first + count; ) {
                long end =
                        Math.min(first + count, (seed / SEEDS_PER_SCHEMA + 1) * SEEDS_PER_SCHEMA);
                runOnOneSchema(postgres, seed, end);
                seed = end;
                if (seed % SEEDS_PER_PROGRESS_LINE == 0) {
                    System.out.printf("seeds %d to %d: %s%n", first, seed - 1, counts);
                }
            }
        }
        int total = counts.values().stream().mapToInt(Integer::intValue).sum();
        assertThat(total).as("schedules run").isPositive();
        System.out.printf("%d schedules, %d with waits: %s%n", total, withWaits, counts);
        assertThat(failedSeeds).as("failed seeds").isEmpty();
        slices.judge(first == 0 && count >= 4 * SEEDS_PER_SCHEMA ? 1 : SliceChanges.FAULT_RUNS_MIN);
    }

    private void runOnOneSchema(Runner postgres, long first, long end) {
        long schemaSeed = first / SEEDS_PER_SCHEMA;
        Grammar grammar = Features.draw(schemaSeed);
        if (!schemas.matcher(grammar.schema.script()).find()) {
            return;
        }
        try (Comparison comparison = new Comparison(postgres, grammar.schema, schemaSeed)) {
            for (long seed = first; seed < end; seed++) {
                Schedule schedule = comparison.choose(Schedules.candidates(grammar, seed));
                Comparison.Verdict verdict = comparison.judge(schedule);
                counts.merge(verdict.passes() ? verdict.reason() : "failed", 1, Integer::sum);
                withWaits += verdict.waited() ? 1 : 0;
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
        }
    }
}
