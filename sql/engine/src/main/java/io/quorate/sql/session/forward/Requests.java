package io.quorate.sql.session.forward;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.plan.explain.PlanReport;
import io.quorate.sql.session.forward.KeyLeaders.Home;
import io.quorate.sql.session.runner.SequenceState;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.session.transaction.SessionClock;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Makes the requests of one session.
final class Requests {
    /// A statement that runs longer is taken back by its gateway.
    private static final long LIMIT_MILLIS = 500;

    /// An attempt takes at most one of so many parts of `statement_timeout`.
    private static final int TIMEOUT_PARTS = 16;

    private static final int KEY_BYTES_MAX = 8 << 10;

    private final SessionScope session;
    private @Nullable SessionKey key;
    private ByteSlice encodedKey = ByteSlice.EMPTY;

    Requests(SessionScope session) {
        this.session = session;
    }

    /// Whether the session's settings are small enough to go with each statement.
    boolean canDescribeSession() {
        return sessionKey().length() <= KEY_BYTES_MAX;
    }

    @SuppressWarnings("ReferenceEquality") // The map stays the same while nothing changes.
    private ByteSlice sessionKey() {
        long role = session.principal().oid();
        SortedMap<String, String> settings = session.settings().forDelegate();
        boolean hasTemporary = session.schema().temporaryNamespace() != null;
        if (key == null
                || key.role() != role
                || key.hasTemporary() != hasTemporary
                || key.settings() != settings) {
            key = new SessionKey(session.login().database(), role, hasTemporary, settings);
            encodedKey = key.encode();
        }
        return encodedKey;
    }

    /// How long an attempt may take, and again the look-ahead before it.
    long limitMillis() {
        long timeoutMillis = session.settings().forStatements().timeoutMillis();
        return timeoutMillis == 0
                ? LIMIT_MILLIS
                : Math.clamp(timeoutMillis / TIMEOUT_PARTS, 1, LIMIT_MILLIS);
    }

    ForwardRequest of(
            Schema schema,
            ForwardRequest.Scope scope,
            List<ForwardRequest.Call> calls,
            SequenceState sequences,
            int hiddenRows,
            PlanReport.@Nullable Format explain,
            @Nullable Home home) {
        SessionClock clock = session.transactions().clock();

        return new ForwardRequest(
                sessionKey(),
                schema.version(),
                clock.transactionMicros(),
                clock.statementMicros(),
                limitMillis(),
                session.transactions().locks().holdsAdvisoryLocks(),
                hiddenRows,
                sequences,
                scope,
                calls,
                explain,
                home == null
                        ? null
                        : new ForwardRequest.Route(home.key(), home.region().epoch().version()),
                session.transactions().writerId().ifAssigned(),
                null);
    }
}
