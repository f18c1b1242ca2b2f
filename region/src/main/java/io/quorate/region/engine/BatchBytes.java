package io.quorate.region.engine;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.region.api.EngineBatch;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToIntFunction;

/// A batch as the bytes that RocksDB itself makes of one: eight bytes of sequence number (filled in
/// by RocksDB), four of count, both little-endian; then per write a type, the number of the column
/// family, and the length-prefixed key and value. Handing over these bytes is one native call, where
/// building the batch over there would be one per write, with a copy of each key and value.
final class BatchBytes {
    private static final int HEADER_BYTES = 12;
    private static final int DELETION = 0x4;
    private static final int VALUE = 0x5;

    private static final Comparator<EngineBatch.Write> KEY_ORDER =
            (one, other) ->
                    one.family() == other.family()
                            ? one.key().compareTo(other.key())
                            : one.family().compareTo(other.family());

    private BatchBytes() {}

    /// @param familyId returns RocksDB's number of a write's column family
    static byte[] of(EngineBatch batch, ToIntFunction<EngineBatch.Write> familyId) {
        List<EngineBatch.Write> writes = lastWritesInKeyOrder(batch);
        int bytes = HEADER_BYTES;
        for (EngineBatch.Write write : writes) {
            ByteSlice value = write.value();
            bytes += 1 + ByteWriter.varLongBytes(familyId.applyAsInt(write));
            bytes +=
                    ByteWriter.sizeOf(write.key()) + (value == null ? 0 : ByteWriter.sizeOf(value));
        }
        ByteWriter out = new ByteWriter(bytes);
        out.putLong(0);
        out.putInt(Integer.reverseBytes(writes.size()));
        for (EngineBatch.Write write : writes) {
            ByteSlice value = write.value();
            out.putByte(value == null ? DELETION : VALUE);
            out.putVarInt(familyId.applyAsInt(write));
            out.putBytes(write.key());
            if (value != null) {
                out.putBytes(value);
            }
        }
        return out.intoSlice().asReadOnlyArray();
    }

    /// Sorts the writes, because a memtable needs no search for a key that directly follows the previous one. A batch is atomic, so
    /// only its last write to each key is kept.
    private static List<EngineBatch.Write> lastWritesInKeyOrder(EngineBatch batch) {
        List<EngineBatch.Write> sorted = new ArrayList<>(batch.writes());
        // The sort is stable.
        sorted.sort(KEY_ORDER);
        List<EngineBatch.Write> last = new ArrayList<>(sorted.size());
        for (EngineBatch.Write write : sorted) {
            if (!last.isEmpty() && KEY_ORDER.compare(last.getLast(), write) == 0) {
                last.removeLast();
            }
            last.add(write);
        }
        return last;
    }
}
