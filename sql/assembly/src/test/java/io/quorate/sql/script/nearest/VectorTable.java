package io.quorate.sql.script.nearest;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.row.VectorKeys;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.Statements;
import io.quorate.txn.internal.RowCursors;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A session with the table `t (id, kind, v)`, and vectors from overlapping clusters.
final class VectorTable implements AutoCloseable {
    final LoneNode node;
    private final QuorateSql engine;
    private final Session session;
    private final Random random = new Random(1);
    private final int dimensions;
    private List<double[]> centres = List.of();
    private int nextId;

    VectorTable(LoneNode node, int dimensions) {
        this.node = node;
        this.dimensions = dimensions;
        engine = node.engine();
        session = engine.open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of());
        run("CREATE EXTENSION vector; SET enable_seqscan = off");
        run("CREATE TABLE t (id int PRIMARY KEY, kind int, v vector(%d))".formatted(dimensions));
        moveClusters();
    }

    /// Later vectors have another distribution.
    void moveClusters() {
        centres =
                Stream.generate(() ->
                                IntStream.range(0, dimensions)
                                        .mapToDouble(_ -> random.nextGaussian())
                                        .toArray())
                        .limit(100)
                        .toList();
    }

    String vector() {
        return Arrays.stream(centres.get(random.nextInt(centres.size())))
                .mapToObj(centre ->
                        Long.toString(Math.round(100 * (centre + 0.8 * random.nextGaussian()))))
                .collect(Collectors.joining(",", "[", "]"));
    }

    void insert(int rows) {
        run(
                "INSERT INTO t SELECT n + %d, n %% 100, v::vector FROM unnest(string_to_array('%s', ';')) WITH ORDINALITY s (v, n)"
                        .formatted(
                                nextId,
                                Stream.generate(this::vector)
                                        .limit(rows)
                                        .collect(Collectors.joining(";"))));
        nextId += rows;
    }

    void run(String sql) {
        Statements.run(session, sql);
    }

    String answer(String sql) {
        return String.join("\n", Statements.answer(session, sql));
    }

    /// The rows of a query that must use a vector index.
    List<String> search(String query) {
        assertThat(answer("EXPLAIN " + query)).contains("Vector Index Scan");
        return rows(query);
    }

    List<String> exact(String query) {
        run("SET enable_indexscan = off");
        assertThat(answer("EXPLAIN " + query)).doesNotContain("Vector Index Scan");
        List<String> rows = rows(query);
        run("RESET enable_indexscan");
        return rows;
    }

    private List<String> rows(String query) {
        String answer = answer(query);
        assertThat(answer).doesNotContain("ERROR");
        return answer.lines().skip(1).toList();
    }

    /// The fraction of the true ten nearest distances that searches find.
    ///
    /// @param distance with `%s` for the query vector
    double recall(String distance, int searches) {
        int found = 0;
        for (int i = 0; i < searches; i++) {
            String query = "SELECT " + distance.formatted(vector()) + " FROM t ORDER BY 1 LIMIT 10";
            List<String> missing = new ArrayList<>(exact(query));
            search(query).forEach(missing::remove);
            found += 10 - missing.size();
        }
        return found / (10.0 * searches);
    }

    /// The keys of one section of the table's first index.
    List<KeyValue> stored(VectorKeys.Section section) {
        TableDescriptor table =
                (TableDescriptor)
                        node.follower()
                                .follow()
                                .schema(DatabaseDescriptor.FIRST_OID)
                                .find("public", "t", List.of());
        KeyRange range = new VectorKeys(table, table.secondary().getFirst()).range(section);
        return RowCursors.take(
                node.store().readAt(node.next()).statement().scan(range, false, 0),
                Integer.MAX_VALUE);
    }

    @Override
    public void close() {
        session.close();
        engine.close();
    }
}
