package io.quorate.sql.optimize.distribute;

import io.quorate.sql.algebra.AggregateCall;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.GuardedConditions;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.function.PortableAccumulator;
import io.quorate.sql.optimize.range.Slots;
import io.quorate.sql.optimize.range.TableRead;
import io.quorate.sql.optimize.statistics.GroupCount;
import io.quorate.sql.optimize.statistics.Statistics;
import io.quorate.sql.plan.Fragment;
import io.quorate.sql.plan.Fragment.Output;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Pushdown;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.plan.ScalarCompiler;
import io.quorate.sql.row.ColumnSource;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Finds what of a plan the regions can do. Each step is offered what is below it and given that again
/// where nothing can be done.
public final class RegionPushdown {
    /// A correlated subquery materializes a smaller table instead of sending its arguments to the regions.
    public static final double CORRELATED_ROWS_MIN = 4_096;

    private final ScalarCompiler compiler;
    private final Statistics statistics;

    public RegionPushdown(ScalarCompiler compiler, Statistics statistics) {
        this.compiler = compiler;
        this.statistics = statistics;
    }

    /// How many leading conjuncts of a scan its regions can evaluate; -1 if they cannot do the scan at all.
    public int portableConjuncts(TableRead read) {
        TableDescriptor table = read.table();
        if (table == null || read.scan().withKey()) {
            return -1;
        }
        List<Expr> conjuncts = read.conjuncts();
        BitSet columns = Slots.union(read.columns(), Slots.of(conjuncts));
        if (!canDecode(read.rows(conjuncts), columns)) {
            return -1;
        }
        boolean isGuarded = conjuncts.stream().anyMatch(Exprs::callsRoutine);
        int count = 0;
        while (count < conjuncts.size()
                && !(isGuarded && GuardedConditions.mayFail(conjuncts.get(count)))
                && Pushdown.isPortable(inPlace(conjuncts.get(count), table))) {
            count++;
        }
        return count;
    }

    /// Whether regions can compute an aggregate over a scan that they filter completely.
    public boolean canAggregate(TableDescriptor table, Rel.Aggregate aggregate) {
        return aggregate.sets().isPlain()
                && aggregate.groups().stream()
                        .allMatch(key -> Pushdown.isPortable(inPlace(key, table)))
                && aggregate.calls().stream()
                        .allMatch(call -> call(call, expr -> inPlace(expr, table)) != null);
    }

    private Expr inPlace(Expr expr, TableDescriptor table) {
        return lifted(expr, table, new ArrayList<>(), slot -> slot);
    }

    private static boolean canDecode(TableRows table, BitSet columns) {
        return columns.stream()
                        .allMatch(position -> Pushdown.isPortable(table.sourceOf(position).type()))
                && keyTypes(table, columns).stream().allMatch(Pushdown::isPortable);
    }

    /// The types of the primary key's columns, up to the last that is read.
    private static List<SqlType> keyTypes(TableRows table, BitSet columns) {
        int count = 0;
        for (int position : columns.stream().toArray()) {
            if (table.sourceOf(position) instanceof ColumnSource.Key key) {
                count = Math.max(count, key.position() + 1);
            }
        }
        return table.keyTypes(count);
    }

    /// The expression over other slots, with what needs no row taken out of it as an argument: the
    /// gateway computes that, once.
    private Expr lifted(
            Expr expr, TableDescriptor table, List<Expr> arguments, IntUnaryOperator slotOf) {
        if (expr instanceof Expr.ColumnRef column) {
            return new Expr.ColumnRef(slotOf.applyAsInt(column.slot()), column.type());
        }
        if (expr instanceof Expr.Constant) {
            return expr;
        }
        boolean isGiven =
                Pushdown.isPortable(expr.type())
                        && Exprs.isRowless(expr)
                        && !Exprs.containsSubquery(expr);
        boolean isCorrelated = Exprs.any(expr, each -> each instanceof Expr.Correlated);
        if (isGiven && (!isCorrelated || statistics.rows(table) >= CORRELATED_ROWS_MIN)) {
            arguments.add(expr);
            return new Expr.Correlated(arguments.size() - 1, expr.type());
        }
        if (expr instanceof Expr.Correlated) {
            // No region knows what to make of that.
            return new Expr.Parameter(0, expr.type());
        }
        List<Expr> children = new ArrayList<>();
        expr.children().forEach(child -> children.add(lifted(child, table, arguments, slotOf)));
        return expr.withChildren(children);
    }

    /// A scan whose rows are chosen where they are.
    ///
    /// @param conditions its filter, which is portable
    /// @param wanted the columns that are read above it
    public PlanNode scan(PlanNode.TableScan scan, List<Expr> conditions, BitSet wanted) {
        TableRows table = scan.table();
        BitSet read = (BitSet) wanted.clone();
        conditions.forEach(condition -> read.or(Exprs.slots(condition)));
        if (scan.withKey() || !canDecode(table, read)) {
            return scan;
        }
        int[] slotOf = new int[table.table().columns().size()];
        List<ColumnSource> sources = new ArrayList<>();
        for (int position : read.stream().toArray()) {
            slotOf[position] = sources.size();
            sources.add(table.sourceOf(position));
        }
        List<Expr> arguments = new ArrayList<>();
        List<Expr> filter = new ArrayList<>();
        for (Expr condition : conditions) {
            filter.add(lifted(condition, table.table(), arguments, slot -> slotOf[slot]));
        }
        List<Integer> given = wanted.stream().boxed().toList();
        List<Integer> slots = given.stream().map(position -> slotOf[position]).toList();
        return new PlanNode.Gather(
                scan,
                scan,
                new Fragment(
                        keyTypes(table, read),
                        sources,
                        filter,
                        new Output.Rows(slots, List.of(), Long.MAX_VALUE)),
                compiler.compileAll(arguments),
                given,
                null,
                null,
                scan.rows());
    }

    public PlanNode aggregate(PlanNode.Aggregate aggregate) {
        if (!(aggregate.input() instanceof PlanNode.Gather gather)
                || !isPlain(gather)
                || !(gather.fragment().output() instanceof Output.Rows rows)
                || !aggregate.sets().isPlain()) {
            return aggregate;
        }
        List<Expr> arguments =
                new ArrayList<>(gather.arguments().stream().map(Scalar::expr).toList());
        UnaryOperator<Expr> inFragment =
                expr ->
                        lifted(
                                expr,
                                gather.scan().table().table(),
                                arguments,
                                slot -> rows.slots().get(gather.positions().indexOf(slot)));
        List<Expr> keys =
                aggregate.groups().stream().map(group -> inFragment.apply(group.expr())).toList();
        List<Fragment.Call> calls = new ArrayList<>();
        for (PlanNode.GroupedCall grouped : aggregate.calls()) {
            Fragment.Call call = call(grouped.call(), inFragment);
            if (call == null) {
                return aggregate;
            }
            calls.add(call);
        }
        if (!keys.stream().allMatch(Pushdown::isPortable)) {
            return aggregate;
        }
        PlanNode.Aggregate ofScan =
                new PlanNode.Aggregate(
                        gather.scan(),
                        aggregate.groups(),
                        aggregate.calls(),
                        aggregate.sets(),
                        aggregate.rows());
        double partialRows =
                GroupCount.inParts(
                        aggregate.rows(),
                        gather.rows(),
                        statistics.rows(gather.scan().table().table()));
        PlanNode.Gather partial =
                new PlanNode.Gather(
                        new PlanNode.PartialAggregate(ofScan, partialRows),
                        gather.scan(),
                        withOutput(gather.fragment(), new Output.Groups(keys, calls)),
                        compiler.compileAll(arguments),
                        List.of(),
                        null,
                        null,
                        partialRows);
        return new PlanNode.FinalAggregate(aggregate, List.of(partial), aggregate.rows());
    }

    /// Null where it cannot be computed in parts, or not elsewhere.
    private static Fragment.@Nullable Call call(
            AggregateCall call, UnaryOperator<Expr> inFragment) {
        boolean isDivisible =
                !call.distinct()
                        && call.order().isEmpty()
                        && call.arguments().size() <= 1
                        && PortableAccumulator.isMadeBy(call.resolved())
                        && Pushdown.isPortable(call.type());
        if (!isDivisible) {
            return null;
        }
        List<Expr> arguments = call.arguments().stream().map(inFragment).toList();
        Expr filter = call.filter() == null ? null : inFragment.apply(call.filter());
        return arguments.stream().allMatch(Pushdown::isPortable)
                        && (filter == null || Pushdown.isPortable(filter))
                ? new Fragment.Call(
                        call.function().oid(),
                        call.resolved().argumentTypes(),
                        call.type(),
                        arguments,
                        filter)
                : null;
    }

    /// The input of a step that keeps the first rows by an order.
    ///
    /// @param keptRows how many it is expected to keep
    public PlanNode top(
            PlanNode input,
            List<SortKey> keys,
            Scalar limit,
            @Nullable Scalar offset,
            double keptRows) {
        if (isVolatile(limit, offset)
                || !(input instanceof PlanNode.Gather gather)
                || !isPlain(gather)
                || !(gather.fragment().output() instanceof Output.Rows rows)) {
            return input;
        }
        List<SortKey> order = new ArrayList<>();
        for (SortKey key : keys) {
            int slot = rows.slots().get(gather.positions().indexOf(key.slot()));
            order.add(new SortKey(slot, key.type(), key.descending(), key.nullsFirst()));
        }
        double requests = GroupCount.requests(statistics.rows(gather.scan().table().table()));
        double givenRows = Math.min(input.rows(), requests * keptRows);
        return new PlanNode.Gather(
                new PlanNode.TopRows(gather.scan(), keys, limit, offset, givenRows),
                gather.scan(),
                withOutput(gather.fragment(), new Output.Rows(rows.slots(), order, rows.limit())),
                gather.arguments(),
                gather.positions(),
                limit,
                offset,
                givenRows);
    }

    /// The input of a step that keeps the first rows.
    ///
    /// @param keptRows how many it is expected to keep
    public static PlanNode limit(
            PlanNode input, Scalar limit, @Nullable Scalar offset, double keptRows) {
        return input instanceof PlanNode.Gather gather
                        && isPlain(gather)
                        && !isVolatile(limit, offset)
                ? new PlanNode.Gather(
                        gather.part(),
                        gather.scan(),
                        gather.fragment(),
                        gather.arguments(),
                        gather.positions(),
                        limit,
                        offset,
                        keptRows)
                : input;
    }

    /// A limit that is pushed down is evaluated a second time.
    static boolean isVolatile(Scalar limit, @Nullable Scalar offset) {
        return Exprs.isVolatile(limit.expr()) || offset != null && Exprs.isVolatile(offset.expr());
    }

    /// Whether it gives all rows that pass the filter, in the order of their keys.
    private static boolean isPlain(PlanNode.Gather gather) {
        return gather.limit() == null && gather.part() == gather.scan();
    }

    private static Fragment withOutput(Fragment fragment, Output output) {
        return new Fragment(fragment.keyTypes(), fragment.columns(), fragment.filter(), output);
    }
}
