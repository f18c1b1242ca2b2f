package io.quorate.sql.bind.resolve;

import io.quorate.common.error.ErrorCode;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.parse.ast.OperatorName;
import io.quorate.sql.parse.ast.SortItem;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.value.Datums;

/// What can be sorted and grouped by, and the directions of ORDER BY.
public final class Sorting {
    private Sorting() {}

    /// 42883 for a key by whose values nothing can be sorted. A stored query may sort privileges,
    /// which were text in older releases.
    public static void requireOrder(SqlType type, Coercer coercer, int position) {
        if (!Datums.isComparable(type) && !coercer.isStoredPrivilege(type)) {
            throw Errors.error(
                            ErrorCode.UNDEFINED_FUNCTION,
                            "could not identify an ordering operator for type " + type.format(),
                            position)
                    .withHint("Use an explicit ordering operator or modify the query.");
        }
    }

    /// 42883 for a key by whose values nothing can be grouped.
    public static void requireEquality(SqlType type, int position) {
        if (!Datums.hasEquality(type)) {
            throw Errors.error(
                    ErrorCode.UNDEFINED_FUNCTION,
                    "could not identify an equality operator for type " + type.format(),
                    position);
        }
    }

    public static boolean isDescending(SortItem item) {
        OperatorName using = item.using();
        if (using != null) {
            return switch (using.symbol()) {
                case "<" -> false;
                case ">" -> true;
                default ->
                        throw Errors.unsupported(
                                "ORDER BY … USING " + using.symbol(), using.position());
            };
        }
        return item.direction() == SortItem.Direction.DESCENDING;
    }

    /// NULL counts as larger than everything.
    public static boolean isNullsFirst(SortItem item) {
        return switch (item.nulls()) {
            case DEFAULT -> isDescending(item);
            case FIRST -> true;
            case LAST -> false;
        };
    }
}
