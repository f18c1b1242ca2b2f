package io.quorate.sql.bind.query;

import io.quorate.common.error.ErrorCode;
import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rel.LockTarget;
import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.bind.query.Selection.Output;
import io.quorate.sql.bind.resolve.Coercer;
import io.quorate.sql.bind.resolve.CollatedSets;
import io.quorate.sql.bind.resolve.CollatedSort;
import io.quorate.sql.bind.resolve.ComparedLocales;
import io.quorate.sql.bind.resolve.CursorRows;
import io.quorate.sql.bind.resolve.Derivations;
import io.quorate.sql.bind.resolve.GroupingElements;
import io.quorate.sql.bind.resolve.Sorting;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.BoundRel;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.bind.scope.Grouping;
import io.quorate.sql.bind.scope.Place;
import io.quorate.sql.bind.scope.RowLocks;
import io.quorate.sql.bind.scope.Scope;
import io.quorate.sql.bind.scope.SetFunctions;
import io.quorate.sql.bind.scope.Windowing;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.SortItem;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.ValueLocales;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Binds one SELECT with its ORDER BY, which may use what the select list does not show.
///
/// The relation grows in the order of SQL: FROM, WHERE, groups, HAVING, windows, sets, the
/// projection with the hidden columns that sorting needs, DISTINCT, the sort, locks, and a projection
/// that drops the hidden columns.
final class SelectBinder {
    private final Binding binding;
    private final QueryBinder queries;
    private final RowLocks locks;
    private final Coercer coercer;
    private final Windows windows = new Windows();
    private final Map<Expr, ValueLocales> groupLocales = new HashMap<>();

    SelectBinder(Binding binding, QueryBinder queries, RowLocks locks) {
        this.locks = locks;
        this.binding = binding;
        this.queries = queries;
        this.coercer = new Coercer(binding);
    }

    /// What is to be computed over the rows of FROM, or of the groups.
    private record Block(
            List<Output> outputs,
            @Nullable Expr having,
            List<Expr> sortKeys,
            List<Expr> distinctOn) {}

    BoundRel bind(Query.Select select, Query query, Scope base, boolean settled) {
        if (select.into() != null) {
            throw Errors.error(
                    ErrorCode.SYNTAX_ERROR,
                    "SELECT ... INTO is not allowed here",
                    select.into().position());
        }

        FromBinder.Item from =
                new FromBinder(binding, queries, locks)
                        .bind(FromBinder.Item.NOTHING, select.from(), base);
        Scope scope = from.scope(base);
        locks.checkNames(scope);
        Rel rel = from.rel();
        Expression where = select.where();
        if (where != null) {
            Expr condition = expressions(scope, Place.WHERE).bindCondition(where, "WHERE");
            rel = new Rel.Filter(rel, condition);
        }
        windows.define(select.windows(), expressions(scope, Place.SELECT));
        boolean isDistinct = select.distinct() != null && select.distinct().on().isEmpty();
        List<Output> outputs =
                Selection.bind(
                        select.items(), expressions(scope, Place.SELECT), settled || isDistinct);
        List<List<Expr>> groupBy = groupBy(select, outputs, scope);
        Expression havingExpression = select.having();
        Expr having =
                havingExpression == null
                        ? null
                        : expressions(scope, Place.HAVING)
                                .bindCondition(havingExpression, "HAVING");
        Block block =
                new Block(
                        outputs,
                        having,
                        sortKeys(query, outputs, scope),
                        distinctOn(select, outputs, scope));
        requireComparableKeys(block, groupBy);
        boolean grouped =
                select.groupBy() != null || having != null || scope.closure().hasAggregateIn(scope);
        boolean windowed = expressions(block).anyMatch(Windowing::hasWindow);
        String unlockable = unlockableClause(select, grouped, windowed);
        if (unlockable != null) {
            locks.refuseWith(unlockable, rel);
        } else if (binding.tracksRowsOf(query)) {
            List<Output> all = new ArrayList<>(outputs);
            for (Scope.Column ctid : CursorRows.columns(query, scope)) {
                all.add(new Output(ctid.expr(), CursorRows.describe(ctid), query.position()));
            }
            block = new Block(all, having, block.sortKeys(), block.distinctOn());
        }
        if (grouped) {
            Grouping grouping = new Grouping(binding, scope, groupBy, groupLocales);
            expressions(block).forEach(grouping::collect);
            if (having != null) {
                grouping.collect(having);
            }
            rel = grouping.relation(rel);
            block = mapped(block, grouping::regrouped);
            Expr condition = block.having();
            if (condition != null) {
                rel = new Rel.Filter(rel, condition);
            }
        }
        if (windowed) {
            Windowing windowing = new Windowing(rel);
            expressions(block).forEach(windowing::collect);
            rel = windowing.relation(rel);
            block = mapped(block, windowing::windowed);
        }
        return projected(select, query, rel, block, unlockable == null ? from.locks() : List.of());
    }

    private ExpressionBinder expressions(Scope scope, Place place) {
        return new ExpressionBinder(binding, scope, place, windows);
    }

    /// A volatile or set-returning key is evaluated once for all expressions that equal it. Open literals hide whether they do.
    private void requireComparableKeys(Block block, List<List<Expr>> groupBy) {
        List<Expr> keys =
                Stream.concat(groupBy.stream(), Stream.of(block.sortKeys(), block.distinctOn()))
                        .flatMap(List::stream)
                        .filter(SelectBinder::isUnrepeatable)
                        .toList();
        if (keys.isEmpty()) {
            return;
        }
        List<Expr> compared =
                Stream.of(keys.stream(), expressions(block), Stream.ofNullable(block.having()))
                        .flatMap(each -> each)
                        .filter(SelectBinder::isUnrepeatable)
                        .distinct()
                        .toList();
        if (compared.size() > 1 && compared.stream().anyMatch(binding.literals()::mayOccurIn)) {
            binding.literals().refuse();
        }
    }

    private static boolean isUnrepeatable(Expr expr) {
        return SetFunctions.occurIn(expr) || Exprs.hasSideEffects(expr);
    }

    /// One empty set without the clause.
    private List<List<Expr>> groupBy(Query.Select select, List<Output> outputs, Scope scope) {
        Query.GroupBy groupBy = select.groupBy();
        if (groupBy == null) {
            return List.of(List.of());
        }
        boolean plain =
                groupBy.elements().stream()
                        .allMatch(Query.GroupingElement.Simple.class::isInstance);
        List<Output> written = List.copyOf(outputs);
        Map<Expr, List<Integer>> named = new HashMap<>();
        return new GroupingElements(
                        each -> {
                            int output = groupedOutput(each, written, scope);
                            Expr key = group(each, output, written, scope);
                            return plain
                                    ? key
                                    : separated(
                                            key,
                                            output < 0 ? indexOf(key, written) : output,
                                            outputs,
                                            named);
                        })
                .sets(groupBy);
    }

    /// Two outputs with the same expression are separate keys of grouping sets: one may be rolled up while the
    /// other is not. Keys are told apart by equality, so each further one, and its output, gets a wrapper
    /// that changes no value.
    ///
    /// @param named for each expression, the outputs by which it was named so far
    private static Expr separated(
            Expr key, int output, List<Output> outputs, Map<Expr, List<Integer>> named) {
        List<Integer> same = named.computeIfAbsent(key, _ -> new ArrayList<>());
        if (!same.contains(output)) {
            same.add(output);
        }
        Expr separate = key;
        for (int i = same.indexOf(output); i > 0 && output >= 0; i--) {
            separate = new Expr.Coalesce(List.of(separate), key.type());
            Output before = outputs.get(output);
            outputs.set(output, new Output(separate, before.column(), before.position()));
        }
        return separate;
    }

    private static int indexOf(Expr expr, List<Output> outputs) {
        return outputs.stream().map(Output::expr).toList().indexOf(expr);
    }

    /// The output that a key means by its number, or by a name that no column of FROM has; else -1.
    private static int groupedOutput(Expression expression, List<Output> outputs, Scope scope) {
        int number = Selection.outputNumber(expression, outputs.size(), "GROUP BY");
        String name = Selection.bareName(expression);
        return number < 0
                        && name != null
                        && scope.columns().stream().noneMatch(column -> column.name().equals(name))
                ? slotByName(name, outputs, "GROUP BY", expression.position())
                : number;
    }

    private Expr group(Expression expression, int number, List<Output> outputs, Scope scope) {
        int position = expression.position();
        Expr bound =
                number >= 0
                        ? outputs.get(number).expr()
                        : expressions(scope, Place.GROUP_BY).bind(expression);
        int place = number >= 0 ? outputs.get(number).position() : position;
        if (Grouping.hasAggregate(bound)) {
            throw Errors.error(
                    ErrorCode.GROUPING_ERROR,
                    "aggregate functions are not allowed in GROUP BY",
                    place);
        }
        if (Windowing.hasWindow(bound)) {
            throw Errors.error(
                    ErrorCode.WINDOWING_ERROR,
                    "window functions are not allowed in GROUP BY",
                    place);
        }

        Expr key = coercer.settled(bound, position);
        Sorting.requireEquality(key.type(), place);
        DeclaredType declared =
                number >= 0
                        ? outputs.get(number).column().declared()
                        : binding.declaredType(expression);
        new Derivations(binding).requireNoConflict(declared.collation(), place);
        ValueLocales locales = new ComparedLocales(binding).ofEquality(key.type(), declared, place);
        // The same value under another collation is another key.
        while (!groupLocales.computeIfAbsent(key, _ -> locales).equals(locales)) {
            key = new Expr.Coalesce(List.of(key), key.type());
        }
        return key;
    }

    /// The output of that name; -1 for none, 42702 for several that differ.
    private static int slotByName(String name, List<Output> outputs, String clause, int position) {
        int found = -1;
        for (int i = 0; i < outputs.size(); i++) {
            if (!outputs.get(i).column().name().equals(name)) {
                continue;
            }
            if (found >= 0 && !outputs.get(found).expr().equals(outputs.get(i).expr())) {
                throw Errors.error(
                        ErrorCode.AMBIGUOUS_COLUMN,
                        clause + " \"" + name + "\" is ambiguous",
                        position);
            }
            found = found < 0 ? i : found;
        }
        return found;
    }

    private List<Expr> sortKeys(Query query, List<Output> outputs, Scope scope) {
        List<Expr> keys = new ArrayList<>();
        for (SortItem item : query.orderBy()) {
            keys.add(outputOrInput(item.expression(), outputs, scope, "ORDER BY"));
        }
        return keys;
    }

    private List<Expr> distinctOn(Query.Select select, List<Output> outputs, Scope scope) {
        List<Expr> keys = new ArrayList<>();
        Query.Distinct distinct = select.distinct();
        if (distinct != null) {
            for (Expression expression : distinct.on()) {
                keys.add(outputOrInput(expression, outputs, scope, "SELECT DISTINCT ON"));
            }
        }
        return keys;
    }

    /// A number, an output's name, or any expression over FROM; in this order.
    private Expr outputOrInput(
            Expression expression, List<Output> outputs, Scope scope, String clause) {
        int position = expression.position();
        int slot = Selection.outputNumber(expression, outputs.size(), clause);
        String name = Selection.bareName(expression);
        if (slot < 0 && name != null) {
            slot = slotByName(name, outputs, clause, position);
        }
        if (slot >= 0) {
            return outputs.get(slot).expr();
        }
        Expr key = coercer.settled(expressions(scope, Place.ORDER_BY).bind(expression), position);
        // A key that repeats an output is that output, also when it is volatile.
        return outputs.stream().map(Output::expr).filter(key::equals).findFirst().orElse(key);
    }

    /// Of an item of ORDER BY or DISTINCT ON.
    private DeclaredType declared(Expression written, List<OutputColumn> columns) {
        int slot = Selection.outputSlot(written, columns, "ORDER BY");
        return slot >= 0 ? columns.get(slot).declared() : binding.declaredType(written);
    }

    /// Sorts by the keys of DISTINCT ON too, so that equal rows are neighbours, and returns the slots to compare.
    ///
    /// @param slots of those keys among `expressions`
    private List<Integer> distinctSlots(
            Query.Select select,
            List<Integer> slots,
            List<Expr> expressions,
            List<OutputColumn> columns,
            CollatedSort sort) {
        List<Integer> compared = new ArrayList<>();
        for (int slot : slots) {
            Expression written =
                    Objects.requireNonNull(select.distinct()).on().get(compared.size());
            compared.add(
                    sort.addDistinct(
                            new SortKey(slot, expressions.get(slot).type(), false, false),
                            declared(written, columns),
                            written.position()));
        }
        return compared;
    }

    /// All of the block's expressions but HAVING, which stands below the windows.
    private static Stream<Expr> expressions(Block block) {
        return Stream.of(
                        block.outputs().stream().map(Output::expr),
                        block.sortKeys().stream(),
                        block.distinctOn().stream())
                .flatMap(each -> each);
    }

    private static Block mapped(Block block, UnaryOperator<Expr> mapping) {
        List<Output> outputs = new ArrayList<>();
        for (Output output : block.outputs()) {
            outputs.add(
                    new Output(mapping.apply(output.expr()), output.column(), output.position()));
        }
        Expr having = block.having();
        return new Block(
                outputs,
                having == null ? null : mapping.apply(having),
                block.sortKeys().stream().map(mapping).toList(),
                block.distinctOn().stream().map(mapping).toList());
    }

    private BoundRel projected(
            Query.Select select, Query query, Rel input, Block block, List<LockTarget> locked) {
        List<Expr> expressions = new ArrayList<>();
        block.outputs().forEach(output -> expressions.add(output.expr()));
        int visible = expressions.size();
        List<SortKey> keys = new ArrayList<>();
        for (int i = 0; i < block.sortKeys().size(); i++) {
            Expr key = block.sortKeys().get(i);
            SortItem item = query.orderBy().get(i);
            if (isPlainDistinct(select) && !expressions.contains(key)) {
                throw Errors.error(
                        ErrorCode.INVALID_COLUMN_REFERENCE,
                        "for SELECT DISTINCT, ORDER BY expressions must appear in select list",
                        item.expression().position());
            }
            Sorting.requireOrder(key.type(), coercer, item.expression().position());
            keys.add(
                    new SortKey(
                            slotOf(key, expressions),
                            key.type(),
                            Sorting.isDescending(item),
                            Sorting.isNullsFirst(item)));
        }
        List<Integer> distinctOn = new ArrayList<>();
        for (Expr key : block.distinctOn()) {
            Sorting.requireEquality(key.type(), select.position());
            distinctOn.add(slotOf(key, expressions));
        }
        checkDistinctOn(select, distinctOn, keys);
        List<LockTarget> targets = new ArrayList<>();
        for (LockTarget target : locked) {
            targets.add(
                    target.withKeySlot(
                            slotOf(
                                    new Expr.ColumnRef(target.keySlot(), SqlType.BYTEA),
                                    expressions)));
        }
        boolean setsLast =
                !distinctOn.isEmpty()
                        && !keys.isEmpty()
                        && keys.stream()
                                .noneMatch(key -> SetFunctions.occurIn(expressions.get(key.slot())))
                        && block.distinctOn().stream().noneMatch(SetFunctions::occurIn)
                        && expressions.stream().anyMatch(SetFunctions::occurIn);
        List<Expr> postponed = setsLast ? postponeSets(expressions, visible) : null;
        Rel rel = SetFunctions.project(input, expressions);
        List<OutputColumn> columns = block.outputs().stream().map(Output::column).toList();
        if (isPlainDistinct(select)) {
            for (int i = 0; i < visible; i++) {
                Output output = block.outputs().get(i);
                Sorting.requireEquality(output.expr().type(), output.position());
                new Derivations(binding)
                        .requireNoConflict(
                                output.column().declared().collation(), output.position());
            }
            rel = new CollatedSets(binding, columns, select.position()).distinct(rel);
        }

        CollatedSort sort = new CollatedSort(binding, rel, expressions.size());
        for (int i = 0; i < keys.size(); i++) {
            Expression written = query.orderBy().get(i).expression();
            sort.add(keys.get(i), declared(written, columns), written.position());
        }
        List<Integer> compared = distinctSlots(select, distinctOn, expressions, columns, sort);
        rel = sort.sorted();
        if (!distinctOn.isEmpty()) {
            rel = new Rel.Distinct(rel, compared);
        }
        if (!targets.isEmpty()) {
            rel = new Rel.LockRows(rel, targets);
        }
        if (postponed != null) {
            rel = SetFunctions.project(rel, postponed);
        } else if (expressions.size() > visible || sort.addsColumns()) {
            rel = new Rel.Project(rel, BoundRel.references(rel).subList(0, visible));
        }

        return new BoundRel(rel, columns);
    }

    private static boolean isPlainDistinct(Query.Select select) {
        return select.distinct() != null && select.distinct().on().isEmpty();
    }

    private static int slotOf(Expr expr, List<Expr> expressions) {
        int slot = expressions.indexOf(expr);
        if (slot < 0) {
            slot = expressions.size();
            expressions.add(expr);
        }
        return slot;
    }

    private static void checkDistinctOn(
            Query.Select select, List<Integer> distinctOn, List<SortKey> keys) {
        int shared = Math.min(distinctOn.size(), keys.size());
        for (int i = 0; i < keys.size() && i < shared; i++) {
            if (!distinctOn.contains(keys.get(i).slot())) {
                throw Errors.error(
                        ErrorCode.INVALID_COLUMN_REFERENCE,
                        "SELECT DISTINCT ON expressions must match initial ORDER BY expressions",
                        select.position());
            }
        }
    }

    /// Takes the set-returning outputs out of the projection below a sort, which passes on the columns
    /// that they read instead. Returns the outputs over the sorted rows.
    private static List<Expr> postponeSets(List<Expr> expressions, int visible) {
        List<Expr> outputs = new ArrayList<>();
        for (int slot = 0; slot < visible; slot++) {
            Expr output = expressions.get(slot);
            if (SetFunctions.occurIn(output)) {
                expressions.set(slot, Expr.Constant.nullOf(output.type()));
                outputs.add(
                        Exprs.rewrite(
                                output,
                                each ->
                                        each instanceof Expr.ColumnRef
                                                ? new Expr.ColumnRef(
                                                        slotOf(each, expressions), each.type())
                                                : each));
            } else {
                outputs.add(new Expr.ColumnRef(slot, output.type()));
            }
        }
        return outputs;
    }

    /// What keeps the block's rows from being those of its tables; null if nothing does.
    private static @Nullable String unlockableClause(
            Query.Select select, boolean grouped, boolean windowed) {
        if (select.distinct() != null) {
            return "DISTINCT clause";
        }
        if (select.groupBy() != null) {
            return "GROUP BY clause";
        }
        if (select.having() != null) {
            return "HAVING clause";
        }
        return grouped ? "aggregate functions" : windowed ? "window functions" : null;
    }
}
