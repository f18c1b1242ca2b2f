package io.quorate.sql.exec.aggregate;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.algebra.AggregateCall;
import io.quorate.sql.algebra.CollatedExprs;
import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.GroupKey;
import io.quorate.sql.exec.runtime.RowOrder;
import io.quorate.sql.exec.runtime.Run;
import io.quorate.sql.exec.spill.Account;
import io.quorate.sql.exec.spill.RowSource;
import io.quorate.sql.exec.spill.Sorter;
import io.quorate.sql.function.Accumulator;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.value.HeapSize;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// An aggregate that needs its arguments in order, or each only once, or that keeps them all. Those of
/// all groups are sorted together, by group first, so that they can go to disk; the aggregate takes them
/// when its group is given away, only one group's at a time.
///
/// One that merely keeps them takes them as they come, as long as there is memory.
///
/// Without ORDER BY, the arguments of DISTINCT come in their own order, as in PostgreSQL.
final class GatheredCall {
    private final CallInput input;
    private final boolean isDistinct;
    private final Evaluator[] orderKeys;
    private final int count;

    /// Of a group's number and the arguments.
    private final SqlType[] types;

    private final RowOrder sameArguments;
    private final Frame frame;

    /// The number of the group, the arguments, the keys of ORDER BY.
    private final Sorter sorter;

    /// With DISTINCT: rows that are in the sorter, as many as there is memory for. It only saves work: what
    /// slips through is met again after the sort.
    private final Set<GroupKey> seen = new HashSet<>();

    private final Account seenAccount;

    /// What the aggregate keeps of the last group.
    private final Account kept;

    private boolean isGathering;
    private @Nullable RowSource sorted;
    private @Nullable Object @Nullable [] following;

    private GatheredCall(CallInput input, Frame frame) {
        AggregateCall call = input.grouped().call();
        this.input = input;
        this.isDistinct = call.distinct();
        this.orderKeys = frame.evaluators(input.grouped().orderKeys());
        this.count = input.grouped().arguments().size();
        this.frame = frame;
        List<SortKey> keys = new ArrayList<>();
        keys.add(new SortKey(0, SqlType.INT8, false, false));
        for (AggregateCall.Order order : call.order()) {
            int slot = count + keys.size();
            keys.add(new SortKey(slot, order.key().type(), order.descending(), order.nullsFirst()));
        }
        types = new SqlType[count + 1];
        types[0] = SqlType.INT8;
        List<SortKey> argumentKeys = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            types[i + 1] = input.grouped().arguments().get(i).expr().type();
            SortKey by = new SortKey(i + 1, types[i + 1], false, false);
            for (int place = 0; place < call.order().size(); place++) {
                // Under a nondeterministic collation, arguments that differ may be equal.
                if (CollatedExprs.isKeyOf(call.order().get(place).key(), call.arguments().get(i))) {
                    by = keys.get(1 + place);
                }
            }
            argumentKeys.add(by);
        }
        if (isDistinct) {
            keys.addAll(argumentKeys);
        }
        isGathering = isDistinct || orderKeys.length > 0;
        sameArguments = new RowOrder(argumentKeys);
        Run run = frame.run();
        sorter = new Sorter(run.workspace(), new RowOrder(keys));
        seenAccount = run.workspace().spillable();
        kept = run.workspace().fixed();
    }

    /// Null for an aggregate that takes each row as it comes.
    static @Nullable GatheredCall of(CallInput input, Frame frame) {
        AggregateCall call = input.grouped().call();
        return call.distinct() || !call.order().isEmpty() || input.newAccumulator().collects()
                ? new GatheredCall(input, frame)
                : null;
    }

    /// @param accumulator of the group
    /// @param memory for what it keeps
    void add(Long group, Accumulator accumulator, @Nullable Object[] row, Account memory) {
        @Nullable Object[] arguments = input.arguments(row);
        if (!isGathering) {
            if (memory.tryTake(accumulator.keptBytes(arguments))) {
                accumulator.add(arguments);
                return;
            }
            // From now on all of them, or they would come out of order.
            isGathering = true;
        }
        @Nullable Object[] gathered = new Object[1 + count + orderKeys.length];
        gathered[0] = group;
        System.arraycopy(arguments, 0, gathered, 1, count);
        for (int i = 0; i < orderKeys.length; i++) {
            gathered[1 + count + i] = orderKeys[i].evaluate(frame, row);
        }
        if (!isDistinct || isNew(gathered)) {
            sorter.add(gathered);
        }
    }

    private boolean isNew(@Nullable Object[] gathered) {
        GroupKey key = new GroupKey(types, Arrays.copyOf(gathered, types.length));
        if (!seen.add(key)) {
            return false;
        }
        if (!seenAccount.tryTake(key.heapBytes() + HeapSize.MAP_ENTRY)) {
            seen.clear();
            seenAccount.release(seenAccount.heldBytes());
        }
        return true;
    }

    /// No more rows come.
    void finish() {
        seen.clear();
        seenAccount.close();
        RowSource source = sorter.sorted();
        sorted = source;
        following = source.next();
    }

    /// Of one group after the other.
    @Nullable Object result(Long group, Accumulator accumulator) {
        kept.release(kept.heldBytes());
        boolean collects = accumulator.collects();
        @Nullable Object @Nullable [] previous = null;
        RowSource source = sorted;
        @Nullable Object[] row = following;
        while (source != null && row != null && group.equals(row[0])) {
            Cancellation.step();
            if (!isDistinct || previous == null || sameArguments.compare(previous, row) != 0) {
                @Nullable Object[] arguments = Arrays.copyOfRange(row, 1, 1 + count);
                if (collects) {
                    kept.take(accumulator.keptBytes(arguments));
                }
                accumulator.add(arguments);
            }
            previous = row;
            row = source.next();
        }
        following = row;
        return accumulator.result();
    }

    long peakBytes() {
        return sorter.account().peakBytes() + seenAccount.peakBytes();
    }

    void close() {
        seen.clear();
        seenAccount.close();
        kept.close();
        sorter.close();
    }
}
