package io.quorate.sql.system.view;

import io.quorate.common.memory.MemoryAccount;
import io.quorate.common.memory.MemoryPool;
import io.quorate.sql.access.Principal;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SchemaReads;
import io.quorate.sql.catalog.SystemView.SystemContext;
import io.quorate.sql.system.view.RowSet.Row;
import io.quorate.sql.type.value.HeapSize;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// All rows of a system relation, for all readers. One thread fills it, and then nobody changes it. Its memory counts until the
/// cache and the last scan have released it.
final class ViewCopy implements RowSet.Sink {
    /// A row's object, its places in two lists and its rule of visibility.
    private static final int ROW_BYTES = 96;

    /// The lookups that are recorded for a table.
    private static final int TABLE_BYTES = 512;

    private final MemoryAccount.Reservation memory;
    private final Runnable makeRoom;
    private final AtomicInteger holders = new AtomicInteger(1);
    private final List<Row> rows = new ArrayList<>();

    /// By the oid of the table.
    private final Map<Long, TableRows> byTable = new HashMap<>();

    /// Those of the previous copy, while this one is filled.
    private Map<Long, TableRows> earlier;

    private boolean fits = true;

    private record TableRows(Relation table, SchemaReads reads, List<Row> rows, long bytes) {}

    /// @param makeRoom is called when the pool is full
    /// @param previous supplies the rows of unchanged tables
    ViewCopy(MemoryPool pool, Runnable makeRoom, @Nullable ViewCopy previous) {
        memory = new MemoryAccount(pool).open("the rows of a system view");
        this.makeRoom = makeRoom;
        earlier = previous == null ? Map.of() : previous.byTable;
    }

    /// False if the rows do not fit, and the copy must not be read.
    boolean fill(Shape shape, SystemContext context, Consumer<RowSet> content) {
        RowSet.fill(shape, context, Subjects.all(context.schema()), content, this);
        earlier = Map.of();
        return fits;
    }

    @Override
    public void add(Row row) {
        if (fits && reserve(bytesOf(row.values()))) {
            rows.add(row);
        }
    }

    /// Most values are constants or names that adjacent rows share, and those count once.
    @SuppressWarnings("ReferenceEquality")
    private long bytesOf(@Nullable Object[] values) {
        long bytes = ROW_BYTES + HeapSize.ofArray(values.length);
        for (int i = 0; i < values.length; i++) {
            if (rows.isEmpty() || values[i] != rows.getLast().values()[i]) {
                bytes += HeapSize.of(values[i]);
            }
        }
        return bytes;
    }

    @Override
    public boolean admits(int column, @Nullable Object value) {
        return fits;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // Versions of a catalog share what has not changed.
    public void addRelation(Schema schema, Relation described, Consumer<Schema> fill) {
        if (!reserve(TABLE_BYTES)) {
            return;
        }
        TableRows known = earlier.get(described.oid());
        if (known == null || known.table() != described || !known.reads().holdIn(schema)) {
            int first = rows.size();
            long bytesBefore = memory.bytes();
            SchemaReads.Recorded<List<Row>> made =
                    SchemaReads.record(
                            schema,
                            seen -> {
                                fill.accept(seen);
                                return List.copyOf(rows.subList(first, rows.size()));
                            });
            known =
                    new TableRows(
                            described, made.reads(), made.result(), memory.bytes() - bytesBefore);
        } else if (reserve(known.bytes())) {
            rows.addAll(known.rows());
        }
        byTable.put(described.oid(), known);
    }

    private boolean reserve(long bytes) {
        if (fits && !memory.tryResize(memory.bytes() + bytes)) {
            makeRoom.run();
            fits = memory.tryResize(memory.bytes() + bytes);
        }
        return fits;
    }

    /// Whether the next copy can reuse the rows of unchanged tables.
    boolean isIncremental() {
        return !byTable.isEmpty();
    }

    Iterable<@Nullable Object[]> visibleTo(Principal reader) {
        return () ->
                rows.stream().filter(row -> row.isVisibleTo(reader)).map(Row::values).iterator();
    }

    /// Only while another holder has it.
    ViewCopy retain() {
        holders.incrementAndGet();
        return this;
    }

    void release() {
        if (holders.decrementAndGet() == 0) {
            memory.release();
        }
    }
}
