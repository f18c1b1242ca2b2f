package io.quorate.sql.parse.ast.kind;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The functions of SQL/JSON. As in PostgreSQL 15, their names are no keywords, and so are free for users' objects.
public enum SqlJson {
    JSON,
    JSON_ARRAY,
    JSON_ARRAYAGG,
    JSON_EXISTS,
    JSON_OBJECT,
    JSON_OBJECTAGG,
    JSON_QUERY,
    JSON_SCALAR,
    JSON_SERIALIZE,
    JSON_TABLE,
    JSON_VALUE;

    private static final Map<String, SqlJson> BY_NAME =
            Stream.of(values())
                    .collect(Collectors.toUnmodifiableMap(SqlJson::sqlName, each -> each));

    /// `FORMAT JSON [ENCODING …]`.
    public enum Format {
        NONE,
        JSON,
        UTF8,
        UTF16,
        UTF32
    }

    /// Whether JSON_QUERY puts its items into an array.
    public enum Wrapper {
        UNSPECIFIED,
        WITHOUT,
        CONDITIONAL,
        UNCONDITIONAL
    }

    /// Whether JSON_QUERY keeps the quotes of a string.
    public enum Quotes {
        UNSPECIFIED,
        KEEP,
        OMIT
    }

    /// The result of ON EMPTY or ON ERROR.
    public enum Behavior {
        ERROR,
        NULL,
        TRUE,
        FALSE,
        UNKNOWN,
        EMPTY_ARRAY,
        EMPTY_OBJECT,
        DEFAULT;

        public String sql() {
            return name().replace('_', ' ');
        }
    }

    /// Null for the name of another function.
    public static @Nullable SqlJson named(List<String> name) {
        return name.size() == 1 || (name.size() == 2 && name.getFirst().equals("pg_catalog"))
                ? BY_NAME.get(name.getLast())
                : null;
    }

    public String sqlName() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// Whether its inputs are keys and values in turn.
    public boolean makesObject() {
        return this == JSON_OBJECT || this == JSON_OBJECTAGG;
    }

    public boolean makesArray() {
        return this == JSON_ARRAY || this == JSON_ARRAYAGG;
    }

    public boolean isAggregate() {
        return this == JSON_ARRAYAGG || this == JSON_OBJECTAGG;
    }
}
