package io.quorate.sql.exec.join;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.JoinKeys;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.exec.runtime.RowArrays;
import io.quorate.sql.exec.spill.Account;
import io.quorate.sql.exec.spill.Partitions;
import io.quorate.sql.exec.spill.RowBlocks;
import io.quorate.sql.exec.spill.RowSource;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.plan.explain.Footprint;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A join that holds its right side in memory and streams the left one past it. Which right rows may
/// match a left one is the subclass's business.
///
/// Where memory does not hold the right side, both sides go to disk, parted by hash if the subclass has
/// one, and each pair of parts is joined by itself; a part that is still too large is parted again. Where
/// that does not help (a join without a hash, a key with very many rows), the right part is held piece
/// by piece, and all left rows of the part pass by each piece.
abstract class JoinOperator implements Operator {
    /// Right rows in memory are parted again only so often.
    private static final int LEVELS_MAX = 4;

    /// Rows of both sides that can only match each other.
    ///
    /// @param level how often they were parted
    private record Pair(
            Partitions.@Nullable Part left, Partitions.@Nullable Part right, int level) {}

    private enum Phase {
        /// Left rows pass by the right ones in memory.
        MATCHING,
        /// Right rows that none matched.
        RIGHT_ALONE,
        /// Left rows that none of the pieces matched.
        LEFT_ALONE,
        NEXT_PIECE
    }

    private final PlanNode node;
    private final JoinKind kind;
    private final Operator left;
    private final Operator right;
    private final @Nullable Evaluator condition;
    private final int leftWidth;
    private final int rightWidth;
    private final Frame frame;

    /// The right rows in memory.
    private final RowBlocks held = new RowBlocks();

    /// Those of `held` that a left row matched, where somebody asks for the others.
    private final BitSet matchedRights = new BitSet();

    private final Deque<Pair> pairs = new ArrayDeque<>();
    private @Nullable Account memory;
    private @Nullable Account files;
    private int batches = 1;

    private Phase phase = Phase.MATCHING;

    /// What is joined now; null for the operators themselves.
    private @Nullable Pair pair;

    private @Nullable RowSource leftRows;

    /// Right rows of the pair that are not in memory yet; null once all are.
    private @Nullable RowSource rightRows;

    private @Nullable Object @Nullable [] firstRight;

    /// The left rows of the pair that a piece matched, by number; null where there is one piece only.
    private @Nullable BitSet matchedLefts;

    private boolean isLeftOpen;

    /// The first left row, if it was read before the right side.
    private @Nullable Object @Nullable [] peeked;

    private int leftNumber;
    private @Nullable Object @Nullable [] leftRow;

    /// The number of the next right row that may match it; -1 if there is none.
    private int candidate;

    private boolean leftMatched;
    private int unmatched;
    private boolean reusesRows;

    /// The last joined row, if nobody else keeps it.
    private @Nullable Object @Nullable [] spare;

    JoinOperator(
            PlanNode node,
            Operator left,
            Operator right,
            JoinKind kind,
            @Nullable Scalar condition,
            int leftWidth,
            int rightWidth,
            Frame frame) {
        this.node = node;
        this.kind = kind;
        this.left = left;
        this.right = right;
        this.condition = frame.optionalEvaluator(condition);
        this.leftWidth = leftWidth;
        this.rightWidth = rightWidth;
        this.frame = frame;
    }

    /// Takes a right row in.
    ///
    /// @param number of the row: how many came before it
    abstract void index(int number, @Nullable Object[] row);

    /// What [#index] needs in memory for a row.
    abstract long indexBytes();

    /// Forgets all right rows.
    abstract void clearIndex();

    /// The number of the first right row that may match, in the order they came; -1 if there is none.
    abstract int candidates(@Nullable Object[] row);

    /// The next after one that [#candidates] began with; -1 if there is none.
    abstract int following(int number);

    /// How many right rows are in memory.
    final int held() {
        return held.size();
    }

    /// The same for rows that may match; always 0 where any two may.
    abstract int hashOfLeft(@Nullable Object[] row);

    abstract int hashOfRight(@Nullable Object[] row);

    abstract boolean hasHash();

    /// Has [#hashOfRight] collect the keys of the rows that spill, until [#restrictLeft].
    void collectSpilledKeys() {}

    /// Gives the left side the keys of all right rows, which are in memory or have been collected.
    void restrictLeft(Operator left) {}

    /// No row may come of this that would not come otherwise, not even one that is dropped later: what is
    /// computed of it might fail. So the side that is restricted must not leave rows of the other one alone.
    @Override
    public void restrict(int slot, JoinKeys keys) {
        if (slot < leftWidth && kind != JoinKind.RIGHT && kind != JoinKind.FULL) {
            left.restrict(slot, keys);
        } else if (slot >= leftWidth && (kind == JoinKind.INNER || kind == JoinKind.RIGHT)) {
            right.restrict(slot - leftWidth, keys);
        }
    }

    @Override
    public void reuseRows() {
        reusesRows = true;
    }

    @Override
    public void open() {
        // Those two return the left rows themselves.
        if (reusesRows || (kind != JoinKind.SEMI && kind != JoinKind.ANTI)) {
            left.reuseRows();
        }
        memory = frame.run().workspace().spillable();
        if (peeksLeft()) {
            openLeft();
            peeked = left.next();
            if (peeked == null) {
                phase = Phase.NEXT_PIECE;
                return;
            }
        }
        right.open();
        try {
            @Nullable Object[] row = hold(right::next);
            if (row != null) {
                part(row);
            }
        } finally {
            right.close();
        }
        if (files != null) {
            return;
        }
        if (keepsLeft()) {
            openLeft();
        } else if (held.isEmpty()) {
            phase = Phase.NEXT_PIECE;
        } else if (!isLeftOpen) {
            restrictLeft(left);
            openLeft();
        }
    }

    /// Whether to read a left row first, so that an empty left side spares the right one. The left
    /// side then gets no runtime filter, which matters only if it is the larger one.
    private boolean peeksLeft() {
        return kind == JoinKind.LEFT
                || kind == JoinKind.ANTI
                || (kind == JoinKind.SEMI
                        && node.inputs().getFirst().rows() < node.inputs().getLast().rows());
    }

    private void openLeft() {
        if (!isLeftOpen) {
            isLeftOpen = true;
            left.open();
        }
    }

    private @Nullable Object @Nullable [] pullLeft() {
        @Nullable Object[] row = peeked;
        peeked = null;
        return row != null ? row : left.next();
    }

    /// Whether the rows come in the order of the left side. Known after [#open].
    final boolean keepsOrder() {
        return files == null && !keepsRight();
    }

    /// Passes a hint of [Operator#expect] to the left side.
    final void expectLeft(int rows) {
        left.expect(rows);
    }

    private interface Rows {
        @Nullable Object @Nullable [] next();
    }

    /// Takes right rows into memory; answers the first for which there is no room.
    private @Nullable Object @Nullable [] hold(Rows rows) {
        for (@Nullable Object[] row = rows.next(); row != null; row = rows.next()) {
            Cancellation.step();
            if (!tryHold(row)) {
                return row;
            }
        }
        return null;
    }

    private boolean tryHold(@Nullable Object[] row) {
        Account account = Check.present(memory, "an operator is open");
        long bytes = held.bytesOf(row) + indexBytes();
        if (!account.tryTake(bytes)) {
            if (!held.isEmpty()) {
                return false;
            }
            // One at a time is always possible.
            account.take(bytes);
        }
        index(held.size(), row);
        held.add(row);
        return true;
    }

    private void clearHeld() {
        if (!held.isEmpty()) {
            held.clear();
            matchedRights.clear();
            clearIndex();
        }
        if (memory != null) {
            memory.release(memory.heldBytes());
        }
    }

    /// Writes both operators' rows to disk: the right ones held so far, the next and all that follow, and
    /// the left ones.
    private void part(@Nullable Object[] next) {
        Account parts = frame.run().workspace().spillable();
        files = parts;
        boolean restrictsLeft = !keepsLeft() && !isLeftOpen;
        if (restrictsLeft) {
            collectSpilledKeys();
        }
        Partitions rights = new Partitions(parts, 0);
        partHeld(rights);
        for (@Nullable Object[] row = next; row != null; row = right.next()) {
            Cancellation.step();
            rights.add(hashOfRight(row), row);
        }
        if (restrictsLeft) {
            restrictLeft(left);
        }
        Partitions lefts = new Partitions(parts, 0);
        openLeft();
        for (@Nullable Object[] row = pullLeft(); row != null; row = pullLeft()) {
            Cancellation.step();
            lefts.add(hashOfLeft(row), row);
        }
        addPairs(lefts, rights, 1);
        phase = Phase.NEXT_PIECE;
    }

    private void partHeld(Partitions rights) {
        for (int number = 0; number < held.size(); number++) {
            @Nullable Object[] row = held.get(number);
            rights.add(hashOfRight(row), row);
        }
        clearHeld();
    }

    /// The same for a pair, into smaller ones.
    private void partAgain(Pair large, RowSource rights, @Nullable Object[] next) {
        Account parts = Check.present(files, "parts have files");
        Partitions smallerRights = new Partitions(parts, large.level());
        partHeld(smallerRights);
        for (@Nullable Object[] row = next; row != null; row = rights.next()) {
            Cancellation.step();
            smallerRights.add(hashOfRight(row), row);
        }
        rights.close();
        Partitions smallerLefts = new Partitions(parts, large.level());
        if (large.left() != null) {
            try (RowSource lefts = large.left().read()) {
                for (@Nullable Object[] row = lefts.next(); row != null; row = lefts.next()) {
                    Cancellation.step();
                    smallerLefts.add(hashOfLeft(row), row);
                }
            }
        }
        close(large);
        addPairs(smallerLefts, smallerRights, large.level() + 1);
    }

    private void addPairs(Partitions lefts, Partitions rights, int level) {
        List<Partitions.@Nullable Part> leftParts = lefts.finish();
        List<Partitions.@Nullable Part> rightParts = rights.finish();
        long all = 0;
        for (Partitions.Part part : rightParts) {
            all += sizeOf(part);
        }
        for (int i = 0; i < Partitions.COUNT; i++) {
            // A part with nearly all rows has a key that no further parting divides.
            boolean isOneKey = sizeOf(rightParts.get(i)) > all / 10 * 9;
            Pair made =
                    new Pair(leftParts.get(i), rightParts.get(i), isOneKey ? LEVELS_MAX : level);
            boolean givesRows =
                    switch (kind) {
                        case INNER, SEMI -> made.left() != null && made.right() != null;
                        case LEFT, ANTI -> made.left() != null;
                        case RIGHT -> made.right() != null;
                        case FULL -> made.left() != null || made.right() != null;
                    };
            if (givesRows) {
                pairs.add(made);
            } else {
                close(made);
            }
        }
    }

    private static long sizeOf(Partitions.@Nullable Part part) {
        return part == null ? 0 : part.size();
    }

    private static void close(Pair done) {
        if (done.left() != null) {
            done.left().close();
        }
        if (done.right() != null) {
            done.right().close();
        }
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        while (true) {
            switch (phase) {
                case MATCHING -> {
                    if (leftRow == null && !advanceLeft()) {
                        unmatched = 0;
                        phase = Phase.RIGHT_ALONE;
                        continue;
                    }
                    @Nullable Object[] row = nextOfLeft();
                    if (row != null) {
                        return row;
                    }
                }
                case RIGHT_ALONE -> {
                    @Nullable Object[] row = nextUnmatchedRight();
                    if (row != null) {
                        return row;
                    }
                    boolean wasLast = rightRows == null && matchedLefts != null;
                    if (wasLast && keepsLeft()) {
                        readLeft();
                        phase = Phase.LEFT_ALONE;
                    } else {
                        phase = Phase.NEXT_PIECE;
                    }
                }
                case LEFT_ALONE -> {
                    @Nullable Object[] row = nextUnmatchedLeft();
                    if (row != null) {
                        return row;
                    }
                    phase = Phase.NEXT_PIECE;
                }
                case NEXT_PIECE -> {
                    if (!beginPiece()) {
                        return null;
                    }
                }
            }
        }
    }

    private boolean keepsLeft() {
        return kind == JoinKind.LEFT || kind == JoinKind.FULL || kind == JoinKind.ANTI;
    }

    private boolean keepsRight() {
        return kind == JoinKind.RIGHT || kind == JoinKind.FULL;
    }

    /// Goes on with more right rows of the pair, or else with the next pair.
    private boolean beginPiece() {
        clearHeld();
        RowSource rights = rightRows;
        Pair current = pair;
        if (rights != null && current != null) {
            holdPiece(rights);
        } else {
            if (leftRows != null) {
                leftRows.close();
                leftRows = null;
            }
            if (current != null) {
                close(current);
            }
            current = pairs.poll();
            pair = current;
            matchedLefts = null;
            if (current == null) {
                return false;
            }
            if (!beginPair(current)) {
                pair = null;
                return true;
            }
        }
        batches++;
        readLeft();
        phase = Phase.MATCHING;
        return true;
    }

    /// @return whether it can be joined now, and not only after it was parted again
    private boolean beginPair(Pair begun) {
        if (begun.right() == null) {
            return true;
        }
        RowSource rights = begun.right().read();
        @Nullable Object[] beyond = hold(rights::next);
        if (beyond == null) {
            rights.close();
            return true;
        }
        if (hasHash() && begun.level() < LEVELS_MAX) {
            partAgain(begun, rights, beyond);
            return false;
        }
        rightRows = rights;
        firstRight = beyond;
        matchedLefts = new BitSet();
        return true;
    }

    private void holdPiece(RowSource rights) {
        @Nullable Object[] first = firstRight;
        firstRight = null;
        if (first != null) {
            tryHold(first);
        }
        firstRight = hold(rights::next);
        if (firstRight == null) {
            rights.close();
            rightRows = null;
        }
    }

    private void readLeft() {
        if (leftRows != null) {
            leftRows.close();
        }
        leftRows = pair == null || pair.left() == null ? null : pair.left().read();
        leftNumber = -1;
    }

    private @Nullable Object @Nullable [] nextLeft() {
        leftNumber++;
        if (pair == null) {
            return pullLeft();
        }
        return leftRows == null ? null : leftRows.next();
    }

    private boolean advanceLeft() {
        leftRow = nextLeft();
        if (leftRow == null) {
            return false;
        }
        Cancellation.step();
        candidate = candidates(leftRow);
        leftMatched = false;
        return true;
    }

    /// The next row for the current left row; null when it is done with.
    private @Nullable Object @Nullable [] nextOfLeft() {
        @Nullable Object[] current = leftRow;
        if (current == null) {
            return null;
        }
        while (candidate >= 0) {
            int right = candidate;
            candidate = following(right);
            @Nullable Object[] both = held.behind(current, right, spare);
            spare = both;
            if (candidate >= 0) {
                // The left row was a step itself.
                Cancellation.step();
            }
            if (condition != null && !condition.holds(frame, both)) {
                continue;
            }
            boolean isFirst = !leftMatched && noteMatch();
            leftMatched = true;
            if (keepsRight()) {
                matchedRights.set(right);
            }
            switch (kind) {
                case INNER, LEFT, RIGHT, FULL -> {
                    spare = reusesRows ? both : null;
                    if (candidate < 0) {
                        leftRow = null;
                    }
                    return both;
                }
                case SEMI -> {
                    leftRow = null;
                    return isFirst ? current : null;
                }
                case ANTI -> {
                    leftRow = null;
                    return null;
                }
            }
        }
        leftRow = null;
        // With several pieces nobody knows yet.
        return leftMatched || matchedLefts != null ? null : alone(current);
    }

    /// The current left row is matched; answers whether no earlier piece matched it.
    private boolean noteMatch() {
        BitSet matched = matchedLefts;
        if (matched == null) {
            return true;
        }
        boolean isFirst = !matched.get(leftNumber);
        matched.set(leftNumber);
        return isFirst;
    }

    /// What becomes of a left row that nothing matches.
    private @Nullable Object @Nullable [] alone(@Nullable Object[] row) {
        return switch (kind) {
            case LEFT, FULL -> RowArrays.joined(row, new Object[rightWidth]);
            case ANTI -> row;
            case INNER, RIGHT, SEMI -> null;
        };
    }

    private @Nullable Object @Nullable [] nextUnmatchedLeft() {
        BitSet matched = Check.present(matchedLefts, "several pieces note what they match");
        for (@Nullable Object[] row = nextLeft(); row != null; row = nextLeft()) {
            Cancellation.step();
            if (!matched.get(leftNumber)) {
                return alone(row);
            }
        }
        return null;
    }

    private @Nullable Object @Nullable [] nextUnmatchedRight() {
        unmatched = matchedRights.nextClearBit(unmatched);
        if (!keepsRight() || unmatched >= held.size()) {
            return null;
        }
        return held.behind(new Object[leftWidth], unmatched++);
    }

    @Override
    public void close() {
        left.close();
        clearHeld();
        pairs.clear();
        Account rights = memory;
        Account parts = files;
        memory = null;
        files = null;
        if (rights != null) {
            long written = parts == null ? 0 : parts.writtenBytes();
            frame.run()
                    .note(
                            node,
                            new Footprint(
                                    hasHash() ? Footprint.Kind.HASH_JOIN : Footprint.Kind.LOOP,
                                    rights.peakBytes(),
                                    written,
                                    batches));
            rights.close();
        }
        if (parts != null) {
            parts.close();
        }
    }
}
