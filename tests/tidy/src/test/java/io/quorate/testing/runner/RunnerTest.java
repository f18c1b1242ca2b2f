package io.quorate.testing.runner;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.testing.DefaultTier;
import io.quorate.testing.LongTier;
import io.quorate.testing.Seeds;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPath;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.w3c.dom.Document;

class RunnerTest {
    private static final Duration DAY = Duration.ofDays(1);
    private static final TestModule MODULE =
            new TestModule(
                    "samples",
                    Path.of("."),
                    List.of("-XX:TieredStopAtLevel=1", "-Dsamples=on"),
                    "",
                    System.getProperty("java.class.path"));

    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    private final PrintStream out = new PrintStream(printed, true, UTF_8);
    private final Path directory;
    private final Report report;

    RunnerTest(@TempDir Path directory) {
        this.directory = directory;
        report = new Report(out, directory.resolve("times.tsv"), directory, Map.of());
    }

    @EnabledIfSystemProperty(named = "samples", matches = "on")
    static class Sample {
        static IntStream seeds() {
            return Seeds.of(3, 3).ints();
        }

        @DefaultTier
        @ParameterizedTest
        @MethodSource("seeds")
        void failsOnce(int seed) {
            System.out.print("output without a line end");
            assertThat(seed).isNotEqualTo(1);
        }

        @Test
        void skips() {
            Assumptions.abort("for a reason");
        }

        @Test
        @LongTier
        void exits() {
            System.exit((int) Seeds.single(0));
        }

        @Test
        @LongTier
        void throwsMarkup() {
            throw new IllegalStateException("<a href=\"&\"> \0 ]]>");
        }

        @Test
        @LongTier
        void startsABusyChild() throws Exception {
            new ProcessBuilder("bash", "-c", CpuMeterTest.BUSY).start().waitFor();
        }

        @TestFactory
        @LongTier
        List<DynamicTest> makesNothing() {
            return List.of();
        }
    }

    @Test
    void theSummaryHasCountsReasonsAndARepeatCommand() throws Exception {
        assertThat(run(List.of(), DAY, ""))
                .contains("#skips: for a reason", "#failsOnce'\n", "Slowest classes")
                .endsWith("2 passed, 1 failed, 1 skipped\n");
        assertThat(report.hasFailures()).isTrue();
    }

    @Test
    void aClassHasOneXmlReportWithAllItsRuns() throws Exception {
        String sample = Sample.class.getName();
        Suite otherSeed = suite(sample + "#failsOnce").withProperties(List.of("-Dquorate.seed=5"));
        List<Suite> suites =
                Stream.of("#skips", "#failsOnce", "#throwsMarkup", "#exits")
                        .map(method -> suite(sample + method))
                        .collect(Collectors.toCollection(ArrayList::new));
        suites.addFirst(otherSeed);
        run(List.of(Suite.LONG_FORM), DAY, suites);

        Document xml =
                DocumentBuilderFactory.newInstance()
                        .newDocumentBuilder()
                        .parse(directory.resolve("TEST-" + sample + ".xml").toFile());
        XPath path = XPathFactory.newInstance().newXPath();
        assertThat(path.evaluate("concat(/*/@tests, /*/@failures, /*/@errors, /*/@skipped)", xml))
                .isEqualTo("7121");
        assertThat(path.evaluate("count(/testsuite/testcase[@time >= 0])", xml)).isEqualTo("7");
        assertThat(path.evaluate("sum(//testcase/@time) > 0", xml)).isEqualTo("true");
        assertThat(path.evaluate("//testcase[1]/@classname", xml)).isEqualTo(sample);
        assertThat(path.evaluate("//testcase[1]/@name", xml))
                .isEqualTo("failsOnce [1] seed=5 -Dquorate.seed=5");
        assertThat(path.evaluate("//*[@name='skips']/skipped/@message", xml))
                .isEqualTo("for a reason");
        assertThat(path.evaluate("//*[@name='failsOnce [2] seed=1']/failure", xml))
                .contains("Sample.failsOnce(RunnerTest.java:", "Repeat: tests/run ");
        assertThat(path.evaluate("//*[@name='throwsMarkup']/error/@message", xml))
                .endsWith("<a href=\"&\"> ? ]]>");
        assertThat(path.evaluate("//*[@name='exits']/error/@message", xml)).contains("exited");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void theTimesOfAClassIncludeItsChildProcesses() throws Exception {
        report.addBuild(Duration.ofHours(1));
        String summary = run(List.of(Suite.LONG_FORM), DAY, "#skips", "#startsABusyChild");
        assertThat(summary).containsPattern("3600.0 s  build\n.* s  samples\n +36.* s  total\n");
        List<String> rows = Files.readAllLines(directory.resolve("times.tsv"));
        assertThat(rows).hasSize(4);
        String[] last = rows.getLast().split("\t", -1);
        assertThat(last).startsWith("samples", Sample.class.getName() + "#startsABusyChild");
        assertThat(1e3 * Double.parseDouble(last[5])).isGreaterThan(0.9 * CpuMeterTest.BUSY_MILLIS);
    }

    @Test
    void aStarInAMethodMatchesAnyText() throws Exception {
        assertThat(Options.parse(List.of("A#s*p*"), List.of()).tests()).containsExactly("A#s*p*");
        assertThat(run(List.of(), DAY, "#s*p*", "#kip*"))
                .contains("no test of this tier has that name")
                .endsWith("0 passed, 1 failed, 1 skipped\n");
    }

    @Test
    void theShardsTogetherHaveEachSuiteOnce() {
        List<Suite> suites = IntStream.range(0, 10).mapToObj(i -> suite("T" + i)).toList();
        for (int count : List.of(1, 3, 10, 11)) {
            List<Suite> dealt = new ArrayList<>();
            for (int number = 1; number <= count; number++) {
                Options options =
                        Options.parse(List.of("all", "--shard", number + "/" + count), List.of());
                assertThat(options.repeatsFailedSeeds()).as("runs the failed seeds").isTrue();
                List<Suite> shard = options.shard().select(suites);
                assertThat(shard).hasSizeBetween(10 / count, Math.ceilDiv(10, count));
                dealt.addAll(shard);
            }
            assertThat(dealt).containsExactlyInAnyOrderElementsOf(suites);
        }
    }

    @Test
    void seedsHoldForOneSuiteOfASharedJvm() throws Exception {
        Suite usual = suite(Sample.class.getName() + "#failsOnce");
        Suite other = usual.withProperties(List.of("-Dquorate.first=5", "-Dquorate.seeds=4"));
        assertThat(other.sharesJvmWith(usual)).isTrue();
        assertThat(run(List.of(), DAY, List.of(other, usual)))
                .endsWith("6 passed, 1 failed, 0 skipped\n");
    }

    @Test
    void theQuickTierLeavesOutTaggedTests() throws Exception {
        assertThat(run(List.of("quick"), DAY, "")).endsWith("0 passed, 0 failed, 1 skipped\n");
        assertThat(report.hasFailures()).isFalse();
    }

    @Test
    void anExitOrAnUnknownNameFailsAndTheRunGoesOn() throws Exception {
        assertThat(run(List.of(Suite.LONG_FORM), DAY, "#exits", "#skips", "#misspelled"))
                .contains("its JVM exited with status 0", "no test of this tier has that name")
                .endsWith("0 passed, 2 failed, 1 skipped\n");
    }

    @Test
    void aSuiteWithoutProgressFails() throws Exception {
        assertThat(run(List.of(), Duration.ZERO, "#skips")).contains("no progress for", "1 failed");
    }

    @Test
    void aFactoryWithoutTestsFails() throws Exception {
        assertThat(run(List.of(Suite.LONG_FORM), DAY, "#makesNothing"))
                .contains("made no test", "1 failed");
    }

    @Test
    void aCrashIsRepeatedWithItsSeeds() throws Exception {
        Suite suite =
                suite(Sample.class.getName() + "#exits")
                        .withProperties(List.of("-Dquorate.first=7", "-Dquorate.turn=5"));
        assertThat(run(List.of(Suite.LONG_FORM), DAY, List.of(suite)))
                .contains("status 7", "#exits' -Dquorate.first=7 -Dquorate.seeds=1\n");
    }

    @Test
    void seedsBelongToTheMethodThatDrewThem() {
        SuiteProgress progress = new SuiteProgress(suite("A"));
        Event failure = Event.of(Event.Kind.FAILED, "A#m", "wrong");
        Stream.of(
                        Event.of(Event.Kind.DRAWN, "9"),
                        Event.of(Event.Kind.DRAWN, "1"),
                        failure,
                        Event.of(Event.Kind.BLAMED, "4"),
                        failure,
                        Event.of(Event.Kind.ENDED),
                        failure)
                .forEach(progress::add);
        assertThat(progress.events())
                .map(event -> event.field(2))
                .containsExactly("-Dquorate.seeds=9", "-Dquorate.seed=4", "");
    }

    @Test
    void aDeletedResourceLeavesTheBuild() throws IOException {
        List<String> kept =
                List.of(
                        "src/main/java/A.java",
                        "src/main/resources/kept",
                        "target/classes/kept",
                        "target/classes/A.class");
        List<String> stale = List.of("target/classes/gone", "target/a.jar");
        for (String name : Stream.concat(kept.stream(), stale.stream()).toList()) {
            Files.createDirectories(directory.resolve(name).getParent());
            Files.createFile(directory.resolve(name));
        }
        Build.deleteStaleResources(directory);
        assertThat(kept).allMatch(name -> Files.exists(directory.resolve(name)));
        assertThat(stale).noneMatch(name -> Files.exists(directory.resolve(name)));
    }

    @Test
    void wrongArgumentsAreRefused() {
        for (String line :
                List.of(
                        "long",
                        "long soon",
                        "quik",
                        "sql/engin",
                        "--fast",
                        "--shard",
                        "--shard 0/2",
                        "--shard 3/2",
                        "--shard 1/2 --shard 2/2",
                        "long 5 --shard 1/2",
                        "quick all",
                        "core BankSimTest",
                        "rest -Dquorate.seed=1",
                        "A*")) {
            assertThatIllegalArgumentException()
                    .as(line)
                    .isThrownBy(
                            () -> Options.parse(List.of(line.split(" ")), List.of("sql/engine")));
        }
    }

    @Test
    void theLongTierResumesWithFailuresAndUnfinishedSuites() throws IOException {
        Path file = directory.resolve("journal");
        FailedSeeds failed = new FailedSeeds(Files.createFile(directory.resolve("seeds")));
        List<Suite> suites =
                List.of(
                        suite("A"),
                        suite("B"),
                        suite("C"),
                        new Suite(MODULE, "Soak", List.of(), DAY.multipliedBy(2)));
        Schedule first = new LongSchedule(suites, DAY, new Journal(file, "old"), failed);
        Suite before = runNext(first, Event.of(Event.Kind.PASSED));
        runNext(first, Event.of(Event.Kind.FAILED, "B#m", "wrong", "-Dquorate.seed=7"));
        assertThat(first.next(Optional.empty()).map(Suite::name)).contains("C");
        Files.writeString(file, "a line that was cut\toff", StandardOpenOption.APPEND);

        Journal journal = new Journal(file, "new");
        journal.printCoverage(suites, out);
        assertThat(printed.toString(UTF_8))
                .contains(
                        "Not run since old (1):\n  samples A",
                        "Failed at old (1):\n  samples B",
                        "Never run to the end (2)",
                        "0 of 4");
        assertThat(failed.read())
                .containsExactly(List.of("B#m", Suite.LONG_FORM, "-Dquorate.seed=7"));

        Schedule second = new LongSchedule(suites, DAY, journal, failed);
        for (String name : List.of("B", "C", "A", "B")) {
            Suite suite = runNext(second, Event.of(Event.Kind.PASSED));
            assertThat(suite.name()).isEqualTo(name);
            assertThat(suite.properties().equals(before.properties()))
                    .as("%s has its former seeds", name)
                    .isEqualTo(name.equals("C"));
        }
        new Journal(file, "new").printCoverage(suites, out);
        assertThat(printed.toString(UTF_8)).contains("3 of 4 suites have passed at new");
    }

    private Suite runNext(Schedule schedule, Event outcome) throws IOException {
        Suite suite = schedule.next(Optional.empty()).orElseThrow();
        schedule.finish(
                new Result(suite, List.of(outcome), Duration.ZERO, Duration.ZERO, true, directory));
        return suite;
    }

    private String run(List<String> arguments, Duration limit, String... methods) throws Exception {
        return run(
                arguments,
                limit,
                Stream.of(methods).map(method -> suite(Sample.class.getName() + method)).toList());
    }

    private String run(List<String> arguments, Duration limit, List<Suite> suites)
            throws Exception {
        new WorkerPool(
                        new FixedSchedule(suites, 1, limit),
                        Options.parse(arguments, List.of()),
                        report,
                        directory)
                .run(1);
        report.printSummary();
        return printed.toString(UTF_8);
    }

    private static Suite suite(String name) {
        return new Suite(MODULE, name, List.of(), Duration.ZERO);
    }
}
