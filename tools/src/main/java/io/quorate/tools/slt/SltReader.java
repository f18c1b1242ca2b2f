package io.quorate.tools.slt;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/// Reads the records of a file. A record is a few lines up to a blank one; `skipif` and `onlyif`
/// lines before it say for which engines it is; `#` starts a remark.
final class SltReader {
    /// The names of the engine whose records apply.
    private static final Set<String> ENGINE = Set.of("postgresql", "postgres");

    /// Why many records of the SQLite corpus are kept from PostgreSQL, which has taken them since 8.4.
    private static final String OBSOLETE = "requires AS when renaming output columns";

    private static final String MISSING_BLANK = "a blank line is missing before this record";
    private static final String RULE = "----";
    private static final String TYPE_LETTERS = "[BDFIOPRT?]+";
    private static final Pattern TYPES = Pattern.compile(TYPE_LETTERS);
    private static final Pattern BLANKS = Pattern.compile("\\s+");

    /// The first line of a record, as it is found in SQL when the blank line before it is missing.
    private static final Pattern RECORD_START =
            Pattern.compile(
                    "\\s*(statement\\s+(?i:ok|error|count|maybe|notice)|query\\s+(error|"
                            + TYPE_LETTERS
                            + "))(\\s.*)?");

    private final List<String> lines;
    private final List<SltRecord> records = new ArrayList<>();
    private final List<SltReport.Failure> faults = new ArrayList<>();

    /// How many lines have been read, and so the number of the last one.
    private int line;

    private long skipped;
    private boolean applies = true;
    private SltRecord.@Nullable Sort defaultSort;

    /// What a file holds, up to `halt`.
    ///
    /// @param skipped how many records are for other engines
    /// @param faults the places that are not of this format
    record Contents(List<SltRecord> records, long skipped, List<SltReport.Failure> faults) {}

    /// The last line that was read is not of this format.
    private static final class Fault extends Exception {
        Fault(String reason) {
            super(reason, null, false, false);
        }
    }

    /// The lines of a record after its first.
    ///
    /// @param below those after the rule; null without a rule
    private record Body(String sql, @Nullable List<String> below) {}

    private SltReader(String text) {
        lines = text.lines().map(String::stripTrailing).toList();
    }

    static Contents read(String text) {
        SltReader reader = new SltReader(text);
        reader.readAll();
        reader.findUncheckedQueries();
        return new Contents(reader.records, reader.skipped, reader.faults);
    }

    private void readAll() {
        while (line < lines.size()) {
            try {
                directive(lines.get(line++).strip());
            } catch (Fault fault) {
                faults.add(
                        new SltReport.Failure(
                                line, lines.get(line - 1), String.valueOf(fault.getMessage())));
                applies = true;
                while (continues()) {
                    line++;
                }
            }
        }
    }

    /// Adds a fault for each query that has neither a result nor another query with its label.
    private void findUncheckedQueries() {
        Map<String, List<SltRecord.Query>> byLabel = new LinkedHashMap<>();
        for (SltRecord record : records) {
            if (record instanceof SltRecord.Query query && query.label() != null) {
                byLabel.computeIfAbsent(query.label(), _ -> new ArrayList<>()).add(query);
            }
        }
        for (List<SltRecord.Query> queries : byLabel.values()) {
            SltRecord.Query first = queries.getFirst();
            if (queries.size() == 1 && first.expected() == null) {
                faults.add(
                        new SltReport.Failure(
                                first.line(),
                                first.sql(),
                                "the query has no result, and no other has its label"));
            }
        }
    }

    /// Whether another line belongs to the current record.
    private boolean continues() {
        return line < lines.size() && !lines.get(line).isEmpty();
    }

    private void directive(String text) throws Fault {
        int remark = text.indexOf('#');
        List<String> words = List.of(BLANKS.split(remark < 0 ? text : text.substring(0, remark)));
        switch (words.getFirst()) {
            case "" -> {
                return;
            }
            case "skipif" -> {
                applies &= !namesThisEngine(words) || text.contains(OBSOLETE);
                return;
            }
            case "onlyif" -> {
                applies &= namesThisEngine(words);
                return;
            }
            case "halt" -> line = applies ? lines.size() : line;
            // A hash is recognized by its form, and the name of a subtest is a remark.
            case "hash-threshold", "subtest" -> {}
            case "control" -> control(words);
            case "statement", "query" -> {
                SltRecord record = record(text, words);
                if (applies) {
                    records.add(record);
                } else {
                    skipped++;
                }
            }
            default -> throw new Fault("unknown directive \"" + words.getFirst() + "\"");
        }
        applies = true;
    }

    private static boolean namesThisEngine(List<String> words) throws Fault {
        requireWords(words, 2, 2);
        return ENGINE.contains(words.get(1).toLowerCase(Locale.ROOT));
    }

    private void control(List<String> words) throws Fault {
        requireWords(words, 3, 3);
        switch (words.get(1)) {
            case "sortmode" -> defaultSort = applies ? sort(words.get(2)) : defaultSort;
            // Both layouts of a result are always read.
            case "resultmode" -> {}
            default -> throw new Fault("unknown control \"" + words.get(1) + "\"");
        }
    }

    private SltRecord record(String text, List<String> words) throws Fault {
        if (words.size() > 1 && words.get(1).equalsIgnoreCase("error")) {
            return failing(words.size() == 2 ? "" : BLANKS.split(text, 3)[2]);
        }
        return words.getFirst().equals("query") ? query(words) : statement(words);
    }

    private SltRecord failing(String expectation) throws Fault {
        int start = line;
        Body body = body();
        // A query without types, which would make this record fail with a syntax error. In other
        // records the word is left to the server, since it may be a column's name.
        int query = lines.subList(start, line).indexOf("query");
        if (query >= 0 && body.below() != null) {
            line = start + query + 1;
            throw new Fault(MISSING_BLANK);
        }
        try {
            return new SltRecord.Failing(
                    ExpectedError.of(expectation, body.below() == null ? List.of() : body.below()),
                    body.sql(),
                    start);
        } catch (PatternSyntaxException wrong) {
            line = start;
            throw new Fault("the expected error cannot be read: " + wrong.getDescription());
        }
    }

    private SltRecord statement(List<String> words) throws Fault {
        int start = line;
        String form = String.join(" ", words.subList(1, words.size())).toLowerCase(Locale.ROOT);
        if (!form.equals("ok") && !form.matches("count \\d{1,18}")) {
            throw new Fault(
                    "\"statement\" must be followed by \"ok\", \"error\" or \"count\" and a number");
        }
        Body body = body();
        if (body.below() != null && !body.below().isEmpty()) {
            line = start;
            throw new Fault("a statement has no expected result; write \"query\"");
        }
        return new SltRecord.Statement(
                form.equals("ok") ? null : Long.valueOf(words.get(2)), body.sql(), start);
    }

    private SltRecord query(List<String> words) throws Fault {
        int start = line;
        requireWords(words, 1, 4);
        String types = words.size() > 1 ? words.get(1) : "";
        if (!types.isEmpty() && !TYPES.matcher(types).matches()) {
            throw new Fault(
                    "unknown column types \""
                            + types
                            + "\"; the letters are "
                            + TYPE_LETTERS.replaceAll("[\\[\\]+]", ""));
        }
        SltRecord.Sort sort = defaultSort;
        boolean hasNames = false;
        for (String option : words.size() > 2 ? words.get(2).split(",", -1) : new String[0]) {
            if (option.equals("colnames")) {
                hasNames = true;
            } else {
                sort = sort(option);
            }
        }
        String label = words.size() > 3 ? words.get(3) : null;
        Body body = body();
        List<String> expected = body.below() == null && label == null ? List.of() : body.below();
        return new SltRecord.Query(types, sort, hasNames, label, body.sql(), expected, start);
    }

    private static SltRecord.Sort sort(String word) throws Fault {
        return switch (word) {
            case "nosort" -> SltRecord.Sort.NOSORT;
            case "rowsort" -> SltRecord.Sort.ROWSORT;
            case "valuesort" -> SltRecord.Sort.VALUESORT;
            default -> throw new Fault("unknown option \"" + word + "\"");
        };
    }

    /// Reads up to a blank line. A value may begin with `#`, so remarks are left out before the
    /// rule only.
    private Body body() throws Fault {
        List<String> sql = new ArrayList<>();
        List<String> below = null;
        while (continues()) {
            String text = lines.get(line++);
            if (RECORD_START.matcher(text).matches()) {
                throw new Fault(MISSING_BLANK);
            } else if (below != null) {
                below.add(text);
            } else if (text.equals(RULE)) {
                below = new ArrayList<>();
            } else if (!text.startsWith("#")) {
                sql.add(text);
            }
        }
        if (sql.isEmpty()) {
            throw new Fault("the record has no SQL");
        }
        return new Body(String.join("\n", sql), below);
    }

    private static void requireWords(List<String> words, int least, int most) throws Fault {
        if (words.size() < least) {
            throw new Fault("a word is missing after \"" + words.getLast() + "\"");
        }
        if (words.size() > most) {
            throw new Fault(
                    "unknown option \""
                            + String.join(" ", words.subList(most - 1, words.size()))
                            + "\"");
        }
    }
}
