package io.quorate.sql.bind.scope;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.AggregateCall;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.GroupingSets;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.WindowCall;
import io.quorate.sql.algebra.WindowFrame;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.function.ResolvedWindow;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.collation.IcuLocale;
import io.quorate.sql.type.collation.ValueLocales;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Turns a query block into groups: first [#collect] what its expressions need, then make the
/// relation, then [#regrouped] each expression over it.
public final class Grouping {
    /// Where an expression stands that is looked at.
    private enum Inside {
        BLOCK,
        SUBQUERY,
        DIRECT_ARGUMENT
    }

    private final Binding binding;
    private final Scope scope;
    private final List<List<Expr>> sets;
    private final Map<Expr, ValueLocales> locales;
    // What the sets are made of, then the columns that those in every set determine.
    private final List<Expr> groups;
    private final int written;

    /// The positions among `groups` of columns of a table with inheritors, by its primary key. Inheritors may repeat a key
    /// with other values; a group then shows those of one row.
    private final Map<List<Expr>, List<Integer>> inherited = new LinkedHashMap<>();

    private final List<AggregateCall> calls = new ArrayList<>();
    private final IdentityHashMap<AggregateCall, Integer> volatileCalls = new IdentityHashMap<>();
    private final List<List<Integer>> questions = new ArrayList<>();

    /// @param scope of the block, for the primary keys of its tables
    /// @param sets of group expressions; at least one
    /// @param locales the nondeterministic ones of each group expression
    public Grouping(
            Binding binding, Scope scope, List<List<Expr>> sets, Map<Expr, ValueLocales> locales) {
        this.locales = locales;
        this.binding = binding;
        this.scope = scope;
        this.sets = sets;
        LinkedHashSet<Expr> all = new LinkedHashSet<>();
        sets.forEach(all::addAll);
        this.groups = new ArrayList<>(all);
        this.written = groups.size();
    }

    /// Notes the aggregates of an expression, and the columns that the groups determine by a primary
    /// key. 42803 for any other column outside of an aggregate.
    public void collect(Expr expr) {
        collect(expr, Inside.BLOCK);
    }

    private void collect(Expr expr, Inside inside) {
        if (groups.contains(expr)) {
            return;
        }
        if (expr instanceof Expr.PendingAggregate pending) {
            if (indexOf(pending) < 0) {
                if (Exprs.isVolatile(pending)) {
                    volatileCalls.put(pending.call(), calls.size());
                }
                calls.add(pending.call());
                collectDirect(pending.call());
            }
            return;
        }
        if (expr instanceof Expr.PendingGrouping pending) {
            List<Integer> question = question(pending);
            if (!questions.contains(question)) {
                questions.add(question);
            }
            return;
        }
        if (expr instanceof Expr.ColumnRef column) {
            if (!isMarker(column) && !addIfDetermined(column)) {
                throw ungrouped(column, inside);
            }
            return;
        }
        if (expr instanceof Expr.Subquery subquery) {
            subquery.left().forEach(each -> collect(each, inside));
            subquery.arguments().forEach(each -> collect(each, Inside.SUBQUERY));
            return;
        }
        expr.children().forEach(each -> collect(each, inside));
    }

    /// Whether it is the marker of a whole row. A row that is grouped by its columns, and not as a whole, does without it.
    private boolean isMarker(Expr expr) {
        return scope.tables().stream().anyMatch(table -> expr.equals(table.marker()));
    }

    /// Equal calls share a result unless they are volatile. -1 for a call that was not collected.
    private int indexOf(Expr.PendingAggregate pending) {
        return Exprs.isVolatile(pending)
                ? volatileCalls.getOrDefault(pending.call(), -1)
                : calls.indexOf(pending.call());
    }

    /// An ordered-set aggregate computes its direct arguments once for a group.
    private void collectDirect(AggregateCall call) {
        int direct = Math.max(0, call.directArguments());
        for (Expr argument : call.arguments().subList(0, direct)) {
            if (sets.size() > 1 && Exprs.any(argument, each -> each instanceof Expr.ColumnRef)) {
                throw Errors.unsupported(
                        "a column as a direct argument of "
                                + call.function().name()
                                + " with grouping sets",
                        0);
            }
            collect(argument, Inside.DIRECT_ARGUMENT);
        }
    }

    /// The places of the arguments among the written groups.
    private List<Integer> question(Expr.PendingGrouping pending) {
        List<Integer> question = new ArrayList<>();
        for (Expr argument : pending.children()) {
            int place = groups.subList(0, written).indexOf(argument);
            if (place < 0) {
                Binding.NamePlace named = binding.placeOf(argument);
                throw Errors.error(
                        ErrorCode.GROUPING_ERROR,
                        "arguments to GROUPING must be grouping expressions of the associated query"
                                + " level",
                        named == null ? 0 : named.position());
            }
            question.add(place);
        }
        return question;
    }

    private boolean isInEverySet(Expr expr) {
        return sets.stream().allMatch(set -> set.contains(expr));
    }

    /// Adds the column to the groups if its table has a primary key whose columns are in every set.
    private boolean addIfDetermined(Expr.ColumnRef column) {
        for (Scope.Table table : scope.tables()) {
            TableDescriptor descriptor = table.table();
            if (descriptor == null || !has(table, column)) {
                continue;
            }
            // Unlike in PostgreSQL, a deferrable key counts: the views of earlier releases rely on
            // it.
            IndexDescriptor primaryKey = descriptor.primaryKey();
            if (primaryKey == null) {
                continue;
            }
            List<Expr> key = new ArrayList<>();
            boolean isAsFine = true;
            for (int position : descriptor.positionsOf(primaryKey)) {
                key.add(table.row().get(position).expr());
                IcuLocale locale = localesOf(key.getLast()).locale();
                isAsFine &=
                        locale == null
                                || locale.equals(
                                        Collation.equalityOf(
                                                descriptor.columns().get(position).collation()));
            }
            if (isAsFine && key.stream().allMatch(this::isInEverySet)) {
                if (!descriptor.isPartitioned()
                        && !binding.context().schema().childrenOf(descriptor).isEmpty()) {
                    inherited.computeIfAbsent(key, _ -> new ArrayList<>()).add(groups.size());
                }
                binding.record(found -> found.reliesOn(descriptor, primaryKey));
                groups.add(column);
                return true;
            }
        }
        return false;
    }

    /// Gives all rows with one key the same values of the [#inherited] columns, and makes those the groups.
    private Rel withOneValuePerKey(Rel input, List<Expr> groupKeys) {
        Rel rows = input;
        for (Map.Entry<List<Expr>, List<Integer>> entry : inherited.entrySet()) {
            List<WindowCall> firsts = new ArrayList<>();
            for (int place : entry.getValue()) {
                Expr column = groups.get(place);
                groupKeys.set(
                        place,
                        new Expr.ColumnRef(rows.types().size() + firsts.size(), column.type()));
                ResolvedWindow first =
                        (ResolvedWindow)
                                binding.functions().resolve("first_value", List.of(column.type()));
                firsts.add(new WindowCall(first, List.of(column), null, WindowFrame.DEFAULT));
            }
            rows = new Rel.Window(rows, entry.getKey(), List.of(), firsts);
        }
        return rows;
    }

    private static boolean has(Scope.Table table, Expr.ColumnRef column) {
        return Stream.concat(table.row().stream(), table.hidden().stream())
                .anyMatch(each -> reads(each, column));
    }

    /// A table's column is its slot, or for a saved `tid` a check of that slot.
    private static boolean reads(Scope.Column column, Expr.ColumnRef slot) {
        return column.expr().equals(slot)
                || (column.expr() instanceof Expr.Call check
                        && check.children().equals(List.of(slot)));
    }

    private RuntimeException ungrouped(Expr.ColumnRef column, Inside inside) {
        Binding.NamePlace place = binding.placeOf(column);
        String name = place == null ? nameOf(column) : place.name();
        int position = place == null ? 0 : place.position();
        QuorateException error =
                Errors.error(
                        ErrorCode.GROUPING_ERROR,
                        inside == Inside.SUBQUERY
                                ? "subquery uses ungrouped column \"" + name + "\" from outer query"
                                : "column \""
                                        + name
                                        + "\" must appear in the GROUP BY clause or be used in an"
                                        + " aggregate function",
                        position);
        return inside == Inside.DIRECT_ARGUMENT
                ? error.withDetail(
                        "Direct arguments of an ordered-set aggregate must use only grouped"
                                + " columns.")
                : error;
    }

    private String nameOf(Expr.ColumnRef column) {
        for (Scope.Table table : scope.tables()) {
            for (Scope.Column each : table.columns()) {
                if (reads(each, column)) {
                    return each.display();
                }
            }
        }
        return "?";
    }

    public Rel relation(Rel input) {
        List<List<Integer>> positions = new ArrayList<>();
        for (List<Expr> set : sets) {
            List<Integer> ofSet = new ArrayList<>();
            for (int i = 0; i < groups.size(); i++) {
                if (i >= written || set.contains(groups.get(i))) {
                    ofSet.add(i);
                }
            }
            positions.add(ofSet);
        }
        List<Expr> groupKeys = new ArrayList<>(groups);
        Rel rows = withOneValuePerKey(input, groupKeys);
        SetFunctions keys = SetFunctions.expand(rows, groupKeys);
        Rel.Aggregate plain =
                new Rel.Aggregate(
                        keys.rel(),
                        keys.expressions(),
                        List.copyOf(calls),
                        new GroupingSets(positions, questions));
        return CollatedGroups.lowered(
                plain, groups.stream().map(this::localesOf).toList(), binding.functions());
    }

    private ValueLocales localesOf(Expr group) {
        return locales.getOrDefault(group, ValueLocales.NONE);
    }

    /// The same expression over the rows of the groups.
    public Expr regrouped(Expr expr) {
        int group = groups.indexOf(expr);
        return group >= 0 ? new Expr.ColumnRef(group, expr.type()) : regroupedInside(expr);
    }

    /// A constant inside an expression is no group, even where GROUP BY names an equal one.
    private Expr regroupedInside(Expr expr) {
        if (expr instanceof Expr.PendingAggregate pending) {
            return new Expr.ColumnRef(groups.size() + indexOf(pending), expr.type());
        }
        if (expr instanceof Expr.PendingGrouping pending) {
            int place = questions.indexOf(question(pending));
            return new Expr.ColumnRef(groups.size() + calls.size() + place, expr.type());
        }
        if (isMarker(expr)) {
            return Expr.Constant.nullOf(expr.type());
        }
        List<Expr> changed = new ArrayList<>();
        for (Expr child : expr.children()) {
            changed.add(child instanceof Expr.Constant ? child : regrouped(child));
        }
        return changed.isEmpty() ? expr : expr.withChildren(changed);
    }

    public static boolean hasAggregate(Expr expr) {
        return Exprs.any(
                expr,
                each ->
                        each instanceof Expr.PendingAggregate
                                || each instanceof Expr.PendingGrouping);
    }
}
