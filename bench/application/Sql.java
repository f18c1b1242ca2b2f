import java.time.OffsetDateTime;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;

/// A statement with a question mark for each value.
record Sql(String text, List<Object> values) {
    /// Joins statements into one text, which pgjdbc sends as a pipeline with a single Sync.
    static Sql pipeline(List<Sql> statements) {
        return new Sql(
                statements.stream().map(Sql::text).collect(Collectors.joining("; ")),
                statements.stream().flatMap(sql -> sql.values().stream()).toList());
    }

    /// The statement with its values as literals.
    String withLiterals() {
        var result = new StringBuilder();
        int from = 0;
        for (Object value : values) {
            int mark = text.indexOf('?', from);
            result.append(text, from, mark).append(literal(value));
            from = mark + 1;
        }
        return result.append(text, from, text.length()).toString();
    }

    private static String literal(Object value) {
        return switch (value) {
            case Number number -> number.toString();
            case OffsetDateTime time -> "'" + time + "'::timestamptz";
            case UUID[] ids ->
                    Arrays.stream(ids)
                            .map(id -> "'" + id + "'::uuid")
                            .collect(Collectors.joining(",", "ARRAY[", "]"));
            default -> "'" + value.toString().replace("'", "''") + "'";
        };
    }
}
