package io.quorate.sql.exec.constraint;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.exec.constraint.ConstraintChecks.Distinct;
import io.quorate.sql.exec.constraint.ConstraintChecks.Gone;
import io.quorate.sql.exec.constraint.ConstraintChecks.Pending;
import io.quorate.sql.exec.constraint.ConstraintChecks.Referring;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.PlanNode.ChangedTable;
import io.quorate.sql.type.encoding.ValueEncoding;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Deferred checks as bytes, from the node that ran a statement to its gateway, which has a plan of the same statement.
final class PendingCodec {
    private static final int REFERRING = 1;
    private static final int GONE = 2;
    private static final int DISTINCT = 3;

    private PendingCodec() {}

    static void write(Pending check, ByteWriter out) {
        TableDescriptor table = check.table().rows().table();
        out.putVarLong(table.oid());
        out.putVarLong(check.constraintOid());
        switch (check) {
            case Referring each -> {
                out.putByte(REFERRING);
                out.putBytes(each.rowKey());
                putRow(table, each.row(), out);
            }
            case Gone each -> {
                out.putByte(GONE);
                putRow(table, each.oldRow(), out);
                @Nullable Object[] newRow = each.newRow();
                out.putBoolean(newRow != null);
                if (newRow != null) {
                    putRow(table, newRow, out);
                }
            }
            case Distinct each -> {
                out.putByte(DISTINCT);
                putRow(table, each.row(), out);
            }
        }
    }

    /// @param tables from [#tablesOf]
    static Pending read(ByteReader in, Map<Long, ChangedTable> tables) {
        ChangedTable changed =
                Check.present(tables.get(in.getVarLong()), "both plans change the same tables");
        TableDescriptor table = changed.rows().table();
        long constraint = in.getVarLong();
        int kind = in.getByte();
        return switch (kind) {
            case REFERRING ->
                    new Referring(
                            changed,
                            CheckReplanner.reference(changed, constraint),
                            ByteSlice.wrap(in.getBytes().toByteArray()),
                            getRow(table, in));
            case GONE ->
                    new Gone(
                            changed,
                            CheckReplanner.dependent(changed, constraint),
                            getRow(table, in),
                            in.getBoolean() ? getRow(table, in) : null);
            case DISTINCT ->
                    new Distinct(
                            changed,
                            table.indexes().stream()
                                    .filter(index -> index.oid() == constraint)
                                    .findFirst()
                                    .orElseThrow(),
                            getRow(table, in));
            default -> throw new CorruptBytes("a deferred check of kind " + kind);
        };
    }

    /// The tables that a plan and its cascades change, by oid.
    static Map<Long, ChangedTable> tablesOf(PlanNode root) {
        Map<Long, ChangedTable> found = new HashMap<>();
        collect(root, found);
        return found;
    }

    private static void collect(PlanNode node, Map<Long, ChangedTable> found) {
        switch (node) {
            case PlanNode.Insert insert -> collect(insert.table(), found);
            case PlanNode.Update update -> collect(update.table(), found);
            case PlanNode.Delete delete -> collect(delete.table(), found);
            case PlanNode.Merge merge -> collect(merge.table(), found);
            default -> PhysicalPlan.partsOf(node).forEach(part -> collect(part, found));
        }
    }

    private static void collect(ChangedTable table, Map<Long, ChangedTable> found) {
        if (table.members() != null) {
            table.stored().forEach(member -> collect(member, found));
        } else if (found.putIfAbsent(table.rows().table().oid(), table) == null) {
            table.keys().dependents().forEach(dependent -> collect(dependent.table(), found));
        }
    }

    /// Most of its columns are NULL.
    private static void putRow(TableDescriptor table, @Nullable Object[] row, ByteWriter out) {
        out.putVarInt(row.length);
        for (int i = 0; i < row.length; i++) {
            Object value = row[i];
            if (value != null) {
                ByteWriter bytes = new ByteWriter();
                ValueEncoding.encode(table.columns().get(i).type(), value, bytes);
                out.putVarInt(i + 1);
                out.putBytes(bytes.intoSlice());
            }
        }
        out.putVarInt(0);
    }

    private static @Nullable Object[] getRow(TableDescriptor table, ByteReader in) {
        @Nullable Object[] row = new Object[in.getVarInt()];
        for (int i = in.getVarInt() - 1; i >= 0; i = in.getVarInt() - 1) {
            row[i] =
                    ValueEncoding.decode(
                            table.columns().get(i).type(),
                            ByteSlice.wrap(in.getBytes().toByteArray()));
        }
        return row;
    }
}
