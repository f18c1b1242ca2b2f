package io.quorate.testing.runner;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CoreTest {
    private static final String TEXT =
            """
            [build] 100 s
            [a] 10 s   # A comment.
            omit Slow Slower
            only Seeded#invariant* -Dquorate.seeds=1
            only Seeded#planted
            [b] 20 s
            """;

    private static final List<Suite> CLASSES =
            List.of(
                    suite("a", "p.Fast"),
                    suite("a", "p.NotSlow"),
                    suite("a", "p.Seeded"),
                    suite("a", "p.Slow"),
                    suite("a", "p.Slower"),
                    suite("b", "p.Slow"));

    @Test
    void aClassRunsWholeInTheCoreOrInTheRest() {
        Core core = parse(TEXT);
        assertThat(core.select(CLASSES))
                .map(suite -> suite.title() + suite.properties())
                .containsExactly(
                        "a Fast[]",
                        "a NotSlow[]",
                        "a Seeded#invariant*[-Dquorate.seeds=1]",
                        "a Seeded#planted[]",
                        "b Slow[]");
        assertThat(core.selectRest(CLASSES))
                .map(suite -> suite.title() + suite.properties())
                .containsExactly("a Seeded[]", "a Slow[]", "a Slower[]");
    }

    @Test
    void aRuleWithoutItsClassIsRefusedOnlyIfItsModuleRuns() {
        Core core = parse(TEXT + "omit Renamed");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> core.select(CLASSES))
                .withMessageContaining("Renamed is no test");
        assertThatIllegalArgumentException().isThrownBy(() -> core.selectRest(CLASSES));
        assertThat(core.select(CLASSES.subList(0, 5))).hasSize(4);
    }

    @Test
    void aWrongLineOrAMissingBudgetIsRefused() {
        for (String text :
                List.of(
                        TEXT + "omit",
                        TEXT + "omit Slow#method",
                        TEXT + "only Slow Slower",
                        TEXT + "skip Slow",
                        TEXT + "[c] 1 s",
                        TEXT + "[a] 1 s",
                        "omit Slow\n" + TEXT,
                        TEXT.replace("[b] 20 s", ""))) {
            assertThatIllegalArgumentException()
                    .as(text)
                    .isThrownBy(() -> parse(text))
                    .withMessageStartingWith(Core.FILE);
        }
    }

    @Test
    void onlyTheBareCommandMeansTheCore() {
        assertThat(options().tier()).isEqualTo(Options.Tier.CORE);
        assertThat(options("--shard", "1/2").tier()).isEqualTo(Options.Tier.CORE);
        assertThat(options("core", "a").tier()).isEqualTo(Options.Tier.CORE);
        for (String word : List.of("all", "a", "Slow", "-Dquorate.full=true")) {
            assertThat(options(word).tier()).as(word).isEqualTo(Options.Tier.ALL);
        }
        assertThat(options().repeatsFailedSeeds()).isFalse();
        assertThat(options("rest").repeatsFailedSeeds()).isTrue();
    }

    @Test
    void theSummaryMarksAnExceededBudget(@TempDir Path folder) throws IOException {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        Report report =
                new Report(
                        new PrintStream(printed, true, UTF_8),
                        folder.resolve("times.tsv"),
                        folder,
                        parse(TEXT).budgets());
        report.addBuild(Duration.ofSeconds(99));
        report.printSummary();
        assertThat(printed.toString(UTF_8)).containsPattern("99.0 s  build +budget 100 s");
        report.addBuild(Duration.ofSeconds(2));
        report.printSummary();
        assertThat(printed.toString(UTF_8))
                .containsPattern("101.0 s  build +OVER its budget of 100 s");
    }

    private static Options options(String... arguments) {
        return Options.parse(List.of(arguments), List.of("a", "b"));
    }

    private static Core parse(String text) {
        return Core.parse(text.lines().toList(), List.of("a", "b"));
    }

    private static Suite suite(String module, String name) {
        return new Suite(
                new TestModule(module, Path.of(module), List.of(), "", ""),
                name,
                List.of(),
                Duration.ZERO);
    }
}
