package io.quorate.server.cli.shell;

import com.ibm.icu.lang.UCharacter;
import com.ibm.icu.lang.UProperty;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The rows of a result, and their layout in lines as psql's. NULL is the empty string.
record ResultTable(List<Column> columns, List<List<String>> rows) {
    private static final int TAB_STOP = 8;

    /// The most that a column is padded to, so that one long value does not widen all rows.
    private static final int PADDING_MAX = 1_000;

    record Column(String name, boolean isNumber) {}

    /// Lays the rows out in columns. A `+` marks a value that goes on in the next line.
    Stream<String> aligned() {
        List<String> names = columns.stream().map(Column::name).toList();
        int[] widths = new int[columns.size()];
        Stream.concat(Stream.of(names), rows.stream())
                .forEach(row -> {
                    for (int i = 0; i < widths.length; i++) {
                        for (String line : linesOf(row.get(i))) {
                            widths[i] = Math.clamp(width(line), widths[i], PADDING_MAX);
                        }
                    }
                });
        String rule =
                IntStream.of(widths)
                        .mapToObj(width -> "-".repeat(width + 2))
                        .collect(Collectors.joining("+"));
        Stream<String> head = Stream.concat(layOut(names, widths, true), Stream.of(rule));
        Stream<String> body = rows.stream().flatMap(row -> layOut(row, widths, false));
        return Stream.concat(Stream.concat(head, body), Stream.of(count(), ""));
    }

    /// Gives each value a line of its own, after its column's name.
    Stream<String> expanded() {
        int[] widths = {
            columns.stream().mapToInt(column -> width(printable(column.name()))).max().orElse(0), 0
        };
        ResultTable pairs =
                new ResultTable(List.of(new Column("", false), new Column("", false)), List.of());
        Stream<String> body =
                IntStream.range(0, rows.size())
                        .boxed()
                        .mapMulti((number, lines) -> {
                            lines.accept("-[ RECORD " + (number + 1) + " ]-");
                            for (int i = 0; i < columns.size(); i++) {
                                List<String> pair =
                                        List.of(columns.get(i).name(), rows.get(number).get(i));
                                pairs.layOut(pair, widths, false).forEach(lines);
                            }
                        });
        return Stream.concat(body, Stream.of(count(), ""));
    }

    private String count() {
        return rows.size() == 1 ? "(1 row)" : "(" + rows.size() + " rows)";
    }

    private Stream<String> layOut(List<String> row, int[] widths, boolean isHeading) {
        List<List<String>> cells = row.stream().map(ResultTable::linesOf).toList();
        int height = cells.stream().mapToInt(List::size).max().orElse(0);
        List<String> lines = new ArrayList<>();
        for (int level = 0; level < height; level++) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < widths.length; i++) {
                List<String> cell = cells.get(i);
                String text = level < cell.size() ? cell.get(level) : "";
                int gap = Math.max(0, widths[i] - width(text));
                int before = isHeading ? gap / 2 : columns.get(i).isNumber() ? gap : 0;
                line.append(i == 0 ? " " : "| ").repeat(' ', before).append(text);
                line.repeat(' ', gap - before).append(level + 1 < cell.size() ? '+' : ' ');
            }
            lines.add(line.toString().stripTrailing());
        }
        return lines.stream();
    }

    private static List<String> linesOf(String value) {
        List<String> lines = new ArrayList<>();
        for (String line : printable(value).split("\n", -1)) {
            String[] parts = line.split("\t", -1);
            StringBuilder spaced = new StringBuilder(parts[0]);
            for (int i = 1; i < parts.length; i++) {
                spaced.repeat(' ', TAB_STOP - width(parts[i - 1]) % TAB_STOP).append(parts[i]);
            }
            lines.add(spaced.toString());
        }
        return lines;
    }

    /// Escapes the control characters other than tab and line feed, which a terminal would obey.
    static String printable(String text) {
        StringBuilder shown = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (!Character.isISOControl(c) || c == '\n' || c == '\t') {
                shown.append(c);
            } else {
                shown.append(
                        c == '\r' ? "\\r" : (c < 0x80 ? "\\x%02X" : "\\u%04X").formatted((int) c));
            }
        }
        return shown.toString();
    }

    /// The cells of a terminal that a line takes.
    static int width(String line) {
        return line.codePoints().map(c -> c < 0x80 ? 1 : widthOf(c)).sum();
    }

    private static int widthOf(int character) {
        return switch (Character.getType(character)) {
            case Character.NON_SPACING_MARK, Character.ENCLOSING_MARK, Character.FORMAT -> 0;
            default ->
                    switch (UCharacter.getIntPropertyValue(character, UProperty.EAST_ASIAN_WIDTH)) {
                        case UCharacter.EastAsianWidth.WIDE, UCharacter.EastAsianWidth.FULLWIDTH ->
                                2;
                        default -> 1;
                    };
        };
    }
}
