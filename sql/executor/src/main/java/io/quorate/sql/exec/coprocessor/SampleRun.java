package io.quorate.sql.exec.coprocessor;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.region.api.RowPrograms;
import io.quorate.sql.plan.Fragment;
import io.quorate.sql.row.LongValue;
import io.quorate.sql.row.LongValueReader;
import io.quorate.sql.row.RowColumns;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.vector.Column;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Takes a sample of a page of rows, and sketches their columns. [SampledRows] puts the results of many pages
/// together.
///
/// Each row draws a lot, and those with the smallest are kept: so a row is in the sample of all pages with the same
/// chance, however many rows each page has (bottom-k sampling).
public final class SampleRun implements RowPrograms.Run {
    /// A longer value is not read. The sample has one of this length plus one in its place.
    public static final int VALUE_BYTES_MAX = 256 << 10;

    private static final int BATCH_ROWS = 128;

    /// Of the rows that are kept.
    private static final int ROWS_MAX = 30_000;

    /// Of the rows that are kept, and of those that are looked at together.
    private static final long BYTES_MAX = 2L << 20;

    private final RowColumns columns;

    private final List<ColumnSketch> sketches = new ArrayList<>();
    private final long[] lots = new long[BATCH_ROWS];
    private final int[] bytes = new int[BATCH_ROWS];
    private final PriorityQueue<Kept> sample =
            new PriorityQueue<>(Comparator.comparingLong(Kept::lot).reversed());

    /// Where the rows of the sample stand: their lots, then what was read of them.
    private final Column[] kept;

    private final List<Integer> freePlaces = new ArrayList<>();
    private long keptBytes;

    /// Rows with this lot or a larger one are not kept.
    private long lotEnd;

    private final long seed;
    private SplittableRandom chance = new SplittableRandom(0);
    private int batchRows;
    private long batchBytes;
    private long rowsRead;

    private record Kept(long lot, int place, int bytes) {}

    public SampleRun(Fragment fragment) {
        columns = new RowColumns(fragment.keyTypes(), fragment.columns(), BATCH_ROWS);

        kept =
                fragment.givenTypes().stream()
                        .map(type -> new Column(type, BATCH_ROWS))
                        .toArray(Column[]::new);
        for (Column column : columns.columns()) {
            sketches.add(new ColumnSketch(column));
        }
        Fragment.Output.Sample output = (Fragment.Output.Sample) fragment.output();
        seed = output.seed();
        lotEnd = output.lotEnd();
    }

    public void readLongValuesWith(LongValueReader reader) {
        columns.readLongValuesWith(reader);
    }

    @Override
    public void readAttachedWith(Function<ByteSlice, @Nullable ByteSlice> reader) {
        readLongValuesWith(FragmentPrograms.longValues(reader));
    }

    @Override
    public boolean take(ByteSlice key, ByteSlice value) {
        if (rowsRead == 0) {
            chance = new SplittableRandom(seed ^ key.hashCode());
        }
        columns.set(batchRows, key, value);
        long longBytes = columns.longBytesOf(value);
        if (longBytes > VALUE_BYTES_MAX) {
            for (Column column : columns.columns()) {
                longBytes -= unreadBytes(column, batchRows);
            }
        }
        // A row that is still too large for the sample is only counted.
        boolean fits = longBytes <= FragmentRun.LONG_BYTES_MAX;
        lots[batchRows] = fits ? chance.nextLong() : Long.MAX_VALUE;
        bytes[batchRows] = columns.bytesOf(key, value) + (fits ? (int) longBytes : 0);
        batchBytes += bytes[batchRows];
        batchRows++;
        rowsRead++;
        if (batchRows == BATCH_ROWS || batchBytes >= BYTES_MAX) {
            finishBatch();
        }
        return true;
    }

    /// Returns by how many bytes a value is longer than its substitute; 0 if it needs or has none.
    private static int unreadBytes(Column column, int row) {
        TypeKind kind = column.type().kind();
        return (kind == TypeKind.BYTEA || kind == TypeKind.TEXT || kind == TypeKind.VARCHAR)
                        && column.unread(row) instanceof LongValue value
                ? Math.max(0, value.length() - (VALUE_BYTES_MAX + 1))
                : 0;
    }

    private void finishBatch() {
        sketches.forEach(sketch -> sketch.update(batchRows));
        for (int row = 0; row < batchRows; row++) {
            if (lots[row] < lotEnd) {
                keep(row);
            }
            while (sample.size() > ROWS_MAX || keptBytes > BYTES_MAX && sample.size() > 1) {
                Kept largest = sample.remove();
                lotEnd = largest.lot();
                keptBytes -= largest.bytes();
                freePlaces.add(largest.place());
            }
        }
        batchRows = 0;
        batchBytes = 0;
    }

    private void keep(int row) {
        int place = freePlaces.isEmpty() ? sample.size() : freePlaces.removeLast();
        sample.add(new Kept(lots[row], place, bytes[row]));
        keptBytes += bytes[row];
        kept[0].reserve(place + 1);
        kept[0].setNumber(place, lots[row]);
        Column[] from = columns.columns();
        for (int i = 0; i < from.length; i++) {
            kept[i + 1].reserve(place + 1);
            if (unreadBytes(from[i], row) == 0) {
                kept[i + 1].copy(place, from[i], row);
            } else if (from[i].type().kind() == TypeKind.BYTEA) {
                kept[i + 1].set(place, ByteSlice.wrap(new byte[VALUE_BYTES_MAX + 1]));
            } else {
                kept[i + 1].set(place, "0".repeat(VALUE_BYTES_MAX + 1));
            }
        }
    }

    @Override
    public ByteSlice result() {
        finishBatch();
        Column[] given = new Column[kept.length];
        for (int i = 0; i < given.length; i++) {
            given[i] = new Column(kept[i].type(), sample.size());
            int row = 0;
            for (Kept each : sample) {
                given[i].copy(row++, kept[i], each.place());
            }
        }
        ByteWriter out = FragmentResult.begin(rowsRead, given, sample.size());
        out.putLong(lotEnd);
        sketches.forEach(sketch -> out.putBytes(sketch.toBytes()));
        return out.toSlice();
    }
}
