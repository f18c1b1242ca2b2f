package io.quorate.sql.ddl.schema;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codecs;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.RecordTable;
import io.quorate.txn.internal.StoredRecord;
import io.quorate.txn.internal.Transaction;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The prefixes whose rows [DeadStorages] has found without an owner. From cluster version 7 they
/// are stored, so that their wait goes on after a restart and under another collector. For one thread.
final class OrphanedPrefixes {
    private static final RecordTable<Orphan> ORPHANS =
            new RecordTable<>(ByteSlice.utf8("go"), Codecs.versioned(1, Orphan.class));
    private static final StoredRecord<CatalogCheck> CHECK =
            new StoredRecord<>(ByteSlice.utf8("gc"), Codecs.versioned(1, CatalogCheck.class));

    /// @param since when the rows were first seen without an owner
    /// @param wasNamed whether the schema once named them, so that they belong to no session
    record Orphan(Timestamp since, boolean wasNamed) {}

    /// No catalog up to this one has named a prefix since it became an orphan.
    record CatalogCheck(Timestamp at, long schemaVersion) {}

    private final SchemaManager schemas;
    private final Map<ByteSlice, Orphan> orphans = new TreeMap<>();
    private CatalogCheck check = new CatalogCheck(Timestamp.ZERO, 0);

    // As last loaded.
    private Map<ByteSlice, Orphan> storedOrphans = Map.of();
    private @Nullable CatalogCheck storedCheck;

    OrphanedPrefixes(SchemaManager schemas) {
        this.schemas = schemas;
    }

    /// Returns the orphans, for the caller to change before it [saves][#save] them.
    Map<ByteSlice, Orphan> byPrefix() {
        return orphans;
    }

    CatalogCheck lastCheck() {
        return check;
    }

    void checked(CatalogCheck newest) {
        check = newest;
    }

    /// Replaces the state by the stored one, if there is any.
    void load(Transaction reader) {
        storedCheck = CHECK.read(reader);
        if (storedCheck != null) {
            check = storedCheck;
            storedOrphans = ORPHANS.readAll(reader);
            orphans.clear();
            orphans.putAll(storedOrphans);
        }
    }

    /// Stores the changes since [#load]. Fails if another collector has stored its own meanwhile.
    ///
    /// @param readAt the snapshot of the load
    void save(Timestamp readAt) {
        boolean isCheckStored =
                storedCheck != null && storedCheck.schemaVersion() == check.schemaVersion();
        if (orphans.equals(storedOrphans) && (orphans.isEmpty() || isCheckStored)) {
            return;
        }
        Transaction writer = schemas.beginOptimistic();
        try {
            CHECK.overwrite(writer, check, readAt);
            for (ByteSlice prefix : storedOrphans.keySet()) {
                if (!orphans.containsKey(prefix)) {
                    ORPHANS.row(prefix).delete(writer);
                }
            }
            orphans.forEach((prefix, orphan) -> {
                if (!orphan.equals(storedOrphans.get(prefix))) {
                    ORPHANS.row(prefix).write(writer, orphan);
                }
            });
            writer.commit(Timestamp.MAX);
        } finally {
            writer.rollback();
        }
    }
}
