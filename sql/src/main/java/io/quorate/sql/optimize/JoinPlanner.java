package io.quorate.sql.optimize;

import io.quorate.common.check.Check;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.value.Datums;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Plans joins: the order of inner ones, and for each pair a hash table, lookups by index, or every
/// pair of rows.
final class JoinPlanner {
    /// Looking up a key costs as much as this many rows read in order; keys of many rows are looked up together.
    private static final double KEY_COST = 10;

    /// Each range of keys is asked for by itself.
    private static final double RANGE_COST = 30;

    /// Whoever asks for rows without a match expects some.
    private static final double UNMATCHED_MIN = 0.1;

    private final PhysicalPlanner planner;
    private final ScalarCompiler compiler;

    JoinPlanner(PhysicalPlanner planner, ScalarCompiler compiler) {
        this.planner = planner;
        this.compiler = compiler;
    }

    /// @param wanted as in [PhysicalPlanner#plan]
    PlanNode plan(Rel.Join join, @Nullable BitSet wanted) {
        return join.kind() == JoinKind.INNER ? planInner(join, wanted) : planOuter(join, wanted);
    }

    private PlanNode planInner(Rel.Join join, @Nullable BitSet wanted) {
        List<Rel> leaves = new ArrayList<>();
        List<Expr> conditions = new ArrayList<>();
        flatten(join, 0, leaves, conditions);
        int[] firstSlots = new int[leaves.size()];
        int width = 0;
        for (int i = 0; i < leaves.size(); i++) {
            firstSlots[i] = width;
            width += leaves.get(i).types().size();
        }
        int[] partOfColumn = new int[width];
        for (int i = 0; i < leaves.size(); i++) {
            int end = i + 1 < leaves.size() ? firstSlots[i + 1] : width;
            java.util.Arrays.fill(partOfColumn, firstSlots[i], end, i);
        }
        List<Expr> shared = new ArrayList<>();
        List<List<Expr>> own = new ArrayList<>();
        leaves.forEach(leaf -> own.add(new ArrayList<>()));
        for (Expr condition : conditions) {
            BitSet parts = new BitSet();
            Exprs.slots(condition).stream().forEach(slot -> parts.set(partOfColumn[slot]));
            if (parts.cardinality() == 1 && !Exprs.isVolatile(condition)) {
                int part = parts.nextSetBit(0);
                own.get(part).add(Exprs.shift(condition, -firstSlots[part]));
            } else {
                shared.add(condition);
                if (planner.uses(PlannerRule.FACTOR_CONDITIONS)) {
                    restrict(condition, parts, partOfColumn, firstSlots, own);
                }
            }
        }
        BitSet read = PhysicalPlanner.and(wanted, PhysicalPlanner.slots(conditions));
        JoinPart[] parts = new JoinPart[leaves.size()];
        double[] rows = new double[leaves.size()];
        for (int i = 0; i < parts.length; i++) {
            Rel leaf = filtered(leaves.get(i), own.get(i));
            int[] slots = new int[leaf.types().size()];
            for (int j = 0; j < slots.length; j++) {
                slots[j] = firstSlots[i] + j;
            }
            BitSet readOfLeaf = part(read, firstSlots[i], slots.length);
            parts[i] =
                    new JoinPart(
                            planner.plan(leaf, readOfLeaf),
                            slots,
                            new JoinPart.Base(leaf, readOfLeaf));
            rows[i] = parts[i].rows();
        }
        Selectivity.Columns known =
                slot -> {
                    int part = partOfColumn[slot];
                    return KnownColumns.of(leaves.get(part)).of(slot - firstSlots[part]);
                };
        JoinOrder order = JoinOrder.of(rows, partOfColumn, shared, Selectivity.ofJoin(known));
        JoinOrder.Tree tree =
                planner.uses(PlannerRule.REORDER_JOINS) ? order.choose() : order.asWritten();
        JoinPart whole = build(tree, parts, shared, known);
        PlanNode node = whole.node();
        if (!shared.isEmpty()) {
            // Conditions without columns belong to no pair.
            node = filter(node, shared, whole);
        }
        return inOrder(node, whole, join.types());
    }

    /// Gives each part what a condition on several asks of it alone.
    private static void restrict(
            Expr condition,
            BitSet parts,
            int[] partOfColumn,
            int[] firstSlots,
            List<List<Expr>> own) {
        for (int part = parts.nextSetBit(0); part >= 0; part = parts.nextSetBit(part + 1)) {
            int of = part;
            Expr restriction =
                    Disjunctions.restriction(
                            condition,
                            slots -> slots.stream().allMatch(slot -> partOfColumn[slot] == of));
            if (restriction != null) {
                own.get(part).add(Exprs.shift(restriction, -firstSlots[part]));
            }
        }
    }

    /// The wanted columns of one side, counted from its first.
    static @Nullable BitSet part(@Nullable BitSet wanted, int firstSlot, int width) {
        return wanted == null ? null : wanted.get(firstSlot, firstSlot + width);
    }

    private static void flatten(Rel rel, int firstSlot, List<Rel> leaves, List<Expr> conditions) {
        if (rel instanceof Rel.Join join && join.kind() == JoinKind.INNER) {
            flatten(join.left(), firstSlot, leaves, conditions);
            flatten(join.right(), firstSlot + join.left().types().size(), leaves, conditions);
            for (Expr conjunct : Exprs.conjuncts(join.condition())) {
                conditions.add(Exprs.shift(conjunct, firstSlot));
            }
        } else {
            leaves.add(rel);
        }
    }

    static Rel filtered(Rel rel, List<Expr> conditions) {
        if (conditions.isEmpty()) {
            return rel;
        }
        if (rel instanceof Rel.Filter filter) {
            List<Expr> all = new ArrayList<>(Exprs.conjuncts(filter.condition()));
            all.addAll(conditions);
            return new Rel.Filter(filter.input(), Exprs.and(all));
        }
        return new Rel.Filter(rel, Exprs.and(conditions));
    }

    private PlanNode filter(PlanNode node, List<Expr> conditions, JoinPart whole) {
        Expr condition = Exprs.mapSlots(Exprs.and(conditions), whole::slotOf);
        return new PlanNode.Filter(node, compiler.compile(condition), node.rows());
    }

    private PlanNode inOrder(PlanNode node, JoinPart whole, List<SqlType> types) {
        boolean ordered = true;
        List<Expr> columns = new ArrayList<>();
        for (int i = 0; i < types.size(); i++) {
            int slot = whole.slotOf(i);
            ordered &= slot == i;
            columns.add(new Expr.ColumnRef(slot, types.get(i)));
        }
        return ordered
                ? node
                : new PlanNode.Project(node, compiler.compileAll(columns), node.rows());
    }

    /// Takes the conditions that a pair can judge out of `open`.
    ///
    /// @param known of the columns of the whole join
    private JoinPart build(
            JoinOrder.Tree tree, JoinPart[] parts, List<Expr> open, Selectivity.Columns known) {
        return switch (tree) {
            case JoinOrder.Tree.Leaf leaf -> parts[leaf.part()];
            case JoinOrder.Tree.Pair pair -> {
                JoinPart left = build(pair.left(), parts, open, known);
                JoinPart right = build(pair.right(), parts, open, known);
                // The rows of the smaller side are looked up in the other, or else held in memory.
                boolean isRightSmaller = right.rows() < left.rows();
                JoinPart smaller = isRightSmaller ? right : left;
                JoinPart larger = isRightSmaller ? left : right;
                if (canLookUp(smaller, larger, open)) {
                    left = smaller;
                    right = larger;
                } else if (left.rows() < right.rows()) {
                    left = larger;
                    right = smaller;
                }
                List<Expr> conditions = new ArrayList<>();
                int[] slots = left.slotsWith(right);
                JoinPart both = new JoinPart(left.node(), slots, null);
                for (Expr condition : List.copyOf(open)) {
                    BitSet used = Exprs.slots(condition);
                    if (!used.isEmpty() && used.stream().allMatch(slot -> both.slotOf(slot) >= 0)) {
                        conditions.add(Exprs.mapSlots(condition, both::slotOf));
                        open.remove(condition);
                    }
                }
                PlanNode node =
                        pair(
                                JoinKind.INNER,
                                left.node(),
                                right.node(),
                                right.base(),
                                left.width(),
                                right.width(),
                                conditions,
                                Selectivity.ofJoin(slot -> known.of(slots[slot])));
                yield new JoinPart(node, slots, null);
            }
        };
    }

    private boolean canLookUp(JoinPart left, JoinPart right, List<Expr> open) {
        JoinPart.Base base = right.base();
        if (base == null) {
            return false;
        }
        JoinPart both = new JoinPart(left.node(), left.slotsWith(right), null);
        List<Expr> conditions = new ArrayList<>();
        for (Expr condition : open) {
            if (Exprs.slots(condition).stream().allMatch(slot -> both.slotOf(slot) >= 0)) {
                conditions.add(Exprs.mapSlots(condition, both::slotOf));
            }
        }
        return lookup(JoinKind.INNER, left.node(), base, left.width(), conditions, false) != null;
    }

    private PlanNode planOuter(Rel.Join join, @Nullable BitSet wanted) {
        int leftWidth = join.left().types().size();
        int rightWidth = join.right().types().size();
        List<Expr> conditions = new ArrayList<>();
        List<Expr> rightOnly = new ArrayList<>();
        boolean rightMayBeFiltered =
                switch (join.kind()) {
                    case LEFT, SEMI, ANTI -> true;
                    case INNER, RIGHT, FULL -> false;
                };
        for (Expr conjunct : Exprs.conjuncts(join.condition())) {
            BitSet slots = Exprs.slots(conjunct);
            if (rightMayBeFiltered
                    && !slots.isEmpty()
                    && slots.nextSetBit(0) >= leftWidth
                    && !Exprs.isVolatile(conjunct)) {
                rightOnly.add(Exprs.shift(conjunct, -leftWidth));
            } else {
                conditions.add(conjunct);
            }
        }
        Rel right = filtered(join.right(), rightOnly);
        BitSet read = PhysicalPlanner.and(wanted, Exprs.slots(join.condition()));
        BitSet readOfRight = part(read, leftWidth, rightWidth);
        JoinPart.Base outer = new JoinPart.Base(join.left(), part(read, 0, leftWidth));
        PlanNode leftPlan = planner.plan(outer.rel(), outer.read());
        PlanNode rightPlan = planner.plan(right, readOfRight);
        PlanNode asWritten =
                pair(
                        join.kind(),
                        leftPlan,
                        rightPlan,
                        new JoinPart.Base(right, readOfRight),
                        leftWidth,
                        rightWidth,
                        conditions,
                        new Selectivity(KnownColumns.of(join.left(), join.right())));
        PlanNode commuted =
                join.kind() == JoinKind.SEMI && planner.uses(PlannerRule.COMMUTE_SEMI_JOINS)
                        ? commutedSemiJoin(outer, rightPlan, conditions)
                        : null;
        PlanCost cost = new PlanCost(planner.statistics());
        return commuted != null && cost.of(commuted) < cost.of(asWritten) ? commuted : asWritten;
    }

    /// A semi-join as lookups of the subquery's distinct keys in the outer table. Every condition must be
    /// an equality within one type family, so that no outer row matches two keys; else null.
    private @Nullable PlanNode commutedSemiJoin(
            JoinPart.Base outer, PlanNode subquery, List<Expr> conditions) {
        List<SqlType> types = outer.rel().types();
        int keyCount = conditions.size();
        List<Expr> keys = new ArrayList<>();
        List<Integer> keySlots = new ArrayList<>();
        List<Expr> equalities = new ArrayList<>();
        for (Expr condition : conditions) {
            if (!(condition instanceof Expr.Call call)
                    || !call.callee().isOperator("=")
                    || Exprs.isVolatile(call)
                    || Exprs.containsSubquery(call)) {
                return null;
            }
            boolean outerFirst = isOn(call.children().getFirst(), 0, types.size());
            Expr column = call.children().get(outerFirst ? 0 : 1);
            Expr key = call.children().get(outerFirst ? 1 : 0);
            if (!isOn(column, 0, types.size())
                    || !isOn(key, types.size(), Integer.MAX_VALUE)
                    || AccessPaths.family(column.type()) != AccessPaths.family(key.type())
                    || Datums.commonHashType(column.type(), key.type()) == null) {
                return null;
            }
            List<Expr> operands =
                    List.of(
                            Exprs.shift(column, keyCount),
                            new Expr.ColumnRef(keys.size(), key.type()));
            equalities.add(call.withChildren(outerFirst ? operands : operands.reversed()));
            keySlots.add(keys.size());
            keys.add(Exprs.shift(key, -types.size()));
        }
        PlanNode distinct =
                new PlanNode.Distinct(
                        new PlanNode.Project(subquery, compiler.compileAll(keys), subquery.rows()),
                        keySlots,
                        keys.stream().map(Expr::type).toList(),
                        subquery.rows());
        PlanNode lookup = lookup(JoinKind.INNER, distinct, outer, keyCount, equalities, false);
        if (lookup == null) {
            return null;
        }
        List<Expr> columns = new ArrayList<>();
        types.forEach(type -> columns.add(new Expr.ColumnRef(keyCount + columns.size(), type)));
        return new PlanNode.Project(lookup, compiler.compileAll(columns), lookup.rows());
    }

    /// @param conditions over the left row followed by the right one
    /// @param selectivity of such conditions
    private PlanNode pair(
            JoinKind kind,
            PlanNode left,
            PlanNode right,
            JoinPart.@Nullable Base rightBase,
            int leftWidth,
            int rightWidth,
            List<Expr> conditions,
            Selectivity selectivity) {
        if (rightBase != null) {
            PlanNode lookup = lookup(kind, left, rightBase, leftWidth, conditions, false);
            if (lookup != null) {
                return lookup;
            }
        }
        double joined =
                Math.max(1, left.rows() * right.rows() * selectivity.of(Exprs.and(conditions)));
        double rows = rows(kind, left.rows(), right.rows(), joined);
        List<Scalar> leftKeys = new ArrayList<>();
        List<Scalar> rightKeys = new ArrayList<>();
        List<SqlType> keyTypes = new ArrayList<>();
        List<Expr> residual = new ArrayList<>();
        for (Expr condition : conditions) {
            if (!planner.uses(PlannerRule.HASH_JOIN)
                    || !addKeys(condition, leftWidth, leftKeys, rightKeys, keyTypes)) {
                residual.add(condition);
            }
        }
        Scalar rest = residual.isEmpty() ? null : compiler.compile(Exprs.and(residual));
        return leftKeys.isEmpty()
                ? new PlanNode.NestedLoop(kind, left, right, rest, leftWidth, rightWidth, rows)
                : new PlanNode.HashJoin(
                        kind,
                        left,
                        right,
                        leftKeys,
                        rightKeys,
                        keyTypes,
                        rest,
                        leftWidth,
                        rightWidth,
                        rows);
    }

    private static double rows(JoinKind kind, double left, double right, double joined) {
        // Of the left rows, if the pairs lie among them by chance.
        double matched = -Math.expm1(-joined / Math.max(1, left));
        return switch (kind) {
            case INNER -> joined;
            case LEFT -> Math.max(joined, left);
            case RIGHT -> Math.max(joined, right);
            case FULL -> Math.max(joined, left + right);
            case SEMI -> Math.max(1, left * matched);
            case ANTI -> Math.max(1, left * Math.max(UNMATCHED_MIN, 1 - matched));
        };
    }

    /// Takes an equality between the sides that hashes alike on both.
    private boolean addKeys(
            Expr condition,
            int leftWidth,
            List<Scalar> leftKeys,
            List<Scalar> rightKeys,
            List<SqlType> keyTypes) {
        if (!(condition instanceof Expr.Call call)
                || !call.callee().isOperator("=")
                || Exprs.isVolatile(condition)) {
            return false;
        }
        Callee callee = call.callee();
        SqlType type =
                Datums.commonHashType(callee.argumentTypes().get(0), callee.argumentTypes().get(1));
        Expr first = call.children().get(0);
        Expr second = call.children().get(1);
        if (type == null) {
            return false;
        }
        if (isOn(second, 0, leftWidth)) {
            Expr swapped = first;
            first = second;
            second = swapped;
        }
        if (!isOn(first, 0, leftWidth) || !isOn(second, leftWidth, Integer.MAX_VALUE)) {
            return false;
        }
        leftKeys.add(compiler.compile(first));
        rightKeys.add(compiler.compile(Exprs.shift(second, -leftWidth)));
        keyTypes.add(type);
        return true;
    }

    /// Whether it reads columns, all of them from this side.
    private static boolean isOn(Expr expr, int from, int to) {
        BitSet slots = Exprs.slots(expr);
        return !slots.isEmpty() && slots.nextSetBit(0) >= from && slots.length() <= to;
    }

    /// The rows to look up, with what is read of them.
    ///
    /// @param conditions over the left row followed by the right one
    private static TableRows read(
            TableDescriptor table, JoinPart.Base base, List<Expr> conditions, int leftWidth) {
        BitSet asked = PhysicalPlanner.slots(conditions);
        return new TableRows(
                table,
                PhysicalPlanner.and(
                        base.read(), asked.get(leftWidth, leftWidth + table.columns().size())));
    }

    /// Looking the right rows up by index; null where that is impossible or dearer.
    ///
    /// @param forced whether to plan it even if it is dearer for all left rows, as a LIMIT reads only some
    @Nullable PlanNode lookup(
            JoinKind kind,
            PlanNode left,
            JoinPart.Base base,
            int leftWidth,
            List<Expr> conditions,
            boolean forced) {
        Rel right = base.rel();
        if (kind == JoinKind.RIGHT
                || kind == JoinKind.FULL
                || !planner.uses(PlannerRule.LOOKUP_JOIN)) {
            return null;
        }
        Rel.Scan scan =
                right instanceof Rel.Filter filter && filter.input() instanceof Rel.Scan inner
                        ? inner
                        : right instanceof Rel.Scan itself ? itself : null;
        if (scan == null || !(scan.relation() instanceof TableDescriptor table)) {
            return null;
        }
        List<Expr> all = new ArrayList<>(conditions);
        int ownFrom = all.size();
        if (right instanceof Rel.Filter filter) {
            Exprs.conjuncts(filter.condition())
                    .forEach(each -> all.add(Exprs.shift(each, leftWidth)));
        }
        AccessPaths.Path path =
                new AccessPaths(
                                compiler,
                                (index, rest) ->
                                        !index.primary()
                                                && !scan.withKey()
                                                && read(table, base, rest, leftWidth)
                                                        .isCoveredBy(index))
                        .cheapest(
                                table,
                                scan.hidden(),
                                all,
                                leftWidth,
                                expr ->
                                        !Exprs.isVolatile(expr)
                                                && Exprs.slots(expr).length() <= leftWidth,
                                planner.statistics().rows(table));
        boolean usesLeft =
                path != null
                        && path.access().conditions().stream()
                                .anyMatch(each ->
                                        conditions.contains(each) && all.indexOf(each) < ownFrom);
        if (path == null || !usesLeft) {
            return null;
        }
        double tableRows = planner.statistics().rows(table);
        double costOfRow = path.access().isPoint() ? KEY_COST : RANGE_COST + path.cost();
        if (!forced && left.rows() * costOfRow >= tableRows) {
            return null;
        }
        List<Expr> filter = new ArrayList<>();
        List<Expr> residual = new ArrayList<>();
        for (Expr each : path.rest()) {
            BitSet slots = Exprs.slots(each);
            if (!slots.isEmpty() && slots.nextSetBit(0) >= leftWidth) {
                filter.add(Exprs.shift(each, -leftWidth));
            } else {
                residual.add(each);
            }
        }
        Check.that(kind != JoinKind.RIGHT, "a lookup keeps no right rows");
        return new PlanNode.LookupJoin(
                kind,
                left,
                scan.withKey() ? new TableRows(table) : read(table, base, path.rest(), leftWidth),
                scan.alias(),
                scan.withKey(),
                path.access(),
                filter.isEmpty() ? null : compiler.compile(Exprs.and(filter)),
                residual.isEmpty() ? null : compiler.compile(Exprs.and(residual)),
                rows(
                        kind,
                        left.rows(),
                        path.rows(),
                        Math.max(
                                1,
                                left.rows()
                                        * path.rows()
                                        * new Selectivity(KnownColumns.of(table, leftWidth))
                                                .of(Exprs.and(path.rest())))));
    }
}
