package io.quorate.tests.sim.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.SimRandom;
import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Two open transactions may each run a DDL statement without waiting only if the statements commute:
/// both orders succeed and leave the same catalog.
@Scaled
class DdlPairsTest {
    private static final int PAIRS_BY_DEFAULT = 60;

    private static final String OBJECTS =
            """
            CREATE SCHEMA s; CREATE ROLE r1; CREATE ROLE r2; CREATE TYPE e AS ENUM ('x'); \
            CREATE TYPE pair AS (l int, r int); CREATE DOMAIN d AS int; CREATE SEQUENCE q; \
            CREATE TABLE t (id int PRIMARY KEY, v int, w int); CREATE UNIQUE INDEX i ON t (w); \
            CREATE TABLE u (id int, v int); CREATE VIEW vw AS SELECT id FROM u; \
            CREATE TABLE parted (id int) PARTITION BY LIST (id); \
            CREATE TABLE part PARTITION OF parted FOR VALUES IN (1)\
            """;

    private static final List<String> STATEMENTS =
            """
            DROP SCHEMA s
            ALTER SCHEMA s RENAME TO s2
            CREATE SCHEMA s2
            CREATE TABLE s.n (id int)
            ALTER TABLE u SET SCHEMA s
            DROP ROLE r1
            ALTER ROLE r2 RENAME TO r3
            CREATE ROLE r3
            GRANT r1 TO r2
            GRANT r2 TO r1
            GRANT SELECT ON t TO r1
            GRANT USAGE ON SCHEMA s TO r1
            ALTER TABLE u OWNER TO r1
            DROP TYPE e
            ALTER TYPE e RENAME TO n
            ALTER TYPE pair DROP ATTRIBUTE r
            CREATE TABLE of_types (a e[], b pair, c d)
            CREATE VIEW field AS SELECT (NULL::pair).r
            CREATE DOMAIN over_e AS e
            ALTER DOMAIN d SET NOT NULL
            DROP DOMAIN d
            ALTER TABLE u ADD c d
            DROP SEQUENCE q
            ALTER TABLE u ALTER v SET DEFAULT nextval('q')
            CREATE SEQUENCE n
            CREATE INDEX n ON u (v)
            DROP TABLE t
            ALTER TABLE t DROP v
            ALTER TABLE t ALTER v TYPE text
            ALTER TABLE t DROP CONSTRAINT t_pkey
            CREATE VIEW of_t AS SELECT id, v FROM t GROUP BY id
            CREATE MATERIALIZED VIEW kept AS SELECT v FROM t
            CREATE TABLE child (w int REFERENCES t (w))
            DROP INDEX i
            COMMENT ON INDEX i IS 'index'
            COMMENT ON COLUMN t.v IS 'column'
            DROP VIEW vw
            CREATE VIEW of_view AS SELECT * FROM vw
            DROP TABLE part
            CREATE VIEW of_part AS SELECT * FROM part
            CREATE TABLE n PARTITION OF parted FOR VALUES IN (2)
            CREATE TABLE part2 PARTITION OF parted FOR VALUES IN (2)
            """
                    .lines()
                    .toList();

    private static final String CATALOG =
            """
            SELECT relnamespace::regnamespace || '.' || relname || ' ' || relowner FROM pg_class WHERE oid >= 16384 \
            UNION ALL SELECT attname || ' ' || atttypid::regtype FROM pg_attribute WHERE attrelid >= 16384 \
            UNION ALL SELECT description FROM pg_description WHERE objoid >= 16384 ORDER BY 1\
            """;

    @Test
    void statementsThatDoNotWaitForEachOtherCommute() {
        try (Scenario cluster = new Scenario()) {
            Scenario.Connection a = cluster.connect(1);
            Scenario.Connection b = cluster.connect(2);
            a.run(OBJECTS);
            b.run("SET lock_timeout = 1");
            int sideBySide = 0;
            List<List<String>> pairs = pairs(cluster.world.random("pairs"));
            for (List<String> pair : pairs) {
                a.run("BEGIN; " + pair.getFirst());
                String second = b.query("BEGIN; " + pair.getLast());
                a.run("ROLLBACK");
                b.run("ROLLBACK");
                if (!second.equals("ERROR 55P03")) {
                    sideBySide++;
                    String outcome = inOneTransaction(a, pair);
                    assertThat(outcome).as("%s", pair).doesNotStartWith("ERROR");
                    assertThat(inOneTransaction(a, pair.reversed()))
                            .as("%s", pair)
                            .isEqualTo(outcome);
                }
            }
            assertThat(sideBySide).isBetween(pairs.size() / 2, pairs.size() - 1);
        }
    }

    private static String inOneTransaction(
            Scenario.Connection connection, List<String> statements) {
        String outcome =
                connection.query("BEGIN; " + String.join("; ", statements) + "; " + CATALOG);
        connection.run("ROLLBACK");
        return outcome;
    }

    /// Statements on the same objects stand near each other, so the short form draws neighbours.
    private static List<List<String>> pairs(SimRandom random) {
        List<List<String>> pairs = new ArrayList<>();
        int count = STATEMENTS.size();
        if (Tier.isLong()) {
            for (int i = 0; i < count; i++) {
                for (int j = i + 1; j < count; j++) {
                    pairs.add(List.of(STATEMENTS.get(i), STATEMENTS.get(j)));
                }
            }
        } else {
            while (pairs.size() < PAIRS_BY_DEFAULT) {
                int first = random.nextInt(count);
                pairs.add(
                        List.of(
                                STATEMENTS.get(first),
                                STATEMENTS.get((first + 1 + random.nextInt(8)) % count)));
            }
        }
        return pairs;
    }
}
