package io.quorate.sql.exec.runtime;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.row.LongReference;
import io.quorate.sql.row.LongValue;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Remembers which of the rows that a statement may change have long values.
///
/// The writer of a row has to delete the pieces that the row no longer refers to. It usually finds
/// the old references in the row's [LongValue]s. A plan may have read those values or left their
/// columns out, though, and the writer must then read the stored row again. This set spares all
/// other rows that read. It keeps hashes of keys, so it may also name a row without long values.
public final class WideTargets {
    private static final int HASH_MASK = (1 << 18) - 1;
    private static final int ENTRY_BYTES = 64;

    /// Null while it is empty. Looked up by key only.
    private @Nullable Set<Integer> hashes;

    /// Notes a stored row that is decoded together with its key.
    public void note(ByteSlice key, ByteSlice value) {
        if (LongReference.areIn(value)) {
            if (hashes == null) {
                hashes = new HashSet<>();
            }
            hashes.add(key.hashCode() & HASH_MASK);
            StatementMemory.need((long) ENTRY_BYTES * hashes.size());
        }
    }

    public boolean mayHave(ByteSlice key) {
        return hashes != null && hashes.contains(key.hashCode() & HASH_MASK);
    }
}
