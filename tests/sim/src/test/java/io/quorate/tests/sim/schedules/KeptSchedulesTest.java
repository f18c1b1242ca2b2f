package io.quorate.tests.sim.schedules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.quorate.sql.compare.PostgresServer;
import io.quorate.tests.sim.locks.PostgresDatabase;
import io.quorate.tests.sim.schedules.Explanation.Match;
import io.quorate.tests.sim.schedules.Judgement.Failure;
import io.quorate.tests.sim.schedules.Judgement.Pass;
import io.quorate.tests.sim.schedules.Schedule.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/// Replays the scripts of schedules that have failed, against the oracle of [SchedulesTest].
class KeptSchedulesTest {
    /// Begins the line that marks an expected failure. The start of its reason follows.
    private static final String OPEN = "open: ";

    @Test
    void fixedSchedulesPassAndOpenOnesFail() throws IOException, InterruptedException {
        List<Path> files;
        try (Stream<Path> listed = Files.list(ScheduleScript.FOLDER)) {
            files = listed.sorted().toList();
        }
        assertThat(files).isNotEmpty();
        try (PostgresServer server = PostgresServer.start()) {
            Runner postgres = new Runner(new PostgresDatabase(server));
            assertAll(files.stream().<Executable>map(file -> () -> replay(file, postgres)));
        }
    }

    @Test
    void anOpenScheduleMustFailForItsOwnReason() {
        Path file = Path.of("kept.txt");
        Optional<String> open = Optional.of("a wrong row");
        Failure failure = new Failure("a wrong row in t", "");

        check(file, open, failure);
        assertThatThrownBy(() -> check(file, open, new Pass(Match.SAME, false)))
                .hasMessageContaining("passes now");
        assertThatThrownBy(() -> check(file, open, new Failure("a hang", "")))
                .hasMessageContaining("a hang");
        assertThatThrownBy(() -> check(file, Optional.empty(), failure))
                .hasMessageContaining("a wrong row in t");
    }

    @Test
    void textKeepsAllOfAGeneratedSchedule() {
        for (int seed = 0; seed < 200; seed++) {
            Grammar grammar = Features.draw(seed);
            ScheduleScript drawn =
                    new ScheduleScript(seed, grammar.schema, Schedules.candidates(grammar, seed));

            assertThat(withoutIds(ScheduleScript.parse(drawn.text().lines().toList())))
                    .isEqualTo(withoutIds(drawn));
        }
    }

    private static void replay(Path file, Runner postgres) throws IOException {
        List<String> lines = Files.readAllLines(file);
        Optional<String> openReason =
                lines.stream()
                        .filter(line -> line.startsWith(OPEN))
                        .map(line -> line.substring(OPEN.length()))
                        .filter(reason -> !reason.isBlank())
                        .findFirst();
        ScheduleScript script =
                ScheduleScript.parse(
                        lines.stream().filter(line -> !line.startsWith(OPEN)).toList());
        check(file, openReason, script.replay(postgres));
    }

    private static void check(Path file, Optional<String> openReason, Judgement judgement) {
        switch (judgement) {
            case Pass _ ->
                    assertThat(openReason)
                            .as("%s passes now, so remove its line \"%s\"", file, OPEN)
                            .isEmpty();
            case Failure(String reason, String details) -> {
                if (openReason.filter(reason::startsWith).isEmpty()) {
                    throw new AssertionError(file + ": " + reason + "\n" + details);
                }
            }
        }
    }

    private static ScheduleScript withoutIds(ScheduleScript script) {
        return script.with(script.schedules().stream().map(KeptSchedulesTest::withoutIds).toList());
    }

    private static Schedule withoutIds(Schedule schedule) {
        return new Schedule(
                schedule.sessions(),
                schedule.steps().stream()
                        .map(step ->
                                new Step(
                                        0,
                                        step.session(),
                                        step.transaction(),
                                        step.kind(),
                                        step.sql(),
                                        step.undo()))
                        .toList());
    }
}
