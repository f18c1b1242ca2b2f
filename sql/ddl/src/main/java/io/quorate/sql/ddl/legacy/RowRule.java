package io.quorate.sql.ddl.legacy;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.Inheritance;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.parse.print.Identifiers;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.encoding.ValueEncoding;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// One thing that a table computes from each row: an index, a stored generated column, a check, or
/// the row's place among partitions.
///
/// @param reduced the table with this rule alone. Converting a row to it evaluates the rule
/// @param expressions what the rule computes, over the table's row
record RowRule(TableDescriptor table, TableDescriptor reduced, List<Expr> expressions) {
    private static final Set<String> COMPARISONS = Set.of("=", "<>", "<", "<=", ">", ">=");
    private static final int HOURS_WEST_MAX = 12;
    private static final int HOURS_EAST_MAX = 14;

    static RowRule ofIndex(TableDescriptor table, IndexDescriptor index, DdlSession session) {
        return ofColumns(table, column -> column.isHidden() && index.isAbout(column.id()), session);
    }

    static RowRule ofColumn(TableDescriptor table, ColumnDescriptor column, DdlSession session) {
        return ofColumns(table, column::equals, session);
    }

    static RowRule ofCheck(TableDescriptor table, CheckDescriptor check, DdlSession session) {
        return new RowRule(
                table,
                reduced(table, _ -> false).withChecks(List.of(check)),
                List.of(session.definitions().bindCheck(check.expressionSql(), table)));
    }

    /// @param keys the partition keys of all tables above the partition
    static RowRule ofBounds(TableDescriptor partition, List<String> keys, DdlSession session) {
        return new RowRule(
                partition,
                reduced(partition, _ -> false)
                        .change()
                        .inheritance(partition.inheritance())
                        .build(),
                keys.stream().map(key -> bound(key, partition, session)).toList());
    }

    private static RowRule ofColumns(
            TableDescriptor table, Predicate<ColumnDescriptor> computed, DdlSession session) {
        return new RowRule(
                table,
                reduced(table, computed),
                table.columns().stream()
                        .filter(computed)
                        .map(column ->
                                bound(Objects.requireNonNull(column.defaultSql()), table, session))
                        .toList());
    }

    private static Expr bound(String sql, TableDescriptor table, DdlSession session) {
        return session.definitions().bindKey(sql, table).value();
    }

    /// Returns the table without constraints. It computes only the chosen columns.
    private static TableDescriptor reduced(
            TableDescriptor table, Predicate<ColumnDescriptor> computed) {
        List<ColumnDescriptor> columns = new ArrayList<>();
        for (ColumnDescriptor column : table.columns()) {
            if (computed.test(column)) {
                columns.add(column.withNotNull(false).withDomain(0));
            } else if (!column.isHidden()) {
                columns.add(
                        column.withNotNull(false)
                                .generated(ColumnDescriptor.Generation.NONE, null));
            }
        }
        return table.change()
                .columns(columns)
                .secondary(List.of())
                .checks(List.of())
                .partitioning(null)
                .inheritance(Inheritance.NONE)
                .build();
    }

    /// Whether a corrected built-in can have changed the rule's result. Comparisons of stored
    /// values cannot, and a rule that is not immutable never promised a result.
    boolean needsCheck() {
        return expressions.stream().allMatch(Exprs::isImmutable)
                && expressions.stream().anyMatch(each -> Exprs.any(each, RowRule::computes));
    }

    private static boolean computes(Expr expr) {
        if (expr instanceof Expr.Cast cast) {
            TypeKind from = cast.operand().type().kind();
            boolean keepsText =
                    cast.type().kind() == TypeKind.TEXT
                            && (from == TypeKind.VARCHAR || from == TypeKind.BPCHAR);
            return !keepsText && !Exprs.isRowless(cast);
        }
        return Exprs.callees(expr).stream().anyMatch(callee -> !isComparison(callee));
    }

    private static boolean isComparison(Callee callee) {
        return !callee.isUserDefined()
                && callee.operator() != null
                && COMPARISONS.contains(callee.operator().symbol());
    }

    /// Whether the rule's result for a row depends on the session or the clock, as that of a
    /// function that is wrongly declared IMMUTABLE does. Only the application knows the settings
    /// that are right for such a rule.
    ///
    /// Conversions and name lookups use some settings without asking for them, so those are varied.
    boolean dependsOnSession(@Nullable Object[] row, DdlSession session) {
        if (expressions.stream().noneMatch(Exprs::callsRoutine)) {
            return false;
        }
        if (session.readsSession(() -> outcome(row, session))) {
            return true;
        }
        List<Map.Entry<String, String>> settings = new ArrayList<>();
        String path = Identifiers.quote(table.schema()) + ", " + session.setting("search_path");
        settings.add(Map.entry("search_path", path));
        IntStream.rangeClosed(-HOURS_WEST_MAX, HOURS_EAST_MAX)
                .forEach(hours -> settings.add(Map.entry("TimeZone", Integer.toString(hours))));
        List.of("ISO, MDY", "ISO, DMY", "German, DMY")
                .forEach(style -> settings.add(Map.entry("DateStyle", style)));
        List.of("postgres", "iso_8601")
                .forEach(style -> settings.add(Map.entry("IntervalStyle", style)));
        ByteSlice own = outcome(row, session);
        return settings.stream()
                .map(each ->
                        session.withSetting(
                                each.getKey(), each.getValue(), () -> outcome(row, session)))
                .anyMatch(other -> !other.equals(own));
    }

    /// Encodes the rule's values for a row, or the SQLSTATE with which the rule refuses the row.
    private ByteSlice outcome(@Nullable Object[] row, DdlSession session) {
        try {
            return computedValues(session.conversion(table, reduced, Map.of()).apply(row));
        } catch (QuorateException error) {
            if (!isAboutExpression(error)) {
                throw error;
            }
            return ByteSlice.utf8(error.code().sqlState());
        }
    }

    /// Encodes the columns that the rule computes, in a row of the reduced table.
    ByteSlice computedValues(@Nullable Object[] row) {
        ByteWriter out = new ByteWriter(32);
        for (int i = 0; i < reduced.columns().size(); i++) {
            ColumnDescriptor column = reduced.columns().get(i);
            Object value = row[i];
            if (column.isGenerated()) {
                out.putBoolean(value != null);
                if (value != null) {
                    ValueEncoding.encode(column.type(), value, out);
                }
            }
        }
        return out.intoSlice();
    }

    /// Whether an error comes from an expression, and not from the cluster or a lack of resources.
    static boolean isAboutExpression(QuorateException error) {
        return !UpgradeSessions.isTransient(error)
                && Set.of("53", "58", "72", "XX").stream()
                        .noneMatch(error.code().sqlState()::startsWith);
    }
}
