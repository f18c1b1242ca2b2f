package io.quorate.sql.sequence;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.RowLock;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.part.SequencePosition;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.TransactionManager;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Reads and writes the counters of sequences, each time in a transaction of its own.
public final class CounterStore {
    private static final ByteSlice PREFIX = ByteSlice.utf8("mq");
    private static final int TRIES = 20;
    private static final TransactionOptions OPTIONS =
            new TransactionOptions(Isolation.READ_COMMITTED, LockMode.OPTIMISTIC, false, false, 0);

    private final TransactionManager transactions;
    private final AtomicLong newestWrite = new AtomicLong();

    /// @param counter null if the sequence was never used
    record Reading(@Nullable Counter counter, Timestamp at) {}

    public CounterStore(TransactionManager transactions) {
        this.transactions = transactions;
    }

    /// A catalog row as another cluster may take it over: a counter loses its owner, and keeps what that had logged ahead.
    public static ByteSlice withoutOwner(ByteSlice key, ByteSlice value) {
        return key.startsWith(PREFIX) ? Counter.decode(value).withOwner(null).encode() : value;
    }

    /// Where a sequence stood in a snapshot or a backup, with what its owner had logged ahead.
    ///
    /// @param rows gives the catalog's rows of that time
    public static SequencePosition positionIn(
            Function<ByteSlice, @Nullable ByteSlice> rows, SequenceDescriptor sequence) {
        ByteSlice stored = rows.apply(key(sequence.counter()));
        if (stored == null) {
            return new SequencePosition(sequence.first(), false);
        }
        Counter counter = Counter.decode(stored);
        return new SequencePosition(counter.value(), counter.called());
    }

    /// Starts a new counter at a position, as part of the transaction that creates it.
    public static void start(
            Transaction transaction, SequenceDescriptor sequence, SequencePosition at) {
        if (at.called() || at.value() != sequence.first()) {
            put(transaction, sequence.counter(), new Counter(at.value(), at.called(), null));
        }
    }

    /// Sets the last values of a standby's sequences, as part of a transaction. A sequence in use is never set back, since the
    /// transaction may overlap the standby's promotion.
    public static void overwrite(
            Transaction transaction, Map<SequenceDescriptor, Long> lastValues) {
        Function<ByteSlice, @Nullable ByteSlice> rows = rowsOf(transaction, lastValues.keySet());
        lastValues.forEach((sequence, lastValue) -> {
            Counter wanted = new Counter(lastValue, true, null);
            if (!wanted.encode().equals(rows.apply(key(sequence.counter())))) {
                overwrite(transaction, sequence, wanted);
            }
        });
    }

    private static void overwrite(
            Transaction transaction, SequenceDescriptor sequence, Counter wanted) {
        long lastValue = wanted.value();
        ByteSlice stored =
                transaction.statement().lockNewest(key(sequence.counter()), RowLock.UPDATE);
        Counter found = stored == null ? null : Counter.decode(stored);
        if (found == null
                || found.owner() == null
                || (sequence.increment() > 0
                        ? lastValue > found.value()
                        : lastValue < found.value())) {
            put(transaction, sequence.counter(), wanted);
        }
    }

    /// Returns where the sequences stand, with what their owners have logged ahead.
    List<SequencePosition> positionsOf(List<SequenceDescriptor> sequences) {
        Transaction transaction = transactions.begin(OPTIONS);
        try {
            Function<ByteSlice, @Nullable ByteSlice> rows = rowsOf(transaction, sequences);
            return sequences.stream().map(sequence -> positionIn(rows, sequence)).toList();
        } finally {
            transaction.rollback();
        }
    }

    /// Reads the counters of the sequences together.
    private static Function<ByteSlice, @Nullable ByteSlice> rowsOf(
            Transaction transaction, Collection<SequenceDescriptor> sequences) {
        List<ByteSlice> keys = sequences.stream().map(each -> key(each.counter())).toList();
        return transaction.statement().get(keys)::get;
    }

    /// Not before any write of a counter that this node has made or heard of.
    Timestamp newestWrite() {
        return new Timestamp(newestWrite.get());
    }

    void noteWrite(Timestamp commit) {
        newestWrite.accumulateAndGet(commit.value(), Math::max);
    }

    /// Deletes a counter that no committed sequence has any more.
    public void delete(long oid) {
        setIf(oid, _ -> true, null);
    }

    Reading read(long oid) {
        Transaction transaction = transactions.begin(OPTIONS);
        try {
            return new Reading(get(transaction, oid), transaction.start());
        } finally {
            transaction.rollback();
        }
    }

    /// True if the counter is `wanted` now; false if it has become something else.
    boolean compareAndSet(long oid, @Nullable Counter expected, @Nullable Counter wanted) {
        return setIf(oid, found -> Objects.equals(found, expected), wanted);
    }

    private boolean setIf(
            long oid, Predicate<@Nullable Counter> isExpected, @Nullable Counter wanted) {
        for (int attempt = 1; ; attempt++) {
            Transaction transaction = transactions.begin(OPTIONS);
            try {
                Counter found = get(transaction, oid);
                if (Objects.equals(found, wanted)) {
                    noteWrite(transaction.start());
                    return true;
                }
                if (!isExpected.test(found)) {
                    return false;
                }
                if (wanted == null) {
                    transaction.statement().delete(key(oid));
                } else {
                    put(transaction, oid, wanted);
                }
                noteWrite(transaction.commit(Timestamp.MAX));
                return true;
            } catch (QuorateException error) {
                // After an unknown outcome the next attempt sees the write or conflicts with it.
                if (error.code() != ErrorCode.SERIALIZATION_FAILURE
                        && error.code() != ErrorCode.TRANSACTION_RESOLUTION_UNKNOWN) {
                    throw error;
                }
                Cancellation.check();
                if (attempt == TRIES) {
                    throw new QuorateException(
                            ErrorCode.SERIALIZATION_FAILURE,
                            "could not update the counter of sequence " + oid,
                            error);
                }
            } finally {
                transaction.rollback();
            }
        }
    }

    static void put(Transaction transaction, long oid, Counter counter) {
        transaction.statement().put(key(oid), counter.encode());
    }

    private static @Nullable Counter get(Transaction transaction, long oid) {
        ByteSlice stored = transaction.statement().get(key(oid));
        return stored == null ? null : Counter.decode(stored);
    }

    private static ByteSlice key(long oid) {
        ByteWriter out = new ByteWriter(10);
        out.putRaw(PREFIX);
        out.putLong(oid);
        return out.toSlice();
    }
}
