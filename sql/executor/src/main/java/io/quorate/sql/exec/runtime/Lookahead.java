package io.quorate.sql.exec.runtime;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.type.ValueSize;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Passes on the rows of an input that has no side effects, and tells the subqueries that are evaluated over a row what
/// follows it. A join may ask for the keys of all its rows. It reads ahead only when one of them asks. An error that it
/// meets there is thrown when its row's turn has come.
public final class Lookahead implements Operator {
    /// Of the rows that are read ahead, and of the arguments that are computed from them.
    private static final long BYTES_MAX = 1 << 20;

    private final Operator input;
    private final Frame frame;
    private final boolean needsWholeResult;
    private final Deque<@Nullable Object[]> ahead = new ArrayDeque<>();
    private final IdentityHashMap<Evaluator[], Invocations> invocations = new IdentityHashMap<>(2);
    private @Nullable Object @Nullable [] current;
    private long aheadBytes;
    private boolean isDrained;
    private @Nullable QuorateException failure;

    /// 0 if unknown.
    private int expectedRows;

    private long givenRows;

    /// @param needsWholeResult see [Batching#addLookaheadIfDrained]
    Lookahead(Operator input, Frame frame, boolean needsWholeResult) {
        this.needsWholeResult = needsWholeResult;
        this.input = input;
        this.frame = frame;
    }

    @Override
    public void restrict(int slot, JoinKeys keys) {
        input.restrict(slot, keys);
    }

    @Override
    public void expect(int rows) {
        expectedRows = rows;
        input.expect(rows);
    }

    @Override
    public void open() {
        input.open();
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        @Nullable Object[] row = ahead.poll();
        if (row != null) {
            aheadBytes -= ValueSize.ofRow(row);
        } else if (failure != null) {
            throw failure;
        } else if (!isDrained) {
            row = input.next();
        }
        current = row;
        givenRows++;
        frame.setLookahead(this);
        return row;
    }

    /// The series of a plan that is invoked with these arguments for each row. Null if the row is not this one's last.
    ///
    /// @param arguments without side effects
    @SuppressWarnings("ArrayEquals") // The same row, not an equal one.
    @Nullable Invocations invocationsOf(Evaluator[] arguments, @Nullable Object[] row) {
        return row != current || (needsWholeResult && frame.run().mayStopEarly())
                ? null
                : invocations.computeIfAbsent(
                        arguments, _ -> new Invocations(count -> upcoming(arguments, count)));
    }

    private List<@Nullable Object[]> upcoming(Evaluator[] arguments, int count) {
        // Under a LIMIT: the rows that are missing, or past it, as many again as were needed so
        // far.
        long wanted =
                expectedRows == 0
                        ? count
                        : Math.min(
                                count,
                                givenRows <= expectedRows ? expectedRows - givenRows : givenRows);
        readAhead(wanted);
        return valuesOf(ahead, arguments, wanted);
    }

    /// Computes expressions for the current row and all that follow. Returns null if more than
    /// `rowsMax` follow, if they take too much memory, or if one of them raises an error.
    ///
    /// @param expressions without side effects
    public @Nullable List<@Nullable Object[]> valuesOfAllRows(
            Evaluator[] expressions, long rowsMax) {
        // The rows of a later FETCH depend on the settings at that time.
        if (current == null || frame.run().mayStopEarly()) {
            return null;
        }
        List<@Nullable Object[]> rows = new ArrayList<>();
        rows.add(current);
        readAhead(rowsMax + 1);
        if (!isDrained || failure != null) {
            return null;
        }
        rows.addAll(ahead);
        List<@Nullable Object[]> values = valuesOf(rows, expressions, rows.size());
        return values.size() == rows.size() ? values : null;
    }

    private List<@Nullable Object[]> valuesOf(
            Iterable<@Nullable Object[]> rows, Evaluator[] arguments, long wanted) {
        List<@Nullable Object[]> upcoming = new ArrayList<>();
        long bytes = 0;
        for (@Nullable Object[] row : rows) {
            if (upcoming.size() == wanted || bytes >= BYTES_MAX) {
                break;
            }
            try {
                upcoming.add(Evaluator.all(arguments, frame, row));
            } catch (QuorateException _) {
                // It is raised again if the expression is evaluated for that row.
                break;
            }
            bytes += ValueSize.ofRow(upcoming.getLast());
        }
        return upcoming;
    }

    private void readAhead(long rows) {
        try {
            while (!isDrained && ahead.size() < rows && aheadBytes < BYTES_MAX) {
                Cancellation.step();
                @Nullable Object[] row = input.next();
                if (row == null) {
                    isDrained = true;
                } else {
                    ahead.add(row);
                    aheadBytes += ValueSize.ofRow(row);
                }
            }
        } catch (QuorateException error) {
            failure = error;
            isDrained = true;
        }
        // The input may have one of its own.
        frame.setLookahead(this);
    }

    @Override
    public void close() {
        current = null;
        ahead.clear();
        input.close();
    }
}
