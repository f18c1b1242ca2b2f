package io.quorate.pgwire;

import io.quorate.common.env.Clock;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.api.Session;
import io.quorate.sql.api.Session.TransactionStatus;
import java.util.function.Supplier;

/// Decides when a drain ends one connection. Owned by the connection's thread.
///
/// The protocol cannot ask a client to leave, and a pool hands out a recently used connection without checking it, so closing
/// after a commit would fail the next transaction. A connection is therefore ended where a pool notices that first: in the
/// pool's own check, which is an empty query, or after so long a pause that the pool will check.
final class ConnectionDrain {
    /// HikariCP checks a connection after 0.5 s of idleness, and pgx after 1 s.
    private static final long IDLE_NANOS = 2_000_000_000L;

    enum Phase {
        SERVING,
        /// New connections are refused, and others end when their pool can notice.
        MOVING,
        /// Connections end as soon as they are outside a transaction.
        ENDING
    }

    private final Clock clock;
    private final Session session;
    private final Supplier<Phase> phase;
    private boolean isTimingPause;
    private long pauseStartNanos;
    private boolean hasEndedStream;

    // Since the last ReadyForQuery.
    private boolean hasRunEmptyQuery;
    private boolean hasRunStatement;

    ConnectionDrain(Clock clock, Session session, Supplier<Phase> phase) {
        this.clock = clock;
        this.session = session;
        this.phase = phase;
    }

    /// How long to wait for the next request before asking again. Throws if the connection is to end.
    long waitNanos() {
        Phase now = phase.get();
        if (now == Phase.SERVING || isInUse()) {
            isTimingPause = false;
            return ConnectionIo.FOREVER_NANOS;
        }
        if (!isTimingPause) {
            isTimingPause = true;
            pauseStartNanos = clock.nanos();
        }
        long leftNanos = pauseStartNanos + IDLE_NANOS - clock.nanos();
        if (now == Phase.ENDING || leftNanos <= 0) {
            throw ended();
        }
        return leftNanos;
    }

    /// A replication stream never ends by itself, and its consumer resumes on another node.
    void duringStream() {
        if (phase.get() != Phase.SERVING) {
            hasEndedStream = true;
            throw ended();
        }
    }

    /// Whether the error of the running command ends the connection.
    boolean hasEnded() {
        return hasEndedStream;
    }

    void completed(boolean isEmptyQuery) {
        hasRunEmptyQuery |= isEmptyQuery;
        hasRunStatement |= !isEmptyQuery;
    }

    /// Before ReadyForQuery. Throws if the request only checked the connection, and that is to end.
    void beforeReady() {
        boolean isCheck = hasRunEmptyQuery && !hasRunStatement;
        hasRunEmptyQuery = false;
        hasRunStatement = false;
        isTimingPause = false;
        if (isCheck && phase.get() != Phase.SERVING && !isInUse()) {
            throw ended();
        }
    }

    /// An advisory lock counts like a transaction: its holder, such as a migration, may be working on other connections
    /// and would not notice the loss.
    private boolean isInUse() {
        return session.transactionStatus() != TransactionStatus.IDLE
                || session.holdsAdvisoryLocks();
    }

    private static QuorateException ended() {
        return new QuorateException(
                        ErrorCode.ADMIN_SHUTDOWN,
                        "terminating connection because the node is draining")
                .withHint("Connect to another node.");
    }
}
