package io.quorate.tools.slt;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/// `--split`: splits the tables of the current schema at random and moves their leaders while a file runs,
/// and checks them at its end.
final class SltSplits {
    private static final int KEYS_PER_ROUND = 2;

    /// Rounds come at query 1, 32, 1,024 and so on, so that long files do not pile up regions.
    private static final int ROUND_FACTOR = 32;

    private final SplittableRandom random;
    private long queries;
    private long nextRound = 1;

    SltSplits(long seed) {
        random = new SplittableRandom(seed);
    }

    void beforeQuery(Statement statement) throws SQLException {
        if (++queries < nextRound) {
            return;
        }
        nextRound *= ROUND_FACTOR;
        for (String table : tables(statement)) {
            statement.execute(
                    "ALTER TABLE "
                            + table
                            + " SPLIT AT RANDOM "
                            + KEYS_PER_ROUND
                            + " SEED "
                            + random.nextInt(Integer.MAX_VALUE));
            statement.execute("ALTER TABLE " + table + " SCATTER");
        }
    }

    /// The statements that must succeed at the end of the file.
    List<String> checks(Statement statement) throws SQLException {
        return tables(statement).stream().map(table -> "ADMIN CHECK TABLE " + table).toList();
    }

    private static List<String> tables(Statement statement) throws SQLException {
        List<String> tables = new ArrayList<>();
        try (ResultSet rows =
                statement.executeQuery(
                        """
                        SELECT quote_ident(relname) FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
                        WHERE nspname = current_schema() AND relkind IN ('r', 'p') AND NOT relispartition ORDER BY 1
                        """)) {
            while (rows.next()) {
                tables.add(rows.getString(1));
            }
        }
        return tables;
    }
}
