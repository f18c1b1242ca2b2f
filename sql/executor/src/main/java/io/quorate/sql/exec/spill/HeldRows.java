package io.quorate.sql.exec.spill;

import io.quorate.common.internal.LruMap;
import io.quorate.sql.type.value.HeapSize;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/// Rows in the order they came, to be read any number of times and at any place: in memory, or all on
/// disk once memory was refused.
public final class HeldRows implements Iterable<@Nullable Object[]>, AutoCloseable {
    /// What a list needs for each row, with its growing.
    static final int SLOT_BYTES = 8;

    /// How many blocks of the file are kept in memory for [#get].
    private static final int BLOCKS_KEPT = 8;

    /// Rows take about so much more room in memory than in a file.
    private static final long OBJECTS_PER_BYTES = 4;

    private final Account account;
    private List<@Nullable Object[]> rows = new ArrayList<>();
    private @Nullable RowFile file;
    private boolean isFinished;
    private long rowBytes;
    private int countedBlocks;

    private final LruMap<Integer, List<@Nullable Object[]>> blocks = LruMap.unbounded();

    /// @param account for these rows alone
    HeldRows(Account account) {
        this.account = account;
    }

    /// Before anything was read.
    public void add(@Nullable Object[] row) {
        add(row, file == null ? HeapSize.of(row) + SLOT_BYTES : 0);
    }

    /// As [#add], for a row that is in memory anyway, on another account.
    public void addShared(@Nullable Object[] row) {
        add(row, SLOT_BYTES);
    }

    /// Adds a row if the rows are in memory and it fits there. Returns whether the row was added.
    ///
    /// @param bytesMax the most memory that all rows may then take
    public boolean tryAddInMemory(@Nullable Object[] row, long bytesMax) {
        long bytes = HeapSize.of(row) + SLOT_BYTES;
        return file == null && rowBytes + bytes <= bytesMax && tryHold(row, bytes);
    }

    private void add(@Nullable Object[] row, long bytes) {
        RowFile target = file;
        if (target == null) {
            if (tryHold(row, bytes)) {
                return;
            }
            target = moveToFile();
        }
        target.add(row);
    }

    private boolean tryHold(@Nullable Object[] row, long bytes) {
        if (!account.tryTake(bytes)) {
            return false;
        }
        rowBytes += bytes;
        rows.add(row);
        return true;
    }

    /// Moves the rows to disk, to free their memory. Only before anything was read.
    public void spill() {
        if (file == null) {
            moveToFile();
        }
    }

    private RowFile moveToFile() {
        RowFile target = account.newFile();
        file = target;
        rows.forEach(target::add);
        rows = new ArrayList<>();
        account.release(rowBytes);
        return target;
    }

    public long size() {
        return file == null ? rows.size() : file.size();
    }

    public boolean isEmpty() {
        return size() == 0;
    }

    public boolean isOnDisk() {
        return file != null;
    }

    /// @param index from 0
    public @Nullable Object[] get(long index) {
        RowFile source = finished();
        if (source == null) {
            return rows.get((int) index);
        }
        int number = source.blockOf(index);
        List<@Nullable Object[]> block = blocks.get(number);
        if (block == null) {
            if (source.isWide(number)) {
                // Of the wide blocks, only the one that was used last stays beside it.
                List<Integer> wide = blocks.keySet().stream().filter(source::isWide).toList();
                if (wide.size() > 1) {
                    blocks.remove(wide.getFirst());
                }
            }
            if (blocks.size() == BLOCKS_KEPT) {
                blocks.pollFirstEntry();
            } else if (blocks.size() == countedBlocks) {
                account.take(OBJECTS_PER_BYTES * account.workspace().blockBytes());
                countedBlocks++;
            }
            block = source.rowsOf(number);
            blocks.put(number, block);
        }
        return block.get((int) (index - source.firstRowOf(number)));
    }

    /// All rows from the first; several may read at the same time.
    public RowSource read() {
        RowFile source = finished();
        return source == null ? new ListSource(rows) : source.read();
    }

    @Override
    public Iterator<@Nullable Object[]> iterator() {
        RowSource source = read();
        return new Iterator<>() {
            private @Nullable Object @Nullable [] following = source.next();

            @Override
            public boolean hasNext() {
                return following != null;
            }

            @Override
            public @Nullable Object[] next() {
                @Nullable Object[] row = following;
                if (row == null) {
                    throw new NoSuchElementException();
                }
                following = source.next();
                if (following == null) {
                    source.close();
                }
                return row;
            }
        };
    }

    private @Nullable RowFile finished() {
        RowFile source = file;
        if (source != null && !isFinished) {
            source.finish();
            isFinished = true;
        }
        return source;
    }

    public Account account() {
        return account;
    }

    /// May be called again.
    @Override
    public void close() {
        rows = new ArrayList<>();
        blocks.clear();
        account.close();
    }

    public static final class ListSource implements RowSource {
        private final List<@Nullable Object[]> rows;
        private int position;

        public ListSource(List<@Nullable Object[]> rows) {
            this.rows = rows;
        }

        @Override
        public @Nullable Object @Nullable [] next() {
            return position == rows.size() ? null : rows.get(position++);
        }

        @Override
        public void close() {}
    }
}
