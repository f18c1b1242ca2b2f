package io.quorate.sql.ddl.statistics;

import io.quorate.common.broadcast.Broadcast;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.Service;
import io.quorate.common.env.NodeId;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.ddl.lease.SchemaLeases;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// Counts the rows that this node's sessions have changed since each table was last analyzed, and sums the counts of all
/// nodes. A count belongs to one version of a table's statistics, so an ANALYZE resets it everywhere without a message.
/// A restart loses the node's counts.
final class ChangeCounts {
    private static final long CALL_NANOS = 2_000_000_000L;
    private static final Service<Boolean, List<Count>> SERVICE =
            new Service<>(
                    "table-changes",
                    Codecs.versioned(1, Codecs.NOTHING),
                    Codecs.versioned(1, Codecs.list(Count.class)));

    private final Env env;
    private final SchemaLeases leases;
    private final Map<Long, Counter> counters = new ConcurrentHashMap<>();

    /// @param analyzedMillis identifies the statistics
    record Count(long table, long analyzedMillis, long rows) {}

    /// @param catalogVersion with which `analyzedMillis` was last compared
    private record Counter(long catalogVersion, long analyzedMillis, LongAdder rows) {}

    ChangeCounts(Env env, SchemaLeases leases) {
        this.env = env;
        this.leases = leases;
    }

    void start() {
        env.network().serve(SERVICE, (_, _) -> listHere());
    }

    void add(long table, long rows) {
        Catalog catalog = leases.current();
        if (catalog != null) {
            counterOf(table, catalog).rows().add(rows);
        }
    }

    /// By table, of the nodes that answer.
    SortedMap<Long, Long> sum(List<NodeId> nodes, Catalog catalog) {
        SortedMap<Long, Long> sums = new TreeMap<>();
        for (List<Count> counts :
                new Broadcast<>(env, SERVICE, CALL_NANOS, _ -> listHere())
                        .ask(nodes, true)
                        .values()) {
            for (Count count : counts) {
                if (count.analyzedMillis() == analyzedMillis(catalog.table(count.table()))) {
                    sums.merge(count.table(), count.rows(), Long::sum);
                }
            }
        }
        return sums;
    }

    /// 0 for a table without statistics.
    static long analyzedMillis(@Nullable TableDescriptor table) {
        return table == null || table.statistics() == null ? 0 : table.statistics().madeMillis();
    }

    private List<Count> listHere() {
        Catalog catalog = leases.current();
        List<Count> counts = new ArrayList<>();
        if (catalog != null) {
            counters.keySet().removeIf(table -> catalog.table(table) == null);
            for (long table : counters.keySet()) {
                Counter counter = counterOf(table, catalog);
                if (counter.rows().sum() > 0) {
                    counts.add(new Count(table, counter.analyzedMillis(), counter.rows().sum()));
                }
            }
        }
        return counts;
    }

    private Counter counterOf(long table, Catalog catalog) {
        Counter known = counters.get(table);
        if (known != null && known.catalogVersion() >= catalog.version()) {
            return known;
        }
        long analyzed = analyzedMillis(catalog.table(table));
        return counters.compute(
                table,
                (_, old) -> {
                    if (old != null && old.catalogVersion() >= catalog.version()) {
                        return old;
                    }
                    return new Counter(
                            catalog.version(),
                            analyzed,
                            old != null && (analyzed == 0 || analyzed == old.analyzedMillis())
                                    ? old.rows()
                                    : new LongAdder());
                });
    }
}
