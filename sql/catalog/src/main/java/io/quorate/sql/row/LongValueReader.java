package io.quorate.sql.row;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.encoding.ValueEncoding;
import io.quorate.sql.type.value.HeapSize;
import io.quorate.txn.internal.StatementAccess;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Reads the long values of the rows that one statement or pushdown has read. For one thread.
public final class LongValueReader {
    /// The most bytes of values that are fetched together.
    public static final int BATCH_BYTES_MAX = 1 << 20;

    private static final int BATCH_PIECES_MAX = BATCH_BYTES_MAX / LongPieces.PIECE_BYTES;

    private final Source source;

    /// The pieces of the last [#prefetch] that are still to be used. Looked up by key only.
    private Map<ByteSlice, Prefetched> prefetched = Map.of();

    /// The value that was read last, which an expression may name several times.
    private @Nullable Recent recent;

    /// The hash of the value whose range was read last, and the bytes that its ranges have fetched.
    private ByteSlice rangesHash = ByteSlice.EMPTY;

    private long rangesBytes;

    private record Recent(ByteSlice hash, SqlType type, Object value) {}

    /// @param uses how many more times the piece will be read, since a join may repeat its row
    private record Prefetched(ByteSlice piece, int uses) {}

    /// Reads pieces by their keys.
    public interface Source {
        /// Returns null in the place of a piece that is missing.
        List<@Nullable ByteSlice> get(List<ByteSlice> keys);
    }

    public LongValueReader(Source source) {
        this.source = source;
    }

    public static LongValueReader of(StatementAccess statement) {
        return new LongValueReader(statement::getAttached);
    }

    /// Returns a reader for rows whose long values are never needed.
    public static LongValueReader none() {
        return new LongValueReader(_ -> {
            throw Check.unreachable("these long values are not read");
        });
    }

    /// Replaces the needed [LongValue]s of a row by their values.
    public void load(@Nullable Object[] row, NeededValues needed) {
        List<LongValue> values = neededIn(row, needed);
        if (values.isEmpty()) {
            return;
        }
        long bytes = 0;
        long fetchedBytes = 0;
        for (LongValue each : values) {
            bytes += each.length();
            fetchedBytes += each.fetchedBytes();
        }
        // One wait for the row and for the copies that reading a value makes.
        StatementMemory.awaitRoomFor(3 * bytes);
        StatementMemory.need(bytes);
        if (values.size() > 1 && fetchedBytes <= BATCH_BYTES_MAX && prefetched.isEmpty()) {
            prefetch(values);
        }
        long pinnedBytes = 0;
        Object previous = null;
        try {
            for (int i = 0; i < row.length; i++) {
                if (row[i] instanceof LongValue each && needed.includes(i, each)) {
                    // Counted double, because the row stays alive while expressions compute from
                    // it.
                    long previousBytes = 2 * HeapSize.of(previous);
                    StatementMemory.pin(previousBytes);
                    pinnedBytes += previousBytes;
                    previous = each.get();
                    row[i] = previous;
                }
            }
        } finally {
            StatementMemory.unpin(pinnedBytes);
            recent = null;
        }
    }

    /// Lists the long values of a row that [#load] would read.
    public static List<LongValue> neededIn(@Nullable Object[] row, NeededValues needed) {
        List<LongValue> values = new ArrayList<>();
        for (int i = 0; i < row.length; i++) {
            if (row[i] instanceof LongValue each && needed.includes(i, each)) {
                values.add(each);
            }
        }
        return values;
    }

    /// Fetches values that will be read soon, of at most [#BATCH_BYTES_MAX], in place of earlier ones.
    public void prefetch(List<LongValue> values) {
        prefetched = Map.of();
        SortedMap<ByteSlice, Integer> uses = new TreeMap<>();
        values.forEach(value -> value.pieceKeys().forEach(key -> uses.merge(key, 1, Integer::sum)));
        List<ByteSlice> keys = List.copyOf(uses.keySet());
        Map<ByteSlice, ByteSlice> found = StatementAccess.byKey(keys, source.get(keys));
        Map<ByteSlice, Prefetched> pieces = HashMap.newHashMap(keys.size());
        uses.forEach((key, count) -> {
            ByteSlice piece = found.get(key);
            if (piece != null) {
                pieces.put(key, new Prefetched(piece, count));
            }
        });
        prefetched = pieces;
    }

    boolean isWorthRange(LongValue value) {
        return !(recent != null && recent.hash.equals(value.hash()))
                && !(rangesHash.equals(value.hash()) && rangesBytes >= value.length());
    }

    /// Counts the bytes that a range of a value has fetched.
    void countRange(LongValue value, int bytes) {
        rangesBytes = bytes + (rangesHash.equals(value.hash()) ? rangesBytes : 0);
        rangesHash = value.hash();
    }

    Object value(LongValue value) {
        Recent last = recent;
        if (last == null || !last.hash.equals(value.hash()) || !last.type.equals(value.type())) {
            recent = null;
            last =
                    new Recent(
                            value.hash(),
                            value.type(),
                            ValueEncoding.decode(value.type(), encoded(value)));
            StatementMemory.need(value.reference().length() + ValueSize.estimate(last.value));
            recent = last;
        } else if (!prefetched.isEmpty()) {
            value.pieceKeys().forEach(this::usePrefetched);
        }
        return last.value;
    }

    /// Waits for memory first, so that many readers of one value cannot fill the heap.
    ByteSlice encoded(LongValue value) {
        int length = value.reference().length();
        ValueSize.check(length);
        List<ByteSlice> keys = value.pieceKeys();
        ByteSlice whole;
        if (keys.size() == 1) {
            whole = LongPieces.unpack(fetch(List.copyOf(keys)).getFirst());
        } else {
            ByteWriter out = new ByteWriter(length);
            forEachPiece(keys, (_, piece) -> out.putRaw(LongPieces.unpack(piece)));
            whole = out.intoSlice();
        }
        if (whole.length() != length) {
            throw new CorruptBytes("a long value has the wrong length");
        }
        return whole;
    }

    /// Passes on the keys of pieces with their stored forms, which are read in batches.
    public void forEachPiece(List<ByteSlice> keys, BiConsumer<ByteSlice, ByteSlice> action) {
        int count =
                keys.isEmpty()
                        ? 1
                        : Math.clamp(
                                BATCH_BYTES_MAX / keys.getFirst().length(), 1, BATCH_PIECES_MAX);
        for (int from = 0; from < keys.size(); from += count) {
            Cancellation.check();
            List<ByteSlice> batch =
                    List.copyOf(keys.subList(from, Math.min(keys.size(), from + count)));
            List<ByteSlice> pieces = fetch(batch);
            for (int i = 0; i < batch.size(); i++) {
                action.accept(batch.get(i), pieces.get(i));
            }
        }
    }

    private List<ByteSlice> fetch(List<ByteSlice> keys) {
        boolean isPrefetched = prefetched.keySet().containsAll(keys);
        List<@Nullable ByteSlice> read = isPrefetched ? List.of() : source.get(keys);
        List<ByteSlice> pieces = new ArrayList<>(keys.size());
        for (int i = 0; i < keys.size(); i++) {
            ByteSlice piece = isPrefetched ? usePrefetched(keys.get(i)) : read.get(i);
            if (piece == null) {
                throw new QuorateException(
                                ErrorCode.DATA_CORRUPTED, "a piece of a long value is missing")
                        .withHint("Find the row with ADMIN CHECK TABLE.");
            }
            pieces.add(piece);
        }
        return pieces;
    }

    private @Nullable ByteSlice usePrefetched(ByteSlice key) {
        Prefetched found = prefetched.remove(key);
        if (found != null && found.uses > 1) {
            prefetched.put(key, new Prefetched(found.piece, found.uses - 1));
        }
        return found == null ? null : found.piece;
    }
}
