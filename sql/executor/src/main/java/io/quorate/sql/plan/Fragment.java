package io.quorate.sql.plan;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.ExprVersions;
import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.row.ColumnSource;
import io.quorate.sql.row.NeededValues;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.version.BuiltIn;
import io.quorate.sql.version.RequiredVersion;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What a region computes of the rows of one table. Its expressions stand over the columns it reads.
///
/// @param keyTypes the types of the key's first columns, up to the last one that is read
/// @param columns what is read of each row
/// @param filter conditions that must all hold, asked in this order
/// @param keyFilters asked after them
public record Fragment(
        List<SqlType> keyTypes,
        List<ColumnSource> columns,
        List<Expr> filter,
        List<RuntimeFilter> keyFilters,
        Output output) {
    private static final int BRIEF_ROWS_MAX = 1_000;

    public Fragment(
            List<SqlType> keyTypes, List<ColumnSource> columns, List<Expr> filter, Output output) {
        this(keyTypes, columns, filter, List.of(), output);
    }

    /// What is made of the rows that pass the filter.
    public sealed interface Output {
        /// Columns of the rows themselves, in the order of the keys.
        ///
        /// @param slots of the columns that are given
        /// @param order only the first `limit` rows by this order are given; empty for the order of keys
        /// @param computed values that only the order uses; their slots follow those of the columns
        /// @param needed the long values that must be given, by the slots of the columns. A reference
        ///     may be given for each of the others
        record Rows(
                List<Integer> slots,
                List<SortKey> order,
                List<Expr> computed,
                long limit,
                NeededValues needed)
                implements Output {
            public Rows(List<Integer> slots, List<SortKey> order, List<Expr> computed, long limit) {
                this(slots, order, computed, limit, NeededValues.ALL);
            }
        }

        /// The rows by groups, in the order in which the groups were met; all together where `keys` is
        /// empty.
        record Groups(List<Expr> keys, List<Call> calls) implements Output {}

        /// How many different values each column has, about, and some of the rows: each with the same
        /// chance. There is no filter.
        ///
        /// @param seed what chance begins with
        ///
        /// @param lotEnd rows that draw this lot or a larger one are not wanted in the sample
        record Sample(long seed, long lotEnd) implements Output {}
    }

    /// An aggregate with accumulators that can travel.
    ///
    /// @param aggregate the oid of the function
    /// @param filter which rows count; null for all
    public record Call(
            int aggregate,
            List<SqlType> argumentTypes,
            SqlType resultType,
            List<Expr> arguments,
            @Nullable Expr filter) {}

    /// The types of the columns that come out.
    public List<SqlType> givenTypes() {
        return switch (output) {
            case Output.Rows rows ->
                    rows.slots().stream().map(slot -> columns.get(slot).type()).toList();
            case Output.Groups groups -> groups.keys().stream().map(Expr::type).toList();
            case Output.Sample _ ->
                    Stream.concat(Stream.of(SqlType.INT8), columns.stream().map(ColumnSource::type))
                            .toList();
        };
    }

    /// Whether it gives a few rows of however many there are.
    public boolean isBrief() {
        return output instanceof Output.Rows rows
                && !rows.order().isEmpty()
                && rows.limit() <= BRIEF_ROWS_MAX;
    }

    /// Adds the built-ins that a node must know to run it.
    public void addBuiltIns(RequiredVersion required) {
        keyTypes.forEach(required::add);
        columns.forEach(column -> required.add(column.type()));
        filter.forEach(each -> ExprVersions.addTree(each, required));
        if (output instanceof Output.Rows rows) {
            rows.computed().forEach(each -> ExprVersions.addTree(each, required));
        }
        if (output instanceof Output.Groups groups) {
            groups.keys().forEach(each -> ExprVersions.addTree(each, required));
            for (Call call : groups.calls()) {
                required.add(BuiltIn.FUNCTION.since(call.aggregate()), "an aggregate");
                call.arguments().forEach(each -> ExprVersions.addTree(each, required));
                if (call.filter() != null) {
                    ExprVersions.addTree(call.filter(), required);
                }
            }
        }
    }

    /// The same with other expressions.
    public Fragment mapExpressions(UnaryOperator<Expr> mapping) {
        return new Fragment(
                keyTypes,
                columns,
                filter.stream().map(mapping).toList(),
                keyFilters,
                switch (output) {
                    case Output.Sample _ -> output;
                    case Output.Rows rows ->
                            new Output.Rows(
                                    rows.slots(),
                                    rows.order(),
                                    rows.computed().stream().map(mapping).toList(),
                                    rows.limit(),
                                    rows.needed());
                    case Output.Groups groups ->
                            new Output.Groups(
                                    groups.keys().stream().map(mapping).toList(),
                                    groups.calls().stream()
                                            .map(call -> mapped(call, mapping))
                                            .toList());
                });
    }

    private static Call mapped(Call call, UnaryOperator<Expr> mapping) {
        Expr filter = call.filter();
        return new Call(
                call.aggregate(),
                call.argumentTypes(),
                call.resultType(),
                call.arguments().stream().map(mapping).toList(),
                filter == null ? null : mapping.apply(filter));
    }

    /// The same, giving fewer rows.
    public Fragment withLimit(long limit) {
        return output instanceof Output.Rows rows
                ? withRows(rows, Math.min(limit, rows.limit()), rows.needed())
                : this;
    }

    /// The same, giving references in place of the long values that are not needed.
    ///
    /// @param positions in the rows that `needed` is about, of the columns that are given
    public Fragment withNeeded(NeededValues needed, List<Integer> positions) {
        if (!(output instanceof Output.Rows rows)) {
            return this;
        }
        NeededValues.Builder bySlot = new NeededValues.Builder();
        for (int i = 0; i < positions.size(); i++) {
            bySlot.add(rows.slots().get(i), needed.of(positions.get(i)));
        }
        return withRows(rows, rows.limit(), bySlot.build());
    }

    private Fragment withRows(Output.Rows rows, long limit, NeededValues needed) {
        return new Fragment(
                keyTypes,
                columns,
                filter,
                keyFilters,
                new Output.Rows(rows.slots(), rows.order(), rows.computed(), limit, needed));
    }

    public Fragment withKeyFilters(List<RuntimeFilter> others) {
        return new Fragment(keyTypes, columns, filter, others, output);
    }
}
