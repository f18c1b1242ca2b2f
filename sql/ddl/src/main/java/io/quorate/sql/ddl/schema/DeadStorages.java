package io.quorate.sql.ddl.schema;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.store.DestroyedStorage;
import io.quorate.sql.ddl.schema.OrphanedPrefixes.CatalogCheck;
import io.quorate.sql.ddl.schema.OrphanedPrefixes.Orphan;
import io.quorate.sql.placement.StorageClaim;
import io.quorate.sql.row.Keys;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Graveyard;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/// Finds rows that belong to no table and no index any more: dropped, truncated, rewritten, of a session
/// that ended, or left by a node that died while it wrote them.
///
/// No statement reports these. Keys are there, and nothing names their prefix: neither the schema nor a
/// session's temporary tables. That alone may also be the rows of a table that is being made; but then the
/// transaction that makes it started before the rows were seen. Once every transaction is younger than
/// that, and nothing has named them since, only a FLASHBACK or a restore could. [DestroyedStorage] settles that race.
///
/// While a node does not answer, any unknown prefix may belong to one of its sessions, except those that the schema once named.
public final class DeadStorages implements Graveyard {
    private static final KeyRange ROWS = KeyRange.prefix(Keys.ROWS);

    private final SchemaManager schemas;
    private final TemporaryRows temporary;

    private final OrphanedPrefixes orphans;

    /// The prefixes that the schema named at the last look, or earlier if they still have rows.
    private final Set<ByteSlice> permanent = new HashSet<>();

    public DeadStorages(SchemaManager schemas, TemporaryRows temporary) {
        this.schemas = schemas;
        this.temporary = temporary;
        orphans = new OrphanedPrefixes(schemas);
    }

    @Override
    public List<KeyRange> deadSince(Timestamp safePoint) {
        Transaction transaction = schemas.begin(true);
        try {
            Timestamp now = transaction.statement().readTimestamp();
            NavigableSet<ByteSlice> unknown = prefixes(transaction);
            orphans.load(transaction);
            Map<ByteSlice, Orphan> suspects = orphans.byPrefix();
            suspects.forEach((prefix, orphan) -> {
                if (orphan.wasNamed()) {
                    permanent.add(prefix);
                }
            });
            permanent.retainAll(unknown);
            Catalog catalog = schemas.store().load(transaction);
            dropSuspectsNamedSinceLastLook(catalog, now);
            List<ByteSlice> named = new ArrayList<>(Keys.ofLargeObjects(catalog));
            catalog.tables().forEach(table -> named.addAll(prefixesOf(table)));
            permanent.addAll(named);
            named.forEach(unknown::remove);
            TemporaryRows.Prefixes sessions =
                    permanent.containsAll(unknown) && StorageClaim.allIn(catalog).isEmpty()
                            ? new TemporaryRows.Prefixes(List.of(), true)
                            : temporary.everywhere();
            NavigableSet<ByteSlice> claimed = new TreeSet<>(unknown);
            claimed.addAll(sessions.all());
            List<StorageClaim> expired =
                    schemas.placement().expired(catalog, claimed, safePoint, now);
            if (!expired.isEmpty()) {
                schemas.inBackground(publisher -> publisher.release(expired));
            }
            if (sessions.isComplete()) {
                sessions.all().forEach(unknown::remove);
            }
            suspects.keySet().retainAll(unknown);
            if (!sessions.isComplete()) {
                unknown.retainAll(permanent);
            }
            List<KeyRange> dead = new ArrayList<>();
            for (ByteSlice prefix : unknown) {
                Orphan orphan =
                        suspects.computeIfAbsent(
                                prefix, _ -> new Orphan(now, permanent.contains(prefix)));
                if (orphan.since().isBefore(safePoint)) {
                    dead.add(KeyRange.prefix(prefix));
                }
            }
            orphans.save(now);
            if (!dead.isEmpty()) {
                recordDecision(safePoint, transaction);
            }
            return dead;
        } finally {
            transaction.rollback();
        }
    }

    /// A table may have been created or brought back, and dropped, between two looks. Its rows are then kept from the drop on.
    private void dropSuspectsNamedSinceLastLook(Catalog catalog, Timestamp now) {
        Map<ByteSlice, Orphan> suspects = orphans.byPrefix();
        CatalogCheck last = orphans.lastCheck();
        if (!suspects.isEmpty() && catalog.version() != last.schemaVersion()) {
            try {
                schemas.forEachVersion(
                        last.at(),
                        now,
                        table -> prefixesOf(table).forEach(suspects::remove),
                        database -> suspects.remove(Keys.ofLargeObjects(database)));
            } catch (QuorateException error) {
                if (error.code() != ErrorCode.SNAPSHOT_TOO_OLD) {
                    throw error;
                }
                // Another node has collected meanwhile.
                suspects.clear();
            }
        }
        orphans.checked(new CatalogCheck(now, catalog.version()));
    }

    /// Fails if a schema change has adopted storage since the reader's snapshot.
    private void recordDecision(Timestamp safePoint, Transaction reader) {
        if (!safePoint.isAfter(DestroyedStorage.read(reader))) {
            return;
        }
        Transaction writer = schemas.beginOptimistic();
        try {
            DestroyedStorage.write(writer, safePoint, reader.statement().readTimestamp());
            writer.commit(Timestamp.MAX);
        } finally {
            writer.rollback();
        }
    }

    private static List<ByteSlice> prefixesOf(TableDescriptor table) {
        List<ByteSlice> prefixes = new ArrayList<>(Keys.prefixesOf(table));
        prefixes.add(Keys.receiptsOf(table));
        return prefixes;
    }

    @Override
    public void buried(List<KeyRange> ranges) {
        if (ranges.stream().map(KeyRange::start).noneMatch(orphans.byPrefix()::containsKey)) {
            return;
        }
        Transaction reader = schemas.begin(true);
        try {
            orphans.load(reader);
            ranges.forEach(range -> orphans.byPrefix().remove(range.start()));
            orphans.save(reader.statement().readTimestamp());
        } finally {
            reader.rollback();
        }
    }

    /// The prefixes under which there are rows: a look at the first key behind each.
    private static NavigableSet<ByteSlice> prefixes(Transaction transaction) {
        NavigableSet<ByteSlice> found = new TreeSet<>();
        ByteSlice from = ROWS.start();
        while (from != null) {
            try (Transaction.RowCursor rows =
                    transaction.statement().scan(new KeyRange(from, ROWS.end()), false, 1)) {
                KeyValue first = rows.next();
                if (first == null) {
                    return found;
                }
                ByteSlice prefix = first.key().slice(0, Keys.INDEX_PREFIX_BYTES);
                found.add(prefix);
                from = prefix.prefixEnd();
            }
        }
        return found;
    }
}
