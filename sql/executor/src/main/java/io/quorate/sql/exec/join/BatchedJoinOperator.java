package io.quorate.sql.exec.join;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.GroupKey;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.exec.runtime.RowArrays;
import io.quorate.sql.exec.spill.Account;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.value.HeapSize;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Runs its right side once for each batch of left rows, with their distinct keys, and joins the two by a hash table.
/// The output keeps the order of the left input.
///
/// It never spills. A batch whose matches exceed the memory for them is repeated in smaller ones, and the matches of a
/// single row are streamed.
///
/// A join with a system view differs, because searches compute their rows while the whole view is cached. Once it has many keys, or
/// a batch does not fit, a [HashJoinOperator] joins the remaining left rows with the whole view.
public final class BatchedJoinOperator implements Operator {
    private static final int FIRST_BATCH_ROWS = 256;

    /// Of the left rows of a batch.
    private static final long BATCH_BYTES_MAX = 1 << 20;

    /// A system view is searched for this many keys, or for one in [#TABLES_PER_VIEW_KEY] tables if that is more.
    private static final int VIEW_KEYS_MIN = 200;

    private static final int TABLES_PER_VIEW_KEY = 16;

    private final PlanNode.BatchedJoin node;
    private final Frame frame;
    private final Operator left;
    private final Evaluator[] leftKeys;
    private final Evaluator[] rightKeys;
    private final SqlType[] types;
    private final boolean needsOneMatch;

    /// Left rows that were read and have not had their turn. The first `batched` have their matches in `matches`.
    private final Deque<LeftRow> waiting = new ArrayDeque<>();

    private final Map<GroupKey, List<@Nullable Object[]>> matches = new LinkedHashMap<>();
    private @Nullable Account memory;
    private int batched;
    private long waitingBytes;
    private int batchRows = FIRST_BATCH_ROWS;
    private long leftRowCount;
    private boolean leftDone;
    private boolean reusesRows;

    /// 0 if unknown.
    private int expectedRows;

    private @Nullable Object @Nullable [] current;
    private Iterator<@Nullable Object[]> held = Collections.emptyIterator();
    private boolean matched;
    private @Nullable Frame invocation;
    private @Nullable Operator right;

    /// The sum of the distinct keys of each batch.
    private long keyCount;

    /// Null until it takes over.
    private @Nullable Operator hashJoin;

    /// @param key null if it has a NULL
    private record LeftRow(@Nullable Object[] row, @Nullable GroupKey key, long bytes) {}

    /// What an invocation of the right side keeps in its frame.
    private record Keys(Collection<GroupKey> all) {}

    public BatchedJoinOperator(PlanNode.BatchedJoin node, Frame frame) {
        this.node = node;
        this.frame = frame;
        this.left = frame.operator(node.left());
        this.leftKeys = frame.evaluators(node.leftKeys());
        this.rightKeys = frame.evaluators(node.rightKeys());
        this.types = GroupKey.types(node.keyTypes());
        this.needsOneMatch = node.kind() == JoinKind.SEMI || node.kind() == JoinKind.ANTI;
    }

    @Override
    public void expect(int rows) {
        expectedRows = rows;
        double matchesPerRow = Math.max(1, node.rows() / node.left().rows());
        int leftRows = Math.max(1, (int) Math.ceil(rows / matchesPerRow));
        left.expect(leftRows);
        batchRows = Math.min(leftRows, FIRST_BATCH_ROWS);
    }

    @Override
    public void reuseRows() {
        reusesRows = true;
    }

    @Override
    public void open() {
        memory = frame.run().workspace().spillable();
        left.open();
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        while (hashJoin == null && (current != null || advance())) {
            @Nullable Object[] row = nextOf(Check.present(current, "a left row has its turn"));
            if (row != null) {
                return row;
            }
        }
        return hashJoin == null ? null : hashJoin.next();
    }

    /// The next result for a left row. Clears `current` when the row has no more.
    private @Nullable Object @Nullable [] nextOf(@Nullable Object[] row) {
        @Nullable Object[] both = nextPair(row);
        matched |= both != null;
        if (both == null || needsOneMatch) {
            current = null;
            closeRight();
        }
        return switch (node.kind()) {
            case INNER -> both;
            case LEFT -> matched ? both : Arrays.copyOf(row, row.length + node.rightWidth());
            case SEMI -> matched ? row : null;
            case ANTI -> matched ? null : row;
            case RIGHT, FULL ->
                    throw Check.unreachable("a batched join keeps no rows of its right side");
        };
    }

    private @Nullable Object @Nullable [] nextPair(@Nullable Object[] row) {
        while (true) {
            Cancellation.step();
            @Nullable Object[] match =
                    right != null ? right.next() : held.hasNext() ? held.next() : null;
            if (match == null) {
                return null;
            }
            @Nullable Object[] both = Arrays.copyOf(row, row.length + node.rightWidth());
            System.arraycopy(match, 0, both, row.length, node.rightWidth());
            if (frame.passes(node.residual(), both)) {
                return both;
            }
        }
    }

    /// Gives the next left row its turn; false if there is none, or if the hash join has taken over.
    private boolean advance() {
        held = Collections.emptyIterator();
        if (batched == 0) {
            nextBatch();
        }
        LeftRow next = hashJoin == null ? waiting.poll() : null;
        if (next == null) {
            return false;
        }
        waitingBytes -= next.bytes();
        current = next.row();
        matched = false;
        GroupKey key = next.key();
        if (batched > 0) {
            batched--;
            held = matches.getOrDefault(key, List.of()).iterator();
        } else if (key != null) {
            openRight(List.of(key), needsOneMatch ? 1 : expectedRows);
        }
        return true;
    }

    /// Leaves `batched` at 0 where the next row is to be joined alone.
    private void nextBatch() {
        dropMatches();
        readLeft();
        int count = Math.min(batchRows, waiting.size());
        while (count > 1 && !tryLoad(count)) {
            dropMatches();
            if (node.wholeView() != null) {
                openHashJoin(node.wholeView());
                return;
            }
            count = Math.max(1, count / 4);
            batchRows = count;
        }
        batched = count > 1 ? count : 0;
        batchRows = Math.min(PlanNode.BatchedJoin.BATCH_ROWS_MAX, 2 * batchRows);
    }

    private void openHashJoin(PlanNode wholeView) {
        PlanNode.HashJoin join =
                new PlanNode.HashJoin(
                        node.kind(),
                        node.left(),
                        wholeView,
                        node.leftKeys(),
                        node.rightKeys(),
                        node.keyTypes(),
                        node.residual(),
                        waiting.getFirst().row().length,
                        node.rightWidth(),
                        node.rows());
        hashJoin =
                new HashJoinOperator(
                        join,
                        new RemainingLeftRows(),
                        beginRound(List.of()).operator(wholeView),
                        frame);
        if (reusesRows) {
            hashJoin.reuseRows();
        }
        hashJoin.open();
    }

    private long viewKeysMax() {
        int tables =
                Check.present(frame.context().system(), "a session reads the view")
                        .schema()
                        .objects()
                        .tables()
                        .size();
        return Math.max(VIEW_KEYS_MIN, tables / TABLES_PER_VIEW_KEY);
    }

    private void readLeft() {
        while (!leftDone && waiting.size() < batchRows && waitingBytes < BATCH_BYTES_MAX) {
            Cancellation.step();
            @Nullable Object[] row = left.next();
            if (row == null) {
                leftDone = true;
                return;
            }
            @Nullable Object[] key = Evaluator.all(leftKeys, frame, row);
            boolean mayMatch = node.numbersRows() || !GroupKey.hasNull(key);
            if (node.numbersRows()) {
                // A key is compared only by as many values as it has types.
                key = RowArrays.joined(new Object[] {leftRowCount++}, key);
            }
            long bytes = ValueSize.ofRow(row) + ValueSize.ofRow(key);
            waiting.add(new LeftRow(row, mayMatch ? new GroupKey(types, key) : null, bytes));
            waitingBytes += bytes;
        }
    }

    /// Reads the matches of the first waiting rows; false if there is no memory for them, or too many keys to search a view for.
    private boolean tryLoad(int count) {
        waiting.stream()
                .limit(count)
                .map(LeftRow::key)
                .filter(Objects::nonNull)
                .forEach(key -> matches.putIfAbsent(key, new ArrayList<>()));
        if (matches.isEmpty()) {
            return true;
        }
        keyCount += matches.size();
        if (node.wholeView() != null && keyCount > viewKeysMax()) {
            return false;
        }
        Account account = Check.present(memory, "an operator is open");
        boolean firstSuffices = needsOneMatch && node.residual() == null;
        int unmatchedKeys = matches.size();
        Operator rows = openRight(matches.keySet(), 0);
        try {
            while (unmatchedKeys > 0 || !firstSuffices) {
                Cancellation.step();
                @Nullable Object[] row = rows.next();
                if (row == null) {
                    break;
                }
                GroupKey key = new GroupKey(types, Evaluator.all(rightKeys, frame, row));
                List<@Nullable Object[]> found =
                        Check.present(matches.get(key), "the right side returns only matches");
                unmatchedKeys -= found.isEmpty() ? 1 : 0;
                if (found.isEmpty() || !firstSuffices) {
                    if (!account.tryTake(HeapSize.of(row) + HeapSize.REFERENCE)) {
                        return false;
                    }
                    found.add(row);
                }
            }
            return true;
        } finally {
            closeRight();
        }
    }

    private void dropMatches() {
        matches.clear();
        if (memory != null) {
            memory.release(memory.heldBytes());
        }
    }

    /// @param wantedRows 0 if unknown
    private Operator openRight(Collection<GroupKey> keys, int wantedRows) {
        Operator opened = beginRound(keys).operator(node.right());
        right = opened;
        if (wantedRows > 0) {
            opened.expect(wantedRows);
        }
        opened.open();
        return opened;
    }

    private Frame beginRound(Collection<GroupKey> keys) {
        Frame round = frame.nextRound();
        invocation = round;
        round.put(Keys.class, new Keys(keys));
        return round;
    }

    private void closeRight() {
        Operator running = right;
        right = null;
        if (running != null) {
            running.close();
        }
        if (invocation != null) {
            invocation.close();
            invocation = null;
        }
    }

    @Override
    public void close() {
        if (hashJoin != null) {
            hashJoin.close();
        }
        closeRight();
        left.close();
        waiting.clear();
        matches.clear();
        if (memory != null) {
            memory.close();
        }
    }

    /// The left rows that have not had their turn. The batched join opens and closes their source.
    private final class RemainingLeftRows implements Operator {
        @Override
        public void open() {}

        @Override
        public @Nullable Object @Nullable [] next() {
            if (!waiting.isEmpty()) {
                return waiting.remove().row();
            }
            return leftDone ? null : left.next();
        }

        @Override
        public void close() {}
    }

    /// Returns the keys of the running batch.
    public static final class KeysOperator implements Operator {
        private final Frame frame;
        private Iterator<GroupKey> keys = Collections.emptyIterator();

        public KeysOperator(Frame frame) {
            this.frame = frame;
        }

        @Override
        public void open() {
            keys =
                    ((Keys)
                                    Check.present(
                                            frame.find(Keys.class),
                                            "keys are read inside their join"))
                            .all()
                            .iterator();
        }

        @Override
        public @Nullable Object @Nullable [] next() {
            return keys.hasNext() ? keys.next().values() : null;
        }

        @Override
        public void close() {}
    }
}
