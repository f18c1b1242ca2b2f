package io.quorate.sql.exec.spill;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Many rows as bytes, each behind its key, in sorted runs that are merged when they are read.
///
/// A row of a few numbers takes some fifty bytes, where its objects take two hundred; and the collector of
/// garbage, which stops everybody while it moves what is in use, has one array to move for thousands of rows.
final class PackedRows {
    /// What a row takes beside its bytes until its run is sorted.
    private static final int PLACE_BYTES = 32;

    private static final int RUN_BYTES_MAX = 1 << 20;
    private static final int RUN_PARTS = 32;

    /// Where a row lies in `open`: its key, and then itself.
    private record Place(long prefix, int start, int keyEnd, int end) {}

    private final Account account;
    private final SortOrder order;
    private final RowCodec codec = RowCodec.local();
    private final int runBytes;

    /// Rows as they came.
    private final ByteWriter open = new ByteWriter();

    private final List<Place> places = new ArrayList<>();

    /// Keys and rows in order, each after its length.
    private final List<ByteSlice> runs = new ArrayList<>();

    private long heldBytes;

    PackedRows(Account account, SortOrder order) {
        this.account = account;
        this.order = order;
        runBytes = (int) Math.min(RUN_BYTES_MAX, account.workspace().quotaBytes() / RUN_PARTS);
    }

    boolean isEmpty() {
        return places.isEmpty() && runs.isEmpty();
    }

    /// False where memory has no room for it.
    boolean tryAdd(@Nullable Object[] row) {
        int start = open.length();
        order.writeKey(row, open);
        int keyEnd = open.length();
        codec.write(row, open);
        int end = open.length();
        long bytes = (long) end - start + PLACE_BYTES;
        if (!account.tryTake(bytes)) {
            if (!isEmpty()) {
                open.truncate(start);
                return false;
            }
            account.take(bytes);
        }
        heldBytes += bytes;
        long prefix = prefixOf(ByteSlice.wrap(open.backingArray(), start, keyEnd - start));
        places.add(new Place(prefix, start, keyEnd, end));
        if (end >= runBytes) {
            closeRun();
        }
        return true;
    }

    /// The first eight bytes, zeros where there are no more: mostly they decide.
    private static long prefixOf(ByteSlice key) {
        long prefix = 0;
        for (int i = 0; i < Long.BYTES; i++) {
            prefix = prefix << Byte.SIZE | (i < key.length() ? key.get(i) & 0xff : 0);
        }
        return prefix;
    }

    private void closeRun() {
        byte[] bytes = open.backingArray();
        places.sort((left, right) ->
                left.prefix != right.prefix
                        ? Long.compareUnsigned(left.prefix, right.prefix)
                        : Arrays.compareUnsigned(
                                bytes, left.start, left.keyEnd, bytes, right.start, right.keyEnd));
        ByteWriter run = new ByteWriter(open.length() + 4 * places.size());
        for (Place place : places) {
            run.putVarInt(place.keyEnd - place.start);
            run.putRaw(bytes, place.start, place.keyEnd - place.start);
            run.putVarInt(place.end - place.keyEnd);
            run.putRaw(bytes, place.keyEnd, place.end - place.keyEnd);
        }
        runs.add(run.intoSlice());
        long room = (long) PLACE_BYTES * places.size() - (run.length() - open.length());
        heldBytes -= room;
        account.release(room);
        places.clear();
        open.clear();
    }

    /// Writes all to a file, in order, and is empty again.
    RowFile moveToFile() {
        RowFile file = account.newFile(codec);
        Merge merge = new Merge();
        for (ByteSlice row = merge.nextBytes(); row != null; row = merge.nextBytes()) {
            file.add(row);
        }
        file.finish();
        runs.clear();
        account.release(heldBytes);
        heldBytes = 0;
        return file;
    }

    /// All in order. No more are added then.
    RowSource sorted() {
        return new Merge();
    }

    private final class Merge implements RowSource {
        private final ByteReader[] readers;
        private final ByteSlice[] keys;
        private final long[] prefixes;
        private final RunHeap heap;

        Merge() {
            if (!places.isEmpty()) {
                closeRun();
            }
            // The empty buffer is not counted, and may have grown to twice the size of a run.
            open.reset(0);
            readers = runs.stream().map(ByteReader::new).toArray(ByteReader[]::new);
            keys = new ByteSlice[readers.length];
            prefixes = new long[readers.length];
            for (int run = 0; run < readers.length; run++) {
                readKey(run);
            }
            heap = new RunHeap(readers.length, this::compare);
        }

        private void readKey(int run) {
            keys[run] = readers[run].getBytes();
            prefixes[run] = prefixOf(keys[run]);
        }

        private int compare(int left, int right) {
            return prefixes[left] != prefixes[right]
                    ? Long.compareUnsigned(prefixes[left], prefixes[right])
                    : keys[left].compareTo(keys[right]);
        }

        @Nullable ByteSlice nextBytes() {
            if (heap.isEmpty()) {
                return null;
            }
            int run = heap.first();
            ByteReader in = readers[run];
            ByteSlice row = in.getBytes();
            boolean hasMore = in.remaining() > 0;
            if (hasMore) {
                readKey(run);
            }
            heap.advanced(hasMore);
            return row;
        }

        @Override
        public @Nullable Object @Nullable [] next() {
            ByteSlice row = nextBytes();
            return row == null ? null : codec.read(new ByteReader(row));
        }

        @Override
        public void close() {}
    }
}
