package io.quorate.sql.algebra;

import io.quorate.sql.algebra.BoundStatement.BoundConflict;
import io.quorate.sql.algebra.BoundStatement.BoundInsert;
import io.quorate.sql.algebra.BoundStatement.MergeBranch;
import io.quorate.sql.algebra.Expr.ColumnRef;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.type.SqlType;
import io.quorate.txn.api.WaitPolicy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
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

    /// The conditions of the original relation that the recheck evaluates again.
    private final List<Expr> repeated = new ArrayList<>();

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
            List<Expr> more = Exprs.conjuncts(condition).stream().map(this::retested).toList();
            return new Traced(rel, slots, values, concat(conditions, more));
        }

        /// An IN with a volatile subquery still holds if its operand is unchanged. That spares the subquery a second run where
        /// the plan has made it a join.
        private Expr retested(Expr conjunct) {
            if (conjunct instanceof Expr.Subquery in
                    && in.initPlan() != 0
                    && in.kind() == Expr.SubqueryKind.ANY
                    && in.left().size() == 1
                    && in.left().getFirst() instanceof ColumnRef operand) {
                Callee equality = in.comparisons().getFirst();
                List<SqlType> types = equality.argumentTypes();
                if (equality.isOperator("=") && types.getFirst().sameTypeAs(types.getLast())) {
                    Expr isUnchanged =
                            new Expr.Call(equality, List.of(rechecked(operand), moved(operand)));
                    return new Expr.Or(List.of(isUnchanged, rechecked(conjunct)));
                }
            }
            return rechecked(conjunct);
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

    /// Gives the locks of a query and of its uncorrelated subqueries their rechecks. Those of the other subqueries get theirs
    /// when they are planned, since the optimizer may still replace their arguments.
    ///
    /// @param outerTables the common tables around the query, by id
    /// @param hasPickedArguments whether its arguments may come from a query that [picks its rows][#picksForLocks]
    /// @param mapping is applied to the expressions of each recheck
    public static Rel attach(
            Rel query,
            Map<Integer, Rel> outerTables,
            boolean hasPickedArguments,
            UnaryOperator<Expr> mapping) {
        if (!hasLocks(query)) {
            return query;
        }
        Map<Integer, Rel> tables = new HashMap<>(outerTables);
        for (Rel.With with : partsOf(query, Rel.With.class)) {
            with.tables().forEach(table -> tables.put(table.id(), table.rel()));
        }
        Rel whole = mapUncorrelated(query, inner -> attach(inner, tables, false, mapping));
        boolean isPicked = hasPickedArguments && Rels.isCorrelated(query);
        return mapLocks(whole, lock -> withRecheck(lock, whole, tables, isPicked, mapping));
    }

    /// Whether a query with locks picks rows as [RowPicking] describes.
    public static boolean picksForLocks(Rel query, Map<Integer, Rel> outerTables) {
        return RowPicking.occursIn(query, outerTables);
    }

    /// Whether a query has locks, at any depth.
    public static boolean hasLocks(Rel query) {
        return !partsOf(query, Rel.LockRows.class).isEmpty();
    }

    /// The relations of one kind in a query and its subqueries.
    private static <T extends Rel> List<T> partsOf(Rel query, Class<T> kind) {
        List<T> parts = new ArrayList<>();
        Rels.walk(
                query,
                rel -> {
                    if (kind.isInstance(rel)) {
                        parts.add(kind.cast(rel));
                    }
                });
        return parts;
    }

    private static Rel mapUncorrelated(Rel rel, UnaryOperator<Rel> mapping) {
        UnaryOperator<Expr> mapped =
                each ->
                        each instanceof Expr.Subquery subquery && subquery.arguments().isEmpty()
                                ? subquery.withQuery(
                                        mapping.apply(subquery.query()), subquery.type())
                                : each;
        return mapInputs(rel, input -> mapUncorrelated(input, mapping))
                .mapExpressions(expr -> Exprs.rewrite(expr, mapped));
    }

    /// Replaces the locks that have no recheck yet, from the leaves up.
    private static Rel mapLocks(Rel rel, Function<Rel.LockRows, Rel> mapping) {
        Rel done = mapInputs(rel, input -> mapLocks(input, mapping));
        return done instanceof Rel.LockRows lock && lock.recheck() == null
                ? mapping.apply(lock)
                : done;
    }

    private static Rel mapInputs(Rel rel, UnaryOperator<Rel> mapping) {
        return rel.inputs().isEmpty()
                ? rel
                : rel.withInputs(rel.inputs().stream().map(mapping).toList());
    }

    /// @param query has the lock
    private static Rel withRecheck(
            Rel.LockRows lock,
            Rel query,
            Map<Integer, Rel> tables,
            boolean isPicked,
            UnaryOperator<Expr> mapping) {
        Map<Integer, Integer> keys = new HashMap<>();
        for (int number = 0; number < lock.targets().size(); number++) {
            keys.put(lock.targets().get(number).keySlot(), number);
        }
        Rechecks builder = new Rechecks();
        Traced traced = builder.trace(lock.input(), keys, false);
        if (traced == null || builder.scans.size() < lock.targets().size()) {
            return lock;
        }
        RowPicking picking =
                new RowPicking(RowPicking.lockedTablesOf(query), tables, builder.repeated);
        if (waitsForRowsReadTwice(lock, query) && picking.picks(lock.input(), new BitSet())) {
            // Without a recheck, a cursor locks its rows at once, and so can run again.
            return lock;
        }
        Rel.Recheck recheck =
                builder.finish(traced, !isPicked && !picking.picks(query, new BitSet()))
                        .mapExpressions(mapping);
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

    /// Whether the query has a second scan of a table that it locks without SKIP LOCKED.
    private static boolean waitsForRowsReadTwice(Rel.LockRows lock, Rel query) {
        List<Long> read =
                partsOf(query, Rel.Scan.class).stream().map(scan -> scan.relation().oid()).toList();
        return lock.targets().stream()
                .filter(target -> target.waitPolicy() != WaitPolicy.SKIP_LOCKED)
                .anyMatch(target -> Collections.frequency(read, target.table().oid()) > 1);
    }

    /// Whether the recheck of a change needs the common tables of its source to stand around the whole change. It would
    /// otherwise have to run a volatile one a second time.
    public static boolean needsTablesAround(Rel.With source, Map<Integer, Rel> outerTables) {
        return !isRepeatable(source)
                && partsOf(source.body(), Rel.class).stream()
                        .flatMap(rel -> Rels.expressions(rel).stream())
                        .anyMatch(expr -> Exprs.any(expr, each -> reads(each, source)))
                && !RowPicking.occursIn(source, outerTables);
    }

    /// Returns the recheck for the source of an UPDATE or DELETE; null if the statement has to run again instead.
    public static Rel.@Nullable Recheck ofChange(
            Rel source, int keySlot, Map<Integer, Rel> outerTables) {
        return ofChange(source, keySlot, List.of(), outerTables);
    }

    /// @param later the conditions that the change itself evaluates for the newest version
    private static Rel.@Nullable Recheck ofChange(
            Rel source, int keySlot, List<Expr> later, Map<Integer, Rel> outerTables) {
        Rechecks builder = new Rechecks();
        Traced traced = builder.trace(source, Map.of(keySlot, 0), false);
        if (traced == null || traced.rel().types().size() != source.types().size()) {
            return null;
        }
        RowPicking picking =
                new RowPicking(
                        RowPicking.lockedTablesOf(source),
                        outerTables,
                        concat(builder.repeated, later));
        return picking.picks(source, new BitSet())
                        || later.stream().anyMatch(picking::picksInClause)
                ? null
                : builder.finish(traced, true);
    }

    /// As [#ofChange], for the rows of a MERGE that have a row of the table. One that ceases to match fails the conditions, or
    /// with [NOT MATCHED BY SOURCE][#keepsTarget] gets NULLs for the data source.
    public static Rel.@Nullable Recheck ofMerge(
            Rel source, List<MergeBranch> branches, Map<Integer, Rel> outerTables) {
        if (!(bodyOf(source) instanceof Rel.Join join)) {
            return null;
        }
        JoinKind kind = keepsTarget(source) ? JoinKind.RIGHT : JoinKind.INNER;
        Rel matches = new Rel.Join(kind, join.left(), join.right(), join.condition());
        List<Expr> conditions = new ArrayList<>();
        for (MergeBranch branch : branches) {
            if (branch.matched() && branch.condition() != null) {
                conditions.add(branch.condition());
            }
        }
        return ofChange(
                source instanceof Rel.With with ? new Rel.With(with.tables(), matches) : matches,
                source.types().size() - 1,
                conditions,
                outerTables);
    }

    /// Whether the source of a MERGE has the rows of the table that match none of the data source.
    public static boolean keepsTarget(Rel source) {
        return bodyOf(source) instanceof Rel.Join join
                && (join.kind() == JoinKind.RIGHT || join.kind() == JoinKind.FULL);
    }

    private static Rel bodyOf(Rel source) {
        return source instanceof Rel.With with ? with.body() : source;
    }

    /// Whether an upsert may update the newest version of a row instead of running again.
    public static boolean servesUpsert(
            BoundInsert insert, BoundConflict conflict, Map<Integer, Rel> outerTables) {
        BitSet arbiters = new BitSet();
        for (IndexDescriptor index : conflict.arbiters()) {
            Arrays.stream(insert.table().positionsOf(index)).forEach(arbiters::set);
        }
        List<Expr> where = conflict.where() == null ? List.of() : List.of(conflict.where());
        Set<Long> changed = new HashSet<>();
        for (BoundTable reached : insert.reached()) {
            changed.add(reached.table().oid());
            if (reached.members() != null) {
                reached.members().tables().forEach(member -> changed.add(member.table().oid()));
            }
        }
        RowPicking picking = new RowPicking(changed, outerTables, where);
        return !picking.picks(insert.source(), arbiters.get(0, insert.source().types().size()))
                && where.stream().noneMatch(picking::picksInClause);
    }

    /// Places the newest versions after the outdated row. The conditions that cannot fail come first, since they may guard others.
    private Rel.Recheck finish(Traced traced, boolean mayReplaceRestart) {
        List<Expr> values = new ArrayList<>(columnsOf(traced.rel()));
        List<Integer> firstSlots = new ArrayList<>();
        int width = values.size();
        for (Rel.Scan scan : scans.values()) {
            firstSlots.add(width);
            width += scan.types().size();
        }
        IntUnaryOperator placed =
                slot -> {
                    if (slot >= 0) {
                        return slot;
                    }
                    NewestColumn column = newest.get(-1 - slot);
                    return firstSlots.get(column.lock()) + column.position();
                };
        Traced done = traced.mapped(expr -> Exprs.mapSlots(expr, placed));
        for (int i = 0; i < done.slots().size(); i++) {
            values.set(done.slots().get(i), done.values().get(i));
        }
        List<Expr> conditions =
                done.conditions().stream().sorted(Comparator.comparing(Rechecks::mayFail)).toList();
        return new Rel.Recheck(
                List.copyOf(scans.values()), conditions, List.copyOf(values), mayReplaceRestart);
    }

    private static boolean mayFail(Expr condition) {
        return !GuardedConditions.canDeferError(condition) || GuardedConditions.mayFail(condition);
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
                repeated.add(condition);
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
                        .filter(each -> mayChange(each, isLateral) || Exprs.callsRoutine(each))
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
        repeated.add(condition);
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
        if (!isRepeatable(with)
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

    private static boolean isRepeatable(Rel.With with) {
        return with.tables().stream()
                .noneMatch(table -> Rels.isVolatile(table.rel()) || Rels.isCorrelated(table.rel()));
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
