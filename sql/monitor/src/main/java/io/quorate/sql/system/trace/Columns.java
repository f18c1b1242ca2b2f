package io.quorate.sql.system.trace;

import io.quorate.sql.catalog.SystemView.SystemColumn;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Builds the columns of a view, and converts their values.
final class Columns {
    private final List<SystemColumn> columns = new ArrayList<>();

    Columns add(SqlType type, String... names) {
        for (String name : names) {
            columns.add(new SystemColumn(name, type, false));
        }
        return this;
    }

    List<SystemColumn> list() {
        return List.copyOf(columns);
    }

    /// To the microsecond.
    static double millis(long nanos) {
        return Math.round(nanos / 1e3) / 1e3;
    }

    static @Nullable String unlessEmpty(String text) {
        return text.isEmpty() ? null : text;
    }

    static @Nullable Long unlessZero(long number) {
        return number == 0 ? null : number;
    }
}
