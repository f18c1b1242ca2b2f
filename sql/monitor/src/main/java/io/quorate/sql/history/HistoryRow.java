package io.quorate.sql.history;

import io.quorate.common.check.Check;
import io.quorate.sql.type.RowTypes.Field;
import io.quorate.sql.type.TypedDatum;
import io.quorate.sql.type.datetime.DateTimes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A row of a history function, which takes its values in the order of [io.quorate.sql.type.HistoryColumns].
final class HistoryRow {
    static final long EPOCH_MILLIS = DateTimes.EPOCH_SECONDS * 1000;

    private final List<Field> columns;
    private final List<TypedDatum> values = new ArrayList<>();

    HistoryRow(List<Field> columns) {
        this.columns = columns;
    }

    void add(@Nullable Object... more) {
        for (Object value : more) {
            Field column = columns.get(values.size());
            values.add(new TypedDatum(column.name(), column.type(), value));
        }
    }

    /// Adds durations, for columns in milliseconds.
    void addMicros(long... durations) {
        for (long micros : durations) {
            add((double) micros / 1000);
        }
    }

    /// @param millis since 1970
    void addTime(long millis) {
        add((millis - EPOCH_MILLIS) * 1000);
    }

    List<TypedDatum> values() {
        Check.that(values.size() == columns.size(), "a row has a value for each column");
        return values;
    }
}
