package io.quorate.sql.system.pgcatalog;

import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import org.jspecify.annotations.Nullable;

/// Gives `relfilenode` and `pg_relation_filenode`: the storage number of a relation, which changes
/// whenever its rows or entries are written anew. A table shares it with the indexes built with it.
public final class FileNodes {
    private FileNodes() {}

    /// Returns null for an oid that is no relation with storage.
    public static @Nullable Long of(long oid, Schema schema) {
        if (schema.sequence(oid) != null) {
            return oid;
        }
        if (!(schema.holderOf(oid) instanceof TableDescriptor table) || table.isPartitioned()) {
            return null;
        }
        IndexDescriptor index = oid == table.oid() ? table.primary() : table.index(oid);
        return index == null ? null : Long.valueOf(of(oid, index));
    }

    /// @param stored an index, or the primary index of a table
    static long of(long oid, IndexDescriptor stored) {
        return stored.storage() == 0 ? oid : stored.storage();
    }
}
