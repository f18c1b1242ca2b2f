package io.quorate.sql.bind.query;

import io.quorate.common.error.ErrorCode;
import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.bind.query.FromBinder.Item;
import io.quorate.sql.bind.resolve.Coercer;
import io.quorate.sql.bind.resolve.CollatedComparisons;
import io.quorate.sql.bind.resolve.OperatorBinder;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.BoundRel;
import io.quorate.sql.bind.scope.Closure;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.bind.scope.MatchMarkers;
import io.quorate.sql.bind.scope.Place;
import io.quorate.sql.bind.scope.Scope;
import io.quorate.sql.bind.scope.SystemColumns;
import io.quorate.sql.function.resolve.CommonType;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.OperatorName;
import io.quorate.sql.parse.ast.TableExpression;
import io.quorate.sql.stored.RangeEntry;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Binds JOIN with ON, USING and NATURAL.
final class JoinBinder {
    private final Binding binding;
    private final FromBinder from;
    private final Coercer coercer;

    JoinBinder(Binding binding, FromBinder from) {
        this.binding = binding;
        this.from = from;
        this.coercer = new Coercer(binding);
    }

    Item bind(TableExpression.Join join, Scope base) {
        Item left = from.leftOf(join.left(), base);
        Item right = from.rightOf(join.right(), base, left);
        FromBinder.checkNames(left, right, join.right().position());
        JoinKind kind =
                switch (join.kind()) {
                    case CROSS, INNER -> JoinKind.INNER;
                    case LEFT -> JoinKind.LEFT;
                    case RIGHT -> JoinKind.RIGHT;
                    case FULL -> JoinKind.FULL;
                };
        if (!right.lateral().isEmpty() && kind != JoinKind.INNER && kind != JoinKind.LEFT) {
            throw Errors.error(
                            ErrorCode.INVALID_COLUMN_REFERENCE,
                            "invalid reference to FROM-clause entry in a lateral join",
                            join.right().position())
                    .withDetail(
                            "The combining JOIN type must be INNER or LEFT for a LATERAL"
                                    + " reference.");
        }
        if (kind == JoinKind.RIGHT || kind == JoinKind.FULL) {
            left = withRowMarker(marked(left));
        }
        if (kind == JoinKind.LEFT || kind == JoinKind.FULL) {
            right = withRowMarker(marked(right));
        }
        Item joined;
        if (join.natural()) {
            List<Name> shared = sharedNames(left, right, join.position());
            binding.record(found -> found.joinColumns(join, shared));
            joined = using(kind, left, right, shared);
        } else if (!join.using().isEmpty()) {
            joined = using(kind, left, right, join.using());
            Name usingAlias = join.usingAlias();
            if (usingAlias != null) {
                joined = withUsingAlias(joined, usingAlias, join.using().size());
            }
        } else {
            joined = from.explicitlyJoined(kind, left, right, Expr.Constant.TRUE);
            Expression condition = join.condition();
            if (condition != null) {
                Expr bound =
                        new ExpressionBinder(binding, joined.scope(base), Place.JOIN)
                                .bindCondition(condition, "JOIN/ON");
                joined = from.explicitlyJoined(kind, left, right, bound);
            }
        }
        TableExpression.TableAlias alias = join.alias();
        return alias == null ? joined : aliased(joined, alias);
    }

    /// Adds a column that is never NULL to the nullable side, if the statement names a system column that could not
    /// otherwise tell a missing row from a row of NULLs.
    private Item marked(Item side) {
        if (side.tables().stream()
                .flatMap(table -> table.hidden().stream())
                .filter(column -> !SystemColumns.tellsAbsence(column))
                .map(Scope.Column::name)
                .distinct()
                .noneMatch(binding::namesQualified)) {
            return side;
        }
        Expr marker = new Expr.ColumnRef(side.width(), SqlType.BOOL);
        List<Scope.Table> tables = new ArrayList<>();
        for (Scope.Table table : side.tables()) {
            List<Scope.Column> hidden = new ArrayList<>();
            for (Scope.Column column : table.hidden()) {
                hidden.add(
                        SystemColumns.tellsAbsence(column)
                                ? column
                                : column.mapped(value -> SystemColumns.ifPresent(marker, value)));
            }
            tables.add(table.withHidden(hidden));
        }
        List<Expr> row = new ArrayList<>(BoundRel.references(side.rel()));
        row.add(Expr.Constant.TRUE);
        return new Item(
                new Rel.Project(side.rel(), row),
                tables,
                side.columns(),
                side.lateral(),
                side.locks());
    }

    /// Adds a marker to the nullable side if the statement uses one of its rows as a value. A row that an earlier outer join
    /// made optional keeps the marker of that join.
    private Item withRowMarker(Item side) {
        Predicate<Scope.Table> needsMarker =
                table -> table.whole() == Scope.WholeRow.RECORD && binding.namesWholeRow(table);
        if (side.tables().stream().noneMatch(needsMarker)) {
            return side;
        }
        Rel rel = MatchMarkers.appendTo(side.rel());
        Expr marker = BoundRel.references(rel).getLast();
        List<Scope.Table> tables =
                side.tables().stream()
                        .map(table -> needsMarker.test(table) ? table.withMarker(marker) : table)
                        .toList();
        return new Item(rel, tables, side.columns(), side.lateral(), side.locks());
    }

    private static List<Name> sharedNames(Item left, Item right, int position) {
        List<Name> shared = new ArrayList<>();
        for (Scope.Column column : left.columns()) {
            boolean both =
                    right.columns().stream().anyMatch(other -> other.name().equals(column.name()));
            boolean again = shared.stream().anyMatch(name -> name.text().equals(column.name()));
            if (both && !again) {
                shared.add(new Name(column.name(), position));
            }
        }
        return shared;
    }

    /// The shared columns come first and once; `*` shows them so.
    private Item using(JoinKind kind, Item left, Item right, List<Name> names) {
        OperatorBinder operators =
                new ExpressionBinder(binding, Scope.empty(new Closure(), List.of()), Place.JOIN)
                        .operators();
        Item shifted = FromBinder.shifted(right, left.width());
        List<Expr> conditions = new ArrayList<>();
        List<Scope.Column> merged = new ArrayList<>();
        List<Scope.Column> restLeft = new ArrayList<>(left.columns());
        List<Scope.Column> restRight = new ArrayList<>(shifted.columns());
        for (Name name : names) {
            Scope.Column one = only(left.columns(), name, "left");
            Scope.Column other = only(shifted.columns(), name, "right");
            Expr equality =
                    operators.call(
                            new OperatorName("=", name.position()),
                            List.of(one.expr(), other.expr()),
                            List.of(
                                    new OperatorBinder.Operand(one.expr().type(), one.declared()),
                                    new OperatorBinder.Operand(
                                            other.expr().type(), other.declared())),
                            name.position());
            equality =
                    new CollatedComparisons(binding, name.position())
                            .operator(equality, one.declared(), other.declared());
            conditions.add(coercer.toBoolean(equality, "JOIN/USING", name.position()));
            merged.add(merged(kind, one, other, name));
            one.use();
            other.use();
            binding.reads(one);
            binding.reads(other);
            restLeft.remove(one);
            restRight.remove(other);
        }
        Item joined = from.explicitlyJoined(kind, left, right, Exprs.and(conditions));
        List<Scope.Column> columns = new ArrayList<>(merged);
        columns.addAll(restLeft);
        columns.addAll(restRight);
        return joined.withNames(joined.tables(), columns);
    }

    /// Adds a table of the shared columns alone. It hides no other name.
    private Item withUsingAlias(Item joined, Name alias, int sharedCount) {
        List<Scope.Column> shared =
                joined.columns().subList(0, sharedCount).stream()
                        .map(column -> column.renamed(column.name(), alias.text()))
                        .toList();
        Item named =
                RangeTable.recorded(
                        binding,
                        alias,
                        joined.withNames(
                                List.of(
                                        new Scope.Table(alias.text(), null, shared, null, -1)
                                                .withWhole(Scope.WholeRow.JOINED_RECORD)),
                                shared));
        FromBinder.checkNames(joined, named, alias.position());
        return joined.withNames(
                Stream.concat(joined.tables().stream(), named.tables().stream()).toList(),
                joined.columns());
    }

    private Scope.Column merged(JoinKind kind, Scope.Column left, Scope.Column right, Name name) {
        int position = name.position();
        List<SqlType> types = List.of(left.expr().type(), right.expr().type());
        SqlType common = coercer.commonType(types, "JOIN/USING", position);
        SqlType type = common.withTypmod(CommonType.typmod(types, common));
        Expr first = coercer.toCommon(left.expr(), type, "JOIN/USING", position);
        Expr second = coercer.toCommon(right.expr(), type, "JOIN/USING", position);
        DeclaredType both =
                DeclaredType.common(
                        List.of(left.declared(), right.declared()), binding.context().schema());
        DeclaredType declared =
                kind == JoinKind.FULL
                        ? both.ofColumn()
                        : both.withCollation(
                                (kind == JoinKind.RIGHT ? right : left).declared().collation());
        return switch (kind) {
            case INNER, LEFT, SEMI, ANTI ->
                    new Scope.Column(
                            name.text(),
                            first,
                            left.tableOid(),
                            left.number(),
                            left.table(),
                            first == left.expr() ? left.origin() : originOf(type, left),
                            declared);
            case RIGHT ->
                    new Scope.Column(
                            name.text(),
                            second,
                            right.tableOid(),
                            right.number(),
                            right.table(),
                            second == right.expr() ? right.origin() : originOf(type, right),
                            declared);
            case FULL ->
                    new Scope.Column(
                            name.text(),
                            new Expr.Coalesce(List.of(first, second), type),
                            0,
                            0,
                            null,
                            originOf(type, left, right),
                            declared);
        };
    }

    private RangeEntry.@Nullable Origin originOf(SqlType type, Scope.Column... inputs) {
        return binding.resolution() == null
                ? null
                : RangeEntry.merged(Stream.of(inputs).map(Scope.Column::resolved).toList(), type);
    }

    private static Scope.Column only(List<Scope.Column> columns, Name name, String side) {
        Scope.Column found = null;
        for (Scope.Column column : columns) {
            if (column.name().equals(name.text())) {
                if (found != null) {
                    throw Errors.error(
                            ErrorCode.AMBIGUOUS_COLUMN,
                            "common column name \""
                                    + name.text()
                                    + "\" appears more than once in "
                                    + side
                                    + " table",
                            name.position());
                }
                found = column;
            }
        }
        if (found == null) {
            throw Errors.error(
                    ErrorCode.UNDEFINED_COLUMN,
                    "column \""
                            + name.text()
                            + "\" specified in USING clause does not exist in "
                            + side
                            + " table",
                    name.position());
        }
        return found;
    }

    /// A name for the whole join hides the names inside.
    private static Item aliased(Item joined, TableExpression.TableAlias alias) {
        String name = alias.name().text();
        if (alias.columns().size() > joined.columns().size()) {
            throw Errors.error(
                    ErrorCode.INVALID_COLUMN_REFERENCE,
                    "join expression \""
                            + name
                            + "\" has "
                            + joined.columns().size()
                            + " columns available but "
                            + alias.columns().size()
                            + " columns specified",
                    alias.position());
        }
        List<Scope.Column> columns = new ArrayList<>();
        for (int i = 0; i < joined.columns().size(); i++) {
            Scope.Column column = joined.columns().get(i);
            columns.add(
                    column.renamed(
                            i < alias.columns().size()
                                    ? alias.columns().get(i).text()
                                    : column.name(),
                            name));
        }
        return joined.withNames(
                List.of(
                        new Scope.Table(name, null, columns, null, -1)
                                .withWhole(Scope.WholeRow.JOINED_RECORD)),
                columns);
    }
}
