package io.quorate.server.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.VersionPage;
import io.quorate.sql.api.BackupService;
import io.quorate.sql.internal.PartialRestore;
import io.quorate.sql.internal.PartialRestoreWire;
import io.quorate.tso.api.Timestamp;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Restores the state at one timestamp into an empty cluster. Every byte that it needs is verified before the cluster is
/// touched. The chain is merged here, so the cluster gets each row once.
///
/// [#runPart] restores one database or table into a live cluster instead.
public final class RestoreJob {
    /// What a stored version takes besides its key and value.
    private static final int VERSION_BYTES = 40;

    private final JobContext context;
    private final BackupDirectory directory;
    private final Workers workers;

    public RestoreJob(JobContext context, Path directory) {
        this(context, BackupLocation.of(directory));
    }

    public RestoreJob(JobContext context, BackupLocation location) {
        this.context = context;
        this.directory = new BackupDirectory(location);
        workers = new Workers(context);
    }

    /// The timestamp that a restore to this time uses. Throws if the oracle's time was not the wall time then.
    public Timestamp timestampOf(Instant time) throws IOException {
        return directory.timestampOf(time, context.output());
    }

    /// Verifies what a restore would read, without a cluster.
    ///
    /// @param at an even timestamp; null for that of the newest backup
    public void check(@Nullable Timestamp at) throws IOException {
        verified(at);
        context.output().accept(directory.coverage());
    }

    /// @param at as for [#check]
    public void run(@Nullable Timestamp at) throws IOException {
        long began = context.clock().nanos();
        BackupDirectory.Chain chain = verified(at);
        BackupService.Point point = new BackupService.Point(chain.last().id(), chain.at());
        VersionPage catalog = catalog(chain);
        try (ClusterLink link = ClusterLink.open(context, () -> false)) {
            NavigableMap<ByteSlice, KeyRange> indexes = new TreeMap<>();
            link.service()
                    .beginRestore(point, chain.last().nextId(), catalog)
                    .forEach(index -> indexes.put(index.start(), index));
            context.output()
                    .accept(
                            "restoring to "
                                    + Progress.time(chain.at())
                                    + "; the cluster refuses SQL connections until this is finished");
            Predicate<Manifest.Block> isLive =
                    block -> {
                        Map.Entry<ByteSlice, KeyRange> index = indexes.floorEntry(block.first());
                        return index != null && index.getValue().contains(block.first());
                    };
            List<KeyRange> regions = regions(chain, isLive);
            Progress progress = new Progress(context, "wrote", regions.size(), "regions");
            try {
                workers.run(
                        regions.size(),
                        threads(chain),
                        (number, service) -> {
                            KeyRange region = regions.get(number);
                            split(service, region.start(), region.end());
                            load(
                                    new MergedRows(chain, region, isLive),
                                    UnaryOperator.identity(),
                                    page -> service.ingest(point, page),
                                    progress);
                        },
                        progress::show);
                link.service().finishRestore(point, catalog);
                for (VersionPage.Cursor record = catalog.cursor(); record.next(); ) {
                    progress.add(1);
                }
            } catch (IOException | RuntimeException failure) {
                context.output()
                        .accept(
                                "the restore did not finish; run it again with --time "
                                        + Progress.time(chain.at()));
                throw failure;
            }
            context.output()
                    .accept(
                            String.format(
                                    Locale.ROOT,
                                    "restore is complete: %,d records in %s",
                                    progress.records(),
                                    Progress.seconds(context.clock().nanos() - began)));
        }
    }

    /// Reads only the blocks that it needs, and verifies each as it does: nothing is visible before the last step.
    ///
    /// @param at as for [#check]
    /// @param id a random number that names this restore
    public void runPart(@Nullable Timestamp at, PartialRestore.Selection selection, long id)
            throws IOException {
        long began = context.clock().nanos();
        BackupDirectory.Chain chain = at == null ? directory.latest() : directory.covering(at);
        PartialRestore.Request request =
                new PartialRestore.Request(id, chain.at(), selection, catalog(chain));
        try (ClusterLink link = ClusterLink.open(context, () -> false)) {
            long records;
            try {
                PartialRestore cluster = new PartialRestoreWire(link.service()::restorePart);
                PartialRestore.Plan plan = cluster.begin(request);
                context.output().accept("restoring as of " + Progress.time(chain.at()));
                plan.messages().forEach(context.output());
                records = loadPart(chain, id, plan.prefixes());
                cluster.finish(request).stream()
                        .filter(message -> !plan.messages().contains(message))
                        .forEach(context.output());
            } finally {
                release(link, id);
            }
            context.output()
                    .accept(
                            String.format(
                                    Locale.ROOT,
                                    "restore is complete: %,d records in %s",
                                    records,
                                    Progress.seconds(context.clock().nanos() - began)));
        }
    }

    /// Returns the number of records.
    ///
    /// @param prefixes the new prefix for each one of the backup that is wanted
    private long loadPart(
            BackupDirectory.Chain chain, long id, NavigableMap<ByteSlice, ByteSlice> prefixes)
            throws IOException {
        Predicate<Manifest.Block> isWanted =
                block -> {
                    ByteSlice prefix = prefixes.floorKey(block.first());
                    return prefix != null && block.first().startsWith(prefix);
                };
        UnaryOperator<ByteSlice> moved =
                key -> {
                    Map.Entry<ByteSlice, ByteSlice> prefix =
                            Check.present(prefixes.floorEntry(key), "a block lies in one index");
                    return prefix.getValue().concat(key.slice(prefix.getKey().length()));
                };
        List<KeyRange> regions = regions(chain, isWanted);
        Progress progress = new Progress(context, "wrote", regions.size(), "regions");
        workers.run(
                regions.size(),
                threads(chain),
                (number, service) -> {
                    KeyRange region = regions.get(number);
                    ByteSlice end = region.end();
                    split(
                            service,
                            number == 0 ? region.start() : moved.apply(region.start()),
                            end == null ? null : moved.apply(end));
                    PartialRestore cluster = new PartialRestoreWire(service::restorePart);
                    load(
                            new MergedRows(chain, region, isWanted),
                            moved,
                            page -> cluster.ingest(id, page),
                            progress);
                },
                progress::show);
        return progress.records();
    }

    /// The hold ends by itself, so a failure here does not change the restore's outcome.
    private void release(ClusterLink link, long id) {
        try {
            link.service().release(id);
        } catch (QuorateException unreachable) {
            context.output()
                    .accept(
                            "garbage collection is held back for ten more minutes: "
                                    + unreachable.message());
        }
    }

    private BackupDirectory.Chain verified(@Nullable Timestamp at) throws IOException {
        BackupDirectory.Chain chain = at == null ? directory.latest() : directory.covering(at);
        chain.verify(context, workers);
        for (StoredBackup backup : chain.backups()) {
            context.output()
                    .accept(
                            backup.path()
                                    + " is intact: "
                                    + Progress.size(backup.manifest().storedBytes())
                                    + ", taken at "
                                    + Progress.time(backup.manifest().at()));
        }
        return chain;
    }

    private static VersionPage catalog(BackupDirectory.Chain chain) throws IOException {
        VersionPage.Builder page = new VersionPage.Builder();
        MergedRows rows = new MergedRows(chain, BackupService.CATALOG, _ -> true);
        while (rows.next()) {
            page.add(rows.key(), Timestamp.ZERO, rows.value());
        }
        return page.take();
    }

    /// Cuts the key space into parts of about equal size. Old versions count too, so a part may turn out smaller.
    private List<KeyRange> regions(BackupDirectory.Chain chain, Predicate<Manifest.Block> isLive) {
        List<Manifest.Block> blocks =
                chain.backups().stream()
                        .flatMap(backup -> backup.manifest().blocks().stream())
                        .filter(isLive)
                        .sorted(Comparator.comparing(Manifest.Block::first))
                        .toList();
        List<KeyRange> regions = new ArrayList<>();
        ByteSlice start = ByteSlice.EMPTY;
        long bytes = 0;
        for (Manifest.Block block : blocks) {
            if (bytes >= context.regionBytes() && !block.first().equals(start)) {
                regions.add(new KeyRange(start, block.first()));
                start = block.first();
                bytes = 0;
            }
            bytes += block.pageBytes() + (long) VERSION_BYTES * block.versions();
        }
        regions.add(new KeyRange(start, null));
        return regions;
    }

    /// Each thread holds a page and a read of every backup, and all of them together may take a quarter of the heap.
    private int threads(BackupDirectory.Chain chain) {
        long bytes = 1;
        for (StoredBackup backup : chain.backups()) {
            bytes += Math.min(DataFile.READ_BYTES_MAX, backup.manifest().storedBytes());
            bytes +=
                    backup.manifest().blocks().stream()
                            .mapToLong(Manifest.Block::pageBytes)
                            .max()
                            .orElse(0);
        }
        return Math.clamp(Runtime.getRuntime().maxMemory() / 4 / bytes, 1, context.parallel());
    }

    /// Not all at the start: regions that stay empty for minutes merge again.
    private static void split(BackupService service, ByteSlice start, @Nullable ByteSlice end) {
        if (!start.isEmpty()) {
            service.split(start);
        }
        if (end != null) {
            service.split(end);
        }
    }

    /// @param moved gives the key in the cluster. A page ends where that does not ascend
    private void load(
            MergedRows rows,
            UnaryOperator<ByteSlice> moved,
            Consumer<VersionPage> ingest,
            Progress progress)
            throws IOException {
        VersionPage.Builder page = new VersionPage.Builder();
        ByteSlice key = rows.next() ? moved.apply(rows.key()) : null;
        while (key != null && !workers.hasFailed()) {
            long count = 0;
            ByteSlice last = ByteSlice.EMPTY;
            while (key != null
                    && key.compareTo(last) > 0
                    && page.bytes() + count * VERSION_BYTES < 2L * context.pageBytes()) {
                page.add(key, Timestamp.ZERO, rows.value());
                count++;
                last = key;
                key = rows.next() ? moved.apply(rows.key()) : null;
            }
            ingest.accept(page.take());
            progress.add(count);
        }
        progress.endPart();
    }
}
