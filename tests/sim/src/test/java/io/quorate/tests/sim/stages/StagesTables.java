package io.quorate.tests.sim.stages;

import io.quorate.sim.SimRandom;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.SqlConversation;
import java.util.ArrayList;
import java.util.List;

/// Tables whose rows do not change, and questions about them that are answered in stages.
final class StagesTables {
    private static final int ITEMS = 100;
    static final int SALES = 400;
    private static final int KINDS = 4;

    /// Some sales are of items that do not exist.
    private static final int ITEMS_SOLD = 110;

    /// Joins and groupings of every kind. The first is the one that [#sumsByKind] answers.
    static final List<String> QUERIES =
            List.of(
                    "SELECT i.kind, count(*), sum(s.amount) FROM sale s JOIN item i ON i.id = s.item"
                            + " GROUP BY i.kind",
                    "SELECT count(*), sum(s.amount), min(i.name) FROM sale s JOIN item i ON i.id = s.item",
                    "SELECT s.item, i.name, sum(s.amount) FROM sale s LEFT JOIN item i ON i.id = s.item"
                            + " GROUP BY s.item, i.name",
                    "SELECT i.name, s.id FROM sale s RIGHT JOIN item i ON i.id = s.item AND s.amount > 390",
                    "SELECT count(*) FROM item a FULL JOIN sale s ON a.id = s.item WHERE a.id IS NULL",
                    "SELECT kind, count(*) FROM item i WHERE EXISTS"
                            + " (SELECT 1 FROM sale s WHERE s.item = i.id AND s.amount > 350) GROUP BY kind",
                    "SELECT i.name, count(*) FROM sale s JOIN item i ON i.kind = s.item AND i.id < s.id"
                            + " WHERE s.amount BETWEEN 110 AND 113 GROUP BY i.name",
                    "SELECT i.name, s.count FROM item i JOIN (SELECT item, count(*) FROM sale"
                            + " WHERE amount BETWEEN 110 AND 113 GROUP BY item) s ON s.item = i.kind",
                    "SELECT k.name, avg(s.amount) FROM sale s JOIN item i ON i.id = s.item"
                            + " LEFT JOIN kind k ON k.id = i.kind GROUP BY k.name",
                    "SELECT i.name, s.total FROM item i JOIN (SELECT item, sum(amount) AS total FROM sale"
                            + " WHERE amount % 3 = 0 GROUP BY item) s ON s.item = i.id",
                    "SELECT i.kind, sum(s.amount) FROM (SELECT item, amount FROM sale UNION ALL SELECT kind, id FROM item) s"
                            + " JOIN item i ON i.id = s.item GROUP BY i.kind",
                    "SELECT count(DISTINCT i.kind), sum(a.amount) FROM sale a JOIN sale b ON a.amount = b.id"
                            + " JOIN item i ON i.id = b.item");

    private StagesTables() {}

    /// Makes the tables, each in several regions.
    static void open(SqlConversation sql) {
        sql.execute("CREATE TABLE item (id INT PRIMARY KEY, kind INT, name TEXT)");
        sql.execute("CREATE TABLE sale (id INT PRIMARY KEY, item INT, amount INT)");
        sql.execute("CREATE INDEX ON sale (amount)");
        sql.execute(
                "INSERT INTO item SELECT i, i %% %d, 'item ' || i FROM generate_series(0, %d) i"
                        .formatted(KINDS, ITEMS - 1));
        sql.execute(
                "INSERT INTO sale SELECT i, i %% %d, i FROM generate_series(0, %d) i"
                        .formatted(ITEMS_SOLD, SALES - 1));
        sql.execute("ALTER TABLE item SPLIT AT (50)");
        sql.execute("ALTER TABLE sale SPLIT AT (100), (200), (300)");
        sql.execute("CREATE TABLE kind (id INT PRIMARY KEY, name TEXT)");
        sql.execute("INSERT INTO kind VALUES (0, 'zero'), (1, 'one'), (2, 'two')");
        sql.execute("ANALYZE item, sale, kind");
        sql.execute("ALTER TABLE item SCATTER");
        sql.execute("ALTER TABLE sale SCATTER");
    }

    /// The first query.
    static String queryOfSums() {
        return QUERIES.getFirst();
    }

    static String drawQuery(SimRandom random) {
        return QUERIES.get(random.nextInt(QUERIES.size()));
    }

    /// What the first query has to answer, in the order of the kinds.
    static List<String> sumsByKind() {
        long[] counts = new long[KINDS];
        long[] sums = new long[KINDS];
        for (int sale = 0; sale < SALES; sale++) {
            int item = sale % ITEMS_SOLD;
            if (item < ITEMS) {
                counts[item % KINDS]++;
                sums[item % KINDS] += sale;
            }
        }
        List<String> rows = new ArrayList<>();
        for (int kind = 0; kind < KINDS; kind++) {
            rows.add(List.of(kind, counts[kind], sums[kind]).toString());
        }
        return rows;
    }

    /// The answer as texts in an order of their own: nobody asked for one.
    static List<String> ask(SqlConversation sql, String query) {
        return sql.execute(query).stream()
                .map(row -> java.util.Arrays.asList(row).toString())
                .sorted()
                .toList();
    }

    /// A counter of the node's stages.
    static long metric(Cluster.Node node, String name) {
        return node.env()
                .metrics()
                .snapshot()
                .getOrDefault("quorate_sql_stage_" + name + "_total", 0L);
    }
}
