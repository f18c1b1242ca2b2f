package io.quorate.sql.bind.resolve;

import io.quorate.sql.algebra.CollatedExprs;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.WindowCall;
import io.quorate.sql.algebra.WindowFrame;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.BoundRel;
import io.quorate.sql.function.ResolvedAggregate;
import io.quorate.sql.function.ResolvedWindow;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.ValueLocales;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// DISTINCT and set operations over columns with nondeterministic collations. Rows are told apart by keys, and keep
/// their spelling.
public final class CollatedSets {
    private final Binding binding;
    private final List<ValueLocales> locales = new ArrayList<>();
    private final int position;

    public CollatedSets(Binding binding, List<OutputColumn> columns, int position) {
        this.binding = binding;
        this.position = position;
        for (OutputColumn column : columns) {
            locales.add(
                    new ComparedLocales(binding)
                            .ofEquality(column.type(), column.declared(), position));
        }
    }

    /// For each column; empty if the rows can be compared as they are.
    public List<ValueLocales> locales() {
        return needsKeys() ? List.copyOf(locales) : List.of();
    }

    /// False if the rows can be compared as they are.
    public boolean needsKeys() {
        return !locales.stream().allMatch(ValueLocales::isEmpty);
    }

    public Rel distinct(Rel input) {
        int width = locales.size();
        if (!needsKeys()) {
            return new Rel.Distinct(input, IntStream.range(0, width).boxed().toList());
        }
        List<Expr> columns = BoundRel.references(input);
        Rel keyed = appended(input, keys(columns));
        return new Rel.Project(
                new Rel.Distinct(
                        keyed,
                        IntStream.range(columns.size(), columns.size() + width).boxed().toList()),
                columns);
    }

    /// INTERSECT and EXCEPT number the equal rows of the left side, and compare that with how many the right side has.
    ///
    /// @param operation not UNION ALL
    public Rel lowered(Rel.SetOperation operation) {
        if (operation.kind() == Rel.SetKind.UNION) {
            return distinct(
                    new Rel.SetOperation(
                            Rel.SetKind.UNION, true, operation.left(), operation.right()));
        }
        int width = locales.size();
        Rel rows =
                new Rel.SetOperation(
                        Rel.SetKind.UNION,
                        true,
                        appended(operation.left(), List.of(Expr.Constant.nullOf(SqlType.BOOL))),
                        appended(operation.right(), List.of(Expr.Constant.TRUE)));
        List<Expr> columns = BoundRel.references(operation);
        Expr isRight = new Expr.ColumnRef(width, SqlType.BOOL);
        WindowCall count =
                new WindowCall(
                        (ResolvedAggregate)
                                binding.functions().resolve("count", List.of(SqlType.BOOL)),
                        List.of(isRight),
                        null,
                        WindowFrame.DEFAULT);
        WindowCall rowNumber =
                new WindowCall(
                        (ResolvedWindow) binding.functions().resolve("row_number", List.of()),
                        List.of(),
                        null,
                        WindowFrame.DEFAULT);
        rows = new Rel.Window(rows, keys(columns), List.of(), List.of(count));
        rows = new Rel.Filter(rows, new Expr.IsNull(isRight, false));
        rows = new Rel.Window(rows, keys(columns), List.of(), List.of(rowNumber));
        Expr rights = new Expr.ColumnRef(width + 1, SqlType.INT8);
        Expr number = new Expr.ColumnRef(width + 2, SqlType.INT8);
        OperatorBinder operators = new OperatorBinder(binding, new Coercer(binding));
        Expr isKept =
                operators.infix(
                        operation.kind() == Rel.SetKind.INTERSECT ? "<=" : ">",
                        number,
                        rights,
                        position);
        Expr isFirst = operators.infix("=", number, new Expr.Constant(1L, SqlType.INT8), position);
        return new Rel.Project(
                new Rel.Filter(
                        rows, operation.all() ? isKept : new Expr.And(List.of(isFirst, isKept))),
                columns);
    }

    private List<Expr> keys(List<Expr> columns) {
        return IntStream.range(0, locales.size())
                .mapToObj(i -> CollatedExprs.key(columns.get(i), locales.get(i)))
                .toList();
    }

    private static Rel appended(Rel input, List<Expr> more) {
        return new Rel.Project(
                input, Stream.concat(BoundRel.references(input).stream(), more.stream()).toList());
    }
}
