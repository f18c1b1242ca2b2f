package io.quorate.txn.leaf;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.region.api.Dependency;
import io.quorate.region.api.KeyRange;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.DuplicateError;
import io.quorate.txn.buffer.LockLog;
import io.quorate.txn.buffer.MutationBuffer.Write;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// What a leaf added to its seed. Locks and writes are in the order in which they were made.
///
/// @param start null if the leaf needed none
/// @param primary that its locks name
/// @param held its pessimistic locks
/// @param noted its optimistic locks, or in pessimistic mode its KEY SHARE locks on reference tables
/// @param strays the keys that it may have locked besides
/// @param reads what a SERIALIZABLE commit validates
/// @param lookups where it looked for the transaction's own writes; empty unless its seed was partial
/// @param dependencies all that it has not settled, also those of its failed statements
public record Delta(
        @Nullable Timestamp start,
        @Nullable ByteSlice primary,
        List<LockLog.Entry> held,
        List<LockLog.Entry> noted,
        List<ByteSlice> strays,
        List<Write> writes,
        List<KeyRange> reads,
        List<KeyRange> lookups,
        List<Dependency> dependencies) {
    public ByteSlice encode(Function<DuplicateError, ByteSlice> duplicates) {
        ByteWriter out = new ByteWriter(256);
        Entries.putTimestamp(start, out);
        Entries.putOptional(primary, out);
        Entries.putLocks(held, out);
        Entries.putLocks(noted, out);
        Entries.putList(strays, out, out::putBytes);
        Entries.putWrites(
                writes,
                error -> error.equals(Seed.INHERITED) ? ByteSlice.EMPTY : duplicates.apply(error),
                out);
        Entries.putRanges(reads, out);
        Entries.putRanges(lookups, out);
        Entries.putDependencies(dependencies, out);
        return out.intoSlice();
    }

    public static Delta decode(ByteSlice bytes, Function<ByteSlice, DuplicateError> duplicates) {
        ByteReader in = new ByteReader(bytes);
        Timestamp start = Entries.getTimestamp(in);
        ByteSlice primary = Entries.getOptional(in);
        Delta delta =
                new Delta(
                        start,
                        primary == null ? null : Entries.copyOf(primary),
                        Entries.getLocks(in),
                        Entries.getLocks(in),
                        Entries.getList(in, in::getBytes),
                        Entries.getWrites(
                                error ->
                                        error.length() == 0
                                                ? Seed.INHERITED
                                                : duplicates.apply(error),
                                in),
                        Entries.getRanges(in),
                        Entries.getRanges(in),
                        Entries.getDependencies(in));
        in.expectEnd();
        return delta;
    }
}
