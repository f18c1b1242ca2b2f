package io.quorate.sql.session.state;

import io.quorate.common.env.Clock;
import io.quorate.common.env.Demotion;
import io.quorate.sql.activity.IndexProgress;
import io.quorate.sql.activity.SessionActivity;
import io.quorate.sql.activity.SessionActivity.Encryption;
import io.quorate.sql.activity.SessionActivity.State;
import io.quorate.sql.api.Client;
import io.quorate.sql.api.Session.TransactionStatus;
import io.quorate.sql.lock.SessionLocks;
import io.quorate.sql.parse.source.PasswordText;
import io.quorate.sql.session.overload.SessionClaim;
import io.quorate.sql.session.service.Cancels;
import io.quorate.sql.session.setting.Settings;
import java.net.InetSocketAddress;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// What a session does and since when. Its own thread records it, others read it, and `statement_timeout` counts from it.
public final class Activity {
    /// As PostgreSQL's `track_activity_query_size`.
    private static final int QUERY_CHARACTERS = 1024;

    private static final long NANOS_PER_MICRO = 1000;

    private final Clock clock;
    private final Client client;
    private final SessionScope session;
    private final Settings settings;
    private final Cancels cancels;
    private final TransactionTimeout transactionTimeout;
    private final SessionClaim claim;
    private final BooleanSupplier isInRoutine;
    private final long startNanos;
    private volatile Moment moment;
    private volatile @Nullable IndexProgress progress;

    /// The whole text of the simple query that is running, which may have several statements.
    private @Nullable String script;

    /// Of the clock's nanoseconds; what is null has not been.
    private record Moment(
            State state,
            long sinceNanos,
            @Nullable Long transactionNanos,
            @Nullable Long queryNanos,
            String query,
            String application) {}

    public Activity(
            Clock clock,
            Client client,
            SessionScope session,
            Cancels cancels,
            TransactionTimeout transactionTimeout,
            SessionClaim claim,
            BooleanSupplier isInRoutine) {
        this.claim = claim;
        this.isInRoutine = isInRoutine;
        this.session = session;
        settings = session.settings();
        this.cancels = cancels;
        this.transactionTimeout = transactionTimeout;
        this.clock = clock;
        this.client = client;
        startNanos = clock.nanos();
        moment = new Moment(State.IDLE, startNanos, null, null, "", application());
    }

    /// A statement begins to run, or goes on. It may wait for memory first. Those of a routine count as part of the client's.
    public void runs(String text) {
        if (!isInRoutine.getAsBoolean()) {
            Demotion.reset();
            startTimeout();
            showQuery(script == null ? text : script);
            SessionLocks locks = session.transactions().locks();
            // The locks that a Parse has taken for the transaction's first statement do not count.
            boolean hasBegun =
                    session.transactions().active().hasSnapshot()
                            || !locks.holdsOnlyWeakTableLocks();
            claim.beginStatement((locks.mark() > 0 && hasBegun) || locks.holdsAdvisoryLocks());
        }
    }

    public void startTimeout() {
        transactionTimeout.start();
        cancels.limit(settings.forStatements().timeoutMillis() * 1_000_000);
    }

    /// The client has sent a statement.
    public void receives(String text) {
        script = null;
        showQuery(text);
    }

    /// The client has sent a simple query. Its whole text is shown until all its statements have run.
    public void receivesScript(String text) {
        script = text;
        showQuery(text);
    }

    /// Keeps the times if the query is the active one already.
    private void showQuery(String text) {
        session.setCurrentQuery(text);
        String query =
                text.length() > QUERY_CHARACTERS ? text.substring(0, QUERY_CHARACTERS) : text;
        Moment last = moment;
        if (last.state() == State.ACTIVE && last.query().equals(query)) {
            if (!last.application().equals(application())) {
                moment =
                        new Moment(
                                State.ACTIVE,
                                last.sinceNanos(),
                                last.transactionNanos(),
                                last.queryNanos(),
                                query,
                                application());
            }
            return;
        }
        long nowNanos = clock.nanos();
        Long transaction = last.transactionNanos();
        moment =
                new Moment(
                        State.ACTIVE,
                        nowNanos,
                        transaction == null ? (Long) nowNanos : transaction,
                        nowNanos,
                        query,
                        application());
    }

    /// The client has its answer.
    public void rests(TransactionStatus status) {
        script = null;
        session.setCurrentQuery("");
        Moment last = moment;
        State state =
                switch (status) {
                    case IDLE -> State.IDLE;
                    case IN_TRANSACTION -> State.IN_TRANSACTION;
                    case FAILED -> State.FAILED;
                };
        if (state == last.state()) {
            return;
        }
        moment =
                new Moment(
                        state,
                        clock.nanos(),
                        status == TransactionStatus.IDLE ? null : last.transactionNanos(),
                        last.queryNanos(),
                        last.query(),
                        application());
    }

    public void show(@Nullable IndexProgress newProgress) {
        progress = newProgress;
    }

    private String application() {
        return settings.forStatements().applicationName();
    }

    /// For any thread.
    public SessionActivity describe(int processId, long database, String user, long nowMicros) {
        Moment now = moment;
        long nowNanos = clock.nanos();
        InetSocketAddress address = client.address();
        SSLSession tls = client.tls();

        return new SessionActivity(
                processId,
                database,
                user,
                now.application(),
                address == null ? null : address.getAddress().getHostAddress(),
                address == null ? 0 : address.getPort(),
                micros(startNanos, nowNanos, nowMicros),
                micros(now.transactionNanos(), nowNanos, nowMicros),
                micros(now.queryNanos(), nowNanos, nowMicros),
                micros(now.sinceNanos(), nowNanos, nowMicros),
                now.state(),
                PasswordText.redacted(now.query()),
                progress,
                false,
                tls == null
                        ? Encryption.NONE
                        : new Encryption(tls.getProtocol(), tls.getCipherSuite()),
                claim.isWaiting());
    }

    private static long micros(@Nullable Long nanos, long nowNanos, long nowMicros) {
        return nanos == null ? 0 : nowMicros - (nowNanos - nanos) / NANOS_PER_MICRO;
    }
}
