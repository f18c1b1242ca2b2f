package io.quorate.sql.optimize.distribute;

import io.quorate.sql.algebra.AggregateCall;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.GuardedConditions;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnOrder;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.function.PortableAccumulator;
import io.quorate.sql.optimize.option.PlannerRule;
import io.quorate.sql.optimize.range.Slots;
import io.quorate.sql.optimize.range.TableRead;
import io.quorate.sql.optimize.statistics.GroupCount;
import io.quorate.sql.optimize.statistics.Statistics;
import io.quorate.sql.plan.Fragment;
import io.quorate.sql.plan.Fragment.Output;
import io.quorate.sql.plan.IndexAccess;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Pushdown;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.plan.ScalarCompiler;
import io.quorate.sql.row.Buckets;
import io.quorate.sql.row.ColumnSource;
import io.quorate.sql.row.KeyParts;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.encoding.KeyEncoding;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Finds what of a plan the regions can do. Each step is offered what is below it and given that again
/// where nothing can be done.
public final class RegionPushdown {
    /// A correlated subquery materializes a smaller table instead of sending its arguments to the regions.
    public static final double CORRELATED_ROWS_MIN = 4_096;

    /// The gateway reads a shorter index range itself: a fragment takes longer to set up than it would save.
    private static final double RANGE_ROWS_MIN = 1_024;

    private final ScalarCompiler compiler;
    private final Statistics statistics;
    private final boolean pushesRanges;

    public RegionPushdown(ScalarCompiler compiler, Statistics statistics, Set<PlannerRule> rules) {
        this.pushesRanges = rules.contains(PlannerRule.REGION_WORK);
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
        return gather(scan, conditions, wanted, keyTypes(table, read), table::sourceOf);
    }

    /// A scan of the primary index whose regions filter and project a long range.
    ///
    /// @param rowsRead how many rows of the range are expected to be read
    public PlanNode range(PlanNode.IndexScan scan, BitSet wanted, double rowsRead) {
        if (rowsRead < RANGE_ROWS_MIN || !scan.access().index().primary() || !isPortable(scan)) {
            return scan;
        }
        TableRows table = scan.table();
        BitSet read = Slots.union(wanted, Slots.of(conditionsOf(scan)));
        return canDecode(table, read)
                ? gather(scan, conditionsOf(scan), wanted, keyTypes(table, read), table::sourceOf)
                : scan;
    }

    /// An aggregate that the regions compute, if its input is a long range of the primary index, or of an index whose keys
    /// have its columns.
    public PlanNode aggregateOfRange(PlanNode.Aggregate aggregate) {
        return switch (aggregate.input()) {
            case PlanNode.Gather gather when gather.scan() instanceof PlanNode.IndexScan ->
                    aggregate(aggregate);
            case PlanNode.IndexScan scan
                    when scan.rows() >= RANGE_ROWS_MIN && scan.isIndexOnly() && isPortable(scan) ->
                    aggregate(aggregate, entries(scan, columnsOf(aggregate)));
            default -> aggregate;
        };
    }

    /// Reads columns from the keys of a secondary index, as far as those are encoded like a primary key.
    private PlanNode entries(PlanNode.IndexScan scan, BitSet wanted) {
        TableDescriptor table = scan.table().table();
        IndexDescriptor index = scan.access().index();
        List<Integer> parts = new ArrayList<>();
        Arrays.stream(table.positionsOf(index)).forEach(parts::add);
        if (!index.unique()) {
            Arrays.stream(table.positionsOf(table.primary())).forEach(parts::add);
        }
        BitSet unread = Slots.union(wanted, Slots.of(conditionsOf(scan)));
        List<SqlType> types = new ArrayList<>(Buckets.typesOf(index));
        List<ColumnOrder> orders = new ArrayList<>(index.orders());
        orders.addAll(table.primary().orders());
        int[] places = new int[table.columns().size()];
        for (int i = 0; i < parts.size() && !unread.isEmpty(); i++) {
            SqlType type = table.columns().get(parts.get(i)).type();
            if (!Pushdown.isPortable(type) || !isReadable(orders.get(i))) {
                break;
            }
            types.addAll(KeyParts.layout(type, orders.get(i)));
            if (KeyEncoding.isExact(type)) {
                places[parts.get(i)] = types.size() - 1;
                unread.clear(parts.get(i));
            }
        }
        return unread.isEmpty()
                ? gather(
                        scan,
                        conditionsOf(scan),
                        wanted,
                        types,
                        position ->
                                new ColumnSource.Key(
                                        places[position], table.columns().get(position).type()))
                : scan;
    }

    /// Whether regions can decode such a part of an index key.
    private static boolean isReadable(ColumnOrder order) {
        return order.options() == 0 && Collation.equalityOf(order.collation()) == null;
    }

    /// Whether regions can do the whole scan. A correlated one stays at the gateway, which batches its runs.
    private boolean isPortable(PlanNode.IndexScan scan) {
        IndexAccess access = scan.access();
        return pushesRanges
                && !scan.withKey()
                && access.kind() == IndexAccess.Kind.RANGES
                && !access.reverse()
                && access.spans().size() == 1
                && access.skipTo() == null
                && access.operands().noneMatch(each -> mayBeCorrelated(each.expr()))
                && conditionsOf(scan).stream()
                        .allMatch(each ->
                                !mayBeCorrelated(each)
                                        && !Exprs.callsRoutine(each)
                                        && Pushdown.isPortable(
                                                inPlace(each, scan.table().table())));
    }

    private static boolean mayBeCorrelated(Expr expr) {
        return Exprs.containsSubquery(expr) || Exprs.any(expr, Expr.Correlated.class::isInstance);
    }

    private static List<Expr> conditionsOf(PlanNode.Scan scan) {
        Scalar filter = scan.filter();
        return filter == null ? List.of() : Exprs.conjuncts(filter.expr());
    }

    /// The columns of its input that an aggregate reads.
    static BitSet columnsOf(PlanNode.Aggregate aggregate) {
        BitSet read = new BitSet();
        aggregate.groups().forEach(group -> read.or(Exprs.slots(group.expr())));
        for (PlanNode.GroupedCall call : aggregate.calls()) {
            call.call().children().forEach(child -> read.or(Exprs.slots(child)));
        }
        return read;
    }

    private PlanNode.Gather gather(
            PlanNode.Scan scan,
            List<Expr> conditions,
            BitSet wanted,
            List<SqlType> keyTypes,
            IntFunction<ColumnSource> sourceOf) {
        TableRows table = scan.table();
        BitSet read = Slots.union(wanted, Slots.of(conditions));
        int[] slotOf = new int[table.table().columns().size()];
        List<ColumnSource> sources = new ArrayList<>();
        for (int position : read.stream().toArray()) {
            slotOf[position] = sources.size();
            sources.add(sourceOf.apply(position));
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
                        keyTypes,
                        sources,
                        filter,
                        new Output.Rows(slots, List.of(), List.of(), Long.MAX_VALUE)),
                compiler.compileAll(arguments),
                given,
                null,
                null,
                scan.rows());
    }

    public PlanNode aggregate(PlanNode.Aggregate aggregate) {
        return aggregate(aggregate, aggregate.input());
    }

    /// @param input gives the same rows as the aggregate's own
    private PlanNode aggregate(PlanNode.Aggregate aggregate, PlanNode input) {
        if (!(input instanceof PlanNode.Gather gather)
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
            List<RankKey> keys,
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
        List<Expr> computed = new ArrayList<>();
        List<Expr> arguments =
                new ArrayList<>(gather.arguments().stream().map(Scalar::expr).toList());
        for (RankKey key : keys) {
            Expr value =
                    lifted(
                            key.value(),
                            gather.scan().table().table(),
                            arguments,
                            slot -> rows.slots().get(gather.positions().indexOf(slot)));
            if (value instanceof Expr.ColumnRef column) {
                order.add(key.at(column.slot()));
            } else if (Pushdown.isPortable(value)) {
                order.add(key.at(gather.fragment().columns().size() + computed.size()));
                computed.add(value);
            } else {
                return input;
            }
        }
        double requests = GroupCount.requests(statistics.rows(gather.scan().table().table()));
        double givenRows = Math.min(input.rows(), requests * keptRows);
        return new PlanNode.Gather(
                shownTop(gather.scan(), keys, limit, offset, givenRows),
                gather.scan(),
                withOutput(
                        gather.fragment(),
                        new Output.Rows(rows.slots(), order, computed, rows.limit())),
                compiler.compileAll(arguments),
                gather.positions(),
                limit,
                offset,
                givenRows);
    }

    /// Describes the regions' top-N for EXPLAIN. Computed keys follow the columns of the table.
    private PlanNode shownTop(
            PlanNode.Scan scan,
            List<RankKey> keys,
            Scalar limit,
            @Nullable Scalar offset,
            double rows) {
        List<Expr> values = new ArrayList<>();
        scan.table()
                .table()
                .columns()
                .forEach(column -> values.add(new Expr.ColumnRef(values.size(), column.type())));
        List<SortKey> order = new ArrayList<>();
        for (RankKey key : keys) {
            if (key.value() instanceof Expr.ColumnRef column) {
                order.add(key.at(column.slot()));
            } else {
                order.add(key.at(values.size()));
                values.add(key.value());
            }
        }
        PlanNode input =
                keys.stream().allMatch(RankKey::isColumn)
                        ? scan
                        : new PlanNode.Project(scan, compiler.compileAll(values), scan.rows());
        return new PlanNode.TopRows(input, order, limit, offset, rows);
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
