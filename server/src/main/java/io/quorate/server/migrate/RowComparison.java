package io.quorate.server.migrate;

import io.quorate.server.migrate.rows.ChangeTracker;
import io.quorate.server.migrate.rows.ChangedKeys;
import io.quorate.server.migrate.rows.RowKey;
import io.quorate.server.migrate.rows.TableComparison;
import io.quorate.server.migrate.side.Checksum;
import io.quorate.server.migrate.side.OwnersCode;
import io.quorate.server.migrate.side.SourceTable;
import io.quorate.server.migrate.side.SqlClient;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Compares the rows of all tables. Of a table that [ChangeTracker] lists as verified, it reads only the keys that have changed.
final class RowComparison {
    /// Each table with each of its ancestors.
    private static final String ANCESTORS =
            SourceTable.RELATIONS
                    + """
                    SELECT child, nspname, relname FROM relation JOIN (
                        WITH RECURSIVE up (child, ancestor) AS (SELECT inhrelid, inhparent FROM pg_inherits UNION SELECT child, inhparent FROM up JOIN pg_inherits ON inhrelid = ancestor)
                        SELECT * FROM up) up ON ancestor = oid WHERE relkind IN ('r', 'p')
                    """;

    private final Direction sides;
    private final List<SourceTable> tables = new ArrayList<>();
    private final ChangedKeys changed;
    private final List<String> different = new ArrayList<>();

    /// The hash of each of the source's tables that was read in full under the locks.
    private final List<String> sourceHashes = new ArrayList<>();

    private Map<String, String> signatures = Map.of();
    private Set<String> verified = Set.of();
    private int reported;

    /// @param isFull whether all rows were read, or only the changed ones
    private record Outcome(TableComparison.Result result, boolean isFull) {
        String scope() {
            return isFull ? "rows" : "changed rows";
        }
    }

    RowComparison(Direction sides) throws SQLException {
        this.sides = sides;
        Set<String> present = SourceTable.bySqlName(sides.target()).keySet();
        for (SourceTable table : sourceTables()) {
            if (present.contains(table.sqlName())) {
                tables.add(table);
            } else {
                sides.reportMissing(table.name());
            }
        }
        changed = new ChangedKeys(tables, 0);
    }

    /// Compares while the source is written, and records the result for the next comparison.
    ///
    /// The source's snapshot lies between two states of the target: that at `start`, and the target's snapshot. A key that the target
    /// has not changed between them must therefore be equal in both snapshots. The other keys stay in the slot.
    void whileWritten(Move move) throws SQLException, InterruptedException {
        ChangeTracker tracker = move.tracker();
        track(tracker);
        move.replication().catchUp();
        long start = tracker.position();
        ChangedKeys inFlight = new ChangedKeys(tables, start);
        List<String> equal = new ArrayList<>();
        Set<String> confined = tracker.confinedTables();
        try (SqlClient from = move.source().connect();
                SqlClient to = move.target().connect(move.target().database())) {
            from.beginSnapshot();
            move.replication().catchUp();
            to.beginSnapshot();
            tracker.readInto(changed, inFlight);
            for (SourceTable table : tables) {
                String signature = signatures.get(table.sqlName());
                Set<RowKey> excluded = inFlight.of(table);
                if (confined.contains(table.name())) {
                    report(table, "has replica_zones of its own; the last step reads all its rows");
                } else if (signature == null) {
                    report(table, "is not streamed completely; the last step reads all its rows");
                } else if (sides.consent().acceptsRowsOf(table)) {
                    report(table, "is accepted, and NOT compared");
                } else {
                    Outcome outcome = excluded == null ? null : compare(table, from, to, excluded);
                    // In PostgreSQL, a table that was rewritten after a snapshot looks empty in it.
                    if (outcome == null
                            || (!outcome.result.isEqual() && !sourceTables().contains(table))) {
                        report(
                                table,
                                "changed as a whole meanwhile; the next comparison reads all its rows");
                    } else if (report(table, outcome)) {
                        equal.add(signature);
                        if (!table.hasKeyLookup()) {
                            sides.out()
                                    .accept(
                                            "    it has no key of built-in types; after any change the last step reads all its rows");
                        }
                    }
                }
            }
        }
        tracker.advance(equal, start);
    }

    /// Lets [#whileLocked] build on an earlier comparison, if there is one. The stream must have caught up.
    void resume(ChangeTracker tracker) throws SQLException {
        if (tracker.isActive()) {
            track(tracker);
            tracker.readInto(changed);
        } else {
            tracker.drop();
        }
    }

    /// Compares while the source is locked. A table that is not streamed completely, or is named, is read in full, and copied again
    /// if it differs.
    ///
    /// @param isCopied whether a table may be copied
    void whileLocked(SourceLock lock, Predicate<SourceTable> isCopied)
            throws SQLException, InterruptedException {
        for (SourceTable table : tables) {
            lock.requireHeld();
            if (sides.consent().acceptsRowsOf(table)) {
                if (isCopied.test(table)) {
                    replaceRows(table);
                }
                report(table, "is accepted, and NOT compared");
                continue;
            }
            Outcome outcome =
                    isCopied.test(table)
                            ? compareAll(table)
                            : compare(table, sides.source(), sides.target(), Set.of());
            boolean mayDiffer = !outcome.result.isEqual() || !isComparedWholly(table);
            if (mayDiffer && isCopied.test(table)) {
                replaceRows(table);
                reportExamples(outcome.result);
                outcome = compareAll(table);
            }
            report(table, outcome);
            if (outcome.isFull) {
                sourceHashes.add(table.sqlName() + outcome.result.sourceHash());
            }
        }
        reportSurplusTables();
    }

    /// Of the tables that [#whileLocked] may not copy, returns those that differ or are not compared in all written columns.
    List<String> mayDiffer(Predicate<SourceTable> isCopied) {
        return tables.stream()
                .filter(isCopied.negate())
                .filter(table -> different.contains(table.name()) || !isComparedWholly(table))
                .map(SourceTable::name)
                .toList();
    }

    private boolean isComparedWholly(SourceTable table) {
        return !sides.consent().acceptsRowsOf(table)
                && table.columns().containsAll(table.writtenColumns());
    }

    /// A table that only the target has must be empty if it was streamed, or if its rows would show in a table of the source.
    private void reportSurplusTables() throws SQLException {
        SqlClient target = sides.target();
        Map<String, SourceTable> surplus = new TreeMap<>(SourceTable.bySqlName(target));
        tables.forEach(table -> surplus.remove(table.sqlName()));
        surplus.values().removeIf(table -> sides.consent().names(table.name()));
        if (surplus.isEmpty()) {
            return;
        }
        Set<String> related =
                new HashSet<>(target.column("SELECT srrelid FROM pg_subscription_rel"));
        for (List<String> link : target.rows(ANCESTORS)) {
            if (sides.source().hasRelation(SourceTable.sqlName(link.get(1), link.get(2)))) {
                related.add(link.get(0));
            }
        }
        for (SourceTable table : surplus.values()) {
            if (related.contains(table.oid()) && table.hasRowsIn(target)) {
                different.add(table.name());
                sides.out()
                        .accept(
                                "DIFFERS %1$s: only the target has this table and its rows; drop it, or pass --accept %1$s"
                                        .formatted(table.name()));
            }
        }
    }

    /// A digest of the source's rows after [#whileLocked]. It is empty unless that has read all of them.
    String sourceDigest() {
        return sourceHashes.size() == tables.size() ? Checksum.of(sourceHashes) : "";
    }

    /// Reads the source for its current [#sourceDigest].
    static String digestOf(Direction sides) throws SQLException {
        List<String> hashes = new ArrayList<>();
        for (SourceTable table : SourceTable.shared(sides.source(), sides.target())) {
            hashes.add(
                    table.sqlName()
                            + new TableComparison(
                                            sides.tasks(),
                                            sides.source(),
                                            sides.target(),
                                            sides.consent().withoutAcceptedColumns(table))
                                    .sourceHash());
        }
        return Checksum.of(hashes);
    }

    boolean isEqual() {
        return different.isEmpty();
    }

    void requireEqual() {
        if (!isEqual()) {
            throw new IllegalStateException(
                    "these tables differ: "
                            + String.join(", ", different)
                            + "\nCorrect their rows, copy a table again with --recopy TABLE, or pass --accept-rows TABLE[.COLUMN].");
        }
    }

    private List<SourceTable> sourceTables() throws SQLException {
        return SourceTable.all(sides.source()).stream()
                .map(sides.consent()::withoutAcceptedColumns)
                .toList();
    }

    private void track(ChangeTracker tracker) throws SQLException {
        tracker.start(sides.source(), tables);
        signatures = tracker.signatures(sides.source(), tables);
        verified = tracker.verified();
    }

    private Outcome compare(SourceTable table, SqlClient from, SqlClient to, Set<RowKey> excluded)
            throws SQLException, InterruptedException {
        TableComparison comparison = new TableComparison(sides.tasks(), from, to, table);
        String signature = signatures.get(table.sqlName());
        Set<RowKey> keys =
                signature != null && verified.contains(signature) ? changed.of(table) : null;
        if (keys == null || !(keys.isEmpty() || table.hasKeyLookup())) {
            return new Outcome(comparison.ofAllExcept(excluded), true);
        }
        return new Outcome(
                comparison.ofKeys(keys.stream().filter(key -> !excluded.contains(key)).toList()),
                false);
    }

    private Outcome compareAll(SourceTable table) throws SQLException, InterruptedException {
        return new Outcome(
                new TableComparison(sides.tasks(), sides.source(), sides.target(), table).of(""),
                true);
    }

    /// Returns whether the table is equal.
    private boolean report(SourceTable table, Outcome outcome) {
        TableComparison.Result result = outcome.result;
        if (result.isEqual()) {
            report(table, "is equal, %,d %s".formatted(result.sourceRows(), outcome.scope()));
        } else {
            different.add(table.name());
            report(
                    table,
                    "DIFFERS, %,d %s in the source and %,d in the target"
                            .formatted(result.sourceRows(), outcome.scope(), result.targetRows()));
            reportExamples(result);
        }
        return result.isEqual();
    }

    private void reportExamples(TableComparison.Result result) {
        result.examples().forEach(example -> sides.out().accept("    " + example));
    }

    private void report(SourceTable table, String verdict) {
        sides.out()
                .accept(
                        "Table %d of %d: %s %s"
                                .formatted(++reported, tables.size(), table.name(), verdict));
    }

    /// TRUNCATE makes the copy a bulk load.
    private void replaceRows(SourceTable table) throws SQLException {
        sides.out().accept("Copying " + table.name());
        SqlClient target = sides.target();
        OwnersCode.requireNoneInWrites(target, table);
        String emptying = table.isReferencedIn(target) ? "DELETE FROM ONLY " : "TRUNCATE ONLY ";
        target.beginAsSubscriber();
        target.execute(emptying + table.sqlName());
        table.copy(sides.source(), target, "");
        target.endAsSubscriber();
    }
}
