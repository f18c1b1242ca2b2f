package io.quorate.sql.optimize;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.catalog.TableDescriptor;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds the statistics of a relation's columns at the tables that they come from.
final class KnownColumns {
    private KnownColumns() {}

    static Selectivity.Columns of(Rel rel) {
        return slot -> find(rel, slot);
    }

    /// Those of a table whose columns begin at a slot.
    static Selectivity.Columns of(TableDescriptor table, int firstSlot) {
        return slot -> KnownColumn.of(table, table, slot - firstSlot);
    }

    /// Those of the left relation, then those of the right one.
    static Selectivity.Columns of(Rel left, Rel right) {
        int leftWidth = left.types().size();
        return slot -> slot < leftWidth ? find(left, slot) : find(right, slot - leftWidth);
    }

    /// The tables that columns come from, as [KnownColumn#source]; without those of which nothing is known.
    static List<Object> sources(BitSet slots, Selectivity.Columns columns) {
        List<Object> sources = new ArrayList<>();
        for (int slot = slots.nextSetBit(0); slot >= 0; slot = slots.nextSetBit(slot + 1)) {
            KnownColumn known = columns.of(slot);
            if (known != null && sources.stream().noneMatch(each -> each == known.source())) {
                sources.add(known.source());
            }
        }
        return sources;
    }

    static boolean areFrom(Object source, BitSet slots, Selectivity.Columns columns) {
        return slots.stream()
                .allMatch(slot -> {
                    KnownColumn known = columns.of(slot);
                    return known != null && known.source() == source;
                });
    }

    /// What a condition asks of one table alone; null if that is nothing.
    static @Nullable Expr restriction(Expr condition, Object source, Selectivity.Columns columns) {
        return Disjunctions.restriction(condition, slots -> areFrom(source, slots, columns));
    }

    private static @Nullable KnownColumn find(Rel rel, int slot) {
        return switch (rel) {
            case Rel.Scan scan ->
                    scan.relation() instanceof TableDescriptor table
                            ? KnownColumn.of(scan, table, slot)
                            : null;
            case Rel.Filter filter -> find(filter.input(), slot);
            case Rel.Sort sort -> find(sort.input(), slot);
            case Rel.Limit limit -> find(limit.input(), slot);
            case Rel.Project project ->
                    slot < project.expressions().size()
                                    && project.expressions().get(slot)
                                            instanceof Expr.ColumnRef column
                            ? find(project.input(), column.slot())
                            : null;
            case Rel.Join join -> {
                int leftWidth = join.left().types().size();
                yield slot < leftWidth
                        ? find(join.left(), slot)
                        : find(join.right(), slot - leftWidth);
            }
            default -> null;
        };
    }
}
