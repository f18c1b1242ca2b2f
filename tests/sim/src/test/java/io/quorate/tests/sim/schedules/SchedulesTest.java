package io.quorate.tests.sim.schedules;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.compare.PostgresServer;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.testing.Tier;
import io.quorate.tests.sim.LostNotices;
import io.quorate.tests.sim.locks.PostgresDatabase;
import io.quorate.tests.sim.slices.SliceChanges;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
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
    private final Ceilings passes = new Ceilings();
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
        int total = passes.total() + failedSeeds.size();
        assertThat(total).as("schedules run").isPositive();
        System.out.printf("%d schedules, %d with waits: %s%n", total, withWaits, passes);
        assertThat(failedSeeds).as("failed seeds").isEmpty();
        // The ceilings hold for the whole grammar, not for the schemas that have one feature.
        if (schemas.pattern().isEmpty()) {
            passes.judge();
        }
        if (schemas.pattern().isEmpty() && total >= 4 * SEEDS_PER_SCHEMA) {
            assertThat(withReferenceTables).as("schedules with reference tables").isPositive();
        }
        lostNotices.judge(first == 0 && schemas.pattern().isEmpty() ? 4 : 40);
        slices.judge(first == 0 && total >= 4 * SEEDS_PER_SCHEMA ? 1 : SliceChanges.FAULT_RUNS_MIN);
    }

    /// Runs `first` and the following seeds of its schema, and returns the next seed.
    private OptionalLong runOnOneSchema(Runner postgres, long first, Seeds seeds)
            throws IOException {
        long schemaSeed = first / SEEDS_PER_SCHEMA;
        Grammar grammar = Features.draw(schemaSeed);
        if (!schemas.matcher(grammar.schema.script()).find()) {
            return seeds.draw();
        }
        OptionalLong next = OptionalLong.of(first);
        try (Comparison comparison = Comparison.ofGenerated(postgres, grammar.schema, schemaSeed)) {
            for (;
                    next.isPresent() && next.getAsLong() / SEEDS_PER_SCHEMA == schemaSeed;
                    next = seeds.draw()) {
                long seed = next.getAsLong();
                if (seed % SEEDS_PER_PROGRESS_LINE == 0) {
                    System.out.printf("before seed %d: %s%n", seed, passes);
                }
                Schedule schedule = comparison.choose(Schedules.candidates(grammar, seed));
                withReferenceTables += grammar.schema.hasReferenceTables() ? 1 : 0;
                switch (comparison.judge(schedule)) {
                    case Judgement.Pass pass -> {
                        passes.add(pass.explanation());
                        withWaits += pass.waited() ? 1 : 0;
                    }
                    case Judgement.Failure failure ->
                            report(
                                    seed,
                                    ScheduleShrinker.shrink(
                                            postgres, comparison, failure, !keepsGoing));
                }
            }
            slices = slices.plus(comparison.sliceChanges());
            lostNotices.add(comparison.lostNotices());
        }
        return next;
    }

    /// Reports the script of a failed seed. The long tier also keeps it for [KeptSchedulesTest].
    private void report(long seed, String script) throws IOException {
        String report = "# -Dquorate.seed=" + seed + "\n" + script;
        if (Tier.isLong()) {
            Files.writeString(ScheduleScript.FOLDER.resolve("seed-" + seed + ".txt"), report);
        }
        if (!keepsGoing) {
            throw new AssertionError(report);
        }
        System.out.println(report);
        failedSeeds.add(seed);
    }
}
