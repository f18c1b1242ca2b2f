package io.quorate.sql.exec.aggregate;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.sql.algebra.Rel.SetKind;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.GroupKey;
import io.quorate.sql.exec.runtime.JoinKeys;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.exec.spill.Account;
import io.quorate.sql.exec.spill.Partitions;
import io.quorate.sql.exec.spill.RowSource;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.value.HeapSize;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// UNION, INTERSECT and EXCEPT. UNION streams the left side, then the right one; the others count the
/// right side first.
///
/// Rows for which there is no memory go to disk, parted by hash, both sides alike; each pair of parts is
/// then worked on by itself.
public final class SetOperationOperator implements Operator {
    /// An entry of the table with its count.
    private static final int ENTRY_BYTES = HeapSize.MAP_ENTRY + 16;

    private record Rest(
            Partitions.@Nullable Part left, Partitions.@Nullable Part right, int level) {}

    private final PlanNode.SetOperation node;
    private final Operator left;
    private final Operator right;
    private final SqlType[] types;
    private final Frame frame;

    /// UNION: the rows that were given (count 1). Otherwise: how many right rows are left over; for the
    /// forms without ALL, -1 once the row was given.
    private final Map<GroupKey, Integer> counts = new HashMap<>();

    private final Deque<Rest> rests = new ArrayDeque<>();
    private @Nullable Account memory;
    private @Nullable Account files;
    private @Nullable Partitions otherLefts;
    private @Nullable Partitions otherRights;
    private int level;
    private boolean leftDone;
    private @Nullable Rest rest;

    /// The left rows of a rest; null while the operators are read.
    private @Nullable RowSource restRows;

    public SetOperationOperator(PlanNode.SetOperation node, Frame frame) {
        this.node = node;
        this.left = frame.operator(node.left());
        this.right = frame.operator(node.right());
        this.types = GroupKey.types(node.types());
        this.frame = frame;
    }

    @Override
    public void restrict(int slot, JoinKeys keys) {
        if (node.isAppend()) {
            left.restrict(slot, keys);
            right.restrict(slot, keys);
        }
    }

    @Override
    public void expect(int rows) {
        if (node.isAppend()) {
            left.expect(rows);
            right.expect(rows);
        }
    }

    @Override
    public void reuseRows() {
        if (node.isAppend()) {
            left.reuseRows();
            right.reuseRows();
        }
    }

    @Override
    public void open() {
        memory = frame.run().workspace().spillable();
        files = frame.run().workspace().spillable();
        if (node.kind() != SetKind.UNION) {
            right.open();
            try {
                for (@Nullable Object[] row = right.next(); row != null; row = right.next()) {
                    countRight(row);
                }
            } finally {
                right.close();
            }
        }
        left.open();
    }

    private void countRight(@Nullable Object[] row) {
        Cancellation.step();
        GroupKey key = new GroupKey(types, row);
        Integer found = counts.get(key);
        if (found != null) {
            counts.put(key, found + 1);
        } else if (otherRights == null && hasRoomFor(key)) {
            counts.put(key, 1);
        } else {
            otherRights = orNew(otherRights);
            otherRights.add(key.hashCode(), row);
        }
    }

    private boolean hasRoomFor(GroupKey key) {
        Account keys = Check.present(memory, "an operator is open");
        long bytes = key.heapBytes() + ENTRY_BYTES;
        if (keys.tryTake(bytes)) {
            return true;
        }
        if (counts.isEmpty()) {
            // One at a time is always possible.
            keys.take(bytes);
            return true;
        }
        return false;
    }

    private Partitions orNew(@Nullable Partitions parts) {
        return parts == null
                ? new Partitions(Check.present(files, "an operator is open"), level)
                : parts;
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        while (true) {
            @Nullable Object[] row = restRows == null ? nextOfInput() : restRows.next();
            if (row == null) {
                if (!beginRest()) {
                    return null;
                }
                continue;
            }
            Cancellation.step();
            if (isWanted(row)) {
                return row;
            }
        }
    }

    private @Nullable Object @Nullable [] nextOfInput() {
        @Nullable Object[] row = leftDone ? right.next() : left.next();
        if (row == null && !leftDone && node.kind() == SetKind.UNION) {
            leftDone = true;
            left.close();
            right.open();
            return right.next();
        }
        return row;
    }

    private boolean isWanted(@Nullable Object[] row) {
        if (node.isAppend()) {
            return true;
        }
        GroupKey key = new GroupKey(types, row);
        Integer found = counts.get(key);
        if (found != null) {
            return decide(key, found);
        }
        // Rows like it may lie in a part, of the right side or given already of the left one.
        if (otherRights == null && otherLefts == null) {
            if (node.all()) {
                return node.kind() == SetKind.EXCEPT;
            }
            if (node.kind() == SetKind.INTERSECT) {
                return false;
            }
            if (hasRoomFor(key)) {
                counts.put(key, -1);
                return true;
            }
        }
        otherLefts = orNew(otherLefts);
        otherLefts.add(key.hashCode(), row);
        return false;
    }

    /// Of a row that is in the table.
    private boolean decide(GroupKey key, int count) {
        boolean isCommon = node.kind() == SetKind.INTERSECT;
        if (count <= 0) {
            // Given before, or with ALL: matched all it could.
            return node.all() && !isCommon;
        }
        counts.put(key, node.all() ? count - 1 : isCommon ? -1 : count);
        return isCommon;
    }

    /// Goes on with the next pair of parts, if any are left.
    private boolean beginRest() {
        if (otherLefts != null) {
            List<Partitions.@Nullable Part> lefts = otherLefts.finish();
            List<Partitions.@Nullable Part> rights =
                    otherRights == null ? List.of() : otherRights.finish();
            for (int i = 0; i < lefts.size(); i++) {
                // Right rows alone give nothing.
                if (lefts.get(i) != null) {
                    rests.add(
                            new Rest(
                                    lefts.get(i),
                                    rights.isEmpty() ? null : rights.get(i),
                                    level + 1));
                }
            }
        }
        otherLefts = null;
        otherRights = null;
        counts.clear();
        if (memory != null) {
            memory.release(memory.heldBytes());
        }
        closeRest();
        rest = rests.poll();
        if (rest == null || rest.left() == null) {
            return false;
        }
        level = rest.level();
        if (rest.right() != null) {
            try (RowSource rows = rest.right().read()) {
                for (@Nullable Object[] row = rows.next(); row != null; row = rows.next()) {
                    countRight(row);
                }
            }
        }
        restRows = rest.left().read();
        return true;
    }

    private void closeRest() {
        if (restRows != null) {
            restRows.close();
        }
        restRows = null;
        if (rest != null && rest.left() != null) {
            rest.left().close();
        }
        if (rest != null && rest.right() != null) {
            rest.right().close();
        }
    }

    @Override
    public void close() {
        if (leftDone) {
            right.close();
        } else {
            left.close();
        }
        counts.clear();
        rests.clear();
        if (memory != null) {
            memory.close();
        }
        if (files != null) {
            files.close();
        }
    }
}
