package io.quorate.sql.exec.runtime;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.plan.RuntimeFilter;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The numbers that one key has on one side of a join. A row of the other side with any other
/// number finds no match.
public final class JoinKeys {
    /// Null once `filter` is built.
    private @Nullable Supplier<RuntimeFilter.Builder> source;

    private @Nullable ByteSlice filter;

    /// Where the numbers are.
    public interface Numbers {
        /// How many [#forEach] gives at the most.
        int count();

        void forEach(LongConsumer taker);
    }

    /// Takes numbers that stay in memory. They are read only if a scan wants their filter.
    public JoinKeys(Numbers numbers) {
        source =
                () -> {
                    RuntimeFilter.Builder builder = new RuntimeFilter.Builder(numbers.count());
                    numbers.forEach(builder::add);
                    return builder;
                };
    }

    /// Takes numbers that were collected while their rows spilled.
    public JoinKeys(RuntimeFilter.Builder collected) {
        source = () -> collected;
    }

    /// For a [RuntimeFilter]; null where there are too many.
    public @Nullable ByteSlice filter() {
        if (source != null) {
            filter = source.get().build();
            source = null;
        }
        return filter;
    }
}
