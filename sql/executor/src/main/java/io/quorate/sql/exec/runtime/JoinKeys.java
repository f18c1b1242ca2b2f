package io.quorate.sql.exec.runtime;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.plan.RuntimeFilter;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// The numbers that one key has on the side of a join that is in memory: rows of the other side with others find
/// no match.
public final class JoinKeys {
    /// A filter of more is too long to be sent with each request.
    private static final int KEYS_MAX = 1 << 16;

    private final Numbers numbers;
    private @Nullable ByteSlice filter;

    /// Where the numbers are.
    public interface Numbers {
        /// How many [#forEach] gives at the most.
        int count();

        void forEach(LongConsumer taker);
    }

    public JoinKeys(Numbers numbers) {
        this.numbers = numbers;
    }

    /// For a [RuntimeFilter]; null where there are too many.
    public @Nullable ByteSlice filter() {
        if (filter == null && numbers.count() <= KEYS_MAX) {
            filter = RuntimeFilter.write(numbers.count(), numbers::forEach);
        }
        return filter;
    }
}
