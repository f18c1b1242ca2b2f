package io.quorate.sql.exec.expression;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.GroupKey;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.exec.spill.Account;
import io.quorate.sql.plan.GroupedPlan;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.value.HeapSize;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What a [GroupedPlan] gave, by its keys.
///
/// How many different arguments a subquery will see is not known when it is planned, and often not before its
/// last row. So it runs for single arguments until that has cost as much as all groups would, and then computes
/// these: never more than twice the work of the better way (the ski rental problem).
final class GroupedResults {
    private final GroupedPlan grouped;
    private final SqlType[] types;
    private final Evaluator[] keys;
    private final Map<GroupKey, @Nullable Object[]> results = new HashMap<>();

    private GroupedResults(GroupedPlan grouped, Frame frame) {
        this.grouped = grouped;
        this.types = GroupKey.types(grouped.keyTypes());
        this.keys = frame.evaluators(grouped.keys());
    }

    /// Null where there is no room for them, or a group cannot be computed: the subquery may never ask for that
    /// one.
    static @Nullable GroupedResults tryCompute(GroupedPlan grouped, Frame frame) {
        GroupedResults results = new GroupedResults(grouped, frame);
        Account account = frame.run().workspace().spillable();
        try {
            if (results.fill(frame, account)) {
                frame.onClose(account::close);
                return results;
            }
        } catch (QuorateException refused) {
            if (!refused.code().isDataException()) {
                throw refused;
            }
        }
        account.close();
        return null;
    }

    private boolean fill(Frame frame, Account account) {
        Operator operator = frame.invoke(Evaluator.NO_ROW).operator(grouped.plan());
        try {
            operator.open();
            for (var row = operator.next(); row != null; row = operator.next()) {
                GroupKey key = new GroupKey(types, Arrays.copyOf(row, types.length));
                if (GroupKey.hasNull(key.values())) {
                    continue; // equals nothing
                }
                @Nullable Object[] values = Arrays.copyOfRange(row, types.length, row.length);
                if (!account.tryTake(HeapSize.MAP_ENTRY + key.heapBytes() + HeapSize.of(values))) {
                    return false;
                }
                results.put(key, values);
            }
            return true;
        } finally {
            operator.close();
        }
    }

    /// @param frame of the subquery, with its arguments
    @Nullable Object valueIn(Frame frame) {
        @Nullable Object[] wanted = Evaluator.all(keys, frame, Evaluator.NO_ROW);
        @Nullable Object[] found = results.get(new GroupKey(types, wanted));
        return frame.evaluate(grouped.value(), found == null ? ofNoRows(frame) : found);
    }

    private @Nullable Object[] ofNoRows(Frame frame) {
        return grouped.calls().stream()
                .map(call -> call.resolved().newAccumulator(frame.call()).result())
                .toArray();
    }
}
