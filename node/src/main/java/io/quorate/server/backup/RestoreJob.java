package io.quorate.server.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.VersionPage;
import io.quorate.server.backup.format.MergedRows;
import io.quorate.server.backup.format.PageReader;
import io.quorate.server.backup.format.StoredBackup;
import io.quorate.sql.api.BackupService;
import io.quorate.sql.internal.PartialRestore;
import io.quorate.sql.internal.PartialRestoreWire;
import io.quorate.sql.internal.backup.JobControl;
import io.quorate.sql.internal.job.JobSpec;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.internal.ClockOffsets;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Restores the state at one timestamp into an empty cluster. Every byte that it needs is verified before the cluster is
/// touched. Tasks merge the chain, so the regions get each row once.
///
/// [#runPart] restores one database or table into a live cluster instead.
@SuppressWarnings("try") // a marker is only held
public final class RestoreJob {

    private final JobContext context;
    private final BackupLocation location;
    private final boolean liftsRules;

    /// @param liftsRules whether placement rules that the cluster cannot meet are removed, instead
    ///     of failing the restore
    public RestoreJob(JobContext context, BackupLocation location, boolean liftsRules) {
        this.liftsRules = liftsRules;
        this.context = context;
        this.location = location;
    }

    /// The timestamp that a restore to this time uses. Throws if the oracle's time was not the wall time then.
    public Timestamp timestampOf(Instant time) throws IOException {
        return BackupChains.read(location).timestampOf(time);
    }

    /// Verifies what a restore would read, without a cluster.
    ///
    /// @param at an even timestamp; null for that of the newest finished backup
    public void check(@Nullable Timestamp at) throws IOException {
        try (RestoreMarker marker = new RestoreMarker(context, location.storage());
                TaskRunner runner = new TaskRunner(context, location)) {
            LocationContents contents = LocationContents.read(location);
            verify(chainAt(contents, at, true), runner);
            context.output().accept(new BackupChains(contents).coverage());
        }
    }

    /// @param at as for [#check]
    public void run(@Nullable Timestamp at) throws IOException {
        long began = context.clock().nanos();
        try (RestoreMarker marker = new RestoreMarker(context, location.storage());
                TaskRunner runner = new TaskRunner(context, location)) {
            BackupChains.Chain chain = chainAt(LocationContents.read(location), at, false);
            // The nodes can help only with a remote storage.
            boolean isRemote = location.storage().isRemote();
            if (!isRemote) {
                verify(chain, runner);
            }
            try (ClusterLink link = ClusterLink.open(context)) {
                long records =
                        runner.asJob(
                                link,
                                context.random().nextLong(),
                                JobSpec.Kind.RESTORE,
                                "the cluster from " + location.storage(),
                                () -> {
                                    if (isRemote) {
                                        verify(chain, runner);
                                    }
                                    return restore(chain, link, runner, marker);
                                });
                reportComplete(runner, records, began);
            }
        }
    }

    /// Returns the number of records.
    private long restore(
            BackupChains.Chain chain, ClusterLink link, TaskRunner runner, RestoreMarker marker)
            throws IOException {
        // A resumed restore may read a merged backup instead of its sources.
        long origin = chain.last().cluster() == 0 ? chain.last().id() : chain.last().cluster();
        BackupService.Point point = new BackupService.Point(origin, chain.at());
        VersionPage catalog = placeable(catalog(chain), link);
        NavigableMap<ByteSlice, ByteSlice> prefixes = new TreeMap<>();
        runner.exchange();
        link.service()
                .beginRestore(point, chain.last().nextId(), catalog)
                .forEach(index -> prefixes.put(index.start(), index.start()));
        context.output()
                .accept(
                        "restoring to "
                                + Progress.time(chain.at())
                                + "; the cluster refuses SQL connections until this is finished");
        try {
            JobControl.Restored from =
                    link.control().advanceRestore(point, JobControl.Restored.NOTHING);
            if (from.records() > 0) {
                context.output()
                        .accept(
                                String.format(
                                        Locale.ROOT, "resuming after %,d records", from.records()));
            }
            Consumer<JobControl.Restored> checkpoint =
                    restored -> link.control().advanceRestore(point, restored);
            long records =
                    new Loader(context, runner, chain.backups(), new RestoredIndexes(prefixes))
                            .run(new LoadTask.Target(point, null), from, checkpoint);
            runner.exchange();
            link.service().finishRestore(point, catalog);
            for (VersionPage.Cursor record = catalog.cursor(); record.next(); ) {
                records++;
            }
            return records;
        } catch (IOException | RuntimeException failure) {
            marker.keep();
            context.output()
                    .accept(
                            "the restore did not finish; run it again with --time "
                                    + Progress.time(chain.at()));
            throw failure;
        }
    }

    /// Reads only the blocks that it needs, and verifies each as it does: nothing is visible before the last step.
    ///
    /// @param at as for [#check]
    /// @param id a random number that names this restore
    public void runPart(
            @Nullable Timestamp at,
            PartialRestore.Selection selection,
            PartialRestore.@Nullable Parts parts,
            long id)
            throws IOException {
        try (RestoreMarker marker = new RestoreMarker(context, location.storage())) {
            runPart(chainAt(LocationContents.read(location), at, false), selection, parts, id);
        }
    }

    private void runPart(
            BackupChains.Chain chain,
            PartialRestore.Selection selection,
            PartialRestore.@Nullable Parts parts,
            long id)
            throws IOException {
        long began = context.clock().nanos();
        PartialRestore.Request request =
                new PartialRestore.Request(id, chain.at(), selection, catalog(chain), parts);
        StringJoiner part =
                new StringJoiner(", ").setEmptyValue("database " + selection.database());
        request.schemas().forEach(schema -> part.add("schema " + schema));
        request.tables().forEach(table -> part.add("table " + table));
        try (ClusterLink link = ClusterLink.open(context);
                TaskRunner runner = new TaskRunner(context, location)) {
            long records =
                    runner.asJob(
                            link,
                            id,
                            JobSpec.Kind.RESTORE,
                            part + " from " + location.storage(),
                            () -> restorePart(chain, request, link, runner));
            reportComplete(runner, records, began);
        }
    }

    /// Returns the number of records.
    private long restorePart(
            BackupChains.Chain chain,
            PartialRestore.Request asked,
            ClusterLink link,
            TaskRunner runner)
            throws IOException {
        try {
            PartialRestore.Request request = asked.withCatalog(placeable(asked.catalog(), link));
            PartialRestore cluster = new PartialRestoreWire(link.service()::restorePart);
            PartialRestore.Plan plan = cluster.begin(request);
            context.output().accept("restoring as of " + Progress.time(chain.at()));
            plan.messages().forEach(context.output());
            LoadTask.Target target =
                    new LoadTask.Target(
                            new BackupService.Point(chain.last().id(), chain.at()), request.id());
            // An empty page renews the hold on the rows.
            long records =
                    new Loader(
                                    context,
                                    runner,
                                    chain.backups(),
                                    new RestoredIndexes(plan.prefixes()))
                            .run(
                                    target,
                                    JobControl.Restored.NOTHING,
                                    _ -> cluster.ingest(request.id(), VersionPage.EMPTY));
            runner.exchange();
            cluster.finish(request).stream()
                    .filter(message -> !plan.messages().contains(message))
                    .forEach(context.output());
            return records;
        } catch (IOException | RuntimeException failure) {
            runner.fail(failure);
            throw failure;
        } finally {
            release(link, asked.id());
        }
    }

    /// Returns the catalog to restore, without its unmet placement rules if those are to be lifted.
    private VersionPage placeable(VersionPage catalog, ClusterLink link) {
        if (!liftsRules) {
            return catalog;
        }
        BackupService.Lifted lifted = link.service().liftUnmetRules(catalog);
        lifted.messages()
                .forEach(message -> context.output().accept("if it is restored, " + message));
        return lifted.catalog();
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

    private void reportComplete(TaskRunner runner, long records, long beganNanos) {
        runner.reportTasks();
        context.output()
                .accept(
                        String.format(
                                Locale.ROOT,
                                "restore is complete: %,d records in %s",
                                records,
                                Progress.seconds(context.clock().nanos() - beganNanos)));
    }

    private BackupChains.Chain chainAt(
            LocationContents contents, @Nullable Timestamp at, boolean isCheck) throws IOException {
        BackupChains.Chain chain =
                at == null
                        ? new NewestBackup(contents)
                                .chain(
                                        chains -> latest(contents, chains, isCheck),
                                        context.output())
                        : BackupChains.preferIntact(
                                contents, chains -> chains.covering(at), context.output());
        if (chain.at().millis() - context.clock().wallMillis() > ClockOffsets.ORACLE_MILLIS_MAX) {
            context.output()
                    .accept(
                            "warning: the time to restore, "
                                    + Progress.time(chain.at())
                                    + ", is in the future. A cluster that is behind it must have no tables,"
                                    + " and its time is moved ahead. It is then degraded until the clocks catch up");
        }
        return chain;
    }

    /// @param isCheck whether the chain is only verified, so that doubt about its cluster does no harm
    private BackupChains.Chain latest(
            LocationContents contents, BackupChains chains, boolean isCheck) {
        BackupChains.Chain chain = chains.newest();
        contents.requireOneCluster();
        if (!isCheck && contents.mayBeMixed()) {
            throw new QuorateException(
                            ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            "the backups in "
                                    + location.storage()
                                    + " do not name their cluster, and may come from more than one cluster")
                    .withHint(
                            chains.coverage()
                                    + " If only one cluster has written there, restore the newest with --time "
                                    + Progress.time(chain.at())
                                    + ".");
        }
        return chain;
    }

    private void verify(BackupChains.Chain chain, TaskRunner runner) throws IOException {
        Verification.run(chain.backups(), runner, Long.MAX_VALUE, 0);
        for (StoredBackup backup : chain.backups()) {
            context.output()
                    .accept(
                            backup.path()
                                    + " is intact: "
                                    + Progress.size(backup.manifest().totals().storedBytes())
                                    + ", taken at "
                                    + Progress.time(backup.manifest().at()));
        }
    }

    private static VersionPage catalog(BackupChains.Chain chain) throws IOException {
        VersionPage.Builder page = new VersionPage.Builder();
        List<PageReader> readers = new ArrayList<>();
        for (StoredBackup backup : chain.backups()) {
            readers.add(
                    new PageReader(
                            backup.files(),
                            backup.manifest().blocks(),
                            block -> block.meets(BackupService.CATALOG)));
        }
        MergedRows rows = new MergedRows(readers, BackupService.CATALOG, chain.at());
        while (rows.next()) {
            page.add(rows.key(), Timestamp.ZERO, rows.value());
        }
        return page.take();
    }
}
