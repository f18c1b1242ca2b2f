package io.quorate.sql.subscription;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.ddl.lease.SchemaPin;
import io.quorate.sql.ddl.subscription.PublisherCommands;
import io.quorate.sql.ddl.subscription.SubscriptionRows;
import io.quorate.sql.exec.replica.RemoteTable;
import io.quorate.sql.session.SubscribedTable;
import io.quorate.sql.session.SubscriberSession;
import io.quorate.sql.type.datetime.DateTimes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Applies a stream. Each local transaction holds a batch of whole transactions of the publisher, and the position after them.
final class Applier {
    /// A batch stays open at least so long, which bounds the rate of commits.
    private static final long BATCH_NANOS_MIN = 25_000_000L;

    private static final long BATCH_NANOS_MAX = 500_000_000L;
    private static final long BATCH_BYTES_MAX = 8 << 20;

    private final Attempt attempt;
    private final Env env;
    private final SubscriberSession session;
    private final Receiver receiver;
    private final RetryPolicy policy;
    private final PendingChanges pending;
    private final PublisherWatch watch;
    private final SequenceFollower sequences;

    /// See [SubscriptionRows#tables].
    private final Map<Long, Long> copies;

    /// For the schema `resolvedIn`. Looked up by key only.
    private final Map<RemoteTable, SubscribedTable> targets = new HashMap<>();

    private @Nullable Schema resolvedIn;
    private @Nullable List<String> storedUnfollowed;
    private long position;
    private long sourceMicros;

    /// The commit position of the publisher's current transaction; 0 between transactions.
    private long lsn;

    private @Nullable Batch batch;

    private static final class Batch {
        private long startNanos;
        private long bytes;
        private int transactions;

        /// The end of its last transaction.
        private long rowsUntil;

        /// A TRUNCATE blocks other writers, so its batch takes no further transaction.
        private boolean truncates;
    }

    Applier(
            Attempt attempt,
            SubscriberSession session,
            Receiver receiver,
            SequenceFollower sequences,
            RetryPolicy policy,
            long position) {
        this.attempt = attempt;
        this.session = session;
        this.receiver = receiver;
        this.sequences = sequences;
        this.policy = policy;
        this.position = position;
        env = attempt.env();
        copies = attempt.call(SubscriptionRows::tables);
        pending = new PendingChanges(session);
        watch = PublisherWatch.start(attempt);
    }

    /// Ends only by an error or a cancel.
    void run() {
        while (true) {
            Cancellation.check();
            for (StreamEvent event : receiver.take(BATCH_NANOS_MIN)) {
                apply(event);
                receiver.noteProgress();
            }
            if (lsn == 0
                    && batch != null
                    && receiver.isEmpty()
                    && env.clock().nanos() - batch.startNanos
                            >= Math.max(BATCH_NANOS_MIN, sequences.pauseNanos())) {
                commit();
            }
        }
    }

    private void apply(StreamEvent event) {
        switch (event) {
            case StreamEvent.Begin begin -> {
                open().transactions++;
                lsn = begin.lsn();
                policy.beginTransaction(lsn);
            }
            case StreamEvent.Row row -> {
                SubscribedTable target = targetOf(row.table());
                if (target != null) {
                    open().bytes += row.bytes();
                    pending.add(row, target);
                } else {
                    row.release().run();
                }
            }
            case StreamEvent.Truncate truncate -> truncate(truncate);
            case StreamEvent.Commit commit -> {
                lsn = 0;
                pending.endTransaction();
                open().rowsUntil = commit.end();
                advance(commit.end(), commit.micros());
            }
            case StreamEvent.Idle idle -> {
                if (lsn == 0) {
                    advance(idle.position(), idle.micros());
                }
            }
            case StreamEvent.Failure failure -> {
                // An error of the publisher may come again at the same place.
                if (lsn == 0 && batch != null) {
                    commit();
                }
                throw failure.error();
            }
        }
    }

    private void truncate(StreamEvent.Truncate truncate) {
        List<SubscribedTable> tables =
                truncate.tables().stream().map(this::targetOf).filter(Objects::nonNull).toList();
        if (!tables.isEmpty()) {
            pending.flush();
            Set<Long> followed =
                    truncate.tables().stream()
                            .map(remote ->
                                    PublisherCommands.target(
                                                    remote.schema(),
                                                    remote.name(),
                                                    session.schema())
                                            .oid())
                            .filter(copies::containsKey)
                            .collect(Collectors.toSet());
            session.truncate(tables, followed, truncate.restartsIdentity());
            open().truncates = true;
            sequences.forget();
        }
    }

    private boolean isSkipped() {
        return lsn < position || lsn == attempt.subscription().skipLsn();
    }

    /// Null if the transaction is skipped, the table is not subscribed, or its copy has the transaction.
    private @Nullable SubscribedTable targetOf(RemoteTable remote) {
        if (isSkipped()) {
            return null;
        }
        Schema schema = session.schema();
        if (schema != resolvedIn) {
            targets.clear();
            resolvedIn = schema;
        }
        SubscribedTable target =
                targets.computeIfAbsent(
                        remote,
                        _ ->
                                SubscribedTable.of(
                                        PublisherCommands.target(
                                                remote.schema(), remote.name(), schema),
                                        schema));
        Long copied = copies.get(target.oid());
        if (copied != null && copied == SubscriptionRows.UNCOPIED) {
            // It was added or restored after this attempt's copy.
            throw SchemaPin.schemaChanged();
        }
        return copied == null || lsn < copied ? null : target;
    }

    private void advance(long end, long micros) {
        Batch open = open();
        position = Math.max(position, end);
        sourceMicros = micros;
        if (open.truncates
                || open.bytes >= BATCH_BYTES_MAX
                || policy.isBatchFull()
                || env.clock().nanos() - open.startNanos >= BATCH_NANOS_MAX) {
            commit();
        }
    }

    private Batch open() {
        if (batch == null) {
            session.begin(policy.locks());
            batch = new Batch();
            batch.startNanos = env.clock().nanos();
        }
        return batch;
    }

    private void commit() {
        Map<List<String>, Long> sequenceValues = sequences.read(open().rowsUntil);
        pending.flush();
        long nowMicros = DateTimes.fromWallMillis(env.clock().wallMillis());
        long received = Math.max(position, receiver.received());
        List<String> unfollowed = watch.unfollowed();
        Map<Long, Long> missingRows = pending.takeMissingRows();
        session.commit(
                attempt.subscription().oid(),
                rows -> {
                    attempt.update(
                            rows,
                            stored -> stored.advanced(position, received, sourceMicros, nowMicros));
                    SequenceFollower.write(sequenceValues, session.schema(), rows.transaction());
                    missingRows.keySet().forEach(table -> rows.markDiverged(table, position));
                    if (unfollowed != null && !unfollowed.equals(storedUnfollowed)) {
                        rows.setUnfollowed(unfollowed);
                    }
                });
        storedUnfollowed = unfollowed;
        receiver.confirm(position);
        policy.committed();
        env.metrics()
                .counter("quorate_sql_subscription_transactions_total")
                .add(open().transactions);
        env.metrics()
                .counter("quorate_sql_subscription_missing_rows_total")
                .add(missingRows.values().stream().mapToLong(Long::longValue).sum());
        batch = null;
    }
}
