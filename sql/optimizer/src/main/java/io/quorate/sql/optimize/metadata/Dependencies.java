package io.quorate.sql.optimize.metadata;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.optimize.range.Slots;
import io.quorate.sql.optimize.rel.LogicalScan;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.optimize.rel.SideEffects;
import java.util.BitSet;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.util.ImmutableBitSet;

/// Functional dependencies between the columns of a logical node, as far as they follow from unique keys.
public final class Dependencies {
    private Dependencies() {}

    /// The columns that are identical in all rows that agree in the given ones.
    public static BitSet determinedBy(RelNode input, BitSet given) {
        RelNode node = Nodes.logical(input);
        if (given.isEmpty()) {
            return new BitSet();
        }
        if (node instanceof LogicalScan scan) {
            TableDescriptor table = scan.read().table();
            ImmutableBitSet.Builder notNull = ImmutableBitSet.builder();
            given.stream()
                    .filter(slot ->
                            table != null
                                    && slot < table.columns().size()
                                    && table.columns().get(slot).notNull())
                    .forEach(notNull::set);
            return scan.getTable().isKey(notNull.build())
                    ? Slots.all(Nodes.width(scan))
                    : new BitSet();
        }
        return switch (Nodes.operator(node)) {
            case Rel.Filter _ -> determinedBy(node.getInput(0), given);
            case Rel.Join join -> {
                BitSet all = ofSide(node, join, given, 0);
                if (join.kind() == JoinKind.INNER) {
                    all.or(ofSide(node, join, given, 1));
                }
                yield all.get(0, Nodes.width(node));
            }
            case null, default -> new BitSet();
        };
    }

    /// What follows from the given columns of one input: some of its own, and all of the other input if those find at most one row.
    private static BitSet ofSide(RelNode node, Rel.Join join, BitSet given, int side) {
        BitSet determined = new BitSet();
        if (join.kind() == JoinKind.RIGHT || join.kind() == JoinKind.FULL) {
            return determined;
        }
        int leftWidth = Nodes.width(node.getInput(0));
        RelNode own = node.getInput(side);
        int first = side * leftWidth;
        determinedBy(own, given.get(first, first + Nodes.width(own))).stream()
                .forEach(slot -> determined.set(first + slot));
        RelNode other = node.getInput(1 - side);
        int from = leftWidth - first;
        int to = from + Nodes.width(other);
        BitSet free = Exprs.slots(join.condition());
        free.clear(from, to);
        free.andNot(determined);
        if (free.isEmpty()
                && !Exprs.isVolatile(join.condition())
                && matchesKey(join.condition(), other, from)
                && !SideEffects.in(other)) {
            determined.set(from, to);
        }
        return determined;
    }

    /// Whether a join condition equates a unique key of an input with values from outside it.
    ///
    /// @param firstSlot where the input's columns begin in the row that the condition reads
    public static boolean matchesKey(Expr condition, RelNode input, int firstSlot) {
        int end = firstSlot + Nodes.width(input);
        ImmutableBitSet.Builder matched = ImmutableBitSet.builder();
        for (Expr conjunct : Exprs.conjuncts(condition)) {
            Equality equality = Equality.of(conjunct);
            if (equality != null && (equality.slot() < firstSlot || equality.slot() >= end)) {
                equality = equality.mirrored();
            }
            if (equality != null
                    && equality.slot() >= firstSlot
                    && equality.slot() < end
                    && Exprs.slots(equality.other()).get(firstSlot, end).isEmpty()) {
                matched.set(equality.slot() - firstSlot);
            }
        }
        return Metadata.of(input).areColumnsUnique(input, matched.build());
    }
}
