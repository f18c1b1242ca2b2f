package io.quorate.sql.ddl.recompute;

import static io.quorate.sql.catalog.upgrade.ComputedData.LAST_CORRECTION;

import io.quorate.common.error.QuorateException;
import io.quorate.common.event.Events;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.dependency.Computation;
import io.quorate.sql.catalog.dependency.DependencyClosure;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.UnboundText;
import io.quorate.sql.catalog.upgrade.ComputedData;
import io.quorate.sql.ddl.backfill.IndexRebuilds;
import io.quorate.sql.ddl.lease.SchemaPin;
import io.quorate.sql.ddl.online.ConcurrentIndexes;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.row.IndexRecords;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/// One attempt to bring a table into agreement with corrected built-ins. It changes no row.
///
/// 1. It compares each older index that has an expression or a predicate with the rows. Those that
///    differ are listed as outdated in the table's [ComputedData], which keeps queries off them.
/// 2. It rebuilds the outdated indexes whose keys built-ins alone decide. A rebuild gives an index
///    new keys, which ends its listing.
/// 3. It checks stored columns, checks and partition bounds.
/// 4. It stores what only a user can mend as the table's problems.
///
/// A result is stored only if the table still has the version and the record that were examined.
/// A concurrent schema change may overwrite a result, which only repeats the work.
final class TableRecomputation {
    private final SchemaManager schemas;
    private final YieldingSessions sessions;
    private final Schema schema;
    private final List<String> problems = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private TableDescriptor table;
    private Outcome outcome = Outcome.EXAMINED;

    enum Outcome {
        /// The table agrees, or has problems that a check will see mended.
        EXAMINED,
        /// An index has to wait for other work on the table.
        BUSY,
        /// Another attempt would probably fail too.
        FAILED
    }

    TableRecomputation(
            SchemaManager schemas,
            YieldingSessions sessions,
            TableDescriptor table,
            Schema schema) {
        this.schemas = schemas;
        this.sessions = sessions;
        this.table = table;
        this.schema = schema;
    }

    /// Whether the upgrade has work in a table, judging by its descriptor alone.
    static boolean isNeeded(TableDescriptor table) {
        return !table.computed().problems().isEmpty()
                || !unchecked(table).isEmpty()
                || !outdated(table).isEmpty()
                || hasUncheckedRows(table);
    }

    /// A partitioned table has no entries of its own.
    private static List<IndexDescriptor> unchecked(TableDescriptor table) {
        return table.secondary().stream()
                .filter(index ->
                        table.builtInsOf(index) < LAST_CORRECTION
                                && !table.isPartitioned()
                                && IndexRecords.isComputed(table, index)
                                && isBound(table, index))
                .toList();
    }

    /// Queries avoid an index with unbound text anyway, and binding the text rebuilds the index.
    private static boolean isBound(TableDescriptor table, IndexDescriptor index) {
        return table.columns().stream()
                .filter(column -> column.isHidden() && index.isAbout(column.id()))
                .noneMatch(column -> UnboundText.isMarked(column.expressionSql()));
    }

    private static List<IndexDescriptor> outdated(TableDescriptor table) {
        return table.secondary().stream()
                .filter(index -> index.isValid() && table.computed().isOutdated(index))
                .toList();
    }

    private static boolean hasUncheckedRows(TableDescriptor table) {
        return table.computed().rowsVersion() < LAST_CORRECTION
                && !ComputedDataCheck.ofRows(table).isEmpty();
    }

    Outcome run() {
        // An unfinished index has a job already, which may be the rebuild of an earlier attempt.
        if (!table.isPartitioned()
                && !table.secondary().stream().allMatch(IndexDescriptor::isValid)) {
            return Outcome.BUSY;
        }
        if (!unchecked(table).isEmpty()) {
            listOutdated();
        }
        for (IndexDescriptor index : outdated(table)) {
            mend(index);
        }
        List<String> rowProblems =
                hasUncheckedRows(table)
                        ? examine("checking rows", ComputedDataCheck::rowProblems)
                        : List.of();
        problems.addAll(rowProblems);
        ComputedData before = table.computed();
        store(
                new ComputedData(
                        before.indexesVersion(),
                        rowProblems.isEmpty() ? LAST_CORRECTION : before.rowsVersion(),
                        outdated(table).stream().map(ComputedData.Entries::of).toList(),
                        problems));
        return outcome;
    }

    private void listOutdated() {
        List<IndexDescriptor> differing =
                examine(
                        "checking indexes",
                        check -> unchecked(table).stream().filter(check::isOutdated).toList());
        ComputedData before = table.computed();
        store(
                new ComputedData(
                        schemas.env().clusterVersion(),
                        hasUncheckedRows(table) ? before.rowsVersion() : LAST_CORRECTION,
                        Stream.concat(outdated(table).stream(), differing.stream())
                                .map(ComputedData.Entries::of)
                                .distinct()
                                .toList(),
                        before.problems()));
    }

    private void mend(IndexDescriptor index) {
        // The owner of a type can outdate the index, and must not get code run as the table's owner
        // so.
        if (!Computation.ofIndex(index, table).stream()
                .allMatch(each ->
                        DependencyClosure.of(each, schema).isTrustedBy(table.ownerIn(schema)))) {
            problems.add(Remedies.ofUntrustedIndex(table, index));
            return;
        }
        try {
            List<String> obstacles =
                    examine(
                            "looking for duplicates",
                            check -> Stream.ofNullable(check.obstacleTo(index)).toList());
            problems.addAll(obstacles);
            if (obstacles.isEmpty()) {
                rebuild(index);
            }
        } catch (QuorateException error) {
            if (YieldingSessions.isTransient(error)) {
                putOff(index);
            } else {
                problems.add(Remedies.ofFailedRebuild(table, index, error.code().sqlState()));
                outcome = Outcome.FAILED;
            }
        }
        TableDescriptor now = schemas.reload().table(table.oid());
        if (now == null) {
            throw SchemaPin.schemaChanged();
        }
        table = now;
    }

    /// Writers go on beside the rebuild, except that an exclusion constraint cannot be built so.
    private void rebuild(IndexDescriptor index) {
        if (index.isExclusion() && sessions.hasOldTransaction(schema)) {
            putOff(index);
            return;
        }
        sessions.runJob(
                table,
                schema,
                "rebuilding an index",
                () -> {
                    if (index.isExclusion()) {
                        sessions.changeSchema(
                                table,
                                schema,
                                session ->
                                        IndexRebuilds.rebuildIndex(table, index.name(), session));
                    } else {
                        ConcurrentIndexes.Target target =
                                new ConcurrentIndexes.Target(table.oid(), index);
                        sessions.runSteps(
                                table,
                                schema,
                                session -> new ConcurrentIndexes(schemas, session).rebuild(target));
                    }
                });
        String message =
                "index %s differed from its table, and has been rebuilt"
                        .formatted(Remedies.nameOf(table, index));
        Events.info(schemas.env(), "upgrade", ComputedDataJobs.inDatabase(schema, message));
    }

    private void putOff(IndexDescriptor index) {
        problems.add(Remedies.ofBusyIndex(table, index));
        if (outcome == Outcome.EXAMINED) {
            outcome = Outcome.BUSY;
        }
    }

    private <T> List<T> examine(String phase, Function<ComputedDataCheck, List<T>> work) {
        List<T> found = new ArrayList<>();
        sessions.runJob(
                table,
                schema,
                phase,
                () ->
                        sessions.runSteps(
                                table,
                                schema,
                                session ->
                                        found.addAll(
                                                session.commitStep(() ->
                                                        work.apply(
                                                                new ComputedDataCheck(
                                                                        table,
                                                                        session,
                                                                        warnings::add))))));
        return found;
    }

    /// Stores a new record, and reports what is new in it. Takes no lock on the table.
    private void store(ComputedData computed) {
        ComputedData before = table.computed();
        if (!computed.equals(before)) {
            schemas.inBackground(publisher ->
                    publisher.publish(change -> {
                        TableDescriptor now = change.working().table(table.oid());
                        if (now == null
                                || now.version() != table.version()
                                || !now.computed().equals(before)) {
                            throw SchemaPin.schemaChanged();
                        }
                        change.put(now.withComputed(computed));
                    }));
            table = table.withComputed(computed);
            Stream.concat(warnings.stream(), computed.problems().stream())
                    .filter(message -> !before.problems().contains(message))
                    .distinct()
                    .map(message -> ComputedDataJobs.inDatabase(schema, message))
                    .forEach(message -> Events.warning(schemas.env(), "upgrade", message));
        }
        warnings.clear();
    }
}
