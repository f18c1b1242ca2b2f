package io.quorate.sql.exec.dml;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.exec.index.StoredRow;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.row.TableRows;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Writes single rows for a subscription, with constraints and row triggers. As in PostgreSQL, no statement trigger fires, nor one
/// with a column list. Rows have the columns of the subscribed table.
public final class ReplicaWriter {
    private final PlanNode.ChangedTable table;
    private final Frame frame;
    private final TableWriter writer;
    private final @Nullable Triggers triggers;

    public ReplicaWriter(PlanNode.ChangedTable table, Frame frame) {
        this.table = table;
        this.frame = frame;
        writer = TableWriter.of(table, frame);
        // A publisher sends whole rows.
        writer.assigns(IntStream.range(0, table.rows().table().columns().size()).toArray());
        triggers = Triggers.of(table, frame);
    }

    /// The table or partition that would hold a row. It is locked on return.
    public TableRows holderOf(@Nullable Object[] row) {
        PlanNode.Members members = table.members();
        return members != null && writer instanceof TreeWriter tree
                ? TreeWriter.tableOf(members, tree.route(row), frame).rows()
                : table.rows();
    }

    public @Nullable Object[] decode(KeyValue stored) {
        return writer.decode(stored.key(), stored.value());
    }

    /// Announces the rows that are updated or deleted next.
    public void expect(List<KeyValue> stored) {
        if (writer.readsIndexes()) {
            writer.expect(
                    stored.stream().map(row -> new StoredRow(row.key(), decode(row))).toList());
        }
    }

    public void insert(@Nullable Object[] row) {
        if (triggers != null) {
            triggers.insert(writer, row);
        } else {
            writer.check(row);
            writer.insert(writer.newKey(row), row);
        }
    }

    public void update(ByteSlice key, @Nullable Object[] oldRow, @Nullable Object[] newRow) {
        if (triggers != null) {
            triggers.update(writer, key, oldRow, newRow);
        } else {
            ByteSlice newKey = writer.checkUpdate(key, oldRow, newRow);
            writer.removeOld(key, oldRow, newKey, newRow);
            writer.writeNew(key, oldRow, newKey, newRow);
        }
    }

    public void delete(ByteSlice key, @Nullable Object[] row) {
        if (triggers != null) {
            triggers.delete(writer, key, row);
        } else {
            writer.delete(key, row);
        }
    }
}
