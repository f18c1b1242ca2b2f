package io.quorate.sql.exec.expression;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.spill.Account;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.type.datetime.Interval;
import io.quorate.sql.type.numeric.Numeric;
import io.quorate.sql.type.value.HeapSize;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The results of one subquery, by its arguments.
///
/// Arguments match only if they are indistinguishable. SQL equality is too coarse, since a subquery can
/// tell 1.0 from 1.00 and `1 day` from `24 hours`, and some types have none.
///
/// Results that can be computed again count as spillable memory, so they never take the room of a value that must be
/// in memory.
final class SubqueryCache implements Frame.Resource {
    private static final int ENTRIES_MAX = 10_000;

    /// A cache takes at most this part of `work_mem`, which leaves the rest to sorts and joins.
    private static final int QUOTA_PARTS = 4;

    private final Map<List<@Nullable Object>, @Nullable Object> results = new HashMap<>();
    private final Account account;
    private final long bytesMax;

    SubqueryCache(Workspace workspace, boolean hasArguments) {
        account = hasArguments ? workspace.spillable() : workspace.fixed();
        bytesMax = workspace.quotaBytes() / QUOTA_PARTS;
    }

    /// Null if an argument is of a type that is not cached.
    static @Nullable List<@Nullable Object> keyOf(@Nullable Object[] arguments) {
        List<@Nullable Object> key = new ArrayList<>(arguments.length);
        for (Object argument : arguments) {
            switch (argument) {
                case null -> key.add(null);
                case Long _, String _, Boolean _, Double _, Float _, ByteSlice _, UUID _ ->
                        key.add(argument);
                case Numeric number -> key.add(number.toString());
                case Interval span ->
                        key.add(span.months() + " " + span.days() + " " + span.micros());
                default -> {
                    return null;
                }
            }
        }
        return key;
    }

    boolean contains(List<@Nullable Object> key) {
        return results.containsKey(key);
    }

    @Nullable Object get(List<@Nullable Object> key) {
        return results.get(key);
    }

    /// False if there is no room. A result without arguments is always kept.
    boolean tryPut(List<@Nullable Object> key, @Nullable Object result, long resultBytes) {
        long bytes = HeapSize.of(key.toArray()) + HeapSize.MAP_ENTRY + resultBytes;
        if (key.isEmpty()) {
            account.take(bytes);
        } else if (results.size() == ENTRIES_MAX
                || account.heldBytes() + bytes > bytesMax
                || !account.tryTake(bytes)) {
            return false;
        }
        results.put(key, result);
        return true;
    }

    @Override
    public void close() {
        for (Object result : results.values()) {
            if (result instanceof Frame.Resource resource) {
                resource.close();
            }
        }
        account.close();
    }
}
