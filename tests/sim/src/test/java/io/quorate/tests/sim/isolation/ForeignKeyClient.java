package io.quorate.tests.sim.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RowLock;
import io.quorate.sim.SimRandom;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Statements;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.List;

/// Inserts, updates and deletes parents and their children with the locks that SQL takes for a foreign key, at every
/// isolation level. No snapshot may show a child without its parent.
record ForeignKeyClient(Cluster.Node node, SimRandom random) {
    static final int PARENTS = 2;

    private static final ByteSlice ROW = ByteSlice.utf8("row");

    static ByteSlice parent(int number) {
        return ByteSlice.utf8("parent/" + number);
    }

    /// One transaction; true if it committed.
    boolean operate() {
        Transaction transaction =
                node.transactions()
                        .begin(Statements.KINDS.get(random.nextInt(Statements.KINDS.size())));
        int number = random.nextInt(PARENTS);
        int kind = random.nextInt(6);
        try {
            Statements.run(
                    transaction,
                    () ->
                            change(
                                    transaction,
                                    kind,
                                    parent(number),
                                    ByteSlice.utf8("child/" + number + "/")));
            node.env().tasks().sleepNanos(random.between(1, 60_000_000));
            transaction.commit(Timestamp.MAX);
            return true;
        } catch (QuorateException error) {
            transaction.rollback();
            if (!Statements.isUnknown(error)) {
                Statements.checkAborted(error);
            }
            return false;
        }
    }

    private void change(Transaction transaction, int kind, ByteSlice parent, ByteSlice children) {
        List<ByteSlice> found = keys(transaction, children);
        assertThat(found.isEmpty() || transaction.statement().get(parent) != null)
                .as("the parent of %s", found)
                .isTrue();
        RowLock mode =
                kind < 3 ? RowLock.KEY_SHARE : kind < 5 ? RowLock.NO_KEY_UPDATE : RowLock.UPDATE;
        boolean exists =
                transaction
                                .statement()
                                .lock(List.of(parent), mode, WaitPolicy.WAIT)
                                .getFirst()
                                .value()
                        != null;
        if (mode == RowLock.NO_KEY_UPDATE) {
            transaction.statement().put(parent, ROW);
        } else if (mode == RowLock.UPDATE) {
            transaction.statement().delete(parent);
            found.forEach(transaction.statement()::delete);
        } else if (exists) {
            transaction
                    .statement()
                    .put(children.concat(ByteSlice.utf8(transaction.start().toString())), ROW);
        }
    }

    private static List<ByteSlice> keys(Transaction transaction, ByteSlice prefix) {
        List<ByteSlice> keys = new ArrayList<>();
        try (Transaction.RowCursor rows =
                transaction.statement().scan(KeyRange.prefix(prefix), false, 0)) {
            for (KeyValue row = rows.next(); row != null; row = rows.next()) {
                keys.add(row.key());
            }
        }
        return keys;
    }
}
