package io.quorate.sql.session.runner;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Clock;
import io.quorate.common.env.Env;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.activity.ClusterSessions;
import io.quorate.sql.activity.SessionActivity;
import io.quorate.sql.session.state.SessionScope;

/// `pg_cancel_backend` and `pg_terminate_backend`.
public final class SessionSignals {
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long POLL_NANOS = 10 * NANOS_PER_MILLI;

    private final Env env;
    private final ClusterSessions sessions;
    private final SessionScope session;

    public SessionSignals(Env env, ClusterSessions sessions, SessionScope session) {
        this.env = env;
        this.sessions = sessions;
        this.session = session;
    }

    boolean cancel(int processId) {
        return isSession(processId, maySignal(processId, false) && sessions.cancel(processId));
    }

    boolean terminate(int processId, long timeoutMillis) {
        if (timeoutMillis < 0) {
            throw new QuorateException(
                    ErrorCode.NUMERIC_VALUE_OUT_OF_RANGE, "\"timeout\" must not be negative");
        }
        if (!isSession(processId, maySignal(processId, true) && sessions.end(processId))) {
            return false;
        }
        Clock clock = env.clock();
        long start = clock.nanos();
        while ((clock.nanos() - start) / NANOS_PER_MILLI < timeoutMillis) {
            // Ending it twice changes nothing, and tells whether it is there.
            if (!sessions.end(processId)) {
                return true;
            }
            Cancellation.sleep(env, POLL_NANOS);
            Cancellation.check();
        }
        if (timeoutMillis > 0) {
            session.warn(
                    "01000",
                    "backend with PID %d did not terminate within %d milliseconds"
                            .formatted(processId, timeoutMillis));
        }
        return timeoutMillis == 0;
    }

    /// False if no node that answers has the session; throws if it is not the role's to interrupt.
    private boolean maySignal(int processId, boolean terminates) {
        if (session.principal().isSuperuser()) {
            return true;
        }
        for (SessionActivity other : sessions.all()) {
            if (other.processId() == processId) {
                session.principal().requireSignal(other.user(), terminates);
                return true;
            }
        }
        return false;
    }

    private boolean isSession(int processId, boolean isFound) {
        if (!isFound) {
            session.warn("01000", "PID " + processId + " is not a PostgreSQL backend process");
        }
        return isFound;
    }
}
