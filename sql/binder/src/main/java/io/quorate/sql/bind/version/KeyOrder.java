package io.quorate.sql.bind.version;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Rel;
import java.util.List;
import java.util.stream.Stream;

/// Refuses statements that take the order of `ctid` for the order in which rows were written, as
/// the removal of duplicates does. In a table with a primary key, it is the order of that key.
///
/// Such a statement compares two rows, or picks one row of a group. A batch only needs some order,
/// so a statement may sort all its rows and compare them with the bounds of a range.
final class KeyOrder {
    private KeyOrder() {}

    /// Throws 0A000 if the operator orders two rows, or tells the first or last row from the others.
    static void check(Callee operator, VersionOrigin left, VersionOrigin right) {
        boolean isOrder = Stream.of("<", "<=", ">", ">=").anyMatch(operator::isOperator);
        if ((isOrder && left.isInKeyOrder() && right.isInKeyOrder())
                || singlesOut(operator, left, right, ">", "<")
                || singlesOut(operator, right, left, "<", ">")) {
            throw refusal();
        }
    }

    /// @param after the symbol that is true if `row` comes after `bound`
    private static boolean singlesOut(
            Callee operator, VersionOrigin row, VersionOrigin bound, String after, String before) {
        boolean isEquality = operator.isOperator("=") || operator.isOperator("<>");
        return row.isInKeyOrder()
                && switch (bound) {
                    case FIRST_KEY -> isEquality || operator.isOperator(after);
                    case LAST_KEY -> isEquality || operator.isOperator(before);
                    default -> false;
                };
    }

    /// Throws 0A000 if the relation picks or numbers the rows of each group by the order of keys,
    /// or from the last key on. A statement that changes rows may not skip the first rows, either.
    static void check(Rel rel, VersionOrigins origins, boolean changesRows) {
        List<VersionOrigin> row = origins.inputRowOf(rel);
        boolean picks =
                switch (rel) {
                    case Rel.Aggregate aggregate ->
                            (origins.isPerRow() || !areRanges(aggregate.groups(), origins, row))
                                    && anyInKeyOrder(VersionOrigins.orderOf(rel), origins, row);
                    case Rel.Window window ->
                            anyInKeyOrder(
                                    areRanges(window.partition(), origins, row)
                                            ? window.order().stream()
                                                    .limit(1)
                                                    .filter(order -> order.descending())
                                                    .map(order -> order.key())
                                            : VersionOrigins.orderOf(rel),
                                    origins,
                                    row);
                    case Rel.Distinct distinct -> origins.sortsByKeyAt(distinct.input()) > 0;
                    case Rel.Limit limit ->
                            origins.sortsByKeyAt(limit.input()) >= 0
                                    && (origins.isPerRow()
                                            || startsWithLastKey(limit.input(), origins)
                                            || (changesRows && limit.limit() == null));
                    case Rel.Sort _ -> changesRows && startsWithLastKey(rel, origins);
                    default -> false;
                };
        if (picks) {
            throw refusal();
        }
    }

    /// Throws 0A000 if GREATEST or LEAST chooses between two rows.
    static void check(Expr.Extreme extreme, VersionOrigins origins, List<VersionOrigin> row) {
        if (extreme.children().stream().filter(each -> origins.of(each, row).isInKeyOrder()).count()
                > 1) {
            throw refusal();
        }
    }

    private static boolean startsWithLastKey(Rel rel, VersionOrigins origins) {
        return switch (rel) {
            case Rel.Project _, Rel.LockRows _ ->
                    startsWithLastKey(rel.inputs().getFirst(), origins);
            case Rel.Sort sort ->
                    origins.sortsByKeyAt(sort) == 0 && sort.keys().getFirst().descending();
            default -> false;
        };
    }

    /// Whether each group is a range of keys, such as all rows or one of `ntile`'s parts.
    private static boolean areRanges(
            List<Expr> groups, VersionOrigins origins, List<VersionOrigin> row) {
        return groups.stream().allMatch(group -> origins.of(group, row).isInKeyOrder());
    }

    private static boolean anyInKeyOrder(
            Stream<Expr> values, VersionOrigins origins, List<VersionOrigin> row) {
        return values.anyMatch(value -> origins.of(value, row).isInKeyOrder());
    }

    private static QuorateException refusal() {
        return new QuorateException(
                        ErrorCode.FEATURE_NOT_SUPPORTED,
                        "choosing rows by the order of ctid is not supported for a table with a primary key")
                .withDetail(
                        "ctid has the order of the primary key, not the order in which the rows were written.")
                .withHint(
                        "Compare or sort by a timestamp column or the primary key, or by ctid::bytea if any row will do.");
    }
}
