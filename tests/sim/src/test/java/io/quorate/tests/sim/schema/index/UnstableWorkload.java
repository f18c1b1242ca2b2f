package io.quorate.tests.sim.schema.index;

import io.quorate.sim.SimRandom;
import java.util.ArrayList;
import java.util.List;

/// Indexes on a function that has another result at each call, so that a build and a writer never
/// agree on a row's entries.
final class UnstableWorkload implements IndexWorkload {
    private final OrderedWorkload ordered = new OrderedWorkload();

    @Override
    public List<String> setup() {
        List<String> statements = new ArrayList<>(ordered.setup());
        statements.add(
                "CREATE OR REPLACE FUNCTION draw(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN random() * 1e9; END'");
        return statements;
    }

    @Override
    public List<String> indexes() {
        return List.of(
                "INDEX CONCURRENTLY expr ON t (v, draw(u))",
                "UNIQUE INDEX CONCURRENTLY uniq ON t (u, draw(v))",
                "INDEX CONCURRENTLY part ON t (v) WHERE draw(u) < 5e8");
    }

    @Override
    public String change(SimRandom random) {
        return ordered.change(random);
    }

    /// ADMIN CHECK TABLE would compute the function again.
    @Override
    public String check() {
        return """
        DO $$ BEGIN
          SET LOCAL enable_seqscan = off;
          ASSERT (WITH stored AS MATERIALIZED (TABLE t) SELECT
                ARRAY(SELECT id FROM t WHERE v >= 0 ORDER BY v, id) = ARRAY(SELECT id FROM stored ORDER BY v, id)
            AND ARRAY(SELECT id FROM t WHERE u >= 0 ORDER BY u, id)
                = ARRAY(SELECT id FROM stored WHERE u >= 0 ORDER BY u, id)
            AND NOT EXISTS (SELECT id, v FROM t WHERE v >= 0 AND draw(u) < 5e8 EXCEPT ALL SELECT id, v FROM stored));
        END $$
        """;
    }
}
