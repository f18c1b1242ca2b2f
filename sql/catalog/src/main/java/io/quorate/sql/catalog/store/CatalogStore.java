package io.quorate.sql.catalog.store;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.VersionPage;
import io.quorate.region.api.VersionQuery;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.codec.DescriptorCodec;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.TransactionManager;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Descriptors in the key space, under `m`: the schema's version, then one key per object, comment and
/// set of rights. Every change of the schema writes the version too, and which keys it changed.
public final class CatalogStore {
    static final ByteSlice VERSION_KEY = ByteSlice.utf8("mv");

    /// For reads of old versions of catalog rows.
    static final int PAGE_BYTES = 256 << 10;

    /// What is read as the schema: everything but the changes, index builds (`mj`), and the counters of sequences
    /// (`mq`), which are locked all the time.
    private static final List<KeyRange> DESCRIPTORS = descriptorRanges();

    private final Schema.SystemViews systemViews;

    public CatalogStore(Schema.SystemViews systemViews) {
        this.systemViews = systemViews;
    }

    /// Joins neighbouring prefixes, since each range costs a scan.
    private static List<KeyRange> descriptorRanges() {
        Set<ByteSlice> prefixes =
                new TreeSet<>(
                        List.of(
                                CatalogRow.SCOPED.prefix(),
                                CatalogRow.SETTINGS.prefix(),
                                VERSION_KEY));
        CatalogRow.prefixes().forEach(prefix -> prefixes.add(prefix.slice(0, 2)));
        List<KeyRange> ranges = new ArrayList<>();
        for (ByteSlice prefix : prefixes) {
            boolean adjoins = !ranges.isEmpty() && prefix.equals(ranges.getLast().end());
            ranges.add(
                    new KeyRange(
                            adjoins ? ranges.removeLast().start() : prefix,
                            KeyRange.prefix(prefix).end()));
        }
        return List.copyOf(ranges);
    }

    /// A catalog with other rows on top, under the same version.
    public Catalog apply(List<CatalogEdits.Row> rows, Catalog base) {
        StoredCatalog objects = new StoredCatalog(base, base);
        rows.forEach(row -> objects.take(row.key(), row.value()));
        return objects.catalog(base.version());
    }

    /// The version of the schema in the transaction's snapshot, which [#load] would read.
    public long version(Transaction transaction) {
        ByteSlice value = transaction.statement().get(VERSION_KEY);
        return value == null ? 0 : version(value);
    }

    /// The cluster version of the last schema change in the transaction's snapshot; 0 before version 4.
    public static int clusterVersion(Transaction transaction) {
        return VersionRow.decode(transaction.statement().get(VERSION_KEY)).clusterVersion();
    }

    /// The key of a table's descriptor, which every change of the table writes.
    public static KeyRange descriptorOf(long table, Catalog catalog) {
        ByteSlice key =
                CatalogRow.inScope(
                        catalog.databaseOfTable(table, Catalog.SHARED),
                        CatalogRow.TABLES.key(table));
        return new KeyRange(key, key.successor());
    }

    private static long version(ByteSlice value) {
        return VersionRow.decode(value).schemaVersion();
    }

    /// The whole catalog in the transaction's snapshot.
    public Catalog load(Transaction transaction) {
        return loadWhole(transaction, Catalog.initial(systemViews));
    }

    /// The catalog that these rows hold. They may include other keys under `m`.
    public Catalog of(Map<ByteSlice, ByteSlice> rows) {
        Catalog initial = Catalog.initial(systemViews);
        StoredCatalog objects = new StoredCatalog(initial, initial);
        rows.forEach((key, value) -> {
            if (!key.equals(VERSION_KEY)
                    && DESCRIPTORS.stream().anyMatch(part -> part.contains(key))) {
                objects.take(key, value);
            }
        });
        ByteSlice version = rows.get(VERSION_KEY);
        return objects.catalog(version == null ? 0 : version(version));
    }

    /// Visits each table descriptor, and the oid of each database descriptor, that was committed after `since` and up to `until`. Throws SNAPSHOT_TOO_OLD if
    /// garbage collection has passed `since`.
    public static void forEachVersion(
            TransactionManager transactions,
            Timestamp since,
            Timestamp until,
            Consumer<TableDescriptor> tables,
            LongConsumer databases) {
        for (CatalogRow kind :
                List.of(CatalogRow.DATABASES, CatalogRow.SCOPED, CatalogRow.TABLES)) {
            VersionQuery query =
                    new VersionQuery(
                            KeyRange.prefix(kind.prefix()), since, until, false, PAGE_BYTES);
            while (query != null) {
                VersionQuery.Result result = transactions.export(query);
                for (VersionPage.Cursor row = result.page().cursor(); row.next(); ) {
                    ByteSlice value = row.value();
                    if (value != null
                            && CatalogRow.TABLES.has(CatalogRow.withoutScope(row.key()))) {
                        tables.accept(DescriptorCodec.readTable(value));
                    } else if (CatalogRow.DATABASES.has(row.key())) {
                        databases.accept(CatalogRow.DATABASES.oid(row.key()));
                    }
                }
                query = result.rest();
            }
        }
    }

    /// @param similar whose descriptors serve where they are equal, so that readers of old versions do not each hold
    ///     a copy of the catalog
    private Catalog loadWhole(Transaction transaction, Catalog similar) {
        StoredCatalog objects = new StoredCatalog(Catalog.initial(systemViews), similar);
        long version = 0;
        for (KeyRange part : DESCRIPTORS) {
            try (Transaction.RowCursor cursor = transaction.statement().scan(part, false, 0)) {
                for (KeyValue row = cursor.next(); row != null; row = cursor.next()) {
                    if (row.key().equals(VERSION_KEY)) {
                        version = version(row.value());
                    } else {
                        objects.take(row.key(), row.value());
                    }
                }
            }
        }
        return objects.catalog(version);
    }

    /// The catalog in the transaction's snapshot, read as what changed since a version that is known. The
    /// transaction has changed none of it.
    public Catalog load(Transaction transaction, @Nullable Catalog known) {
        return load(transaction, known, () -> transaction);
    }

    /// The same, but also reads only the differences if the known version is newer than the snapshot.
    ///
    /// @param present gives a reader whose snapshot has the known version or a later one
    public Catalog load(
            Transaction transaction, @Nullable Catalog known, Supplier<Transaction> present) {
        if (known == null) {
            return load(transaction);
        }
        long version = version(transaction);
        if (version == known.version()) {
            return known;
        }
        boolean isOlder = version < known.version();
        Set<ByteSlice> changed =
                isOlder
                        ? changed(present.get(), version, known.version())
                        : changed(transaction, known.version(), version);
        // An initial database has no row before its first change, which would read as a drop.
        if (changed == null || (isOlder && changed.stream().anyMatch(CatalogRow.DATABASES::has))) {
            return loadWhole(transaction, known);
        }
        StoredCatalog objects = new StoredCatalog(known, known);
        Map<ByteSlice, ByteSlice> values = transaction.statement().get(List.copyOf(changed));
        changed.forEach(key -> objects.take(key, values.get(key)));
        return objects.catalog(version);
    }

    /// The keys that changed between two versions; null if not all of that is noted.
    private static @Nullable Set<ByteSlice> changed(
            Transaction transaction, long from, long until) {
        if (until - from > CatalogEdits.VERSIONS_NOTED) {
            return null;
        }
        Set<ByteSlice> changed = new TreeSet<>();
        long seen = from;
        KeyRange notes =
                new KeyRange(CatalogRow.CHANGES.key(from + 1), CatalogRow.CHANGES.key(until + 1));
        try (Transaction.RowCursor cursor = transaction.statement().scan(notes, false, 0)) {
            for (KeyValue row = cursor.next(); row != null; row = cursor.next()) {
                changed.addAll(CatalogEdits.readKeys(row.value()));
                seen++;
            }
        }
        return seen == until ? changed : null;
    }
}
