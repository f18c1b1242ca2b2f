package io.quorate.sql.session;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Clock;
import io.quorate.common.env.RandomSource;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Securable;
import io.quorate.sql.activity.SessionActivity;
import io.quorate.sql.api.Session.Notice;
import io.quorate.sql.catalog.RightsDescriptor.Right;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.SequencePosition;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.function.CatalogLookup;
import io.quorate.sql.function.LockCalls;
import io.quorate.sql.sequence.SequenceCache;
import io.quorate.sql.session.locking.AdvisoryLocks;
import io.quorate.sql.session.service.Services;
import io.quorate.sql.session.setting.Settings;
import io.quorate.sql.system.PrivilegeFunctions;
import io.quorate.sql.system.RelationSizes;
import io.quorate.sql.system.StatementsView;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.datetime.Interval;
import io.quorate.txn.api.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What functions see of the session while a statement runs.
final class CallEnvironment implements CallContext, CatalogLookup {
    private static final long MICROS_PER_MILLI = 1000;

    /// Some thirty years.
    private static final long SLEEP_MICROS_MAX = 1_000_000_000_000_000L;

    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long ENDING_CHECK_MICROS = 10_000;

    /// 2000-01-01 in milliseconds since 1970.
    private static final long EPOCH_MILLIS = 946_684_800_000L;

    private final SqlSession session;
    private final Services services;
    private final Settings settings;
    private final TransactionState transactions;
    private final Map<Long, Long> drawn = new TreeMap<>();
    private final SequenceCache sequences;
    private long lastDrawn;

    /// Which transaction [#transactionMicros] is of.
    private long timed = -1;

    private long transactionMicros;
    private boolean isFirst;
    private @Nullable Transaction alone;
    private long statementMicros;
    private Schema schema;

    CallEnvironment(
            SqlSession session,
            Services services,
            Settings settings,
            TransactionState transactions,
            Schema schema) {
        this.session = session;
        this.transactions = transactions;
        this.services = services;
        this.sequences = new SequenceCache(services.sequences());
        this.settings = settings;
        this.schema = schema;
    }

    /// A statement begins in a transaction of its own.
    void beginStatement(Schema bound, Transaction carrier) {
        beginStatement(bound);
        alone = carrier;
    }

    /// A statement begins, bound against `bound`. The first one begins with its transaction.
    void beginStatement(Schema bound) {
        schema = bound;
        alone = null;
        long begun = transactionMicros();
        statementMicros = isFirst ? begun : clockMicros();
        isFirst = false;
    }

    /// Forgets the values of `currval` and `lastval`.
    void discardSequences() {
        drawn.clear();
        sequences.clear();
        lastDrawn = 0;
    }

    /// The running statement changed the schema, and goes on with this one.
    void see(Schema changed) {
        schema = changed;
    }

    /// A transaction begins for its clock when the first one asks, which is when a statement of it is
    /// bound: the literal `now` and the function agree.
    @Override
    public long transactionMicros() {
        if (timed != transactions.number()) {
            timed = transactions.number();
            transactionMicros = clockMicros();
            isFirst = true;
        }
        return transactionMicros;
    }

    @Override
    public @Nullable Long transactionId(boolean onlyWriting) {
        Transaction running = alone == null ? transactions.current() : alone;
        if (running == null) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "the number of a transaction is not supported in schema changes yet");
        }
        return onlyWriting && !running.hasWrites() ? null : (Long) running.start().value();
    }

    @Override
    public long statementMicros() {
        return statementMicros;
    }

    @Override
    public long clockMicros() {
        return (services.env().clock().wallMillis() - EPOCH_MILLIS) * MICROS_PER_MILLI;
    }

    @Override
    public void sleep(long micros) {
        Cancellation.sleep(services.env(), Math.clamp(micros, 0, SLEEP_MICROS_MAX) * 1000);
        Cancellation.check();
    }

    @Override
    public SessionFormat format() {
        return session.format();
    }

    @Override
    public RandomSource random() {
        return services.env().random();
    }

    @Override
    public @Nullable String setting(String name) {
        return settings.get(name);
    }

    @Override
    public void changeSetting(String name, @Nullable String value, boolean local) {
        settings.set(name, value, local, Settings.Phase.AFTER_FIRST_QUERY);
    }

    @Override
    public String currentDatabase() {
        return transactions.schema().database().name();
    }

    @Override
    public String currentUser() {
        return session.roles().currentUserName();
    }

    @Override
    public String sessionUser() {
        return session.roles().sessionUserName();
    }

    @Override
    public List<String> searchPath(boolean implicit) {
        List<String> path = new ArrayList<>(session.searchPath());
        if (!implicit) {
            path.removeIf(Schema::isTemporary);
        } else if (!path.contains(Schema.PG_CATALOG)) {
            boolean hasTemporary = !path.isEmpty() && Schema.isTemporary(path.getFirst());
            path.add(hasTemporary ? 1 : 0, Schema.PG_CATALOG);
        }
        return path;
    }

    @Override
    public int backendPid() {
        return session.processId();
    }

    @Override
    public void sendNotification(String channel, String payload) {
        transactions.channels().send(channel, payload);
    }

    @Override
    public List<String> listeningChannels() {
        return transactions.channels().listening();
    }

    @Override
    public boolean cancelSession(int processId) {
        return isSession(
                processId, maySignal(processId, false) && services.sessions().cancel(processId));
    }

    @Override
    public boolean endSession(int processId, long timeoutMillis) {
        if (timeoutMillis < 0) {
            throw new QuorateException(
                    ErrorCode.NUMERIC_VALUE_OUT_OF_RANGE, "\"timeout\" must not be negative");
        }
        if (!isSession(
                processId, maySignal(processId, true) && services.sessions().end(processId))) {
            return false;
        }
        Clock clock = services.env().clock();
        long start = clock.nanos();
        while ((clock.nanos() - start) / NANOS_PER_MILLI < timeoutMillis) {
            // Ending it twice changes nothing, and tells whether it is there.
            if (!services.sessions().end(processId)) {
                return true;
            }
            sleep(ENDING_CHECK_MICROS);
        }
        if (timeoutMillis > 0) {
            warn(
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
        for (SessionActivity other : services.sessions().all()) {
            if (other.processId() == processId) {
                session.principal().requireSignal(other.user(), terminates);
                return true;
            }
        }
        return false;
    }

    private boolean isSession(int processId, boolean isFound) {
        if (!isFound) {
            warn("PID " + processId + " is not a PostgreSQL backend process");
        }
        return isFound;
    }

    private void warn(String message) {
        session.notice(new Notice("WARNING", "01000", message, null, null));
    }

    @Override
    public LockCalls locks() {
        return new AdvisoryLocks(
                services.locks(), transactions.locks(), schema.databaseOid(), this::warn);
    }

    @Override
    public CatalogLookup catalog() {
        return this;
    }

    @Override
    public @Nullable SqlType typeByOid(int oid) {
        TypeDescriptor made = schema.type(oid);
        // A domain is shown under its own name.
        return made == null
                ? schema.typeByOid(oid)
                : SqlType.enumOf(oid, made.name(), (int) made.arrayOid());
    }

    @Override
    public @Nullable String currentSchema() {
        List<String> path = searchPath(false);
        return path.isEmpty() ? null : path.getFirst();
    }

    @Override
    public long nextSequenceValue(long sequenceOid) {
        requireEither(Right.USAGE, Right.UPDATE, sequenceOid);
        return nextIdentityValue(sequenceOid);
    }

    @Override
    public long nextIdentityValue(long sequenceOid) {
        requireWritable("nextval()", sequenceOid);
        long value = sequences.next(sequence(sequenceOid));
        Transaction running = alone == null ? transactions.current() : alone;
        if (running != null) {
            running.dependOn(services.sequences().loggedAt());
        }
        drawn.put(sequenceOid, value);
        lastDrawn = sequenceOid;
        return value;
    }

    @Override
    public long currentSequenceValue(long sequenceOid) {
        requireEither(Right.USAGE, Right.SELECT, sequenceOid);
        Long value = drawn.get(sequenceOid);
        if (value == null) {
            throw new QuorateException(
                    ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    "currval of sequence \""
                            + sequence(sequenceOid).name()
                            + "\" is not yet defined in this session");
        }
        return value;
    }

    @Override
    public void setSequenceValue(long sequenceOid, long value, boolean called) {
        session.principal().require(Right.UPDATE, Securable.of(sequence(sequenceOid)));
        requireWritable("setval()", sequenceOid);
        sequences.set(sequence(sequenceOid), value, called);
        if (called) {
            drawn.put(sequenceOid, value);
        }
    }

    @Override
    public long lastSequenceValue() {
        if (lastDrawn == 0) {
            throw new QuorateException(
                    ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    "lastval is not yet defined in this session");
        }
        return currentSequenceValue(lastDrawn);
    }

    @Override
    public @Nullable Object describe(String function, @Nullable Object[] arguments) {
        if (function.equals("quorate_txn_status")) {
            return outcomeOf(String.valueOf(arguments[0]));
        }
        if (function.equals("pg_export_snapshot")) {
            return new Snapshots(session, services, transactions)
                    .export(alone == null ? transactions.current() : alone);
        }
        if (function.equals("pg_stat_statements_reset")) {
            StatementsView.reset(services.monitor(), session.principal(), arguments);
            return "";
        }
        if (function.equals("quorate_read_lag")) {
            return new Interval(0, 0, transactions.readLagNanos() / 1_000);
        }
        if (function.equals("pg_sequence_last_value") && arguments[0] instanceof Long oid) {
            requireEither(Right.USAGE, Right.SELECT, oid);
            SequencePosition at = services.sequences().position(sequence(oid));
            return at.called() ? (Long) at.value() : null;
        }
        if (PrivilegeFunctions.answers(function)) {
            return new PrivilegeFunctions(
                            schema,
                            services.catalogFunctions().names(schema, session.searchPath()),
                            session.principal())
                    .call(function, arguments);
        }
        if (RelationSizes.answers(function)) {
            return new RelationSizes(services.regions(), schema, session.principal())
                    .call(function, arguments);
        }
        return services.catalogFunctions()
                .call(function, arguments, schema, session.searchPath(), session.format());
    }

    /// What became of a transaction whose commit ended in 08007.
    private String outcomeOf(String token) {
        return switch (services.transactions().outcome(token, services.locks()::isRunning)) {
            case COMMITTED -> "committed";
            case ABORTED -> "aborted";
            case IN_PROGRESS -> "in progress";
        };
    }

    private void requireEither(Right one, Right other, long sequenceOid) {
        Securable sequence = Securable.of(sequence(sequenceOid));
        if (!session.principal().has(one, sequence)) {
            session.principal().require(other, sequence);
        }
    }

    private void requireWritable(String function, long sequenceOid) {
        if (transactions.isReadOnly() && !Schema.isTemporary(sequence(sequenceOid).schema())) {
            throw new QuorateException(
                    ErrorCode.READ_ONLY_SQL_TRANSACTION,
                    "cannot execute " + function + " in a read-only transaction");
        }
    }

    private SequenceDescriptor sequence(long oid) {
        SequenceDescriptor sequence = schema.sequence(oid);
        if (sequence == null) {
            throw new QuorateException(
                    ErrorCode.WRONG_OBJECT_TYPE, "the object " + oid + " is not a sequence");
        }
        return sequence;
    }
}
