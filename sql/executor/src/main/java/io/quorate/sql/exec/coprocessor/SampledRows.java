package io.quorate.sql.exec.coprocessor;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.plan.Fragment;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.vector.Column;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.apache.datasketches.hll.HllSketch;
import org.apache.datasketches.hll.HllUnion;
import org.jspecify.annotations.Nullable;

/// What [SampleRun]s made of the pages of a table, put together.
public final class SampledRows {
    /// Of wide rows the sample has fewer.
    public static final long BYTES_MAX = 32L << 20;

    private final int rowsMax;
    private final long bytesMax;
    private final List<SqlType> types;
    private final HllUnion[] unions;
    private final PriorityQueue<Sampled> sample =
            new PriorityQueue<>(Comparator.comparingLong(Sampled::lot).reversed());

    /// Lots from here on are in the sample of some pages only.
    private long lotEnd;

    private long rowsRead;

    private long sampleBytes;

    private record Sampled(long lot, @Nullable Object[] values, long bytes) {}

    /// @param rowsMax of the sample
    public SampledRows(Fragment fragment, int rowsMax, long bytesMax) {
        this.bytesMax = bytesMax;
        lotEnd = ((Fragment.Output.Sample) fragment.output()).lotEnd();
        this.rowsMax = rowsMax;
        types = fragment.givenTypes();
        unions = new HllUnion[fragment.columns().size()];
        for (int i = 0; i < unions.length; i++) {
            unions[i] = new HllUnion(ColumnSketch.BITS);
        }
    }

    /// Takes the result of a page; false where the region gave up.
    public boolean add(ByteSlice bytes) {
        FragmentResult result = FragmentResult.read(types, bytes);
        if (result == null) {
            return false;
        }
        rowsRead += result.rowsRead();
        lotEnd = Math.min(lotEnd, result.states().getLong());
        for (int row = 0; row < result.count(); row++) {
            add(result.columns(), row);
        }
        while (!sample.isEmpty() && sample.peek().lot() >= lotEnd) {
            sampleBytes -= sample.remove().bytes();
        }
        for (HllUnion union : unions) {
            ByteSlice sketch = result.states().getBytes();
            if (!sketch.isEmpty()) {
                union.update(HllSketch.heapify(sketch.toByteArray()));
            }
        }
        return true;
    }

    private void add(Column[] columns, int row) {
        long lot = columns[0].number(row);
        if (lot >= lotEnd) {
            return;
        }
        @Nullable Object[] values = new Object[columns.length - 1];
        for (int i = 0; i < values.length; i++) {
            values[i] = columns[i + 1].get(row);
        }
        long bytes = ValueSize.ofRow(values);
        sample.add(new Sampled(lot, values, bytes));
        sampleBytes += bytes;
        while (sample.size() > rowsMax || sampleBytes > bytesMax && sample.size() > 1) {
            Sampled dropped = sample.remove();
            lotEnd = Math.min(lotEnd, dropped.lot());
            sampleBytes -= dropped.bytes();
        }
    }

    /// All pages so far as the result of one, for the [#add] of another instance.
    public ByteSlice toResult() {
        Column[] columns =
                types.stream().map(type -> new Column(type, sample.size())).toArray(Column[]::new);
        int row = 0;
        for (Sampled each : sample) {
            columns[0].setNumber(row, each.lot());
            for (int i = 1; i < columns.length; i++) {
                columns[i].set(row, each.values()[i - 1]);
            }
            row++;
        }
        ByteWriter out = FragmentResult.begin(rowsRead, columns, sample.size());
        out.putLong(lotEnd);
        for (HllUnion union : unions) {
            out.putBytes(ByteSlice.wrap(union.getResult().toCompactByteArray()));
        }
        return out.toSlice();
    }

    /// Later pages need not keep rows with this lot or a larger one.
    public long lotEnd() {
        return lotEnd;
    }

    /// How many rows there were.
    public long rowsRead() {
        return rowsRead;
    }

    /// About how many different values a column has; 0 where they have no order.
    public double distinct(int column) {
        return unions[column].getEstimate();
    }

    /// Some of the rows, or all; each has a value for each column.
    public List<@Nullable Object[]> rows() {
        List<Sampled> ordered = new ArrayList<>(sample);
        ordered.sort(Comparator.comparingLong(Sampled::lot));
        return ordered.stream().map(Sampled::values).toList();
    }
}
