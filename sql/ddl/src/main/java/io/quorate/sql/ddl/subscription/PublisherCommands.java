package io.quorate.sql.ddl.subscription;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.internal.replication.LockLease;
import io.quorate.sql.internal.replication.MigrationNames;
import io.quorate.sql.internal.replication.Publisher;
import io.quorate.sql.internal.replication.SchemaOutline;
import io.quorate.sql.parse.print.Identifiers;
import io.quorate.sql.type.numeric.UnsignedText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The queries and commands that a subscription sends to its publisher.
public record PublisherCommands(Publisher publisher) {
    /// @param isPlain whether COPY can read it without a query
    /// @param filter the condition on its rows
    public record Table(
            String schema,
            String name,
            boolean isPartitioned,
            boolean isPlain,
            List<String> columns,
            String filter) {
        /// The statement that copies some columns of the published rows. It avoids a query where it
        /// can, because PostgreSQL's planner calls the functions of a table's indexes as the reader.
        public String copy(List<String> wanted) {
            if (!isPlain || (wanted.isEmpty() && !columns.isEmpty())) {
                return "COPY (" + select(wanted) + ") TO STDOUT";
            }
            return "COPY %s.%s %s TO STDOUT"
                    .formatted(
                            quoted(schema),
                            quoted(name),
                            wanted.isEmpty() ? "" : "(" + quoted(wanted) + ")");
        }

        private String select(List<String> wanted) {
            return "SELECT %s FROM %s%s.%s WHERE %s"
                    .formatted(
                            quoted(wanted),
                            isPartitioned ? "" : "ONLY ",
                            quoted(schema),
                            quoted(name),
                            filter);
        }
    }

    /// @param snapshot sees exactly the transactions that commit before the position
    public record Export(long position, String snapshot) {}

    /// The local table with the name of a published one.
    public static TableDescriptor target(String namespace, String name, Schema schema) {
        Relation found = schema.find(namespace, name, List.of());
        if (found == null) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_TABLE,
                    "relation \"%s.%s\" does not exist".formatted(namespace, name));
        }
        if (found instanceof TableDescriptor table && table.query() == null) {
            return table;
        }
        throw new QuorateException(
                ErrorCode.WRONG_OBJECT_TYPE,
                "cannot use relation \"%s.%s\" as logical replication target"
                        .formatted(namespace, name));
    }

    /// The published tables, the largest first.
    public List<Table> tables(List<String> publications) {
        if (Integer.parseInt(text(publisher.query("SHOW server_version_num").getFirst(), 0))
                < 150_000) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "the publisher must be PostgreSQL 15 or later");
        }
        String names =
                publications.stream().map(Identifiers::literal).collect(Collectors.joining(", "));
        Map<List<String>, List<List<@Nullable String>>> byTable = new LinkedHashMap<>();
        for (List<@Nullable String> row : publisher.query(tablesQuery(names))) {
            byTable.computeIfAbsent(List.of(text(row, 0), text(row, 1)), _ -> new ArrayList<>())
                    .add(row);
        }
        return byTable.values().stream().map(PublisherCommands::tableOf).toList();
    }

    /// `attnames` may have generated columns that are not sent, unlike `attrs`. A partition is left out if another publication
    /// sends its rows as those of an ancestor.
    private static String tablesQuery(String publications) {
        return """
        WITH published AS MATERIALIZED (
            SELECT t.*, c.oid, c.relkind, c.relispartition, c.relpages FROM pg_publication_tables t
            JOIN pg_namespace n ON n.nspname = t.schemaname
            JOIN pg_class c ON c.relnamespace = n.oid AND c.relname = t.tablename
            WHERE t.pubname IN (%s)),
        listed AS MATERIALIZED (
            SELECT p.pubname, g.relid, unnest(string_to_array(g.attrs::text, ' '))::int2
            FROM pg_publication p, pg_get_publication_tables(p.pubname::text) g),
        covered AS MATERIALIZED (
            SELECT p.oid FROM published p, pg_partition_ancestors(p.oid) a (relid), published r
            WHERE p.relispartition AND r.oid = a.relid::oid AND r.oid <> p.oid)
        SELECT p.schemaname, p.tablename, p.relkind, p.pubname, p.rowfilter, a.attname, a.attgenerated FROM published p
        LEFT JOIN pg_attribute a ON a.attrelid = p.oid AND a.attname = ANY (p.attnames)
            AND (a.attgenerated = '' OR (p.pubname, p.oid, a.attnum) IN (SELECT * FROM listed))
        WHERE p.oid NOT IN (SELECT oid FROM covered)
        ORDER BY p.relpages DESC, p.oid, a.attnum\
        """
                .formatted(publications);
    }

    private static Table tableOf(List<List<@Nullable String>> rows) {
        Map<String, List<String>> columns = new TreeMap<>();
        Set<String> filters = new TreeSet<>();
        for (List<@Nullable String> row : rows) {
            filters.add("(" + Objects.requireNonNullElse(row.get(4), "true") + ")");
            List<String> listed = columns.computeIfAbsent(text(row, 3), _ -> new ArrayList<>());
            if (row.get(5) != null) {
                listed.add(text(row, 5));
            }
        }
        List<@Nullable String> first = rows.getFirst();
        if (columns.values().stream().distinct().count() > 1) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "cannot use different column lists for table \"%s.%s\" in different publications"
                            .formatted(text(first, 0), text(first, 1)));
        }
        return new Table(
                text(first, 0),
                text(first, 1),
                text(first, 2).equals("p"),
                text(first, 2).equals("r")
                        && filters.contains("(true)")
                        && rows.stream()
                                .allMatch(row ->
                                        Objects.requireNonNullElse(row.get(6), "").isEmpty()),
                columns.values().iterator().next(),
                String.join(" OR ", filters));
    }

    List<String> publications() {
        return publisher.query("SELECT pubname FROM pg_publication").stream()
                .map(row -> text(row, 0))
                .toList();
    }

    /// Returns the position of the new slot.
    long createSlot(String slot) {
        return lsn(
                publisher
                        .query(
                                "CREATE_REPLICATION_SLOT "
                                        + quoted(slot)
                                        + " LOGICAL pgoutput (SNAPSHOT 'nothing')")
                        .getFirst(),
                1);
    }

    /// Waits until the slot is unused. False if it does not exist.
    boolean dropSlot(String slot) {
        try {
            publisher.query("DROP_REPLICATION_SLOT " + quoted(slot) + " WAIT");
            return true;
        } catch (QuorateException error) {
            if (error.sqlState().equals(ErrorCode.UNDEFINED_OBJECT.sqlState())) {
                return false;
            }
            throw error;
        }
    }

    /// Creates a temporary slot. Its snapshot can be imported until this connection runs another command.
    public Export exportSnapshot(String slot) {
        List<@Nullable String> row =
                publisher
                        .query(
                                "CREATE_REPLICATION_SLOT "
                                        + quoted(slot)
                                        + " TEMPORARY LOGICAL pgoutput (SNAPSHOT 'export')")
                        .getFirst();
        return new Export(lsn(row, 1), text(row, 2));
    }

    /// Begins a transaction at a snapshot.
    public void importSnapshot(Export export) {
        publisher.query("BEGIN ISOLATION LEVEL REPEATABLE READ, READ ONLY");
        publisher.query("SET TRANSACTION SNAPSHOT " + Identifiers.literal(export.snapshot()));
        // This ends a wait behind DDL that itself waits for another connection of the copy.
        publisher.query("SET LOCAL lock_timeout = '10s'");
        publisher.query("SAVEPOINT unlocked");
    }

    /// Locks a table until [#unlock]. Throws 40001 if it was rewritten or replaced after the snapshot, since in PostgreSQL it would
    /// then look empty.
    public void lock(Table table) {
        publisher.query(LockLease.OF_TRANSACTION);
        // The table's owner could put a view in its place, whose functions would run as this role.
        publisher.query(
                "SELECT set_config(name, 'view', true) FROM pg_settings WHERE name = 'restrict_nonsystem_relation_kind'");
        boolean isPostgres =
                !publisher
                        .query("SELECT 1 FROM pg_proc WHERE proname = 'pg_relation_filepath'")
                        .isEmpty();
        if (isPostgres && table.isPlain()) {
            // PREPARE locks the table without planning, and unlike LOCK needs no privilege on all
            // columns.
            publisher.query("PREPARE quorate_lock AS " + table.select(List.of()));
            publisher.query("DEALLOCATE quorate_lock");
        } else {
            publisher.query(table.select(List.of()) + " LIMIT 0");
        }
        if (!isPostgres) {
            return;
        }
        // The cast and the functions read the newest catalog, and the query that of the snapshot.
        String changed =
                """
                SELECT 1 WHERE NOT EXISTS (SELECT FROM pg_class WHERE oid = %1$s::regclass AND relname = %2$s)
                    OR EXISTS (SELECT FROM pg_class WHERE relfilenode <> pg_relation_filenode(oid)
                        AND oid IN (SELECT %1$s::regclass UNION SELECT relid FROM pg_partition_tree(%1$s)))
                """
                        .formatted(
                                Identifiers.literal(
                                        quoted(table.schema()) + "." + quoted(table.name())),
                                Identifiers.literal(table.name()));
        if (!publisher.query(changed).isEmpty()) {
            throw new QuorateException(
                    ErrorCode.SERIALIZATION_FAILURE,
                    "a published table was rewritten before its copy began");
        }
    }

    /// Releases the table's lock, and keeps the snapshot.
    public void unlock() {
        publisher.query("ROLLBACK TO unlocked");
    }

    /// Changes the connection's formats to those of `quorate standby`.
    public SchemaOutline outline(String publication) {
        publisher.query("SET TimeZone = 'UTC'");
        publisher.query("SET bytea_output = hex");
        SchemaOutline outline = new SchemaOutline();
        publisher
                .query(SchemaOutline.query(Identifiers.literal(publication)))
                .forEach(row ->
                        outline.add(text(row, 0), Objects.requireNonNullElse(row.get(1), "")));
        return outline;
    }

    /// The last values of the sequences that have been used. None is below a value that a transaction before `position` has drawn.
    ///
    /// @param values by the names of the schema and the sequence
    public record SequenceValues(long position, Map<List<String>, Long> values) {}

    /// Spares the sequences of a Quorate the cost of exact values in [#sequenceValues].
    public void acceptLoggedSequences() {
        publisher.query("SET " + MigrationNames.LOGGED_SEQUENCES_SETTING + " = on");
    }

    public SequenceValues sequenceValues() {
        long position = lsn(publisher.query("SELECT pg_current_wal_lsn()").getFirst(), 0);
        Map<List<String>, Long> values = new LinkedHashMap<>();
        for (List<@Nullable String> row :
                publisher.query(
                        "SELECT schemaname, sequencename, last_value FROM pg_sequences WHERE last_value IS NOT NULL")) {
            values.put(List.of(text(row, 0), text(row, 1)), Long.valueOf(text(row, 2)));
        }
        return new SequenceValues(position, values);
    }

    /// The end of the publisher's log.
    public long currentPosition() {
        return lsn(publisher.query("IDENTIFY_SYSTEM").getFirst(), 2);
    }

    /// The position that a slot's consumer has confirmed; 0 if there is no such slot.
    public long confirmedPosition(String slot) {
        List<List<@Nullable String>> rows =
                publisher.query(
                        "SELECT confirmed_flush_lsn FROM pg_replication_slots WHERE confirmed_flush_lsn IS NOT NULL AND slot_name = "
                                + Identifiers.literal(slot));
        return rows.isEmpty() ? 0 : lsn(rows.getFirst(), 0);
    }

    public Publisher.Changes stream(String slot, long position, List<String> publications) {
        return publisher.stream(slot, position, quoted(publications));
    }

    private static String quoted(List<String> names) {
        return names.stream().map(PublisherCommands::quoted).collect(Collectors.joining(","));
    }

    /// Quotes every name, since the publisher may have other keywords.
    private static String quoted(String name) {
        return "\"" + name.replace("\"", "\"\"") + "\"";
    }

    private static long lsn(List<@Nullable String> row, int column) {
        return UnsignedText.parseLsn(text(row, column));
    }

    private static String text(List<@Nullable String> row, int column) {
        return Check.present(row.get(column), "the publisher's answer has a value");
    }
}
