package io.quorate.sql.system;

import static io.quorate.sql.script.Statements.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.placement.PlacementCache;
import io.quorate.sql.placement.TableGroups;
import io.quorate.sql.row.Keys;
import io.quorate.sql.script.CatalogFollower;
import io.quorate.sql.script.LoneNode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The placement that follows the changes of the catalog equals that derived from a whole one.
final class PlacementUpdatesTest {
    private static final List<String> CHANGES =
            List.of(
                    "CREATE TABLE a (id int PRIMARY KEY, n int); CREATE TABLE b (LIKE a INCLUDING ALL)",
                    "CREATE INDEX ON a (n)",
                    "CREATE INDEX leading_key ON b (id, n)",
                    "DROP INDEX leading_key",
                    "CREATE INDEX sharded ON b (n) WITH (hash_buckets = 2)",
                    "DROP INDEX sharded",
                    "ALTER TABLE b ADD FOREIGN KEY (id) REFERENCES a",
                    "ALTER TABLE a RENAME TO root",
                    "ALTER TABLE root ALTER n TYPE text",
                    "DROP TABLE root CASCADE",
                    "CREATE TABLE p (id int PRIMARY KEY) PARTITION BY LIST (id)",
                    "ALTER TABLE b ADD FOREIGN KEY (id) REFERENCES p",
                    "CREATE TABLE p1 PARTITION OF p DEFAULT",
                    "DROP TABLE p CASCADE",
                    "ALTER TABLE b SET (colocation_group = g)",
                    "CREATE TABLE c (id int PRIMARY KEY) WITH (colocation_group = g)",
                    "CREATE ROLE app; ALTER TABLE c OWNER TO app",
                    "ALTER TABLE c SET (leader_zone = east)",
                    "CREATE TABLE d (n int)",
                    "DROP TABLE b, c, d",
                    "CREATE TABLE q (id int) PARTITION BY LIST (id) WITH (replica_zones = eu)",
                    "CREATE TABLE q1 PARTITION OF q DEFAULT",
                    "TRUNCATE q",
                    "DROP TABLE q",
                    "ALTER DATABASE " + QuorateSql.DATABASE + " SET leader_zone = west",
                    "CREATE TABLE e (n int)");

    private final LoneNode node = new LoneNode();
    private final CatalogFollower follower = node.follower();

    @Test
    void placementFollowsEachChange() {
        node.setZone("eu");
        PlacementCache cache = new PlacementCache();
        TableGroups groups = new TableGroups(follower::follow);
        try (Session session =
                node.engine().open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of())) {
            for (String change : CHANGES) {
                run(session, change);
                Catalog catalog = follower.follow();
                PlacementCache whole = new PlacementCache();
                assertThat(cache.placementOf(catalog).groups())
                        .as(change)
                        .isEqualTo(whole.placementOf(catalog).groups());
                assertThat(cache.rulesOf(catalog).colocations())
                        .as(change)
                        .isEqualTo(whole.rulesOf(catalog).colocations());
                assertThat(cache.rulesOf(catalog).areLike(whole.rulesOf(catalog)))
                        .as(change)
                        .isTrue();
                catalog.tables().stream()
                        .flatMap(table -> Keys.prefixesOf(table).stream())
                        .forEach(key ->
                                assertThat(groups.startOf(key))
                                        .as(change)
                                        .isEqualTo(new TableGroups(() -> catalog).startOf(key)));
            }
        }
    }
}
