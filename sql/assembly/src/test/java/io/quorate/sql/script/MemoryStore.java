package io.quorate.sql.script;

import com.sun.management.ThreadMXBean;
import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RowPrograms;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.query.WithoutLocks;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.DuplicateError;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.OldTransaction;
import io.quorate.txn.api.OldTransactionManager;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.Transaction.Effort;
import io.quorate.txn.internal.Transaction.LatestRow;
import io.quorate.txn.internal.Transaction.LockedRow;
import io.quorate.txn.internal.Transaction.Nesting;
import io.quorate.txn.internal.Transaction.Piece;
import io.quorate.txn.internal.Transaction.Program;
import io.quorate.txn.internal.Transaction.ProgramCursor;
import io.quorate.txn.internal.Transaction.RowCursor;
import io.quorate.txn.internal.Transaction.View;
import io.quorate.txn.internal.TransactionManager.Outcome;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Transactions over one sorted map: each sees what is committed and its own writes, and nothing ever
/// conflicts.
public final class MemoryStore implements OldTransactionManager {
    /// So small that most tables take several.
    private static final int PROGRAM_ROWS = 5;

    private static final RowPrograms PROGRAMS = QuorateSql.programs();

    // Another map after each commit: cursors read on in the one they began with.
    private volatile NavigableMap<ByteSlice, ByteSlice> committed = new TreeMap<>();
    private long clock = 1000;
    private long copiedBytes;
    private final ThreadLocal<LongAdder> reads = ThreadLocal.withInitial(LongAdder::new);

    /// How many keys and ranges this thread has asked for, with or without rows.
    public long reads() {
        return reads.get().sum();
    }

    /// What this thread has allocated, without the copies of the whole map that commits make here.
    synchronized long allocatedOutsideBytes() {
        return allocatedBytes() - copiedBytes;
    }

    private static long allocatedBytes() {
        return ((ThreadMXBean) ManagementFactory.getThreadMXBean())
                .getCurrentThreadAllocatedBytes();
    }

    synchronized Timestamp tick() {
        clock += 2;
        return new Timestamp(clock);
    }

    synchronized Timestamp now() {
        return new Timestamp(clock);
    }

    @Override
    public OldTransaction begin(TransactionOptions options) {
        return new MemoryTransaction(
                tick(), options.autocommit() || options.lockMode() == LockMode.OPTIMISTIC);
    }

    @Override
    public OldTransaction readAt(Timestamp snapshot) {
        return new MemoryTransaction(snapshot, true);
    }

    @Override
    public Outcome outcome(String token) {
        return Outcome.COMMITTED;
    }

    private final class MemoryTransaction implements Transaction.Wrapper {
        private final Timestamp start;
        private final boolean isOptimistic;
        // Empty for a deleted key.
        private TreeMap<ByteSlice, Optional<ByteSlice>> writes = new TreeMap<>();
        private TreeMap<ByteSlice, Optional<ByteSlice>> atStatement = new TreeMap<>();

        /// What the statements inside the running one have written.
        private Map<ByteSlice, Optional<ByteSlice>> nested = new TreeMap<>();

        /// What reads see in place of `writes`, if anything.
        private @Nullable TreeMap<ByteSlice, Optional<ByteSlice>> earlier;

        private final List<TreeMap<ByteSlice, Optional<ByteSlice>>> marks = new ArrayList<>();

        /// Keys that must still not exist at the commit.
        private final Map<ByteSlice, Supplier<QuorateException>> inserted = new TreeMap<>();

        MemoryTransaction(Timestamp start, boolean isOptimistic) {
            this.start = start;
            this.isOptimistic = isOptimistic;
        }

        @Override
        public Timestamp start() {
            return start;
        }

        @Override
        public Timestamp readTimestamp() {
            return start;
        }

        @Override
        public void beginStatement() {
            atStatement = new TreeMap<>(writes);
            nested = new TreeMap<>();
        }

        @Override
        public <T> T beforeStatement(Supplier<T> read) {
            TreeMap<ByteSlice, Optional<ByteSlice>> outer = earlier;
            earlier = atStatement;
            try {
                return read.get();
            } finally {
                earlier = outer;
            }
        }

        @Override
        public Transaction unwrap() {
            return new Internal();
        }

        /// Adds nested statements.
        private final class Internal extends WithoutLocks {
            Internal() {
                super(MemoryTransaction.this);
            }

            /// Hides nothing from the suspended statement: simulations test that.
            @Override
            public Runnable nest(Nesting nesting) {
                TreeMap<ByteSlice, Optional<ByteSlice>> outer = atStatement;
                TreeMap<ByteSlice, Optional<ByteSlice>> outerEarlier = earlier;
                earlier = nesting == Nesting.SAME_VIEW ? atStatement : null;
                Map<ByteSlice, Optional<ByteSlice>> outerNested = nested;
                Map<ByteSlice, Optional<ByteSlice>> before =
                        nesting == Nesting.SAME_VIEW ? null : new TreeMap<>(writes);
                nested = new TreeMap<>();
                return () -> {
                    nested = outerNested;
                    if (before != null) {
                        writes.forEach((key, value) -> {
                            if (!value.equals(before.get(key))) {
                                outerNested.put(key, value);
                            }
                        });
                    }
                    atStatement = outer;
                    earlier = outerEarlier;
                };
            }

            @Override
            public <T extends @Nullable Object> T atLatest(Supplier<T> check) {
                TreeMap<ByteSlice, Optional<ByteSlice>> outer = earlier;
                earlier = null;
                try {
                    return check.get();
                } finally {
                    earlier = outer;
                }
            }

            @Override
            public void showNestedWrites() {
                earlier = null;
            }

            @Override
            public boolean isWrittenByNested(ByteSlice key) {
                return nested.containsKey(key) && nested.get(key).equals(writes.get(key));
            }

            @Override
            public int savepointCount() {
                return marks.size();
            }

            @Override
            public void keepSavepoints(int count) {
                marks.subList(Math.min(count, marks.size()), marks.size()).clear();
            }
        }

        private TreeMap<ByteSlice, Optional<ByteSlice>> shown() {
            return earlier == null ? writes : earlier;
        }

        @Override
        public View view() {
            TreeMap<ByteSlice, Optional<ByteSlice>> pinned = new TreeMap<>(shown());
            return new View() {
                @Override
                public void read(Runnable action) {
                    TreeMap<ByteSlice, Optional<ByteSlice>> outer = earlier;
                    earlier = pinned;
                    try {
                        action.run();
                    } finally {
                        earlier = outer;
                    }
                }

                @Override
                public LatestRow lock(ByteSlice key, WaitPolicy wait) {
                    return new LatestRow(Check.present(get(key), "the view has the row"), false);
                }
            };
        }

        @Override
        public void restartStatement() {
            writes = new TreeMap<>(atStatement);
            nested = new TreeMap<>();
        }

        @Override
        public @Nullable ByteSlice get(ByteSlice key) {
            reads.get().increment();
            Optional<ByteSlice> own = shown().get(key);
            return own == null ? committed.get(key) : own.orElse(null);
        }

        @Override
        public Map<ByteSlice, ByteSlice> getAll(List<ByteSlice> keys) {
            Map<ByteSlice, ByteSlice> found = new LinkedHashMap<>();
            for (ByteSlice key : keys) {
                ByteSlice value = get(key);
                if (value != null) {
                    found.put(key, value);
                }
            }
            return found;
        }

        @Override
        public RowCursor scan(KeyRange range, boolean reverse, int expectedRows) {
            reads.get().increment();
            NavigableMap<ByteSlice, ByteSlice> part = seen(range);
            Iterator<Map.Entry<ByteSlice, ByteSlice>> entries =
                    (reverse ? part.descendingMap() : part).entrySet().iterator();
            return new RowCursor() {
                @Override
                public @Nullable KeyValue next() {
                    if (!entries.hasNext()) {
                        return null;
                    }
                    Map.Entry<ByteSlice, ByteSlice> entry = entries.next();
                    return new KeyValue(entry.getKey(), entry.getValue());
                }

                @Override
                public void close() {}
            };
        }

        @Override
        public @Nullable ProgramCursor run(List<KeyRange> ranges, Program program) {
            for (KeyRange range : ranges) {
                if (writes.keySet().stream().anyMatch(range::contains)) {
                    return null;
                }
            }
            List<Piece> pieces = new ArrayList<>();
            for (KeyRange range : ranges) {
                try (RowCursor rows = scan(range, false, 0)) {
                    run(rows, range, program.code(), pieces);
                }
            }
            Iterator<Piece> left = pieces.iterator();
            return new ProgramCursor() {
                @Override
                public @Nullable Piece next() {
                    return left.hasNext() ? left.next() : null;
                }

                @Override
                public Effort effort() {
                    return new Effort(1, pieces.size(), 0);
                }

                @Override
                public void close() {}
            };
        }

        private static void run(
                RowCursor rows, KeyRange range, ByteSlice program, List<Piece> pieces) {
            ByteSlice start = range.start();
            KeyValue row = rows.next();
            do {
                RowPrograms.Run run = PROGRAMS.start(program);
                run.beginMemo();
                ByteSlice last = start;
                boolean wantsMore = true;
                for (int i = 0; i < PROGRAM_ROWS && row != null && wantsMore; i++) {
                    last = row.key();
                    wantsMore = run.take(run.readsKeys() ? last : ByteSlice.EMPTY, row.value());
                    row = rows.next();
                }
                ByteSlice end = row == null ? range.end() : last.successor();
                RowPrograms.Memo memo = wantsMore ? run.memo(null) : null;
                ByteSlice result = run.result();
                if (memo != null) {
                    Check.that(
                            recalled(program, memo).equals(result),
                            "a memo is as good as its rows");
                }
                pieces.add(new Piece(new KeyRange(start, end), result));
                start = last.successor();
            } while (row != null);
        }

        private static ByteSlice recalled(ByteSlice program, RowPrograms.Memo memo) {
            RowPrograms.Run run = PROGRAMS.start(program);
            run.recall(memo);
            return run.result();
        }

        private static <V> NavigableMap<ByteSlice, V> within(
                NavigableMap<ByteSlice, V> all, KeyRange range) {
            NavigableMap<ByteSlice, V> tail = all.tailMap(range.start(), true);
            ByteSlice end = range.end();
            return end == null ? tail : tail.headMap(end, false);
        }

        private NavigableMap<ByteSlice, ByteSlice> seen(KeyRange range) {
            return merged(within(committed, range), within(shown(), range));
        }

        private static NavigableMap<ByteSlice, ByteSlice> merged(
                NavigableMap<ByteSlice, ByteSlice> rows,
                Map<ByteSlice, Optional<ByteSlice>> changes) {
            if (changes.isEmpty()) {
                return rows;
            }
            TreeMap<ByteSlice, ByteSlice> merged = new TreeMap<>(rows);
            changes.forEach((key, value) -> {
                if (value.isPresent()) {
                    merged.put(key, value.get());
                } else {
                    merged.remove(key);
                }
            });
            return merged;
        }

        @Override
        public List<LockedRow> lock(List<ByteSlice> keys, WaitPolicy wait) {
            return keys.stream().map(key -> new LockedRow(false, get(key))).toList();
        }

        @Override
        public boolean isOptimistic() {
            return isOptimistic;
        }

        @Override
        public @Nullable ByteSlice lockNewest(ByteSlice key) {
            return get(key);
        }

        @Override
        public void put(ByteSlice key, ByteSlice value) {
            writes.put(key, Optional.of(value));
        }

        @Override
        public void insert(ByteSlice key, ByteSlice value, DuplicateError duplicate) {
            if (get(key) != null) {
                throw duplicate.of(key, value);
            }
            if (committed.get(key) == null) {
                inserted.put(key, () -> duplicate.of(key, value));
            }
            put(key, value);
        }

        @Override
        public void delete(ByteSlice key) {
            writes.put(key, Optional.empty());
        }

        @Override
        public void endStatement() {}

        @Override
        public int savepoint() {
            marks.add(new TreeMap<>(writes));
            return marks.size() - 1;
        }

        @Override
        public void rollbackTo(int savepoint) {
            writes = new TreeMap<>(marks.get(savepoint));
            marks.subList(savepoint + 1, marks.size()).clear();
        }

        @Override
        public boolean hasWrites() {
            return !writes.isEmpty();
        }

        @Override
        public long requestBytes() {
            return 100L * writes.size();
        }

        @Override
        public boolean hasTouched(KeyRange range) {
            return writes.keySet().stream().anyMatch(range::contains);
        }

        @Override
        public Timestamp commit(Supplier<Timestamp> maxCommit) {
            var _ = maxCommit.get();
            synchronized (MemoryStore.this) {
                inserted.forEach((key, duplicate) -> {
                    if (committed.containsKey(key) && writes.containsKey(key)) {
                        throw duplicate.get();
                    }
                });
                long before = allocatedBytes();
                committed = merged(committed, writes);
                copiedBytes += allocatedBytes() - before;
                return tick();
            }
        }

        @Override
        public void rollback() {
            writes.clear();
        }
    }
}
