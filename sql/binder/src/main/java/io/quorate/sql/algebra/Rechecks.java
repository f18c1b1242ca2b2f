package io.quorate.sql.algebra;

import io.quorate.sql.algebra.Expr.ColumnRef;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Builds the [recheck][Rel.Recheck] of a change or a locking query from its bound relation, so that it holds for every plan.
///
/// As in PostgreSQL's EvalPlanQual, the locked rows take their newest versions, the rows that were joined to them stay as they
/// were, and subqueries keep the statement's snapshot. The builder follows the key of each locked row down to its scan. On the way
/// back it collects the conditions, and expresses each column by the newest versions and by the *carried* columns of the other
/// rows. A projection that drops a carried column is widened.
///
/// While a recheck is built, negative slots stand for the columns of the newest versions.
public final class Rechecks {
    /// The scan of each locked table, by the number of its lock.
    private final Map<Integer, Rel.Scan> scans = new TreeMap<>();

    /// The number of the lock and the position in its scan, for each negative slot from -1 down.
    private final List<NewestColumn> newest = new ArrayList<>();

    private record NewestColumn(int lock, int position) {}

    /// A relation with what a recheck needs of it.
    ///
    /// @param rel has the columns of the original, and carried ones
    /// @param slots where each column of the original stands in `rel`
    /// @param values the new value of each column of the original. As `conditions`, they stand over a row of `rel`
    private record Traced(Rel rel, List<Integer> slots, List<Expr> values, List<Expr> conditions) {
        /// For a relation whose rows stay as they were.
        static Traced unchanged(Rel rel) {
            List<Expr> columns = columnsOf(rel);
            return new Traced(
                    rel, IntStream.range(0, columns.size()).boxed().toList(), columns, List.of());
        }

        /// Returns an expression over the original for a row of `rel`.
        Expr moved(Expr expr) {
            return Exprs.mapSlots(expr, slots::get);
        }

        Expr rechecked(Expr expr) {
            return Exprs.replaceColumns(expr, values);
        }

        Traced below(Rel parent) {
            return new Traced(parent, slots, values, conditions);
        }

        Traced and(Expr condition) {
            return new Traced(
                    rel, slots, values, concat(conditions, Exprs.conjuncts(rechecked(condition))));
        }

        Traced mapped(UnaryOperator<Expr> mapping) {
            return new Traced(
                    rel,
                    slots,
                    values.stream().map(mapping).toList(),
                    conditions.stream().map(mapping).toList());
        }
    }

    private Rechecks() {}

    /// Gives the locks of a query their rechecks. Those of its subqueries get theirs when they are planned.
    ///
    /// @param outerTables the common tables around the query, by id
    /// @param mapping is applied to the expressions of each recheck
    public static Rel attach(
            Rel query, Map<Integer, Rel> outerTables, UnaryOperator<Expr> mapping) {
        return hasLocks(query)
                ? attach(query, !RowPicking.occursIn(query, outerTables), mapping)
                : query;
    }

    private static boolean hasLocks(Rel rel) {
        return rel instanceof Rel.LockRows || rel.inputs().stream().anyMatch(Rechecks::hasLocks);
    }

    private static Rel attach(Rel rel, boolean mayReplaceRestart, UnaryOperator<Expr> mapping) {
        if (!hasLocks(rel)) {
            return rel;
        }
        Rel done =
                rel.withInputs(
                        rel.inputs().stream()
                                .map(input -> attach(input, mayReplaceRestart, mapping))
                                .toList());
        if (!(done instanceof Rel.LockRows lock)) {
            return done;
        }
        Map<Integer, Integer> keys = new HashMap<>();
        for (int number = 0; number < lock.targets().size(); number++) {
            keys.put(lock.targets().get(number).keySlot(), number);
        }
        Rechecks builder = new Rechecks();
        Traced traced = builder.trace(lock.input(), keys, false);
        if (traced == null || builder.scans.size() < lock.targets().size()) {
            return lock;
        }
        Rel.Recheck recheck = builder.finish(traced, mayReplaceRestart).mapExpressions(mapping);
        if (recheck.values().size() == lock.types().size()) {
            return new Rel.LockRows(traced.rel(), lock.targets(), recheck);
        }
        List<Rel.LockTarget> targets =
                lock.targets().stream()
                        .map(target -> target.withKeySlot(traced.slots().get(target.keySlot())))
                        .toList();
        return new Rel.Project(
                new Rel.LockRows(traced.rel(), targets, recheck),
                columnsOf(lock).stream().map(traced::moved).toList());
    }

    /// Returns the recheck for the source of an UPDATE or DELETE; null if the statement has to run again instead.
    public static Rel.@Nullable Recheck ofChange(
            Rel source, int keySlot, Map<Integer, Rel> outerTables) {
        if (RowPicking.occursIn(source, outerTables)) {
            return null;
        }
        Rechecks builder = new Rechecks();
        Traced traced = builder.trace(source, Map.of(keySlot, 0), false);
        return traced == null || traced.rel().types().size() != source.types().size()
                ? null
                : builder.finish(traced, true);
    }

    /// As [#ofChange], for the matched rows of a MERGE. Its conditions tell whether a row still matches. There is none with
    /// NOT MATCHED BY SOURCE, where a row that ceases to match would need two actions.
    public static Rel.@Nullable Recheck ofMerge(Rel source, Map<Integer, Rel> outerTables) {
        Rel body = source instanceof Rel.With with ? with.body() : source;
        if (!(body instanceof Rel.Join join)
                || (join.kind() != JoinKind.INNER && join.kind() != JoinKind.LEFT)) {
            return null;
        }
        Rel matches = new Rel.Join(JoinKind.INNER, join.left(), join.right(), join.condition());
        return ofChange(
                source instanceof Rel.With with ? new Rel.With(with.tables(), matches) : matches,
                source.types().size() - 1,
                outerTables);
    }

    /// Places the newest versions after the outdated row.
    private Rel.Recheck finish(Traced traced, boolean mayReplaceRestart) {
        List<Expr> values = new ArrayList<>(columnsOf(traced.rel()));
        List<Integer> firstSlots = new ArrayList<>();
        int width = values.size();
        for (Rel.Scan scan : scans.values()) {
            firstSlots.add(width);
            width += scan.types().size();
        }
        for (int i = 0; i < traced.slots().size(); i++) {
            values.set(traced.slots().get(i), traced.values().get(i));
        }
        IntUnaryOperator placed =
                slot -> {
                    if (slot >= 0) {
                        return slot;
                    }
                    NewestColumn column = newest.get(-1 - slot);
                    return firstSlots.get(column.lock()) + column.position();
                };
        return new Rel.Recheck(
                        List.copyOf(scans.values()), traced.conditions(), values, mayReplaceRestart)
                .mapExpressions(expr -> Exprs.mapSlots(expr, placed));
    }

    /// Returns null if a locked row does not reach the relation's output by itself.
    ///
    /// @param keys the number of each lock, by the slot of its key
    /// @param isLateral whether the relation's arguments may have changed
    private @Nullable Traced trace(Rel rel, Map<Integer, Integer> keys, boolean isLateral) {
        if (keys.isEmpty() && !(isLateral && Rels.isCorrelated(rel) && isPerRow(rel))) {
            return Traced.unchanged(rel);
        }
        return switch (rel) {
            case Rel.Scan scan -> scan(scan, keys);
            case Rel.SecuredScan secured -> {
                Traced scan = scan(secured.scan(), keys);
                yield scan == null ? null : scan.and(secured.condition()).below(secured);
            }
            case Rel.Filter(Rel input, Expr condition) -> {
                Traced in = trace(input, keys, isLateral);
                yield in == null
                        ? null
                        : in.and(condition).below(new Rel.Filter(in.rel(), in.moved(condition)));
            }
            case Rel.Sort sort -> {
                Traced in = trace(sort.input(), keys, isLateral);
                yield in == null ? null : in.below(sorted(in, sort.keys()));
            }
            case Rel.Limit limit when !RowPicking.cutsRows(limit) -> {
                Traced in = trace(limit.input(), keys, isLateral);
                yield in == null ? null : in.below(limit.withInputs(List.of(in.rel())));
            }
            case Rel.Project project -> project(project, keys, isLateral);
            case Rel.Join join ->
                    join(
                            join.kind(),
                            join.left(),
                            join.right(),
                            null,
                            join.condition(),
                            keys,
                            isLateral);
            case Rel.Lateral join ->
                    join(
                            join.kind(),
                            join.left(),
                            join.right(),
                            join.arguments(),
                            join.condition(),
                            keys,
                            isLateral);
            case Rel.With with -> with(with, keys, isLateral);
            default -> null;
        };
    }

    /// Whether PostgreSQL would merge the relation into the query around it, and so evaluate its expressions again.
    private static boolean isPerRow(Rel rel) {
        return switch (rel) {
            case Rel.Project _, Rel.Filter _ -> {
                Rel input = rel.inputs().getFirst();
                yield !Rels.isCorrelated(input) || isPerRow(input);
            }
            case Rel.Join join -> join.kind() == JoinKind.INNER;
            default -> false;
        };
    }

    private static Rel sorted(Traced input, List<SortKey> keys) {
        return new Rel.Sort(
                input.rel(),
                keys.stream().map(key -> key.withSlot(input.slots().get(key.slot()))).toList());
    }

    private @Nullable Traced scan(Rel.Scan scan, Map<Integer, Integer> keys) {
        List<SqlType> types = scan.types();
        Integer lock = keys.get(types.size() - 1);
        if (lock == null || keys.size() > 1 || !scan.withKey()) {
            return null;
        }
        scans.put(lock, scan);
        List<Expr> values = new ArrayList<>();
        for (SqlType type : types) {
            newest.add(new NewestColumn(lock, values.size()));
            values.add(new ColumnRef(-newest.size(), type));
        }
        return new Traced(scan, Traced.unchanged(scan).slots(), values, List.of());
    }

    private @Nullable Traced project(
            Rel.Project project, Map<Integer, Integer> keys, boolean isLateral) {
        Map<Integer, Integer> below = new HashMap<>();
        for (Map.Entry<Integer, Integer> key : keys.entrySet()) {
            if (!(project.expressions().get(key.getKey()) instanceof ColumnRef column)) {
                return null;
            }
            below.put(column.slot(), key.getValue());
        }
        Traced in = trace(project.input(), below, isLateral);
        if (in == null) {
            return null;
        }
        List<Expr> outputs =
                new ArrayList<>(project.expressions().stream().map(in::moved).toList());
        List<Expr> values = new ArrayList<>();
        for (Expr output : project.expressions()) {
            Expr value = in.rechecked(output);
            values.add(
                    mayChange(value, isLateral)
                            ? carried(value, outputs)
                            : new ColumnRef(values.size(), output.type()));
        }
        List<Expr> conditions =
                in.conditions().stream()
                        .filter(condition -> mayChange(condition, isLateral))
                        .map(condition -> carried(condition, outputs))
                        .toList();
        return new Traced(
                new Rel.Project(in.rel(), outputs),
                Traced.unchanged(project).slots(),
                values,
                conditions);
    }

    private static boolean mayChange(Expr expr, boolean isLateral) {
        return Exprs.any(
                expr,
                each ->
                        (each instanceof ColumnRef column && column.slot() < 0)
                                || (isLateral && each instanceof Expr.Correlated));
    }

    /// Returns an expression for the output of a projection, to which it adds the columns that the expression needs.
    private static Expr carried(Expr expr, List<Expr> outputs) {
        return Exprs.rewrite(
                expr,
                each -> {
                    if (!(each instanceof ColumnRef column) || column.slot() < 0) {
                        return each;
                    }
                    if (!outputs.contains(column)) {
                        outputs.add(column);
                    }
                    return new ColumnRef(outputs.indexOf(column), column.type());
                });
    }

    /// @param arguments null unless the right side is lateral
    private @Nullable Traced join(
            JoinKind kind,
            Rel leftRel,
            Rel rightRel,
            @Nullable List<Expr> arguments,
            Expr condition,
            Map<Integer, Integer> keys,
            boolean isLateral) {
        int width = leftRel.types().size();
        Map<Integer, Integer> leftKeys = new HashMap<>();
        Map<Integer, Integer> rightKeys = new HashMap<>();
        keys.forEach((slot, lock) -> {
            if (slot < width) {
                leftKeys.put(slot, lock);
            } else {
                rightKeys.put(slot - width, lock);
            }
        });
        boolean isSupported =
                kind == JoinKind.INNER
                        || (kind == JoinKind.LEFT && rightKeys.isEmpty())
                        || (kind == JoinKind.RIGHT && leftKeys.isEmpty());
        Traced left =
                isSupported ? trace(leftRel, leftKeys, isLateral && kind != JoinKind.RIGHT) : null;
        if (left == null) {
            return null;
        }
        boolean hasNewArguments =
                arguments == null
                        ? isLateral && kind != JoinKind.LEFT
                        : arguments.stream()
                                .anyMatch(each -> mayChange(left.rechecked(each), isLateral));
        Traced right = trace(rightRel, rightKeys, hasNewArguments);
        if (right == null) {
            return null;
        }
        if (kind == JoinKind.LEFT && hasNewArguments) {
            right = requiringRow(right);
        }
        int offset = left.rel().types().size();
        Traced shifted =
                right.mapped(expr -> Exprs.mapSlots(expr, slot -> slot < 0 ? slot : slot + offset));
        if (arguments != null) {
            List<Expr> given = arguments.stream().map(left::rechecked).toList();
            shifted = shifted.mapped(expr -> withArguments(expr, given));
        }
        List<Integer> slots =
                concat(left.slots(), right.slots().stream().map(slot -> slot + offset).toList());
        Expr moved = Exprs.mapSlots(condition, slots::get);
        Rel rel =
                arguments == null
                        ? new Rel.Join(kind, left.rel(), right.rel(), moved)
                        : new Rel.Lateral(
                                kind,
                                left.rel(),
                                right.rel(),
                                arguments.stream().map(left::moved).toList(),
                                moved);
        List<Expr> values = concat(left.values(), shifted.values());
        List<Expr> matches = Exprs.conjuncts(Exprs.replaceColumns(condition, values));
        if (kind == JoinKind.LEFT) {
            List<Expr> optional =
                    nullUnless(concat(shifted.conditions(), matches), shifted.values());
            return new Traced(rel, slots, concat(left.values(), optional), left.conditions());
        }
        if (kind == JoinKind.RIGHT) {
            List<Expr> optional = nullUnless(matches, left.values());
            return new Traced(rel, slots, concat(optional, shifted.values()), shifted.conditions());
        }
        return new Traced(
                rel,
                slots,
                values,
                concat(concat(left.conditions(), shifted.conditions()), matches));
    }

    /// Adds a column that is NULL where an outer join has found no row, and the condition that it is not.
    private static Traced requiringRow(Traced side) {
        List<Expr> columns = columnsOf(side.rel());
        return new Traced(
                new Rel.Project(side.rel(), concat(columns, List.of(Expr.Constant.TRUE))),
                side.slots(),
                side.values(),
                concat(List.of(new ColumnRef(columns.size(), SqlType.BOOL)), side.conditions()));
    }

    private static Expr withArguments(Expr expr, List<Expr> arguments) {
        return Exprs.rewrite(
                expr,
                each ->
                        each instanceof Expr.Correlated given
                                ? arguments.get(given.index())
                                : each);
    }

    private static List<Expr> nullUnless(List<Expr> conditions, List<Expr> values) {
        Expr holds = Exprs.and(conditions);
        return values.stream()
                .<Expr>map(value ->
                        new Expr.Case(
                                List.of(holds, value, Expr.Constant.nullOf(value.type())),
                                value.type()))
                .toList();
    }

    /// The common tables end with the relation, so each subquery that reads one gets its own copies.
    private @Nullable Traced with(Rel.With with, Map<Integer, Integer> keys, boolean isLateral) {
        Traced body = trace(with.body(), keys, isLateral);
        if (body == null) {
            return null;
        }
        boolean isRepeatable =
                with.tables().stream()
                        .noneMatch(table ->
                                Rels.isVolatile(table.rel()) || Rels.isCorrelated(table.rel()));
        if (!isRepeatable
                && concat(body.values(), body.conditions()).stream()
                        .anyMatch(expr -> Exprs.any(expr, each -> reads(each, with)))) {
            return null;
        }
        UnaryOperator<Expr> closed =
                each ->
                        each instanceof Expr.Subquery subquery && reads(subquery, with)
                                ? subquery.withQuery(
                                        new Rel.With(with.tables(), subquery.query()),
                                        subquery.type())
                                : each;
        return body.mapped(expr -> Exprs.rewrite(expr, closed))
                .below(new Rel.With(with.tables(), body.rel()));
    }

    private static boolean reads(Expr expr, Rel.With with) {
        return expr instanceof Expr.Subquery subquery
                && with.tables().stream()
                        .map(Rel.CommonTable::id)
                        .anyMatch(Rels.outerTables(subquery.query())::contains);
    }

    private static List<Expr> columnsOf(Rel rel) {
        List<SqlType> types = rel.types();
        return IntStream.range(0, types.size())
                .<Expr>mapToObj(slot -> new ColumnRef(slot, types.get(slot)))
                .toList();
    }

    private static <T> List<T> concat(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
