package io.quorate.sql.changelog;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.StatementMemory;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.TransactionManager;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A committed transaction in the log, with a cursor over its entries. For one thread.
public final class LoggedTransaction {
    private static final int CHUNKS_PER_READ = 16;

    private final TransactionManager transactions;
    private final Head head;
    private final Timestamp commit;
    private final long firstLsn;
    private final long commitLsn;

    /// Fetched and not read yet.
    private final Deque<ByteSlice> fetched = new ArrayDeque<>(1);

    /// The tail counts as the last one.
    private int nextChunk;

    private long changesRead;

    LoggedTransaction(
            TransactionManager transactions,
            Head head,
            Timestamp commit,
            long firstLsn,
            long commitLsn) {
        this.transactions = transactions;
        this.head = head;
        this.commit = commit;
        this.firstLsn = firstLsn;
        this.commitLsn = commitLsn;
    }

    public Timestamp start() {
        return head.start();
    }

    public Timestamp id() {
        return head.id();
    }

    public Timestamp commit() {
        return commit;
    }

    public long commitLsn() {
        return commitLsn;
    }

    /// A consumer that has the transaction confirms this position.
    public long endLsn() {
        return commitLsn + 1;
    }

    /// The position of the change that [#next] returned last. Where there are too few, they are used again from the first
    /// on: a consumer that looks for the one it stopped at then repeats changes, and skips none.
    public long changeLsn() {
        return firstLsn + (changesRead - 1) % (commitLsn - firstLsn);
    }

    /// Null after the last.
    public @Nullable Entry next() {
        if (changesRead == head.changes()) {
            return null;
        }
        int length = new ByteReader(take(Integer.BYTES)).getInt();
        // The entry, and a value that is decoded from it.
        StatementMemory.need(2L * length);
        Entry entry = Entry.read(new ByteReader(take(length)));
        if (!(entry instanceof Entry.Described)) {
            changesRead++;
        }
        return entry;
    }

    private ByteSlice take(int length) {
        ByteSlice first = takeUpTo(length);
        if (first.length() == length) {
            return first;
        }
        ByteWriter joined = new ByteWriter(length);
        joined.putRaw(first);
        while (joined.length() < length) {
            joined.putRaw(takeUpTo(length - joined.length()));
        }
        return joined.intoSlice();
    }

    private ByteSlice takeUpTo(int length) {
        if (fetched.isEmpty()) {
            fetch();
        }
        ByteSlice first = fetched.removeFirst();
        if (first.length() <= length) {
            return first;
        }
        fetched.addFirst(first.slice(length));
        return first.slice(0, length);
    }

    private void fetch() {
        if (nextChunk > head.chunks()) {
            throw incomplete();
        }
        if (nextChunk == head.chunks()) {
            fetched.add(head.tail());
            nextChunk++;
            return;
        }
        List<ByteSlice> keys =
                IntStream.range(nextChunk, Math.min(head.chunks(), nextChunk + CHUNKS_PER_READ))
                        .mapToObj(number -> LogKeys.chunk(head.start(), number))
                        .toList();
        Transaction reader = transactions.readAt(Timestamp.of(Lsn.millisOfCommit(commit) + 1, 0));
        try {
            Map<ByteSlice, ByteSlice> found = reader.statement().get(keys);
            for (ByteSlice key : keys) {
                ByteSlice chunk = found.get(key);
                if (chunk == null) {
                    throw incomplete();
                }
                fetched.add(chunk);
            }
            nextChunk += keys.size();
        } finally {
            reader.rollback();
        }
    }

    private QuorateException incomplete() {
        return new QuorateException(
                ErrorCode.DATA_CORRUPTED,
                "the logged changes of transaction " + head.start().value() + " are incomplete");
    }
}
