package io.quorate.sql.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.version.ClusterFeature;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionClient;
import io.quorate.region.api.RegionLocation;
import io.quorate.region.api.VersionPage;
import io.quorate.region.api.VersionQuery;
import io.quorate.region.internal.RangeCuts;
import io.quorate.sql.api.BackupService;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.store.CatalogImage;
import io.quorate.sql.catalog.store.CatalogStore;
import io.quorate.sql.row.Keys;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.OwnTransactions;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.TransactionManager;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Chooses the timestamp and the key ranges of a backup. The ranges are those that the catalog names at some time that
/// the backup covers, which leaves out dropped and temporary tables and uncommitted bulk loads.
record BackupPlanner(
        Env env,
        TransactionManager transactions,
        CatalogStore store,
        ClusterMeta meta,
        RegionClient regions) {
    private static final int PAGE_BYTES = 256 << 10;

    /// Asking more regions one by one would outlast the call. Outdated boundaries only make some tasks remote.
    private static final int ASKED_REGIONS_MAX = 20_000;

    /// A full backup of fewer regions cuts the large ones into lanes, to keep its workers busy.
    private static final int CUT_REGIONS_MAX = 32;

    /// See [BackupService#begin].
    BackupService.Plan begin(long backup, BackupService.@Nullable Point parent, long holdMillis) {
        // The open transaction keeps the snapshot until the hold is stored.
        Timestamp at =
                new OwnTransactions(transactions)
                        .call(transaction -> {
                            if (parent != null
                                    && Hold.row(parent.backup()).read(transaction) == null) {
                                throw new QuorateException(
                                                ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                                                "this cluster does not know the previous backup")
                                        .withHint(
                                                "It was taken from another cluster, before a restore or a recovery, or too long ago. Take a full backup.");
                            }
                            Timestamp now = transaction.start();
                            Hold.forgetOld(transaction);
                            Timestamp held = parent == null ? now : parent.at();
                            Hold.row(backup)
                                    .write(transaction, new Hold(held, now.millis() + holdMillis));
                            return now;
                        });
        List<BackupService.Span> spans =
                spans(parent == null ? at : parent.at(), at, parent == null);
        return new BackupService.Plan(at, meta.allocateIds(1), spans, boundaries(parent == null));
    }

    List<ByteSlice> boundaries() {
        return boundaries(false);
    }

    private List<ByteSlice> boundaries(boolean cutsRegions) {
        List<RegionLocation> known = regions.locationsOf(KeyRange.ALL);
        List<RegionLocation> all =
                known.size() > ASKED_REGIONS_MAX ? known : regions.askLeadersOf(KeyRange.ALL);
        boolean asksForCuts =
                cutsRegions
                        && all.size() < CUT_REGIONS_MAX
                        && ClusterFeature.BACKUP_PAGES.isActive(env);
        SortedSet<ByteSlice> keys = new TreeSet<>();
        for (RegionLocation location : all) {
            KeyRange range = location.region().range();
            keys.add(range.start());
            NodeId leader = location.leader();
            if (asksForCuts && leader != null) {
                keys.addAll(RangeCuts.of(env, leader, range));
            }
        }
        return List.copyOf(keys);
    }

    /// An index that appears after `since` is new, since a bulk load writes its rows long before the catalog names them.
    /// That includes one that returns by FLASHBACK, which a concurrent full backup in between lacks.
    private List<BackupService.Span> spans(Timestamp since, Timestamp until, boolean isFull) {
        SortedMap<ByteSlice, Boolean> isNew = new TreeMap<>();
        isNew.put(BackupService.CATALOG.start(), isFull);
        Catalog catalog = catalogAt(since, null);
        catalog.tables()
                .forEach(table ->
                        Keys.prefixesOf(table).forEach(prefix -> isNew.put(prefix, isFull)));
        Keys.ofLargeObjects(catalog).forEach(prefix -> isNew.put(prefix, isFull));
        for (Timestamp change : schemaChanges(since, until)) {
            Catalog before = catalog;
            catalog = catalogAt(change, before);
            addNew(Keys.ofLargeObjects(catalog), Keys.ofLargeObjects(before), isNew);
            for (TableDescriptor table : catalog.tables()) {
                TableDescriptor old = before.table(table.oid());
                if (!table.equals(old)) {
                    addNew(
                            Keys.prefixesOf(table),
                            old == null ? List.of() : Keys.prefixesOf(old),
                            isNew);
                }
            }
        }
        return isNew.entrySet().stream()
                .map(each ->
                        new BackupService.Span(KeyRange.prefix(each.getKey()), each.getValue()))
                .toList();
    }

    private static void addNew(
            List<ByteSlice> now, List<ByteSlice> before, SortedMap<ByteSlice, Boolean> isNew) {
        now.stream()
                .filter(prefix -> !before.contains(prefix))
                .forEach(prefix -> isNew.put(prefix, true));
    }

    /// The first snapshot that sees each change, ascending. Snapshots, and so the points of a restore, are even.
    private SortedSet<Timestamp> schemaChanges(Timestamp since, Timestamp until) {
        SortedSet<Timestamp> changes = new TreeSet<>();
        VersionQuery query =
                new VersionQuery(CatalogImage.versionRange(), since, until, false, PAGE_BYTES);
        while (query != null) {
            VersionQuery.Result result = transactions.export(query);
            VersionPage.Cursor versions = result.page().cursor();
            while (versions.next()) {
                changes.add(new Timestamp((versions.commit().value() + 1) & ~1L));
            }
            query = result.rest();
        }
        return changes;
    }

    private Catalog catalogAt(Timestamp snapshot, @Nullable Catalog known) {
        Transaction transaction = transactions.readAt(snapshot);
        try {
            return store.load(transaction, known);
        } finally {
            transaction.rollback();
        }
    }
}
