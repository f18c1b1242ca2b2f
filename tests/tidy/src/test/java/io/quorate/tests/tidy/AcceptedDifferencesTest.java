package io.quorate.tests.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks that each difference from PostgreSQL that a test accepts has a name and a reason in
/// `tests/accepted-differences.txt`.
class AcceptedDifferencesTest {
    private static final String SESSIONS = "sql/assembly/src/test/resources/sessions";
    private static final String INTERLEAVINGS = "tests/sim/src/test/resources/interleavings";
    private static final String MESSAGES = "pgwire/src/test/resources/messages/differences.txt";
    private static final String QUERIES =
            "sql/assembly/src/test/resources/io/quorate/sql/compare/known-differences.txt";
    private static final String SCHEDULES =
            "tests/sim/src/test/java/io/quorate/tests/sim/schedules/Difference.java";

    private static final Pattern ENTRY = Pattern.compile("(?m)^([a-z-]+)\n {4}\\S");
    private static final Pattern MARK = Pattern.compile("(?m)^# Ours \\(([a-z-]+)\\)");
    private static final Pattern CONSTANT = Pattern.compile("(?m)^ {4}([A-Z_]+) \\{$");

    @Test
    void theNamesInUseAreThoseWithAReason() throws IOException {
        Set<String> used = new TreeSet<>();
        for (String place : List.of(SESSIONS, INTERLEAVINGS, MESSAGES, QUERIES)) {
            filesIn(place).forEach(file -> used.addAll(matches(MARK, Code.read(file))));
        }
        for (String constant : matches(CONSTANT, Code.read(Code.root().resolve(SCHEDULES)))) {
            used.add(constant.toLowerCase(Locale.ROOT).replace('_', '-'));
        }
        String entries = Code.read(Code.root().resolve("tests/accepted-differences.txt"));
        assertThat(used).containsExactlyInAnyOrderElementsOf(matches(ENTRY, entries));
    }

    @Test
    void everyAcceptedAnswerHasAName() throws IOException {
        assertThat(unnamed(SESSIONS, "\n\n", "(?m)^# Ours")).isEmpty();
        assertThat(unnamed(INTERLEAVINGS, "\n(?===)", "(?m)^ +ours")).isEmpty();
        assertThat(unnamed(MESSAGES, "\n\n", "(?m)^----")).isEmpty();
        assertThat(unnamed(QUERIES, "\n\n", "(?m)^[^#]")).isEmpty();
    }

    /// Returns the blocks of the files that accept a difference and have no mark.
    private static List<String> unnamed(String place, String separator, String acceptance)
            throws IOException {
        Pattern accepts = Pattern.compile(acceptance);
        List<String> accepting = new ArrayList<>();
        for (Path file : filesIn(place)) {
            Pattern.compile(separator)
                    .splitAsStream(Code.read(file))
                    .filter(block -> accepts.matcher(block).find())
                    .forEach(block -> accepting.add(file.getFileName() + "\n" + block));
        }
        assertThat(accepting).as(place).isNotEmpty();
        return accepting.stream().filter(block -> !MARK.matcher(block).find()).toList();
    }

    private static List<Path> filesIn(String place) throws IOException {
        try (Stream<Path> files = Files.walk(Code.root().resolve(place))) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }

    private static List<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1)).toList();
    }
}
