package io.quorate.server.migrate;

import io.quorate.server.migrate.side.SourceTable;
import io.quorate.server.migrate.side.SqlClient;
import io.quorate.server.migrate.side.TableReads;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Reads and sets sequences, which no stream carries.
final class Sequences {
    private static final int SEQUENCES_PER_QUERY = 100;

    /// Each sequence with its direction and bounds, and with each integer column that owns it or has it as its default.
    private static final String COLUMNS =
            SourceTable.RELATIONS
                    + """
                    , used AS (
                        SELECT objid AS sequence, refobjid AS relation, refobjsubid AS number FROM pg_depend
                        WHERE classid = 'pg_class'::regclass AND refclassid = classid AND deptype IN ('a', 'i')
                        UNION SELECT seqrelid, adrelid, adnum FROM pg_sequence
                        JOIN pg_attrdef ON pg_get_expr(adbin, adrelid) = format('nextval(%L::regclass)', seqrelid::regclass))
                    SELECT name, (seqincrement > 0)::text, seqmin, seqmax, attrelid::regclass, quote_ident(attname)
                    FROM relation s JOIN pg_sequence ON seqrelid = s.oid LEFT JOIN used ON used.sequence = s.oid
                    LEFT JOIN pg_attribute ON attrelid = used.relation AND attnum = used.number AND atttypid::regtype::text IN ('smallint', 'integer', 'bigint', 'numeric')
                    """;

    /// A promotion skips this many values, but at most one in [#MARGIN_PARTS] of those that remain.
    private static final int MARGIN_VALUES = 1_000;

    private static final int MARGIN_PARTS = 100;

    private Sequences() {}

    /// The arguments of `setval` for each sequence.
    static List<List<String>> read(SqlClient side) throws SQLException {
        List<String> names = names(side);
        List<List<String>> sequences = new ArrayList<>();
        for (int from = 0; from < names.size(); from += SEQUENCES_PER_QUERY) {
            List<String> batch =
                    names.subList(from, Math.min(names.size(), from + SEQUENCES_PER_QUERY));
            String query =
                    batch.stream()
                            .map(name ->
                                    "SELECT %s, last_value, is_called::text FROM %s"
                                            .formatted(SqlClient.literal(name), name))
                            .collect(Collectors.joining(" UNION ALL "));
            sequences.addAll(TableReads.run(side, batch, query, side::rows));
        }
        return sequences;
    }

    static List<String> names(SqlClient side) throws SQLException {
        return side.column(SourceTable.RELATIONS + "SELECT name FROM relation WHERE relkind = 'S'");
    }

    /// Sets the sequences that differ.
    static void copy(Direction sides) throws SQLException {
        copy(sides, true);
    }

    /// Sets the sequences that the target does not follow by itself. A standby follows those in use, and a value that was read
    /// a moment ago would put one behind its rows.
    static void copyUnfollowed(Move move) throws SQLException {
        copy(move.forward(), !move.isStandby());
    }

    private static void copy(Direction sides, boolean includesUsed) throws SQLException {
        Set<List<String>> present = Set.copyOf(read(sides.target()));
        for (List<String> sequence : read(sides.source())) {
            if (present.contains(sequence)
                    || (!includesUsed && Boolean.parseBoolean(sequence.get(2)))) {
                continue;
            }
            if (sides.target()
                    .value("SELECT setval(to_regclass(?), ?::int8, ?::boolean)", sequence.toArray())
                    .isEmpty()) {
                sides.reportMissing(sequence.get(0));
            } else {
                sides.out()
                        .accept(
                                "Sequence %s is set to %s"
                                        .formatted(sequence.get(0), sequence.get(1)));
            }
        }
        sides.out().accept("Sequences are set");
    }

    /// Moves each sequence past the values that the transactions of a lost primary have probably drawn.
    static void addMargin(SqlClient side, Consumer<String> out) throws SQLException {
        advancePastRows(side);
        for (String name : names(side)) {
            String last = side.value(skipping(name), name);
            out.accept("Sequence %s continues after %s".formatted(name, last));
        }
    }

    /// Returns a query that skips the margin, and gives its last value. `numeric` keeps the distances from overflowing.
    private static String skipping(String sequence) {
        return """
        SELECT CASE WHEN skipped > 0 THEN setval(seqrelid::regclass, (used + skipped * seqincrement)::int8) ELSE used END
        FROM pg_sequence, %s s,
            LATERAL (SELECT s.last_value::numeric - CASE WHEN s.is_called THEN 0 ELSE seqincrement END) drawn (used),
            LATERAL (SELECT least(%d, div(CASE WHEN seqincrement > 0 THEN seqmax ELSE seqmin END - used, seqincrement::numeric * %d))) margin (skipped)
        WHERE seqrelid = ?::regclass
        """
                .formatted(sequence, MARGIN_VALUES, MARGIN_PARTS);
    }

    /// Moves each sequence past the values in its columns. Release 0.5.0 did not follow sequences, and a value may have been
    /// inserted without one.
    private static void advancePastRows(SqlClient side) throws SQLException {
        for (List<String> use : side.rows(COLUMNS)) {
            String name = use.get(0);
            boolean ascends = Boolean.parseBoolean(use.get(1));
            if (!use.get(4).isEmpty()) {
                String last =
                        "SELECT %s(%s)::int8 FROM %s WHERE %2$s BETWEEN %s AND %s"
                                .formatted(
                                        ascends ? "max" : "min",
                                        use.get(5),
                                        use.get(4),
                                        use.get(2),
                                        use.get(3));
                side.rows(
                        "SELECT setval(?::regclass, n) FROM (%s) used (n), %s s WHERE n %s last_value"
                                .formatted(last, name, ascends ? ">=" : "<="),
                        name);
            }
        }
    }
}
