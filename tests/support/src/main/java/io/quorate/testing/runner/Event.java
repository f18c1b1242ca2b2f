package io.quorate.testing.runner;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// A message from a test JVM to the runner. It is one line of the JVM's output, among those that the tests print.
public record Event(Kind kind, List<String> fields) {
    /// The system property that is true in a JVM whose output the runner reads.
    public static final String LISTENING = "quorate.runner";

    private static final String MARK = "@quorate-test\t";

    /// Each constant lists its fields.
    public enum Kind {
        /// The position of the module in the request, the class, and the minutes that it needs.
        FOUND,
        /// The test method that begins.
        STARTED,
        /// None. The test method is over, and so are its seeds.
        ENDED,
        /// How many seeds repeat what the test has run so far.
        DRAWN,
        /// The one seed that repeats the test's failure.
        BLAMED,
        /// The class, the name and the milliseconds of the test whose result comes next.
        TIMED,
        /// The class of the exception behind the next failure, and whether it is a failed assertion.
        THROWN,
        /// One line of the stack trace of the next failure.
        TRACE,
        /// None.
        PASSED,
        /// The test and the reason.
        SKIPPED,
        /// The test and the message. The runner appends the property that selects its seeds, or an empty text.
        FAILED,
        /// None. The request is over.
        DONE,
        /// The JVM's exit status. The runner adds this event itself.
        EXITED
    }

    public static Event of(Kind kind, String... fields) {
        return new Event(kind, List.of(fields));
    }

    /// Also finds an event behind output that did not end its line.
    static Optional<Event> parse(String line) {
        int start = line.indexOf(MARK);
        if (start < 0) {
            return Optional.empty();
        }
        List<String> parts = List.of(line.substring(start + MARK.length()).split("\t", -1));
        return Optional.of(
                new Event(Kind.valueOf(parts.getFirst()), parts.subList(1, parts.size())));
    }

    public String line() {
        return fields.stream()
                .map(field -> "\t" + field.replaceAll("\\s+", " "))
                .collect(Collectors.joining("", MARK + kind, ""));
    }

    String field(int index) {
        return fields.get(index);
    }
}
