package io.quorate.sql.exec.dml;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.dependency.Computation;
import io.quorate.sql.catalog.dependency.DependencyClosure;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.row.Keys;
import io.quorate.sql.row.TableRows;
import io.quorate.txn.internal.Transaction.RowCursor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds the rows that have given keys in a unique index whose entries are
/// [outdated][PlanNode.ChangedTable#hasOutdatedKeys].
///
/// New entries have today's keys, so the index itself keeps concurrent writers apart. An older row
/// may have its entry under another key, and only a scan of the table finds it. Waiting for the
/// rebuild instead could take forever: it waits for open writers, and a held upgrade never starts it.
final class OutdatedKeys {
    private OutdatedKeys() {}

    /// Throws 55000 if a table takes no new or changed row until REINDEX. It then has an outdated
    /// index whose constraint no scan can enforce, or whose code its owner has yet to accept. Rows
    /// can still be deleted, so that duplicates do not block the rebuild.
    static void requireWritable(PlanNode.ChangedTable changed, Frame frame) {
        TableDescriptor table = changed.rows().table();
        for (IndexDescriptor index : table.secondary()) {
            if (!changed.isAvoided(index)) {
                continue;
            }
            boolean isConstraint = index.isDistinct() || index.isExclusion();
            if ((isConstraint && !changed.hasOutdatedKeys(index))
                    || (table.computed().isOutdated(index) && !isTrusted(index, table, frame))) {
                throw new QuorateException(
                                ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                                "index \"%s\" of table \"%s\" is outdated"
                                        .formatted(index.name(), table.name()))
                        .withDetail("Its expressions may give other results than it holds.")
                        .withHint("Rebuild it with REINDEX.");
            }
        }
    }

    private static boolean isTrusted(IndexDescriptor index, TableDescriptor table, Frame frame) {
        Schema schema =
                Check.present(frame.context().system(), "rows are written on the gateway").schema();
        return Computation.ofIndex(index, table).stream()
                .allMatch(each ->
                        DependencyClosure.of(each, schema).isTrustedBy(table.ownerIn(schema)));
    }

    /// Scans the table, and returns up to two row keys for each of the entry keys that a row has.
    /// The caller runs it [at the latest snapshot][io.quorate.txn.internal.ConstraintAccess#atLatest].
    static Map<ByteSlice, List<ByteSlice>> holdersOf(
            Set<ByteSlice> keys, PlanNode.ChangedTable table, IndexDescriptor index, Frame frame) {
        TableRows rows = table.rows();
        List<PlanNode.GeneratedColumn> expressions = table.expressionsOf(index);
        Map<ByteSlice, List<ByteSlice>> holders = new HashMap<>();
        try (RowCursor cursor =
                frame.run()
                        .latest()
                        .scan(Keys.ofIndex(rows.table(), rows.table().primary()), false, 0)) {
            for (KeyValue row = cursor.next(); row != null; row = cursor.next()) {
                Cancellation.step();
                ByteSlice key = keyOf(row, rows, index, expressions, frame);
                if (key != null && keys.contains(key)) {
                    List<ByteSlice> found = holders.computeIfAbsent(key, _ -> new ArrayList<>(2));
                    if (found.size() < 2) {
                        // A copy does not keep the row's page alive.
                        found.add(ByteSlice.wrap(row.key().toByteArray()));
                    }
                }
            }
        }
        return holders;
    }

    /// Computes a row's key. Returns null if the index does not hold the row, or if an expression
    /// now refuses the row's values: such a row equals no new one.
    private static @Nullable ByteSlice keyOf(
            KeyValue stored,
            TableRows rows,
            IndexDescriptor index,
            List<PlanNode.GeneratedColumn> expressions,
            Frame frame) {
        @Nullable Object[] row =
                rows.decodeLazily(stored.key(), stored.value(), frame.run().longValues());
        try {
            expressions.forEach(each -> row[each.position()] = frame.evaluate(each.value(), row));
        } catch (QuorateException error) {
            if (!error.sqlState().startsWith("22")) {
                throw error;
            }
            return null;
        }
        return rows.isIn(index, row) ? rows.entryKey(index, row, stored.key()) : null;
    }
}
