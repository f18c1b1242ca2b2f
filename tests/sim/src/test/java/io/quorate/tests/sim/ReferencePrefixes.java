package io.quorate.tests.sim;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import io.quorate.sql.lock.ClusterLocks;
import io.quorate.sql.lock.ReferenceTableLocks;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.ReferenceTable;
import io.quorate.txn.internal.ReferenceTables;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/// Makes the keys with each of some prefixes a reference table, for workloads that run without a SQL engine.
public final class ReferencePrefixes implements ReferenceTables.Source {
    private final List<ReferenceTable> all;
    private final ReferenceTables tables;

    public ReferencePrefixes(List<ByteSlice> prefixes) {
        all =
                IntStream.range(0, prefixes.size())
                        .mapToObj(id -> tableOf(id, prefixes.get(id)))
                        .toList();
        tables = new ReferenceTables(all);
    }

    private static ReferenceTable tableOf(int id, ByteSlice prefix) {
        return new ReferenceTable(
                id,
                prefix.toString(),
                List.of(new ReferenceTable.Index(KeyRange.prefix(prefix), true, true)));
    }

    /// In each life of a node, before its first transaction.
    public void start(Cluster.Node node) {
        ClusterLocks locks =
                new ClusterLocks(
                        node.env(),
                        node.tso().meta(),
                        node.tso().oracle(),
                        node.transactions().waitGraph());
        AtomicInteger processIds = new AtomicInteger(node.id().value() << 20);
        var _ =
                node.transactions()
                        .copyReferenceTables(
                                this, new ReferenceTableLocks(locks, processIds::incrementAndGet));
        locks.start();
    }

    @Override
    public ReferenceTables current() {
        return tables;
    }

    @Override
    public ReferenceTable at(Timestamp snapshot, long id) {
        return all.get((int) id);
    }
}
