package io.quorate.region.engine;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.region.api.EngineBatch;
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

    private BatchBytes() {}

    /// @param familyId returns RocksDB's number of a write's column family
    static byte[] of(EngineBatch batch, ToIntFunction<EngineBatch.Write> familyId) {
        List<EngineBatch.Write> writes = batch.writes();
        int[] familyIds = new int[writes.size()];
        int bytes = HEADER_BYTES;
        for (int i = 0; i < familyIds.length; i++) {
            EngineBatch.Write write = writes.get(i);
            ByteSlice value = write.value();
            familyIds[i] = familyId.applyAsInt(write);
            bytes += 1 + ByteWriter.varLongBytes(familyIds[i]);
            bytes +=
                    ByteWriter.sizeOf(write.key()) + (value == null ? 0 : ByteWriter.sizeOf(value));
        }
        ByteWriter out = new ByteWriter(bytes);
        out.putLong(0);
        out.putInt(Integer.reverseBytes(familyIds.length));
        for (int i = 0; i < familyIds.length; i++) {
            EngineBatch.Write write = writes.get(i);
            ByteSlice value = write.value();
            out.putByte(value == null ? DELETION : VALUE);
            out.putVarInt(familyIds[i]);
            out.putBytes(write.key());
            if (value != null) {
                out.putBytes(value);
            }
        }
        return out.intoSlice().asReadOnlyArray();
    }
}
