package io.quorate.sql.session.tablefunc;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.ValueSize;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// One call of `crosstab`. It makes a row of each run of source rows that have the same first column.
final class Crosstab {
    /// An entry of the map of categories, without its text.
    private static final int ENTRY_BYTES = 96;

    private final TextRows rows;
    private final List<SqlType> resultTypes;

    /// The row that is being filled.
    private @Nullable String @Nullable [] current;

    private int valuesInRow;

    Crosstab(TextRows rows) {
        this.rows = rows;
        resultTypes = rows.resultTypes();
    }

    /// Fills the columns from left to right, and drops the values that are left over.
    void byPosition(String source) {
        rows.read(
                source,
                this::checkTypes,
                values -> {
                    @Nullable String[] row = rowFor(values, 1);
                    if (valuesInRow < row.length - 1) {
                        row[++valuesInRow] = values[2];
                    }
                });
        finishRow();
    }

    /// Puts each value into the column of its category, and drops those of other categories.
    void byCategory(String source, String categoryQuery) {
        Map<String, Integer> categories = readCategories(categoryQuery);
        rows.read(
                source,
                types -> checkWidth(types.size(), categories.size()),
                values -> {
                    int leading = values.length - 2;
                    @Nullable String[] row = rowFor(values, leading);
                    Integer category = categories.get(values[leading]);
                    if (category != null) {
                        row[leading + category] = values[leading + 1];
                    }
                });
        finishRow();
    }

    /// Returns the row for a source row. A new one gets the leading columns of the source row.
    private @Nullable String[] rowFor(@Nullable String[] values, int leading) {
        if (current == null || !Objects.equals(current[0], values[0])) {
            finishRow();
            current = Arrays.copyOf(Arrays.copyOf(values, leading), resultTypes.size());
            valuesInRow = 0;
        }
        return current;
    }

    private void finishRow() {
        if (current != null) {
            rows.emit(current);
        }
    }

    private Map<String, Integer> readCategories(String query) {
        Map<String, Integer> categories = new HashMap<>();
        long[] heapBytes = {0};
        rows.read(
                query,
                types -> {
                    if (types.size() != 1) {
                        throw invalidCategories();
                    }
                },
                values -> {
                    String name = values[0];
                    if (name == null) {
                        throw new QuorateException(
                                ErrorCode.SYNTAX_ERROR,
                                "provided \"categories\" SQL must not return NULL values");
                    }
                    if (categories.putIfAbsent(name, categories.size()) != null) {
                        throw new QuorateException(
                                ErrorCode.DUPLICATE_OBJECT, "duplicate category name");
                    }
                    heapBytes[0] += ENTRY_BYTES + 2L * name.length();
                    ValueSize.count(heapBytes[0]);
                });
        return categories;
    }

    private void checkTypes(List<SqlType> source) {
        if (source.size() != 3) {
            throw invalidSource(
                    "The provided SQL must return 3 columns: rowid, category, and values.");
        }
        if (resultTypes.size() > 1 && !resultTypes.getFirst().sameTypeAs(source.getFirst())) {
            throw TextRows.invalidResult(
                    ErrorCode.DATATYPE_MISMATCH,
                    "SQL rowid datatype does not match return rowid datatype.");
        }
        if (resultTypes.size() < 2
                || !resultTypes.stream().skip(1).allMatch(source.getLast()::sameTypeAs)) {
            throw new QuorateException(
                    ErrorCode.SYNTAX_ERROR, "return and sql tuple descriptions are incompatible");
        }
    }

    private void checkWidth(int sourceColumns, int categories) {
        if (categories == 0) {
            throw invalidCategories();
        }
        if (sourceColumns < 3) {
            throw invalidSource(
                    "The provided SQL must return 3  columns; rowid, category, and values.");
        }
        int width = sourceColumns - 2 + categories;
        if (resultTypes.size() != width) {
            throw TextRows.invalidResult(
                    ErrorCode.SYNTAX_ERROR,
                    "Query-specified return tuple has %d columns but crosstab returns %d."
                            .formatted(resultTypes.size(), width));
        }
    }

    private static QuorateException invalidCategories() {
        return new QuorateException(
                ErrorCode.SYNTAX_ERROR,
                "provided \"categories\" SQL must return 1 column of at least one row");
    }

    private static QuorateException invalidSource(String detail) {
        return new QuorateException(
                        ErrorCode.INVALID_PARAMETER_VALUE, "invalid source data SQL statement")
                .withDetail(detail);
    }
}
