package io.quorate.tests.sim.mixed;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// What the clients of an [AuditRun] sent and were told, and its comparison with what the triggers recorded.
final class AuditHistory {
    private static final String NO_ROW = "null";

    enum Outcome {
        COMMITTED,
        ABORTED,
        UNKNOWN
    }

    /// One statement. It counts as aborted until a commit is requested for it.
    static final class Change {
        final int number;
        String statement = "";

        /// The rows that it wrote or deleted; null for a cascade, or if the answer was lost.
        @Nullable List<String> rows;

        private Outcome outcome = Outcome.ABORTED;
        private List<Change> transaction = List.of();

        private Change(int number) {
            this.number = number;
        }

        @Override
        public String toString() {
            return "change %d, %s: %s".formatted(number, outcome, statement);
        }
    }

    /// Every version of a row differs from all others, since it holds the number of its change.
    private record Entry(int change, String before, String after) {
        String row() {
            return after.equals(NO_ROW) ? before : after;
        }

        /// A deferred trigger cannot tell which statement deleted its row.
        Entry asDeferred() {
            return new Entry(after.equals(NO_ROW) ? 0 : change, before, after);
        }
    }

    private final List<Change> changes = new ArrayList<>();

    Change newChange() {
        changes.add(new Change(changes.size() + 1));
        return changes.getLast();
    }

    void end(List<Change> transaction, Outcome outcome) {
        for (Change change : transaction) {
            change.outcome = outcome;
            change.transaction = transaction;
        }
    }

    /// @param audit rows of trail, change, old row and new row
    /// @param statements rows of change and event
    /// @param table the audited table's rows
    void check(List<String> audit, List<String> statements, List<String> table) {
        List<Entry> entries = trail(audit, "row");
        assertThat(trail(audit, "transition")).containsExactlyInAnyOrderElementsOf(entries);
        assertThat(trail(audit, "deferred"))
                .containsExactlyInAnyOrderElementsOf(
                        entries.stream().map(Entry::asDeferred).toList());
        assertThat(statements).doesNotHaveDuplicates();
        checkChanges(
                entries.stream()
                        .collect(
                                Collectors.groupingBy(
                                        Entry::change,
                                        Collectors.mapping(Entry::row, Collectors.toList()))),
                statements.stream()
                        .map(row -> Integer.valueOf(row.split("\t", -1)[0]))
                        .collect(Collectors.toSet()));
        assertThat(replay(entries)).containsExactlyInAnyOrderElementsOf(table);
    }

    private static List<Entry> trail(List<String> audit, String name) {
        return audit.stream()
                .map(row -> row.split("\t", -1))
                .filter(fields -> fields[0].equals(name))
                .map(fields -> new Entry(Integer.parseInt(fields[1]), fields[2], fields[3]))
                .toList();
    }

    /// @param applied the changes that a statement trigger recorded
    private void checkChanges(Map<Integer, List<String>> audited, Set<Integer> applied) {
        for (Change change : changes) {
            boolean isCommitted =
                    switch (change.outcome) {
                        case COMMITTED -> true;
                        case ABORTED -> false;
                        case UNKNOWN -> applied.contains(change.transaction.getFirst().number);
                    };
            assertThat(applied.contains(change.number)).as("%s", change).isEqualTo(isCommitted);
            List<String> expected = isCommitted ? change.rows : List.of();
            if (expected != null) {
                assertThat(audited.getOrDefault(change.number, List.of()))
                        .as("%s", change)
                        .containsExactlyInAnyOrderElementsOf(expected);
            }
        }
        assertThat(audited).as("changes that wrote rows").hasSizeGreaterThan(1);
    }

    /// Each version of a row is written once, and replaced or deleted at most once. Returns those that remain.
    private static Set<String> replay(List<Entry> entries) {
        Set<String> rows = new TreeSet<>();
        for (Entry entry : entries) {
            if (!entry.after().equals(NO_ROW)) {
                assertThat(rows.add(entry.after())).as("%s is new", entry).isTrue();
            }
        }
        for (Entry entry : entries) {
            if (!entry.before().equals(NO_ROW)) {
                assertThat(rows.remove(entry.before())).as("%s found its row", entry).isTrue();
            }
        }
        return rows;
    }
}
