package io.quorate.testing.runner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Writes the results of one class in the XML format of Maven Surefire.
final class JunitXml {
    private final StringBuilder cases = new StringBuilder();
    private int tests;
    private int failures;
    private int errors;
    private int skipped;

    private JunitXml() {}

    /// Writes `TEST-CLASS.xml` into the folder.
    ///
    /// @param runs all runs of the class so far, such as the usual one and those of its failed seeds
    static void write(Path folder, List<Result> runs) throws IOException {
        JunitXml xml = new JunitXml();
        runs.forEach(xml::addRun);
        String className = runs.getFirst().suite().className();
        Files.writeString(
                folder.resolve("TEST-" + className + ".xml"),
                String.format(
                        Locale.ROOT,
                        """
                        <?xml version="1.0" encoding="UTF-8"?>
                        <testsuite name="%s" time="%s" tests="%d" errors="%d" skipped="%d" failures="%d">
                        %s</testsuite>
                        """,
                        escaped(className),
                        seconds(runs.stream().mapToLong(run -> run.time().toMillis()).sum()),
                        xml.tests,
                        xml.errors,
                        xml.skipped,
                        xml.failures,
                        xml.cases));
    }

    private void addRun(Result run) {
        List<Event> details = new ArrayList<>();
        for (Event event : run.events()) {
            switch (event.kind()) {
                case TIMED, THROWN, TRACE -> details.add(event);
                case PASSED, SKIPPED, FAILED -> {
                    addCase(run, event, details);
                    details.clear();
                }
                case FOUND, STARTED, ENDED, DRAWN, BLAMED, DONE, EXITED -> {}
            }
        }
    }

    private void addCase(Result run, Event outcome, List<Event> details) {
        // A crash or a hang has no details, and its event names the test.
        Event timed =
                details.stream()
                        .filter(each -> each.kind() == Event.Kind.TIMED)
                        .findFirst()
                        .orElseGet(() ->
                                Event.of(
                                        Event.Kind.TIMED,
                                        run.suite().className(),
                                        outcome.field(0).replaceFirst(".*#", ""),
                                        "0"));
        List<String> name = new ArrayList<>(run.suite().properties());
        name.addFirst(timed.field(1));
        tests++;
        cases.append(
                "  <testcase name=\"%s\" classname=\"%s\" time=\"%s\">"
                        .formatted(
                                escaped(String.join(" ", name)),
                                escaped(timed.field(0)),
                                seconds(Long.parseLong(timed.field(2)))));
        if (outcome.kind() == Event.Kind.SKIPPED) {
            skipped++;
            cases.append("<skipped message=\"%s\"/>".formatted(escaped(outcome.field(1))));
        } else if (outcome.kind() == Event.Kind.FAILED) {
            addFailure(run, outcome, details);
        }
        cases.append("</testcase>\n");
    }

    /// Surefire calls a failed assertion a failure, and anything else an error.
    private void addFailure(Result run, Event failure, List<Event> details) {
        String type = "";
        boolean isAssertion = false;
        StringBuilder text = new StringBuilder();
        for (Event detail : details) {
            if (detail.kind() == Event.Kind.THROWN) {
                type = detail.field(0);
                isAssertion = Boolean.parseBoolean(detail.field(1));
            } else if (detail.kind() == Event.Kind.TRACE) {
                text.append(detail.field(0)).append('\n');
            }
        }
        text.append("Repeat: tests/run ").append(run.argumentsToRepeat(failure));
        if (isAssertion) {
            failures++;
        } else {
            errors++;
        }
        String element = isAssertion ? "failure" : "error";
        cases.append(
                "<%s message=\"%s\" type=\"%s\">%s</%s>"
                        .formatted(
                                element,
                                escaped(failure.field(1)),
                                escaped(type),
                                escaped(text.toString()),
                                element));
    }

    private static String seconds(long millis) {
        return String.format(Locale.ROOT, "%.3f", millis / 1e3);
    }

    /// Escapes markup, and replaces the characters that XML cannot hold.
    private static String escaped(String text) {
        return text.replaceAll(
                        "[^\\t\\n\\x20-\\x{D7FF}\\x{E000}-\\x{FFFD}\\x{10000}-\\x{10FFFF}]", "?")
                .replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;");
    }
}
