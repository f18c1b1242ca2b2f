package io.quorate.region.testing;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.SstFormat;
import io.quorate.region.api.StorageEngine.Family;
import java.util.function.Consumer;

/// The sorted files of a [MemoryEngine]: each key and value after its length.
///
/// @param durableWrite applies a batch so that it survives a crash, whatever else does not
record MemorySsts(Consumer<EngineBatch> durableWrite) implements SstFormat {
    /// So small that simulated loads of a few rows ingest files, and those of one or two do not.
    private static final long BYTES_MIN = 128;

    @Override
    public long bytesMin() {
        return BYTES_MIN;
    }

    @Override
    public Writer newWriter(Family family) {
        return new Writer() {
            private final ByteWriter out = new ByteWriter();
            private ByteSlice last = ByteSlice.EMPTY;

            @Override
            public void put(ByteSlice key, ByteSlice value) {
                Check.that(key.compareTo(last) > 0, "the keys of a file ascend");
                last = key;
                out.putBytes(key);
                out.putBytes(value);
            }

            @Override
            public ByteSlice finish() {
                Check.that(out.length() > 0, "a file has keys");
                return out.toSlice();
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public void ingest(Family family, ByteSlice file) {
        EngineBatch batch = new EngineBatch();
        ByteReader in = new ByteReader(file);
        while (in.remaining() > 0) {
            batch.put(family, in.getBytes(), in.getBytes());
        }
        durableWrite.accept(batch);
    }
}
