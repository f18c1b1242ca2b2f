package io.quorate.sql.exec.runtime;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.exec.spill.Account;
import io.quorate.sql.exec.spill.HashedRows;
import io.quorate.sql.exec.spill.HeldRows;
import io.quorate.sql.exec.spill.RowSource;
import io.quorate.sql.exec.spill.Sorter;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.value.HeapSize;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The matches of a subquery for all arguments, by their keys. They are in a hash table, or all in
/// a file once memory is refused. The matches of one key keep their order.
final class MatchTable implements AutoCloseable {
    private static final long LIST_BYTES = 48;

    private final SqlType[] types;
    private final Workspace workspace;
    private final Account account;
    private Map<GroupKey, List<@Nullable Object[]>> inMemory = new HashMap<>();

    /// Takes the rows of a table that does not fit: a hash, the key and the columns.
    private @Nullable Sorter sorter;

    private @Nullable HashedRows onDisk;

    MatchTable(SqlType[] types, Workspace workspace) {
        this.types = types;
        this.workspace = workspace;
        account = workspace.spillable();
    }

    /// @param row a key, followed by the columns of its match
    void add(@Nullable Object[] row) {
        GroupKey key = new GroupKey(types, Arrays.copyOf(row, types.length));
        if (GroupKey.hasNull(key.values())) {
            return; // NULL equals nothing
        }
        @Nullable Object[] columns = Arrays.copyOfRange(row, types.length, row.length);
        if (sorter != null) {
            sorter.add(stored(key, columns));
            return;
        }
        List<@Nullable Object[]> rows = inMemory.computeIfAbsent(key, _ -> new ArrayList<>(1));
        long keyBytes = rows.isEmpty() ? HeapSize.MAP_ENTRY + key.heapBytes() + LIST_BYTES : 0;
        rows.add(columns);
        if (!account.tryTake(keyBytes + HeapSize.REFERENCE + HeapSize.of(columns))) {
            spill();
        }
    }

    private void spill() {
        Sorter byHash =
                new Sorter(
                        workspace,
                        new RowOrder(List.of(new SortKey(0, SqlType.INT4, false, false))));
        sorter = byHash;
        inMemory.forEach((key, rows) -> {
            Cancellation.step();
            rows.forEach(columns -> byHash.add(stored(key, columns)));
        });
        inMemory = new HashMap<>();
        account.release(account.heldBytes());
    }

    private @Nullable Object[] stored(GroupKey key, @Nullable Object[] columns) {
        @Nullable Object[] row = new Object[1 + types.length + columns.length];
        row[0] = (long) key.hashCode();
        System.arraycopy(key.values(), 0, row, 1, types.length);
        System.arraycopy(columns, 0, row, 1 + types.length, columns.length);
        return row;
    }

    /// Ends the adding of rows.
    void finish() {
        if (sorter != null) {
            try (Sorter all = sorter;
                    RowSource rows = all.sorted()) {
                sorter = null;
                onDisk = new HashedRows(rows, account);
            }
        }
    }

    /// Returns the columns of a key's matches.
    RowSource read(GroupKey key) {
        if (onDisk == null) {
            return new HeldRows.ListSource(inMemory.getOrDefault(key, List.of()));
        }
        RowSource sameHash = onDisk.read(key.hashCode());
        int keyEnd = 1 + types.length;
        return new RowSource() {
            @Override
            public @Nullable Object @Nullable [] next() {
                @Nullable Object[] row = sameHash.next();
                while (row != null
                        && !key.equals(new GroupKey(types, Arrays.copyOfRange(row, 1, keyEnd)))) {
                    row = sameHash.next();
                }
                return row == null ? null : Arrays.copyOfRange(row, keyEnd, row.length);
            }

            @Override
            public void close() {
                sameHash.close();
            }
        };
    }

    @Override
    public void close() {
        if (sorter != null) {
            sorter.close();
        }
        account.close();
    }
}
