package io.quorate.sql.exec.coprocessor;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.memory.MemoryPool;
import io.quorate.region.api.RowPrograms;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.plan.Fragment;
import io.quorate.sql.row.LongValueReader;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs fragments at the regions of a node.
public final class FragmentPrograms implements RowPrograms {
    private static final ByteSlice GAVE_UP = ByteSlice.of(FragmentResult.GAVE_UP);

    private final Functions functions;
    private final FragmentCodec codec;
    private final Supplier<RowFunctions> rowFunctions;
    private final MemoryPool memory;

    /// @param rowFunctions made anew for each run
    /// @param memory for the values that runs compute
    public FragmentPrograms(
            Functions functions, Supplier<RowFunctions> rowFunctions, MemoryPool memory) {
        this.memory = memory;
        this.functions = functions;
        this.codec = new FragmentCodec(functions);
        this.rowFunctions = rowFunctions;
    }

    @Override
    public Run start(ByteSlice program) {
        if (!program.isEmpty() && program.get(0) == CountingRun.MARKER) {
            return new CountingRun(new GuardedRun(() -> open(program.slice(1))));
        }
        return new GuardedRun(() -> open(program));
    }

    /// The same program, whose results also tell [FragmentResult#keysRead].
    public static ByteSlice counting(ByteSlice program) {
        return ByteSlice.of(CountingRun.MARKER).concat(program);
    }

    /// Returns a reader of long values over a region's attached keys.
    static LongValueReader longValues(Function<ByteSlice, @Nullable ByteSlice> attached) {
        return new LongValueReader(keys -> {
            List<@Nullable ByteSlice> pieces = new ArrayList<>(keys.size());
            keys.forEach(key -> pieces.add(attached.apply(key)));
            return pieces;
        });
    }

    private Run open(ByteSlice program) {
        Fragment fragment;
        try {
            fragment = codec.read(program);
        } catch (CorruptBytes unknown) {
            // Of a newer release, perhaps: its gateway can do without.
            return new Refusal();
        }
        return fragment.output() instanceof Fragment.Output.Sample
                ? new SampleRun(fragment)
                : new FragmentRun(fragment, functions, rowFunctions.get(), memory);
    }

    /// Looks at nothing and gives up.
    private static final class Refusal implements Run {
        @Override
        public boolean take(ByteSlice key, ByteSlice value) {
            return false;
        }

        @Override
        public ByteSlice result() {
            return GAVE_UP;
        }
    }
}
