package io.quorate.region.testing;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.SstFormat;
import io.quorate.region.api.StorageEngine.Family;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/// The sorted files of a [MemoryEngine]: each key, and its value unless it is removed.
///
/// @param durableWrite applies a batch so that it survives a crash, whatever else does not
/// @param charge takes the size of each ingested file
record MemorySsts(Consumer<EngineBatch> durableWrite, LongConsumer charge) implements SstFormat {
    /// So small that simulated loads of a few rows ingest files, and those of one or two do not.
    private static final long BYTES_MIN = 128;

    private static final int TRANSACTION_KEYS_MIN = 64;

    @Override
    public int transactionKeysMin() {
        return TRANSACTION_KEYS_MIN;
    }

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
                begin(key, true);
                out.putBytes(value);
            }

            @Override
            public void delete(ByteSlice key) {
                begin(key, false);
            }

            private void begin(ByteSlice key, boolean hasValue) {
                Check.that(key.compareTo(last) > 0, "the keys of a file ascend");
                last = key;
                out.putBytes(key);
                out.putBoolean(hasValue);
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
            batch.add(
                    new EngineBatch.Write(
                            family, in.getBytes(), in.getBoolean() ? in.getBytes() : null));
        }
        durableWrite.accept(batch);
        charge.accept(file.length());
    }
}
