package io.quorate.txn.internal;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.tso.api.Timestamp;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The reference tables of one schema version. Immutable.
public final class ReferenceTables {
    public static final ReferenceTables NONE = new ReferenceTables(List.of());

    private final Map<Long, ReferenceTable> byId = new TreeMap<>();
    private final NavigableMap<ByteSlice, Location> byFirstKey = new TreeMap<>();

    /// The catalog, as the transaction layer sees it.
    public interface Source {
        /// Those of the newest version that this node knows. Does not block.
        ReferenceTables current();

        /// Reads a table's definition at a snapshot; null unless it is a reference table there.
        @Nullable ReferenceTable at(Timestamp snapshot, long id);
    }

    public record Location(ReferenceTable table, ReferenceTable.Index index) {}

    public ReferenceTables(Collection<ReferenceTable> tables) {
        for (ReferenceTable table : tables) {
            byId.put(table.id(), table);
            table.indexes()
                    .forEach(index ->
                            byFirstKey.put(index.range().start(), new Location(table, index)));
        }
    }

    public boolean isEmpty() {
        return byId.isEmpty();
    }

    public boolean has(long id) {
        return byId.containsKey(id);
    }

    /// Null for a key of no reference table.
    public @Nullable Location locate(ByteSlice key) {
        Map.Entry<ByteSlice, Location> below = byFirstKey.floorEntry(key);
        return below != null && below.getValue().index().range().contains(key)
                ? below.getValue()
                : null;
    }
}
