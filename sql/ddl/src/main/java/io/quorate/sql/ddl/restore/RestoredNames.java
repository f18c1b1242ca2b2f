package io.quorate.sql.ddl.restore;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.listing.DefaultNames;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Gives restored relations names that are free.
final class RestoredNames {
    private static final int NAME_BYTES_MAX = 63;

    private final Schema live;
    private final Set<List<String>> given = new HashSet<>();

    RestoredNames(Schema live) {
        this.live = live;
    }

    /// Throws DUPLICATE_TABLE unless the name is free.
    void require(String schema, String name) {
        if (!isFree(schema, name)) {
            throw new QuorateException(
                            ErrorCode.DUPLICATE_TABLE, "relation \"" + name + "\" already exists")
                    .withHint("Rename it, or restore under another name.");
        }
        given.add(List.of(schema, name));
    }

    /// For an index, a sequence or a partition: its own name if that is free, or else one that follows its table's new
    /// name, or else one with a suffix.
    String choose(String schema, String name, String oldTable, String newTable) {
        String chosen = name;
        if (!isFree(schema, chosen) && name.startsWith(oldTable)) {
            String following = newTable + name.substring(oldTable.length());
            chosen = ByteSlice.utf8(following).length() <= NAME_BYTES_MAX ? following : name;
        }
        if (!isFree(schema, chosen)) {
            chosen = DefaultNames.choose(chosen, "", "restored", each -> isFree(schema, each));
        }
        given.add(List.of(schema, chosen));
        return chosen;
    }

    private boolean isFree(String schema, String name) {
        return !given.contains(List.of(schema, name))
                && !live.isTaken(schema, name)
                && live.findType(schema, name, List.of()) == null;
    }
}
