package io.quorate.sql.script.plans;

import static io.quorate.sql.script.Statements.answer;
import static io.quorate.sql.script.Statements.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.memory.HeapBudget;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.exec.spill.NodeMemory;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.MemoryDisk;
import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Tenants with a schema each keep their plans for as long as the cache has memory.
@Scaled
final class TenantPlansTest {
    @Test
    void tenantsKeepTheirPlansWhileOneMigrates() {
        int tenants = Tier.size(300, 5_000);
        // 5,000 tenants get the cache of a 2 GiB heap.
        HeapBudget heap = new HeapBudget((2L << 30) / 5_000 * tenants);
        LoneNode node = nodeWith(heap);
        try (Session session = open(node.engine())) {
            run(session, "CREATE EXTENSION citext");
            for (int tenant = 0; tenant < tenants; tenant++) {
                create(session, tenant);
            }
            // The second round finds that the key varies.
            readAll(session, tenants, 1);
            readAll(session, tenants, 2);
            long before = node.plansMade();
            readAll(session, tenants, 3);
            assertThat(node.plansMade() - before).isZero();

            create(session, tenants);
            for (int column = 0; column < 40; column++) {
                run(session, "ALTER TABLE tenant_0.account ADD c" + column + " int");
            }
            before = node.plansMade();
            readAll(session, tenants, 3);
            assertThat(node.plansMade() - before).isEqualTo(1);
            assertThat(heap.preparedPlans().cachedBytes())
                    .isLessThanOrEqualTo(heap.planCacheBytesMax());
        }
    }

    @Test
    void aFullCacheEvictsOnlyUnusedPaths() {
        HeapBudget heap = new HeapBudget(16 << 20);
        LoneNode node = nodeWith(heap);
        QuorateSql engine = node.engine();
        try (Session steady = open(engine);
                Session roaming = open(engine)) {
            for (int schema = 0; schema < 40; schema++) {
                run(steady, "CREATE SCHEMA s" + schema);
            }
            run(steady, "SELECT 1");
            run(steady, "SELECT 2");
            for (int path = 0; path < 1_000; path++) {
                run(roaming, "SET search_path = s%d, s%d".formatted(path / 40, path % 40));
                run(roaming, "SELECT 1");
                long before = node.plansMade();
                run(steady, "SELECT " + path);
                assertThat(node.plansMade()).isEqualTo(before);
            }
            assertThat(heap.preparedPlans().cachedBytes())
                    .isBetween(heap.planCacheBytesMax() / 2, heap.planCacheBytesMax());
        }
    }

    private static LoneNode nodeWith(HeapBudget heap) {
        return new LoneNode(new NodeMemory(64 << 20, 64 << 20, heap), new MemoryDisk());
    }

    private static Session open(QuorateSql engine) {
        return engine.open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of());
    }

    private static void create(Session session, int tenant) {
        run(
                session,
                """
                CREATE SCHEMA tenant_%1$d; CREATE TABLE tenant_%1$d.account (id int PRIMARY KEY, name citext DEFAULT '%1$d');
                INSERT INTO tenant_%1$d.account VALUES (1), (2), (3)
                """
                        .formatted(tenant));
    }

    private static void readAll(Session session, int tenants, int key) {
        for (int tenant = 0; tenant < tenants; tenant++) {
            run(session, "SET search_path = tenant_" + tenant + ", public");
            assertThat(answer(session, "SELECT name::citext FROM account WHERE id = " + key))
                    .containsExactly("name", Integer.toString(tenant));
        }
    }
}
