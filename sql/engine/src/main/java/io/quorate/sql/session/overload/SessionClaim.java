package io.quorate.sql.session.overload;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import io.quorate.common.memory.MemoryClaim;
import io.quorate.sql.algebra.TableAccess;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.monitor.StatementKey;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.plan.PlanNode;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Counts the memory of a session's transaction, and asks the [MemoryQueue] for a claim once that
/// exceeds [#FREE_BYTES]. A smaller transaction writes nothing that sessions share.
public final class SessionClaim implements MemoryClaim {
    /// What a transaction may use without a claim.
    static final long FREE_BYTES = 128 << 10;

    /// The claim of a statement whose size is unknown, unless that is over 1/32 of the budget.
    private static final long UNKNOWN_BYTES = 2 << 20;

    /// A statement claims at most such a part of the budget before it begins. Its next run may be
    /// small, and must not wait for a large run to end.
    private static final int EXPECTED_PARTS = 5;

    private static final long GROWTH_BYTES_MIN = 256 << 10;

    private final MemoryQueue queue;
    private final MemoryQueue.Ticket ticket;
    private final AtomicLong usedBytes = new AtomicLong();
    private Shortage shortage;
    private volatile boolean isQueuedElsewhere;

    // The transaction, which begins with its first request.
    private boolean isOpen;
    private long transactionNanos;

    /// What the session used before the transaction, such as its held cursors.
    private long baseBytes;

    // The client's statement. Its key is null if its size is not to be recorded.
    private @Nullable StatementKey statement;
    private @Nullable CompiledPlan plan;
    private boolean isStarting;
    private boolean isMonitoringQuery;
    private long startBytes;
    private long peakBytes;

    /// What a session does when its claim does not cover its use.
    private enum Shortage {
        WAIT,
        RETURN_TO_GATEWAY,
        IGNORE
    }

    /// @param role the oid of the role that takes turns with others
    /// @param isQueued false for a session that never waits, such as the console's
    public SessionClaim(MemoryQueue queue, long role, boolean isQueued) {
        this.queue = queue;
        ticket = new MemoryQueue.Ticket(role);
        shortage = isQueued ? Shortage.WAIT : Shortage.IGNORE;
    }

    /// Makes this the claim of a delegate. It counts on the delegate's node, and waits only in
    /// [#beginForwarded], so that no cycle spans the queues of two nodes.
    public void serveDelegate() {
        shortage = Shortage.RETURN_TO_GATEWAY;
    }

    /// Whether the session waits in the queue. From any thread.
    public boolean isWaiting() {
        return ticket.isWaiting() || isQueuedElsewhere;
    }

    @Override
    public void setQueuedElsewhere(boolean isQueued) {
        isQueuedElsewhere = isQueued;
        if (isQueued) {
            standAside();
        }
    }

    // Requests and transactions.

    public void beginRequest() {
        if (!isOpen) {
            isOpen = true;
            transactionNanos = queue.env().clock().nanos();
            baseBytes = usedBytes.get();
        } else if (ticket.isAdmitted()) {
            ticket.resume();
        }
    }

    /// Notes that the transaction ends with the running request.
    public void noteTransactionEnd() {
        isOpen = false;
    }

    public void endRequest() {
        if (!ticket.isAdmitted()) {
            return;
        }
        long bytes = transactionBytes();
        if (isOpen && bytes > FREE_BYTES) {
            queue.rest(ticket, bytes + FREE_BYTES);
        } else {
            queue.release(ticket);
        }
    }

    /// Ends the transaction between requests.
    public void release() {
        noteTransactionEnd();
        endRequest();
    }

    // Statements.

    /// Names the client's statement that is about to run or to go on.
    ///
    /// @param key null if the statement has run before, or only controls the transaction
    /// @param lastPlan null for a statement without a plan
    public void expect(@Nullable StatementKey key, @Nullable CompiledPlan lastPlan) {
        isMonitoringQuery = lastPlan != null && readsOnlySystemViews(lastPlan.physical());
        statement = isMonitoringQuery ? null : key;
        plan = lastPlan;
        isStarting = true;
        startBytes = transactionBytes();
        peakBytes = startBytes;
    }

    /// Waits for the memory that the [expected][#expect] statement will probably need. Throws
    /// QUERY_CANCELED.
    ///
    /// @param holdsLocks if so, the statement waits only if it is known to be large
    public void beginStatement(boolean holdsLocks) {
        if (!isStarting || statement == null) {
            return;
        }
        isStarting = false;
        Long known = queue.sizes().bytesOf(statement);
        if (known != null && known > 0) {
            long expected = expectedOf(known);
            claim(startBytes + expected, expected / 8);
        } else if (known == null && !holdsLocks && plan != null && mayBeLarge(plan)) {
            claim(startBytes + Math.min(UNKNOWN_BYTES, queue.budgetBytes() / 32), 0);
        }
    }

    /// As [#beginStatement], on a delegate. Returns false if the statement is known to be large, and
    /// its turn has not come in time. Its next request has the same place, by its age.
    ///
    /// @param ageNanos of the gateway's transaction
    public boolean beginForwarded(long ageNanos, long timeoutNanos) {
        isStarting = false;
        Long known = statement == null ? null : queue.sizes().bytesOf(statement);
        if (known == null || known == 0) {
            return true;
        }
        transactionNanos = queue.env().clock().nanos() - ageNanos;
        long expected = expectedOf(known);
        return queue.acquireWithin(
                ticket, startBytes + expected + expected / 8, transactionNanos, timeoutNanos);
    }

    private long expectedOf(long knownBytes) {
        return Math.min(knownBytes, queue.budgetBytes() / EXPECTED_PARTS);
    }

    /// Records the size of the statement.
    ///
    /// @param hasSucceeded false if the statement might have grown further
    public void endStatement(boolean hasSucceeded) {
        if (statement != null && hasSucceeded) {
            queue.sizes().record(statement, peakBytes - startBytes);
        }
        statement = null;
        plan = null;
        isMonitoringQuery = false;
    }

    private static boolean readsOnlySystemViews(PhysicalPlan physical) {
        TableAccess access = physical.access();
        return access.readsSystemViews() && access.scanned().isEmpty() && !physical.writes();
    }

    private static boolean mayBeLarge(CompiledPlan plan) {
        return !plan.isPointQuery() && !plan.locksOneKey() && hasSource(plan.physical().root());
    }

    /// Whether a plan gets rows from anything but a list of values.
    private static boolean hasSource(PlanNode node) {
        return node.inputs().isEmpty()
                ? !(node instanceof PlanNode.Values)
                : PhysicalPlan.partsOf(node).stream().anyMatch(SessionClaim::hasSource);
    }

    // Growth.

    @Override
    public void awaitRoom(long moreBytes) {
        long bytes = transactionBytes() + moreBytes;
        peakBytes = Math.max(peakBytes, bytes);
        if (bytes <= FREE_BYTES) {
            return;
        }
        if (!ticket.allows(bytes)) {
            if (statement != null) {
                // Runs that have not begun yet then wait before they take any memory.
                queue.sizes().raise(statement, bytes - startBytes);
            }
            claim(bytes, Math.max(GROWTH_BYTES_MIN, bytes / 4));
        }
        if (ticket.isAdmitted()) {
            queue.noteUse(ticket, bytes);
        }
    }

    /// @param spareBytes are claimed too, so that the next rows need not ask again
    private void claim(long bytes, long spareBytes) {
        if (shortage == Shortage.IGNORE
                || isMonitoringQuery
                || ticket.allows(bytes)
                || !Cancellation.isPossible()) {
            return;
        }
        if (shortage == Shortage.WAIT) {
            queue.acquire(ticket, bytes + spareBytes, transactionNanos);
        } else if (!queue.tryAcquire(ticket, bytes + spareBytes, transactionNanos)) {
            // This code tells the gateway that the next run may be forwarded again.
            throw Restart.NEEDS_GATEWAY.mark(
                    new QuorateException(
                            ErrorCode.SERIALIZATION_FAILURE,
                            "the node has no memory for a forwarded statement"));
        }
    }

    private long transactionBytes() {
        long bytes = usedBytes.get();
        baseBytes = Math.min(baseBytes, bytes);
        return bytes - baseBytes;
    }

    @Override
    public void add(long bytes) {
        if (bytes != 0) {
            usedBytes.addAndGet(bytes);
        }
    }

    @Override
    public void standAside() {
        if (ticket.isAdmitted()) {
            queue.standAside(ticket);
        }
    }

    @Override
    public void withoutWaiting(Runnable work) {
        Shortage before = shortage;
        shortage = Shortage.IGNORE;
        try {
            work.run();
        } finally {
            shortage = before;
        }
    }
}
