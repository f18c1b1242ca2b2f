package io.quorate.txn.internal;

import io.quorate.region.api.KeyRange;
import java.util.List;

/// The keys of a table of which every node keeps a copy.
///
/// @param indexes the primary one first
public record ReferenceTable(long id, String name, List<Index> indexes) {
    /// The limit on the keys and values of a table's rows. A larger table is not copied. Writes to it succeed, because a dump
    /// sets the option before it loads the rows.
    public static final long BYTES_MAX = 32L << 20;

    /// @param isValid false while it is being built or dropped, when bulk loads may change it
    /// @param isUnique whether a foreign key can refer to its entries
    public record Index(KeyRange range, boolean isValid, boolean isUnique) {}

    public KeyRange rows() {
        return indexes.getFirst().range();
    }
}
