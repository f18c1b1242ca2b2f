package io.quorate.sql.catalog.part;

import org.jspecify.annotations.Nullable;

/// Marks expressions and queries from descriptors older than version 12, which hold names and untyped
/// literals. The mark is an SQL comment, so the text still parses; it stays until the text is bound.

public final class UnboundText {
    private static final String MARK = "/*unbound*/";

    private UnboundText() {}

    public static String mark(String sql) {
        return MARK + sql;
    }

    public static boolean isMarked(@Nullable String sql) {
        return sql != null && sql.startsWith(MARK);
    }
}
