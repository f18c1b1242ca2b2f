package io.quorate.txn.leaf;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import io.quorate.region.api.Dependency;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.DuplicateError;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.buffer.LockLog;
import io.quorate.txn.buffer.MutationBuffer.Write;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a leaf knows of its root.
///
/// @param start null if the leaf is to draw it
/// @param sharedSnapshot of sibling leaves; null for a leaf that runs alone
/// @param isPartial whether the root may have writes that are not here, so that the leaf must report where it looked for some
/// @param locks the primary's first
/// @param writes the newest of each key
/// @param dependencies the root's, from which those writes may be computed
public record Seed(
        TransactionOptions options,
        @Nullable Timestamp start,
        long ageMillis,
        @Nullable Timestamp sharedSnapshot,
        boolean isPartial,
        List<LockLog.Entry> locks,
        List<Write> writes,
        List<Dependency> dependencies) {
    /// Stands for the error that the root has for an inserted key. No client sees it: the root runs a failed statement again.
    public static final DuplicateError INHERITED =
            (_, _) ->
                    Restart.NEEDS_GATEWAY.mark(
                            new QuorateException(
                                    ErrorCode.UNIQUE_VIOLATION, "an inserted key exists"));

    /// Numbered by position.
    private static final List<Isolation> LEVELS =
            List.of(Isolation.READ_COMMITTED, Isolation.REPEATABLE_READ, Isolation.SERIALIZABLE);

    public ByteSlice encode() {
        ByteWriter out = new ByteWriter(128);
        out.putByte(LEVELS.indexOf(options.isolation()));
        out.putBoolean(options.lockMode() == LockMode.PESSIMISTIC);
        out.putBoolean(options.readOnly());
        Entries.putTimestamp(start, out);
        out.putVarLong(ageMillis);

        Entries.putTimestamp(sharedSnapshot, out);
        out.putBoolean(isPartial);
        Entries.putLocks(locks, out);
        Entries.putWrites(writes, _ -> ByteSlice.EMPTY, out);
        Entries.putDependencies(dependencies, out);
        return out.intoSlice();
    }

    public static Seed decode(ByteSlice bytes) {
        ByteReader in = new ByteReader(bytes);
        Seed seed =
                new Seed(
                        new TransactionOptions(
                                Entries.getOneOf(LEVELS, in),
                                in.getBoolean() ? LockMode.PESSIMISTIC : LockMode.OPTIMISTIC,
                                in.getBoolean(),
                                false,
                                0),
                        Entries.getTimestamp(in),
                        in.getVarLong(),
                        Entries.getTimestamp(in),
                        in.getBoolean(),
                        Entries.getLocks(in),
                        Entries.getWrites(_ -> INHERITED, in),
                        Entries.getDependencies(in));
        in.expectEnd();
        return seed;
    }
}
