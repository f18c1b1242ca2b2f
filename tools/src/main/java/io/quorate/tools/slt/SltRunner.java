package io.quorate.tools.slt;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Runs the records of a file in order over one connection in autocommit. What they create stays.
public final class SltRunner {
    private static final int VALUES_SHOWN = 8;
    private static final long SLOW_MILLIS = 1000;

    private final Connection connection;
    private final int failuresKept;
    private final @Nullable Long splitSeed;

    /// Owns nothing: the connection stays open.
    ///
    /// @param splitSeed if set, all tables of the current schema are split at random and checked
    public SltRunner(Connection connection, int failuresKept, @Nullable Long splitSeed) {
        this.splitSeed = splitSeed;
        this.connection = connection;
        this.failuresKept = failuresKept;
    }

    /// Runs all records, whatever fails, unless the connection is lost. A text with a fault in its
    /// format is not run, and counts as one failure.
    public SltReport run(String file, String text) {
        SltReader.Contents contents = SltReader.read(text);
        if (!contents.faults().isEmpty()) {
            return SltReport.ofBadFile(
                    file, contents.faults().stream().limit(Math.max(1, failuresKept)).toList());
        }
        Run run = new Run();
        run.all(contents.records());
        return new SltReport(
                file, run.passed, run.failed, contents.skipped(), run.failures, run.slow);
    }

    /// The hashes of the first result with a label.
    ///
    /// @param formatted of its values in SQLite's form, which drops digits and characters
    /// @param printed of its values as the server prints them
    private record Labelled(String formatted, String printed) {}

    private final class Run {
        private final Map<String, Labelled> labels = new HashMap<>();
        private final List<SltReport.Failure> failures = new ArrayList<>();
        private final List<SltReport.Slow> slow = new ArrayList<>();
        private long passed;
        private long failed;

        void all(List<SltRecord> records) {
            SltSplits splits = splitSeed == null ? null : new SltSplits(splitSeed);
            SltRecord current = new SltRecord.Statement(null, "", 1);
            try (Statement statement = connection.createStatement()) {
                // The driver would rewrite `{fn …}` and the like before the server sees them.
                statement.setEscapeProcessing(false);
                for (SltRecord record : records) {
                    current = record;
                    if (splits != null && record instanceof SltRecord.Query) {
                        splits.beforeQuery(statement);
                    }
                    check(statement, record);
                }
                for (String sql : splits == null ? List.<String>of() : splits.checks(statement)) {
                    check(statement, new SltRecord.Statement(null, sql, current.line()));
                }
            } catch (SQLException error) {
                fail(current, "the rest of the file did not run: " + describe(error));
            }
        }

        private void check(Statement statement, SltRecord record) throws SQLException {
            long start = System.nanoTime();
            String failure = failureOf(statement, record);
            if (failure == null) {
                passed++;
            } else {
                fail(record, failure);
            }
            long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
            if (millis >= SLOW_MILLIS) {
                slow.add(new SltReport.Slow(record.line(), record.sql(), millis));
            }
        }

        private void fail(SltRecord record, String reason) {
            failed++;
            if (failures.size() < failuresKept) {
                failures.add(new SltReport.Failure(record.line(), record.sql(), reason));
            }
        }

        /// Returns why a record fails, or null. Throws if the connection is lost.
        private @Nullable String failureOf(Statement statement, SltRecord record)
                throws SQLException {
            try {
                return switch (record) {
                    case SltRecord.Statement each -> execute(statement, each);
                    case SltRecord.Query each -> query(statement, each);
                    case SltRecord.Failing each -> {
                        statement.execute(each.sql());
                        yield "an error was expected";
                    }
                };
            } catch (SQLException error) {
                if (connection.isClosed() || String.valueOf(error.getSQLState()).startsWith("08")) {
                    throw error;
                }
                if (record instanceof SltRecord.Failing failing) {
                    return failing.error().matches(error)
                            ? null
                            : "the error \""
                                    + failing.error().written()
                                    + "\" expected, "
                                    + describe(error)
                                    + " came";
                }
                return describe(error);
            }
        }

        private @Nullable String query(Statement statement, SltRecord.Query record)
                throws SQLException {
            SltRows result;
            try (ResultSet rows = statement.executeQuery(record.sql())) {
                result = SltRows.read(rows, record.types());
            }
            int columns = result.names().size();
            if (!record.types().isEmpty() && columns != record.types().length()) {
                return record.types().length() + " columns expected, " + columns + " came";
            }
            SltRecord.Sort sort = Objects.requireNonNullElse(record.sort(), SltRecord.Sort.NOSORT);
            // Newer engines write I for any value, and mostly name no order.
            boolean coerces = record.sort() != null;
            List<String> values =
                    SltValues.of(result, sort, cell -> SltValues.format(cell, coerces));
            List<String> expected = record.expected();
            if (expected != null && record.hasNames()) {
                if (expected.isEmpty() || !result.hasNames(expected.getFirst())) {
                    return "the first expected line does not name the columns " + result.names();
                }
                expected = expected.subList(1, expected.size());
            }
            String mismatch = expected == null ? null : compare(expected, values, result, sort);
            if (mismatch != null || record.label() == null) {
                return mismatch;
            }
            Labelled now =
                    new Labelled(
                            SltValues.hash(values),
                            SltValues.hash(SltValues.of(result, sort, SltRows.Cell::shown)));
            Labelled first = labels.computeIfAbsent(record.label(), _ -> now);
            String before = expected == null ? first.printed() : first.formatted();
            String after = expected == null ? now.printed() : now.formatted();
            return before.equals(after)
                    ? null
                    : "label " + record.label() + " had " + before + " before, now " + after;
        }
    }

    private static @Nullable String execute(Statement statement, SltRecord.Statement record)
            throws SQLException {
        boolean hasRows = statement.execute(record.sql());
        Long expected = record.count();
        if (expected == null) {
            return null;
        }
        // Of several statements, the last one counts.
        long count = 0;
        while (hasRows || statement.getLargeUpdateCount() >= 0) {
            count =
                    hasRows
                            ? SltRows.read(statement.getResultSet(), "").rows().size()
                            : statement.getLargeUpdateCount();
            hasRows = statement.getMoreResults();
        }
        return count == expected ? null : expected + " rows expected, " + count + " came";
    }

    /// @param values the result in SQLite's form
    private static @Nullable String compare(
            List<String> expected, List<String> values, SltRows result, SltRecord.Sort sort) {
        boolean hashed =
                expected.size() == 1 && expected.getFirst().contains(" values hashing to ");
        if (hashed) {
            String hash = SltValues.hash(values);
            return hash.equals(expected.getFirst())
                    ? null
                    : expected.getFirst() + " expected, " + hash + " came: " + shown(values);
        }
        return expected.equals(values) || result.matches(expected, sort)
                ? null
                : shown(expected)
                        + " expected, "
                        + shown(SltValues.of(result, sort, SltRows.Cell::shown))
                        + " came";
    }

    private static String shown(List<String> values) {
        return values.size() <= VALUES_SHOWN
                ? values.toString()
                : values.subList(0, VALUES_SHOWN)
                        + " and "
                        + (values.size() - VALUES_SHOWN)
                        + " more";
    }

    private static String describe(SQLException error) {
        return error.getSQLState() + " " + error.getMessage();
    }
}
