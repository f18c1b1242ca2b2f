package io.quorate.sql.upgrade;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Publication;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.Partitioning;
import io.quorate.sql.catalog.part.Partitioning.Partition;
import io.quorate.sql.catalog.statistics.TableStatistics;
import io.quorate.sql.catalog.statistics.UsageCounter;
import io.quorate.sql.ddl.backfill.Backfill;
import io.quorate.sql.ddl.publication.ConvertedRoots;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.exec.Execution;
import io.quorate.sql.internal.job.Job;
import io.quorate.sql.internal.job.JobSpec;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.print.Identifiers;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives the shared partitions of a table their own storage. The table and its partitions keep their
/// oids, and so their privileges and dependents. Rows are loaded under key prefixes that only the
/// commit makes known, so a failure leaves the table as it was.
final class PartitionUpgrade {
    private static final Logger log = LoggerFactory.getLogger(PartitionUpgrade.class);
    private static final long LOG_NANOS = 10_000_000_000L;
    private static final int REPORT_ROWS = 1_000;

    /// A node may hold the table this many times more: as sorted rows, as sorted keys, in the Raft
    /// log, and in the new storage.
    private static final int SPACE_FACTOR = 4;

    /// An estimate of the space that a key and its version take in one index.
    private static final int KEY_BYTES = 48;

    private final TableDescriptor old;
    private final DdlSession session;
    private final SchemaTransaction changes;
    private final Job job;
    private final Consumer<String> progress;
    private final List<String> columns;
    private long rowsTotal;
    private long rowsCopied;
    private long logAtNanos;

    private PartitionUpgrade(
            TableDescriptor old, DdlSession session, Job job, Consumer<String> progress) {
        this.old = old;
        this.session = session;
        this.job = job;
        this.progress = progress;
        changes = session.changes();
        columns = old.visibleColumns().stream().map(ColumnDescriptor::name).toList();
        logAtNanos = changes.env().clock().nanos();
    }

    /// Converts an object if it is a table with shared partitions. Runs as the table's owner, whose
    /// functions its keys and indexes may call.
    ///
    /// @param progress is given a description of each phase
    /// @return whether it was such a table
    static boolean run(long oid, DdlSession session, Consumer<String> progress) {
        SchemaTransaction changes = session.changes();
        TableDescriptor found = changes.known().table(oid);
        if (found == null || !SharedPartitions.areIn(found)) {
            return false;
        }
        progress.accept("waiting for a lock on the table");
        // Writers lock a view before its table.
        QueryRedirection.readersOf(found, changes.known())
                .forEach(view -> changes.lock(DdlLock.MAY_ALTER, view));
        changes.lock(DdlLock.ALTER, found);
        TableDescriptor old = changes.current(found);
        return session.jobs()
                .run(
                        jobOf("partitions", old, session),
                        job -> {
                            PartitionUpgrade upgrade =
                                    new PartitionUpgrade(old, session, job, progress);
                            session.actAsOwnerOf(oid, upgrade::convert);
                            return true;
                        });
    }

    /// Describes the job of a step on a table, which operators can see and cancel.
    static JobSpec jobOf(String subject, TableDescriptor table, DdlSession session) {
        return new JobSpec(
                JobSpec.Kind.CONVERSION,
                subject + " of " + table.schema() + "." + table.name(),
                session.changes().known().databaseOid(),
                0);
    }

    private void convert() {
        Schema before = changes.known();
        requireConvertible(before);
        TableDescriptor bound = new DefinitionUpgrade(session).withBoundText(old);
        Partitioning parts = Check.present(bound.partitioning(), "the table has shared partitions");
        requireSpace();
        boolean hasRows = Backfill.hasRows(old, changes);
        PartitionDescriptors tables = new PartitionDescriptors(bound, parts, changes);
        report("sorting");
        List<String> outputs = new ArrayList<>(List.of(partitionOf(parts)));
        columns.forEach(name -> outputs.add(Identifiers.quote(name)));
        try (Execution rows = session.rows(query(outputs, "ORDER BY 1"))) {
            // The sort reads all rows here, before the schema changes.
            SortedRows sorted = new SortedRows(rows);
            if (sorted.next != null && Long.valueOf(0).equals(sorted.next[0])) {
                throw new QuorateException(
                        ErrorCode.CHECK_VIOLATION,
                        "a row of table \"" + old.name() + "\" fits none of its partitions");
            }
            // The partitions come first, so that their comments and privileges never lack an
            // object.
            tables.partitions().forEach(changes::put);
            changes.put(tables.root());
            tables.partitions().stream()
                    .sorted(Comparator.comparingLong(TableDescriptor::oid))
                    .forEach(partition -> load(partition, sorted));
            Check.that(
                    sorted.next == null && rowsCopied == rowsTotal && hasRows == (rowsCopied > 0),
                    "each row has been copied");
        }
        for (TableDescriptor partition : tables.partitions()) {
            QueryRedirection.redirect(old, changes.current(partition), session);
        }
        keepPublished(changes.current(old), before.replication().routesOf(old, before));
    }

    private void requireConvertible(Schema schema) {
        for (IndexDescriptor index : old.secondary()) {
            if (!index.isValid()) {
                throw SharedPartitions.refusal(
                        "index \"%s\" is still being built or dropped".formatted(index.name()));
            }
        }
        // A session that has skipped the upgrade does not see the partitions.
        for (Partition part : old.sharedPartitions()) {
            if (schema.namespace(part.schema()) == null
                    || schema.find(part.schema(), part.name(), List.of()) != null) {
                throw SharedPartitions.refusal(
                        "partition \"%s\" needs a schema \"%s\" in which its name is free"
                                .formatted(part.name(), part.schema()));
            }
        }
    }

    /// Counts the rows, and throws DISK_FULL unless this node has room for their copy.
    private void requireSpace() {
        report("measuring");
        List<String> totals = new ArrayList<>(List.of("pg_catalog.count(*)"));
        for (String name : columns) {
            totals.add(
                    "pg_catalog.sum(pg_catalog.pg_column_size(%s))"
                            .formatted(Identifiers.quote(name)));
        }
        long[] sums =
                Arrays.stream(
                                Check.present(
                                        session.firstRow(old.oid(), query(totals, "")),
                                        "an aggregate has a row"))
                        .mapToLong(sum -> sum == null ? 0 : (Long) sum)
                        .toArray();
        rowsTotal = sums[0];
        long bytes =
                Arrays.stream(sums).skip(1).sum() + rowsTotal * KEY_BYTES * old.indexes().size();
        long freeBytes = changes.env().disk().freeBytes();
        if (bytes > freeBytes / SPACE_FACTOR) {
            throw new QuorateException(
                    ErrorCode.DISK_FULL,
                    "the copy of table \"%s\" needs %d bytes of free disk space, and node %d has %d"
                            .formatted(
                                    old.name(),
                                    bytes * SPACE_FACTOR,
                                    changes.env().node().value(),
                                    freeBytes));
        }
    }

    /// Returns the oid of the partition that takes a row, as SQL. It is 0 if there is none.
    private static String partitionOf(Partitioning parts) {
        StringBuilder branches = new StringBuilder();
        String otherwise = "0";
        for (Partition part : parts.partitions()) {
            Partitioning below = part.parts();
            String oid = below != null ? partitionOf(below) : String.valueOf(part.oid());
            if (part.bound() instanceof Partitioning.Bound.Default) {
                otherwise = oid;
            } else {
                branches.append(" WHEN %s THEN %s".formatted(parts.conditionOf(part.bound()), oid));
            }
        }
        return branches.isEmpty() ? otherwise : "CASE" + branches + " ELSE " + otherwise + " END";
    }

    /// Parses a query over the old table, which is read as a plain one.
    private Query query(List<String> outputs, String clauses) {
        return (Query)
                Parser.parseStatement(
                        "SELECT %s FROM ONLY %s %s"
                                .formatted(
                                        String.join(", ", outputs),
                                        Identifiers.quote(List.of(old.schema(), old.name())),
                                        clauses));
    }

    private void load(TableDescriptor partition, SortedRows sorted) {
        int[] positions =
                partition.visibleColumns().stream()
                        .mapToInt(column -> 1 + columns.indexOf(column.name()))
                        .toArray();
        report("copying");
        long count =
                new Backfill(session)
                        .load(
                                partition,
                                () -> sorted.next(partition.oid(), positions),
                                session.hiddenColumns(partition),
                                null);
        if (count > 0) {
            // This makes an automatic ANALYZE due.
            session.usage().add(UsageCounter.Kind.INSERTS.of(partition.oid()), count);
            changes.put(partition.withStatistics(new TableStatistics(count, 0, List.of())));
        }
    }

    private void report(String phase) {
        job.report(phase + " rows", rowsCopied, rowsTotal);
        progress.accept("%s, %d of %d rows copied".formatted(phase, rowsCopied, rowsTotal));
        long now = changes.env().clock().nanos();
        if (now - logAtNanos >= 0) {
            logAtNanos = now + LOG_NANOS;
            log.info(
                    "converting partitions table={}.{} phase={} copied={} rows={}",
                    old.schema(),
                    old.name(),
                    phase,
                    rowsCopied,
                    rowsTotal);
        }
    }

    /// Has the table's publications go on streaming it as one table. The copy of its rows is not logged.
    private void keepPublished(TableDescriptor root, List<Publication.Route> routes) {
        if (routes.isEmpty()) {
            return;
        }
        Hierarchy.tree(root, changes.known()).stream()
                .skip(1)
                .forEach(partition -> ConvertedRoots.inheritIdentity(partition, changes));
        routes.forEach(
                route -> changes.put(route.publication().withConvertedRoot(root.oid(), true)));
    }

    /// Rows that begin with the oid of their partition, in its order.
    private final class SortedRows {
        private final Execution rows;
        private @Nullable Object @Nullable [] next;

        SortedRows(Execution rows) {
            this.rows = rows;
            next = rows.next();
        }

        /// Null after the partition's last.
        @Nullable Object @Nullable [] next(long partition, int[] positions) {
            @Nullable Object[] row = next;
            if (row == null || !Long.valueOf(partition).equals(row[0])) {
                return null;
            }
            @Nullable Object[] values =
                    Arrays.stream(positions).mapToObj(position -> row[position]).toArray();
            next = rows.next();
            if (++rowsCopied % REPORT_ROWS == 0) {
                report("copying");
            }
            return values;
        }
    }
}
