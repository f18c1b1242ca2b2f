package io.quorate.tests.sqllogic.stateful;

import io.quorate.sql.compare.Answer;
import java.util.ArrayList;
import java.util.List;

/// A table, partition or view. The generator keeps no model: it reads PostgreSQL's catalog after each change.
///
/// @param name with its schema
/// @param keys the column lists of its unique indexes
/// @param constraints without the primary key, which Quorate cannot drop
/// @param hasDeferrableKey for a view or partitioned table, whether any table has one
/// @param parent the name of its first; empty for none
record Table(
        String name,
        Kind kind,
        List<Column> columns,
        List<String> keys,
        List<String> indexes,
        List<String> constraints,
        List<String> triggers,
        boolean hasDeferrableKey,
        String parent) {
    enum Kind {
        PLAIN,
        PARTITIONED,
        PARTITION,
        VIEW
    }

    private static final String CATALOG =
            """
            SELECT relnamespace::regnamespace || '.' || relname,
              CASE WHEN relkind = 'p' THEN 'PARTITIONED' WHEN relispartition THEN 'PARTITION'
                WHEN relkind = 'v' THEN 'VIEW' ELSE 'PLAIN' END,
              (SELECT string_agg(concat_ws(' ', attname, (SELECT typname FROM pg_type WHERE oid = atttypid),
                    attgenerated <> '', EXISTS (SELECT FROM pg_index
                      WHERE indrelid = c.oid AND indisprimary AND attnum = ANY (indkey))), ';' ORDER BY attnum)
                FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped),
              (SELECT string_agg((SELECT string_agg(pg_get_indexdef(indexrelid, n, false), ',')
                    FROM generate_series(1, indnkeyatts) n), ';' ORDER BY indexrelid)
                FROM pg_index WHERE indrelid = c.oid AND indisunique AND indexprs IS NULL),
              (SELECT string_agg(i.relnamespace::regnamespace || '.' || i.relname, ';' ORDER BY i.relname)
                FROM pg_index JOIN pg_class i ON i.oid = indexrelid WHERE indrelid = c.oid),
              (SELECT string_agg(conname, ';' ORDER BY conname)
                FROM pg_constraint WHERE conrelid = c.oid AND contype NOT IN ('p', 't') AND conparentid = 0),
              (SELECT string_agg(tgname, ';' ORDER BY tgname) FROM pg_trigger WHERE tgrelid = c.oid AND NOT tgisinternal),
              EXISTS (SELECT FROM pg_index WHERE NOT indimmediate AND (indrelid = c.oid OR relkind <> 'r')),
              (SELECT p.relnamespace::regnamespace || '.' || p.relname
                FROM pg_inherits JOIN pg_class p ON p.oid = inhparent WHERE inhrelid = c.oid AND inhseqno = 1)
            FROM pg_class c WHERE oid >= 16384 AND relkind IN ('r', 'p', 'v') AND relnamespace <> 'audit'::regnamespace
            ORDER BY 1
            """;

    static List<Table> readAll(Answer.Source postgres) {
        List<Table> tables = new ArrayList<>();
        for (String row : ((Answer.Rows) postgres.ask(CATALOG)).rows()) {
            String[] fields = row.split("\\|");
            List<Column> columns =
                    list(fields[2]).stream()
                            .map(column -> column.split(" "))
                            .map(parts ->
                                    new Column(
                                            parts[0],
                                            Family.of(parts[1]),
                                            parts[2].equals("t"),
                                            parts[3].equals("t")))
                            .toList();
            if (!columns.isEmpty()) {
                tables.add(
                        new Table(
                                fields[0],
                                Kind.valueOf(fields[1]),
                                columns,
                                list(fields[3]),
                                list(fields[4]),
                                list(fields[5]),
                                list(fields[6]),
                                fields[7].equals("t"),
                                String.join("", list(fields[8]))));
            }
        }
        return tables;
    }

    private static List<String> list(String field) {
        return field.equals("NULL") ? List.of() : List.of(field.split(";"));
    }

    boolean holdsRows() {
        return kind == Kind.PLAIN || kind == Kind.PARTITIONED;
    }

    Column column(String columnName) {
        return columns.stream()
                .filter(column -> column.name().equals(columnName))
                .findFirst()
                .orElseThrow();
    }

    List<Column> columnsOf(Family family) {
        return columns.stream().filter(column -> column.family() == family).toList();
    }
}
