package io.quorate.server.migrate;

import io.quorate.common.env.Tasks;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Copies what the stream does not carry, and compares the tables. It fails if the source is written. It watches the source's
/// counters before it takes the [SourceLock], so as not to block an application that is still running.
final class Cutover {
    /// A busy session of PostgreSQL reports its counters once a second, and an asynchronous commit is flushed sooner.
    private static final Duration OBSERVATION = Duration.ofSeconds(2);

    private static final String LARGE_OBJECTS = "pg_largeobject";

    private static final String COUNTERS =
            SourceLock.WRITABLE
                    + "SELECT name, n_tup_ins, n_tup_upd, n_tup_del, pg_relation_filenode(oid) FROM writable JOIN pg_stat_all_tables ON relid = oid";

    private static final String OPEN_WRITES =
            SourceLock.WRITABLE
                    + """
                    SELECT name FROM writable w JOIN pg_locks l ON l.relation = w.oid JOIN pg_database d ON d.oid = l.database
                    WHERE datname = current_database() AND mode = 'RowExclusiveLock'
                        AND (pid IS NULL OR pid IN (SELECT pid FROM pg_stat_activity WHERE backend_xid IS NOT NULL AND usesysid IS NOT NULL))
                    """;

    private final Tasks tasks;
    private final SqlClient source;
    private final SourceLock lock;
    private final SqlClient target;
    private final boolean skipsRefused;
    private final Consumer<String> out;

    /// The counters and sequences at the start.
    private final Set<List<String>> before = new HashSet<>();

    /// Covers the source's data that has been read under the locks.
    private final Checksum digest = new Checksum();

    Cutover(
            Tasks tasks,
            SqlClient source,
            SourceLock lock,
            SqlClient target,
            boolean skipsRefused,
            Consumer<String> out) {
        this.tasks = tasks;
        this.source = source;
        this.lock = lock;
        this.target = target;
        this.skipsRefused = skipsRefused;
        this.out = out;
    }

    /// Returns only if both sides are equal, with a digest of the source's data.
    String run(Replication replication, Dump schema) throws SQLException, InterruptedException {
        List<List<String>> sequences = lockSource();
        replication.catchUp();
        for (List<String> sequence : sequences) {
            if (isMoved(sequence.getFirst())) {
                target.rows("SELECT setval(?::regclass, ?::int8, ?::boolean)", sequence.toArray());
            }
        }
        out.accept("Sequences are set");
        LargeObjectCopy.run(lock.holder(), target, out);
        List<String> different = compareTables(replication.completeTables());
        if (different.isEmpty()) {
            refreshViews(schema);
            addToDigest(LARGE_OBJECTS, LargeObjectCopy.requireEqual(lock.holder(), target).hash());
        }
        requireUnwritten();
        if (!different.isEmpty()) {
            throw new IllegalStateException(
                    "these tables differ: "
                            + String.join(", ", different)
                            + "\nThe subscription still runs. Correct their rows and repeat this command, or abandon the migration.");
        }
        return digest.total().hash();
    }

    /// Computes the same digest as [#run], but neither reads nor changes the target's data.
    String digestSource() throws SQLException {
        lockSource();
        for (SourceTable table : SourceTable.all(source)) {
            lock.requireNoWriter();
            if (isMoved(table.name())) {
                addToDigest(table.name(), table.checksum(source, table.columns()).hash());
            }
        }
        addToDigest(LARGE_OBJECTS, LargeObjectCopy.checksum(lock.holder()).hash());
        requireUnwritten();
        return digest.total().hash();
    }

    /// Locks the source if it is idle, and returns its [#sequences].
    private List<List<String>> lockSource() throws SQLException {
        List<List<String>> sequences = sequences();
        before.addAll(sequences);
        before.addAll(source.rows(COUNTERS));
        tasks.sleepNanos(OBSERVATION.toNanos());
        requireUnwritten();
        source.execute("SET lock_timeout = " + SourceLock.WAIT_MILLIS);
        lock.acquire(out);
        sequences.forEach(row -> addToDigest(row.get(0), row.get(1) + " " + row.get(2)));
        return sequences;
    }

    private void addToDigest(String relation, String content) {
        digest.add((relation + " " + content + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /// The arguments of `setval` for each sequence.
    private List<List<String>> sequences() throws SQLException {
        List<List<String>> sequences = new ArrayList<>();
        for (String name :
                source.column(
                        SourceTable.RELATIONS + "SELECT name FROM relation WHERE relkind = 'S'")) {
            sequences.addAll(
                    source.rows("SELECT ?, last_value, is_called::text FROM " + name, name));
        }
        return sequences;
    }

    /// Fails if the source was written since it was first observed, or a writer waits.
    void requireUnwritten() throws SQLException {
        Set<String> written = new TreeSet<>(source.column(OPEN_WRITES));
        Stream.concat(source.rows(COUNTERS).stream(), sequences().stream())
                .filter(row -> !before.contains(row))
                .forEach(row -> written.add(row.getFirst()));
        SourceLock.requireNone(written);
        lock.requireNoWriter();
    }

    private boolean isMoved(String relation) throws SQLException {
        if (target.hasRelation(relation)) {
            return true;
        }
        if (!skipsRefused) {
            throw new IllegalStateException(
                    relation
                            + " is missing in the target; create it, or leave it behind with --skip-refused");
        }
        out.accept(relation + " is missing in the target, and is NOT moved");
        return false;
    }

    /// Returns the tables that differ. One that is not streamed completely is first copied again.
    private List<String> compareTables(Set<String> complete)
            throws SQLException, InterruptedException {
        List<SourceTable> tables = SourceTable.all(source);
        List<String> different = new ArrayList<>();
        for (int i = 0; i < tables.size(); i++) {
            lock.requireNoWriter();
            SourceTable table = tables.get(i);
            if (!isMoved(table.name())) {
                continue;
            }
            FutureTask<Checksum.Total> reading =
                    new FutureTask<>(() -> table.checksum(source, table.columns()));
            tasks.start("migrate-checksum", reading);
            Checksum.Total actual = table.checksum(target, table.columns());
            Checksum.Total expected = await(reading);
            addToDigest(table.name(), expected.hash());
            if (!actual.equals(expected) && !complete.contains(table.name())) {
                replaceRows(table);
                actual = table.checksum(target, table.columns());
            }
            String verdict = "is equal, %,d rows".formatted(actual.rows());
            if (!actual.equals(expected)) {
                different.add(table.name());
                verdict =
                        "DIFFERS, %,d rows in the source and %,d in the target"
                                .formatted(expected.rows(), actual.rows());
            }
            out.accept(
                    "Table %d of %d: %s %s".formatted(i + 1, tables.size(), table.name(), verdict));
        }
        return different;
    }

    private static Checksum.Total await(FutureTask<Checksum.Total> reading)
            throws SQLException, InterruptedException {
        try {
            return reading.get();
        } catch (ExecutionException failure) {
            if (failure.getCause() instanceof SQLException cause) {
                throw cause;
            }
            throw new IllegalStateException(failure);
        }
    }

    /// TRUNCATE makes the copy a bulk load, but refuses a table that a foreign key refers to.
    private void replaceRows(SourceTable table) throws SQLException {
        out.accept("Copying " + table.name());
        boolean isReferenced =
                target.exists(
                        "SELECT 1 FROM pg_constraint WHERE confrelid IN (SELECT ?::regclass UNION SELECT pg_partition_ancestors(?::regclass))",
                        table.name(),
                        table.name());
        target.execute("BEGIN; SET LOCAL session_replication_role = replica");
        target.execute((isReferenced ? "DELETE FROM ONLY " : "TRUNCATE ONLY ") + table.name());
        table.copy(source, target, "ALL");
        target.execute("COMMIT");
    }

    /// The dump has the views in the order of their dependencies. Their queries run under the database's settings.
    private void refreshViews(Dump schema) throws SQLException {
        Pattern creation =
                Pattern.compile("CREATE MATERIALIZED VIEW (%1$s\\.%1$s)".formatted(Dump.NAME));
        for (String statement : schema.statements()) {
            Matcher view = creation.matcher(statement);
            if (view.lookingAt()
                    && source.exists(
                            "SELECT 1 FROM pg_class WHERE oid = ?::regclass AND relispopulated",
                            view.group(1))
                    && isMoved(view.group(1))) {
                out.accept("Refreshing " + view.group(1));
                target.execute("BEGIN");
                // The driver replaces the default time zone with its own.
                target.rows(
                        """
                        SELECT set_config('TimeZone', split_part(setting, '=', 2), true)
                        FROM pg_db_role_setting JOIN pg_database d ON d.oid = setdatabase, unnest(setconfig) setting
                        WHERE setrole = 0 AND datname = current_database() AND setting ILIKE 'TimeZone=%'
                        """);
                target.execute("SET LOCAL search_path TO DEFAULT; SET LOCAL row_security = on");
                target.execute("REFRESH MATERIALIZED VIEW " + view.group(1) + "; COMMIT");
            }
        }
    }
}
