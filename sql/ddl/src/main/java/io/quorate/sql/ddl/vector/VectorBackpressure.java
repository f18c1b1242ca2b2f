package io.quorate.sql.ddl.vector;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Promise;
import io.quorate.common.error.QuorateException;
import io.quorate.common.metrics.Limiter;
import io.quorate.common.metrics.WaitTime;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.exec.runtime.IndexBackpressure;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Bounds the queues of vector indexes, which every search reads whole, by slowing down this node's
/// writers. Thread-safe.
///
/// After every [#RECORDS_PER_CHECK] records that the node adds to a queue, a background *check*
/// counts the committed records. If there are too many, the check runs steps of maintenance until
/// there are fewer, and meanwhile the node's writers are paced.
///
/// A writer cannot wait for itself, because uncommitted records do not count, and a step needs
/// none of a writer's locks. A check that fails, or that a schema change prevents, ends the pacing.
/// If a check hangs, the writers go on at the paced rate.
public final class VectorBackpressure implements IndexBackpressure {
    private static final Logger log = LoggerFactory.getLogger(VectorBackpressure.class);

    /// The number of committed records from which a queue lags.
    private static final int LAGGING_RECORDS = 1_024;

    private static final int RECORDS_PER_CHECK = 256;

    /// The time between two records of a lagging queue. A writer of a few rows hardly notices it.
    private static final long PACE_NANOS = 10_000_000L;

    /// The longest wait of one record, however many writers are ahead of it.
    private static final long WAIT_NANOS_MAX = 1_000_000_000L;

    /// With this many queues the idle ones are forgotten, since their indexes may have been dropped.
    private static final int QUEUES_MAX = 10_000;

    private static final long STOP_NANOS = 5_000_000_000L;

    private final SchemaManager schemas;
    private final Env env;
    private final LongAdder waits;
    private final WaitTime waitTime;
    private final Cancellation stopping = new Cancellation();

    /// By the index's oid. Guarded by `this`, as are `isRunning` and the fields of the values.
    private final Map<Long, QueueState> queues = new TreeMap<>();

    private boolean isRunning;

    /// What the node knows of one queue, from the end of one check to the end of the next.
    private static final class QueueState {
        private final Promise<Boolean> checked = new Promise<>();
        private long records;
        private boolean isLagging;

        /// When the next record may be written, while the queue lags.
        private long nextTurnNanos;

        boolean isBeingChecked() {
            return records >= RECORDS_PER_CHECK;
        }

        /// Reserves the next turn, and returns the time until it.
        long takeTurn(long nowNanos) {
            long waitNanos = Math.clamp(nextTurnNanos - nowNanos, 0, WAIT_NANOS_MAX);
            nextTurnNanos = nowNanos + waitNanos + PACE_NANOS;
            return waitNanos;
        }
    }

    public VectorBackpressure(SchemaManager schemas) {
        this.schemas = schemas;
        env = schemas.env();
        waits = env.metrics().counter("quorate_sql_vector_write_waits_total");
        waitTime = env.metrics().waitTime(Limiter.VECTOR_WRITES, env.clock()::nanos);
    }

    public synchronized void start() {
        isRunning = true;
    }

    /// Cancels the checks, and waits a few seconds for their end.
    public void stop() {
        List<QueueState> running;
        synchronized (this) {
            isRunning = false;
            running = queues.values().stream().filter(QueueState::isBeingChecked).toList();
        }
        stopping.cancel("the node is stopping");
        long deadlineNanos = env.clock().nanos() + STOP_NANOS;
        running.forEach(each -> each.checked.await(env, deadlineNanos - env.clock().nanos()));
    }

    @Override
    public void admit(TableDescriptor table, IndexDescriptor index) {
        QueueState queue;
        boolean isCheckDue;
        long waitNanos;
        synchronized (this) {
            if (!isRunning) {
                return;
            }
            if (queues.size() >= QUEUES_MAX) {
                queues.values().removeIf(each -> !each.isBeingChecked());
            }
            queue = queues.computeIfAbsent(index.oid(), _ -> new QueueState());
            isCheckDue = ++queue.records == RECORDS_PER_CHECK;
            waitNanos = queue.isLagging ? queue.takeTurn(env.clock().nanos()) : 0;
        }
        if (isCheckDue) {
            startCheck(table, index, queue);
        }
        if (waitNanos > 0) {
            waits.increment();
            try (WaitTime.Wait _ = waitTime.begin()) {
                queue.checked.await(env, waitNanos);
            }
            Cancellation.check();
        }
    }

    private void startCheck(TableDescriptor table, IndexDescriptor index, QueueState queue) {
        env.tasks()
                .start(
                        "vector-queue-check",
                        () -> stopping.run(env, () -> check(table, index, queue)));
    }

    private void check(TableDescriptor table, IndexDescriptor index, QueueState queue) {
        try {
            VectorMaintenance maintenance = new VectorMaintenance(schemas, table, index);
            while (maintenance.hasBacklog(LAGGING_RECORDS)) {
                beginPacing(queue);
                if (!maintenance.stepIfCurrent(schemas.newTimestamp())) {
                    return;
                }
                Cancellation.check();
            }
        } catch (QuorateException error) {
            // The index's scheduled job meets a lasting fault too, and warns of it.
            log.debug(
                    "check of a vector index's queue failed index={} reason=\"{}\"",
                    index.name(),
                    error.message());
        } finally {
            synchronized (this) {
                queues.remove(index.oid());
            }
            queue.checked.complete(true);
        }
    }

    private synchronized void beginPacing(QueueState queue) {
        if (!queue.isLagging) {
            queue.isLagging = true;
            queue.nextTurnNanos = env.clock().nanos();
        }
    }
}
