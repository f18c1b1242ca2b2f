package io.quorate.tests.sim.schedules;

import io.quorate.tests.sim.schedules.Schedule.Kind;
import io.quorate.tests.sim.schedules.Schedule.Settings;
import io.quorate.tests.sim.schedules.Schedule.Step;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Holds all that repeats a failure without the grammar, and converts it to and from text.
/// `docs/internals/testing.md` has the notation.
///
/// An interleaving script does not serve here: it demands one recorded outcome, and lacks the kinds
/// and undo statements with which the [Oracle] searches for the others.
///
/// @param schedules run in turn on one new cluster; those before the last only prepare its state
record ScheduleScript(long clusterSeed, Schema schema, List<Schedule> schedules) {
    /// The scripts that the default tier replays.
    static final Path FOLDER = Path.of("src/test/resources/schedules");

    private static final String SCHEDULE = "== schedule";
    private static final String OPTIMISTIC = ", optimistic";
    private static final Pattern SESSION = Pattern.compile("[a-d]");
    private static final Pattern STEP = Pattern.compile("([a-d])(\\d+) ([a-z]+)");

    /// Judges the schedules on a new cluster. Returns the first failure, or else the last pass.
    Judgement replay(Runner postgres) {
        try (Comparison comparison = new Comparison(postgres, schema, clusterSeed)) {
            for (Schedule earlier : schedules.subList(0, schedules.size() - 1)) {
                if (comparison.judge(earlier) instanceof Judgement.Failure failure) {
                    return failure;
                }
            }
            return comparison.judge(schedules.getLast());
        }
    }

    ScheduleScript with(List<Schedule> others) {
        return new ScheduleScript(clusterSeed, schema, others);
    }

    ScheduleScript with(Schema other) {
        return new ScheduleScript(clusterSeed, other, schedules);
    }

    String text() {
        List<String> lines = new ArrayList<>();
        lines.add("cluster: " + clusterSeed);
        lines.add("tables: " + String.join(", ", schema.tables()));
        schema.definitions().forEach(sql -> lines.add("setup: " + sql));
        schema.placement().forEach(sql -> lines.add("split: " + sql));
        schema.inserts().forEach(sql -> lines.add("rows: " + sql));
        schema.probes().forEach(sql -> lines.add("probe: " + sql));
        for (Schedule schedule : schedules) {
            lines.add("\n" + SCHEDULE);
            addLines(schedule, lines);
        }
        return String.join("\n", lines) + "\n";
    }

    private static void addLines(Schedule schedule, List<String> lines) {
        for (int session = 0; session < schedule.sessions().size(); session++) {
            Settings settings = schedule.sessions().get(session);
            if (!settings.equals(Settings.DEFAULT)) {
                String mode = settings.isOptimistic() ? OPTIMISTIC : "";
                lines.add(History.name(session) + ": " + settings.isolation() + mode);
            }
        }
        for (Step step : schedule.steps()) {
            String kind = step.kind().name().toLowerCase(Locale.ROOT);
            lines.add(
                    History.name(step.session())
                            + step.transaction()
                            + " "
                            + kind
                            + ": "
                            + step.sql());
            if (!step.undo().isEmpty()) {
                lines.add("undo: " + step.undo());
            }
        }
    }

    /// Reads the lines of a [text][#text]. Steps get new ids, in the order of their turns.
    static ScheduleScript parse(List<String> lines) {
        List<List<Line>> sections = new ArrayList<>();
        sections.add(new ArrayList<>());
        for (String line : lines) {
            if (line.equals(SCHEDULE)) {
                sections.add(new ArrayList<>());
            } else if (!line.isBlank() && !line.startsWith("#")) {
                sections.getLast().add(Line.parse(line));
            }
        }
        long clusterSeed = 0;
        Schema schema = Schema.empty();
        for (Line line : sections.removeFirst()) {
            switch (line.key) {
                case "cluster" -> clusterSeed = Long.parseLong(line.value);
                case "tables" -> schema.tables().addAll(List.of(line.value.split(", ", -1)));
                case "setup" -> schema.definitions().add(line.value);
                case "split" -> schema.placement().add(line.value);
                case "rows" -> schema.inserts().add(line.value);
                case "probe" -> schema.probes().add(line.value);
                default -> throw new IllegalArgumentException("not part of a schema: " + line);
            }
        }
        return new ScheduleScript(
                clusterSeed, schema, sections.stream().map(ScheduleScript::parseSchedule).toList());
    }

    private static Schedule parseSchedule(List<Line> lines) {
        List<Settings> sessions =
                new ArrayList<>(Collections.nCopies(Runner.SESSIONS, Settings.DEFAULT));
        List<Step> steps = new ArrayList<>();
        for (Line line : lines) {
            Matcher step = STEP.matcher(line.key);
            if (step.matches()) {
                int session = step.group(1).charAt(0) - 'a';
                int transaction = Integer.parseInt(step.group(2));
                Kind kind = Kind.valueOf(step.group(3).toUpperCase(Locale.ROOT));
                steps.add(new Step(steps.size(), session, transaction, kind, line.value, ""));
            } else if (line.key.equals("undo")) {
                steps.add(steps.removeLast().withUndo(line.value));
            } else if (SESSION.matcher(line.key).matches()) {
                sessions.set(
                        line.key.charAt(0) - 'a',
                        new Settings(
                                line.value.replace(OPTIMISTIC, ""),
                                line.value.endsWith(OPTIMISTIC)));
            } else {
                throw new IllegalArgumentException("not part of a schedule: " + line);
            }
        }
        return new Schedule(sessions, steps);
    }

    private record Line(String key, String value) {
        static Line parse(String text) {
            String[] parts = text.split(": ", 2);
            if (parts.length < 2) {
                throw new IllegalArgumentException("no colon in the line: " + text);
            }
            return new Line(parts[0], parts[1]);
        }
    }
}
